import SchedulingModel

/// A lower bound for the expected cost of nodes for given pods, independent of how the nodes are chosen.
///
/// Running pods, and pods that the plan places on existing nodes, stay where they are. All other constraints are
/// relaxed: gangs may be split over offerings, zones and launches, may share nodes with any pod, and may use all free
/// capacity of existing nodes.
struct PurchaseBound {
    private let snapshot: ClusterSnapshot
    private let unused: UnusedCapacity
    private let offerings: [NodeOffering]
    /// The lowest cost of one node of each offering.
    private let costs: [Double]

    init(
        _ snapshot: ClusterSnapshot, leaving plan: Plan, available: AvailableOfferings, interruptions: InterruptionModel
    ) {
        self.snapshot = snapshot
        self.unused = UnusedCapacity(snapshot, with: plan)
        self.offerings = available.offerings
        // Price each node as if an interruption affected only that node. A gang's nodes have a higher expected cost, so
        // this is a lower bound.
        self.costs = available.offerings.map { interruptions.expectedCostPerHour($0, count: 1, together: false) }
    }

    /// Members of a gang that cannot fit into the free capacity, however the pods are arranged.
    func mustBeBoughtFor(_ members: [Int]) -> [Int] {
        DemandShape.shapes(of: members, in: self.snapshot).flatMap { shape in
            shape.pods.dropFirst(self.unused.most(shape.pod, atMost: shape.pods.count))
        }.sorted()
    }

    /// A lower bound for the cost of nodes for these pods: the exact cost for the most expensive group of equal pods,
    /// by a knapsack over the offerings.
    ///
    /// - Complexity: O(*n* · *o*), *n* pods, *o* offerings.
    func ofEquals(among pods: [Int]) -> Double {
        DemandShape.shapes(of: pods, in: self.snapshot).map(self.ofShape).max() ?? 0
    }

    private func ofShape(_ shape: DemandShape) -> Double {
        let problem = CoverProblem(
            shapes: [shape], offerings: self.offerings, costs: self.costs,
            pools: (self.offerings.map { _ in 0 }, [.max]))
        let useful = self.offerings.indices.filter { problem.mostAlone(0, on: $0) > 0 }
        guard !useful.isEmpty else { return 0 }
        var least = [0.0]
        for count in 1...shape.pods.count {
            let cost = useful.map { offering in
                self.costs[offering] + least[max(0, count - problem.mostAlone(0, on: offering))]
            }.min()
            least.append(cost ?? 0)
        }
        return least[shape.pods.count]
    }
}

/// The free resources of the nodes after the plan has been carried out.
private struct UnusedCapacity {
    private let nodes: [NodeState]
    private var free: [ResourceAmounts]

    init(_ snapshot: ClusterSnapshot, with plan: Plan) {
        self.nodes = snapshot.nodes
        self.free = snapshot.nodes.map(\.allocatable)
        let planned = Dictionary(plan.assignments.map { ($0.pod, $0.node) }) { $1 }
        for pod in snapshot.pods {
            guard let name = pod.node ?? planned[pod.key], let node = snapshot.nodeIndex(of: name) else { continue }
            self.free[node].subtract(pod.requests)
        }
    }

    /// An upper bound for the number of these pods that fit. Each node is checked alone, and its devices are counted
    /// together.
    func most(_ pod: PodState, atMost limit: Int) -> Int {
        var count = 0
        for (node, free) in zip(self.nodes, self.free) where count < limit {
            guard pod.constraints.selects(node), pod.constraints.untoleratedTaint(of: node) == nil,
                DeviceTake.of(pod, on: node) != nil
            else { continue }
            let room = pod.requests.entries.map { max(0, free[$0.name] / $0.amount) }.min() ?? Int64(limit)
            count += Int(min(Int64(limit), room))
        }
        return min(count, limit)
    }
}
