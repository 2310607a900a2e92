import ClusterHistory
import CommandIO
import PlanReport

/// What has happened since Berth began to place pods, beside what the replay predicted.
struct SwitchResult {
    /// The figure's two values are the prediction and the result.
    struct Row {
        let before: Double?
        let figure: Figure

        var texts: [String] {
            [self.before, self.figure.observed, self.figure.berth].map(self.figure.text) + [self.figure.change]
        }
    }

    let history: History
    let rows: [Row]
    private let buys: Bool

    /// - Parameter prediction: For the history's dry run. If it has none, for the history itself.
    init(_ work: ObservedWork, of history: History, prediction: Comparison) {
        let result = Side(Schedule(observed: work), work)
        let predicted = prediction.shortfall(of: prediction.berth) == nil ? prediction.berth : nil
        // The two times differ in length and load, so a difference of totals says nothing.
        func row(_ key: String, _ title: String, _ unit: Figure.Unit, noise: Double, _ value: (Side) -> Double?) -> Row
        {
            Row(
                before: history.dryRun == nil ? nil : value(prediction.observed),
                figure: Figure(
                    key: key, title: title, unit: unit, observed: predicted.flatMap(value), berth: value(result),
                    noise: noise))
        }
        self.history = history
        self.buys = prediction.work.autoscaling.buys
        self.rows = [
            row("usdPerGPUHour", "bill per GPU-hour at work", .dollars, noise: 0.005, \.usdPerGPUHour),
            row("meanWaitSeconds", "mean wait", .seconds, noise: Comparison.noiseSeconds, \.meanWaitSeconds),
            row(
                "p95WaitSeconds", "95th percentile of waits", .seconds, noise: Comparison.noiseSeconds, \.p95WaitSeconds
            ),
            row("billUSD", "bill", .dollars, noise: .infinity, \.billUSD),
            row("gpuHours", "GPU-hours at work", .amount, noise: .infinity, \.gpuHours),
            row("jobs", "jobs", .count, noise: .infinity) { Double($0.schedule.jobs.count) },
            row("seconds", "time", .seconds, noise: .infinity) { Double($0.timeline.span.count) },
        ]
    }

    var headline: (answer: String, detail: String) {
        let row = self.rows[self.buys ? 0 : 1]
        let (texts, hasDryRun) = (row.texts, self.history.dryRun != nil)
        guard row.figure.berth != nil else { return ("No new GPU work has run since the switch.", "") }
        let fact = self.buys ? "a GPU-hour of work has cost \(texts[2])" : "jobs have waited \(texts[2]) on average"
        let parts = [
            row.before.map { _ in "Before: \(texts[0])." },
            row.figure.observed.map { _ in "\(hasDryRun ? "Predicted" : "In a replay"): \(texts[1])." },
        ]
        return (
            "\(hasDryRun ? "Since the switch" : "With Berth"), \(fact).",
            parts.compactMap(\.self).joined(separator: " ")
        )
    }

    var note: String {
        self.history.dryRun == nil
            ? "The history has no dry run, so the replay below is of the work that Berth has placed."
            : "The prediction is the replay of the dry run below, with the present settings."
    }

    var lines: [String] {
        let header = ["", "BEFORE", "PREDICTED", "RESULT", ""]
        return ["\(self.headline.answer) \(self.headline.detail)", ""]
            + TextTable.lines(header, self.rows.map { [$0.figure.title] + $0.texts }, lastIsText: true)
            + ["", self.note, ""]
    }

    var document: ReportValue {
        let figures = self.rows.map { row in
            let members: [ReportValue.Member] = [
                .init("title", .string(row.figure.title)), .init("before", .rounded(row.before)),
                .init("predicted", .rounded(row.figure.observed)), .init("result", .rounded(row.figure.berth)),
                .init("verdict", .string(row.figure.verdict.rawValue)), .init("texts", .strings(row.texts)),
            ]
            return ReportValue.Member(row.figure.key, .object(members))
        }
        return .object([
            .init("answer", .string(self.headline.answer)), .init("detail", .string(self.headline.detail)),
            .init("note", .string(self.note)), .init("startSeconds", .integer(self.history.startSeconds)),
            .init("endSeconds", .integer(self.history.endSeconds)), .init("figures", .object(figures)),
        ])
    }
}
