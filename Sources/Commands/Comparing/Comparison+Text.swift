import ClusterHistory
import CommandIO
import PlanPage
import PlanReport
import Primitives

extension Comparison {
    private typealias Plot = (key: String, title: String, measure: Timeline.Measure)

    private static let plots: [Plot] = [
        ("waitingJobs", "Waiting jobs", .waitingJobs), ("idleGPUs", "GPUs idle while jobs waited", .idleGPUs),
        ("workingGPUs", "GPUs at work", .workingGPUs), ("nodesInUse", "Nodes in use", .nodesInUse),
    ]

    func text(as format: ComparisonFormat) -> String {
        switch format {
        case .table: SafeText.lines(self.lines)
        case .json: self.document.text(lineDepth: 3) + "\n"
        case .html: PlanPage.comparison(document: self.document.text(lineDepth: 0))
        }
    }

    /// The answer, and what qualifies it.
    var headline: (answer: String, detail: String) {
        if self.work.autoscaling.buys, !self.work.span.isEmpty { return self.billHeadline }
        guard !self.work.jobs.isEmpty, let wait = self.figures.first else {
            if let packing, !self.work.span.isEmpty {
                return ("Berth would have left the running services in place.", packing)
            }
            return ("There is nothing to compare yet.", "The history has no new GPU job that Berth can replay.")
        }
        if let share = self.shortfall(of: self.berth),
            self.figures.contains(where: { $0.key == "jobsNotStarted" && $0.verdict == .worse })
        {
            return (Self.answer(forShareOfWork: share), "Some jobs would not have started. Check the guarantees.")
        }
        guard let better = self.titles(.better) else {
            return ("Berth would have gained nothing on these jobs.", self.titles(.worse) ?? "")
        }
        let answer = "With Berth, jobs would have waited \(wait.verdict == .same ? "as long" : wait.change) on average."
        let costs = self.costs
        return switch wait.verdict {
        case .better: (answer, costs.isEmpty ? "No figure is clearly worse." : costs.joined(separator: " "))
        case .same: (answer, ([better] + costs).joined(separator: " "))
        case .worse: (answer, better)
        }
    }

    private static func answer(forShareOfWork share: Double) -> String {
        "Berth would have done only \(NumberText.number(100 * share, 0)) % of this work in the same time."
    }

    private var billHeadline: (answer: String, detail: String) {
        if let share = self.shortfall(of: self.berth) {
            return (
                Self.answer(forShareOfWork: share), "So there is no bill to compare. Check the limits of the pools."
            )
        }
        let bills = self.bills.filter { $0.berth != nil }
        let amounts = bills.map { "\($0.text($0.berth))\($0.title.dropFirst("Berth".count))" }
        let observed = bills.first.map { $0.text($0.observed) } ?? "-"
        let isRange = Set(bills.map { $0.text($0.berth) }).count > 1
        let paid = isRange ? "between \(amounts.joined(separator: " and "))" : amounts.first ?? "-"
        return (
            "The GPU nodes cost \(observed). Berth would have paid \(paid).",
            ([Self.saving(of: bills)] + self.costs).joined(separator: " ")
        )
    }

    private static func saving(of bills: [Figure]) -> String {
        let percents: [Double] = bills.map { bill in
            guard bill.verdict == .better, let observed = bill.observed, let berth = bill.berth else { return 0 }
            return (100 * (observed - berth) / observed).rounded()
        }
        guard let least = percents.min(), let most = percents.max(), most > 0 else { return "That saves nothing." }
        let (low, high) = (NumberText.number(least, 0), NumberText.number(most, 0))
        if let dearer = bills.first(where: { $0.verdict == .worse }) {
            return "That is between \(dearer.change) and \(high) % less."
        }
        return least == most ? "That saves \(high) %." : "That saves \(low) to \(high) %."
    }

    private func titles(_ verdict: Figure.Verdict) -> String? {
        // Small machines make more node-hours, so a replay that buys is judged by its bill.
        let skipped = self.work.autoscaling.buys ? ["idleUSD", "nodeHoursInUse"] : ["idleUSD"]
        let titles = self.figures.filter { $0.verdict == verdict && $0.isShown && !skipped.contains($0.key) }
            .map { "\($0.title) (\($0.text($0.berth)) instead of \($0.text($0.observed)))" }
        let word = verdict == .better ? "Better" : "Worse"
        return titles.isEmpty ? nil : "\(word) with Berth: \(AmountText.list(titles, limit: 2))."
    }

    private var costs: [String] {
        let causes = self.evictions.map(\.cause)
        let purpose = causes.count == 1 ? " \(causes[0].purpose)" : ""
        let evictions =
            causes.isEmpty ? nil : "Berth would have evicted \(AmountText.count(self.evictedCount, "job"))\(purpose)."
        return [self.titles(.worse), evictions].compactMap(\.self)
    }

