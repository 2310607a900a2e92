import CapacityPlanner
import PlacementSolver
import SchedulingCycle
import SchedulingModel

/// The nodes that are kept as spares for running gangs.
///
/// In the snapshot, a spare has `Taint.spare`. The gang's members tolerate it, and so do the pods that they can preempt.
/// So a successor finds its node free, or frees it by an ordinary preemption. Pods of higher priority tolerate it too.
/// The choice follows from the cluster, so nothing has to be stored.
struct Spares: Hashable, Sendable {
    private struct Claim: Hashable {
        var gang: PodGroupKey
        /// The top-level group and all groups below it.
        var groups: Set<PodGroupKey>
        var priority: Int32
        var mayPreempt: Bool

        func admits(_ pod: PodState) -> Bool {
            !pod.usesDevices || pod.isDaemonOrStaticPod || pod.group.map(self.groups.contains) ?? false
                || pod.priority > self.priority || pod.priority < self.priority && self.mayPreempt && !pod.isProtected
        }
    }

    private(set) var gangByNode: [NodeName: PodGroupKey] = [:]
    /// How many nodes to buy of each offering, because gangs lack spares that they could have at once.
    private(set) var missingCounts: [NodeOffering.ID: Int] = [:]
    /// Sorted by gang.
    private var claims: [Claim] = []

    /// The node with the taint of a spare, if it is one.
    func marked(_ node: NodeState) -> NodeState {
        var node = node
        if let gang = self.gangByNode[node.name] { node.taints.append(.spare(of: gang)) }
        return node
    }

    /// Adds the tolerations of the spares that the pod may use. Of the pods that have a node, only the gang's own members
    /// get one, because trials may place them again.
    func admit(_ pod: inout PodState) {
        for claim in self.claims where claim.admits(pod) {
            guard pod.node == nil || pod.group.map(claim.groups.contains) == true else { continue }
            pod.constraints.tolerations.append(Toleration(key: Taint.spareKey, match: .equal(claim.gang.description)))
        }
    }

    /// The pods for which `admit` may differ from that of `earlier`.
    ///
    /// - Complexity: O(pods) if a gang has got its first spare or lost its last one, otherwise O(gangs with spares).
    func affectedPods(since earlier: Spares, in cluster: ObservedState) -> [PodKey] {
        guard self.claims != earlier.claims else { return [] }
        let groups = Set((self.claims + earlier.claims).flatMap(\.groups))
        return cluster.pods.filter { $1.state.node == nil || $1.state.group.map(groups.contains) ?? false }.map(\.key)
    }

    // MARK: Choosing

    /// The spares for the cluster as it is now. Gangs of higher priority choose first.
    ///
    /// - Parameter promised: Nodes that are reserved for waiting work. They do not become spares.
    /// - Complexity: O(groups), plus O(nodes) for each running gang that asks for spares.
    func revised(besides promised: Set<NodeName>, _ view: ClusterView) -> Spares {
        guard view.groups.values.contains(where: { $0.spareNodes > 0 }) else { return Spares() }
        let requests = view.groups.values.filter { $0.spareNodes > 0 }.compactMap { gang in
            Request(gang, groups: Set(view.gangs.groups(of: gang.key).map(\.key)), view)
        }
        let asking = Set(requests.map(\.gang.key))
        var unavailable = view.closedNodes().union(requests.flatMap(\.nodes).map(\.name))
        var spares = Spares()
        for request in requests.sorted(by: { ($1.example.priority, $0.gang.key) < ($0.example.priority, $1.gang.key) })
        {
            let key = request.gang.key
            let nodes = view.nodes.values.filter { node in
                !unavailable.contains(node.name) && request.isInDomain(node) && node.faultRisk != .unhealthy
                    && self.gangByNode[node.name].map { $0 == key || !asking.contains($0) } ?? !promised.contains(
                        node.name)
            }
            let chosen = self.best(of: request.suitable(nodes, view), for: request, view)
            let missing = request.count - chosen.count(where: \.isReady)
            if missing > 0, let offering = request.offering(view) {
                spares.missingCounts[offering, default: 0] += missing
            }
            guard !chosen.isEmpty else { continue }
            unavailable.formUnion(chosen.map(\.name))
            for (name, _) in chosen { spares.gangByNode[name] = key }
            spares.claims.append(request.claim)
        }
        spares.claims.sort { $0.gang < $1.gang }
        return spares
    }

