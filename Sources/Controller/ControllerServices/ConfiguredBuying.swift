import CloudProviders
import ClusterImport
import ClusterReading
import CommandIO
import Controller
import FoundationEssentials
import KubernetesClient
import LoopImport
import SchedulingModel
import Services
import Synchronization

/// The providers of all pools, from the configuration or found in the cluster.
final class ConfiguredBuying: Sendable {
    let providers: CurrentProviders
    let options: CapacityOptions
    private let client: KubernetesClient
    private let fence: LeadershipFence
    /// The configuration from `berth.yaml`, without what the providers add. With `pools: auto`, it has the pools that
    /// were last discovered.
    private let written: Mutex<BerthConfiguration>
    /// The last prices that Prometheus had.
    private let prices: Mutex<KarpenterPrices>
    /// Whether setting up or querying a provider failed at startup.
    let hadProblems: Bool

    /// Nil if Berth buys no nodes, and has no machines left from earlier settings. Otherwise adds to `settings` what the
    /// providers report about their pools.
    ///
    /// - Parameter namespace: That of the launch claims.
    init?(_ settings: inout BerthConfiguration, _ client: KubernetesClient, namespace: String, _ journal: Journal) async
    {
        if !settings.buysNodes {
            let claims: ResourcePath = LaunchClaimObject.collection(namespace)
            do throws(KubernetesError) {
                guard try await client.list(claims).objects.contains(where: { LaunchClaimObject.claim($0) != nil })
                else { return nil }
            } catch {
                if error.status?.code != 403 {
                    journal.log(.warning, "cannot look for machines of removed pools", [("error", "\(error)")])
                }
                return nil
            }
        }
        if settings.findsPools, settings.capacity.maxPerHourMicroUSD == nil {
            journal.log(.warning, "purchases have no limit in dollars per hour; set capacity.maxUSDPerHour", [])
        }
        let fence = LeadershipFence()
        self.fence = fence
        self.client = client.fenced(by: fence)
        self.written = Mutex(settings)
        let providers = await NodePoolProviders(settings, in: ProviderEnvironment(kubernetes: self.client))
        self.providers = CurrentProviders(providers)
        var options = CapacityOptions(provider: self.providers, fence: fence)
        options.recallProvider = { [current = self.providers, client = self.client] text in
            current.replace(by: await current.now.recalling(text, in: ProviderEnvironment(kubernetes: client)))
        }
        options.joinTimeout = max(options.joinTimeout, .seconds(settings.joinSeconds))
        options.idleDelay = .seconds(settings.capacity.emptyDelaySeconds)
        options.unreadyDelay = .seconds(settings.capacity.unreadyDelaySeconds)
        options.consolidationDelay = .seconds(settings.capacity.consolidateAfterSeconds)
        self.options = options
        let (completed, problems) = await providers.completing(settings)
        let (prices, failure) = await KarpenterPrices.read(for: settings)
        settings = completed
        prices.complete(&settings)
        self.prices = Mutex(prices)
        let all = providers.problems + problems + [failure].compactMap(\.self)
        self.hadProblems = !all.isEmpty
        for problem in all + Self.priceWarnings(settings) { journal.log(.warning, "capacity", [("problem", problem)]) }
    }

    static func priceWarnings(_ settings: BerthConfiguration) -> [String] {
        let pools = NodePoolBuilder(configuration: settings, topology: Topology()).pools().pools
        return [InputDoubt.estimatedPrices(in: pools), InputDoubt.noSpotPrice(in: pools, settings)]
            .compactMap { $0?.message }
    }

    /// Sets up the providers again. `pools` replaces the current pools unless it is nil.
    func use(_ pools: [PoolSettings]? = nil) async {
        let settings = self.written.withLock { written in
            written.pools = pools ?? written.pools
            return written
        }
        let environment = ProviderEnvironment(kubernetes: self.client)
        self.providers.replace(by: await NodePoolProviders(settings, in: environment, keeping: self.providers.now))
    }

    /// Nil on a replica that does not lead.
    func drift() async throws(NodePoolError) -> DriftLabels? {
        guard self.fence.isOpen else { return nil }
        let settings: BerthConfiguration = self.written.withLock { $0 }
        return try await DriftLabels(
            of: settings.pools, areDiscovered: settings.findsPools, client: self.client,
            atSeconds: Int64(Date().timeIntervalSince1970))
    }

