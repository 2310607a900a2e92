package import CommandIO
import FoundationEssentials
package import HTTPTransport
import KubernetesClient
import Primitives

/// The client of the routes `/explain`, `/queue` and `/compare` of `ControllerPages`.
package enum RemoteExplanation {
    /// Asks the controller about a pod, gang or node. Nodes have no namespace.
    ///
    /// - Parameter authorization: Returns the header with the user's token. Called only if the controller asks for one.
    package static func ask(
        _ transport: any HTTPTransport, _ subject: String, in namespace: String? = nil, at address: String,
        authorization: () async throws -> String? = { nil }
    ) async -> CommandResponse {
        await self.get(Self.target(subject, in: namespace), transport, at: address, authorization)
    }

    /// Asks the controller for its queue.
    package static func askForQueue(
        _ transport: any HTTPTransport, in namespace: String?, asJSON: Bool, at address: String,
        authorization: () async throws -> String?
    ) async -> CommandResponse {
        var target = URLComponents()
        target.path = asJSON ? "/queue.json" : "/queue"
        target.queryItems = namespace.map { [URLQueryItem(name: "namespace", value: $0)] }
        return await self.get(target.string ?? target.path, transport, at: address, authorization)
    }

    /// Asks again for as long as the controller answers with its progress.
    package static func get(
        _ target: String, _ transport: any HTTPTransport, at address: String,
        _ authorization: () async throws -> String?, progress: (String) -> Void = { _ in }
    ) async -> CommandResponse {
        do {
            var request = HTTPRequest(target: target)
            var reply = try await transport.send(request)
            if reply.status == 401, reply.headers["WWW-Authenticate"] == PageAccess.challenge,
                let header = try await authorization()
            {
                request.headers["Authorization"] = header
                reply = try await transport.send(request)
            }
            while reply.status == 202, reply.headers["Refresh"] != nil {
                let step = String(decoding: try await reply.body.collect(upTo: 1 << 10), as: UTF8.self)
                progress(SafeText.line(step.trimmed))
                try await Task.sleep(for: .milliseconds(200))
                reply = try await transport.send(request)
            }
            let text = String(decoding: try await reply.body.collect(upTo: 16 << 20), as: UTF8.self)
            switch reply.status {
            case 200:
                let pending = reply.headers[ControllerPages.pendingHeader].flatMap { Int($0) } ?? 0
                return CommandResponse(
                    standardOutput: SafeText.keepingLineBreaks(text), status: pending > 0 ? .somethingPending : .success
                )
            case 404: return .failed(.badInput, ["berth: \(text.trimmed)"])
            default: return .failed(.unavailable, ["berth: \(address) answered \(reply.status): \(text.trimmed)"])
            }
        } catch {
            return .failed(.unavailable, ["berth: \(address): \(error)"])
        }
    }

    /// The `Authorization` header with the token of the kubeconfig or the pod's service account.
    ///
    /// A kubeconfig's token is sent only if the user has named the kubeconfig or its context.
    package static func authorization(kubeconfig: String?, context: String?) async throws -> String {
        let access: ClusterAccess
        if kubeconfig != nil || context != nil {
            access = try ClusterAccess.find(kubeconfig: kubeconfig, context: context)
        } else if let own = try ClusterAccess.inCluster(environment: ProcessInfo.processInfo.environment) {
            access = own
        } else {
            throw KubernetesError.credentials(
                "the controller needs a token; use kubectl port-forward, or add --kubeconfig or --context to send "
                    + "yours, which is not encrypted with http://")
        }
        guard let header = try await access.credentials.authorization(), header.hasPrefix("Bearer ") else {
            throw KubernetesError.credentials(
                "the controller needs a token, and context \(access.title) has none; use kubectl port-forward, or "
                    + "leave out --controller")
        }
        return header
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
