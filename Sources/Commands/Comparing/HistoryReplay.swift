import ClusterHistory
import ControlLoop
import SchedulingCycle
import SchedulingModel
import TraceReplay

/// Replays the observed jobs through the controller's loop, on the observed nodes that stay and on those that it buys.
struct HistoryReplay {
    private let work: ObservedWork
    /// The median run of the jobs that have ended; nil if none has.
    let usualRunSeconds: Int64?
    private let labelsOrigins: Bool

    init(_ work: ObservedWork) {
        let runs = work.jobs.filter { !work.isService($0) && !work.wasRunning($0) }.compactMap { job in
            job.startSeconds.flatMap { start in job.endSeconds.map { $0 - start } }
        }.sorted()
        self.work = work
        self.labelsOrigins = work.autoscaling.buys && work.jobs.contains(where: work.hasUnrecordedRules)
        self.usualRunSeconds = runs.isEmpty ? nil : runs[runs.count / 2]
    }

    /// - Parameter onProgress: Called again and again with the number of jobs that have ended.
    func run(
        on cluster: JobCluster, _ configuration: ControlLoopConfiguration, onProgress: (Int) -> Void
    ) throws(JobReplayFault) -> Schedule {
        var configuration = configuration
        configuration.planner.queue.ownerLabel = PodShape.ownerLabel
        let workloads = self.work.jobs.map(self.workload)
        let jobs = zip(self.work.jobs, workloads).map { job, workload in
            var replayed = Job(
                name: workload.pods[0].key.namespace, submitSeconds: self.work.releaseSeconds(of: job),
                durationSeconds: workload.runSeconds.max() ?? 0, gpus: 0)
            let cost = workload.pods.map(\.stopCost).max { $0.kind < $1.kind }
            if let cost { replayed.checkpointSeconds = cost.kind >= .repeats ? 0 : cost.checkpointSeconds }
            if replayed.checkpointSeconds ?? 0 > 0 { replayed.isRestartable = true }
            return replayed
        }
        // The loop's verifier checks the capacity of these nodes, so the replay counts no GPUs.
        var setup = JobReplay.Setup(jobs, on: cluster, configuration: configuration)
        setup.script = ReplayScript(
            workloads: workloads, events: self.nodeEvents + self.podEvents,
            nodeNames: self.work.nodes.map(\.state.name), topology: self.work.history.topology,
            span: self.work.span)
        var replay = JobReplay(setup)
        let outcomes = try replay.run(onProgress: onProgress)
        return Schedule(replayed: outcomes, of: workloads, machines: replay.machines, self.work)
    }

    private func workload(of job: ObservedJob) -> ReplayScript.Workload {
        let (first, span) = (job.pods[0], self.work.span)
        let hasRules = self.work.hasUnrecordedRules(job)
        var workload = ReplayScript.Workload(
            pods: job.pods.map { self.pod($0, hasUnrecordedRules: hasRules) },
            runSeconds: job.pods.map { self.runSeconds(of: $0, in: job) })
        workload.topology = self.work.history.shapes[first.shapeIndex].gangConstraints(in: self.work.history.topology)
        let wasWaiting = job.submitSeconds == span.lowerBound && (1..<span.lowerBound).contains(first.creationSeconds)
        workload.ageSeconds =
            max(0, self.work.releaseSeconds(of: job) - (wasWaiting ? first.creationSeconds : job.submitSeconds))
        if job.startSeconds == nil || self.hasFixedEnd(job) { workload.deletionSeconds = job.endSeconds }
        return workload
    }

    private func hasFixedEnd(_ job: ObservedJob) -> Bool { self.work.isService(job) || self.work.wasRunning(job) }

    private func pod(_ record: RecordedPod, hasUnrecordedRules: Bool) -> PodState {
        var pod = self.work.templates[record.shapeIndex]
        if self.labelsOrigins { pod.labels[PodState.originLabel] = record.node ?? "" }
        // An older history does not say whether a service prefers separate nodes.
        if pod.runTime.isService, pod.stopCost.cause == .unstated, !self.work.autoscaling.buys, let node = record.node {
            pod.preferToStayApart(service: String(record.shapeIndex), origin: node)
        }
        guard hasUnrecordedRules, let node = self.work.number(of: record).map({ self.work.nodes[$0].state }) else {
            return pod
        }
        if self.work.hasReplacedNode(record) { pod.keepCompany(of: node) } else { pod.stay(on: node.name) }
        return pod
    }

    private func runSeconds(of pod: RecordedPod, in job: ObservedJob) -> Int64 {
        let endless = Int64(self.work.span.count) + ReplayScript.epochSeconds
        if self.hasFixedEnd(job), pod.endSeconds == job.endSeconds { return endless }
        let seen = Int64(job.work(of: pod, until: self.work.span.upperBound)?.count ?? 0)
        if pod.endSeconds != nil, job.startSeconds != nil || seen > 0 { return seen }
        return max(2 * seen, self.usualRunSeconds ?? endless)
    }

    /// A closed or removed node takes no new pod, and its pods go on. An autoscaler would not have removed a node that
    /// Berth had filled, and the pods that a failure ended already have shorter runs.
    private var nodeEvents: [(seconds: Int64, event: Event)] {
        let replaced = self.work.autoscaling.replaced
        return zip(self.work.history.nodes, self.work.nodeStates).filter { !replaced.contains($0.0.name) }.flatMap {
            record, open in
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
            pod.replica?.isReady = true
            pod.runTime.startSeconds = ReplayScript.epochSeconds + bound
            let uid = pod.key.name
            events.append((bound, .podChanged(ObservedPod(state: pod, uid: uid, version: 1, mechanism: .scheduler))))
            if let end = record.endSeconds { events.append((end, .podRemoved(pod.key, uid: uid))) }
        }
        return events
    }
}
