import PlacementSolver
import SchedulingModel

/// The changes of a cluster that can make a refused workload fit. They are the planner's queueing hints: a workload is
/// tried again only if a quick count says that it may fit now.
struct CapacityGain: Sendable {
    /// Nodes that were added or changed, or on which a pod has left, begun to terminate, or got its shared card.
    private(set) var nodes: Set<NodeName> = []
    /// Whether a change on one node may have opened others, as when a pod with anti-affinity leaves.
    private(set) var isEverywhere = false
    private var hasBindings = false

    var isEmpty: Bool { self.nodes.isEmpty && !self.isEverywhere && !self.hasBindings }

    mutating func note(_ node: NodeName) { self.nodes.insert(node) }

    mutating func noteEverywhere() { self.isEverywhere = true }

    /// Notes the change of a pod. `old` is nil for a new pod, `new` for a removed one.
    mutating func note(from old: PodState?, to new: PodState?) {
        if new?.node != nil, new?.node != old?.node { self.hasBindings = true }
        guard let old, let node = old.node else { return }
        if let new, new.node == node, new.requests == old.requests, new.isTerminating == old.isTerminating,
            new.labels == old.labels, new.group == old.group, new.deviceRequests == old.deviceRequests,
            new.knownDevices == old.knownDevices, new.claimedDevices == old.claimedDevices
        {
            return
        }
        self.note(node)
        if old.keepsOthersAway { self.noteEverywhere() }
    }

    /// Notes a pod's start on a node whose device plugin or NUMA policy picks the devices. Later pods can no longer
    /// start before it, so more of them may fit. See `SlotBudget` and `NUMALayout`.
    mutating func noteStart(from old: PodState, to new: PodState, in state: SolverState) {
        guard old.runTime.startSeconds == nil, new.runTime.startSeconds != nil, let name = new.node,
            let node = state.snapshot.nodeIndex(of: name)
        else { return }
        let isShared = new.deviceRequests.contains { $0.kind != .whole } && state.hasPluginChoice(on: node)
        if isShared || state.snapshot.nodes[node].numa != nil { self.note(name) }
    }

    /// The forms that may fit because of these changes.
    ///
    /// - Complexity: O(*f* · *g* + *r* · *n*), *f* forms, *g* changed nodes, *r* distinct requests, *n* nodes.
    func helped(
        among forms: some Sequence<WorkloadForm>, in snapshot: ClusterSnapshot, _ free: FreeAmounts
    ) -> [WorkloadForm] {
        let (nodes, states): ([Int], [NodeState]) = (
            snapshot.nodeIndexes(of: Array(self.nodes)).compactMap(\.self), snapshot.nodes
        )
        return forms.filter { form in
            let isAffected =
                switch form.dependence {
                case .anyPod: true
                case .anyNode: !self.nodes.isEmpty
                case .ownNodes:
                    nodes.contains { node in
                        free.podCount(form.leastRequests, on: node) > 0
                            && Self.allows(form, on: states[node])
                    }
                }
            return (isAffected || self.isEverywhere) && free.workloadCount(form) > 0
        }
    }

    private static func allows(_ form: WorkloadForm, on node: NodeState) -> Bool {
        guard let constraints = form.constraints?.value else { return true }
        return constraints.selects(node) && constraints.untoleratedTaint(of: node) == nil
    }
}

/// The amounts that are free on each node, or will be when the terminating pods are gone.
///
/// It is a class so that closures do not copy its state. Drop it before that state changes.
final class FreeAmounts {
    private let state: SolverState
    private let terminatingByNode: [Int?: [Int]]
    private var byResource: [ResourceName: [Int64]] = [:]
    private var podCounts: [ResourceAmounts: Int] = [:]

    init(_ state: SolverState) {
        self.state = state
        self.terminatingByNode = Dictionary(grouping: state.terminatingPods()) { state.node(of: $0) }
    }

    /// An upper bound on the number of workloads of the form that fit in the cluster.
    func workloadCount(_ form: WorkloadForm) -> Int { self.podCount(form.leastRequests) / form.leastPodCount }

    /// An upper bound on the number of pods with these requests that fit on the node.
    func podCount(_ requests: ResourceAmounts, on node: Int) -> Int {
        requests.entries.reduce(Int(Int32.max)) {
            min($0, Self.count($1.amount, in: self.amount(of: $1.name, on: node)))
        }
    }

    /// An upper bound on the number of pods with these requests that fit in the cluster.
    func podCount(_ requests: ResourceAmounts) -> Int {
        if let known = self.podCounts[requests] { return known }
        var counts = [Int](repeating: Int(Int32.max), count: self.state.nodeCount)
        for entry in requests.entries {
            let amounts = self.amounts(of: entry.name)
            for node in counts.indices { counts[node] = min(counts[node], Self.count(entry.amount, in: amounts[node])) }
        }
        let count = counts.reduce(0, +)
        self.podCounts[requests] = count
        return count
    }

    private static func count(_ request: Int64, in free: Int64) -> Int {
        request > 0 ? Int(clamping: max(0, free) / request) : .max
    }

    private func amount(of resource: ResourceName, on node: Int) -> Int64 {
        self.terminatingByNode[node, default: []].reduce(self.state.freeAmount(of: resource, on: node)) {
            $0.addingSaturated(resource == .pods ? 1 : self.state.snapshot.pods[$1].requests[resource])
        }
    }

    private func amounts(of resource: ResourceName) -> [Int64] {
        if let known = self.byResource[resource] { return known }
        var amounts = self.state.freeAmounts(of: resource)
        for case let node? in self.terminatingByNode.keys { amounts[node] = self.amount(of: resource, on: node) }
        self.byResource[resource] = amounts
        return amounts
    }
}
