import ClusterHistory
import CommandIO
import PlanPage
import PlanReport
import Primitives

extension Comparison {
    private static let plots: [(key: String, title: String, measure: Timeline.Measure)] = [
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
        guard !self.work.jobs.isEmpty, let wait = self.figures.first else {
            return ("There is nothing to compare yet.", "The history has no new GPU job that Berth can replay.")
        }
        func titles(_ verdict: Figure.Verdict) -> String? {
            let titles = self.figures.filter { $0.verdict == verdict && $0.key != "idleUSD" }.map(\.title)
            let word = verdict == .better ? "Better" : "Worse"
            return titles.isEmpty ? nil : "\(word): \(AmountText.list(titles, limit: 2))."
        }
        guard let better = titles(.better) else {
            return ("Berth would have gained nothing on these jobs.", titles(.worse) ?? "")
        }
        let answer = "With Berth, jobs would have waited \(wait.verdict == .same ? "as long" : wait.change) on average."
        let evictions =
            self.evictedCount > 0 ? "Berth would have evicted \(AmountText.count(self.evictedCount, "job"))." : nil
        let costs = [titles(.worse), evictions].compactMap(\.self)
        return switch wait.verdict {
        case .better: (answer, costs.isEmpty ? "No figure is clearly worse." : costs.joined(separator: " "))
        case .same: (answer, ([better] + costs).joined(separator: " "))
        case .worse: (answer, better)
        }
    }

    private var summary: String {
        let (jobs, gangs) = (AmountText.count(self.work.jobs.count, "job"), AmountText.count(self.gangs.count, "gang"))
        return "\(jobs), including \(gangs), on \(AmountText.count(self.work.nodes.count, "GPU node")) "
            + "in \(Figure.duration(Double(self.work.span.count)))"
    }

    private var lines: [String] {
        let (answer, detail) = self.headline
        var lines = [
            detail.isEmpty ? answer : "\(answer) \(detail)",
            "\(self.summary), until \(UTCCalendar.text(secondsSince1970: self.history.endSeconds)).",
        ]
        if let warning = self.history.warning { lines.append("Warning: \(warning).") }
        if !self.work.jobs.isEmpty {
            let rows = self.figures.map { [$0.title, $0.text($0.observed), $0.text($0.berth), $0.change] }
            lines += [""] + TextTable.lines(["", "OBSERVED", "WITH BERTH", ""], rows, lastIsText: true)
        }
        return lines + ["", "What the replay assumes"] + self.assumptions.map { "  - \($0)" }
    }

    private static func rounded(_ value: Double?) -> ReportValue {
        value.map { .number(($0 * 10_000).rounded() / 10_000) } ?? .null
    }

    private static func member(_ figure: Figure) -> ReportValue.Member {
        let members: [ReportValue.Member] = [
            .init("title", .string(figure.title)), .init("observed", Self.rounded(figure.observed)),
            .init("berth", Self.rounded(figure.berth)), .init("verdict", .string(figure.verdict.rawValue)),
            .init("texts", .strings([figure.text(figure.observed), figure.text(figure.berth), figure.change])),
        ]
        return .init(figure.key, .object(members))
    }

    private var document: ReportValue {
        let plots = Self.plots.map { key, title, measure in
            let members: [ReportValue.Member] = [
                .init("title", .string(title)),
                .init("observed", .array(self.observed.timeline.means(measure).map(Self.rounded))),
                .init("berth", .array(self.berth.timeline.means(measure).map(Self.rounded))),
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
            .init("figures", .object(self.figures.map(Self.member))), .init("assumptions", .strings(self.assumptions)),
            .init("warning", .optional(self.history.warning)), .init("time", .object(time)),
            .init("plots", .object(plots)),
        ])
    }
}
