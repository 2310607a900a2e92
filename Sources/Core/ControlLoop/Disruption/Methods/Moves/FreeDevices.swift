import SchedulingModel

/// Counts free devices. In a busy cluster this rules out most nodes for consolidation without a plan.
struct FreeDevices {
    /// What the pods on each node request of the resources that its device plugins offer.
    private var used: [NodeName: ResourceAmounts] = [:]
    private var free: [NodeName: ResourceAmounts] = [:]
    private var total = ResourceAmounts()
    /// The largest request of one pod on each node. Left out if gang members of another size would move too,
    /// because that frees capacity on other nodes.
    private var largest: [NodeName: ResourceAmounts] = [:]
    /// The two largest amounts that are free on one node, the larger first.
    private var widest: [ResourceName: (first: Int64, second: Int64)] = [:]

    /// - Parameter closed: Nodes that get no further pods.
    init(_ snapshot: ClusterSnapshot, besides closed: Set<NodeName>) {
        // A DRA driver can serve requests that a node does not list.
        guard snapshot.nodes.allSatisfy({ $0.claimableDevices == nil }) else { return }
        let staying = snapshot.pods.filter { $0.node != nil && !$0.isDaemonOrStaticPod && !$0.deviceRequests.isEmpty }
        let pods = Dictionary(grouping: staying, by: \.node)
        let membersByNode: [NodeName: Set<ResourceAmounts>] = Self.requestsOfGangs(in: snapshot)
        for node in snapshot.nodes {
            let members: Set<ResourceAmounts> = membersByNode[node.name] ?? []
            var (used, free, largest) = (ResourceAmounts(), ResourceAmounts(), ResourceAmounts())
            for resource in node.devicePools.map(\.resource) {
                // Pods that share a device by a fraction may request more than the node lists.
                let whole = (pods[node.name] ?? []).filter { $0.deviceRequests.allSatisfy { $0.kind == .whole } }
                used[resource] = whole.reduce(0) { $0.addingSaturated($1.requests[resource]) }
                if !closed.contains(node.name) { free[resource] = max(0, node.allocatable[resource] - used[resource]) }
                let most: Int64 = whole.map { $0.requests[resource] }.max() ?? 0
                if members.allSatisfy({ $0[resource] == most || $0[resource] == 0 }) { largest[resource] = most }
                let (first, second): (Int64, Int64) = self.widest[resource] ?? (0, 0)
                self.widest[resource] = (max(first, free[resource]), max(second, min(first, free[resource])))
            }
            (self.used[node.name], self.free[node.name], self.largest[node.name]) = (used, free, largest)
            self.total.add(free)
        }
    }

    /// For each node, the requests of all running members of the gangs on it.
    private static func requestsOfGangs(in snapshot: ClusterSnapshot) -> [NodeName: Set<ResourceAmounts>] {
        let hierarchy: GroupHierarchy = GroupHierarchy(snapshot.groups)
        let running: [PodState] = snapshot.pods.filter { $0.node != nil && $0.group != nil }
        var byNode: [NodeName: Set<ResourceAmounts>] = [:]
        for members in Dictionary(grouping: running, by: { hierarchy.gang(of: $0) }).values {
            let requests: Set<ResourceAmounts> = Set(members.map(\.requests))
            for node in members.compactMap(\.node) { byNode[node, default: []].formUnion(requests) }
        }
        return byNode
    }

    /// False if the other nodes have too few free devices for the node's pods, or none has enough for the largest.
    func mayTakePods(of node: NodeName) -> Bool {
        (self.used[node]?.entries ?? []).allSatisfy {
            let own: Int64 = self.free[node]?[$0.name] ?? 0
            let (first, second): (Int64, Int64) = self.widest[$0.name] ?? (0, 0)
            return $0.amount <= self.total[$0.name] - own
                && self.largest[node]?[$0.name] ?? 0 <= (own == first ? second : first)
        }
    }
}
