package import CommandIO
import FoundationEssentials
package import HTTPTransport

/// The client of the route `/explain` of `ControllerPages`.
package enum RemoteExplanation {
    /// Asks the controller about a pod, gang or node. Nodes have no namespace.
    package static func ask(
        _ transport: any HTTPTransport, _ subject: String, in namespace: String? = nil, at address: String
    ) async -> CommandResponse {
        do throws(HTTPTransportError) {
            let reply = try await transport.send(HTTPRequest(target: Self.target(subject, in: namespace)))
            let text = String(decoding: try await reply.body.collect(upTo: 16 << 20), as: UTF8.self)
            switch reply.status {
            case 200:
                let pending = reply.headers[ControllerPages.pendingHeader].flatMap { Int($0) } ?? 0
                return CommandResponse(standardOutput: text, status: pending > 0 ? .somethingPending : .success)
            case 404: return .failed(.badInput, ["berth: \(text.trimmed)"])
            default: return .failed(.unavailable, ["berth: \(address) answered \(reply.status): \(text.trimmed)"])
            }
        } catch {
            return .failed(.unavailable, ["berth: \(address): \(error)"])
        }
    }

    private static func target(_ subject: String, in namespace: String?) -> String {
        var target = URLComponents()
        target.path = "/explain/\(subject)"
        if let namespace, subject.contains("/") {
            // The subject may be `podgroup/x`, which has no place for a namespace, so the namespace goes in the query.
            target.queryItems = [URLQueryItem(name: "namespace", value: namespace)]
        } else if let namespace {
            target.path = "/explain/\(namespace)/\(subject)"
        }
        return target.string ?? target.percentEncodedPath
    }
}

extension String {
    /// The text without a line break at its end.
    fileprivate var trimmed: String { self.hasSuffix("\n") ? String(self.dropLast()) : self }
}
