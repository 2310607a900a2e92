import CapacityPlanner
import SchedulingModel

/// Why bought nodes are kept although no workload uses them.
extension Consolidation {
    /// Bought nodes that are kept although they are idle, with the reasons, sorted by name. A node is idle if it has
    /// been empty for `idleMillis`, or if its pods request no device and have not changed for `consolidateMillis`.
    /// So is one whose only pods with devices are pinned to it and cannot start.
    func keptNodes(_ view: ClusterView) -> [KeptNode] {
        var idle: [NodeName: LaunchClaim] = [:]
        for launch in view.launches.all where launch.claim.machines(.expected).isEmpty {
            for machine in launch.claim.machines(.joined) {
                guard let node = view.cluster.node(of: machine), view.fate(of: node.name) == .stays,
                    !view.awaitsMove(launch)
                else { continue }
                idle[node.name] = launch.claim
            }
        }
        guard !idle.isEmpty else { return [] }
        let stuck: Set<PodKey> = view.pinned.stuck
        var pods: [NodeName: [ObservedPod]] = [:]
        for pod in view.pods.values where !pod.state.isDaemonOrStaticPod {
            guard let name = view.place(of: pod), idle[name] != nil else { continue }
            if pod.state.deviceCount == 0 || pod.state.node == nil && stuck.contains(pod.state.key) {
                pods[name, default: []].append(pod)
            } else {
                idle[name] = nil
            }
        }
        guard !idle.isEmpty else { return [] }
        let pools = Dictionary(view.poolsWithoutLeaving.map { ($0.name, $0) }) { first, _ in first }
        let (budgets, ledger) = (view.scaleDownLimits(for: .empty).nodeBudgets, view.ledger())
        return idle.compactMap { name, claim in
            guard let node = view.nodes[name] else { return nil }
            let pods = pods[name] ?? []
            let reasons =
                pods.isEmpty
                ? self.reasonsToKeep(node, in: pools[claim.pool], budget: budgets[claim.pool], view)
                : self.reasonsToKeep(pods, on: node, ledger, view)
            return reasons.isEmpty ? nil : KeptNode(node: name, pool: claim.pool, reasons: reasons)
        }
        .sorted { $0.node < $1.node }
    }

    /// Why an empty node is kept.
    private func reasonsToKeep(
        _ node: NodeState, in pool: NodePool?, budget: Int?, _ view: ClusterView
    ) -> [KeptNode.Reason] {
        guard let since = view.scaleDowns.idleSince[node.name], view.now >= since + view.idleMillis(of: node.name)
        else { return [] }
        if node.refusesDisruption { return [.init(.annotation)] }
        guard let pool else { return view.claim(of: node).map(view.lacksProvider) == true ? [.init(.poolRemoved)] : [] }
        if pool.nodeCount <= pool.minNodes { return [.init(.poolMinimum)] }
        if let budget, budget <= 0 { return [.init(.nodeDisruptionBudget)] }
        return pool.warmNodes > 0 ? [.init(.warmNodes)] : []
    }

    /// Why a node is kept although its pods use no device.
    private func reasonsToKeep(
        _ pods: [ObservedPod], on node: NodeState, _ ledger: EvictionLedger, _ view: ClusterView
    ) -> [KeptNode.Reason] {
        let stuck: [PodKey] = pods.filter { $0.state.deviceCount > 0 }.map(\.state.key)
        guard stuck.isEmpty else { return stuck.sorted().map { .init(.pinnedPod, pod: $0) } }
        guard let since = self.state.occupancy[node.name]?.sinceMillis,
            view.now >= since + view.consolidateMillis(of: node.name)
        else { return [] }
        if node.refusesDisruption { return [.init(.annotation)] }
        let sorted = pods.sorted { $0.state.key < $1.state.key }
        let blocking = sorted.compactMap { KeptNode.Reason(keeping: $0, ledger) }
        if !blocking.isEmpty { return blocking }
        if let needed = view.replicas(among: sorted.map(\.state)).replicas.first(where: {
            !view.budgetsAllowMove(of: $0.pods, ledger, going: [], for: .emptying)
        }) {
            var reason = KeptNode.Reason(.podDisruptionBudget, pod: needed.pods[0].key)
            reason.protection = .impliedBudget
            return [reason]
        }
        let pool = view.claim(of: node).flatMap { claim in view.templates.pool(named: claim.pool) }
        if pool?.movesPods == false { return [.init(.whenEmpty)] }
        guard self.state.tried.contains(node.name) else { return [] }
        return sorted.map { .init(.noRoomElsewhere, pod: $0.state.key) }
    }

}

extension KeptNode.Reason {
    /// Nil if the pod could be moved.
    fileprivate init?(keeping pod: ObservedPod, _ ledger: EvictionLedger) {
        let protection = pod.state.isTerminating ? nil : ledger.obstacle(to: [pod.state], for: .move)
        let rule: KeptNode.Rule? =
            switch protection {
            case .doNotDisrupt?: .annotation
            case .notPreemptible?: .systemPod
            case .noSuccessor?, .endsWork?, .retries?: .noController
            case .minimumRun?, .localData?, .deadline?: .pinnedPod
            case .budget?, .impliedBudget?: .podDisruptionBudget
            case nil: pod.state.isTerminating ? .terminatingPod : pod.isPinnedByOwner ? .pinnedPod : nil
            }
        guard let rule else { return nil }
        self.init(rule, pod: pod.state.key)
        if rule == .pinnedPod || rule == .noController && pod.isRecreated { self.protection = protection }
    }
}
