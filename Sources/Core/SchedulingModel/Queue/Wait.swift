import Primitives

/// What a pod without a node waits for, if only the control loop can know that. The planner reports it.
package enum Wait: Hashable, Sendable {
    /// Further members of its gang are being created.
    case members
    /// The pod is a launcher, and its workers have no nodes.
    case workers
    /// The machines that were bought to keep the pods of its controller apart have not all joined.
    case otherNewNodes
    /// Its gang was evicted so many times because it did not start. The pause ends at this time, in seconds since 1970.
    case nextStart(count: Int, endSeconds: Int64)
    /// The API server has refused to place the pod, with this message.
    case refusedCall(String)
    /// Berth buys a machine that costs less than this empty one.
    case cheaperMachine(than: NodeName)
    /// Its team's guarantee will be used up once other pods have started on their new nodes.
    case ownShare(detail: String?)
    /// Its gang runs below its minimum. Berth may restart the gang after so many seconds.
    case restOfGang(restartSeconds: Int64)

    /// Nil if the pod may take a node meanwhile.
    fileprivate var phase: PodState.SchedulingPhase? {
        switch self {
        case .members, .workers, .otherNewNodes: .delayed
        case .nextStart: .invalid("its gang waits after a failed start")
        case .refusedCall(let message): .invalid(message)
        case .cheaperMachine, .ownShare, .restOfGang: nil
        }
    }

    /// The report on a pod with this wait.
    ///
    /// - Parameter found: What the nodes say against the pod.
    package func report(_ found: PendingPod) -> PendingPod {
        func pending(_ reason: ReasonCode, _ detail: String?) -> PendingPod {
            PendingPod(pod: found.pod, group: found.group, reason: reason, evidence: Evidence(detail: detail))
        }
        switch self {
        case .nextStart(let count, let end):
            return pending(
                .startTimedOut,
                "the gang was evicted\(count == 1 ? "" : " \(count) times") because it did not start; "
                    + "it queues again at \(UTCCalendar.text(secondsSince1970: end))")
        case .refusedCall(let message):
            return pending(.placementRefused, "Berth found a node, but was refused: \(message)")
        case .cheaperMachine(let node) where found.reason.isForLackOfNodes:
            return pending(
                .unsuitableGPUs, "it would keep the empty node \(node), so Berth buys a cheaper machine for it")
        case .ownShare(let detail) where found.reason.isForLackOfNodes: return pending(.aboveGuarantee, detail)
        case .restOfGang(let seconds) where found.reason == .topologyDomainTooSmall:
            var report: PendingPod = found
            report.evidence.detail =
                "the running members keep the gang in a topology domain that cannot take the others. After "
                + "\(seconds) s below its minimum, Berth evicts them if the whole gang then fits elsewhere"
            report.fix = nil
            return report
        case .members, .workers, .otherNewNodes, .cheaperMachine, .ownShare, .restOfGang: return found
        }
    }
}

extension PodState {
    package var wait: Wait? { self.storage.fields.boxedWait?.fields }

    /// Does nothing unless the pod is pending. So a wait that keeps it from all nodes is final.
    package mutating func begin(_ wait: Wait) {
        guard self.schedulingPhase == .pending else { return }
        self.ownStorage().fields.boxedWait = SharedStorage(wait)
        self.schedulingPhase = wait.phase ?? .pending
    }
}
