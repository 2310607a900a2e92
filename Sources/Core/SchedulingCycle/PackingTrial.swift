import PlacementSolver
package import SchedulingModel

/// Places the running GPU pods again, on the nodes that they use now, to find the nodes that they would not need.
///
/// The result is a verified placement, so that many nodes are enough. Pods that arrive one by one may need more.
package struct PackingTrial {
    private let snapshot: ClusterSnapshot
    private let configuration: PlannerConfiguration
    private let nodesInUse: Set<NodeName>

    /// How often pods that found no node are left where they are, and the others are placed again.
    private static let roundLimit = 3
    /// Placing a gang reads all nodes. If gangs times nodes exceed this, the further gangs stay where they are.
    private static let gangNodeLimit = 1_000_000

    package init(_ snapshot: ClusterSnapshot, configuration: PlannerConfiguration) {
        var configuration = configuration
        configuration.detail = .decisions
        configuration.recountsEachStep = false
        configuration.searchesFixes = false
        configuration.preempts = false
        self.snapshot = snapshot
        self.configuration = configuration
        self.nodesInUse = Set(snapshot.pods.lazy.filter(Self.isWork).compactMap(\.node))
            .filter { snapshot.nodeIndex(of: $0) != nil }
    }

    /// The number of nodes that run GPU pods.
    package var nodeCountInUse: Int { self.nodesInUse.count }

    /// The nodes that would run no GPU pod, sorted by name. Empty if no better placement was found.
    package func freedNodes() -> [NodeState] {
        guard self.nodesInUse.count > 1 else { return [] }
        let hierarchy = GroupHierarchy(self.snapshot.groups)
        let work = self.snapshot.pods.filter(Self.isWork)
        let further = Set(
            Set(work.compactMap(hierarchy.gang(of:))).sorted().dropFirst(Self.gangNodeLimit / self.nodesInUse.count))
        var staying = work.filter { !self.mayMove($0) || hierarchy.gang(of: $0).map(further.contains) ?? false }
        for _ in 0..<Self.roundLimit {
            // A gang moves as a whole, or not at all.
            let (keys, gangs) = (Set(staying.map(\.key)), Set(staying.compactMap(hierarchy.gang(of:))))
            staying = work.filter { keys.contains($0.key) || hierarchy.gang(of: $0).map(gangs.contains) ?? false }
            let moving = Set(work.map(\.key)).subtracting(staying.map(\.key))
            guard !moving.isEmpty, let plan = self.plan(self.cluster(withPending: moving)) else { break }
            let unplaced = moving.subtracting(plan.assignments.map(\.pod))
            if unplaced.isEmpty {
                let freed = self.nodesInUse.subtracting(plan.assignments.map(\.node) + staying.compactMap(\.node))
                return self.snapshot.nodes.filter { freed.contains($0.name) }
            }
            staying += work.filter { unplaced.contains($0.key) }
        }
        return []
    }

    /// Only the decisions: the reports of a whole plan would take more memory than the cluster. Nil if the verifier
    /// refuses them.
    private func plan(_ cluster: ClusterSnapshot) -> Plan? {
        var facts = Planner.prepared(SolverState(cluster))
        let snapshot = facts.snapshot
        return try? PlacementRound(&facts, self.configuration, QueueMemory(), atSeconds: 0) { _, _ in snapshot }.plan
    }

    private static func isWork(_ pod: PodState) -> Bool {
        pod.node != nil && pod.deviceCount > 0 && !pod.isDaemonOrStaticPod && !pod.isTerminating
    }

    /// False if the pod's node would not accept it again, or if other pods may share its claim.
    private func mayMove(_ pod: PodState) -> Bool {
        guard let node = pod.node.flatMap(self.snapshot.nodeIndex(of:)).map({ self.snapshot.nodes[$0] }) else {
            return false
        }
        let constraints = pod.constraints
        return constraints.untoleratedTaint(of: node) == nil && constraints.selects(node)
            && constraints.deviceClaims.allSatisfy { $0.sharedName == nil }
    }

    /// The nodes in use and their pods, of which `moving` are pending again.
    private func cluster(withPending moving: Set<PodKey>) -> ClusterSnapshot {
        let pods = self.snapshot.pods.compactMap { pod -> PodState? in
            guard let node = pod.node, self.nodesInUse.contains(node) else { return nil }
            guard moving.contains(pod.key) else { return pod }
            var pod = pod
            pod.schedulingPhase = .pending
            // kube-scheduler would place it, and keeps no work off spot.
            pod.stopCost = StopCost(.unstated)
            pod.nominatedNode = nil
            pod.dropDevices()
            return pod
        }
        // Only the members that run are placed, so a gang must not wait for others.
        let counts = Dictionary(pods.compactMap(\.group).map { ($0, 1) }, uniquingKeysWith: +)
        let groups = self.snapshot.groups.map { group in
            var group = group
            if let count = counts[group.key] { group.minMember = min(group.minMember, count) }
            return group
        }
        return ClusterSnapshot(
            nodes: self.snapshot.nodes.filter { self.nodesInUse.contains($0.name) }, pods: pods, groups: groups,
            topology: self.snapshot.topology)
    }
}
