package import SchedulingModel

/// Moves single members of a placed gang, for the wishes that one set of nodes for all cannot meet: rules about siblings,
/// the wishes of a launcher, and preferred nodes that hold only a part of the gang.
extension GangSearch {
    /// What decides whether a member can do better. One search answers for all members with the same.
    private struct Standing: Hashable {
        let shape: Int
        let leaf: Int
        let scores: [Int]
        let sharesNetwork: Bool
        /// The loss of a member without devices may end the work, while the others go on without a node.
        let isEndangeredHead: Bool
        /// Whether the member is a replica by itself, and its service has only this node.
        let isGathered: Bool
    }

    private static let memberWishes: [Wish] = [
        .lasting, .healthy, .stated, .cardKind, .oneModel, .ownNetwork, .secondMachine,
    ]
    /// The nodes that the searches for one gang's members may compare in all.
    private static let comparedNodeLimit: Int = 1_000_000

    /// - Parameters:
    ///   - members: In the order of the decisions.
    ///   - wished: The nodes that the gang as a whole would rather have.
    func moveMembers(
        _ members: [Int], in allowed: NodeBitset, preferring wished: NodeBitset, _ state: inout SolverState
    ) {
        guard !members.contains(where: { state.snapshot.pods[$0].followsOtherPods }) else { return }
        var settled: Set<Standing> = []
        // The devices of a later pod may depend on the earlier ones of its node, so only the last may leave.
        var fixed: Set<Int> = []
        var searchesLeft: Int = Self.comparedNodeLimit / max(1, state.nodeCount)
        for pod in members.reversed() where searchesLeft > 0 {
            guard let node = state.node(of: pod) else { continue }
            if !fixed.contains(node), let standing = self.standing(of: pod, on: node, &state),
                !settled.contains(standing)
            {
                searchesLeft -= 1
                if self.move(pod, from: node, standing, in: allowed, preferring: wished, &state) {
                    settled = []
                } else {
                    settled.insert(standing)
                }
            }
            let rule: ShapeRule = state.classes.rules[state.shape(of: pod)]
            if let last = state.node(of: pod), rule.claimsDevices || rule.meetsNUMAPolicies || rule.mayShareDevices {
                fixed.insert(last)
            }
        }
    }

    /// Nil if the member has no reason to move, or is tied to other pods by a claim or a volume.
    private func standing(of pod: Int, on node: Int, _ state: inout SolverState) -> Standing? {
        let (member, shape): (PodState, Int) = (state.snapshot.pods[pod], state.shape(of: pod))
        let sharesNetwork: Bool = state.sharesNetwork(pod, on: node)
        let isEndangeredHead: Bool =
            !member.usesDevices && member.stopCost.ownCause.kind == .ends
            && state.lastingNodes(for: CollectionOfOne(pod))?.contains(node) == false
        let hasPreferences: Bool = state.classes.rules[shape].hasPreferences
        let isGathered: Bool =
            member.replica != nil && member.usesDevices
            && state.groups.groups[state.groups.leafByPod[pod]].minMember == 1
            && member.replica?.service.name.hasPrefix("Deployment/") == true
            && state.nodesOfReplicas(like: pod, fewerThan: 2, besides: [pod]) == [node]
        guard hasPreferences || sharesNetwork || isEndangeredHead || isGathered,
            !state.isCoupled(state.classes.shapes[shape].claims),
            !member.constraints.volumeUses.contains(where: \.isDecidedClusterWide)
        else { return nil }
        return Standing(
            shape: shape, leaf: state.groups.leafByPod[pod],
            scores: hasPreferences
                ? NodePreferences(member.constraints).measures(of: [node], for: pod, &state).map(\.values[0]) : [],
            sharesNetwork: sharesNetwork, isEndangeredHead: isEndangeredHead, isGathered: isGathered)
    }

