import ControlLoop
import SchedulingModel

/// Simulates streams of work: pods that end after a time and are created again, until the last fault.
extension ChaosWorld {
    static let reserveAfterSeconds: Int64 = 15

    static var queuePolicy: QueuePolicy {
        var policy = QueuePolicy.standard
        (policy.ownerLabel, policy.reserveAfterSeconds) = ("app", Self.reserveAfterSeconds)
        return policy
    }

    /// Turns a workload without a gang into a stream. Gangs run for good.
    mutating func addRunTime(to workload: inout SimulatedWorkload) {
        guard workload.minMember == nil else { return }
        let seconds = Int64(self.generator.int(in: 5...40))
        (workload.runSeconds, workload.job) = (seconds, nil)
        workload.statesRunTime = self.generator.once(in: 2)
        workload.podCount *= 3
    }

    mutating func answer(holds call: StoreCall<HoldMemory>, of index: Int, _ generation: Int) {
        guard self.replicas[index].isAlive, self.replicas[index].generation == generation else { return }
        var result = StoreResult<HoldMemory>.failed
        if self.isHealing || !self.generator.once(in: self.options.callFaultOdds) {
            if case .write(let memory) = call { self.storedHolds = memory }
            result = call == .read ? .read(self.storedHolds) : .written
        }
        self.replicas[index].loop.receive(holds: result, atMillis: self.now + self.replicas[index].clockOffset)
        self.apply(.tick, to: index)
    }

    /// Records the start of a stream's pod, and schedules its end.
    mutating func startRun(of key: PodKey, uid: String) {
        let workload = self.workloads.first { key.name.hasPrefix("\($0.name)-") }
        guard let seconds = workload?.runSeconds else { return }
        let now = self.now
        self.store.update(key) { $0.observed.state.runTime.startSeconds = now / 1000 }
        self.queue.schedule(.end(key, uid: uid), atMillis: now + seconds * 1000)
    }
}
