public import SchedulingModel

extension Planner {
    /// The search for a gang's moves, in which every job may go. It returns the number of moved pods.
    @_spi(Benchmarks) public func moveSearch(for gang: PodGroupKey, in snapshot: ClusterSnapshot) -> () -> Int {
        var compiled: CompiledCluster = CompiledCluster()
        let plan = self.unverifiedPlan(snapshot, on: &compiled)
        return { [compiled] in
            var search = MoveSearch(compiled, after: plan, avoidingSpot: [], self.configuration, atSeconds: 1)
            return search.move(for: gang) { _ in true }?.steps.count ?? 0
        }
    }
}
