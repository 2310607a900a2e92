import PlacementSolver
import SchedulingModel

/// Keeps large gangs off the nodes that have just been repaired, even if they must then wait.
///
/// A preference is not enough: a repaired node is empty, so a waiting gang would take it first. The wait ends with the
/// node's probation (`HealthPolicy.probationSeconds`). The value follows from the cluster, so nothing has to be stored.
struct Probation: Hashable, Sendable {
    /// Whether any node is on probation.
    var isActive = false
    /// The large groups for which waiting is useless or too costly.
    private var exempt: Set<PodGroupKey> = []

    /// A group is large if its minimum has more devices than this.
    private static let largeDeviceCount = 32
    /// Pods above this priority are system components, or take over the nodes of a provisioning request.
    private static let highestUserPriority: Int32 = 1_000_000_000

    /// Sets `avoidsProbation` for a waiting member of a large group.
    func restrict(_ pod: inout PodState, in groups: [PodGroupKey: PodGroup]) {
        guard self.isActive, pod.node == nil, let group = pod.group.flatMap({ groups[$0] }),
            Self.isLarge(group, with: pod), !self.exempt.contains(group.key)
        else { return }
        pod.constraints.avoidsProbation = true
    }

    private static func isLarge(_ group: PodGroup, with pod: PodState) -> Bool {
        pod.deviceCount > 0 && group.minMember > Self.largeDeviceCount / pod.deviceCount && pod.heedsFaults
            && pod.priority <= Self.highestUserPriority
    }

    /// The pods for which `restrict` may differ from that of `earlier`.
    ///
    /// - Complexity: O(members of gangs) when the first probation begins or the last one ends, otherwise O(exempt groups).
    func affectedPods(since earlier: Probation, in cluster: ObservedState) -> [PodKey] {
        guard self.isActive || earlier.isActive, self != earlier else { return [] }
        let groups =
            self.isActive == earlier.isActive
            ? Array(self.exempt.symmetricDifference(earlier.exempt)) : cluster.namedGroups
        return groups.flatMap(cluster.members).filter { $0.state.node == nil }.map(\.state.key)
    }
}

extension Probation {
    /// Exempts the gangs that have started, because their other members would be idle while a successor waits. Also
    /// exempts the gangs that would not fit on the other nodes even after all jobs there have ended.
    ///
    /// - Complexity: O(members of gangs). If `isActive`, also O(pods) and one trial placement for each waiting large gang.
    init(isActive: Bool, beside spares: Spares, _ view: ClusterView) {
        self.isActive = isActive
        let largeGroups = view.groups.values.filter { group in
            view.cluster.hasMember(in: group.key) { Self.isLarge(group, with: $0.state) && !view.isLeaving($0) }
        }
        let (large, gangs) = (Set(largeGroups.map(\.key)), view.gangs)
        guard !large.isEmpty else { return }
        let started = Set(large.map(gangs.gang(of:))).filter { gang in
            gangs.groups(of: gang).contains {
                view.cluster.hasMember(in: $0.key) { $0.state.node != nil && !view.isLeaving($0) }
            }
        }
        guard isActive else {
            // A successor must be exempt at the moment at which a probation begins, or other work takes the node.
            self.exempt = large.filter { started.contains(gangs.gang(of: $0)) }
            return
        }
        let waiting = Set(large.map(gangs.gang(of:))).subtracting(started)
        let pods = view.pods.values.compactMap { view.isLeaving($0) ? nil : $0.state }
        let trial = pods.compactMap { pod -> PodState? in
            var pod = pod
            guard pod.node != nil else {
                pod.constraints.avoidsProbation = true
                return gangs.gang(of: pod).map(waiting.contains) ?? false ? pod : nil
            }
            pod.group = nil
            return pod.runsForGood ? pod : nil
        }
        let patient = waiting.isEmpty ? [] : Self.fittingGangs(waiting, among: trial + spares.running, view)
        self.exempt = large.filter { !patient.contains(gangs.gang(of: $0)) }
    }

    /// The gangs that fit beside the bound ones of `pods`, each by itself.
    private static func fittingGangs(
        _ gangs: Set<PodGroupKey>, among pods: [PodState], _ view: ClusterView
    ) -> Set<PodGroupKey> {
        let closed = view.closedNodes()
        let nodes = view.nodes.values.filter { !closed.contains($0.name) }
        var solver = SolverState(
            ClusterSnapshot(
                nodes: nodes, pods: pods.filter { !($0.node.map(closed.contains) ?? false) },
                groups: gangs.flatMap(view.gangs.groups(of:)),
                topology: view.topology))
        var fitting: Set<PodGroupKey> = []
        for top in solver.groups.topGroups {
            let start = solver.checkpoint
            // A gang whose members are still being created keeps waiting.
            if solver.placeGroup(top) != .noRoom { fitting.insert(solver.groups.groups[top].key) }
            solver.rollback(to: start)
        }
        return fitting
    }
}
