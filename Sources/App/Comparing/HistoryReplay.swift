import ClusterHistory
import ControlLoop
import SchedulingCycle
import SchedulingModel
import TraceReplay

/// Replays the observed jobs through the controller's loop, on the observed nodes.
struct HistoryReplay {
    private let work: ObservedWork
    /// The median run of the jobs that have ended; nil if none has.
    let usualRunSeconds: Int64?

    init(_ work: ObservedWork) {
        let runs = work.jobs.filter { !work.isService($0) }.compactMap { job in
            job.startSeconds.flatMap { start in job.endSeconds.map { $0 - start } }
        }.sorted()
        self.work = work
        self.usualRunSeconds = runs.isEmpty ? nil : runs[runs.count / 2]
    }

    /// - Parameter onProgress: Called again and again with the number of jobs that have ended.
    func run(_ configuration: ControlLoopConfiguration, onProgress: (Int) -> Void) throws(JobReplayFault) -> Schedule {
        var configuration = configuration
        configuration.planner.queue.ownerLabel = PodShape.ownerLabel
        let workloads = self.work.jobs.map(self.workload)
        let jobs = zip(self.work.jobs, workloads).map { job, workload in
            Job(
                name: workload.pods[0].key.namespace, submitSeconds: self.work.releaseSeconds(of: job),
                durationSeconds: workload.runSeconds.max() ?? 0, gpus: 0)
        }
        // The loop's verifier checks the capacity of these nodes, so the replay counts no GPUs.
        var setup = JobReplay.Setup(jobs, on: JobCluster(nodeCount: 0), configuration: configuration)
        setup.script = ReplayScript(
            workloads: workloads, events: self.nodeEvents + self.podEvents,
            nodeNames: self.work.nodes.map(\.state.name), topology: self.work.history.topology,
            endSeconds: self.work.span.upperBound)
        var replay = JobReplay(setup)
        return Schedule(replayed: try replay.run(onProgress: onProgress), of: workloads, self.work)
    }

    private func workload(of job: ObservedJob) -> ReplayScript.Workload {
        let (first, span) = (job.pods[0], self.work.span)
        var workload = ReplayScript.Workload(
            pods: job.pods.map { self.work.templates[$0.shapeIndex] },
            runSeconds: job.pods.map { self.runSeconds(of: $0, in: job) })
        workload.topology = self.work.history.shapes[first.shapeIndex].gangConstraints(in: self.work.history.topology)
        let wasWaiting = job.submitSeconds == span.lowerBound && (1..<span.lowerBound).contains(first.creationSeconds)
        workload.ageSeconds =
            self.work.releaseSeconds(of: job) - (wasWaiting ? first.creationSeconds : job.submitSeconds)
        if job.startSeconds == nil || self.work.isService(job) { workload.deletionSeconds = job.endSeconds }
        return workload
    }

    private func runSeconds(of pod: RecordedPod, in job: ObservedJob) -> Int64 {
        let endless = Int64(self.work.span.count) + ReplayScript.epochSeconds
        if self.work.isService(job), pod.endSeconds == job.endSeconds { return endless }
        let seen = Int64(job.work(of: pod, until: self.work.span.upperBound)?.count ?? 0)
        if pod.endSeconds != nil, job.startSeconds != nil || seen > 0 { return seen }
        return max(2 * seen, self.usualRunSeconds ?? endless)
    }

    /// A closed or removed node takes no new pod, and its pods go on. An autoscaler would not have removed a node that
    /// Berth had filled, and the pods that a failure ended already have shorter runs.
    private var nodeEvents: [(seconds: Int64, event: Event)] {
        zip(self.work.history.nodes, self.work.nodeStates).flatMap { record, open in
            var closed = open
            closed.allocatable[.pods] = 0
            let start = (record.startSeconds, Event.nodeChanged(record.isClosed ? closed : open))
            return [start] + (record.endSeconds.map { [($0, Event.nodeChanged(closed))] } ?? [])
        }
    }

    private var podEvents: [(seconds: Int64, event: Event)] {
        var events: [(seconds: Int64, event: Event)] = []
        for (index, record) in self.work.fixedPods.enumerated() {
            guard let node = record.node, let bound = record.boundSeconds else { continue }
            var pod = self.work.templates[record.shapeIndex]
            pod.key = PodKey(namespace: pod.key.namespace, name: "fixed-\(index)")
            (pod.schedulingPhase, pod.isProtected) = (.bound(NodeName(node)), true)
            pod.runTime.startSeconds = ReplayScript.epochSeconds + bound
            let uid = pod.key.name
            events.append((bound, .podChanged(ObservedPod(state: pod, uid: uid, version: 1, mechanism: .scheduler))))
            if let end = record.endSeconds { events.append((end, .podRemoved(pod.key, uid: uid))) }
        }
        return events
    }
}
