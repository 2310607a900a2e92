/// The columns of a table that describe its jobs, under the names that Berth, `sacct` and published traces give them.
///
/// Names are compared by their letters and digits, so `Submit time` is `submit_time`. The first of a list wins.
struct JobColumns {
    private static let ids = ["jobid", "jobidraw"]
    private static let submits = ["submits", "submit", "submittime", "submittedtime", "submissiontime", "timestamp"]
    private static let durations = ["durations", "duration", "elapsedraw", "elapsed", "runtime"]
    private static let starts = ["start", "starttime"]
    private static let ends = ["end", "endtime"]
    private static let counts = ["gpus", "gpunum", "numgpus", "numgpu", "gpucount"]
    private static let resourceLists = ["alloctres", "reqtres"]

    let name: String?
    /// Whether `name` has a scheduler's ID, which no two jobs share.
    let hasIDs: Bool
    let user: String?
    let team: String?
    let submit: String
    /// Whether `submit` has the time since the submission in the row before.
    let hasIntervals: Bool
    /// Nil if the table has `start` and `end` instead.
    let duration: String?
    let start: String?
    let end: String?
    let gpus: String
    /// Whether `gpus` has Slurm's list of resources, and not a number.
    let hasResourceLists: Bool
    let checkpoint: String?
    let retries: String?
    let segment: String?
    let restartable: String?
    /// For each ignored column whose name is close to that of a missing optional one, that name.
    let misspellings: [String: String]

    /// Whether the cells name at least two of submission, duration and GPUs.
    static func isHeader(_ cells: [String]) -> Bool {
        let names = Set(cells.map(Self.plain))
        let kinds = [Self.submits + ["interval"], Self.durations + Self.ends, Self.counts + Self.resourceLists]
        return kinds.count { !names.isDisjoint(with: $0) } >= 2
    }

    init(_ table: TraceTable) throws(TraceError) {
        func find(_ names: [String]) -> String? {
            names.lazy.compactMap { name in table.columns.first { Self.plain($0) == name } }.first
        }
        (self.start, self.end, self.duration) = (find(Self.starts), find(Self.ends), find(Self.durations))
        guard let submit = find(Self.submits + ["interval"]) else {
            throw table.missing("submit_s", expected: "a header with submit_s, Submit or submit_time")
        }
        guard self.duration != nil || (self.start != nil && self.end != nil) else {
            throw table.missing("duration_s", expected: "a header with duration_s, Elapsed, or Start and End")
        }
        guard let gpus = find(Self.counts + Self.resourceLists) else {
            throw table.missing("gpus", expected: "a header with gpus, gpu_num, AllocTRES or ReqTRES")
        }
        (self.submit, self.hasIntervals) = (submit, find(Self.submits) == nil)
        (self.gpus, self.hasResourceLists) = (gpus, find(Self.counts) == nil)
        (self.name, self.hasIDs) = (find(["job"] + Self.ids), find(["job"]) == nil && find(Self.ids) != nil)
        (self.user, self.team) = (find(["user", "username"]), find(["team", "account", "vc", "group"]))
        var misspellings: [String: String] = [:]
        func findOptional(_ names: [String]) -> String? {
            if let column = find(names.map(Self.plain)) { return column }
            for column in table.columns {
                if let meant = names.first(where: { Self.isClose(column, to: $0) }) { misspellings[column] = meant }
            }
            return nil
        }
        self.checkpoint = findOptional(["checkpoint_s", "checkpoint_every", "checkpoint_interval"])
        self.retries = findOptional(["retries", "backoffLimit", "max_retries"])
        self.segment = findOptional(["segment", "segment_size"])
        self.restartable = findOptional(["restartable"])
        self.misspellings = misspellings
        guard self.hasIDs || !self.hasResourceLists else {
            throw table.missing("JobID", expected: "a header with JobID, which tells jobs from their steps")
        }
    }

    /// Whether adding and removing at most two letters turns one name into the other.
    private static func isClose(_ name: String, to other: String) -> Bool {
        let (name, other): ([Character], [Character]) = (Array(Self.plain(name)), Array(Self.plain(other)))
        return abs(name.count - other.count) <= 2 && name.difference(from: other).count <= 2
    }

    private static func plain(_ name: String) -> String { name.lowercased().filter { $0.isLetter || $0.isNumber } }
}
