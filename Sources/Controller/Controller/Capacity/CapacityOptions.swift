public import CloudProviders
import ClusterImport
import ControlLoop
import FoundationEssentials
public import KubernetesClient
import LoopImport
import SchedulingModel

/// The provider from which a controller buys nodes, and its timeouts.
public struct CapacityOptions: Sendable {
    /// Buys the machines of the configured pools.
    public var provider: any NodePoolProvider
    /// Lets `provider` serve a pool that is no longer in the settings. It gets `LaunchClaim.provider`.
    package var recallProvider: @Sendable (String) async -> Void = { _ in }
    /// How long after its launch a machine may take to become a usable node. After that, Berth deletes the machine.
    public var joinTimeout = Duration.seconds(900)
    /// How long a bought node must have been empty before it is scaled down.
    public var idleDelay = Duration.seconds(300)
    /// How long a bought node may be unreachable or not ready before Berth gives up on it and removes it.
    public var unreadyDelay = Duration.seconds(1200)
    /// How long the set of pods on a bought node must stay unchanged before the node may be consolidated.
    public var consolidationDelay = Duration.seconds(600)
    /// How long a node must stay empty after the watch shows its taint, before the node is deleted.
    public var settleDelay = Duration.seconds(10)
    /// The fence is open while this controller holds the lease and may act. A provider that writes to the cluster must
    /// use a client that checks this fence.
    public let fence: LeadershipFence
    /// When the controller starts, in milliseconds since 1970; nil to use the clock.
    var epochMillis: Int64?

    public init(provider: any NodePoolProvider, fence: LeadershipFence = LeadershipFence()) {
        self.provider = provider
        self.fence = fence
    }

    static func newTokenPrefix() -> String { "berth-" + UUID().uuidString.lowercased().filter { $0 != "-" } }

    /// Applies the options to the loop's settings and adds the values that are specific to this process.
    ///
    /// - Parameter options: Nil if no nodes are bought. Berth then does not taint nodes either.
    static func apply(_ options: CapacityOptions?, to loop: inout ControlLoopConfiguration) {
        loop.epochMillis = options?.epochMillis ?? Int64(Date().timeIntervalSince1970 * 1000)
        loop.tokenPrefix = Self.newTokenPrefix()
        loop.taintsNodes = options != nil
        guard let options else { return }
        loop.hidesKeptNodes = true
        loop.joinMillis = Int64(options.joinTimeout.inSeconds * 1000)
        loop.idleMillis = Int64(options.idleDelay.inSeconds * 1000)
        loop.unreadyMillis = Int64(options.unreadyDelay.inSeconds * 1000)
        loop.consolidateMillis = Int64(options.consolidationDelay.inSeconds * 1000)
        loop.settleMillis = Int64(options.settleDelay.inSeconds * 1000)
    }
}

extension PoolAction.Kind {
    var title: String {
        switch self {
        case .record: "record_launch"
        case .launch: "launch"
        case .forget: "forget_launch"
        case .delete: "delete_machines"
        case .list: "list_machines"
        case .taint: "taint"
        case .mark: "mark"
        }
    }

    /// The details of the action, for the log.
    var fields: [(String, String)] {
        switch self {
        case .record(let claim), .launch(let claim), .forget(let claim):
            [
                ("launch", claim.token), ("pool", claim.pool), ("offering", "\(claim.offering)"),
                ("nodes", "\(claim.count)"), ("phase", claim.phase.rawValue),
                ("machines", LaunchClaimObject.text(claim.machines)),
            ] + (claim.group.map { [("gang", "\($0)")] } ?? [])
        case .delete(let pool, let machines):
            [("pool", pool), ("machines", machines.map(\.rawValue).joined(separator: ","))]
        case .list(let pool): [("pool", pool)]
        case .taint(let node, let taint, let isPresent):
            [("node", "\(node)"), ("taint", taint.key), ("value", taint.value), ("present", "\(isPresent)")]
        case .mark(let target, let mark):
            [
                ("pod", "\(target.key)"), ("node", "\(mark.node)"),
                ("by", mark.timeText),
            ]
        }
    }
}

extension PoolResult {
    var title: String {
        switch self {
        case .succeeded, .recorded, .launched, .machines: "success"
        case .refused(let refusal): "refused_\(refusal.rawValue)"
        case .underWay: "under_way"
        case .conflict: "conflict"
        case .notFound: "not_found"
        case .rejected: "rejected"
        case .unavailable: "unavailable"
        case .unknown: "unknown"
        }
    }
}
