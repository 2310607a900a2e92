package import SchedulingModel

extension PlanReport {
    /// Whether a team with a guarantee waits while another borrows. A take-back may follow once it has waited enough.
    package var mayTakeBackLater: Bool {
        let guaranteed: Set<String> = Set(self.plan.shares.filter { $0.guaranteed > 0 }.map(\.owner))
        return self.plan.shares.contains { $0.borrowed > 0 }
            && self.plan.queue.contains { guaranteed.contains($0.owner) }
    }

    /// Names the victims of take-backs that this plan does not have yet, so that a preview of guarantees shows them.
    ///
    /// - Parameter later: The plan for the same cluster at `seconds`.
    package mutating func warnOfTakeBacks(in later: Plan, atSeconds seconds: Int64) {
        let known: Set<PodKey> = Set(self.plan.preemptions.flatMap(\.victims))
        let disruptions: [Disruption] = later.preemptions.flatMap(\.disruptions).filter {
            $0.isForGuarantee && !known.isSuperset(of: $0.pods)
        }
        guard !disruptions.isEmpty else { return }
        let pods: [PodKey] = disruptions.flatMap(\.pods).sorted()
        let names: Set<String> = Set(disruptions.compactMap { $0.group?.description ?? $0.pods.first?.description })
        let gpuCount: Int = pods.reduce(0) { $0 + (self.pod($1)?.deviceCount ?? 0) }
        let time: String = WaitText.time(seconds)
        self.warnings.append(
            PlanWarning(
                code: "LaterTakeBack",
                message: "unless work ends by \(time), Berth takes back \(AmountText.count(gpuCount, "GPU")) for "
                    + "guarantees from \(AmountText.list(NameFolding.fold(Array(names)))); --at \(time) shows that plan",
                objects: pods.map { "Pod \($0)" }))
    }
}
