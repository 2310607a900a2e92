import SchedulingCycle
import SchedulingModel

/// The preemptors that must wait before they choose more victims.
///
/// A victim is evicted once and holds its capacity until it is gone. A nomination reserves that capacity for the
/// preemptor. Berth keeps the nomination in memory from the moment of the decision, and also writes it to
/// `status.nominatedNodeName`, where a restarted process finds it. A later plan places the preemptor as soon as it
/// fits.
struct Preemptions: Sendable {
    /// The time for which a preemptor must not choose more victims. The pause is limited, because another pod may have
    /// taken the freed capacity.
    private struct Pause: Hashable {
        var untilMillis: Instant
        var count: Int
    }

    private var pauses: [PodKey: Pause] = [:]

    /// Pods with a pause, which the snapshot must reflect.
    var pods: some Sequence<PodKey> { self.pauses.keys }

    mutating func forget(_ pod: PodKey) { self.pauses[pod] = nil }

    /// The evictions of the victims. Each preemptor then pauses, unless a blind leader evicts nothing.
    mutating func begin(
        _ preemptions: [Preemption], isBlind: Bool, _ configuration: ControlLoopConfiguration, _ now: Instant
    ) -> [Eviction] {
        preemptions.compactMap { preemption in
            guard let first = preemption.reservations.first?.pod, let disruption = preemption.disruptions.first else {
                return nil
            }
            if !isBlind { self.pause(preemption.reservations.map(\.pod), configuration, now) }
            let reason: EvictionReason =
                disruption.isForGuarantee ? .aboveGuarantee(for: first) : .preempted(for: first)
            return Eviction(preemption.victims.map { ($0, reason) }) { $1 }
        }
    }

    private mutating func pause(_ pods: [PodKey], _ configuration: ControlLoopConfiguration, _ now: Instant) {
        for pod in pods {
            let count = self.pauses[pod]?.count ?? 0
            let wait = min(
                configuration.longestPreemptionMillis, configuration.preemptionMillis << Int64(min(count, 16)))
            let isLast = count + 1 >= configuration.preemptionLimit
            self.pauses[pod] = Pause(untilMillis: isLast ? .max : now + wait, count: count + 1)
        }
    }

    func hasBegun(for pod: PodKey) -> Bool { self.pauses[pod] != nil }

    func isPaused(_ pod: PodKey, _ now: Instant) -> Bool { self.pauses[pod].map { $0.untilMillis > now } ?? false }

    /// Whether the preemptor has reached `preemptionLimit`. Berth then stops evicting pods for it.
    func hasGivenUp(_ pod: PodKey) -> Bool { self.pauses[pod]?.untilMillis == .max }

    /// When preemptors may choose victims again.
    var pauseEnds: [Instant] { self.pauses.values.map(\.untilMillis).filter { $0 < .max } }
}
