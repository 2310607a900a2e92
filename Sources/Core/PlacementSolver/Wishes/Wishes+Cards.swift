import SchedulingModel

/// The nodes for the wishes about cards and images.
extension Wishes {
    func nodesWithKindOfCard(_ state: SolverState) -> [NodeBitset] {
        guard state.classes.rules[self.shape].mayShareDevices, case let shape = state.classes.shapes[self.shape],
            !shape.sharedNodes.isEmpty
        else { return [] }
        guard shape.deviceRequests.contains(where: \.prefersWholeDevices) else {
            // To save whole cards is not worth a gang's closeness.
            return self.gang.isEmpty ? [shape.sharedNodes] : []
        }
        var whole: NodeBitset = shape.allowedNodes
        whole.subtract(shape.sharedNodes)
        return [whole]
    }

    /// The model that the present placement uses most comes first.
    func nodesOfOneModel(_ state: inout SolverState) -> [NodeBitset] {
        guard !self.present.isEmpty, state.groups.topGroupByPod[self.lead] >= 0,
            state.snapshot.pods[self.lead].usesDevices,
            case let models = state.cluster.nodeSets.models(state.snapshot.nodes), models.count > 1
        else { return [] }
        let usable: [NodeBitset] = models.filter { !$0.isDisjoint(with: state.classes.shapes[self.shape].allowedNodes) }
        let running: [Int] = state.groups.pods(below: state.groups.topGroupByPod[self.lead])
            .filter { state.snapshot.pods[$0].node != nil && state.snapshot.pods[$0].usesDevices }
            .compactMap(state.node)
        let ranks: [(Int, Int, Int)] = usable.enumerated().map { position, model in
            (-running.count(where: model.contains), -self.present.count(where: model.contains), position)
        }
        return ranks.sorted(by: <).map { usable[$0.2] }
    }

    /// A pull that is shorter than this only breaks ties between equally full nodes.
    private static let briefPullSeconds: Int64 = 60

    /// The nodes that have the image, if the pull that they save is worth the worse packing.
    ///
    /// Both cost the pod's GPUs some time. To open an empty node costs a restart, because that is the price of emptying it.
    func warmNodes(among nodes: NodeBitset, _ state: inout SolverState) -> [NodeBitset] {
        guard let image = state.snapshot.pods[self.lead].image,
            var warm = state.cluster.nodeSets.holders(of: image, state.snapshot.nodes)
        else { return [] }
        // A service's oldest replica may have such a node. The others would keep it for ever.
        if state.snapshot.pods[self.lead].replica != nil {
            warm.nodes.subtract(state.cluster.nodeSets.boughtOnDemand(state.snapshot.nodes))
        }
        warm.nodes.formIntersection(nodes)
        guard self.takesFreeNode, warm.pullSeconds <= state.restartSeconds else { return [warm.nodes] }
        let search: NodeSearch = NodeSearch(pod: self.lead, shape: self.shape)
        guard warm.nodes != nodes, let own = search.fullestNode(in: warm.nodes, state)?.node,
            let fullest = search.fullestNode(in: nodes, state)?.node
        else { return [] }
        let isWorthIt: Bool =
            warm.pullSeconds < Self.briefPullSeconds
            ? state.bystanderUnits(node: own) <= state.bystanderUnits(node: fullest)
            : !state.isEmpty(own) || state.isEmpty(fullest)
        return isWorthIt ? [warm.nodes] : []
    }
}
