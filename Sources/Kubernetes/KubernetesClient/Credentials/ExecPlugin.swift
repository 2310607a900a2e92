import Foundation
import KubernetesAPI
import Synchronization

/// A command that prints credentials (`client.authentication.k8s.io/v1`). It runs when the previous credentials have
/// expired or were rejected.
///
/// Callers that arrive while the command runs wait for its result. It has its own thread, so a slow command blocks no
/// other task.
final class ExecPlugin: CredentialSource, ClientCertificateSource {
    private struct Cached: Sendable {
        var token: String?
        var certificate: ClientCertificate?
        /// Seconds since 1970.
        var expires: Int64?
    }

    private let command: String
    private let arguments: [String]
    private let environment: [String: String]
    private let installHint: String?
    private let patience: PluginPatience
    private struct State {
        private(set) var cached: Cached?
        private(set) var lastCertificate: ClientCertificate?
        var running: Task<Result<Cached, KubernetesError>, Never>?

        mutating func take(_ fresh: Cached) {
            self.cached = fresh
            self.lastCertificate = fresh.certificate
        }

        mutating func forget() { self.cached = nil }
    }

    private let state = Mutex(State())

    init(
        _ exec: JSONTree, folder: String, cluster: KubeconfigEntry, environment: [String: String],
        patience: PluginPatience
    ) throws(KubernetesError) {
        guard let command = exec["command"]?.string, !command.isEmpty else {
            throw .credentials("exec: found no command in the kubeconfig")
        }
        let version = exec["apiVersion"]?.string ?? "client.authentication.k8s.io/v1"
        self.command = command.contains("/") && !command.hasPrefix("/") ? "\(folder)/\(command)" : command
        self.arguments = exec["args"]?.elements.compactMap(\.string) ?? []
        var environment = environment
        for entry in exec["env"]?.elements ?? [] {
            if let name = entry["name"]?.string { environment[name] = entry["value"]?.string ?? "" }
        }
        var info: JSONTree = [
            "apiVersion": .string(version), "kind": "ExecCredential", "spec": ["interactive": .boolean(false)],
        ]
        if exec["provideClusterInfo"] == .boolean(true) {
            var known: JSONTree = [:]
            for key in [
                "server", "certificate-authority-data", "tls-server-name", "proxy-url", "insecure-skip-tls-verify",
            ] {
                known[key] = cluster.value[key]
            }
            info[path: ["spec", "cluster"]] = known
        }
        environment["KUBERNETES_EXEC_INFO"] = info.text
        self.environment = environment
        self.installHint = exec["installHint"]?.string
        self.patience = patience
    }

    func authorization() async throws(KubernetesError) -> String? {
        try await self.current().token.map { "Bearer \($0)" }
    }

    func renew() async -> Bool {
        self.state.withLock { $0.forget() }
        return true
    }

    /// The certificate of the last run. `authorization` renews it before a request if necessary.
    var clientCertificate: ClientCertificate? { self.state.withLock { $0.lastCertificate } }

    /// Runs the command and blocks until it ends. Used at startup, before the transport exists.
    func begin() throws(KubernetesError) {
        let fresh = try self.run()
        self.state.withLock { $0.take(fresh) }
    }

    /// The cached credentials; nil if there are none or they expire within ten seconds.
    private static func valid(_ state: inout State) -> Cached? {
        let now = Int64(Date().timeIntervalSince1970)
        guard let known = state.cached, known.expires.map({ now < $0 - 10 }) ?? true else { return nil }
        return known
    }

    private func current() async throws(KubernetesError) -> Cached {
        let (known, running) = self.state.withLock {
            state -> (Cached?, Task<Result<Cached, KubernetesError>, Never>?) in
            if let known = Self.valid(&state) { return (known, nil) }
            let running = state.running ?? Task.detached { await self.refresh() }
            state.running = running
            return (nil, running)
        }
        if let known { return known }
        guard let running else { throw .credentials("exec: \(self.command) is not running") }
        return try await running.value.get()
    }

    private func refresh() async -> Result<Cached, KubernetesError> {
        let result = await withCheckedContinuation { continuation in
            Thread.detachNewThread {
                do throws(KubernetesError) {
                    continuation.resume(returning: Result<Cached, KubernetesError>.success(try self.run()))
                } catch {
                    continuation.resume(returning: .failure(error))
                }
            }
        }
        self.state.withLock { state in
            state.running = nil
            if case .success(let fresh) = result { state.take(fresh) }
        }
        return result
    }

    /// Runs the command and reads its output.
    private func run() throws(KubernetesError) -> Cached {
        let (code, bytes) = try PluginRun(
            command: self.command, arguments: self.arguments, environment: self.environment, patience: self.patience
        ).result()
        guard code == 0 else {
            let hint = self.installHint.map { "; \($0)" } ?? ""
            throw .credentials("exec: \(self.command) exited with code \(code)\(hint)")
        }
        guard let document = bytes.withUnsafeBytes({ try? JSONDocument(parsing: $0) }),
            let status = document.root["status"]
        else { throw .credentials("exec: \(self.command) printed no ExecCredential with a status") }
        let expires = status["expirationTimestamp"]?.string.flatMap { RFC3339.seconds($0) }
        let certificate = ClientCertificate(
            certificate: status["clientCertificateData"]?.string.map { Array($0.utf8) },
            key: status["clientKeyData"]?.string.map { Array($0.utf8) })
        return Cached(token: status["token"]?.string, certificate: certificate, expires: expires)
    }
}
