import ClusterReading
package import CommandIO
import KubernetesAPI
import KubernetesClient
import Primitives

/// Runs `berth pause` and `berth resume`: changes the `PauseMark`, and waits until the leader has read it. Repeating either
/// is safe.
package struct PauseRun: Sendable {
    private let pauses: Bool
    private let namespace: String
    private let atSeconds: Int64
    /// The wait between two looks at the lease, which the leader renews every two seconds.
    var wait: @Sendable () async -> Void = { try? await Task.sleep(for: .milliseconds(500)) }

    private static let lookLimit: Int = 20

    package init(pauses: Bool, namespace: String, atSeconds: Int64) {
        self.pauses = pauses
        self.namespace = namespace
        self.atSeconds = atSeconds
    }

    package func respond(kubeconfig: String?, context: String?) async -> CommandResponse {
        await .fromCluster(kubeconfig: kubeconfig, context: context, self.respond(from:))
    }

    func respond(from client: KubernetesClient) async throws(KubernetesError) -> CommandResponse {
        let lease: JSONTree
        do throws(KubernetesError) {
            guard let written = try await self.write(client) else {
                let cause: String = "the namespace \(self.namespace) has no Lease berth-controller"
                return .failed(
                    .unavailable,
                    ["error: \(cause); name Berth's namespace with -n. A dry run has none, and needs no pause"])
            }
            lease = written
        } catch {
            guard error.status?.code == 403 else { throw error }
            let right: String = "the rights to get and patch the Lease berth-controller in \(self.namespace)"
            return .failed(.unavailable, ["error: nothing was changed: this needs \(right): \(error)"])
        }
        var lines: [String] = ["The pause is over. Berth decides afresh what to evict, move, buy and delete."]
        var warnings: [String] = []
        if let since = PauseMark.value(among: lease["metadata"]?["annotations"]) {
            lines = [
                "Berth is paused since \(since). It evicts, moves, buys and deletes nothing until berth resume.",
                "It still places work on free GPUs, and completes an eviction that has taken part of a gang.",
            ]
            warnings = ["warning: the pods of reclaimed nodes are still evicted, and those nodes are not replaced"]
        }
        let renewed: JSONTree? = await self.renewal(of: lease, client)
        if self.pauses, let renewed,
            renewed["metadata"]?["annotations"]?[PauseMark.readerKey] != renewed["spec"]?["holderIdentity"]
        {
            return .failed(
                .unavailable,
                [
                    "error: Berth is not paused, because its leader is from an earlier release that ignores a pause",
                    "The pause begins with the upgrade. To withdraw it, run berth resume.",
                ])
        }
        if renewed == nil {
            warnings.append(
                "warning: no leader has confirmed this; the next one reads it before it acts. Run berth check")
        }
        return CommandResponse(
            standardOutput: SafeText.lines(lines), standardError: SafeText.lines(warnings), status: .success)
    }

    /// - Returns: The lease afterwards; nil if there is none.
    private func write(_ client: KubernetesClient) async throws(KubernetesError) -> JSONTree? {
        let path: ResourcePath = PauseMark.lease(in: self.namespace)
        guard let lease = try await client.existing(path) else { return nil }
        guard (PauseMark.value(among: lease["metadata"]?["annotations"]) != nil) != self.pauses else { return lease }
        let value: JSONTree = self.pauses ? .string(UTCCalendar.text(secondsSince1970: self.atSeconds)) : .null
        let patch: JSONTree = ["metadata": ["annotations": .object([.init(PauseMark.key, value)])]]
        return JSONTree(try await client.patch(path, .merge, patch).root)
    }

    /// The lease after its next renewal; nil if none comes. A replica renews only the version that it has read.
    private func renewal(of lease: JSONTree, _ client: KubernetesClient) async -> JSONTree? {
        for _ in 0..<Self.lookLimit {
            await self.wait()
            guard let later = try? await client.existing(PauseMark.lease(in: self.namespace)) else { continue }
            if later["spec"] != lease["spec"], later["spec"]?["holderIdentity"]?.string?.isEmpty == false {
                return later
            }
        }
        return nil
    }
}
