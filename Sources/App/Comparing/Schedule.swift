import ClusterHistory
import TraceReplay

/// When and where the jobs of a history ran, in reality or in the replay. The same code measures both.
struct Schedule {
    struct Job {
        /// Before the first run, and after each eviction.
        var waits: [Range<Int64>] = []
        /// The nodes of the first run; empty if the job never started.
        var nodes: [Int] = []
        var hasStartedInPart = false

        var waitSeconds: Int { self.waits.reduce(0) { $0 + $1.count } }
    }

    /// A pod on a node.
    struct Stay {
        let pod: RecordedPod
        let node: Int
        let held: Range<Int64>
        /// The part of `held` in which the pod did not wait for its gang.
        let worked: Range<Int64>
    }

    /// In the order of `ObservedWork.jobs`.
    private(set) var jobs: [Job] = []
    private(set) var stays: [Stay] = []

    init(observed work: ObservedWork) {
        let end = work.span.upperBound
        for pod in work.fixedPods { self.add(pod, work) }
        for job in work.jobs {
            for pod in job.pods { self.add(pod, worked: job.work(of: pod, until: end), work) }
            self.jobs.append(
                Job(
                    waits: [job.wait(until: end)],
                    nodes: job.startSeconds == nil ? [] : job.pods.compactMap(work.number),
                    hasStartedInPart: job.hasStartedInPart(until: end)))
        }
    }

    init(replayed outcomes: [JobOutcome], of workloads: [ReplayScript.Workload], _ work: ObservedWork) {
        for pod in work.fixedPods { self.add(pod, work) }
        for (observed, (outcome, workload)) in zip(work.jobs, zip(outcomes, workloads)) {
            let end = workload.deletionSeconds ?? work.span.upperBound
            let runs = outcome.runs.filter { $0.startSeconds <= end }
            var job = Job(nodes: runs.first?.nodes ?? [], hasStartedInPart: outcome.hasStartedInPart)
            var since = observed.submitSeconds
            for run in runs {
                job.waits.append(since..<run.startSeconds)
                since = min(run.endSeconds, end)
                for (pod, (node, length)) in zip(observed.pods, zip(run.nodes, workload.runSeconds)) {
                    let held = run.startSeconds..<min(since, run.startSeconds + length)
                    self.stays.append(Stay(pod: pod, node: node, held: held, worked: held))
                }
            }
            // The job has work left, so it waits to the end.
            if runs.isEmpty || outcome.lostSeconds < 0 && since < end { job.waits.append(since..<end) }
            self.jobs.append(job)
        }
    }

    private mutating func add(_ pod: RecordedPod, worked: Range<Int64>? = nil, _ work: ObservedWork) {
        guard let node = work.number(of: pod), let bound = pod.boundSeconds else { return }
        let held = bound..<(pod.endSeconds ?? work.span.upperBound)
        self.stays.append(Stay(pod: pod, node: node, held: held, worked: worked ?? held))
    }
}
