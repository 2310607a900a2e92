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
    /// ResourceClaims get the first devices of their node, even if those devices are allocated to other pods.
    case takesDevicesOfOthers
    /// No workload reserves nodes, however long it has waited.
    case reservesNothing
    /// Berth does not see that a pod with a reservation is deleted.
    case reservesForDeletedPods
    /// Berth does not see the faults that nodes report.
    case ignoresFaults
    /// Berth's plans do not name the gangs that a dead node stalls.
    case hidesStalledGangs

    /// The extender loses its plan when it is asked about another pod.
    case forgetsPlanWhenAsked

    /// Deadlines at or after this time count as never. A run does not wait for them.
    static let neverMillis: Int64 = 1 << 50

    func apply(to configuration: inout ControlLoopConfiguration) {
        switch self {
        case .forgetsRefusals: (configuration.firstBackoffSeconds, configuration.longestBackoffSeconds) = (0, 0)
        case .reservesNothing: configuration.planner.queue.reserveAfterSeconds = nil
        case .reservesForDeletedPods: break
        case .keepsIdleNodes: configuration.idleMillis = Self.neverMillis
        case .ignoresPodsOfRequests, .ignoresDeletedRequests: break
        case .ignoresSuccessors, .keepsRestOfGang, .keepsRequests, .takesDevicesOfOthers, .forgetsPlanWhenAsked: break
        case .ignoresFaults, .hidesStalledGangs: break
        }
    }
}
