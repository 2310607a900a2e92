import CommandIO
import PlanReport
import SchedulingModel
import ServingAdvisor

/// What a reader needs to judge the recommendation: how the service runs today, and what may make it wrong.
extension AdviceReport {
    /// One line, or none if today's setup is unknown.
    func today(_ advice: Advice) -> [String] {
        guard let running = self.traffic?.running else { return [] }
        var text = "Today: \(running.peakReplicas) replica\(running.peakReplicas == 1 ? "" : "s")"
        if Double(running.peakReplicas) - running.averageReplicas >= 0.05 {
            text += " at the peak and \(NumberText.number(running.averageReplicas, 1)) on average"
        }
        if let card = running.card { text += " on \(card)" }
        if let busiest = running.busiestReplica, busiest >= 1 {
            text += ", with up to \(NumberText.number(busiest, 0)) requests in each"
            if running.hasQueues { text += " and more in its queue" }
        }
        if let dollars = self.dollarsToday(advice), let key = self.offering?.key {
            text +=
                ". As \(key.instanceType) (\(key.capacityType.rawValue)) that is $\(NumberText.number(dollars, 2)) a month"
        }
        return [text + "."]
    }

    func todayValue(_ advice: Advice) -> ReportValue {
        guard let running = self.traffic?.running else { return .null }
        return .object([
            .init("peakReplicas", .integer(running.peakReplicas)),
            .init("averageReplicas", .number(running.averageReplicas)),
            .init("requestsInBusiestReplica", running.busiestReplica.map(ReportValue.number) ?? .null),
            .init("hasQueues", .bool(running.hasQueues)), .init("gpu", .optional(running.card)),
            .init("dollarsPerMonthOnSimulatedNodes", self.dollarsToday(advice).map(ReportValue.number) ?? .null),
        ])
    }

    /// What today's replicas would cost on the simulated nodes, each for its share of a node.
    private func dollarsToday(_ advice: Advice) -> Double? {
        guard let running = self.traffic?.running, let offering, let nodes = advice.simulatedNodes else { return nil }
        let nodeCount = running.averageReplicas / Double(max(1, nodes.replicasPerNode))
        return nodeCount * Double(offering.pricePerHourMicroUSD) / 1e6 * 730
    }

    func caveats(_ advice: Advice) -> [String] {
        guard let chosen = advice.chosen else { return [] }
        var lines: [String] = []
        if let other = advice.cheaperInOtherCloud, let dollars = other.figures?.dollarsPerMonth {
            lines.append(
                "In another cloud, \(other.name) costs $\(NumberText.number(dollars, 2)) a month, "
                    + "plus the traffic between the clouds.")
        } else if chosen.isInOtherCloud, advice.meetsLatency {
            lines.append("It is in another cloud than your pools, because no option in their cloud is fast enough.")
        }
        if !advice.meetsLatency, self.workload.longRequestSeconds > self.workload[.latencySeconds] {
            lines.append(
                "The target is below the work itself: long requests take "
                    + "\(NumberText.seconds(self.workload.longRequestSeconds)) without any waiting.")
        }
        let offering = chosen.figures?.nodes == nil ? nil : self.offering
        let product = offering?.template.labels["nvidia.com/gpu.product"] ?? "GPU"
        let isOwnCard =
            self.workload.machine != nil || self.traffic?.running?.card?.replacing(" ", with: "-") == product
        if self.workload.needsGPU, offering == nil || !isOwnCard {
            let card = offering.map { "the \(product) of \($0.key.instanceType)" } ?? "this platform's GPU"
            let own = self.workload.machine ?? self.traffic?.running?.card ?? "your GPU"
            lines.append(
                "This assumes that \(card) is as fast as \(own)"
                    + (self.workload.given[.gpuMemory] == nil ? ", and that the model fits into 16 GiB" : "")
                    + (self.workload.machine == nil ? "; set --machine to compare only your own type." : "."))
        }
        if let source = self.sources.last, source.title == self.traffic?.measuredBy,
            source.values.contains(where: { $0.value == .gpuMemory })
        {
            lines.append(
                "This assumes that a replica needs all the GPU memory that was in use. Servers such as vLLM take more "
                    + "than they need; set --gpu-memory if you know the need.")
        }
        let isConcurrencyRead = self.sources.last?.values.contains { $0.value == .concurrency } ?? false
        let concurrency = self.workload[.concurrency]
        if isConcurrencyRead, let running = self.traffic?.running, !running.hasQueues,
            let seen = running.busiestReplica, running.concurrency(assuming: 0) == concurrency
        {
            lines.append(
                "This assumes that a replica can process \(NumberText.number(concurrency, 0)) requests at a time; "
                    + "\(NumberText.number(seen, 0)) were seen without a queue. Set --concurrency if you know the limit."
            )
        }
        if chosen.name.hasSuffix("Azure Functions") {
            lines.append(
                "Microsoft retires this Consumption plan for Linux on 2028-09-30; its successor is Azure Functions Flex."
            )
        }
        return lines
    }
}
