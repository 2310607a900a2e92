import CapacityPlanner
package import ControlLoop
package import SchedulingCycle
import SchedulingModel

/// Replays jobs through the controller's loop. This type plays the API server, the kubelets and the jobs' controllers.
///
/// Pods start when they are bound. A job that loses a pod
/// goes on from its last checkpoint once the pod has been replaced. If the loop evicts a pod, all are replaced.
/// `ReplayCloud` plays the provider of the pools.
package struct JobReplay: LoopReplay {
    /// The controller analyses the cluster within seconds of each change, which would take a replay hours. The loop
    /// allows analyses to be late, and places pods without them.
    package static let secondsBetweenAnalyses: Int64 = 900
    /// If nothing runs or arrives for this long, the jobs that wait will never start. They may have to wait for a new month.
    private static let patienceSeconds: Int64 = 32 * 86_400
    /// How long after the last job machines may go by themselves. The pools keep the others for good.
    private static let closingSeconds: Int64 = 3600

    /// What a restart adds to the work of a job that is `restartable`, and states no interval for its checkpoints.
    private static let restartSeconds: Int64 = 720

    /// The present pods of a job.
    private struct Attempt {
        /// The top-level group is first.
        let groups: [PodGroupKey]
        var pods: [ObservedPod]
        /// The length of the run, if nothing interrupts it.
        var seconds: Int64
        /// The run takes this many times `seconds`.
        var pace = 1.0
        /// Since when the other members have waited for the successor of a lost one.
        var stalledSinceSeconds: Int64?
        /// Whether the loop has told a pod to write a checkpoint.
        var hasNotice = false

        func rank(of pod: PodKey) -> Int? { self.pods.indices.first { self.pods[$0].state.key == pod } }
    }

    private let cluster: JobCluster
    private let declaresRunTimes: Bool
    private let jobsResume: Bool
    private let asksForSpares: Bool
    private let topologyWait: TopologyWait
    private let spreadSlowdown: Double
    private let calmSecondsBetweenAnalyses: Int64
    /// Until when analyses follow each other at the usual pace.
    private var hurriesUntilSeconds = Int64.min
    private let checkpoints: Checkpoints
    package var loop: ControlLoop
    package var records: RecordsInMemory = RecordsInMemory()
    private var cloud: ReplayCloud?
    private var script: ReplayScript?
    private var outcomes: [JobOutcome]
    private var attempts: [Int: Attempt] = [:]
    private var jobByPod: [PodKey: Int] = [:]
    private var nodeByName: [NodeName: Int] = [:]
    /// By the node's number.
    private var usedGPUs: [Int: Int] = [:]
    /// The running jobs. The next to end is last.
    private var endings: [(seconds: Int64, job: Int)] = []
    /// The faults and repairs that are still to come, earliest first.
    private var healthChanges: ArraySlice<(seconds: Int64, node: Int, isFaulty: Bool)>
    private var lastPublishedCycle: UInt64 = 0
    private var arrivedCount = 0
    package private(set) var now: Int64
    package var nextAnalysisSeconds = Int64.min
    package var events: [Event] = []
    private var version: UInt64 = 0

    package init(_ setup: Setup) {
        let (jobs, cluster) = (setup.jobs, setup.cluster)
        self.cluster = cluster
        self.declaresRunTimes = setup.declaresRunTimes
        self.jobsResume = setup.jobsResume
        self.asksForSpares = setup.asksForSpares
        self.topologyWait = setup.topologyWait
        self.spreadSlowdown = setup.spreadSlowdown
        self.calmSecondsBetweenAnalyses = setup.calmSecondsBetweenAnalyses
        self.checkpoints = setup.checkpoints
        self.loop = Self.loop(setup.configuration)
        self.outcomes = jobs.map(JobOutcome.init)
        if !cluster.pools.isEmpty {
            self.cloud = ReplayCloud(
                pools: cluster.pools, capacities: setup.spotCapacities, noticeSeconds: setup.noticeSeconds,
                firstNumber: setup.script?.nodeNames.count ?? cluster.nodeCount)
        }
        self.now = jobs.first?.submitSeconds ?? 0
        self.healthChanges =
            setup.outages.sorted { $0.seconds.lowerBound < $1.seconds.lowerBound }
            .flatMap { [($0.seconds.lowerBound, $0.node, true), ($0.seconds.upperBound, $0.node, false)] }
            .sorted { $0.seconds < $1.seconds }[...]
        let nodes = (0..<cluster.nodeCount).map { cluster.node($0) }
        for (index, node) in nodes.enumerated() { self.nodeByName[node.name] = index }
        let topology = setup.script?.topology ?? cluster.topology
        self.events = [
            .leadershipGained, .observed(ObservedCluster(nodes: nodes, topology: topology, pools: cluster.pools)),
        ]
        guard let script = setup.script else { return }
        self.script = script
        self.nodeByName = Dictionary(uniqueKeysWithValues: zip(script.nodeNames, 0...))
        if self.cloud != nil { self.now = min(script.startSeconds, jobs.first?.submitSeconds ?? .max) }
    }

    /// In the order of their numbers.
    package var machines: [BoughtMachine] { self.cloud?.machines ?? [] }

    var launchCount: Int { self.cloud?.launchCount ?? 0 }

    /// - Parameter onProgress: Called again and again with the number of jobs that have ended.
    /// - Returns: One outcome per job, in their order.
    package mutating func run(onProgress: (Int) -> Void = { _ in }) throws(JobReplayFault) -> [JobOutcome] {
        var lastChange = self.now
        while true {
            self.endJobs()
            self.changeHealth()
            self.show(self.cloud?.advance(toSeconds: self.now) ?? [])
            self.submitJobs()
            self.followScript()
            try self.settle()
            onProgress(self.arrivedCount - self.attempts.count)
            lastChange = self.nextChangeSeconds ?? lastChange
            let next =
                [self.nextChangeSeconds, self.nextLoopSeconds, self.cloud?.nextChange(afterSeconds: self.now)]
                .compactMap(\.self).min() ?? .max
            // The machines of a script are paid for until its end.
            if self.arrivedCount == self.outcomes.count, self.attempts.isEmpty, self.script == nil || self.cloud == nil,
                self.cloud?.isEmpty != false || next > lastChange + Self.closingSeconds
            {
                self.cloud?.close(atSeconds: self.now)
                return self.outcomes
            }
            if let end = self.script?.endSeconds, next > end { return self.outcomes }
            guard next <= lastChange + Self.patienceSeconds else {
                throw .neverStarts(job: self.outcomes[self.attempts.keys.min() ?? 0].job.name)
            }
            self.now = max(self.now, next)
        }
    }

    private var nextChangeSeconds: Int64? {
        let arrival = self.outcomes.dropFirst(self.arrivedCount).first?.job.submitSeconds
        return [arrival, self.endings.last?.seconds, self.healthChanges.first?.seconds, self.script?.nextSeconds]
            .compactMap(\.self).min()
    }

    /// If no job waits, an analysis can only choose spares, or change the bought nodes.
    package var needsAnalysis: Bool {
        self.loop.wantsAnalysis && (self.asksForSpares || self.cloud != nil || self.attempts.count > self.endings.count)
    }

    // MARK: The loop

    package var analysisPauseSeconds: Int64 {
        // Only analyses buy nodes.
        if let cloud { return self.script == nil ? 1 : Self.secondsBetweenPurchases(machineCount: cloud.runningCount) }
        return self.hurriesUntilSeconds <= self.now ? self.calmSecondsBetweenAnalyses : Self.secondsBetweenAnalyses
    }

    /// For a history. Each analysis covers all machines, so the time would otherwise grow with the square of a large cluster.
    package static func secondsBetweenPurchases(machineCount: Int) -> Int64 { Int64(max(1, (machineCount - 100) / 10)) }

    /// A replay prints no reasons, and only the first estimate of each job.
    package var analysisDetail: PlanDetail {
        guard self.cloud == nil, self.script == nil else { return .reasons }
        if self.attempts.keys.contains(where: { self.outcomes[$0].lacksEstimate }) { return .starts }
        return self.loop.configuration.planner.queue.moves == .never ? .pending : .queue
    }

    package mutating func perform(_ action: PoolAction) {
        if case .mark(let pod, _) = action.kind, let job = self.jobByPod[pod.key] {
            self.attempts[job]?.hasNotice = true
        }
        self.show(self.cloud?.perform(action, atSeconds: self.now) ?? [])
    }

    package mutating func note(_ output: Output, after events: [Event]) {
        if self.loop.isAnalysisAwaited || self.loop.isPurchaseDue {
            self.nextAnalysisSeconds = min(self.nextAnalysisSeconds, self.now + 1)
        }
        self.noteEstimates()
    }

    /// Passes on the cloud's events. A job that still has a pod on a removed node starts again.
    private mutating func show(_ events: [Event]) {
        for event in events {
            if case .nodeRemoved(let name) = event {
                let residents = self.attempts.filter {
                    $0.value.pods.contains { $0.state.node == name && self.jobByPod[$0.state.key] != nil }
                }
                for job in residents.keys.sorted() { self.restart(job, because: .interrupted) }
                self.nodeByName[name] = nil
            } else if case .nodeChanged(let node) = event {
                self.nodeByName[node.name] = self.cloud?.machine(of: node.name)?.number
            }
            self.events.append(event)
        }
    }

    private mutating func followScript() {
        for step in self.script?.takeSteps(atSeconds: self.now) ?? [] {
            switch step {
            case .show(let event):
                if case .podRemoved(let key, _) = event { self.jobByPod[key] = nil }
                self.events.append(event)
            case .delete(let job):
                self.stopRun(of: job)
                self.deletePods(of: job)
            }
        }
    }

    private mutating func noteEstimates() {
        guard self.loop.published?.cycle != self.lastPublishedCycle, let published = self.loop.published else { return }
        self.lastPublishedCycle = published.cycle
        for entry in published.plan.queue {
            guard case .estimate(let earliest, let latest) = entry.start, earliest <= latest,
                let job = entry.pods.first.flatMap({ self.jobByPod[$0] }), self.outcomes[job].lacksEstimate
            else { continue }
            self.outcomes[job].estimatedStart = (earliest - Self.epochSeconds)...(latest - Self.epochSeconds)
            self.outcomes[job].likelyStart = entry.likelySeconds.map { $0 - Self.epochSeconds }
        }
    }

    package mutating func perform(_ action: Action) throws(JobReplayFault) {
        guard let job = self.jobByPod[action.target.key], let pace = self.attempts[job]?.pace,
            let rank = self.attempts[job]?.rank(of: action.target.key), var pod = self.attempts[job]?.pods[rank]
        else { return self.events.append(.finished(action.id, .notFound)) }
        switch action.kind {
        case .read: self.events.append(.finished(action.id, .found(pod)))
        case .evict(_, let reason):
            self.events.append(.finished(action.id, .succeeded))
            let end = self.endings.first { $0.job == job }?.seconds ?? .max
            guard self.script == nil || end > self.now + ReplayScript.graceSeconds else { return }
            switch reason {
            case .interrupted, .gangMoves: self.restart(job, because: .interrupted)
            default: self.restart(job, because: .evicted)
            }
            guard end != .max, let next = self.attempts[job] else { return }
            let left = Int64(Double(end - self.now) / pace)
            let stop = JobOutcome.Stop(
                reason: reason, runIndex: self.outcomes[job].runs.count - 1, lostSeconds: max(0, next.seconds - left))
            self.outcomes[job].stops.append(stop)
        case .nominate(_, let node):
            pod.state.nominatedNode = node
            self.update(job, rank: rank, to: pod, by: action)
        case .bind(_, let assignment), .release(_, let assignment):
            let gpus = self.cluster.gpusPerPod(of: self.outcomes[job].job)
            let size = self.cloud?.machine(of: assignment.node)?.gpuCount ?? self.cluster.gpusPerNode
            guard pod.state.node == nil, let node = self.nodeByName[assignment.node],
                self.usedGPUs[node, default: 0] + gpus <= size
            else {
                throw .overcommitted(node: assignment.node.rawValue, job: self.outcomes[job].job.name)
            }
            self.usedGPUs[node, default: 0] += gpus
            pod.state.schedulingPhase = .bound(assignment.node)
            pod.state.nominatedNode = nil
            pod.state.runTime.startSeconds = Self.epochSeconds + self.now
            pod.state.holdDevices(of: assignment)
            pod.state.replica?.isReady = true
            (pod.state.runTime.borrowedUntilSeconds, pod.followsMove) = (
                assignment.borrowedUntilSeconds, assignment.followsMove
            )
            self.update(job, rank: rank, to: pod, by: action)
            self.startIfBound(job)
        }
    }

    private mutating func update(_ job: Int, rank: Int, to pod: ObservedPod, by action: Action) {
        var pod = pod
        self.version += 1
        pod.version = self.version
        self.attempts[job]?.pods[rank] = pod
        self.events += [.finished(action.id, .succeeded), .podChanged(pod)]
    }

    // MARK: Faults

    private mutating func changeHealth() {
        while let (seconds, node, isFaulty) = self.healthChanges.first, seconds <= self.now {
            self.healthChanges.removeFirst()
            // Analyses restart stalled gangs, and let gangs that need a node on probation use it.
            self.nextAnalysisSeconds = self.now
            self.hurriesUntilSeconds = self.now + max(1, self.loop.configuration.health.probationSeconds)
            let state = self.cluster.node(node, isFaulty: isFaulty)
            self.events.append(.nodeChanged(state))
            let residents = self.attempts.filter { $0.value.pods.contains { $0.state.node == state.name } }
            for job in residents.keys.sorted() where isFaulty {
                if self.endings.contains(where: { $0.job == job }) {
                    self.outcomes[job].interruptions += 1
                    self.attempts[job]?.stalledSinceSeconds = self.now
                }
                self.replacePod(of: job, on: state.name)
            }
        }
    }

    /// Only an analysis chooses and releases the spares of a gang that starts or ends.
    private mutating func reviseSpares(of job: Int) {
        if self.asksForSpares, self.outcomes[job].job.isLarge { self.nextAnalysisSeconds = self.now }
    }

    /// Counts the time for which the job's other members have held their GPUs without working.
    private mutating func endStall(of job: Int) {
        guard let since = self.attempts[job]?.stalledSinceSeconds.take() else { return }
        let stalled = self.outcomes[job].job
        let gpus = (self.cluster.podCount(of: stalled) - 1) * self.cluster.gpusPerPod(of: stalled)
        self.outcomes[job].idleGPUSeconds += (self.now - since) * Int64(gpus)
    }

    // MARK: The life of a job

    private mutating func submitJobs() {
        while let job = self.outcomes.dropFirst(self.arrivedCount).first?.job, job.submitSeconds <= self.now {
            self.createPods(of: self.arrivedCount, runningFor: job.durationSeconds)
            self.arrivedCount += 1
        }
    }

    private mutating func createPods(of job: Int, runningFor seconds: Int64) {
        let (groups, pods) = self.newWorkload(of: job, runningFor: seconds)
        self.attempts[job] = Attempt(groups: groups.map(\.key), pods: pods, seconds: seconds)
        self.events += groups.map(Event.groupChanged)
        for pod in pods { self.show(new: pod, of: job) }
    }

    private mutating func newWorkload(
        of job: Int, runningFor seconds: Int64
    ) -> (groups: [PodGroup], pods: [ObservedPod]) {
        self.version += 1
        let (name, created) = ("job-\(JobCluster.padded(job))-\(self.version)", Self.epochSeconds + self.now)
        var (group, states) =
            self.script?.workload(of: job, named: name, createdAt: created)
            ?? self.cluster.workload(of: self.outcomes[job].job, named: name, createdAt: created)
        if self.asksForSpares, self.outcomes[job].job.isLarge { group?.spareNodes = 1 }
        JobCluster.preferOneDomain(&group, waiting: self.topologyWait)
        for rank in states.indices where self.declaresRunTimes { states[rank].runTime.estimateSeconds = seconds }
        if let deadline = self.outcomes[job].job.deadlineSeconds {
            // A template's annotations do not change with the job's progress.
            let work = self.outcomes[job].job.durationSeconds
            for rank in states.indices {
                states[rank].deadline = WorkDeadline(finishBySeconds: Self.epochSeconds + deadline, runSeconds: work)
                states[rank].runTime.estimateSeconds = work
            }
        }
        let hasGuarantees = self.script == nil && !self.loop.configuration.planner.queue.guarantees.isEmpty
        if self.cloud != nil || hasGuarantees || self.outcomes[job].job.isRestartable != nil {
            JobCluster.identify(&group, &states, as: "job-\(JobCluster.padded(job))")
        }
        if self.cloud != nil, self.script == nil { self.cluster.prepareForPools(&group, &states) }
        let segments = self.cluster.divide(&group, &states, of: self.outcomes[job].job)
        if self.script == nil {
            self.outcomes[job].setStopCost(
                of: &states, named: "job-\(JobCluster.padded(job))", jobsResume: self.jobsResume)
        }
        let pods = states.map { state in
            var pod = ObservedPod(state: state, uid: state.key.name, version: self.version, mechanism: .binding)
            if self.cloud != nil { pod.restartsWithGang = true }
            return pod
        }
        return (group.map { [$0] + segments } ?? [], pods)
    }

    private mutating func show(new pod: ObservedPod, of job: Int) {
        self.jobByPod[pod.state.key] = job
        self.events.append(.podChanged(pod))
    }

    private mutating func startIfBound(_ job: Int) {
        // The last member is usually bound last.
        guard let attempt = self.attempts[job], attempt.pods.reversed().allSatisfy({ $0.state.node != nil }) else {
            return
        }
        self.endStall(of: job)
        self.reviseSpares(of: job)
        self.script?.noteStart(of: job, pods: attempt.pods, atSeconds: self.now)

        let nodes = attempt.pods.compactMap { $0.state.node.flatMap { self.nodeByName[$0] } }
        let pace =
            self.spreadSlowdown > 0 && self.cluster.isSpread(self.outcomes[job].job, on: nodes)
            ? 1 + self.spreadSlowdown : 1
        let end = self.now + Int64((Double(attempt.seconds) * pace).rounded(.up))
        self.attempts[job]?.pace = pace
        self.outcomes[job].runs.append(JobOutcome.Run(startSeconds: self.now, endSeconds: end, nodes: nodes))
        if attempt.pods.contains(where: { $0.state.runTime.startSeconds != Self.epochSeconds + self.now }) {
            self.outcomes[job].hasStartedInPart = true
        }
        self.endings.insert((end, job), at: self.endings.firstIndex { $0.seconds <= end } ?? self.endings.count)
    }

    private mutating func endJobs() {
        while let (seconds, job) = self.endings.last, seconds <= self.now {
            self.endings.removeLast()
            let ends: [(PodKey, OwnerUpdate.PodEnd)] = self.attempts[job]?.pods.map { ($0.state.key, .succeeded) } ?? []
            self.loop.receive(OwnerUpdate(podEnds: Dictionary(ends) { $1 }), atMillis: self.nowMillis)
            self.deletePods(of: job)
        }
    }

    /// Ends the job's run, if it has begun. The next one repeats the work since the last checkpoint.
    private mutating func stopRun(of job: Int) {
        guard let seconds = self.attempts[job]?.seconds, let pace = self.attempts[job]?.pace,
            let position = self.endings.firstIndex(where: { $0.job == job })
        else { return }
        let left = Int64((Double(self.endings.remove(at: position).seconds - self.now) / pace).rounded(.up))
        let last = self.outcomes[job].runs.count - 1
        self.outcomes[job].runs[last].endSeconds = self.now
        let interval = self.outcomes[job].job.checkpointSeconds
        guard self.cloud == nil, interval == nil else {
            var checkpoints = self.checkpoints
            checkpoints.intervalSeconds = interval ?? checkpoints.intervalSeconds
            if interval == 0 { checkpoints.loadSeconds = 0 }
            let loaded = last == 0 ? 0 : checkpoints.loadSeconds
            let saved = checkpoints.saved(
                of: max(0, seconds - left - loaded), afterNotice: self.attempts[job]?.hasNotice == true)
            self.attempts[job]?.seconds = seconds - loaded - saved + checkpoints.loadSeconds
            return
        }
        guard self.outcomes[job].job.isRestartable != true else {
            self.attempts[job]?.seconds = left + Self.restartSeconds
            return
        }
        let costs = self.loop.configuration.interruptions
        let (lost, restart) = (Int64(costs.lostWorkHours * 3600), Int64(costs.restartHours * 3600))
        // A run cannot lose more than it has done. Every run but the first already includes a restart.
        self.attempts[job]?.seconds = min(left + lost + restart, seconds + (last == 0 ? restart : 0))
    }

    /// Ends all the job's pods, and creates new ones for the rest of its work if it has enough retries.
    private mutating func restart(_ job: Int, because cause: JobOutcome.Failure) {
        self.stopRun(of: job)
        guard let attempt = self.attempts[job] else { return }
        self.deletePods(of: job)
        guard self.outcomes[job].survives(losing: attempt.pods.count { $0.state.node != nil }, because: cause) else {
            return
        }
        self.createPods(of: job, runningFor: attempt.seconds)
    }

    /// Creates a successor for the job's pod on the node. The other members keep their nodes, and wait for it.
    private mutating func replacePod(of job: Int, on node: NodeName) {
        self.stopRun(of: job)
        guard let attempt = self.attempts[job], let rank = attempt.pods.firstIndex(where: { $0.state.node == node })
        else { return }
        guard self.outcomes[job].survives(losing: 1, because: .interrupted) else { return self.deletePods(of: job) }
        self.delete(attempt.pods[rank], of: job)
        var pod = self.newWorkload(of: job, runningFor: attempt.seconds).pods[rank]
        pod.state.group = attempt.pods[rank].state.group
        self.attempts[job]?.pods[rank] = pod
        self.show(new: pod, of: job)
        // The other members have one retry fewer, too.
        for (other, var member) in attempt.pods.enumerated() where other != rank && pod.state.jobRetries != nil {
            (member.state.stopCost, member.state.jobRetries, member.version) = (
                pod.state.stopCost, pod.state.jobRetries, pod.version
            )
            self.attempts[job]?.pods[other] = member
            self.events.append(.podChanged(member))
        }
    }

    private mutating func deletePods(of job: Int) {
        self.endStall(of: job)
        self.reviseSpares(of: job)
        guard let attempt = self.attempts.removeValue(forKey: job) else { return }
        for pod in attempt.pods { self.delete(pod, of: job) }
        self.script?.noteEnd(of: attempt.groups.first)
        self.events += attempt.groups.reversed().map(Event.groupRemoved)
    }

    private mutating func delete(_ pod: ObservedPod, of job: Int) {
        if let node = pod.state.node.flatMap({ self.nodeByName[$0] }) {
            self.usedGPUs[node, default: 0] -= self.cluster.gpusPerPod(of: self.outcomes[job].job)
        }
        self.jobByPod[pod.state.key] = nil
        self.events.append(.podRemoved(pod.state.key, uid: pod.uid))
    }
}

extension JobOutcome {
    fileprivate var lacksEstimate: Bool { self.runs.isEmpty && self.estimatedStart == nil }
}

/// The loop broke a rule of the replay. This is a bug in Berth, unless the limits of pools keep a job from starting.
package enum JobReplayFault: Error, Hashable, CustomStringConvertible {
    case overcommitted(node: String, job: String)
    case neverStarts(job: String)

    package var description: String {
        switch self {
        case .overcommitted(let node, let job): "job \(job) was placed on \(node), which has no room for it"
        case .neverStarts(let job): "job \(job) does not start, although the cluster is empty"
        }
    }
}
