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
    /// Berth takes a node that Karpenter retires for one that the cloud reclaims.
    case takesRetirementForInterruption
    /// A new leader leaves a group's launch open, and the next launch undoes it.
    case undoesOpenLaunch
    /// Berth does not notice that a watch fails, and confirms no deletion by a direct read.
    case trustsFailingWatch
    /// Berth takes every pod for one that resumes from a checkpoint.
    case ignoresStopCosts
    /// Berth does not know that replicas belong together.
    case ignoresServices
    /// Berth evicts the members of a gang without dry runs.
    case skipsDryRuns
    /// Berth does not know that the owner of a gang without pods will start it again.
    case ignoresCrashes
    /// A team's jobs fill its guarantee like work that cannot be stopped.
    case countsJobsFirst
    /// A take-back evicts replicas as if they had consented.
    case takesReplicasFirst
    /// A job's higher priority counts before guarantees, like that of a DaemonSet.
    case ranksJobsAboveGuarantees
    /// A bought machine does not count between the registration of its node and its readiness.
    case forgetsJoiningNodes
    /// Berth buys its first machines without regard to the guarantees, and places pods with them.
    case buysWithoutGuarantees

    /// Deadlines at or after this time count as never. A run does not wait for them.
    static let neverMillis: Int64 = 1 << 50

    /// Changes the pool as Berth's configuration describes it.
    func apply(to pool: inout NodePool) {
        if self == .ignoresSuccessors || self == .undoesOpenLaunch { pool.replacesLostMachines = false }
        if self == .ignoresSpendLimits { pool.spendLimits = [] }
        if self == .ignoresPoolLimits { pool.limits = [:] }
        if self == .ignoresExpiry { pool.nodeLifeSeconds = nil }
        if self == .ignoresNeighbour { pool.isBesideAutoscaler = false }
    }

    /// The event as the broken Berth understands it.
    func distorted(_ event: Event) -> Event {
        if case .nodeChanged(let node) = event { return .nodeChanged(self.distorted(node: node)) }
        if case .podChanged(let pod) = event { return .podChanged(self.distorted(pod: pod)) }
        guard case .observed(var cluster) = event else { return event }
        cluster.nodes = cluster.nodes.map(self.distorted(node:))
        cluster.pods = cluster.pods.map(self.distorted(pod:))
        return .observed(cluster)
    }

    private func distorted(node: NodeState) -> NodeState {
        var node = node
        if self == .ignoresFaults { node.healthFacts.reports = [] }
        if self == .forgetsJoiningNodes, node.taints.contains(.notReady) {
            node.taints = [Taint(key: "node.kubernetes.io/unreachable", effect: .noSchedule)]
        }
        if self == .takesRetirementForInterruption, node.taints.contains(.beingDeleted) {
            node.taints.append(Taint(key: "aws-node-termination-handler/spot-itn", effect: .noSchedule))
        }
        return node
    }

    private func distorted(pod: ObservedPod) -> ObservedPod {
        var pod = pod
        if self == .countsJobsFirst, pod.state.node != nil { pod.state.refusesDisruption = true }
        if self == .takesReplicasFirst, pod.state.replica != nil {
            (pod.state.stopCost.hasConsent, pod.state.replica) = (true, nil)
        }
        if self == .ranksJobsAboveGuarantees, pod.state.priority > 0 {
            pod.state.isDaemonOrStaticPod = true
        }
        if self == .ignoresServices { pod.state.replica = nil }
        if self == .ignoresStopCosts { (pod.state.stopCost, pod.state.jobRetries) = (StopCost(.unstated), nil) }
        return pod
    }

    func apply(to configuration: inout ControlLoopConfiguration) {
        switch self {
        case .ignoresSpendLimits, .ignoresPoolLimits, .ignoresExpiry, .ignoresNeighbour: break
        case .takesThrottlingForFailure, .writesFormerTaints: break
        case .forgetsRefusals: (configuration.firstBackoffSeconds, configuration.longestBackoffSeconds) = (0, 0)
        case .takesRetirementForInterruption, .undoesOpenLaunch, .trustsFailingWatch, .ignoresStopCosts,
            .ignoresServices:
            break
        case .skipsDryRuns: configuration.triesEvictions = false
        case .reservesNothing: configuration.planner.queue.reserveAfterSeconds = nil
        case .keepsIdleNodes: configuration.idleMillis = Self.neverMillis
        case .ignoresPodsOfRequests, .ignoresDeletedRequests: break
        case .ignoresSuccessors, .keepsRestOfGang, .keepsRequests, .takesDevicesOfOthers, .forgetsPlanWhenAsked: break
        case .ignoresFaults, .hidesStalledGangs, .ignoresKubelets: break
        case .ignoresCrashes, .countsJobsFirst, .takesReplicasFirst, .forgetsJoiningNodes, .buysWithoutGuarantees: break
        case .ranksJobsAboveGuarantees: break
        }
    }
}