    /// Gives the member the closest of the nodes that meet its wishes best, unless it has one of them.
    private func move(
        _ pod: Int, from node: Int, _ standing: Standing, in allowed: NodeBitset, preferring wished: NodeBitset,
        _ state: inout SolverState
    ) -> Bool {
        let search: NodeSearch = NodeSearch(pod: pod, shape: state.shape(of: pod))
        let usesDevices: Bool = state.snapshot.pods[pod].usesDevices
        var nodes: NodeBitset = allowed
        nodes.formIntersection(state.classes.shapes[search.shape].allowedNodes)
        for axis in self.keptAxes(of: pod, state) { nodes.formIntersection(state.nodes(around: node, on: axis)) }
        // Traffic between zones is slow and dear. Only a stated wish or a service's safety is worth it.
        if usesDevices, standing.scores.isEmpty, !standing.isGathered, case let all = state.snapshot.nodes,
            let zone = all[node].zone
        {
            nodes.formIntersection(NodeBitset(capacity: all.count) { all[$0].zone == zone })
        }
        let start: SolverState.Checkpoint = state.checkpoint
        state.release(pod)
        Wishes(of: pod, shape: search.shape, present: [node]).narrow(&nodes, by: Self.memberWishes, &state) {
            // The other wishes were weighed for the gang as a whole. A move only keeps what it got.
            let isOwn: Bool =
                $0.wish == .stated || $0.wish == .ownNetwork || $0.wish == .secondMachine && standing.isGathered
                || !usesDevices
            return (isOwn || $0.choice.contains(node)) && search.fullestNode(in: $0.nodes, $1) != nil
        }
        guard !nodes.contains(node) else {
            state.rollback(to: start)
            return false
        }
        let domains: [NodeBitset] = self.axisOrder(self.top, state).compactMap(\.self).map {
            state.nodes(around: node, on: $0)
        }
        for var narrower in domains.reversed() + [wished] {
            narrower.formIntersection(nodes)
            if search.fullestNode(in: narrower, state) != nil { nodes = narrower }
        }
        guard let place = search.fullestNode(in: nodes, state) else {
            state.rollback(to: start)
            return false
        }
        state.assume(pod, place)
        return true
    }

    /// The axes on which the member keeps its domain: all that its groups name. A launcher keeps only the required ones.
    private func keptAxes(of pod: Int, _ state: SolverState) -> [TopologyAxis] {
        var (axes, group): ([TopologyAxis], Int) = (state.exclusiveAxes(of: pod), state.groups.leafByPod[pod])
        while group >= 0 {
            axes += state.groups.groups[group].topology.filter { $0.isRequired || state.snapshot.pods[pod].usesDevices }
                .map(\.axis)
            group = state.groups.parentByGroup[group]
        }
        return axes
    }
}

extension SolverState {
    /// Whether the members state wishes, or use the host's network.
    package mutating func membersHaveWishes(_ members: [Int]) -> Bool {
        members.contains { pod in
            guard self.isPlaceable(pod), case let shape = self.shape(of: pod) else { return false }
            return self.classes.rules[shape].hasPreferences || self.snapshot.pods[pod].usesHostNetwork
        }
    }

    /// How well the members' nodes meet those wishes. More is better.
    package mutating func satisfaction(of members: [Int]) -> (stated: Int, ownNetworks: Int) {
        var sums: (stated: Int, ownNetworks: Int) = (0, 0)
        for pod in members {
            guard let node = self.node(of: pod) else { continue }
            let preferences: NodePreferences = NodePreferences(self.snapshot.pods[pod].constraints)
            sums.stated += preferences.measures(of: [node], for: pod, &self).reduce(0) { $0 + $1.weight * $1.values[0] }
            if !self.sharesNetwork(pod, on: node) { sums.ownNetworks += 1 }
        }
        return sums
    }

    fileprivate func sharesNetwork(_ member: Int, on node: Int) -> Bool {
        self.snapshot.pods[member].usesHostNetwork
            && self.pods(on: node).contains {
                $0 != member && self.groups.topGroupByPod[$0] == self.groups.topGroupByPod[member]
                    && self.snapshot.pods[$0].usesHostNetwork
            }
    }

    package mutating func nodes(around node: Int, on axis: TopologyAxis) -> NodeBitset {
        let domains: [Int32] = self.domainNumbers(axis)
        return NodeBitset(capacity: self.nodeCount) { domains[$0] == domains[node] }
    }
}
