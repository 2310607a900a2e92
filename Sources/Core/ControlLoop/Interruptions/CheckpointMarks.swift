import SchedulingModel

/// The checkpoint marks that are written on pods whose nodes are reclaimed or stopped, and the state of these writes.
struct CheckpointMarks: Sendable {
    private struct Write {
        var target: PodTarget
        var mark: CheckpointMark
        var call = RetryState()
        var isDone = false
    }

    private var writes: [PodKey: Write] = [:]

    var isEmpty: Bool { self.writes.isEmpty }

    var deadlines: [Int64] { self.writes.values.filter { !$0.isDone }.compactMap(\.call.deadline) }

    /// Replaces the pod's mark only if the new time is earlier.
    mutating func tell(_ target: PodTarget, _ mark: CheckpointMark) {
        if let known = self.writes[target.key], known.target.uid == target.uid,
            (known.mark.byMillis ?? .max) <= (mark.byMillis ?? .max)
        {
            return
        }
        self.writes[target.key] = Write(target: target, mark: mark)
    }

    mutating func podRemoved(_ pod: PodKey) { self.writes[pod] = nil }

    /// The node is gone, or is not reclaimed after all. Forgets its marks, so that a later notice is written whatever
    /// its time.
    mutating func noticeEnded(of node: NodeName) {
        if !self.writes.isEmpty { self.writes = self.writes.filter { $0.value.mark.node != node } }
    }

    /// Requests the writes that are due, sorted by pod.
    mutating func step(_ outbox: inout Outbox, _ now: Int64) {
        let due = self.writes.filter { !$0.value.isDone && $0.value.call.isFree(now) }
        for (pod, write) in due.sorted(by: { $0.key < $1.key }) {
            self.writes[pod]?.call.begin(outbox.ask(.mark(write.target, write.mark), now))
        }
    }

    /// The result is ignored if the pod has got another mark meanwhile.
    mutating func finish(
        _ target: PodTarget, _ mark: CheckpointMark, _ result: PoolResult, _ outbox: inout Outbox, _ now: Int64
    ) {
        guard let write = self.writes[target.key], write.target == target, write.mark == mark else { return }
        switch result {
        case .unavailable, .unknown:
            self.writes[target.key]?.call.fail(retryAtMillis: now + outbox.waitMillis(after: write.call.failures))
        case .succeeded, .recorded, .launched, .refused, .underWay, .machines, .notFound, .conflict, .rejected:
            self.writes[target.key]?.isDone = true
        }
    }
}
