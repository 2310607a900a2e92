import ClusterImport
import ClusterReading
import Controller
import KubernetesClient
import Synchronization

/// Finds the pools of a running cluster, for `pools: auto`.
final class PoolSearch: Sendable {
    private let client: KubernetesClient
    private let journal: Journal
    private let configuration: BerthConfiguration
    private let omissions = Mutex<[String]>([])
    private let found = Mutex<[FoundPool]>([])

    init(_ client: KubernetesClient, _ configuration: BerthConfiguration, _ journal: Journal) {
        self.configuration = configuration
        self.client = client
        self.journal = journal
    }

    /// - Returns: The pools if they changed since the last call; nil if they did not, or if the cluster cannot be read.
    func news() async -> [PoolSettings]? {
        guard let nodes = try? await self.client.list(.nodes).objects else { return nil }
        let before = self.found.withLock { $0 }
        let (sources, isComplete) = await PoolSources(self.client).read()
        guard isComplete || before.isEmpty else { return nil }
        let omissions = FoundPool.omissions(in: nodes + sources, self.configuration)
        let fields: [String] = InputDoubt.unknownFields(in: sources).map(\.message)
        let known = self.omissions.withLock { exchange(&$0, with: omissions + fields) }
        for text in fields where !known.contains(text) { self.journal.log(.warning, "unknown field", [("what", text)]) }
        for text in omissions where !known.contains(text) {
            self.journal.log(.warning, "pool left out", [("why", text)])
        }
        let pools = FoundPool.all(in: nodes + sources, self.configuration, isRepeated: true).keeping(before)
        guard pools != before else { return nil }
        self.found.withLock { $0 = pools }
        for pool in pools where !before.contains(pool) {
            let notes = (pool.notes + [pool.closure].compactMap(\.self)).joined(separator: "; ")
            self.journal.log(
                .info, "pool found", [("pool", pool.settings.name), ("from", pool.source), ("notes", notes)])
        }
        return pools.map(\.settings)
    }
}
