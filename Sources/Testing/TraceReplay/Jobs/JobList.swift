/// A job that arrives, waits, runs for its duration and ends.
package struct Job: Hashable, Sendable {
    package var name: String
    /// Empty if unknown.
    package var team: String
    package var user: String
    package var submitSeconds: Int64
    package var durationSeconds: Int64
    package var gpus: Int
    /// When the job must have ended.
    var deadlineSeconds: Int64?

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
    package var owner: String { [self.user, self.team].first { !$0.isEmpty } ?? "default" }
}

/// The jobs of a table with the columns `submit_s`, `duration_s` and `gpus`, and optionally `job`, `user` and `team`.
package struct JobList: Sendable {
    package static let jobLimit = 1_000_000

    /// In the order of submission, and then of the table.
    package private(set) var jobs: [Job] = []
    /// The number of rows that repeat a named job, as in files that overlap. They are left out.
    package private(set) var repeatedCount = 0

    package init(file: String, text: String) throws(TraceError) {
        let table = try TraceTable(file: file, text: text)
        guard (1...Self.jobLimit).contains(table.rowCount) else {
            throw TraceError(
                file: file, line: 1, field: nil, found: "\(table.rowCount) jobs", expected: "1 to \(Self.jobLimit)")
        }
        var seen: Set<Job> = []
        for row in 0..<table.rowCount {
            func text(_ column: String) -> String { (try? table.text(column, row: row)) ?? "" }
            let job = Job(
                name: text("job").isEmpty ? String(row) : text("job"), team: text("team"), user: text("user"),
                submitSeconds: try table.seconds("submit_s", row: row),
                durationSeconds: try table.seconds("duration_s", row: row), gpus: try table.number("gpus", row: row))
            if seen.insert(job).inserted { self.jobs.append(job) } else { self.repeatedCount += 1 }
        }
        self.jobs.sort { $0.submitSeconds < $1.submitSeconds }
    }
}
