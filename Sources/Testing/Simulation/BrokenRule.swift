import ControlLoop
import SchedulingCycle
import SchedulingModel

/// Rules that the simulated Berth can be made to break on purpose, to test that the auditor notices.
public enum BrokenRule: String, Hashable, Sendable, CaseIterable {
    /// A refused offering is requested again at once.
    case forgetsRefusals
    /// Nodes that no workload uses are never scaled down.
    case keepsIdleNodes
    /// Berth never adopts the machines that a node group creates to replace lost machines.
    case ignoresSuccessors
    /// If one NodeClaim of a gang's launch fails, Berth does not delete the launch's other NodeClaims.
    case keepsRestOfGang
    /// Abandoned ProvisioningRequests are not deleted.
    case keepsRequests
    /// Berth does not see which of Kueue's requests a pod uses, so it buys for both.
    case ignoresPodsOfRequests
    /// Berth does not see that Kueue has deleted a request.
    case ignoresDeletedRequests
    /// Berth does not know the limit in dollars.
    case ignoresSpendLimits
    /// Berth does not know the NodePool's limits.
    case ignoresPoolLimits
    /// Berth does not know that Karpenter expires nodes.
    case ignoresExpiry
    /// Berth does not know that the other autoscaler buys for ordinary pods.
    case ignoresNeighbour
    /// A NodeClaim whose launch the cloud throttles counts as failed.
    case takesThrottlingForFailure
    /// Berth also writes the taint keys of earlier releases, which cluster-autoscaler copies.
    case writesFormerTaints
    /// ResourceClaims get the first devices of their node, even if those devices are allocated to other pods.
    case takesDevicesOfOthers
    /// No workload reserves nodes, however long it has waited.
    case reservesNothing
    /// Berth does not see the faults that nodes report.
    case ignoresFaults
    /// Berth's plans do not name the gangs that a dead node stalls.
    case hidesStalledGangs
    /// Berth does not see that kubelets refuse pods, and its plans do not name the pods that cannot start.
    case ignoresKubelets

    /// The extender loses its plan when it is asked about another pod.
    case forgetsPlanWhenAsked

    /// Deadlines at or after this time count as never. A run does not wait for them.
    static let neverMillis: Int64 = 1 << 50

    /// Changes the pool as Berth's configuration describes it.
    func apply(to pool: inout NodePool) {
        if self == .ignoresSuccessors { pool.replacesLostMachines = false }
        if self == .ignoresSpendLimits { pool.spendLimits = [] }
        if self == .ignoresPoolLimits { pool.limits = [:] }
        if self == .ignoresExpiry { pool.nodeLifeSeconds = nil }
        if self == .ignoresNeighbour { pool.isBesideAutoscaler = false }
    }

    func apply(to configuration: inout ControlLoopConfiguration) {
        switch self {
        case .ignoresSpendLimits, .ignoresPoolLimits, .ignoresExpiry, .ignoresNeighbour: break
        case .takesThrottlingForFailure, .writesFormerTaints: break
        case .forgetsRefusals: (configuration.firstBackoffSeconds, configuration.longestBackoffSeconds) = (0, 0)
        case .reservesNothing: configuration.planner.queue.reserveAfterSeconds = nil
        case .keepsIdleNodes: configuration.idleMillis = Self.neverMillis
        case .ignoresPodsOfRequests, .ignoresDeletedRequests: break
        case .ignoresSuccessors, .keepsRestOfGang, .keepsRequests, .takesDevicesOfOthers, .forgetsPlanWhenAsked: break
        case .ignoresFaults, .hidesStalledGangs, .ignoresKubelets: break
        }
    }
}
