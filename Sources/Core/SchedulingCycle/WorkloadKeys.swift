import PlacementSolver
import SchedulingModel

/// Pending pods with equal keys fit on the same nodes and have the same explanation, unless they have nominated nodes.
struct RefusalKey: Hashable {
    private let shape: Int
    private let priority: Int32
    private let mayPreempt: Bool
    /// The namespace and the labels that affinity and spread terms select by. Empty if no term can match the pod.
    private var namespace = ""
    private var labels: [String: String] = [:]

    init(_ pod: Int, _ state: inout SolverState) {
        self.shape = state.shapeIdentity(of: pod)
        self.priority = state.snapshot.pods[pod].priority
        self.mayPreempt = state.snapshot.pods[pod].mayPreempt
        guard state.independentShape(of: pod) == nil else { return }
        self.namespace = state.snapshot.pods[pod].key.namespace
        self.labels = state.selectedLabels(of: pod)
    }

    /// Whether this is the pod's key. For most pods that is quicker than making one.
    func isKey(of pod: Int, _ state: inout SolverState) -> Bool {
        guard let shape = state.independentShape(of: pod) else { return self == RefusalKey(pod, &state) }
        return self.shape == shape && self.priority == state.snapshot.pods[pod].priority
            && self.mayPreempt == state.snapshot.pods[pod].mayPreempt && self.namespace.isEmpty && self.labels.isEmpty
    }
}

/// Gangs with equal keys differ only in their names. They fit in the same way and have the same explanation.
private struct GangKey: Hashable {
    /// Parents before their children.
    private var groups: [NamelessGroup] = []
    /// The members in ring order: each run of equal members, and its length.
    private var members: [RefusalKey] = []
    private var memberCounts: [Int] = []

    /// Nil if the gang is unlike any other: it has exclusive domains, or a member that is not pending or has a nomination.
    init?(_ top: Int, of unit: DemandUnit, _ state: inout SolverState) {
        guard !unit.isNominated || unit.pods.allSatisfy({ state.snapshot.pods[$0].nominatedNode == nil }) else {
            return nil
        }
        var memberCount: Int = 0
        for group in state.groups.subtree(of: top) {
            guard state.groups.groups[group].exclusiveAxis == nil else { return nil }
            let podCount: Int = state.groups.membersByGroup[group].count
            self.groups.append(
                NamelessGroup(
                    state.groups.groups[group], childCount: state.groups.childrenByGroup[group].count,
                    podCount: podCount))
            memberCount += podCount
        }
        guard memberCount == unit.pods.count else { return nil }
        for pod in unit.pods {
            if self.members.isEmpty || !self.members[self.members.count - 1].isKey(of: pod, &state) {
                self.members.append(RefusalKey(pod, &state))
                self.memberCounts.append(0)
            }
            self.memberCounts[self.members.count - 1] += 1
        }
    }
}

/// Workloads with equal keys fit in the same way. A key is valid for one cycle.
struct WorkloadKey: Hashable {
    fileprivate let number: Int
}

/// Numbers the different workloads of one cycle, so that each is compared with the others only once.
final class WorkloadKeys {
    private enum Description: Hashable {
        case pod(RefusalKey)
        case gang(GangKey)
    }

    private var keys: [Description: WorkloadKey] = [:]

    /// Nil for a gang that is unlike any other.
    func key(of unit: DemandUnit, in state: inout SolverState) -> WorkloadKey? {
        let description: Description? =
            switch unit.subject {
            case .pod(let pod): .pod(RefusalKey(pod, &state))
            case .group(let top): GangKey(top, of: unit, &state).map(Description.gang)
            }
        guard let description else { return nil }
        if let known = self.keys[description] { return known }
        let key: WorkloadKey = WorkloadKey(number: self.keys.count)
        self.keys[description] = key
        return key
    }
}

/// Remembers the workloads for which a trial failed, and spares equal workloads that trial.
struct RefusedWorkloads {
    private var keys: Set<WorkloadKey> = []

    /// Runs `trial`, unless it has failed for an equal workload. Returns whether it succeeded.
    mutating func attempt(_ unit: DemandUnit, in state: inout SolverState, _ trial: (inout SolverState) -> Bool) -> Bool
    {
        if !self.keys.isEmpty, let key = unit.key(in: &state), self.keys.contains(key) { return false }
        if trial(&state) { return true }
        if let key = unit.key(in: &state) { self.keys.insert(key) }
        return false
    }
}
