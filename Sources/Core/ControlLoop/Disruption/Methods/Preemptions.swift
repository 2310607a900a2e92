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

    /// Pods that are evicted together, and the pods that get their capacity.
    struct Victims {
        var pods: Eviction
        var preemptors: [PodKey]
        fileprivate var gangs: Set<PodGroupKey>
    }

    /// The evictions of a plan. Preemptions that take members of one gang count on each other, so they become one.
    static func victims(of preemptions: [Preemption]) -> [Victims] {
        var all: [Victims] = []
        for preemption in preemptions {
            guard let first = preemption.reservations.first?.pod, let kind = preemption.disruptions.first else {
                continue
            }
            let reason: EvictionReason = kind.isForGuarantee ? .aboveGuarantee(for: first) : .preempted(for: first)
            var new: Victims = Victims(
                pods: Eviction(preemption.victims.map { ($0, reason) }) { $1 },
                preemptors: preemption.reservations.map(\.pod),
                gangs: Set(preemption.disruptions.compactMap(\.group)))
            // No preemptor waits for the hour's warning of a take-back.
            func isLinked(_ other: Victims) -> Bool {
                !other.gangs.isDisjoint(with: new.gangs) && other.pods.values.first?.isPreemption == reason.isPreemption
            }
            while !new.gangs.isEmpty, let other = all.firstIndex(where: isLinked).map({ all.remove(at: $0) }) {
                new = Victims(
                    pods: new.pods.merging(other.pods) { $1 }, preemptors: other.preemptors + new.preemptors,
                    gangs: new.gangs.union(other.gangs))
            }
            all.append(new)
        }
        return all
    }

    mutating func pause(_ pods: [PodKey], _ configuration: ControlLoopConfiguration, _ now: Instant) {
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

extension PodLocations {
    /// The places of preemptors that now fit on their nominated nodes. The nominations last until kube-scheduler has bound them.
    func awaitingBindings(in plan: Plan, _ nominations: Nominations, _ preemptions: Preemptions) -> [Assignment] {
        guard !nominations.nodes.isEmpty, !self.cluster.rivals.isEmpty else { return [] }
        return plan.assignments.filter {
            nominations[$0.pod] == $0.node && preemptions.hasBegun(for: $0.pod)
                && self.pods[$0.pod]?.mechanism == .scheduler
        }
    }
}
