import PlacementSolver
package import SchedulingModel

/// The capacity of a `Trial` that no pod uses or holds, divided among gangs that do not fit as a whole.
///
/// It places members one by one and ignores their gang's topology, so a trial must confirm what is built on it.
package struct UnheldCapacity {
    private let trial: Trial
    private var cycle: PlanningCycle
    private var nodesByDomains: [[TopologyDomain]: NodeBitset] = [:]
    private var nodesByModel: [NodeState.ModelName: NodeBitset] = [:]

    package init(_ trial: Trial) {
        (self.trial, self.cycle) = (trial, trial.cycleWithoutStarts())
        // The gangs start later, and their own members may have reservations.
        self.cycle.state.moment = .eventually
    }

    /// The nodes of those waiting members of one gang that fit, the largest first.
    ///
    /// - Parameter choices: A member takes a node that is in all domains of the first choice that has one.
    /// - Parameter model: A node whose GPU model the nodes must have; nil if any will do.
    package mutating func places(
        of members: [PodKey], in choices: [[TopologyDomain]], like model: NodeState? = nil
    ) -> [PodKey: NodeName] {
        let snapshot: ClusterSnapshot = self.cycle.snapshot
        let pods: [Int] = members.compactMap(snapshot.podIndex).sorted {
            snapshot.pods[$0].cardThousandths > snapshot.pods[$1].cardThousandths
        }
        guard let first = pods.first else { return [:] }
        var sets: [NodeBitset] = choices.map { self.nodes(in: $0) }
        if let model {
            let suitable: NodeBitset = self.nodes(like: model)
            for index in sets.indices { sets[index].formIntersection(suitable) }
        }
        let holds: (own: [Int], behind: [Int]) = self.bookedPods(yieldingTo: first)
        var places: [PodKey: NodeName] = [:]
        _ = self.cycle.reservations.lending(holds.own + holds.behind, in: &self.cycle.state) { state in
            for nodes in sets {
                var refused: Set<Int> = []
                for pod in pods where state.node(of: pod) == nil && !refused.contains(state.shapeIdentity(of: pod)) {
                    guard let candidate = state.bestNode(for: pod, in: nodes) else {
                        refused.insert(state.shapeIdentity(of: pod))
                        continue
                    }
                    state.assume(pod, candidate)
                    places[snapshot.pods[pod].key] = state.node(of: pod).map { snapshot.nodes[$0].name }
                }
            }
            return []
        }
        return places
    }

    /// Gives a gang these places, instead of what it has held so far.
    package mutating func take(_ places: [PodKey: NodeName]) {
        let snapshot: ClusterSnapshot = self.cycle.snapshot
        let found: [(pod: Int, node: Int)] = places.sorted { $0.key < $1.key }.compactMap { key, name in
            snapshot.podIndex(of: key).flatMap { pod in snapshot.nodeIndex(of: name).map { (pod, $0) } }
        }
        guard let first = found.first?.pod, case let holds = self.bookedPods(yieldingTo: first) else { return }
        self.cycle.reservations.cancel(holds.own, in: &self.cycle.state)
        self.cycle.holds.all.removeAll { holds.own.contains($0.pods[0]) }
        _ = self.cycle.reservations.lending(holds.behind, in: &self.cycle.state) { state in
            for (pod, node) in found {
                if let candidate = state.fit(pod, on: node) { state.assume(pod, candidate) }
            }
            return found.map(\.pod)
        }
    }

    /// The pods that are booked for the member's own gang, and for work that comes after it.
    private func bookedPods(yieldingTo member: Int) -> (own: [Int], behind: [Int]) {
        let pods: [PodState] = self.cycle.snapshot.pods
        let gang: StandIn.Workload = self.cycle.workload(of: member)
        let turn: Int = self.trial.turn(of: pods[member].key)
        var booked: (own: [Int], behind: [Int]) = ([], [])
        for hold in self.cycle.holds.all {
            if hold.standIn?.workload ?? self.cycle.workload(of: hold.pods[0]) == gang {
                booked.own += hold.pods
            } else if hold.unit.priority < pods[member].priority
                || turn > 0 && self.trial.turn(of: pods[hold.pods[0]].key) > turn
            {
                booked.behind += hold.pods
            }
        }
        return booked
    }

    private mutating func nodes(like model: NodeState) -> NodeBitset {
        if let known = self.nodesByModel[model.modelName] { return known }
        let all: [NodeState] = self.cycle.snapshot.nodes
        var differs: [NodeState.ModelName: Bool] = [:]
        var nodes: NodeBitset = NodeBitset(capacity: all.count)
        for (index, node) in all.enumerated() {
            let name: NodeState.ModelName = node.modelName
            if differs[name] == nil { differs[name] = node.hasOtherModel(than: model) }
            if differs[name] == false { nodes.insert(index) }
        }
        self.nodesByModel[model.modelName] = nodes
        return nodes
    }

    private mutating func nodes(in domains: [TopologyDomain]) -> NodeBitset {
        if let known = self.nodesByDomains[domains] { return known }
        let all: [NodeState] = self.cycle.snapshot.nodes
        let nodes: NodeBitset = NodeBitset(capacity: all.count) { node in
            domains.allSatisfy { all[node].domain(on: $0.axis) == $0 }
        }
        self.nodesByDomains[domains] = nodes
        return nodes
    }
}

extension NodeState {
    /// All that `hasOtherModel` reads.
    fileprivate struct ModelName: Hashable {
        let product: String?
        let instanceType: String?
    }

    fileprivate var modelName: ModelName {
        ModelName(product: self.gpuProduct, instanceType: self.labels["node.kubernetes.io/instance-type"])
    }
}
