/// Reads the Standard Workload Format of the Parallel Workloads Archive: comments after `;`, and 18 numbers for each job,
/// of which -1 means unknown. The format has no GPUs, so its processors stand for them.
///
/// - SeeAlso: Chapin et al., "Benchmarks and Standards for the Evaluation of Parallel Job Schedulers" (1999).
enum StandardWorkloadFormat {
    private static let fieldCount = 18
    /// The statuses of the parts of a job that was checkpointed. Another line has the whole job.
    private static let partStatuses = ["2", "3", "4"]

    /// Nil if the first line that begins with a number does not have 18 numbers, or has a header above it.
    static func table(file: String, text: String) throws(TraceError) -> TraceTable? {
        var rows: [(line: Int, fields: [String], baseSeconds: Double)] = []
        var baseSeconds = 0.0
        for (index, line) in text.split(omittingEmptySubsequences: false, whereSeparator: \.isNewline).enumerated() {
            let fields = line.split { $0.isWhitespace || ",:\u{feff}".contains($0) }.map(String.init)
            // Each of several joined logs counts from its own start.
            if let key = fields.firstIndex(where: { $0.lowercased().hasSuffix("unixstarttime") }) {
                baseSeconds = fields.dropFirst(key + 1).first.flatMap(UInt32.init).map(Double.init) ?? 0
            }
            if rows.isEmpty, !line.contains(";"), JobColumns.isHeader(fields) { return nil }
            guard fields.first?.first?.isNumber == true else { continue }
            if rows.isEmpty, fields.count != Self.fieldCount || fields.contains(where: { Double($0) == nil }) {
                return nil
            }
            guard fields.count == Self.fieldCount else {
                throw TraceError(
                    file: file, line: index + 1, field: nil, found: "\(fields.count) fields",
                    expected: "\(Self.fieldCount), as in the Standard Workload Format")
            }
            if !Self.partStatuses.contains(fields[10]) { rows.append((index + 1, fields, baseSeconds)) }
        }
        guard let firstBase = rows.map(\.baseSeconds).min() else { return nil }
        return try TraceTable(
            file: file,
            header: .init(line: 1, cells: ["job id", "submit time", "start", "run time", "gpus", "user", "group"]),
            rows: rows.map { .init(line: $0.line, cells: Self.cells($0.fields, later: $0.baseSeconds - firstBase)) })
    }

    private static func cells(_ fields: [String], later seconds: Double) -> [String] {
        let known = fields.map { Double($0) == -1 ? nil : $0 }
        let submit = known[1].flatMap(Double.init).map { String($0 + seconds) } ?? fields[1]
        // Only a job with a run time has started. When it did is not needed.
        let start = known[3] == nil ? "" : submit
        return [fields[0], submit, start, fields[3], known[4] ?? known[7] ?? "0", known[11] ?? "", known[12] ?? ""]
    }
}
