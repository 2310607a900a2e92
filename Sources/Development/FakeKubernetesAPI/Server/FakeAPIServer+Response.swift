public import HTTPTransport
import KubernetesAPI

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

    /// Responds to a request with the same headers as a real server: content type, warnings, and the time
    /// for a retry.
    public mutating func respond(to request: HTTPRequest) -> Response {
        var headers = HTTPHeaders()
        self.warnings = []
        switch self.handle(request) {
        case .watch(let watch):
            headers.add("Content-Type", "application/json")
            return Response(status: 200, headers: headers, body: .watch(watch))
        // A response that is not an API object is sent as plain text.
        case .answer(let status, .string(let text)):
            headers.add("Content-Type", "text/plain; charset=utf-8")
            return Response(status: status, headers: headers, body: .bytes(Array(text.utf8)))
        case .answer(let status, let body):
            headers.add("Content-Type", "application/json")
            for warning in self.warnings {
                headers.add("Warning", "299 - \"\(warning.replacing("\"", with: "\\\""))\"")
            }
            if let wait = body["details"]?["retryAfterSeconds"]?.integer, wait > 0, status >= 400 {
                headers.add("Retry-After", String(wait))
            }
            if status == 401 { headers.add("WWW-Authenticate", #"Bearer realm="kubernetes-master""#) }
            return Response(status: status, headers: headers, body: .bytes(body.bytes))
        }
    }
}
