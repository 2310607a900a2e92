package import ControlLoop
package import SchedulingModel

/// A real cluster's nodes and pods, which a `JobReplay` uses in place of those of its `JobCluster`.
package struct ReplayScript: Sendable {
    /// The pods of one job. They start together.
    package struct Workload: Sendable {
        package var pods: [PodState]
        /// How long each pod runs. The longest time is the job's duration.
        package var runSeconds: [Int64]
        package var topology: [TopologyConstraint] = []
        /// How long the job had waited before its submission to the replay.
        package var ageSeconds: Int64 = 0
        /// When the job is deleted, whether it runs or waits.
        package var deletionSeconds: Int64?

        package init(pods: [PodState], runSeconds: [Int64]) {
            self.pods = pods
            self.runSeconds = runSeconds
        }
    }

    enum Step: Sendable {
        case show(Event)
        case delete(job: Int)
    }

    /// The loop's clock is this much ahead of the script's times.
    package static let epochSeconds = JobReplay.epochSeconds
    /// An evicted job that ends within this time is not started again. The real one was probably preempted too, and
    /// then its successor is another job.
    static let graceSeconds: Int64 = 60

    let topology: Topology
    /// By their numbers in the outcomes.
    let nodeNames: [NodeName]
    /// Pools keep their minimums from here on, even if the first job comes later.
    let startSeconds: Int64
    /// The replay ends here, even if jobs still wait. The runs of its outcomes may end later.
    let endSeconds: Int64
    private let workloads: [Workload]
    /// Earliest first.
    private var steps: ArraySlice<(seconds: Int64, step: Step)>
    /// The members that end before their gang, each with the group that remains. The next to end is last.
    private var earlyEnds: [(seconds: Int64, pod: ObservedPod, group: PodGroup)] = []

    /// - Parameter workloads: One for each job of the replay.
    /// - Parameter events: The changes of nodes, and of pods that are no job's. Those of one time keep their order.
    package init(
        workloads: [Workload], events: [(seconds: Int64, event: Event)], nodeNames: [NodeName], topology: Topology,
        span: Range<Int64>
    ) {
        var steps = events.map { (seconds: $0.seconds, step: Step.show($0.event)) }
        for (job, workload) in workloads.enumerated() {
            if let seconds = workload.deletionSeconds { steps.append((seconds, .delete(job: job))) }
        }
        self.steps = steps.sorted { $0.seconds < $1.seconds }[...]
        self.workloads = workloads
        self.nodeNames = nodeNames
        self.topology = topology
        (self.startSeconds, self.endSeconds) = (span.lowerBound, span.upperBound)
    }

    var nextSeconds: Int64? { [self.steps.first?.seconds, self.earlyEnds.last?.seconds].compactMap(\.self).min() }

    mutating func takeSteps(atSeconds now: Int64) -> [Step] {
        var due = self.steps.prefix { $0.seconds <= now }.map(\.step)
        self.steps.removeFirst(due.count)
        while let (seconds, pod, group) = self.earlyEnds.last, seconds <= now {
            self.earlyEnds.removeLast()
            due += [.show(.groupChanged(group)), .show(.podRemoved(pod.state.key, uid: pod.uid))]
        }
        return due
    }

    func workload(of job: Int, named name: String, createdAt seconds: Int64) -> (group: PodGroup?, pods: [PodState]) {
        var pods = self.workloads[job].pods
        let key = PodGroupKey(namespace: pods[0].key.namespace, name: name)
        for rank in pods.indices {
            pods[rank].key = PodKey(namespace: key.namespace, name: "\(name)-\(rank)")
            pods[rank].creationSeconds = seconds - self.workloads[job].ageSeconds
            if pods.count > 1 { (pods[rank].group, pods[rank].rank) = (key, rank) }
        }
        return (pods.count > 1 ? self.group(key, of: job, size: pods.count) : nil, pods)
    }

    private func group(_ key: PodGroupKey, of job: Int, size: Int) -> PodGroup {
        PodGroup(key: key, minMember: size, desiredMembers: size, topology: self.workloads[job].topology)
    }

    mutating func noteStart(of job: Int, pods: [ObservedPod], atSeconds now: Int64) {
        guard let key = pods.first?.state.group else { return }
        let lengths = self.workloads[job].runSeconds
        for (pod, length) in zip(pods, lengths) {
            let size = lengths.count { $0 > length }
            if size > 0 { self.earlyEnds.append((now + length, pod, self.group(key, of: job, size: size))) }
        }
        self.earlyEnds.sort { $0.seconds > $1.seconds }
    }

    mutating func noteEnd(of group: PodGroupKey?) { self.earlyEnds.removeAll { $0.group.key == group } }
}
