public import HTTPTransport
import KubernetesAPI
import Primitives

extension FakeAPIServer {
    /// A response as it is sent to the client.
    public struct Response: Sendable {
        public enum Body: Sendable {
            case bytes([UInt8])
            /// A stream was opened. Read it with `events(for:)`, one event per line.
            case watch(WatchSubscription)
        }

        public let status: Int
        public let headers: HTTPHeaders
        public let body: Body
    }

    /// Responds to a request with the same headers as a real server: content type, entity tag, warnings, and the time
    /// for a retry.
    public mutating func respond(to request: HTTPRequest) -> Response {
        let (parts, _) = RequestTarget.split(request.target)
        let isDiscovery = request.method == "GET" && parts.count == 1 && ["api", "apis"].contains(parts[0])
        let choices = MediaNegotiation.choices(request.headers["Accept"], isDiscovery: isDiscovery)
        var headers = HTTPHeaders()
        self.warnings = []
        self.answerEncoding = choices.first?.encoding ?? .json
        switch self.handle(request) {
        case .watch(let watch):
            headers.add(
                "Content-Type", watch.isProtobuf ? "\(KubernetesProtobuf.mediaType);stream=watch" : "application/json")
            return Response(status: 200, headers: headers, body: .watch(watch))
        // A response that is not an API object is sent as plain text.
        case .answer(let status, .string(let text)):
            headers.add("Content-Type", "text/plain; charset=utf-8")
            return Response(status: status, headers: headers, body: .bytes(Array(text.utf8)))
        case .answer(let status, .null): return Response(status: status, headers: headers, body: .bytes([]))
        case .answer(let status, let body):
            let (type, bytes) = self.written(body)
            if isDiscovery, choices.first?.isAggregatedDiscovery ?? false, status == 200 {
                let tag = "\"\(Self.hash(bytes))\""
                headers.add("ETag", tag)
                if request.headers["If-None-Match"] == tag {
                    return Response(status: 304, headers: headers, body: .bytes([]))
                }
                headers.add("Content-Type", "application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList")
            } else {
                headers.add("Content-Type", type.rawValue)
            }
            for warning in self.warnings {
                headers.add("Warning", "299 - \"\(warning.replacing("\"", with: "\\\""))\"")
            }
            if let wait = body["details"]?["retryAfterSeconds"]?.integer, wait > 0, status >= 400 {
                headers.add("Retry-After", String(wait))
            }
            if status == 401 { headers.add("WWW-Authenticate", #"Bearer realm="kubernetes-master""#) }
            return Response(status: status, headers: headers, body: .bytes(bytes))
        }
    }

    private func written(_ body: JSONTree) -> (type: MediaNegotiation.Encoding, bytes: [UInt8]) {
        switch self.answerEncoding {
        case .yaml: return (.yaml, Array(YAMLText.text(of: body).utf8))
        case .protobuf:
            if let bytes = KubernetesProtobuf.encoded(body) { return (.protobuf, bytes) }
            fallthrough
        case .json: return (.json, Array(body.text.utf8))
        }
    }

    /// The FNV-1a hash of the bytes, so that equal responses get equal ETags.
    static func hash(_ bytes: [UInt8]) -> String {
        String(FNV1a.hash(bytes), radix: 16, uppercase: true)
    }
}
