public import BerthSettings
public import KubernetesClient
public import SchedulingModel

/// What the providers need besides the configuration.
public struct ProviderEnvironment: Sendable {
    public var aws: AWSEnvironment
    /// A client for the cluster whose objects represent machines. The client must be fenced, which means that it
    /// refuses writes unless this process is the leader. Nil if no pool needs a client.
    public var kubernetes: KubernetesClient?

    public init(aws: AWSEnvironment = .process, kubernetes: KubernetesClient? = nil) {
        self.aws = aws
        self.kubernetes = kubernetes
    }
}

/// The provider of each pool that has one in the configuration. Each call goes to the pool's own provider.
///
/// If a provider could not be created, calls for its pool throw the reason, and the other pools are not affected.
public struct NodePoolProviders: NodePoolProvider {
    /// The settings that each pool's provider was created with. The limits are left out, so that a change of a limit
    /// does not replace the provider.
    private var described: [String: PoolSettings] = [:]
    private var byPool: [String: Result<any NodePoolProvider, NodePoolError>] = [:]
    /// The queue with AWS's interruption notices; nil if none is configured.
    public private(set) var notices: NoticeQueue?
    private var noticeProblem: NodePoolError?

    /// Creates the providers without calling them. The only possible request is a lookup of the AWS region.
    ///
    /// - Parameter last: The previous providers for the same cluster. Providers remember launches in progress, so a
    ///   pool keeps its provider if its settings are unchanged or if it is no longer in the configuration.
    public init(
        _ configuration: BerthConfiguration, in environment: ProviderEnvironment, keeping last: NodePoolProviders? = nil
    ) async {
        self.byPool = last?.byPool ?? [:]
        self.described = last?.described ?? [:]
        var maker = ProviderMaker(configuration: configuration, environment: environment)
        for settings in configuration.pools {
            guard let provider = settings.provider else { continue }
            var described = settings
            (described.maxNodes, described.limits) = (0, [:])
            if self.described[settings.name] == described, case .success? = self.byPool[settings.name] { continue }
            self.described[settings.name] = described
            self.byPool[settings.name] = await maker.provider(provider, of: settings)
        }
        do throws(NodePoolError) { self.notices = try await maker.notices() } catch { self.noticeProblem = error }
    }

    /// These providers, and one for the pool of the text unless it has one. See `LaunchClaim.provider`.
    package func recalling(_ text: String, in environment: ProviderEnvironment) async -> NodePoolProviders {
        let former: BerthConfiguration = BerthConfiguration.read(text, file: "a launch claim").configuration
        guard let pool = former.pools.first, let provider = pool.provider else { return self }
        if case .success? = self.byPool[pool.name] { return self }
        var (all, maker) = (self, ProviderMaker(configuration: former, environment: environment))
        all.byPool[pool.name] = await maker.provider(provider, of: pool)
        return all
    }

    /// The pools that name a provider, sorted by name, each with the reason if its provider could not be created.
    public var pools: [(name: String, problem: NodePoolError?)] {
        self.byPool.sorted { $0.key < $1.key }.map { name, made in
            if case .failure(let error) = made { (name, error) } else { (name, nil) }
        }
    }

    /// One human-readable message for each provider or notice queue that could not be created.
    public var problems: [String] {
        self.pools.compactMap { pool in pool.problem.map { "pool \(pool.name): \($0)" } }
            + (self.noticeProblem.map { ["aws.noticeQueueURL: \($0)"] } ?? [])
    }

    /// Completes the configuration with the machine shapes, prices and limits that the providers report. If a provider
    /// fails and `last` does not contain its pool, the pool's settings stay unchanged.
    ///
    /// - Parameter last: The previous result, which is used for a pool whose provider does not answer now.
    /// - Returns: The configuration, and for each pool what could not be determined.
    public func completing(
        _ configuration: BerthConfiguration, last: BerthConfiguration? = nil
    ) async -> (configuration: BerthConfiguration, problems: [String]) {
        var (configuration, problems) = (configuration, [String]())
        for (index, settings) in configuration.pools.enumerated() where self.byPool[settings.name] != nil {
            do throws(NodePoolError) {
                let supply = try await self.supply(of: settings)
                configuration.pools[index] = settings.completed(by: supply)
                if supply.maxNodes == nil, case .clusterAPI? = settings.provider,
                    !configuration.limitsPurchases(of: settings)
                {
                    configuration.pools[index].maxNodes = 0
                    configuration.pools[index].minNodes = 0
                    problems.append(
                        "pool \(settings.name): nothing is bought, because its groups have no maximum size; add "
                            + BerthConfiguration.limitHint)
                }
                problems += supply.problems.map { "pool \(settings.name): \($0)" }
            } catch {
                problems.append("pool \(settings.name): \(error)")
                if let known = last?.pools.first(where: { $0.name == settings.name }) {
                    configuration.pools[index] = known
                }
            }
        }
        return (configuration, problems)
    }

