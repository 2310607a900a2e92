import PlacementSolver
import SchedulingModel

/// Narrows down a gang's victims node by node, when they are too many to try the whole gang without each of them.
struct GangVictims {
    let victims: VictimUnits
    /// The gang's pending members.
    let members: [Int]

    /// The units in the order of their nodes, beginning with the suitable node that is cheapest to empty. Within a node,
    /// the cheapest is first.
    func byNode(_ units: [VictimUnit], _ state: inout SolverState) -> [VictimUnit] {
        let withDevices = self.members.filter { state.snapshot.pods[$0].usesDevices }
        var (suitable, shapes) = (NodeBitset(capacity: state.nodeCount), Set<Int>())
        for pod in withDevices.isEmpty ? self.members : withDevices
        where shapes.insert(state.shapeIdentity(of: pod)).inserted {
            suitable.formUnion(state.suitableNodes(of: pod))
        }
        let nodes = Self.grouped(units, state).map { node, units in
            let inTheWay = units.filter { withDevices.isEmpty || $0.cost.accelerators > 0 }
            return (order: (suitable.contains(node) ? 0 : 1, self.costPerNode(inTheWay), node), units: units)
        }
        return nodes.sorted { $0.order < $1.order }.flatMap { self.victims.sorted($0.units) }.distinct
    }

    /// A victim gang frees capacity on several nodes, which share its count of pods.
    private func costPerNode(_ units: [VictimUnit]) -> DisruptionCost {
        units.reduce(into: DisruptionCost()) { sum, unit in
            var cost = unit.cost
            let nodeCount = max(1, min(unit.pods.count, self.members.count))
            cost.evictedPods /= nodeCount
            cost.endedPods = (cost.endedPods + nodeCount - 1) / nodeCount
            cost.price /= Int64(nodeCount)
            sum.add(cost)
        }
    }

    /// The units that must be evicted for the members to fit on these nodes, cheapest first. A unit that is in the way from
    /// another node, as by anti-affinity, may be missing.
    func inTheWay(
        of places: [(pod: Int, node: Int)], among units: [VictimUnit], _ state: inout SolverState
    ) -> [VictimUnit] {
        let start = state.checkpoint
        defer { state.rollback(to: start) }
        let (unitsByNode, placesByNode) = (Self.grouped(units, state), Dictionary(grouping: places, by: \.node))
        let near: Set<Int> = Set(placesByNode.keys.flatMap { unitsByNode[$0, default: []].map { $0.pods[0] } })
        self.victims.release(units.filter { !near.contains($0.pods[0]) }, in: &state)
        var (needed, done) = ([VictimUnit](), Set<Int>())
        for (_, node) in places where done.insert(node).inserted {
            let members = placesByNode[node, default: []].map(\.pod)
            var own = self.victims.sorted(unitsByNode[node, default: []].filter { state.node(of: $0.pods[0]) != nil })
            for index in own.indices.reversed() {
                let (spared, before) = (own.remove(at: index), state.checkpoint)
                if !self.place(members, on: node, evicting: own, &state) { own.insert(spared, at: index) }
                state.rollback(to: before)
            }
            // Later members may need these beside them.
            _ = self.place(members, on: node, evicting: own, &state)
            needed += own
        }
        return self.victims.sorted(needed)
    }

    private func place(_ members: [Int], on node: Int, evicting units: [VictimUnit], _ state: inout SolverState) -> Bool
    {
        self.victims.release(units, in: &state)
        for pod in members {
            guard let candidate = state.fit(pod, on: node) else { return false }
            state.assume(pod, candidate)
        }
        return true
    }

    private static func grouped(_ units: [VictimUnit], _ state: SolverState) -> [Int: [VictimUnit]] {
        var unitsByNode: [Int: [VictimUnit]] = [:]
        for unit in units {
            for pod in unit.pods {
                guard let node = state.node(of: pod), unitsByNode[node]?.last?.pods[0] != unit.pods[0] else { continue }
                unitsByNode[node, default: []].append(unit)
            }
        }
        return unitsByNode
    }
}
