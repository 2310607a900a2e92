/// A job that arrives, waits, runs for its duration and ends.
package struct Job: Hashable, Sendable {
    package var name: String
    /// Empty if unknown.
    package var team: String
    /// Whether the job runs in its team's namespace, and not in its user's.
    package var belongsToTeam: Bool = false
    package var user: String
    package var submitSeconds: Int64
    package var durationSeconds: Int64
    package var gpus: Int
    /// When the job must have ended.
    var deadlineSeconds: Int64?
    /// The time between checkpoints; 0 for none, and nil for the replay's default.
    package var checkpointSeconds: Int64?
    /// How many pods the job may lose, like a Job's `backoffLimit`. Nil: any number.
    package var retries: Int?
    /// How many consecutive members must be in one clique; 0 for none.
    package var segmentSize = 0
    /// Whether the job may be moved, and may borrow reserved nodes until they are needed. Nil if the list does not say.
    package var isRestartable: Bool?

    package init(
        name: String, team: String = "", user: String = "", submitSeconds: Int64, durationSeconds: Int64, gpus: Int
    ) {
        self.name = name
        self.team = team
        self.user = user
        self.submitSeconds = submitSeconds
        self.durationSeconds = durationSeconds
        self.gpus = gpus
    }

    /// Faults cost most in gangs with more GPUs than this.
    package static let largeGangGPUs = 32

    package var isLarge: Bool { self.gpus > Self.largeGangGPUs }

    /// The namespace of the job's pods.
    package var owner: String { [self.belongsToTeam ? "" : self.user, self.team].first { !$0.isEmpty } ?? "default" }
}

/// The jobs of a file in the Standard Workload Format, or of tables with the columns that `JobColumns` knows.
package struct JobList: Sendable {
    package static let jobLimit = 1_000_000

    /// In the order of submission, and then of the file. If submissions are dates, the first is at second 0.
    package private(set) var jobs: [Job] = []
    /// The number of rows that repeat a named job, as in files that overlap. They are left out.
    package private(set) var repeatedCount = 0
    /// These jobs are left out, because their duration is unknown.
    package private(set) var neverStartedCount = 0
    package private(set) var withoutEndCount = 0
    /// The number of lines below a table that are not rows, such as a prompt.
    package private(set) var textLineCount = 0
    /// For each ignored column whose name looks misspelled, the name that was probably meant.
    package private(set) var misspelledColumns: [String: String] = [:]
    /// Whether the jobs' GPUs are processors in the file.
    package let countsProcessors: Bool

    package init(file: String, text: String) throws(TraceError) {
        do throws(TraceError) { try self.init(reading: text, of: file) } catch {
            throw Self.longDelimiter(in: text, of: file) ?? error
        }
    }

    /// The cause if a header separates its columns by several characters, as after `sacct --delimiter=::`.
    private static func longDelimiter(in text: String, of file: String) -> TraceError? {
        let lines = text.split(maxSplits: 20, omittingEmptySubsequences: false, whereSeparator: \.isNewline).prefix(20)
        for (index, line) in lines.enumerated() {
            func isOfName(_ character: Character) -> Bool {
                character.isLetter || character.isNumber || "_ \"".contains(character)
            }
            let delimiters: Set<Substring> = Set(line.split(whereSeparator: isOfName))
            // A doubled separator only adds empty columns.
            guard delimiters.count == 1, let delimiter = delimiters.first, delimiter.count > 1,
                !",;\t|".contains(where: { separator in delimiter.allSatisfy { $0 == separator } }),
                JobColumns.isHeader(line.split { !isOfName($0) }.map(String.init))
            else { continue }
            return TraceError(
                file: file, line: index + 1, field: nil, found: "the delimiter '\(delimiter.prefix(8))'",
                expected:
                    "one comma, semicolon, tab or vertical bar: run sacct with --parsable2 and without --delimiter")
        }
        return nil
    }

    private init(reading text: String, of file: String) throws(TraceError) {
        var tables = try StandardWorkloadFormat.table(file: file, text: text).map { [$0] } ?? []
        self.countsProcessors = !tables.isEmpty
        if tables.isEmpty {
            (tables, self.textLineCount) = try TraceTable.all(file: file, text: text, isHeader: JobColumns.isHeader)
        }
        var (positions, hasDates, stepCount) = ([Job: Int](), false, 0)
        for table in tables {
            var rows = try JobRows(table)
            if !self.countsProcessors { try rows.refuseDays() }
            for row in 0..<table.rowCount {
                switch try rows.read(row) {
                case .job(let job): self.add(job, hasID: rows.columns.hasIDs, positions: &positions)
                case .step: stepCount += 1
                case .neverStarted: self.neverStartedCount += 1
                case .withoutEnd: self.withoutEndCount += 1
                }
            }
            self.misspelledColumns.merge(rows.columns.misspellings) { $1 }
            hasDates = hasDates || rows.hasDates
        }
        guard tables.contains(where: { $0.rowCount > 0 }) else {
            throw TraceError(file: file, line: 1, field: nil, found: "only a header", expected: "a row for each job")
        }
        guard stepCount < tables.reduce(0, { $0 + $1.rowCount }) else {
            throw TraceError(
                file: file, line: 1, field: nil, found: "only steps, whose IDs have a dot",
                expected: "a row for each job: run sacct with --allocations")
        }
        guard self.jobs.count <= Self.jobLimit else {
            throw TraceError(
                file: file, line: 1, field: nil, found: "\(self.jobs.count) jobs", expected: "1 to \(Self.jobLimit)")
        }
        self.jobs.sort { $0.submitSeconds < $1.submitSeconds }
        guard hasDates, let first = self.jobs.first?.submitSeconds else { return }
        for index in self.jobs.indices { self.jobs[index].submitSeconds -= first }
    }

    /// A job with an ID may have run on between two exports, so its longest duration counts.
    private mutating func add(_ job: Job, hasID: Bool, positions: inout [Job: Int]) {
        var job = job
        if job.name.isEmpty { job.name = String(self.jobs.count + self.repeatedCount) }
        var key = job
        if hasID { key.durationSeconds = 0 }
        guard let position = positions[key] else {
            positions[key] = self.jobs.count
            return self.jobs.append(job)
        }
        self.jobs[position].durationSeconds = max(self.jobs[position].durationSeconds, job.durationSeconds)
        self.repeatedCount += 1
    }
}
