import SchedulingModel

/// The pods that an analysis has left without a node, and which changes can matter for them.
struct WaitingWork: Sendable {
    /// Includes stand-ins, and the pods of other gates and schedulers.
    private(set) var podCount: Int = 0
    /// The smallest reach of a change that matters for one of the pods.
    private(set) var relevantReach: ChangeReach = .nodesWithoutDevices
    /// Whether pods have got nodes, but are not bound yet. Daemons do not count: one may wait for its node for ever.
    private(set) var awaitsBindings: Bool = false
}

extension WaitingWork {
    /// - Parameter mayGetNodes: Whether Berth or another autoscaler adds nodes. How many a workload needs depends on the
    ///   running pods, even if it would not fit in the empty cluster.
    /// - Complexity: O(pods).
    init(in analysis: Analysis, mayGetNodes: Bool) {
        let (plan, snapshot): (Plan, ClusterSnapshot) = (analysis.outcome.plan, analysis.snapshot)
        self.awaitsBindings = analysis.unbound.compactMap(snapshot.podIndex).contains {
            !snapshot.pods[$0].isDaemonOrStaticPod
        }
        let assigned: Set<PodKey> = Set(plan.assignments.map(\.pod))
        let neverFitting: Set<PodKey> =
            mayGetNodes ? [] : Set(plan.queue.flatMap { $0.start == .unknown(.doesNotFit) ? $0.pods : [] })
        self.relevantReach = .everything
        for pod in snapshot.pods where pod.node == nil && !assigned.contains(pod.key) {
            self.podCount += 1
            self.relevantReach = min(
                self.relevantReach, Self.relevantReach(for: pod, neverFits: neverFitting.contains(pod.key)))
        }
    }

    private static func relevantReach(for pod: PodState, neverFits: Bool) -> ChangeReach {
        switch pod.schedulingPhase {
        // Berth holds these back, and other pods or groups can end that.
        case .delayed where pod.standIn == nil, .invalid: return .nodesWithoutDevices
        case .pending, .delayed:
            if pod.looksAtOtherPods { return .nodesWithoutDevices }
            if neverFits { return .waitingWork }
            return pod.usesDevices ? .allNodes : .nodesWithoutDevices
        case .gatedElsewhere, .foreignScheduler, .bound: return .everything
        }
    }
}
