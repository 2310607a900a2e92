import SchedulingModel

/// Finds the waiting workloads that would fit if all borrowers left, but not if only those left that Berth may stop.
///
/// It counts the devices of each node, and ignores other resources and topology. So it can miss such a workload.
struct BlockedGuaranteeSearch {
    private struct Node {
        let state: NodeState
        /// Thousandths of a device that are free, or that borrowers hold.
        var thousandths: Int
        var borrowers: [(pod: PodState, obstacle: TakeBackRule.Obstacle?)] = []
    }

    /// Equal demands share one search.
    private struct Demand: Hashable {
        let owner: String
        let priority: Int32
        let podCount: Int
        let requests: ResourceAmounts
        let constraints: SchedulingConstraints
    }

    /// The shares of one GPU model. With guarantees, an owner is a namespace.
    private let shares: [String: GuaranteedShare]
    private var nodes: [NodeName: Node] = [:]

    /// The blocked workloads by their position in `plan.queue`.
    ///
    /// - Complexity: O(1) unless an owner borrows. Then linear in the cluster for each different demand within a
    ///   guarantee.
    static func search(_ plan: Plan, in snapshot: ClusterSnapshot) -> [Int: BlockedGuarantee] {
        guard !plan.queue.isEmpty, plan.shares.contains(where: { $0.borrowed > 0 }) else { return [:] }
        let models: GPUModels = GPUModels(QueuePolicy(modelsOf: plan.shares), nodes: snapshot.nodes)
        let placed: [PodKey: NodeName] = Dictionary(plan.assignments.map { ($0.pod, $0.node) }) { $1 }
        let pods: [Int] = snapshot.pods.indices.filter {
            let pod: PodState = snapshot.pods[$0]
            return pod.node ?? placed[pod.key] != nil && !pod.isTerminating && pod.standIn == nil
        }
        let obstacles: [Int: TakeBackRule.Obstacle] = Self.obstacles(to: pods, in: snapshot)
        var found: [Int: BlockedGuarantee] = [:]
        for model in models.all {
            var search: Self = Self(
                plan.shares.filter { $0.model == model }, snapshot.nodes.filter { models[$0.name] == model })
            for index in pods where snapshot.pods[index].usesDevices {
                let pod: PodState = snapshot.pods[index]
                if let node = pod.node ?? placed[pod.key] { search.add(pod, on: node, obstacles[index]) }
            }
            found.merge(search.blocked(in: plan.queue, snapshot)) { first, _ in first }
        }
        return found
    }

    private static func obstacles(to placed: [Int], in snapshot: ClusterSnapshot) -> [Int: TakeBackRule.Obstacle] {
        let (pods, hierarchy) = (snapshot.pods, GroupHierarchy(snapshot.groups))
        var counts: [ControllerKey: Int] = [:]
        for pod in placed where pods[pod].jobRetries != nil { counts[pods[pod].controller, default: 0] += 1 }
        return TakeBackRule(.now, budgets: BudgetIndex(snapshot.budgets), podCountByJob: counts).firmPods(
            placed, in: pods, gang: { pods[$0].group.map(hierarchy.gang(of:)) }, group: snapshot.group)
    }

    private init(_ shares: [GuaranteedShare], _ nodes: [NodeState]) {
        self.shares = Dictionary(shares.map { ($0.owner, $0) }) { $1 }
        for node in nodes {
            let claimable: Int = node.claimableDevices?.devices.count(where: \.isAccelerator) ?? 0
            self.nodes[node.name] = Node(
                state: node, thousandths: node.isClosed ? 0 : 1000 * max(claimable, node.cardCount))
        }
    }

    private mutating func add(_ pod: PodState, on node: NodeName, _ obstacle: TakeBackRule.Obstacle?) {
        if self.shares[pod.key.namespace]?.borrowed ?? 0 > 0, !pod.isDaemonOrStaticPod {
            self.nodes[node]?.borrowers.append((pod, obstacle))
        } else {
            self.nodes[node]?.thousandths -= pod.cardThousandths
        }
    }

    private func blocked(in queue: [QueueEntry], _ snapshot: ClusterSnapshot) -> [Int: BlockedGuarantee] {
        let nodes: [Node] = snapshot.nodes.compactMap { self.nodes[$0.name] }
        var due: [String: Int] = self.shares.mapValues { $0.guaranteed - $0.held }
        var answers: [Demand: BlockedGuarantee?] = [:]
        var found: [Int: BlockedGuarantee] = [:]
        for (position, entry) in queue.enumerated() where due[entry.owner, default: 0] > 0 {
            let pods = entry.pods.compactMap(snapshot.podIndex).map { snapshot.pods[$0] }.filter(\.usesDevices)
            let thousandths: Int = pods.reduce(0) { $0 + $1.cardThousandths }
            guard let pod = pods.first, entry.start != .unknown(.doesNotFit),
                thousandths <= due[entry.owner, default: 0]
            else { continue }
            due[entry.owner, default: 0] -= thousandths
            let demand = Demand(
                owner: entry.owner, priority: pod.priority, podCount: pods.count, requests: pod.requests,
                constraints: pod.constraints)
            let answer: BlockedGuarantee? = answers[demand] ?? self.blockers(of: demand, like: pod, on: nodes)
            answers.updateValue(answer, forKey: demand)
            found[position] = answer
        }
        return found
    }

    /// Names the owner and cause that have the most pods in the way. Ties go by the order of the nodes.
    private func blockers(of demand: Demand, like pod: PodState, on nodes: [Node]) -> BlockedGuarantee? {
        typealias Blocker = (protected: PodKey, thousandths: Int, cause: BlockedGuarantee.Cause)
        let size: Int = max(1, pod.cardThousandths)
        var (placeCount, blockedCount): (Int, Int) = (0, 0)
        var blockers: [Blocker] = []
        for node in nodes where node.thousandths >= size && pod.couldUseDevices(of: node.state) {
            let staying: [Blocker] = node.borrowers.compactMap { other, obstacle in
                if other.priority > pod.priority, other.isSparedByLowerPriorities {
                    return (other.key, other.cardThousandths, .higherPriority)
                }
                return obstacle.map { ($0.protectedPod, other.cardThousandths, BlockedGuarantee.Cause($0.protection)) }
            }
            let places: Int = max(0, staying.reduce(node.thousandths) { $0 - $1.thousandths }) / size
            placeCount += places
            guard placeCount < demand.podCount else { return nil }
            blockedCount += node.thousandths / size - places
            if node.thousandths / size > places { blockers += staying }
        }
        let groups = blockers.grouped { [$0.protected.namespace, "\($0.cause)"] }
        guard placeCount + blockedCount >= demand.podCount, let most = groups.max(by: { $0.count < $1.count }),
            let borrower = self.shares[most[0].protected.namespace]
        else { return nil }
        return BlockedGuarantee(
            owner: demand.owner, borrower: borrower, cause: most[0].cause, pods: Set(most.map(\.protected)).sorted())
    }
}
