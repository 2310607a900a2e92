import PlacementSolver
import SchedulingModel

/// The workloads that have found no victims in a large cluster. Such a search reads all running pods, so a `Placer` does not
/// repeat it in every cycle. It searches again once the workload has changed, or a plan of the whole cluster has found victims.
struct FailedSearches: Sendable {
    enum Purpose: Hashable, Sendable {
        case preemption
        case takeBack
    }

    /// In a smaller cluster, a search takes too little time to be worth a delay.
    static let leastNodeCount: Int = 256

    private var purposes: [Workload: Set<Purpose>] = [:]

    func contains(_ workload: Workload, _ purpose: Purpose) -> Bool {
        self.purposes[workload]?.contains(purpose) ?? false
    }

    mutating func insert(_ workload: Workload, _ purpose: Purpose) {
        self.purposes[workload, default: []].insert(purpose)
    }

    /// - Returns: Whether a search of the workload had failed.
    @discardableResult
    mutating func forget(_ workload: Workload) -> Bool { self.purposes.removeValue(forKey: workload) != nil }
}

extension PlanningCycle {
    /// See `PlannerConfiguration.podsWithoutVictims`.
    private func hadNoVictims(_ unit: DemandUnit) -> Bool {
        !self.configuration.podsWithoutVictims.isEmpty
            && unit.pods.allSatisfy { self.configuration.podsWithoutVictims.contains(self.snapshot.pods[$0].key) }
    }

    /// The victims that `find` returns, unless it has returned none for this unit in an earlier cycle.
    ///
    /// - Parameter nodes: Those that the unit may use; nil for all. Only a search on all nodes is remembered.
    mutating func victims(
        of unit: DemandUnit, on nodes: NodeBitset?, for purpose: FailedSearches.Purpose,
        _ find: (inout PlanningCycle) -> [VictimUnit]?
    ) -> [VictimUnit]? {
        // A take-back that is not due yet only tells the expected start.
        if self.hadNoVictims(unit), purpose == .preemption || self.isTakeBackDue(for: unit) { return nil }
        guard self.configuration.detail == .decisions, nodes == nil,
            self.state.nodeCount >= FailedSearches.leastNodeCount
        else { return find(&self) }
        // The `Placer` knows a member that preempts alone only by its gang.
        if let pod = unit.singlePod, self.snapshot.pods[pod].group != nil { return find(&self) }
        let workload: Workload =
            unit.group(in: self.state).map(Workload.gang) ?? .pod(self.snapshot.pods[unit.pods[0]].key)
        guard !self.memory.failedSearches.contains(workload, purpose) else { return nil }
        let victims: [VictimUnit]? = find(&self)
        if victims == nil { self.memory.failedSearches.insert(workload, purpose) }
        return victims
    }
}
