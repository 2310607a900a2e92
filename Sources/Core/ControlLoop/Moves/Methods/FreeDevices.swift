import CapacityPlanner
import SchedulingModel

/// Counts free devices. In a busy cluster this rules out most nodes for consolidation without a plan.
struct FreeDevices {
    /// What the pods on each node request of the resources that its device plugins offer.
    private var used: [NodeName: ResourceAmounts] = [:]
    private var free: [NodeName: ResourceAmounts] = [:]
    private var total = ResourceAmounts()

    /// - Parameter closed: Nodes that get no further pods.
    init(_ snapshot: ClusterSnapshot, besides closed: Set<NodeName>) {
        // A DRA driver can serve requests that a node does not list.
        guard snapshot.nodes.allSatisfy({ $0.claimableDevices == nil }) else { return }
        let staying = snapshot.pods.filter { $0.node != nil && !$0.isDaemonOrStaticPod && !$0.deviceRequests.isEmpty }
        let pods = Dictionary(grouping: staying, by: \.node)
        for node in snapshot.nodes {
            var (used, free) = (ResourceAmounts(), ResourceAmounts())
            for resource in node.devicePools.map(\.resource) {
                // Pods that share a device by a fraction may request more than the node lists.
                let whole = (pods[node.name] ?? []).filter { $0.deviceRequests.allSatisfy { $0.kind == .whole } }
                used[resource] = whole.reduce(0) { $0.addingSaturated($1.requests[resource]) }
                if !closed.contains(node.name) { free[resource] = max(0, node.allocatable[resource] - used[resource]) }
            }
            (self.used[node.name], self.free[node.name]) = (used, free)
            self.total.add(free)
        }
    }

    /// False if the other nodes have too few free devices for the node's pods.
    func mayTakePods(of node: ConsolidationPlanner.OwnedNode) -> Bool {
        (self.used[node.name]?.entries ?? []).allSatisfy {
            $0.amount <= self.total[$0.name] - (self.free[node.name]?[$0.name] ?? 0)
        }
    }
}
