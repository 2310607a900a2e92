import PlacementSolver
import SchedulingModel

/// Trials with changed pods or further nodes. Each has its own copy of the state.
extension FixSearch {
    /// The cluster in the search's current state, with one change.
    struct Trial {
        var search: FixSearch
        /// The pod that the trial is about.
        let pod: Int

        /// Places the pod's gang, or the pod if it has none. Returns the pods that got a node.
        mutating func place() -> [Int] {
            let top = self.search.state.groups.topGroupByPod[self.pod]
            return top < 0 ? (self.fitsAlone() ? [self.pod] : []) : self.search.places(top) ?? []
        }

        mutating func fitsAlone() -> Bool { self.search.state.bestNode(for: self.pod) != nil }

        /// Ascending. The nodes have their usual indexes unless the trial has added nodes.
        mutating func fittingNodes() -> [Int] { self.search.state.rejectionsByNode(self.pod).nodes(where: \.isEmpty) }
    }

    /// The steps for one node or pod that a trial books. Copying one takes a single step.
    private static let bookingSteps = 32
    /// A gang with more shapes of members than this is tried on the whole cluster.
    private static let shapeLimit = 8

    /// A trial with `count` empty nodes like `pattern`. A new node has the pattern's labels, except for the hostname,
    /// so it joins the same domains.
    ///
    /// - Precondition: The pod's workload does not fit without new nodes.
    mutating func trial(for pod: Int, adding count: Int, like pattern: Int) -> Trial {
        var added: [NodeState] = []
        var number = 0
        while added.count < count {
            number += 1
            let node = self.newNode(number: number, like: pattern)
            if self.snapshot.nodeIndex(of: node.name) == nil { added.append(node) }
        }
        if let nodes = self.nodesThatMatter(to: pod) { return self.trial(for: pod, only: nodes, and: added) }
        return self.trial(for: pod, adding: added, changing: []) { _ in }
    }

    /// A trial for `pod` in which `change` is applied to `changed`. Only a state without decisions can be updated, so the
    /// decisions become facts.
    mutating func trial(
        for pod: Int, adding added: [NodeState] = [], changing changed: Set<Int>, by change: (inout PodState) -> Void
    ) -> Trial {
        var (state, changes): (SolverState, SnapshotChanges) = (self.state, SnapshotChanges())
        let (pods, decided): ([PodState], Set<Int>) = (state.snapshot.pods, state.decidedPods)
        // These keep the devices that they were assumed to hold.
        let neighbours: [Int] = Set(decided.compactMap(state.node)).flatMap(state.pods(on:)).filter {
            pods[$0].usesDevices
        }
        changes.nodes = added
        changes.pods = decided.union(neighbours).union(changed).sorted().map { index in
            var current: PodState = self.currentPod(index)
            if changed.contains(index) { change(&current) }
            return current
        }
        state.rollback(to: .start)
        let size: Int = state.nodeCount + pods.count
        let bookedCount: Int = state.update(changes) == .inPlace ? added.count + changes.pods.count : size
        self.stepsLeft -= size + Self.bookingSteps * bookedCount
        // Compiling may have given the pods other positions.
        return Trial(
            search: FixSearch(state: state, rules: self.rules), pod: state.snapshot.podIndex(of: pods[pod].key) ?? pod)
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
        node.numa = node.numa?.empty
        node.name = NodeName("\(node.name)-new-\(number)")
        if node.labels["kubernetes.io/hostname"] != nil { node.labels["kubernetes.io/hostname"] = node.name.rawValue }
        return node
    }

    private func workload(of pod: Int) -> [Int] {
        let top = self.state.groups.topGroupByPod[pod]
        return top < 0 ? [pod] : self.state.groups.pods(below: top)
    }

    /// The nodes on which a member of the pod's workload runs or fits. In a full cluster they are few. Nil if other
    /// nodes or their pods may affect the workload too.
    private mutating func nodesThatMatter(to pod: Int) -> [Int]? {
        let top = self.state.groups.topGroupByPod[pod]
        let groups = top < 0 ? [] : self.state.groups.subtree(of: top)
        guard groups.allSatisfy({ self.state.groups.groups[$0].exclusiveAxis == nil }) else { return nil }
        var nodes = NodeBitset(capacity: self.state.nodeCount)
        var seen: Set<RefusalKey> = []
        for member in self.workload(of: pod) {
            if let node = self.state.node(of: member) {
                nodes.insert(node)
            } else if seen.insert(RefusalKey(member, &self.state)).inserted {
                guard seen.count <= Self.shapeLimit, self.state.dependsOnlyOnItsNode(member) else { return nil }
                nodes.formUnion(self.state.fittingNodes(of: member))
            }
        }
        var list: [Int] = []
        nodes.forEach { list.append($0) }
        return list
    }

    /// A trial in a small cluster of its own, which is quicker to compile than the whole one is to copy.
    private mutating func trial(for pod: Int, only nodes: [Int], and added: [NodeState]) -> Trial {
        let kept = Set(nodes.flatMap(self.state.pods(on:)) + self.workload(of: pod)).sorted()
        let pods = kept.map(self.currentPod)
        let tree = self.state.groups
        let tops = Set(kept.map { tree.topGroupByPod[$0] }).filter { $0 >= 0 }.sorted()
        let snapshot = ClusterSnapshot(
            nodes: nodes.map { self.snapshot.nodes[$0] } + added, pods: pods,
            groups: tops.flatMap(tree.subtree(of:)).map { tree.groups[$0] }, topology: self.snapshot.topology)
        self.stepsLeft -= Self.bookingSteps * (snapshot.nodes.count + pods.count)
        return Trial(
            search: FixSearch(state: SolverState(snapshot), rules: self.rules),
            pod: kept.count { self.snapshot.pods[$0].key < self.snapshot.pods[pod].key })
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