    /// Nodes that the gang could have at once come first. Other nodes become spares as their pods end. Ties go to the
    /// present spares, then to the fewest devices that cannot be preempted, the lowest risk, and the fewest devices in use.
    private func best(
        of nodes: [NodeState], for request: Request, _ view: ClusterView
    ) -> [(name: NodeName, isReady: Bool)] {
        let ranks = nodes.map { node in
            let pods = view.pods(on: node.name).map(\.state)
            let kept = pods.filter { !request.claim.admits($0) || $0.priority > request.claim.priority }.reduce(0) {
                $0 + $1.deviceCount
            }
            return (
                min(kept, 1), self.gangByNode[node.name] == request.gang.key ? 0 : 1, kept, node.faultRisk,
                pods.reduce(0) { $0 + $1.deviceCount }, node.name
            )
        }
        return ranks.sorted(by: <).prefix(request.count).map { ($0.5, $0.0 == 0) }
    }

    /// A running gang that asks for spares.
    private struct Request {
        let gang: PodGroup
        let claim: Claim
        /// The member with the most devices.
        let example: PodState
        /// The nodes of the members.
        let nodes: [NodeState]
        /// The domains that the gang requires or prefers, and that its members share.
        private let domains: [TopologyDomain]

        /// Nil if no member has a node.
        init?(_ gang: PodGroup, groups: Set<PodGroupKey>, _ view: ClusterView) {
            let members = groups.flatMap(view.cluster.members).filter { !view.isLeaving($0) }
            let nodes = Set(members.compactMap(view.place)).compactMap { view.nodes[$0] }
            guard !nodes.isEmpty,
                let example = members.map(\.state).max(by: { ($0.deviceCount, $1.key) < ($1.deviceCount, $0.key) })
            else { return nil }
            let mayPreempt = view.configuration.planner.preempts && example.mayPreempt
            self.gang = gang
            self.claim = Claim(gang: gang.key, groups: groups, priority: example.priority, mayPreempt: mayPreempt)
            self.example = example
            self.nodes = nodes
            self.domains = gang.topology.compactMap { constraint in
                let domains = Set(nodes.map { $0.domain(on: constraint.axis) })
                return domains.count == 1 ? domains.first : nil
            }
        }

        /// A gang cannot keep more nodes from others than it uses itself.
        var count: Int { min(self.gang.spareNodes, self.nodes.count) }

        /// What Berth has bought for the largest member. Nil if it has not bought that node, or if a new node of the
        /// same kind might not be a spare: it would be scaled down, and bought again.
        func offering(_ view: ClusterView) -> NodeOffering.ID? {
            // If all the gang's nodes have a report, a new one would probably get it too.
            guard self.nodes.contains(where: { $0.faultRisk != .unhealthy }),
                let node = view.pods[self.example.key].flatMap(view.place).flatMap({ view.nodes[$0] }),
                let claim = view.claim(of: node),
                let new = view.templates.pool(named: claim.pool)?.expectedNode(
                    claim.offering, as: NodeName("(spare)"), launch: "(spare)"),
                self.isInDomain(new), !self.suitable([new], view).isEmpty
            else { return nil }
            return NodeOffering.ID(pool: claim.pool, key: claim.offering)
        }

        func isInDomain(_ node: NodeState) -> Bool { self.domains.allSatisfy { node.domain(on: $0.axis) == $0 } }

        /// The nodes on which a successor would fit beside the pods of DaemonSets.
        func suitable(_ nodes: [NodeState], _ view: ClusterView) -> [NodeState] {
            var successor = self.example
            successor.startAgain()
            successor = PodDemand(successor).podAlone
            let daemons = nodes.flatMap { view.cluster.pods(on: $0.name) }.map(\.state)
                .filter { $0.isDaemonOrStaticPod && $0.node != nil && $0.key != successor.key }
            let snapshot = ClusterSnapshot(nodes: nodes, pods: daemons + [successor], topology: view.topology)
            guard let pod = snapshot.podIndex(of: successor.key) else { return [] }
            var solver = SolverState(snapshot)
            return snapshot.nodes.indices.filter { solver.fit(pod, on: $0) != nil }.map { snapshot.nodes[$0] }
        }
    }
}
