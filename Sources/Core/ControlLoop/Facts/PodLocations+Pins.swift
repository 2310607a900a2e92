import SchedulingModel

/// Which pinned pods hold capacity. A pod whose node affinity names one node will soon be bound there, so the planner
/// counts it as bound. But a pod that can never run may have such an affinity too.
extension PodLocations {
    /// Whether the pod, which is not bound, holds capacity on the node that it is pinned to.
    ///
    /// - A pod that Berth released holds it at first, and while Berth binds it. After `pinMillis` it must suit the
    ///   node, and the node must have the capacity free; a member of a gang may wait longer for that. It no longer
    ///   holds it if its scheduler refuses it for another reason. After `leavingMillis`, no pod holds it that
    ///   `GangRecovery` has found to be stuck.
    /// - Any other pod holds it only if it could be bound now, and for at most `pinMillis`. If its scheduler has not
    ///   bound it by then, it has another obstacle.
    ///
    /// - Parameter ignoresBinding: Whether to judge the pod as if Berth were not binding it.
    /// - Complexity: At most O(*p*) for *p* pods on the node.
    func holdsPinnedNode(_ pod: ObservedPod, _ now: Instant, ignoresBinding: Bool = false) -> Bool {
        guard let node = pod.pinnedNode.flatMap({ self.nodes[$0] }) else { return false }
        let hold = self.pinned.holds[pod.state.key]
        let waited = hold.map { now - $0.sinceMillis } ?? 0
        guard pod.isPinnedByUs else { return waited < self.configuration.pinMillis && self.seemsToFit(pod, on: node) }
        if waited < self.configuration.pinMillis { return true }
        if !ignoresBinding, self.decisions.assignment(of: pod.state.key) != nil { return true }
        if hold?.isRefused == true { return false }
        if waited >= self.configuration.leavingMillis {
            return hold?.isFutile != true && self.seemsToFit(pod, on: node)
        }
        return self.seemsToFit(pod, on: node, besideOthers: pod.state.group == nil)
    }

    /// A quick check of the requests, selectors, volumes and taints.
    private func seemsToFit(_ pod: ObservedPod, on node: NodeState, besideOthers: Bool = true) -> Bool {
        let (state, constraints) = (pod.state, pod.state.constraints)
        guard FreeCapacity(on: node, beside: []).fits(state), constraints.selects(node),
            constraints.volumes.allow(node),
            pod.isPinnedByUs || constraints.untoleratedTaint(of: node) == nil
        else { return false }
        return !besideOthers || self.freeCapacity(on: node) { !$0.isTerminating }.fits(state)
    }

    /// The phase of a pod that is pinned to this node and not bound.
    func phase(of pod: ObservedPod, pinnedTo name: NodeName, _ now: Instant) -> PodState.SchedulingPhase {
        guard let node = self.nodes[name] else { return .invalid("pinned to node \(name), which is gone") }
        if self.holdsPinnedNode(pod, now) { return .bound(name) }
        if pod.isPinnedByUs { return .invalid("pinned to node \(name), which cannot take it") }
        // The planner says what keeps a pod from its node. But one that fits would get the node in every plan.
        guard self.seemsToFit(pod, on: node) else { return pod.state.schedulingPhase }
        return .invalid("its scheduler has not bound it to node \(name), which its affinity names; see its events")
    }

    /// Whether the pod's requests count against the node on which it is or will be.
    func takesCapacity(_ pod: ObservedPod) -> Bool {
        pod.state.node != nil || pod.pinnedNode == nil || self.holdsPinnedNode(pod, self.now)
    }

    /// Whether the pod's requests are free on the node that it is pinned to, without waiting for any pod to end.
    func hasFreeCapacity(forPinned pod: ObservedPod) -> Bool {
        guard let node = pod.pinnedNode.flatMap({ self.nodes[$0] }) else { return false }
        return self.freeCapacity(on: node).fits(pod.state)
    }

    /// What the bound pods that `counts` selects leave free.
    func freeCapacity(on node: NodeState, counting counts: (PodState) -> Bool = { _ in true }) -> FreeCapacity {
        FreeCapacity(
            on: node, beside: self.cluster.pods(on: node.name).filter { $0.state.node != nil && counts($0.state) })
    }
}
