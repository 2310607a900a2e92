import SchedulingCycle
import SchedulingModel

/// Passes what has happened to a stopped pod on to the next new pod of its controller. A restart forgets this.
struct Predecessors: Sendable {
    private struct Record {
        /// See `PodState.preemptionCount`.
        var evictionCount: Int
        var lostRuns: StopCost.LostRuns
        /// For the successor of a borrower, which returns to its place in the queue.
        var waitingSinceSeconds: Int64?
    }

    private var byPod: [PodKey: Record] = [:]
    /// The records for the successors that are expected, and until when. The newest is last.
    private var expected: [ControllerKey: [(record: Record, end: Instant)]] = [:]
    private var nextSweep: Instant = .min

    /// How long a successor is expected. A Job waits for ten minutes at most.
    private static let successorMillis: Int64 = 1_200_000

    func apply(to pod: inout PodState) {
        guard let record = self.byPod[pod.key] else { return }
        pod.preemptionCount = record.evictionCount
        if pod.node == nil, let since = record.waitingSinceSeconds {
            pod.creationSeconds = min(since, pod.creationSeconds)
        }
        if pod.stopCost.kind == .repeats { pod.stopCost.lostRuns = record.lostRuns }
    }

    /// Call it once, when the pod begins to terminate or is gone. Every eviction counts, because a standby replica cannot
    /// tell their causes apart.
    mutating func noteStop(of pod: ObservedPod, _ view: ClusterView) {
        guard let node = pod.state.node else { return }
        let reason = view.decisions.evictions[pod.state.key]
        let isEvicted = reason != nil || pod.wasEvicted
        let losesRun =
            pod.state.stopCost.kind == .repeats
            && (view.nodes[node]?.isDown != false || view.interrupted.notices[node] != nil
                || reason.map { $0.isInterruption || view.cause(of: $0) == .move } == true)
        guard isEvicted || losesRun else { return }
        var state = pod.state
        self.apply(to: &state)
        let count = QueueRules(view.configuration.planner, atSeconds: view.wallSeconds).recentPreemptions(of: state)
        var record = Record(evictionCount: count + (isEvicted ? 1 : 0), lostRuns: state.stopCost.lostRuns)
        let isForGuarantee = if case .aboveGuarantee? = reason { true } else { false }
        if isForGuarantee || state.suitsOpenLoan && state.runTime.borrowedUntilSeconds != nil {
            record.waitingSinceSeconds = self.byPod[state.key]?.waitingSinceSeconds ?? state.creationSeconds
        }
        if losesRun {
            // Earlier interruptions may have replaced other members.
            for member in state.group.map(view.cluster.members) ?? [] where member.state.node != nil {
                guard let lost = self.byPod[member.state.key]?.lostRuns, lost.count > record.lostRuns.count else {
                    continue
                }
                record.lostRuns = lost
            }
            record.lostRuns.add(seconds: state.secondsRun(atSeconds: view.wallSeconds) ?? 0)
        }
        self.expect(record, from: state.controller, view.now)
    }

    private mutating func expect(_ record: Record, from controller: ControllerKey, _ now: Instant) {
        if now >= self.nextSweep {
            self.expected = self.expected.mapValues { $0.filter { now < $0.end } }.filter { !$0.value.isEmpty }
            self.nextSweep = now + Self.successorMillis
        }
        self.expected[controller, default: []].append((record, now + Self.successorMillis))
    }

    mutating func noteNew(_ pod: PodState, _ now: Instant) {
        guard !self.expected.isEmpty, let last = self.expected[pod.controller]?.popLast(), now < last.end else {
            return
        }
        self.byPod[pod.key] = last.record
    }

    mutating func forget(_ pod: PodKey) { self.byPod[pod] = nil }
}
