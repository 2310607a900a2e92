import ClusterHistory
import CommandIO
import PlanReport
import SchedulingModel
import TraceReplay

extension Comparison {
    /// A replay that does less than this share of the observed work is not cheaper, whatever it costs.
    private static let leastWorkShare: Double = 0.95

    /// The observed bill beside each of Berth's. Empty if no node has a price.
    var bills: [Figure] {
        guard self.observed.billUSD != nil else { return [] }
        guard self.work.autoscaling.buys else { return [self.bill("billUSD", "with Berth", self.berth)] }
        let onDemand = self.onDemand.map { self.bill("billOnDemandUSD", "Berth without spot", $0) }
        let hasSpot = !JobCluster(nodeCount: 0, pools: self.work.autoscaling.pools).spotZones.isEmpty
        let withSpot = hasSpot ? self.bill("billWithSpotUSD", "Berth if spot never fails", self.berth) : nil
        return [onDemand, withSpot].compactMap(\.self)
    }

    /// The share of the observed work that a replay has done, if that is too little for a comparison.
    func shortfall(of side: Side) -> Double? {
        let share = side.gpuHours / self.observed.gpuHours
        return share < Self.leastWorkShare ? share : nil
    }

    private func bill(_ key: String, _ title: String, _ side: Side) -> Figure {
        Figure(
            key: key, title: title, unit: .dollars, observed: self.observed.billUSD,
            berth: self.work.autoscaling.buys && self.shortfall(of: side) != nil ? nil : side.billUSD, noise: 0.05)
    }

    /// What the bills rest on.
    var billNote: String? {
        guard !self.bills.isEmpty else { return nil }
        guard self.work.autoscaling.buys else {
            return self.work.autoscaling.keptCount > 0
                ? "No pool can replace the nodes that could leave, so the bill is the same. Give Berth pools for their pods."
                : "No autoscaler removes these nodes, so the bill is the same. Fewer nodes in use save money only if you "
                    + "remove the others."
        }
        let gap = self.onDemand.flatMap(self.shortfall).map { _ in "The pools cannot run all this work on demand." }
        let sentences = [self.market, self.unsavedWork, self.shortfall(of: self.berth) == nil ? gap : nil].compactMap(
            \.self)
        return sentences.isEmpty ? nil : sentences.joined(separator: " ")
    }

    private var buysSpot: Bool { self.berth.schedule.machines.contains { $0.offering.key.capacityType == .spot } }

    var spotCaveat: String? {
        guard self.buysSpot else { return nil }
        return "Real spot sells out and is reclaimed, so it saves less, and little for long jobs without checkpoints."
    }

    /// Which of two replays the other figures come from.
    var sideNote: String? {
        guard self.buysSpot, let onDemand else { return nil }
        let evicted = AmountText.count(onDemand.evictedCount, "job")
        return "The figures below are with spot."
            + (onDemand.evictedCount == self.evictedCount ? "" : " Without it, Berth would have evicted \(evicted).")
    }

    /// What the machines on demand would cost less as spot, if some jobs stay off spot for their unsaved work.
    private var unsavedWork: String? {
        let count: Int = self.work.jobs.count { self.work.templates[$0.pods[0].shapeIndex].outlastsSpot }
        let offerings: [NodeOffering] = self.work.autoscaling.pools.flatMap(\.offerings).filter {
            $0.key.capacityType == .spot
        }
        let spotPrices: [String: Int64] = Dictionary(
            offerings.map { ($0.key.instanceType, $0.pricePerHourMicroUSD) }, uniquingKeysWith: min)
        let dollars: Double = self.berth.schedule.machines.reduce(0) { sum, machine in
            guard machine.offering.key.capacityType == .onDemand,
                let spot = spotPrices[machine.offering.key.instanceType]
            else { return sum }
            let seconds: Double = Double((machine.launchSeconds..<machine.endSeconds).clamped(to: self.work.span).count)
            return sum + seconds / 3600 * Double(max(0, machine.offering.pricePerHourMicroUSD - spot)) / 1e6
        }
        guard count > 0, dollars >= 1 else { return nil }
        return
            "Checkpoints, or a stated run time of at most four hours, would let \(AmountText.count(count, "job")) use spot, "
            + "and save up to \(NumberText.number(dollars, 0)) USD."
    }

    private var market: String? {
        guard self.work.autoscaling.pools.contains(where: { $0.offerings.contains { $0.key.capacityType == .spot } })
        else { return "The pools offer no spot machines." }
        var (all, spot, paid, list, isGuessed) = (0.0, 0.0, 0.0, 0.0, false)
        for machine in self.berth.schedule.machines {
            let seconds = Double((machine.launchSeconds..<machine.endSeconds).clamped(to: self.work.span).count)
            let offering = machine.offering
            all += seconds * Double(machine.gpuCount)
            guard offering.key.capacityType == .spot else { continue }
            spot += seconds * Double(machine.gpuCount)
            paid += seconds * Double(offering.pricePerHourMicroUSD)
            list += seconds * Double(offering.onDemandPerHourMicroUSD ?? offering.pricePerHourMicroUSD)
            isGuessed = isGuessed || offering.isPriceEstimated
        }
        guard spot > 0, list > 0 else {
            return "Berth buys no spot: it costs no less, or this work cannot bear a stop."
        }
        return "Spot has \(NumberText.number(100 * spot / all, 0)) % of the bought GPU time, at "
            + "\(isGuessed ? "~" : "")\(NumberText.number(100 * paid / list, 0)) % of the price on demand."
    }
}
