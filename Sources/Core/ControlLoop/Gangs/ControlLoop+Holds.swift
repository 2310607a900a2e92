import PlacementSolver
import SchedulingModel

/// Finds pods that hold capacity without using it: pods pinned to nodes that cannot take them, and gangs below their
/// minimum.
extension ControlLoop {
    /// Evicts pods that hold capacity without using it. A pod is evicted only if a controller will replace it, or if
    /// its gang can never be complete.
    ///
    /// - Parameter isNews: Whether the cluster may have changed since the last cycle.
    mutating func evictFromUselessCapacity(_ plan: Plan, _ snapshot: ClusterSnapshot, isNews: Bool, _ now: Instant) {
        self.notePartialGangs(plan, snapshot, isNews: isNews, now)
        var reasons: [PodKey: EvictionReason] = [:]
        for (key, reason) in self.uselessPins(isNews: isNews, now) { reasons[key] = reason }
        if let group = self.gangToHoldAgain(snapshot, now) {
            var members = self.evictableMembers(of: group, snapshot)
            let comeBack = !self.areReplaced(members).contains(false)
            let brokenMillis = comeBack ? now : self.brokenMillis(group, snapshot)
            if !comeBack { members.removeAll { self.pods[$0]?.state.node == nil } }
            if brokenMillis > now {
                // Not all members would be re-created, so evicting them would end a gang that can still become
                // complete.
                self.partialGangs.leave(group, untilMillis: brokenMillis, isFutile: true)
            } else if !self.budgetsAllow(members) {
                // A PodDisruptionBudget forbids the eviction. Check again when the budgets change.
                self.partialGangs.leave(group, isFutile: false)
            } else if let waiting = self.podsHelped(byFreeing: members, comeBack: comeBack, plan, snapshot) {
                let reason = comeBack ? EvictionReason.gangIncomplete(group) : .gangBroken(group)
                for key in members where reasons[key] == nil { reasons[key] = reason }
                let hierarchy = GroupHierarchy(snapshot.groups)
                let groups = snapshot.groups.map(\.key).filter { hierarchy.gang(of: $0) == group }
                return self.issue(.evict(reasons, groups: groups, waiting: waiting))
            } else {
                self.partialGangs.leave(group, isFutile: true)
            }
        }
        for (key, reason) in reasons.sorted(by: { $0.key < $1.key }) {
            self.issue(.evict([key: reason], groups: [], waiting: []))
        }
    }

    // MARK: Pins

    /// The pods to evict because they are pinned to a node that is gone or full. A pin (a required node affinity to one
    /// node) cannot be changed, so only a new pod helps. Pods that no controller would replace are not returned: they
    /// stay pending and report the reason (`addingStuckPods`).
    private mutating func uselessPins(isNews: Bool, _ now: Instant) -> [(PodKey, EvictionReason)] {
        if isNews { self.pinned.lookAtStuck(now) }
        let useless = self.uselessPinsOfAll(now)
        if useless.isEmpty { return [] }
        let areReplaced = self.areReplaced(useless.map(\.0))
        for (pin, isReplaced) in zip(useless, areReplaced) where !isReplaced {
            self.pinned.rest(pin.0, patienceMillis: self.configuration.leavingMillis, now)
        }
        return zip(useless, areReplaced).filter(\.1).map(\.0)
    }

    private mutating func uselessPinsOfAll(_ now: Instant) -> [(PodKey, EvictionReason)] {
        let due = self.pinned.takeDue(now)
        let waiting = self.pinned.holds.keys.sorted().compactMap { self.pods[$0] }.filter {
            !$0.state.isDaemonOrStaticPod
        }
        var useless: [(PodKey, EvictionReason)] = []
        var looks: [ObservedPod] = []
        for pod in waiting {
            guard let node = pod.pinnedNode else { continue }
            if self.nodes[node] == nil {
                useless.append((pod.state.key, .pinnedToLostNode(node)))
            } else if due.contains(pod.state.key) {
                looks.append(pod)
            }
        }
        guard !looks.isEmpty else { return useless }
        // For the first four checks, assume that terminating pods free their capacity soon. After that, count their
        // capacity as occupied.
        let patient = looks.filter { pod in
            self.pinned.holds[pod.state.key].map { now - $0.sinceMillis < 4 * self.configuration.pinMillis } ?? true
        }
        let impatient = Set(looks.map(\.state.key)).subtracting(patient.map(\.state.key))
        let stuck = self.stuckPins(patient, countingTerminating: false)
            .union(self.stuckPins(looks.filter { impatient.contains($0.state.key) }, countingTerminating: true))
        for pod in looks {
            let key = pod.state.key
            self.pinned.noteLook(at: key, isStuck: stuck.contains(key))
            if stuck.contains(key), let node = pod.pinnedNode { useless.append((key, .pinnedWithoutRoom(node))) }
        }
        return useless
    }

    /// The pods among `pinned` that no scheduler could bind to their pinned nodes now. Other pinned pods are ignored,
    /// but capacity that is nominated to pods of equal or higher priority counts as occupied.
    private func stuckPins(_ pinned: [ObservedPod], countingTerminating: Bool) -> Set<PodKey> {
        guard !pinned.isEmpty else { return [] }
        let keys = Set(pinned.map(\.state.key))
        let names = Set(pinned.compactMap(\.pinnedNode))
        var nominated: [NodeName: [PodKey]] = [:]
        var states: [PodState] = []
        for pod in self.pods.values {
            var state = pod.state
            if state.node == nil {
                if let node = state.nominatedNode, names.contains(node) {
                    nominated[node, default: []].append(state.key)
                }
                guard keys.contains(state.key) || state.nominatedNode.map(names.contains) ?? false else { continue }
                state.schedulingPhase = .pending
                state.group = nil
            } else if state.isTerminating, !countingTerminating {
                continue
            }
            states.append(state)
        }
        let snapshot = ClusterSnapshot(nodes: Array(self.nodes.values), pods: states, topology: self.topology)
        var solver = SolverState(snapshot)
        return keys.filter { key in
            guard let pod = snapshot.podIndex(of: key), let name = self.pods[key]?.pinnedNode,
                let node = snapshot.nodeIndex(of: name)
            else { return true }
            let start = solver.checkpoint
            defer { solver.rollback(to: start) }
            for other in nominated[name, default: []].sorted() where other != key {
                guard let index = snapshot.podIndex(of: other),
                    snapshot.pods[index].priority >= snapshot.pods[pod].priority,
                    let place = solver.fit(index, on: node)
                else { continue }
                solver.assume(index, place)
            }
            return solver.fit(pod, on: node) == nil
        }
    }
}
