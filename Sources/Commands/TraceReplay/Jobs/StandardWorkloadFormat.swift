/// Reads the Standard Workload Format of the Parallel Workloads Archive: comments after `;`, and 18 numbers for each job,
/// of which -1 means unknown. Further columns are ignored. The format has no GPUs, so its processors stand for them.
///
/// - SeeAlso: Chapin et al., "Benchmarks and Standards for the Evaluation of Parallel Job Schedulers" (1999).
enum StandardWorkloadFormat {
    private static let fieldCount = 18
    /// The statuses of the parts of a job that was checkpointed. Another line has the whole job.
    private static let partStatuses = ["2", "3", "4"]

    /// Nil if the first line that begins with a number has a header above it, or has neither 18 numbers nor the format's
    /// comments above it.
    static func table(file: String, text: String) throws(TraceError) -> TraceTable? {
        var rows: [(line: Int, fields: [String], baseSeconds: Double)] = []
        var baseSeconds = 0.0
        var (hasComments, hasJobs, titleWidths) = (false, false, Set<Int>())
        for (index, line) in text.split(omittingEmptySubsequences: false, whereSeparator: \.isNewline).enumerated() {
            let fields = line.split { $0.isWhitespace || ",:\u{feff}".contains($0) }.map(String.init)
            // Each of several joined logs counts from its own start.
            if let key = fields.firstIndex(where: { $0.lowercased().hasSuffix("unixstarttime") }) {
                baseSeconds = fields.dropFirst(key + 1).first.flatMap(UInt32.init).map(Double.init) ?? 0
            }
            if !hasJobs, !line.contains(";"), JobColumns.isHeader(fields) { return nil }
            guard fields.first?.first?.isNumber == true else {
                let isComment = fields.first?.first == ";"
                hasComments = hasComments || isComment && line.count(where: { $0 == ";" }) == 1
                if !isComment, !fields.isEmpty { titleWidths.insert(fields.count) }
                continue
            }
            let problem = Self.problem(of: fields)
            if !hasJobs, !hasComments || fields.count < 2 || fields.prefix(2).contains(where: { Double($0) == nil }) {
                // A wide table of numbers may have a header that Berth does not know.
                let hasHeader = fields.count > Self.fieldCount && titleWidths.contains(fields.count)
                guard problem == nil, !hasHeader else { return nil }
            }
            if let problem {
                throw TraceError(
                    file: file, line: index + 1, field: nil, found: problem,
                    expected: "\(Self.fieldCount) numbers, as in the Standard Workload Format")
            }
            hasJobs = true
            if !Self.partStatuses.contains(fields[10]) { rows.append((index + 1, fields, baseSeconds)) }
        }
        guard hasJobs || hasComments && titleWidths.isEmpty else { return nil }
        guard let firstBase = rows.map(\.baseSeconds).min() else {
            throw TraceError(
                file: file, line: 1, field: nil, found: hasJobs ? "only parts of jobs" : "only comments",
                expected: "a line for each job, as in the Standard Workload Format")
        }
        return try TraceTable(
            file: file,
            header: .init(line: 1, cells: ["job id", "submit time", "start", "run time", "gpus", "user", "group"]),
            rows: rows.map { .init(line: $0.line, cells: Self.cells($0.fields, later: $0.baseSeconds - firstBase)) })
    }

    private static func problem(of fields: [String]) -> String? {
        guard fields.count >= Self.fieldCount else { return "\(fields.count) fields" }
        return fields.prefix(Self.fieldCount).firstIndex { Double($0) == nil }
            .map { "'\(fields[$0].prefix(80))' in field \($0 + 1)" }
    }

    private static func cells(_ fields: [String], later seconds: Double) -> [String] {
        let known = fields.map { Double($0) == -1 ? nil : $0 }
        let submit = known[1].flatMap(Double.init).map { String($0 + seconds) } ?? fields[1]
        // Only a job with a run time has started. When it did is not needed.
        let start = known[3] == nil ? "" : submit
        return [fields[0], submit, start, fields[3], known[4] ?? known[7] ?? "0", known[11] ?? "", known[12] ?? ""]
    }
}
