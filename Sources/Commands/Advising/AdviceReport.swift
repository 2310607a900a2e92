import CommandIO
import Primitives
import SchedulingModel
package import ServingAdvisor

/// The text output of `berth advise`. The JSON output is in `AdviceReport+JSON.swift`.
package struct AdviceReport {
    /// Nil if the command is only about training.
    package var advice: Advice?
    let workload: Workload
    var training: TrainingReport
    var traffic: LoadedTraffic?
    /// The workload values that the user did not give, grouped by the object, file or metrics they were read from.
    var sources: [ValueSource] = []
    var simulated: SimulatedPool?
    /// The offering of `simulated`.
    var offering: NodeOffering?

    /// The recommendation, the three best options, and what they rest on.
    package var table: String {
        var sections: [[String]] = []
        if let advice {
            let best = self.bestOptions(advice)
            sections.append(["Recommendation"] + self.recommendations(advice).map { "  " + $0 })
            sections.append(
                [best.isEmpty ? "Options" : "Best options"] + Self.rows(best.isEmpty ? advice.options : best))
        }
        if !self.training.jobs.isEmpty { sections.append(["Training"] + self.training.lines) }
        if let advice {
            sections.append(self.trafficLines(advice.traffic) + self.assumptionLines(advice))
            sections.append([
                "-o wide shows all \(advice.options.count) options, the effect of each assumption, and the nodes as berth.yaml."
            ])
        }
        return SafeText.lines(Array(sections.joined(separator: [""])))
    }

    var wide: String {
        var sections: [[String]] = []
        if let advice {
            sections.append(["Recommendation"] + self.recommendations(advice).map { "  " + $0 })
            sections.append(["Options"] + Self.rows(advice.options) + self.unlikeGPUs(advice))
            sections.append(self.trafficLines(advice.traffic))
        }
        if !self.training.jobs.isEmpty { sections.append(["Training"] + self.training.lines) }
        if let advice {
            sections.append(["Decision criteria"] + AdviceQuestions(advice: advice, workload: self.workload).lines)
            if !advice.assumptions.isEmpty {
                sections.append(
                    ["Assumed, because neither the options nor the file set it"]
                        + advice.assumptions.map { self.sentence($0, advice) })
            }
        }
        if let simulated {
            sections.append(
                ["The simulated nodes, as berth.yaml", ""] + simulated.yaml.split(separator: "\n").map(String.init))
        }
        return SafeText.lines(Array(sections.joined(separator: [""])))
    }

    func trafficLines(_ traffic: TrafficFigures) -> [String] {
        var lines = [
            "Traffic: \(NumberText.number(traffic.requestCount, 0)) requests in \(NumberText.duration(Double(traffic.durationSeconds))), "
                + "\(NumberText.number(traffic.requestsPerSecond, 2)) a second on average and "
                + "\(NumberText.number(traffic.peakRequestsPerSecond, 2)) in the busiest 15 s"
        ]
        if let source = self.traffic?.source { lines.append("Counted by \(source)") }
        lines += self.sources.map { source in
            let values = source.values.map { "\($0.value.rawValue) \(NumberText.number($0.amount, 3))" }
            return "From \(source.title): \(values.joined(separator: ", "))"
        }
        if let interval = self.traffic?.traffic.intervalSeconds, interval > 1 {
            lines.append(
                "Counts of \(NumberText.duration(Double(interval))) are spread evenly with smooth transitions; "
                    + "shorter peaks are not visible")
        }
        if traffic.durationSeconds < 7 * 86_400 {
            lines.append("The sample is shorter than a week; the monthly figures assume that all traffic is like it")
        }
        return lines
    }

    /// The recommendation for the service, today's setup, caveats, the rates at which the recommendation changes, and
    /// the total with training.
    func recommendations(_ advice: Advice) -> [String] {
        var lines = [self.recommendation(advice)] + self.today(advice) + self.caveats(advice)
        lines += Self.sentences(advice.turningPoints)
        if let saving = Self.savingOfZeroReplicas(advice) { lines.append(saving) }
        if !self.training.jobs.isEmpty, let cost = self.training.dollarsPerMonth, let chosen = advice.chosen,
            let serving = chosen.figures?.dollarsPerMonth
        {
            let amounts = Set([cost.lowerBound, cost.upperBound]).sorted().map {
                "$" + NumberText.number($0 + serving, 2)
            }
            lines.append(
                "Together \(amounts.joined(separator: " to ")) a month: training on \(self.training.place), "
                    + "the service on \(chosen.name).")
        }
        return lines
    }

    // MARK: Recommendation

    package func recommendation(_ advice: Advice) -> String {
        guard let chosen = advice.chosen, let figures = chosen.figures else {
            return "No option can run this service; see the reasons below."
        }
        let target = NumberText.seconds(self.workload[.latencySeconds])
        let cost = "$\(NumberText.number(figures.dollarsPerMonth, 2)) a month"
        let scope = advice.cheaperInOtherCloud == nil ? "" : " in the cloud of your pools"
        return advice.meetsLatency
            ? "\(chosen.name), \(cost): the cheapest option\(scope) that answers 99 % of the requests within \(target)."
            : "\(chosen.name), \(cost): no option answers 99 % of the requests within \(target), and this is the fastest."
    }

    /// One sentence for each turning point, a request rate at which the recommendation changes. Two points that name
    /// the same option share a sentence.
    static func sentences(_ points: [TurningPoint]) -> [String] {
        guard points.count == 2, points[0].option == points[1].option else { return points.map(Self.sentence) }
        let rates: [Double] = points.map(\.requestsPerSecond).sorted()
        guard rates[1] / rates[0] < 1.05 else {
            return [Self.sentence("Below \(Self.rate(rates[0])) or above \(Self.rate(rates[1]))", points[0].option)]
        }
        return ["The choice is close: with slightly more or less traffic, \(points[0].option) is the better one."]
    }

    static func sentence(_ point: TurningPoint) -> String {
        Self.sentence("\(point.isAbove ? "Above" : "Below") \(Self.rate(point.requestsPerSecond))", point.option)
    }

    private static func sentence(_ rates: String, _ option: String) -> String {
        "\(rates) requests a second on average, \(option) is the better choice."
    }

    private static func rate(_ perSecond: Double) -> String { NumberText.number(perSecond, perSecond < 0.1 ? 3 : 2) }

    /// The best option if the service may scale to zero; nil unless it saves a tenth and meets the latency target.
    private static func savingOfZeroReplicas(_ advice: Advice) -> String? {
        let changes: [Assumption.Change] = advice.assumptions.first { $0.value == .minReplicas }?.changes ?? []
        guard let zero = changes.first(where: { $0.value == 0 }), let option = zero.option, zero.meetsLatency,
            let dollars = advice.chosen?.figures?.dollarsPerMonth, zero.dollarsPerMonth < dollars * 0.9
        else { return nil }
        return "With minReplicas 0: \(option), $\(NumberText.number(zero.dollarsPerMonth, 2)) a month."
    }

    // MARK: Options

    /// The recommended option, then the cheapest that meet the latency target, then the fastest: three in all.
    private func bestOptions(_ advice: Advice) -> [ServingOption] {
        let ranks = advice.options.enumerated().compactMap { index, option -> (Int, Double, Int)? in
            guard let figures = option.figures else { return nil }
            let p99 = figures.latency.quantile(0.99)
            if index == advice.recommended { return (0, 0, index) }
            return p99 <= self.workload[.latencySeconds] ? (1, figures.dollarsPerMonth, index) : (2, p99, index)
        }
        return ranks.sorted { $0 < $1 }.prefix(3).map { advice.options[$0.2] }
    }

    private static func rows(_ options: [ServingOption]) -> [String] {
        let header = ["OPTION", "$/MONTH", "$/MILLION", "P50", "P99", "COLD STARTS", "GPU USE", "NODES AT THE PEAK"]
        let rows = options.compactMap { option -> [String]? in
            guard let figures = option.figures else { return nil }
            let nodes = figures.nodes.map {
                "\($0.peakNodes) \($0.offering.instanceType) for \($0.peakReplicas) replica\($0.peakReplicas == 1 ? "" : "s")"
                    + ($0.isAtLimit ? ", the pool's limit" : "")
            }
            return [
                option.name, NumberText.number(figures.dollarsPerMonth, 2),
                NumberText.number(figures.dollarsPerMillion, 2),
                NumberText.seconds(figures.latency.quantile(0.5)), NumberText.seconds(figures.latency.quantile(0.99)),
                NumberText.percent(figures.latency.coldShare), figures.gpuUse.map(NumberText.percent) ?? "-",
                nodes ?? "-",
            ]
        }
        let lines = rows.isEmpty ? [] : TextTable.lines(header, rows, lastIsText: true)
        let refused = options.compactMap { option -> String? in
            guard case .cannotRun(let refusal) = option.outcome else { return nil }
            return "  \(option.name): not possible, \(Self.text(refusal))"
        }
        return lines + refused
    }

    /// A note that request times differ between GPU types, which the simulation cannot know.
    private func unlikeGPUs(_ advice: Advice) -> [String] {
        guard self.workload.machine == nil, self.workload[.gpuMemory] > 0 else { return [] }
        let machines = advice.options.compactMap { $0.figures?.nodes?.offering.instanceType }
        let families = Set(machines.map { $0.prefix { $0 != "." && $0 != "-" } })
        guard families.count > 1 else { return [] }
        return [
            "  \(Set(machines).sorted().joined(separator: " and ")) have different GPUs, and requests are assumed to be equally "
                + "fast on each; set --machine to the one on which you measured them"
        ]
    }

    static func text(_ refusal: Refusal) -> String {
        switch refusal {
        case .limit(let what, let unit, let needed, let most):
            "\(what): \(NumberText.number(needed, 0))\(unit.isEmpty ? "" : " \(unit)") needed, and the limit is \(NumberText.number(most, 0))"
        case .noGPU: "the platform has no GPUs"
        case .otherGPU(let machine): "its GPU is not that of \(machine), on which the times were measured"
        case .noCustomDrivers: "the platform does not support custom drivers"
        case .sharedMachines: "its machines are shared with other customers"
        case .noPrice: "the catalogue has no price for it"
        case .notSold: "the machine types of the pools have no known price for this capacity type"
        case .noMachineFits: "no machine type of the pools is large enough for a replica"
        case .noSteadyPart: "the traffic has no steady part that keeps a whole replica busy"
        case .noPartner: "it needs nodes and a serverless platform in one cloud that can both run the workload"
        }
    }

    // MARK: Assumptions

    /// The assumed values, first those that change the recommendation or its bill if they are halved or doubled.
    private func assumptionLines(_ advice: Advice) -> [String] {
        [(false, "Assumed, and worth setting"), (true, "Assumed, with little effect")].compactMap {
            isStable, title in
            let values = advice.assumptions.filter { Self.isStable($0, advice) == isStable }
                .map { "\($0.value.rawValue) \(NumberText.number($0.assumed, 3))" }
            return values.isEmpty ? nil : "\(title): \(values.joined(separator: ", "))"
        }
    }

    /// Whether the same option stays the best, with a bill that differs by at most a quarter.
    private static func isStable(_ assumption: Assumption, _ advice: Advice) -> Bool {
        let dollars = advice.chosen?.figures?.dollarsPerMonth ?? 0
        return assumption.changes.allSatisfy {
            $0.option == advice.chosen?.name && $0.meetsLatency == advice.meetsLatency
                && abs($0.dollarsPerMonth - dollars) <= dollars / 4
        }
    }

    func sentence(_ assumption: Assumption, _ advice: Advice) -> String {
        let changes = assumption.changes.map { change in
            let miss = change.meetsLatency ? "" : " (misses the latency target)"
            let outcome =
                change.option.map { "\($0), $\(NumberText.number(change.dollarsPerMonth, 2))\(miss)" }
                ?? "no option can run it"
            return "with \(NumberText.number(change.value, 3)): \(outcome)"
        }
        return "  \(assumption.value.rawValue) \(NumberText.number(assumption.assumed, 3))  "
            + (Self.isStable(assumption, advice) ? "same recommendation " : "matters: ")
            + changes.joined(separator: "; ")
    }
}

extension Advice {
    package var chosen: ServingOption? { self.recommended.map { self.options[$0] } }
}
