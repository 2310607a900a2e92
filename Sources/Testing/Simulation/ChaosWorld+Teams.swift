import SchedulingModel

/// Makes the world a company: each team has jobs, services and notebooks.
extension ChaosWorld {
    static let guarantees: [String: Int] = ["a": 8, "b": 16]

    /// Team `a` has the smaller guarantee and more of the work, so it often borrows.
    mutating func joinTeam(_ workload: inout SimulatedWorkload) {
        workload.team = self.generator.pick(["a", "a", "b"])
        workload.consentsToStop = self.generator.once(in: 8)
        workload.cpuMillis = max(workload.cpuMillis, self.generator.pick([1000, 4000, 12_000]))
        // Guarantees decide only within a priority.
        if !self.generator.once(in: 4) { workload.priority = 0 }
        guard self.generator.once(in: 2) else { return }
        (workload.minMember, workload.requiredLevel, workload.job) = (nil, nil, nil)
        workload.devicesPerPod = min(workload.devicesPerPod, self.generator.pick([1, 2, 4]))
        workload.work = self.generator.pick([.replica, .replica, .session])
        workload.podCount = workload.work == .session ? 1 : min(3, workload.podCount)
    }
}
