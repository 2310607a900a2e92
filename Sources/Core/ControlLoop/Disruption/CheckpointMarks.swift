import SchedulingModel

/// Tracks the writes of checkpoint marks. A mark (the annotation `berth.dev/checkpoint-by`) notifies a pod that a node
/// is about to be reclaimed or stopped.
struct CheckpointMarks: Sendable {
    private struct Write {
        var target: PodTarget
        var mark: CheckpointMark
        var call = RetryState()
        var isDone = false
    }

    private var writes: [PodKey: Write] = [:]

    var isEmpty: Bool { self.writes.isEmpty }

    var deadlines: [Instant] { self.writes.values.filter { !$0.isDone }.compactMap(\.call.deadline) }

    /// Schedules writing the mark on the pod. If the pod already has a mark, only a mark with an earlier time replaces
    /// it.
    mutating func tell(_ target: PodTarget, _ mark: CheckpointMark) {
        if let known = self.writes[target.key], known.target.uid == target.uid,
            mark.eviction == nil || known.mark.eviction == nil,
            (known.mark.byMillis ?? .max) <= (mark.byMillis ?? .max)
        {
            return
        }
        self.writes[target.key] = Write(target: target, mark: mark)
    }

    mutating func podRemoved(_ pod: PodKey) { self.writes[pod] = nil }

    mutating func evictionDropped(of pod: PodKey) {
        if self.writes[pod]?.mark.eviction != nil { self.writes[pod] = nil }
    }

    /// Forgets the marks for a node that is gone or is not reclaimed after all. The marks of a later notice are then
    /// written even if their time is not earlier.
    mutating func noticeEnded(of node: NodeName) {
        if !self.writes.isEmpty { self.writes = self.writes.filter { $0.value.mark.node != node } }
    }

    /// Requests the writes that are due, sorted by pod.
    mutating func step(_ outbox: inout Outbox, _ now: Instant) {
        let due = self.writes.filter { !$0.value.isDone && $0.value.call.isFree(now) }
        for (pod, write) in due.sorted(by: { $0.key < $1.key }) {
            self.writes[pod]?.call.begin(outbox.ask(.mark(write.target, write.mark), now))
        }
    }

    /// Handles the result of writing a mark. The result is ignored if the pod has a different mark by now.
    mutating func finish(
        _ target: PodTarget, _ mark: CheckpointMark, _ result: PoolResult, _ outbox: inout Outbox, _ now: Instant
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
