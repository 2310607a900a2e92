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
struct GangKey: Hashable {
    private struct Part: Hashable {
        /// The group without its name and its parent's.
        var group: PodGroup
        let childCount: Int
        /// The members in ring order: each run of equal members, and its length.
        var members: [RefusalKey] = []
        var memberCounts: [Int] = []
    }

    /// Parents before their children.
    private var parts: [Part] = []

    /// Nil if the gang is unlike any other: it has exclusive domains, or a member that is not pending or has a node or
    /// a nomination.
    init?(_ top: Int, _ state: inout SolverState) {
        for group in state.groups.subtree(of: top) {
            var part = Part(group: state.groups.groups[group], childCount: state.groups.childrenByGroup[group].count)
            guard part.group.exclusiveAxis == nil else { return nil }
            (part.group.key, part.group.parent) = (PodGroupKey(namespace: "", name: ""), nil)
            for pod in state.groups.membersByGroup[group] {
                guard state.snapshot.pods[pod].schedulingPhase == .pending, state.node(of: pod) == nil,
                    state.snapshot.pods[pod].nominatedNode == nil
                else { return nil }
                if part.members.isEmpty || !part.members[part.members.count - 1].isKey(of: pod, &state) {
                    part.members.append(RefusalKey(pod, &state))
                    part.memberCounts.append(0)
                }
                part.memberCounts[part.members.count - 1] += 1
            }
            self.parts.append(part)
        }
    }
}

/// Workloads with equal keys fit in the same way.
enum WorkloadKey: Hashable {
    case pod(RefusalKey)
    case gang(GangKey)

    /// Nil for a gang that is unlike any other.
    init?(_ unit: DemandUnit, _ state: inout SolverState) {
        switch unit.subject {
        case .pod(let pod): self = .pod(RefusalKey(pod, &state))
        case .group(let top):
            guard let key = GangKey(top, &state) else { return nil }
            self = .gang(key)
        }
    }
}

/// Remembers the workloads for which a trial failed, and spares equal workloads that trial.
struct RefusedWorkloads {
    private var keys: Set<WorkloadKey> = []

    /// Runs `trial`, unless it has failed for an equal workload. Returns whether it succeeded.
    mutating func attempt(_ unit: DemandUnit, in state: inout SolverState, _ trial: (inout SolverState) -> Bool) -> Bool
    {
        let key = WorkloadKey(unit, &state)
        if key.map(self.keys.contains) == true { return false }
        if trial(&state) { return true }
        if let key { self.keys.insert(key) }
        return false
    }
}
