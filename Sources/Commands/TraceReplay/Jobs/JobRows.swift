import KubernetesAPI
import ServingAdvisor

/// Reads the rows of one table as jobs.
struct JobRows {
    enum Reading {
        case job(Job)
        /// A part of a job that has a row of its own.
        case step
        case neverStarted
        case withoutEnd
    }

    private static let noValues: Set = ["", "na", "n/a", "nan", "null"]
    private static let noTimes: Set = ["", "none", "unknown", "null", "nat", "-1"]

    let columns: JobColumns
    /// Whether a submission that was read is a date.
    private(set) var hasDates = false
    private let table: TraceTable
    private var dates = TimestampParser()
    private var ids: Set<String> = []
    private var lastSubmitSeconds: Int64 = 0

    init(_ table: TraceTable) throws(TraceError) {
        self.table = table
        self.columns = try JobColumns(table)
        for row in 0..<table.rowCount {
            // Any row may be the one that shows whether the day or the month comes first.
            for column in [self.columns.submit, self.columns.end] where self.text(column, row).utf8.count > 7 {
                _ = self.dates.read(self.text(column, row))
            }
            if self.columns.hasIDs { self.ids.insert(self.text(self.columns.name, row)) }
        }
    }

    /// Call this for each row in order. A job without a name has an empty one.
    mutating func read(_ row: Int) throws(TraceError) -> Reading {
        let (columns, name) = (self.columns, self.text(self.columns.name, row))
        if let dot = name.firstIndex(of: "."), columns.hasResourceLists || self.ids.contains(String(name[..<dot])) {
            return .step
        }
        let submit = try self.submitSeconds(row)
        if self.lacksTime(columns.start, row) { return .neverStarted }
        guard let duration = try self.durationSeconds(row) else { return .withoutEnd }
        if columns.hasResourceLists, duration == 0 { return .neverStarted }
        let gpus: Int
        if columns.hasResourceLists {
            gpus = try self.listedGPUs(row)
        } else {
            gpus = try self.table.number(columns.gpus, row: row)
        }
        var job = Job(
            name: name, team: self.text(columns.team, row), user: self.text(columns.user, row), submitSeconds: submit,
            durationSeconds: duration, gpus: gpus)
        if let column = columns.checkpoint, case let text = self.text(column, row).lowercased(),
            !Self.noValues.contains(text)
        {
            let written =
                text.last?.isLetter == true ? DurationText.wholeSeconds(text).flatMap { $0 >= 0 ? $0 : nil } : nil
            job.checkpointSeconds =
                if text == "none" || text == "never" { 0 } else if let written { written } else {
                    try self.table.seconds(column, row: row)
                }
        }
        if let column = columns.retries, !Self.noValues.contains(self.text(column, row).lowercased()) {
            job.retries = try self.table.number(column, row: row)
        }
        if let column = columns.segment, !Self.noValues.contains(self.text(column, row).lowercased()) {
            job.segmentSize = try self.table.number(column, row: row)
        }
        if let column = columns.restartable { job.isRestartable = try self.flag(column, row) }
        return .job(job)
    }

    private func flag(_ column: String, _ row: Int) throws(TraceError) -> Bool {
        switch self.text(column, row).lowercased() {
        case "true", "yes": true
        case "false", "no": false
        case let text where Self.noValues.contains(text): false
        default: try self.table.number(column, row: row, in: 0...1) == 1
        }
    }

    private func text(_ column: String?, _ row: Int) -> String {
        column.flatMap { try? self.table.text($0, row: row) } ?? ""
    }

    private func error(in column: String, _ row: Int, expected: String) -> TraceError {
        self.table.error(in: column, row: row, found: "'\(self.text(column, row).prefix(80))'", expected: expected)
    }

    // MARK: Times

    /// A spreadsheet's numbers for the years 2000 to 2050: days since 1900, or since 1904.
    private static let dayNumbers: ClosedRange<Double> = 35_000...55_000

