import CapacityPlanner
import SchedulingModel

/// Keeps endless work that Berth could not move later off large machines that would otherwise be scaled down.
/// The pods then wait like any others, and get nodes that fit.
struct OversizedNodes: Sendable {
    /// The waiting notebooks and only replicas that Berth places itself.
    private var waiting: Set<PodKey> = []
    /// Pods for which nothing can be bought after all.
    private(set) var excused: Set<PodKey>

    init(excusing excused: Set<PodKey>) { self.excused = excused }

    /// The nodes that each pod avoids.
    ///
    /// - Parameter lost: The successors of lost replicas. They take any node, because their services may be dark.
    /// - Complexity: Linear in the bought nodes and the offerings, for each such pod that waits.
    mutating func review(
        _ changed: Set<PodKey>, lost: [PodKey: Replica.Loss], _ view: ClusterView
    ) -> [PodKey: [NodeName]] {
        let endless: [PodState] = self.waiting.union(changed).compactMap { key in
            guard let pod = view.pods[key], pod.state.node == nil, pod.state.runsForGood, pod.state.usesDevices,
                pod.state.group == nil,
                view.configuration.foreignPods?.contains(key) == false || pod.mechanism != .scheduler,
                view.wallSeconds - view.configuration.joinMillis / 1000 < Self.creationSeconds(of: pod.state, view)
            else { return nil }
            return pod.state
        }
        let fixed: [PodState] = Dictionary(grouping: endless, by: \.controller).values
            .compactMap { $0.count == 1 && Self.staysForGood($0[0], view) ? $0[0] : nil }
        self.waiting = Set(fixed.map(\.key))
        self.excused.formIntersection(self.waiting)
        let pods: [PodState] = fixed.filter {
            !self.excused.contains($0.key) && lost[$0.key] == nil && view.decisions[$0.key] == nil
        }
        guard !pods.isEmpty, case let empty = Self.emptyNodes(view), !empty.isEmpty else { return [:] }
        let prices: [(pod: PodState, price: Int64)] = Self.leastPrices(of: pods, view)
        let sum: Int64 = prices.reduce(0) { $0.addingSaturated($1.price) }
        return prices.reduce(into: [:]) { avoided, entry in
            // A newer machine may have been bought for the pod.
            let nodes: [NodeName] = empty.filter {
                sum < view.price(of: $0.claim) / 2
                    && view.nodes[$0.node].map(entry.pod.constraints.selects) == true
                    && $0.claim.sinceMillis / 1000 < Self.creationSeconds(of: entry.pod, view)
            }.map(\.node)
            avoided[entry.pod.key] = nodes.isEmpty ? nil : nodes
        }
    }

    /// - Returns: The pods that may now take any node.
    mutating func excuse(_ unserved: [UnservedPod], avoiding: [PodKey: [NodeName]]) -> [PodKey] {
        unserved.map(\.pod).filter { avoiding[$0] != nil && self.excused.insert($0).inserted }
    }

    /// The planner takes the avoided nodes for the pod's own affinity.
    static func explaining(_ plan: Plan, _ avoided: [PodKey: [NodeName]]) -> Plan {
        guard !avoided.isEmpty else { return plan }
        var plan: Plan = plan
        let kept: [Int] = plan.queue.indices.filter { plan.queue[$0].pods.allSatisfy { avoided[$0] == nil } }
        let newIndexes: [Int: Int] = Dictionary(uniqueKeysWithValues: zip(kept, 0...))
        plan.queue = kept.map { index in
            var entry: QueueEntry = plan.queue[index]
            entry.ahead = entry.ahead.compactMap { newIndexes[$0] }
            return entry
        }
        for (index, pending) in plan.pending.enumerated() where pending.reason.isForLackOfNodes {
            guard let node = avoided[pending.pod]?.first else { continue }
            let detail: String =
                "the empty node \(node) is too large to keep for it; a smaller machine costs less than half as much"
            plan.pending[index] = PendingPod(
                pod: pending.pod, group: nil, reason: .unsuitableGPUs, evidence: Evidence(detail: detail))
        }
        return plan
    }

    /// A pod that is only planned would be created now.
    private static func creationSeconds(of pod: PodState, _ view: ClusterView) -> Int64 {
        pod.creationSeconds > 0 ? pod.creationSeconds : view.wallSeconds
    }

    /// The bought nodes without work that no minimum keeps and no move has bought, sorted.
    private static func emptyNodes(_ view: ClusterView) -> [(node: NodeName, claim: LaunchClaim)] {
        let pools: Set<String> = Set(
            view.templates.pools.filter { $0.minNodes(atSeconds: view.wallSeconds) + $0.warmNodes == 0 }.map(\.name))
        return view.launches.all.map(\.claim).filter { pools.contains($0.pool) && $0.replaces == nil }.flatMap {
            claim in
            claim.machines(.joined).compactMap(view.cluster.node(of:))
                .filter { !$0.refusesDisruption && view.workPods(on: $0.name).allSatisfy(\.state.isTerminating) }
                .map { (node: $0.name, claim: claim) }
        }.sorted { $0.node < $1.node }
    }

    private static func staysForGood(_ pod: PodState, _ view: ClusterView) -> Bool {
        guard !view.history.succeedsMovedPod(pod, view.gangs, view.configuration) else { return false }
        guard let replica = pod.replica else { return pod.stopCost.kind == .ends }
        // A rollout has one more pod, of another revision.
        let others: [PodState] = view.cluster.pods(of: replica.service).map(\.state).filter {
            $0.key != pod.key && !$0.isTerminating
        }
        return !replica.isSafeToEvict && others.count < 2 && others.first?.controller != pod.controller
    }

    /// The price of the cheapest machine for each pod. Spot counts only if there is nothing else, because the pod may avoid it.
    private static func leastPrices(of pods: [PodState], _ view: ClusterView) -> [(pod: PodState, price: Int64)] {
        let open: [NodeOffering] = view.templates.pools.blocking(
            view.launches.backoff.blocked(atSeconds: view.now.seconds)
        )
        .flatMap(\.offerings).filter { !$0.isBlocked }
        return pods.compactMap { pod in
            let fitting: [NodeOffering] = open.filter { $0.runs(pod) }
            let steady: [NodeOffering] = fitting.filter { $0.key.capacityType != .spot }
            return (steady.isEmpty ? fitting : steady).map(\.pricePerHourMicroUSD).min().map { (pod, $0) }
        }
    }
}

extension PodState {
    func avoiding(_ nodes: [NodeName]) -> PodState {
        guard !nodes.isEmpty else { return self }
        var pod = self
        let others = LabelRequirement(key: "", .isNotIn(.init(nodes.map(\.rawValue))))
        let terms = self.constraints.requiredNodeAffinity?.terms.map {
            NodeSelectorTerm(labels: $0.labels, fields: $0.fields + [others])
        }
        pod.constraints.requiredNodeAffinity = NodeSelector(terms ?? [NodeSelectorTerm(fields: [others])])
        return pod
    }
}
