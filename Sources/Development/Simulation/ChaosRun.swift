/// The faults and limits of one simulated world.
public struct ChaosOptions: Hashable, Sendable {
    /// How long faults occur, in simulated time.
    public var chaosMillis: Int64 = 180_000
    /// How long after the last fault the cluster may take to reach a steady state.
    public var quietMillis: Int64 = 1_800_000
    /// One in this many calls fails or is disturbed.
    public var callFaultOdds = 6
    /// The longest time between two disturbances.
    public var longestPauseMillis = 15_000
    /// Steps after which a run counts as a livelock.
    public var stepLimit = 60_000
    public var keepsTrace = false
    /// How Berth gets new nodes. If nil, the seed decides, and Berth buys no nodes for half of the seeds.
    public var seller: NodeSeller?
    /// Whether the seller also buys for ordinary pods, consolidates and has rules. Nil: in one world of 13, unless
    /// `seller` is set.
    package var hasNeighbour: Bool?
    /// Whether two teams with guarantees run jobs, services and notebooks. Nil: in three worlds of five.
    package var hasTeams: Bool?
    /// Whether the teams' guarantees name two GPU models. Nil: in one world of five, unless `hasTeams` is set.
    package var hasModels: Bool?
    /// Whether the other ranks of a running gang exit when one is lost, as real ones do.
    package var peersExit = true
    /// A limit in dollars for the pool beside Karpenter, in place of the one that the seed chooses.
    package var maxPerHourMicroUSD: Int64?
    /// Whether all spot offerings of the `seller` sell out and return, while a gang needs nodes.
    package var hasSpotShortages = false
    /// Whether pods claim devices (Dynamic Resource Allocation). Nil to let the seed decide.
    public var deviceClaims: Bool?
    /// Whether bought nodes have less CPU than Berth's configuration declares, and lack one of its labels. Nil to let
    /// the seed decide.
    public var nodesFallShort: Bool?
    /// Whether Kueue asks for the nodes of jobs before it starts them. Nil: in one world of 17.
    package var hasKueue: Bool?
    /// Whether DaemonSets run pods on all nodes. Nil to let the seed decide.
    public var hasDaemonSets: Bool?
    /// Whether nodes report faults, conditions flap, kubelets die and agents break. Nil to let the seed decide.
    public var hasBrokenHardware: Bool?
    /// Whether device plugins fail and images cannot be pulled. Nil: in one world of 19.
    package var hasFailingKubelets: Bool?
    /// Whether pods come in streams with run times. Nil: in one world of eleven.
    package var hasStreams: Bool?
    /// Whether an operator pauses Berth and drains nodes. Nil: in four worlds of 23.
    package var hasOperator: Bool?
    /// Whether Berth does not see the pause, to test that the auditor notices.
    package var ignoresPause: Bool = false
    /// Whether Berth moves pods for gangs. Such a world also has streams, leaders that are created first,
    /// broken hardware, Kueue and a pool.
    package var hasEverything = false
    /// Whether work arrives in bursts at a cloud without faults.
    package var isRush: Bool = false
    /// Whether nothing at all fails in a rush, so that no machine may stay unused.
    package var isFaultless: Bool = false
    /// Whether the cluster is full, and drains, notices, preemptions and take-backs are aimed at its gangs.
    package var isCrowded: Bool = false
    /// Variants of a seed have the same work and disturbances, but other delays and other faults of calls.
    package var variant: UInt64 = 0
    /// The CPU time of an analysis, from which the loop derives its pauses. Nil to let the seed decide.
    package var analysisMillis: Int?
    /// Nil to let the seed decide.
    package var parts: Set<WorldPart>?
    package var scene: Scene?
    var hasDisturbances: Bool = true
    /// A rule that the simulated Berth breaks on purpose, to test that the auditor detects it.
    public var brokenRule: BrokenRule?

    public init() {}

    /// The options of a batch for one of its seeds. Unless they ask for a kind of world, every seventh is a rush and
    /// every seventh has a scene. Every third rush is faultless.
    package func inBatch(seed: UInt64) -> ChaosOptions {
        var options: ChaosOptions = self
        if !self.isRush, !self.isCrowded, !self.hasEverything, self.nodesFallShort == nil {
            (options.isRush, options.scene) = (seed % 7 == 5, Scene(seed: seed))
        }
        options.isFaultless = options.isRush && seed.isMultiple(of: 3)
        return options
    }
}

/// The mechanism by which Berth gets the nodes of a world.
public enum NodeSeller: String, Hashable, Sendable, CaseIterable {
    /// The cloud's API, directly or through a node group.
    case cloud
    /// Karpenter, through NodeClaims.
    case karpenter
    /// cluster-autoscaler, through ProvisioningRequests.
    case autoscaler
}

/// The result of one seed.
public struct ChaosOutcome: Hashable, Sendable {
    public var seed: UInt64
    public var simulatedMillis: Int64
    /// How often each kind of fault happened.
    public var faults: [String: Int]
    /// Launches that created machines.
    public var launchCount: Int
    /// Pods that kube-scheduler asked the extender about.
    public var questionCount: Int
    /// The first broken rule; nil if none was broken.
    public var finding: String?
    /// The events of the run, one line each; empty unless `keepsTrace` was set.
    public var trace: [String]
    package var healthCounts = HealthCounts()
    package var census: Census = Census()
    package var waste: Waste = Waste()
}

/// Runs the control loop in a small cluster with many faults, under a virtual clock.
///
/// The same seed and options give the same outcome on every machine.
public enum ChaosRun {
    public static func run(seed: UInt64, options: ChaosOptions = ChaosOptions()) -> ChaosOutcome {
        let options: ChaosOptions =
            options.isCrowded ? options.crowded(seed: seed) : options.isRush ? options.withoutFaultsOfNodes : options
        var world = ChaosWorld(seed: seed, options: options.scene?.applied(to: options, seed: seed) ?? options)
        let finding = world.run()
        if finding != nil { world.noteLastPlan() }
        return ChaosOutcome(
            seed: seed, simulatedMillis: world.now, faults: world.faults,
            launchCount: world.auditor.launched.count, questionCount: world.auditor.questionCount, finding: finding,
            trace: world.trace, healthCounts: world.auditor.healthCounts, census: world.auditor.census,
            waste: world.auditor.meter.waste)
    }
}