    /// Refuses times that a spreadsheet has written as days. They would pass for seconds, and put a month into half a
    /// minute. Real seconds can look the same, so they are not converted.
    func refuseDays() throws(TraceError) {
        let times = [self.columns.hasIntervals ? nil : self.columns.submit, self.columns.start, self.columns.end]
        for case let column? in times.prefix(self.columns.duration == nil ? 3 : 1) {
            guard case let numbers = self.numbers(in: column), let first = numbers.first,
                numbers.allSatisfy({ Self.dayNumbers.contains($0.value) }),
                !column.hasSuffix("_s") || numbers.contains(where: \.hasFraction)
            else { continue }
            throw self.error(
                in: column, first.row,
                expected: "a date such as 2026-03-04T10:00:00, or whole seconds in submit_s and duration_s; "
                    + "this looks like a spreadsheet's day number")
        }
        guard let column = self.columns.duration, case let numbers = self.numbers(in: column),
            case let fractions = numbers.filter(\.hasFraction), fractions.count * 2 > self.table.rowCount,
            numbers.allSatisfy({ $0.value < (column.hasSuffix("_s") ? 1 : 60) })
        else { return }
        throw self.error(
            in: column, fractions[0].row,
            expected: "[D-]HH:MM:SS, or seconds in duration_s; this looks like a spreadsheet's number of days")
    }

    /// The column's cells that are plain numbers from 0.
    private func numbers(in column: String) -> [(row: Int, value: Double, hasFraction: Bool)] {
        (0..<self.table.rowCount).compactMap { row in
            let text = self.text(column, row)
            guard let value = Double(text.utf8.contains(UInt8(ascii: ",")) ? text.replacing(",", with: ".") : text),
                value >= 0
            else { return nil }
            return (row, value, value != value.rounded())
        }
    }

    /// False if the table has no such column.
    private func lacksTime(_ column: String?, _ row: Int) -> Bool {
        column != nil && Self.noTimes.contains(self.text(column, row).lowercased())
    }

    private mutating func submitSeconds(_ row: Int) throws(TraceError) -> Int64 {
        guard !self.columns.hasIntervals else {
            self.lastSubmitSeconds += try self.table.seconds(self.columns.submit, row: row)
            return self.lastSubmitSeconds
        }
        let (seconds, isDate) = try self.time(self.columns.submit, row)
        if isDate { self.hasDates = true }
        return seconds
    }

    private mutating func durationSeconds(_ row: Int) throws(TraceError) -> Int64? {
        if let duration = self.columns.duration { return try self.table.seconds(duration, row: row) }
        guard let start = self.columns.start, let end = self.columns.end, !self.lacksTime(end, row) else { return nil }
        let seconds = try self.time(end, row).seconds - self.time(start, row).seconds
        guard (0...Int64(TraceTable.longestSeconds)).contains(seconds) else {
            throw self.error(in: end, row, expected: "a time after the start")
        }
        return seconds
    }

    private mutating func time(_ column: String, _ row: Int) throws(TraceError) -> (seconds: Int64, isDate: Bool) {
        if let seconds = try? self.table.seconds(column, row: row) { return (seconds, false) }
        switch self.dates.read(self.text(column, row)) {
        case .seconds(let seconds): return (seconds, true)
        case .ambiguousDate:
            throw self.error(in: column, row, expected: "a date whose day and month are certain, such as 2026-03-04")
        case .ambiguousUnit, .unreadable:
            throw self.error(in: column, row, expected: "seconds from 0, or a date such as 2026-03-04T10:00:00")
        }
    }

    // MARK: Slurm's resources

    /// Reads `cpu=8,gres/gpu:a100=2,gres/gpu=2`. Slurm lists the total, the count of each model, or both.
    private func listedGPUs(_ row: Int) throws(TraceError) -> Int {
        for case let column? in [self.columns.gpus, self.columns.name] where self.text(column, row).hasSuffix("+") {
            throw self.error(in: column, row, expected: "a value that is not cut off: run sacct with --parsable2")
        }
        var (total, ofModels) = (Int?.none, 0)
        for entry in self.text(self.columns.gpus, row).lowercased().split(separator: ",") {
            let parts = entry.drop { $0 == " " }.split(separator: "=")
            guard let name = parts.first, name == "gres/gpu" || name.hasPrefix("gres/gpu:") else { continue }
            guard parts.count == 2, let count = UInt16(parts[1]) else {
                throw self.error(in: self.columns.gpus, row, expected: "gres/gpu=N with a whole number")
            }
            if name == "gres/gpu" { total = Int(count) } else { ofModels += Int(count) }
        }
        return total ?? ofModels
    }
}