    // MARK: NodePoolProvider

    public func grow(_ request: LaunchRequest) async throws(NodePoolError) -> [LaunchedMachine] {
        try await self.provider(of: request.pool).grow(request)
    }

    public func delete(_ machines: [MachineID], of pool: String) async throws(NodePoolError) {
        try await self.provider(of: pool).delete(machines, of: pool)
    }

    public func machines(of pool: String) async throws(NodePoolError) -> [LaunchedMachine] {
        try await self.provider(of: pool).machines(of: pool)
    }

    public func supply(of pool: PoolSettings) async throws(NodePoolError) -> PoolSupply {
        try await self.provider(of: pool.name).supply(of: pool)
    }

    public func topologyLabels(
        of machines: [MachineID], in pool: String
    ) async throws(NodePoolError) -> [MachineID: [String: String]] {
        try await self.provider(of: pool).topologyLabels(of: machines, in: pool)
    }

    private func provider(of pool: String) throws(NodePoolError) -> any NodePoolProvider {
        guard let made = self.byPool[pool] else { throw NodePoolError(.invalid, "pool \(pool) has no provider") }
        return try made.get()
    }
}

/// Creates providers, and finds the AWS account only once.
private struct ProviderMaker {
    let configuration: BerthConfiguration
    let environment: ProviderEnvironment
    private var account: Result<AWSAccount, NodePoolError>?

    init(configuration: BerthConfiguration, environment: ProviderEnvironment) {
        self.configuration = configuration
        self.environment = environment
    }

    mutating func provider(
        _ setting: ProviderSetting, of pool: PoolSettings
    ) async -> Result<any NodePoolProvider, NodePoolError> {
        do throws(NodePoolError) { return .success(try await self.make(setting, of: pool)) } catch {
            return .failure(error)
        }
    }

    private mutating func make(
        _ setting: ProviderSetting, of pool: PoolSettings
    ) async throws(NodePoolError) -> any NodePoolProvider {
        switch setting {
        case .ec2Fleet(let launchTemplateID, let subnets):
            var template = EC2FleetProvider.Template(launchTemplateID: launchTemplateID, subnets: subnets)
            template.reservations = pool.reservations
            let (account, settings) = try await self.aws()
            do throws(AWSError) {
                return try EC2FleetProvider(
                    account: account, cluster: settings.clusterName, templates: [pool.name: template])
            } catch { throw error.poolError }
        case .clusterAPI(let groups):
            return try ClusterAPIProvider(groups, pool: pool, client: try self.client(), now: self.environment.aws.now)
        case .nodeClaims(let claims):
            return NodeClaimProvider(claims, pool: pool, client: try self.client(), now: self.environment.aws.now)
        case .provisioningRequests(let requests):
            return try ProvisioningRequestProvider(
                requests, pool: pool, client: try self.client(), now: self.environment.aws.now)
        case .autoScalingGroups(let groups):
            return try AutoScalingProvider(groups, pool: pool, account: try await self.aws().0)
        case .eksNodegroups(let cluster, let groups):
            return try AutoScalingProvider(groups, eksCluster: cluster, pool: pool, account: try await self.aws().0)
        }
    }

    private func client() throws(NodePoolError) -> KubernetesClient {
        guard let client = self.environment.kubernetes else {
            throw NodePoolError(.invalid, "this provider needs a cluster")
        }
        return client
    }

    mutating func notices() async throws(NodePoolError) -> NoticeQueue? {
        guard let url = self.configuration.aws?.noticeQueueURL else { return nil }
        let (account, _) = try await self.aws()
        do throws(AWSError) { return try NoticeQueue(account: account, queueURL: url) } catch { throw error.poolError }
    }

    private mutating func aws() async throws(NodePoolError) -> (AWSAccount, AWSSettings) {
        guard let settings = self.configuration.aws else {
            throw NodePoolError(.invalid, "the configuration has no aws settings")
        }
        let account = await self.foundAccount(settings)
        self.account = account
        return (try account.get(), settings)
    }

    private func foundAccount(_ settings: AWSSettings) async -> Result<AWSAccount, NodePoolError> {
        if let account = self.account { return account }
        var environment = self.environment.aws
        if let region = settings.region { environment.variables["AWS_REGION"] = region }
        do throws(AWSError) { return .success(try await AWSAccount.find(in: environment)) } catch {
            return .failure(error.poolError)
        }
    }
}