    func completing(last: BerthConfiguration) async -> (configuration: BerthConfiguration, problems: [String]) {
        var (completed, problems) = await self.providers.now.completing(self.written.withLock { $0 }, last: last)
        let (prices, failure) = await KarpenterPrices.read(for: completed)
        if let failure { problems.append(failure) } else { self.prices.withLock { $0 = prices } }
        self.prices.withLock { $0 }.complete(&completed)
        return (completed, problems)
    }
}

/// Passes each call to the provider that the pool has at that time.
final class CurrentProviders: NodePoolProvider {
    private let current: Mutex<NodePoolProviders>

    init(_ providers: NodePoolProviders) { self.current = Mutex(providers) }

    var now: NodePoolProviders { self.current.withLock { $0 } }

    func replace(by providers: NodePoolProviders) { self.current.withLock { $0 = providers } }

    func grow(_ request: LaunchRequest) async throws(NodePoolError) -> [LaunchedMachine] {
        try await self.now.grow(request)
    }

    func delete(_ machines: [MachineID], of pool: String) async throws(NodePoolError) {
        try await self.now.delete(machines, of: pool)
    }

    func machines(of pool: String) async throws(NodePoolError) -> [LaunchedMachine] {
        try await self.now.machines(of: pool)
    }

    func supply(of pool: PoolSettings) async throws(NodePoolError) -> PoolSupply { try await self.now.supply(of: pool) }

    func topologyLabels(
        of machines: [MachineID], in pool: String
    ) async throws(NodePoolError) -> [MachineID: [String: String]] {
        try await self.now.topologyLabels(of: machines, in: pool)
    }
}

/// Regularly refreshes the pools from the cluster and the providers, because spot prices change and an empty node group
/// may get its first node.
struct SupplyService: Service {
    let buying: ConfiguredBuying
    /// Nil if the pools are configured in `berth.yaml`.
    let search: PoolSearch?
    /// The settings at the start of the process.
    let settings: BerthConfiguration
    let controller: Controller
    let journal: Journal

    private static let searchInterval = Duration.seconds(300)
    private static let priceInterval = Duration.seconds(3600)
    /// The first wait after a failure. The wait doubles until it reaches the usual interval. A retry may succeed
    /// because a node group can be created after the controller starts.
    private static let retryInterval = Duration.seconds(30)

    func run() async throws {
        var known = self.settings
        let mayDrift: Bool = known.pools.contains { if case .nodeClaims? = $0.provider { true } else { false } }
        let usual = self.search == nil && !mayDrift ? Self.priceInterval : Self.searchInterval
        var retry = Self.retryInterval
        var hasProblems = self.buying.hadProblems
        while (try? await Task.sleep(for: hasProblems ? min(retry, usual) : usual)) != nil {
            retry = hasProblems ? min(retry * 2, usual) : Self.retryInterval
            // Read first and written last, so that no replacement is bought by the NodePool's former rules.
            var drift: DriftLabels?
            do { drift = try await self.buying.drift() } catch { self.warn(ofDrift: error) }
            let pools = await self.search?.news()
            if hasProblems || pools != nil { await self.buying.use(pools) }
            let (completed, found) = await self.buying.completing(last: known)
            let problems = self.buying.providers.now.problems + found
            hasProblems = !problems.isEmpty
            for problem in problems { self.journal.log(.warning, "capacity", [("problem", problem)]) }
            if completed.pools != known.pools {
                await self.controller.use(completed.pools)
                let old = ConfiguredBuying.priceWarnings(known)
                for warning in ConfiguredBuying.priceWarnings(completed) where !old.contains(warning) {
                    self.journal.log(.warning, "capacity", [("problem", warning)])
                }
            }
            known = completed
            await self.controller.queueingRequests { [drift] in
                do { try await drift?.write() } catch { self.warn(ofDrift: error) }
            }
        }
    }

    private func warn(ofDrift error: any Error) {
        self.journal.log(.warning, "cannot label drifted nodes", [("error", "\(error)")])
    }
}
