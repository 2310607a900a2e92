import SchedulingModel

extension PlanReport {
    /// The first line of the table: whether the work fits, and what it takes.
    func verdict(_ style: TableStyle) -> String {
        let (placed, pending) = (self.plan.assignments.count, self.plan.pending.count)
        let isIncomplete = self.warnings.contains(where: \.isLoss)
        let leavesOutWork =
            self.warnings.contains(where: \.leavesOutWork)
            || self.plan.summary.gatedElsewhere + self.plan.summary.foreignScheduler > 0
        let held = self.heldByKueueCount
        let kueue = "Kueue does not admit \(AmountText.count(held, "workload"))"
        guard placed + pending > 0 else {
            if held > 0, !isIncomplete { return style.warning("Nothing starts now: \(kueue).") }
            if self.warnings.contains(where: { $0.isLoss && !$0.leavesOutWork }) {
                return style.warning("Nothing is planned: the input has a problem, see the warnings.")
            }
            return leavesOutWork
                ? style.warning("Nothing is planned: the only work in the input is left out, see below.")
                : "Nothing to place: no pod is pending."
        }
        var sentence = self.clauses(placedCount: placed).joined(separator: "; ") + "."
        if self.kueueVictimCount > 0 {
            sentence += " Kueue preempts \(AmountText.count(self.kueueVictimCount, "workload"))."
        }
        if self.plan.pending.contains(where: { if case .changeRollout? = $0.fix { true } else { false } }) {
            sentence += " A rollout blocks itself."
        } else if self.warnings.contains(where: { $0.code == "StalledRollout" }) {
            sentence += " A rollout stalls."
        }
        if held > 0 { sentence += " \(kueue)." }
        if isIncomplete {
            sentence = "Incomplete plan, see the warnings. " + sentence
        } else if leavesOutWork {
            sentence += " Other work is left out, see below."
        }
        return pending + held == 0 && !isIncomplete ? style.good(sentence) : style.warning(sentence)
    }

    private static func fit(_ placed: Int, of all: Int) -> String {
        if all == 1 { return placed == 1 ? "The pod fits" : "The pod does not fit now" }
        if placed == all { return "All \(all) pods fit" }
        if placed == 0 { return "None of \(all) pods fits now" }
        return "\(placed) of \(all) pods \(placed == 1 ? "fits" : "fit")"
    }

    /// How many pods fit, and what happens to the others.
    private func clauses(placedCount: Int) -> [String] {
        let all = placedCount + self.plan.pending.count
        let fit = Self.fit(placedCount, of: all)
        let purchases = self.purchases?.plan.purchases.filter { !$0.pods.isEmpty } ?? []
        let bought = Set(purchases.flatMap(\.pods))
        let gangs = Set(purchases.compactMap(\.group))
        let reserved = Set(self.plan.preemptions.flatMap(\.reservations).map(\.pod))
        var (onNewNodes, afterEvictions, soon, staying) = (0, 0, 0, 0)
        for pending in self.plan.pending {
            if bought.contains(pending.pod)
                || pending.group.map(gangs.contains) == true && self.newNodes[pending.pod] != nil
            {
                onNewNodes += 1
            } else if reserved.contains(pending.pod) {
                afterEvictions += 1
            } else if self.startingNodes[pending.pod] != nil || self.newNodes[pending.pod] != nil {
                soon += 1
            } else if pending.waitsForRollout {
                soon += 1
            } else {
                staying += 1
            }
        }
        if staying == all {
            let lacksNodes: Bool = self.warnings.contains { $0.code == "MissingNodes" } && self.snapshot.nodes.isEmpty
            return lacksNodes ? [fit, "no machine could be priced, see below"] : [fit]
        }
        let nodes = AmountText.count(purchases.reduce(0) { $0 + $1.nodeCount }, "new node")
        let price =
            PurchaseReport.mark(purchases)
            + PurchaseReport.text(purchases.reduce(0) { $0.addingSaturated($1.pricePerHourMicroUSD) })
        let total: String = self.totalText(of: purchases).map { ", \($0)" } ?? ""
        let offer = "\(nodes) for \(price) USD per hour\(total)"
        if onNewNodes == all { return [all == 1 ? "The pod needs \(offer)" : "The \(all) pods need \(offer)"] }
        let outcomes: [String] = [
            (onNewNodes, "start", "on \(offer)"),
            (afterEvictions, "start", "after evictions"), (soon, "wait", "for capacity that is on its way"),
            (staying, "stay", "pending"),
        ].filter { $0.0 > 0 }.map { count, verb, rest in
            "\(all == 1 ? "it" : String(count)) \(verb)\(count == 1 ? "s" : "") \(rest)"
        }
        return [fit] + outcomes
    }
}
