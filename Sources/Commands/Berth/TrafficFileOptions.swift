import ArgumentParser
import ServingAdvisor

/// Options for a traffic file, and for information that the file does not contain.
struct TrafficFileOptions: ParsableArguments {
    @Option(
        help:
            "The traffic file: a row per request or per interval, as CSV, a log or JSON Lines, plain or gzip; - for standard input."
    )
    var traffic: String?

    @Option(
        help:
            "What a row of the traffic file contains, if its columns do not show it: request, count, rate (requests per second) or counter (all requests since a start).",
        transform: Self.choice)
    var rows: TrafficOptions.RowMeaning?

    @Option(help: "The column with the time stamp: a name, or a number from 1.")
    var timeColumn: String?

    @Option(help: "The column with the count of requests: a name, or a number from 1.")
    var countColumn: String?

    @Option(help: "How to read dates such as 02/03/2026: day-first or month-first.", transform: Self.choice)
    var dates: TrafficOptions.DateOrder?

    @Option(
        help: "The unit of numeric time stamps, if their length does not show it: s, ms, us or ns.",
        transform: Self.choice)
    var timeUnit: TrafficOptions.TimeUnit?

    @Option(
        help: "The unit of a column with the time of requests, if its name does not show it: s, ms, us or ns.",
        transform: Self.choice)
    var durationUnit: TrafficOptions.TimeUnit?

    var options: TrafficOptions {
        var options = TrafficOptions()
        options.rowMeaning = self.rows
        options.timeColumn = self.timeColumn
        options.countColumn = self.countColumn
        options.dateOrder = self.dates
        options.timeUnit = self.timeUnit
        options.durationUnit = self.durationUnit
        return options
    }

    private static func choice<Choice: RawRepresentable & CaseIterable>(_ text: String) throws -> Choice
    where Choice.RawValue == String {
        guard let choice = Choice(rawValue: text) else {
            let known = Choice.allCases.map(\.rawValue).joined(separator: ", ")
            throw ValidationError("found \(text), expected one of \(known)")
        }
        return choice
    }
}
