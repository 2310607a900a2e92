import SchedulingModel

/// kube-scheduler binds no pod to capacity that is nominated, not even one that Berth has released to borrow it. Lifting
/// the nomination would let in every other pod too, so Berth binds such a pod itself.
extension ClusterView {
    /// Finds the released pods that the nominations of these places keep from their nodes.
    ///
    /// - Returns: The pods to bind, and the places to nominate. A node is left out while a pod that only
    ///   kube-scheduler can bind is on its way there.
    ///   The pod's own nomination keeps its part of the node meanwhile.
    func admitBorrowers(on places: [Assignment]) -> (bindings: [(ObservedPod, NodeName)], places: [Assignment]) {
        guard !places.isEmpty,
            !self.pinned.holds.isEmpty
                || self.decisions.byPod.keys.contains(where: { self.pods[$0]?.mechanism == .gate })
        else { return ([], places) }
        let arriving = Set(places.map(\.node)).flatMap(self.pods(on:))
            .filter { $0.state.node == nil && ($0.mechanism == .gate || $0.isPinnedByUs) }
        guard !arriving.isEmpty else { return ([], places) }
        let placesByNode = Dictionary(grouping: places, by: \.node)
        var bindings: [(ObservedPod, NodeName)] = []
        var postponed: Set<NodeName> = []
        for pod in arriving.sorted(by: { $0.state.key < $1.state.key }) {
            guard let node = self.place(of: pod), let places = placesByNode[node],
                self.isKeptAway(pod, from: node, by: places.compactMap { self.pods[$0.pod] })
            else { continue }
            if pod.needsSchedulerToBind {
                postponed.insert(node)
            } else if self.decisions[pod.state.key] == nil, self.mayBind(released: pod, to: node) {
                bindings.append((pod, node))
            }
        }
        return (bindings, places.filter { !postponed.contains($0.node) })
    }

    private func isKeptAway(_ pod: ObservedPod, from node: NodeName, by nominees: [ObservedPod]) -> Bool {
        guard let state = self.nodes[node] else { return false }
        let rivals: [PodState] = nominees.map(\.state).filter { $0.priority >= pod.state.priority }
        // kube-scheduler also counts the host ports and anti-affinity of nominated pods.
        return rivals.contains { $0.repels(pod.state) || pod.state.repels($0) }
            || !rivals.isEmpty && !FreeCapacity(on: state, beside: self.pods(on: node) + nominees).covers(pod.state)
    }

    func mayBind(released pod: ObservedPod, to node: NodeName) -> Bool {
        pod.isPinnedByUs && !self.isLeaving(pod) && !self.decisions.isLeftAlone(pod.state.key, self.now)
            && self.holdsPinnedNode(pod, self.now, ignoresBinding: true) && self.isOpen(node, for: pod)
            && !self.closedNodes().contains(node) && self.hasCapacity(node, for: pod)
            && self.gangs.gang(of: pod.state).map { self.state(of: $0) } != .broken
    }
}

extension PodState {
    /// Whether a host port or a required anti-affinity of this pod keeps the other one off its node.
    fileprivate func repels(_ other: PodState) -> Bool {
        guard self.hasHostPorts || self.keepsOthersAway else { return false }
        return self.constraints.hostPorts.contains { other.constraints.hostPorts.contains(where: $0.conflicts) }
            || self.constraints.requiredPodAntiAffinity.contains {
                $0.matches(namespace: other.key.namespace, labels: other.labels)
            }
    }
}

extension ObservedPod {
    /// Whether Berth binds the pod itself, or lifts the nomination for a moment. It does the latter for a member of a
    /// ComputeDomain, which usually takes all GPUs of its node, and so leaves none to other schedulers.
    var canUseNominatedNodes: Bool {
        !self.needsSchedulerToBind || self.state.channelCount > 0 && self.state.origins.unboundClaims.isEmpty
    }

    /// Whether the pod's scheduler has to allocate its claims or provision its volumes.
    var needsSchedulerToBind: Bool {
        guard self.mechanism != .binding, self.state.boxedConstraints != nil else { return false }
        return !self.state.constraints.deviceClaims.isEmpty || !self.state.origins.unboundClaims.isEmpty
    }
}
