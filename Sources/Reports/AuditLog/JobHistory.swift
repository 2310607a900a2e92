import KubernetesAPI

/// The jobs with GPUs that ran in the time of a log. A job is a single pod, or the pods of a gang that ran together.
package struct JobHistory: Sendable {
    package struct Job: Hashable, Sendable {
        /// `namespace/name` of the pod or gang.
        package var name: String
        package var namespace: String
        /// Seconds since 1970.
        package var submitSeconds: Int64
        package var startSeconds: Int64
        package var endSeconds: Int64
        /// The most that the job held at one time.
        package var gpus: Int64
        /// False if the job still ran at the end of the log, which `endSeconds` then is.
        package var hasEnded: Bool
    }

    /// In the order of submission.
    package private(set) var jobs: [Job] = []
    /// The number of pods that are left out because an older release did not record how many GPUs they had.
    package private(set) var unknownCount = 0

    /// - Parameter runs: Runs of `trail`.
    package init(_ runs: [PodRun], in trail: AuditTrail) {
        let times = [trail.lines.first, trail.lines.last].compactMap { $0?["time"]?.string.flatMap(RFC3339.seconds) }
        guard let first = times.first, let last = times.last else { return }
        var gangs: [String: [Job]] = [:]
        for run in runs where run.start ?? run.startedBefore ?? run.end != nil {
            guard let gpus = run.gpus ?? (run.devices.isEmpty ? nil : Int64(run.devices.count)) else {
                self.unknownCount += 1
                continue
            }
            guard gpus > 0 else { continue }
            // What happened before the log is left out: such a pod is submitted and started when the log begins.
            let start = (run.start ?? run.startedBefore).flatMap(RFC3339.seconds) ?? first
            let job = Job(
                name: run.gang ?? "\(run.namespace)/\(run.pod)", namespace: run.namespace,
                submitSeconds: min(start, max(first, run.creationSeconds ?? start)), startSeconds: start,
                endSeconds: max(start, run.end.flatMap(RFC3339.seconds) ?? last), gpus: min(gpus, 1 << 20),
                hasEnded: run.end != nil)
            if let gang = run.gang { gangs[gang, default: []].append(job) } else { self.jobs.append(job) }
        }
        self.jobs += gangs.values.flatMap(Self.joined)
        self.jobs.sort { ($0.submitSeconds, $0.name, $0.startSeconds) < ($1.submitSeconds, $1.name, $1.startSeconds) }
    }

    /// Joins the members whose runs overlap. A gang that started again after all members had ended is another job.
    private static func joined(_ members: [Job]) -> [Job] {
        var jobs: [Job] = []
        var running: [Job] = []
        for member in members.sorted(by: { $0.startSeconds < $1.startSeconds }) {
            running.removeAll { $0.hasEnded && $0.endSeconds <= member.startSeconds }
            var job = running.isEmpty ? member : jobs.removeLast()
            running.append(member)
            job.submitSeconds = min(job.submitSeconds, member.submitSeconds)
            job.endSeconds = max(job.endSeconds, member.endSeconds)
            job.gpus = max(job.gpus, running.reduce(0) { $0 + $1.gpus })
            job.hasEnded = job.hasEnded && member.hasEnded
            jobs.append(job)
        }
        return jobs
    }
}
