import SchedulingModel

/// The amounts that some pods leave free on a node. A request that a resource claim replaces there does not count.
struct FreeCapacity {
    private let node: NodeState
    private var amounts: ResourceAmounts

    init(on node: NodeState, beside pods: [ObservedPod]) {
        (self.node, self.amounts) = (node, node.allocatable)
        for pod in pods { self.amounts.subtract(pod.state.requests) }
    }

    /// Whether a further pod fits.
    func fits(_ pod: PodState) -> Bool { self.requests(of: pod).allSatisfy { $0.amount <= self.amounts[$0.name] } }

    /// Whether one of the counted pods has all that it requests.
    func covers(_ pod: PodState) -> Bool { self.requests(of: pod).allSatisfy { self.amounts[$0.name] >= 0 } }

    /// Adds the pod if it fits. Ignores resources that the node lacks altogether, because a new node gets its devices later.
    mutating func addIfExpectedToFit(_ pod: PodState) -> Bool {
        let offered: [ResourceAmounts.Entry] = self.requests(of: pod).filter { self.node.allocatable[$0.name] > 0 }
        guard offered.allSatisfy({ $0.amount <= self.amounts[$0.name] }) else { return false }
        self.amounts.subtract(pod.requests)
        return true
    }

    private func requests(of pod: PodState) -> [ResourceAmounts.Entry] {
        pod.requests.entries.filter { !pod.isReplaced($0.name, on: self.node) }
    }
}
