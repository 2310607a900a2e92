public import SchedulingModel

/// Orders the members of a placed gang so that neighbours in its ring are close to each other in the topology. The ring
/// is the members in rank order; the last member is a neighbour of the first.
enum RingOrder {
    /// Reassigns interchangeable members among their nodes, so that the ranks follow the order of the topology tree.
    ///
    /// The nodes and devices in use, and the order of the decisions, stay the same. Only the assignment of pods to them
    /// changes.
    ///
    /// - Parameter decided: Pods assumed for one group, in the order of the decisions.
    /// - Returns: The pods that now use the same sequence of placements.
    static func straighten(_ decided: [Int], _ state: inout SolverState) -> [Int] {
        if Self.isStraight(decided, &state) { return decided }
        var positionsByRun: [Int: [Int]] = [:]
        for (position, pod) in decided.enumerated() {
            let shape = state.shape(of: pod)
            positionsByRun[state.groups.leafByPod[pod] * state.classes.shapes.count + shape, default: []].append(
                position)
        }
        let nodes = decided.map { Int(state.occupancy.places.nodeByPod[$0]) }
        var pods = decided
        for positions in positionsByRun.values {
            let alongTree = positions.sorted { lhs, rhs in
                (state.cluster.treePosition[nodes[lhs]], lhs) < (state.cluster.treePosition[nodes[rhs]], rhs)
            }
            let ring = positions.map { decided[$0] }.sorted { state.snapshot.precedesInRing($0, $1) }
            let order = Self.walk(ring, among: alongTree, nodes, &state) ?? alongTree
            for (position, pod) in zip(order, ring) { pods[position] = pod }
        }
        guard pods != decided else { return decided }
        let before = Self.hops(decided, &state)
        let start = state.checkpoint
        let places = decided.compactMap { state.candidate(of: $0) }
        for pod in decided { state.release(pod) }
        for (pod, place) in zip(pods, places) { state.assume(pod, place) }
        if Self.hops(decided, &state) <= before { return pods }
        // If members differ, their previous order may have fewer hops than the tree order.
        state.rollback(to: start)
        return decided
    }

    /// Whether the pods are whole leaf groups in ring order, and the nodes of each group follow the tree.
    private static func isStraight(_ pods: [Int], _ state: inout SolverState) -> Bool {
        var rest: ArraySlice<Int> = pods[...]
        while let first = rest.first {
            var previous: Int = -1
            let shape: Int = state.shape(of: first)
            for member in state.groups.membersByGroup[state.groups.leafByPod[first]] {
                guard rest.popFirst() == member, state.shape(of: member) == shape, let node = state.node(of: member),
                    case let position = Int(state.cluster.treePosition[node]), position >= previous
                else { return false }
                previous = position
            }
        }
        return true
    }

    /// The number of hops on all levels in the rings of these pods' leaf groups.
    private static func hops(_ pods: [Int], _ state: inout SolverState) -> Int {
        Set(pods.map { state.groups.leafByPod[$0] }).reduce(0) { sum, leaf in
            let ring = state.groups.membersByGroup[leaf].filter { state.occupancy.places.nodeByPod[$0] >= 0 }
            return state.snapshot.topology.levels.indices.reduce(sum) {
                $0 + state.crossDomainHops(ring: ring, on: .level($1))
            }
        }
    }

    /// Assigns placements if other members of the leaf group already have nodes. The ring is followed from one of these
    /// members. Each rank gets a placement on its predecessor's node, else in that node's narrowest domain, else the
    /// next one in tree order.
    ///
    /// - Parameters:
    ///   - run: Interchangeable members of one leaf group, in ring order.
    ///   - places: Positions in `nodes`, in tree order.
    /// - Returns: One placement per member of the run. Nil if no other member has a node, or no level is configured.
    private static func walk(_ run: [Int], among places: [Int], _ nodes: [Int], _ state: inout SolverState) -> [Int]? {
        guard let narrowest = state.snapshot.topology.levels.indices.last, let member = run.first else { return nil }
        let isInRun = Set(run)
        let ring = state.groups.membersByGroup[state.groups.leafByPod[member]].filter {
            state.occupancy.places.nodeByPod[$0] >= 0
        }
        guard let start = ring.firstIndex(where: { !isInRun.contains($0) }) else { return nil }
        let domains = state.axisDomains(.level(narrowest)).domainByNode
        var left = places
        var placeByPod: [Int: Int] = [:]
        var previous = Int(state.occupancy.places.nodeByPod[ring[start]])
        for step in 1..<ring.count {
            let pod = ring[(start + step) % ring.count]
            guard isInRun.contains(pod) else {
                previous = Int(state.occupancy.places.nodeByPod[pod])
                continue
            }
            let near =
                left.firstIndex { nodes[$0] == previous }
                ?? left.firstIndex { domains[nodes[$0]] == domains[previous] } ?? left.startIndex
            let place = left.remove(at: near)
            placeByPod[pod] = place
            previous = nodes[place]
        }
        return run.compactMap { placeByPod[$0] }
    }
}

extension SolverState {
    /// The number of ring neighbours whose nodes are in different domains of an axis. The last and first member are
    /// neighbours.
    public mutating func crossDomainHops(ring: [Int], on axis: TopologyAxis) -> Int {
        let nodes = ring.compactMap { self.node(of: $0) }
        guard nodes.count > 1 else { return 0 }
        let domains = self.axisDomains(axis).domainByNode
        return nodes.indices.count { index in
            domains[nodes[index]] != domains[nodes[(index + 1) % nodes.count]]
        }
    }
}
