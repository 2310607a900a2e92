import ControlLoop
import SchedulingModel

/// Simulates streams of work: pods that end after a time and are created again, until the last fault.
extension ChaosWorld {
    /// Turns a workload without a gang into a stream. Gangs run for good.
    mutating func addRunTime(to workload: inout SimulatedWorkload) {
        guard workload.minMember == nil else { return }
        let seconds = Int64(self.generator.int(in: 5...40))
        (workload.runSeconds, workload.job) = (seconds, nil)
        workload.statesRunTime = self.generator.once(in: 2)
        workload.podCount *= 3
    }

    /// Schedules the end of a stream's pod.
    mutating func startRun(of key: PodKey, uid: String) {
        let workload = self.workloads.first { $0.owns(key) }
        guard let seconds = workload?.runSeconds else { return }
        self.queue.schedule(.end(key, uid: uid), atMillis: self.now + seconds * 1000)
    }
}
