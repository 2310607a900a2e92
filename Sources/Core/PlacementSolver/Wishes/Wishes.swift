import SchedulingModel

/// The wishes of one pod or gang, as sets of nodes. The caller decides whether the work can have each set.
package struct Wishes {
    /// The pod, or the member whose shape has most of the gang's devices.
    let lead: Int
    let shape: Int
    /// The members that look for nodes together. Empty for one pod.
    let gang: [Int]
    /// The nodes of a placement that is known to be possible. Empty if there is none.
    let present: [Int]
    /// Whether one pod looks for free capacity. Nodes on which it does not fit can then be left out early.
    let takesFreeNode: Bool

    /// The wishes of a pod that looks for a free node.
    init(of pod: Int, shape: Int, present: [Int] = []) {
        (self.lead, self.shape, self.gang, self.present, self.takesFreeNode) = (pod, shape, [], present, true)
    }

    /// The wishes of a pod that preempts.
    package init(ofPreemptor pod: Int, present: [Int], _ state: inout SolverState) {
        (self.lead, self.shape) = (pod, state.shape(of: pod))
        (self.gang, self.present, self.takesFreeNode) = ([], present, false)
    }

    /// The wishes of members that look for nodes together.
    ///
    /// - Precondition: There is a member.
    package init(ofGang pods: [Int], present: [Int], _ state: inout SolverState) {
        let shapes: [Int] = pods.map { state.shape(of: $0) }
        var devices: [Int: Int] = [:]
        for (pod, shape) in zip(pods, shapes) { devices[shape, default: 0] += state.snapshot.pods[pod].deviceCount }
        let lead: Int = pods.indices.max { devices[shapes[$0], default: 0] < devices[shapes[$1], default: 0] } ?? 0
        (self.lead, self.shape) = (pods[lead], shapes[lead])
        (self.gang, self.present, self.takesFreeNode) = (pods, present, false)
    }

    /// A set of nodes that the work would rather use.
    package struct Offer {
        package let wish: Wish
        /// All nodes that meet the wish this well.
        let choice: NodeBitset
        /// Those of them that the earlier wishes have left.
        package let nodes: NodeBitset
    }

    private static let order: [Wish] = Wish.allCases

    /// Narrows the nodes wish by wish. Of each wish's choices, the first that `takes` accepts holds.
    ///
    /// - Parameter wishes: In their order; nil for all.
    package func narrow(
        _ nodes: inout NodeBitset, by wishes: [Wish]? = nil, _ state: inout SolverState,
        takes: (Offer, inout SolverState) -> Bool
    ) {
        for wish in wishes ?? Self.order {
            for choice in self.choices(for: wish, among: nodes, &state) {
                var narrower: NodeBitset = nodes
                narrower.formIntersection(self.withNodesOfOthers(choice, for: wish, &state))
                if narrower == nodes { break }
                guard !narrower.isEmpty, !(wish.yieldsEmptyNodes && self.takesWantedNode(in: narrower, state)),
                    takes(Offer(wish: wish, choice: choice, nodes: narrower), &state)
                else {
                    continue
                }
                nodes = narrower
                break
            }
        }
    }

    private func takesWantedNode(in nodes: NodeBitset, _ state: SolverState) -> Bool {
        guard !state.spared.larger.isEmpty else { return false }
        var allowed: NodeBitset = nodes
        allowed.formIntersection(state.classes.shapes[self.shape].allowedNodes)
        guard let node = NodeSearch(pod: self.lead, shape: self.shape).fullestNode(in: allowed, state)?.node else {
            return false
        }
        return state.isEmpty(node) && state.isWanted(node, byMoreThan: state.snapshot.pods[self.lead].deviceCount)
    }

    /// Adds the nodes of a gang's running members, and those that only members without this wish can use.
    private func withNodesOfOthers(_ choice: NodeBitset, for wish: Wish, _ state: inout SolverState) -> NodeBitset {
        guard !self.gang.isEmpty else { return choice }
        var nodes: NodeBitset = choice
        for member in state.groups.pods(below: state.groups.topGroupByPod[self.lead])
        where state.snapshot.pods[member].node != nil {
            if let node = state.node(of: member) { nodes.insert(node) }
        }
        guard wish != .lasting else { return nodes }
        let concernsAll: Bool = wish == .healthy || wish == .settled || wish == .suitedRisk
        let pods: [Int] = concernsAll ? self.gang.filter { state.snapshot.pods[$0].usesDevices } : [self.lead]
        var others: NodeBitset = state.everyNode
        for shape in Set(pods.map { state.shape(of: $0) }) { others.subtract(state.classes.shapes[shape].allowedNodes) }
        nodes.formUnion(others)
        return nodes
    }

    /// The sets of nodes that meet the wish, best first. Empty if the work does not have the wish.
    private func choices(for wish: Wish, among nodes: NodeBitset, _ state: inout SolverState) -> [NodeBitset] {
        // Its claims' alternatives say where the pod wants to run. `NodeSearch` follows them.
        if wish > .ownNetwork, self.takesFreeNode, state.classes.rules[self.shape].claimsDevices,
            state.classes.shapes[self.shape].claims.tellNodesApart
        {
            return []
        }
        switch wish {
        case .lasting: return self.lastingNodes(state)
        case .healthy, .settled, .suitedRisk: return self.nodes(byRiskFor: wish, state)
        case .stated: return self.statedNodes(among: nodes, &state)
        case .emptyNodes: return self.emptiestNodes(among: nodes, &state)
        case .cardKind: return self.nodesWithKindOfCard(state)
        case .oneModel: return self.nodesOfOneModel(&state)
        case .roomForSiblings: return self.roomiestDomains(among: nodes, state)
        case .ownNetwork: return self.nodesWithoutSibling(&state)
        case .secondMachine: return self.secondMachines(&state)
        case .unneeded: return self.unneededNodes(among: nodes, state)
        case .warm: return self.warmNodes(among: nodes, &state)
        }
    }

    private func lastingNodes(_ state: SolverState) -> [NodeBitset] {
        func nodes(for pods: some Collection<Int>) -> [NodeBitset] {
            state.lastingNodes(for: pods).map { [$0] + state.longerLastingNodes(for: pods, than: $0) } ?? []
        }
        return self.gang.isEmpty ? nodes(for: CollectionOfOne(self.lead)) : nodes(for: self.gang)
    }

    private func nodes(byRiskFor wish: Wish, _ state: SolverState) -> [NodeBitset] {
        guard !state.cluster.riskTiers.isEmpty, state.snapshot.pods[self.lead].usesDevices else { return [] }
        let members: [Int] = self.gang.isEmpty ? [] : state.groups.pods(below: state.groups.topGroupByPod[self.lead])
        let deviceCount: Int = members.reduce(0) { $0 + state.snapshot.pods[$1].deviceCount }
        return state.cluster.riskTiers.choices(for: wish, gangDeviceCount: deviceCount)
    }
}
