public import SchedulingModel

public enum EvictionReason: Hashable, Sendable {
    /// The pod's node affinity pins it to a node that no longer exists. That affinity cannot be changed.
    case pinnedToLostNode(NodeName)
    /// The pod's node affinity pins it to a node on which the pod no longer fits.
    case pinnedWithoutRoom(NodeName)
    /// The pod's gang holds capacity with fewer members than its minimum, and the missing members fit nowhere. The
    /// whole gang is restarted.
    case gangIncomplete(PodGroupKey)
    /// The pod's gang has fewer members than its minimum and can never be complete: a member cannot be bound to the
    /// node that it is pinned to, and no controller would replace that member.
    case gangBroken(PodGroupKey)
    /// The pod is preempted. The value is the preemptor or, if a gang preempts, the gang's first member.
    case preempted(for: PodKey)
    /// The cloud is about to reclaim or stop the pod's node.
    case interrupted(NodeName)
    /// The pod, or another member of its gang, runs on this under-used node. All pods that must move fit elsewhere.
    case consolidated(NodeName)
    /// The pod's gang has members on that interrupted node, and is restarted as a whole.
    case gangMoves(PodGroupKey, from: NodeName)
    /// The pod fits on another node, and this waiting gang or single pod can start once it is there.
    case moved(for: PodGroupKey)
    /// The pod's gang has not started in time. See `StartTimeouts`. The whole gang queues again.
    case notStarted(PodGroupKey)
    /// The pod, or another member of its gang, borrowed reserved capacity and its loan has ended. The
    /// value is the first pod for which the capacity is reserved.
    case overran(for: PodKey)
    /// The pod, or another member of its gang, runs on this node, which is drained or replaced.
    case replaced(NodeName)
    /// The market reclaims machines, and all replicas of the pod's service run on spot. The successor gets another node.
    case leavesSpot(NodeName)
    /// The pod's owner holds more than its guarantee. The value is the first pod of a workload that is within its own.
    case aboveGuarantee(for: PodKey)
}

extension EvictionReason {
    /// Whether the eviction is decided between two cycles, because a node's notice is about to end.
    public var isInterruption: Bool {
        switch self {
        case .interrupted, .gangMoves, .replaced: true
        case .pinnedToLostNode, .pinnedWithoutRoom, .gangIncomplete, .gangBroken, .preempted, .consolidated, .moved,
            .notStarted, .overran, .leavesSpot, .aboveGuarantee:
            false
        }
    }

    func suspendsJob(of pod: PodState) -> Bool {
        switch self {
        case .aboveGuarantee, .notStarted: pod.isSuspendedToStop
        case .preempted: pod.isSuspendedForPreemptor
        default: false
        }
    }

    var isPreemption: Bool { if case .preempted = self { true } else { false } }

    var isOfStuckPod: Bool {
        switch self {
        case .pinnedToLostNode, .pinnedWithoutRoom: true
        default: false
        }
    }

    /// Whether a job gets a checkpoint notice from its disruption.
    var needsNotice: Bool {
        switch self {
        case .consolidated, .moved, .overran, .leavesSpot, .aboveGuarantee, .replaced, .preempted: true
        case .pinnedToLostNode, .pinnedWithoutRoom, .gangIncomplete, .gangBroken, .interrupted, .gangMoves,
            .notStarted:
            false
        }
    }
}

/// Pods that are evicted together or not at all, each with its reason.
typealias Eviction = [PodKey: EvictionReason]
