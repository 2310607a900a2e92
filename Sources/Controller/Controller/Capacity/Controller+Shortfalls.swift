import ControlLoop
import PlanReport
import SchedulingModel

/// Reports shortfalls: cases where Berth buys no node, because a pool's existing nodes lack something that the pool's
/// settings declare and a pending pod needs.
extension Controller {
    /// Counts the pods that stay pending because of a shortfall, and logs each shortfall.
    func noteShortfalls(_ published: PublishedPlan, _ report: PlanReport) {
        guard self.loop.isLeader, published.purchases != nil || published.plan.pending.isEmpty else { return }
        self.noteSpendLimits(published)
        self.noteIdleCost()
        let found = published.purchases?.unserved.compactMap(\.shortfall) ?? []
        var counts: [[String]: Double] = [:]
        for shortfall in found { counts[[shortfall.pool, shortfall.offering.instanceType], default: 0] += 1 }
        self.metrics.replace(.withheld, by: counts)
        for shortfall in self.shortfalls.due(found, atMillis: self.nowMillis) {
            self.journal.log(
                .warning, "no node bought: existing nodes of this type lack what waiting pods need",
                [
                    ("pool", shortfall.pool), ("offering", "\(shortfall.offering)"),
                    ("node", shortfall.node?.rawValue ?? ""),
                    ("lacks", report.lacks(of: shortfall)),
                ])
        }
    }
}

extension Metrics.Family {
    static let withheld = Self(
        "berth_pods_without_useful_offering", .gauge, labels: ["pool", "instance_type"],
        "Pods for which no node is bought, because nodes of the pool lack something that its settings promise")
}
