import PlacementSolver
import SchedulingCycle
import SchedulingModel

/// Whether a pinned pod still fits, and whether restarting a gang would help.
extension GangRecovery {
    /// The pods among `pinned` that no scheduler could bind to their pinned nodes now. Other pinned pods are ignored,
    /// but capacity that is nominated to pods of equal or higher priority counts as occupied.
    func stuckPins(_ pinned: [ObservedPod], countingTerminating: Bool, _ view: ClusterView) -> Set<PodKey> {
        guard !pinned.isEmpty else { return [] }
        let keys = Set(pinned.map(\.state.key))
        let names = Set(pinned.compactMap(\.pinnedNode))
        var nominated: [NodeName: [PodKey]] = [:]
        var states: [PodState] = []
        for pod in view.pods.values {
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
        let snapshot = ClusterSnapshot(nodes: Array(view.nodes.values), pods: states, topology: view.topology)
        var solver = SolverState(snapshot)
        return keys.filter { key in
            guard let pod = snapshot.podIndex(of: key), let name = view.pods[key]?.pinnedNode,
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

    /// The pending pods that get a node if these members are evicted. Empty if the eviction helps because Berth can then
    /// scale down nodes that it pays for; nil if it does not help.
    ///
    /// - Parameter comeBack: Whether controllers replace the evicted pods.
    func podsHelped(
        byFreeing members: [PodKey], of gang: PodGroupKey, comeBack: Bool, _ plan: Plan, _ snapshot: ClusterSnapshot,
        _ view: ClusterView
    ) -> [PodKey]? {
        // A gang with a reservation would reserve its nodes again, so only its own start counts.
        let reservation = plan.reservations.first { $0.group == gang && $0.standIn == nil }
        // Pods that have victims need no help.
        guard reservation?.cause != .preemption else { return nil }
        let served: [PodKey] = plan.reservations.filter { $0.cause == .preemption }.flatMap(\.places).map(\.pod)
        let waiting: Set<PodKey> =
            reservation.map { Set($0.places.map(\.pod)) } ?? Set(plan.pending.map(\.pod)).subtracting(served)
        guard !members.isEmpty, !waiting.isEmpty else { return nil }
        var trial: Trial = view.trial(after: plan, of: snapshot)
        for key in members {
            guard comeBack else {
                trial[key] = nil
                continue
            }
            trial[key]?.startAgain()
            trial[key]?.queueStanding = .resumes
        }
        guard let again = try? trial.plan() else { return nil }
        // A head that runs alone would only return, and wait for the same guarantee.
        let isRefused: Bool = again.pending.contains { $0.group == gang && $0.reason == .aboveGuarantee }
        guard !isRefused || view.stayingPods(members).contains(where: \.usesDevices) else { return nil }
        let since = self.partialGangs.holds[gang]?.sinceMillis ?? view.now
        let bought = reservation == nil || view.now >= since + view.configuration.joinMillis ? view.boughtNodes : []
        if members.contains(where: { view.pods[$0]?.state.node.map(bought.contains) ?? false }) { return [] }
        let helped = again.assignments.map(\.pod).filter(waiting.contains)
        return helped.isEmpty ? nil : helped
    }

    /// The gang's members that are bound or pinned to a node. Empty while the placement of any member is in progress.
    func evictableMembers(of group: PodGroupKey, _ snapshot: ClusterSnapshot, _ view: ClusterView) -> [PodKey] {
        let hierarchy = GroupHierarchy(snapshot.groups)
        let members = view.pods.values.filter { hierarchy.gang(of: $0.state) == group && !$0.state.isTerminating }
        let holders = members.filter { $0.state.node != nil || $0.pinnedNode != nil }
        let isSettled = members.allSatisfy { view.decisions.assignment(of: $0.state.key) == nil }
        return isSettled ? holders.map(\.state.key).sorted() : []
    }
}
