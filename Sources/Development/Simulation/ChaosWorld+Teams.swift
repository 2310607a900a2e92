import SchedulingModel

/// Makes the world a company: each team has jobs, services and notebooks.
extension ChaosWorld {
    static let models: [String] = ["H100", "L4"]

    /// By team. Without models, all GPUs count alike. Bought machines and claimed devices have neither model.
    func guarantees(of model: String?) -> [String: Int] {
        guard self.hasModels else { return ["a": 8, "b": 16] }
        return model == "H100" ? ["a": 2, "b": 8] : model == "L4" ? ["a": 6, "b": 4] : [:]
    }

    func addGuarantees(to policy: inout QueuePolicy) {
        guard self.hasModels else { return policy.guarantees = self.guarantees(of: nil) }
        for model in Self.models {
            for (team, count) in self.guarantees(of: model) { policy.guarantee(count, of: model, to: team) }
        }
    }

    /// Team `a` has the smaller guarantee and more of the work, so it often borrows.
    mutating func joinTeam(_ workload: inout SimulatedWorkload) {
        workload.team = self.generator.pick(["a", "a", "b"])
        workload.consentsToStop = self.generator.once(in: 8)
        workload.cpuMillis = max(workload.cpuMillis, self.generator.pick([1000, 4000, 12_000]))
        if self.generator.once(in: 2) { workload.priority = 0 }
        guard self.generator.once(in: 2) else { return }
        (workload.minMember, workload.requiredLevel, workload.job) = (nil, nil, nil)
        workload.devicesPerPod = min(workload.devicesPerPod, self.generator.pick([1, 2, 4]))
        workload.work = self.generator.pick([.replica, .replica, .session])
        workload.podCount = workload.work == .session ? 1 : min(3, workload.podCount)
    }
}
