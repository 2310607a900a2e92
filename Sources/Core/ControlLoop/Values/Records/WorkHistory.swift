import SchedulingCycle
package import SchedulingModel

/// What each workload has lost, and when it was last moved. It is stored with the holds. Times are seconds since 1970.
package struct WorkHistory: Hashable, Sendable {
    /// What a stopped pod passes on to the next new pod of its controller.
    package struct Losses: Hashable, Sendable {
        package let stopSeconds: Int64
        /// See `PodState.preemptionCount`.
        package var evictionCount: Int = 0
        /// See `StopCost.hasLostRun`.
        package var hasLostRun: Bool = false
        /// For the successor of a borrower, which returns to its place in the queue.
        package var waitingSinceSeconds: Int64?

        package init(atSeconds seconds: Int64) { self.stopSeconds = seconds }
    }

    package struct Pause: Hashable, Sendable {
        package let workload: StandIn.Workload
        package let purpose: MovePurpose

        package init(of workload: StandIn.Workload, from purpose: MovePurpose) {
            self.workload = workload
            self.purpose = purpose
        }
    }

    package var inherited: [PodKey: Losses] = [:]
    /// For the successors that do not exist yet. The newest is last.
    package var expected: [ControllerKey: [Losses]] = [:]
    /// Pods that are created after this time rest.
    package var lastMoves: [StandIn.Workload: Int64] = [:]
    /// Until when no pod of a workload is moved for a purpose.
    package var pauses: [Pause: Int64] = [:]

    /// How long a successor is expected. A Job waits for ten minutes at most.
    static let successorSeconds: Int64 = 1200
    /// A pod that was created this long before a stop may be a successor, because clocks differ.
    static let clockErrorSeconds: Int64 = 5

    package init() {}

    func apply(to pod: inout PodState) {
        guard let losses = self.inherited[pod.key] else { return }
        pod.preemptionCount = losses.evictionCount
        if pod.node == nil, let since = losses.waitingSinceSeconds {
            pod.creationSeconds = min(since, pod.creationSeconds)
        }
        if pod.stopCost.kind == .repeats { pod.stopCost.hasLostRun = losses.hasLostRun }
    }

    /// Whether the pod may replace one that was moved. Such a pod is marked when it is placed.
    func succeedsMovedPod(_ pod: PodState, _ gangs: GangDirectory, _ configuration: ControlLoopConfiguration) -> Bool {
        guard !self.lastMoves.isEmpty, let time = self.lastMoves[StandIn.Workload(of: pod, gangs)] else { return false }
        return pod.creationSeconds >= time - Self.clockErrorSeconds
            && pod.creationSeconds < time + configuration.restMillis / 1000
    }

    mutating func pause(_ workloads: [StandIn.Workload], from purpose: MovePurpose, until end: WallTime) {
        for workload in workloads { self.pauses[Pause(of: workload, from: purpose)] = end.seconds }
    }

    /// Forgets what no longer counts.
    mutating func sweep(_ configuration: ControlLoopConfiguration, _ now: WallTime) {
        self.expected = self.expected.mapValues { $0.filter { now.seconds < $0.stopSeconds + Self.successorSeconds } }
            .filter { !$0.value.isEmpty }
        self.lastMoves = self.lastMoves.filter { now.seconds < $1 + configuration.restMillis / 1000 }
        self.pauses = self.pauses.filter { now.seconds < $1 }
    }

}

extension StandIn.Workload {
    /// What a pod shares with its successor: its service, its gang or its controller.
    init(of pod: PodState, _ gangs: GangDirectory) {
        if let service = pod.replica?.service {
            self = .controller(ControllerKey(namespace: service.namespace, name: service.name))
        } else {
            self = gangs.gang(of: pod).map(Self.gang) ?? .controller(pod.controller)
        }
    }
}
