import SchedulingModel

/// Finds the waiting workloads that would fit if all borrowers left, but not if only those left that Berth may stop.
///
/// It counts the devices of each node, and ignores other resources and topology. So it can miss such a workload.
struct BlockedGuaranteeSearch {
    private struct Node {
        let state: NodeState
        /// Thousandths of a device that are free, or that borrowers hold.
        var thousandths: Int
        var borrowers: [(pod: PodState, cause: BlockedGuarantee.Cause?)] = []
    }

    /// Equal demands share one search.
    private struct Demand: Hashable {
        let owner: String
        let priority: Int32
        let podCount: Int
        let requests: ResourceAmounts
        let constraints: SchedulingConstraints
    }

    /// With guarantees, an owner is a namespace.
    private let shares: [String: GuaranteedShare]
    /// For a borrower that is protected only by another member of its gang, that member.
    private var protectors: [PodKey: PodKey] = [:]
    private var nodes: [Node]

    /// The blocked workloads by their position in `plan.queue`.
    ///
    /// - Complexity: O(1) unless an owner borrows. Then linear in the cluster for each different demand within a
    ///   guarantee.
    static func search(_ plan: Plan, in snapshot: ClusterSnapshot) -> [Int: BlockedGuarantee] {
        guard !plan.queue.isEmpty, plan.shares.contains(where: { $0.borrowed > 0 }) else { return [:] }
        let search = Self(plan, snapshot)
        var due: [String: Int] = search.shares.mapValues { $0.guaranteed - $0.held }
        var answers: [Demand: BlockedGuarantee?] = [:]
        var found: [Int: BlockedGuarantee] = [:]
        for (position, entry) in plan.queue.enumerated() where due[entry.owner, default: 0] > 0 {
            let pods = entry.pods.compactMap(snapshot.podIndex).map { snapshot.pods[$0] }.filter(\.usesDevices)
            let thousandths: Int = pods.reduce(0) { $0 + $1.cardThousandths }
            guard let pod = pods.first, entry.start != .unknown(.doesNotFit),
                thousandths <= due[entry.owner, default: 0]
            else { continue }
            due[entry.owner, default: 0] -= thousandths
            let demand = Demand(
                owner: entry.owner, priority: pod.priority, podCount: pods.count, requests: pod.requests,
                constraints: pod.constraints)
            let answer: BlockedGuarantee? = answers[demand] ?? search.blockers(of: demand, like: pod)
            answers.updateValue(answer, forKey: demand)
            found[position] = answer
        }
        return found
    }

    private init(_ plan: Plan, _ snapshot: ClusterSnapshot) {
        self.shares = Dictionary(plan.shares.map { ($0.owner, $0) }) { $1 }
        self.nodes = snapshot.nodes.map { node in
            let claimable: Int = node.claimableDevices?.devices.count(where: \.isAccelerator) ?? 0
            let count: Int = max(claimable, node.cardCount)
            return Node(state: node, thousandths: node.isClosed ? 0 : 1000 * count)
        }
        let placed: [PodKey: NodeName] = Dictionary(plan.assignments.map { ($0.pod, $0.node) }) { $1 }
        let spentBudgets: [DisruptionBudget] = snapshot.budgets.filter { $0.disruptionsAllowed <= 0 }
        let protected: [PodGroupKey: PodState] = Self.protectedMembers(in: snapshot, spentBudgets)
        for pod in snapshot.pods where pod.usesDevices && !pod.isTerminating && pod.standIn == nil {
            guard let index = (pod.node ?? placed[pod.key]).flatMap(snapshot.nodeIndex) else { continue }
            if self.shares[pod.key.namespace]?.borrowed ?? 0 > 0, !pod.isDaemonOrStaticPod {
                var cause: BlockedGuarantee.Cause? = Self.cause(protecting: pod, spentBudgets)
                if cause == nil, let member = pod.group.flatMap({ protected[$0] }) {
                    cause = Self.cause(protecting: member, spentBudgets)
                    self.protectors[pod.key] = member.key
                }
                self.nodes[index].borrowers.append((pod, cause))
            } else {
                self.nodes[index].thousandths -= pod.cardThousandths
            }
        }
    }

    /// For each group that cannot shrink, a protected member of its gang.
    private static func protectedMembers(
        in snapshot: ClusterSnapshot, _ spentBudgets: [DisruptionBudget]
    ) -> [PodGroupKey: PodState] {
        let hierarchy: GroupHierarchy = GroupHierarchy(snapshot.groups)
        var counts: [PodGroupKey: Int] = [:]
        var byGang: [PodGroupKey: PodState] = [:]
        for pod in snapshot.pods where pod.node != nil && !pod.isTerminating {
            guard let group = pod.group else { continue }
            counts[group, default: 0] += 1
            if Self.cause(protecting: pod, spentBudgets) != nil { byGang[hierarchy.gang(of: group)] = pod }
        }
        return snapshot.groups.reduce(into: [:]) { found, group in
            guard !group.isEvictedSingly, group.isEvictedWhole || counts[group.key, default: 0] <= group.minMember
            else { return }
            found[group.key] = byGang[hierarchy.gang(of: group.key)]
        }
    }

    private static func cause(protecting pod: PodState, _ spentBudgets: [DisruptionBudget]) -> BlockedGuarantee.Cause? {
        if pod.isProtected { return .notPreemptible }
        if spentBudgets.contains(where: { $0.covers(pod) }) { return .budget }
        if pod.yieldsToGuarantees { return nil }
        if pod.refusesDisruption { return .doNotDisrupt }
        return pod.stopCost.hasJobDeadline && pod.stopCost.kind != .ends ? .deadline : .endsWork
    }

    /// Names the owner and cause that have the most pods in the way. Ties go by the order of the nodes.
    private func blockers(of demand: Demand, like pod: PodState) -> BlockedGuarantee? {
        let size: Int = max(1, pod.cardThousandths)
        var (placeCount, blockedCount): (Int, Int) = (0, 0)
        var blockers: [(pod: PodState, cause: BlockedGuarantee.Cause)] = []
        for node in self.nodes where node.thousandths >= size && pod.couldUseDevices(of: node.state) {
            let staying: [(pod: PodState, cause: BlockedGuarantee.Cause)] = node.borrowers.compactMap { other, cause in
                (other.priority > pod.priority ? .higherPriority : cause).map { (other, $0) }
            }
            let places: Int = max(0, staying.reduce(node.thousandths) { $0 - $1.pod.cardThousandths }) / size
            placeCount += places
            guard placeCount < demand.podCount else { return nil }
            blockedCount += node.thousandths / size - places
            if node.thousandths / size > places { blockers += staying }
        }
        let groups = blockers.grouped { [$0.pod.key.namespace, "\($0.cause)"] }
        guard placeCount + blockedCount >= demand.podCount, let most = groups.max(by: { $0.count < $1.count }),
            let borrower = self.shares[most[0].pod.key.namespace]
        else { return nil }
        return BlockedGuarantee(
            owner: demand.owner, borrower: borrower, cause: most[0].cause,
            pods: Set(most.map { self.protectors[$0.pod.key] ?? $0.pod.key }).sorted())
    }
}
