import PlacementSolver
import SchedulingModel

extension FixSearch {
    /// The cluster in this search's current state, with empty nodes like `pattern` added.
    ///
    /// Pods that the plan placed keep their nodes and devices. A new node has the pattern's labels, except for the
    /// hostname, so it joins the same domains. Groups keep their indexes.
    func snapshot(adding count: Int, like pattern: Int) -> ClusterSnapshot {
        let known = Set(self.snapshot.nodes.map(\.name))
        var added: [NodeState] = []
        var number = 0
        while added.count < count {
            number += 1
            let node = self.newNode(number: number, like: pattern)
            if !known.contains(node.name) { added.append(node) }
        }
        return self.snapshot(nodes: self.snapshot.nodes + added, changing: []) { _ in }
    }

    /// A node like `pattern` with a new name. The requests of DaemonSet pods are subtracted from its capacity.
    func newNode(number: Int, like pattern: Int) -> NodeState {
        var node = self.snapshot.nodes[pattern]
        for pod in self.state.pods(on: pattern) where self.snapshot.pods[pod].isDaemonOrStaticPod {
            let daemon = self.snapshot.pods[pod]
            node.allocatable.subtract(daemon.requests)
            node.allocatable[.pods] -= 1
            if daemon.hasHostPorts { node.reservedPorts += daemon.constraints.hostPorts }
        }
        node.heldClaims = []
        node.name = NodeName("\(node.name)-new-\(number)")
        if node.labels["kubernetes.io/hostname"] != nil { node.labels["kubernetes.io/hostname"] = node.name.rawValue }
        return node
    }

    /// A snapshot of the search's current state, with `change` applied to `pods`. Every pod keeps its index.
    func snapshot(changing pods: Set<Int>, by change: (inout PodState) -> Void) -> ClusterSnapshot {
        self.snapshot(nodes: self.snapshot.nodes, changing: pods, by: change)
    }

    private func snapshot(
        nodes: [NodeState], changing changed: Set<Int>, by change: (inout PodState) -> Void
    ) -> ClusterSnapshot {
        let pods = self.snapshot.pods.indices.map { index in
            var pod = self.currentPod(index)
            if changed.contains(index) { change(&pod) }
            return pod
        }
        return ClusterSnapshot(
            nodes: nodes, pods: pods, groups: self.snapshot.groups, topology: self.snapshot.topology)
    }

    /// The pod with the node and devices that it has in this search. A bound pod that has no node in this
    /// search is bound to a node that does not exist, so that it uses no capacity.
    private func currentPod(_ index: Int) -> PodState {
        var pod = self.snapshot.pods[index]
        guard let node = self.state.node(of: index) else {
            if pod.node != nil { pod.schedulingPhase = .bound(NodeName("")) }
            return pod
        }
        pod.schedulingPhase = .bound(self.snapshot.nodes[node].name)
        pod.knownDevices = self.state.devices(of: index)
        pod.claimedDevices = self.state.claimedDevices(of: index)
        return pod
    }
}

extension NodeState {
    /// Whether the node shares devices with other nodes. Adding a node like this one does not add more of these
    /// devices.
    var reachesSharedDevices: Bool { self.claimableDevices?.devices.contains(where: \.isReachedByOthers) ?? false }
}