    private var summary: String {
        let (jobs, gangs) = (AmountText.count(self.work.jobs.count, "job"), AmountText.count(self.gangs.count, "gang"))
        let replicas = self.work.jobs.count(where: self.work.isService)
        let services = replicas > 0 ? " and \(AmountText.count(replicas, "service replica"))" : ""
        let work = self.work.jobs.isEmpty ? "No new jobs" : "\(jobs), including \(gangs)\(services),"
        return "\(work) on \(AmountText.count(self.work.nodes.count, "GPU node")) "
            + "in \(Figure.duration(Double(self.work.span.count)))"
    }

    /// What is said below the bills.
    private var notes: [String] {
        [self.billNote, self.spotCaveat, self.sideNote, self.packing == self.headline.detail ? nil : self.packing]
            .compactMap(\.self)
    }

    private var lines: [String] {
        let (answer, detail) = self.headline
        var lines = self.result?.lines ?? []
        lines += detail.isEmpty ? [answer] : [answer, detail]
        lines.append("\(self.summary), until \(UTCCalendar.text(secondsSince1970: self.history.endSeconds)).")
        if let warning { lines.append("Warning: \(warning).") }
        if let first = self.bills.first {
            let rows =
                [["observed", first.text(first.observed), ""]]
                + self.bills.map { [$0.title, $0.text($0.berth), $0.change] }
            lines += [""] + TextTable.lines(["", "BILL", ""], rows, lastIsText: true)
        }
        lines += self.notes.map { "  \($0)" }
        if !self.work.jobs.isEmpty {
            let rows = self.figures.filter(\.isShown).map {
                [$0.title, $0.text($0.observed), $0.text($0.berth), $0.change]
            }
            lines += [""] + TextTable.lines(["", "OBSERVED", "WITH BERTH", ""], rows, lastIsText: true)
        }
        if self.evictedCount > 0 { lines += ["", "What Berth would have evicted"] }
        for jobs in self.evictions {
            lines += jobs.sentences.enumerated().map { ($0.offset == 0 ? "  - " : "    ") + $0.element }
        }
        return lines + ["", "What the replay assumes"] + self.assumptions.map { "  - \($0)" }
    }

    private static func member(_ figure: Figure) -> ReportValue.Member {
        let members: [ReportValue.Member] = [
            .init("title", .string(figure.title)), .init("observed", .rounded(figure.observed)),
            .init("berth", .rounded(figure.berth)), .init("verdict", .string(figure.verdict.rawValue)),
            .init("texts", .strings([figure.text(figure.observed), figure.text(figure.berth), figure.change])),
            .init("shown", .bool(figure.isShown)),
        ]
        return .init(figure.key, .object(members))
    }

    private var document: ReportValue {
        let price: Plot = ("usdPerHour", "Dollars per hour", .paidDollars)
        let plots = ((self.work.autoscaling.buys ? [price] : []) + Self.plots).map { key, title, measure in
            let members: [ReportValue.Member] = [
                .init("title", .string(title)),
                .init("observed", .array(self.observed.timeline.means(measure).map(ReportValue.rounded))),
                .init("berth", .array(self.berth.timeline.means(measure).map(ReportValue.rounded))),
            ]
            return ReportValue.Member(key, .object(members))
        }
        let (span, step) = (self.work.span, self.observed.timeline.stepSeconds)
        let starts = stride(from: span.lowerBound, to: span.upperBound, by: Int(step)).map(self.history.realSeconds)
        let time: [ReportValue.Member] = [
            .init("startSeconds", .integer(self.history.startSeconds)),
            .init("endSeconds", .integer(self.history.endSeconds)),
            .init(
                "steps",
                .object([.init("seconds", .integer(step)), .init("starts", .array(starts.map { .integer($0) }))])),
        ]
        return .object([
            .init("answer", .string(self.headline.answer)), .init("detail", .string(self.headline.detail)),
            .init("summary", .string(self.summary)), .init("jobs", .integer(self.work.jobs.count)),
            .init("gangs", .integer(self.gangs.count)), .init("nodes", .integer(self.work.nodes.count)),
            .init("figures", .object((self.bills + self.figures).map(Self.member))),
            .init("assumptions", .strings(self.assumptions)),
            .init("warning", .optional(self.warning)), .init("time", .object(time)),
            .init("plots", .object(plots)), .init("notes", .strings(self.notes)),
            .init("result", self.result?.document ?? .null),
            .init("evictions", .array(self.evictions.map(\.document))),
        ])
    }
}
