import SchedulingCycle
import SchedulingModel

/// A `Trial` with additional nodes that could be bought. A pod that the trial has placed stays on its node in later
/// steps.
///
/// How to use it: 1. `add` nodes. 2. `replan` places the pending pods and verifies the result. 3. `dropUnusedNodes`.
/// Then continue with 1, or finish with `purchasePlan`. A copy of the value is a separate trial.
struct PurchaseTrial {
    let original: ClusterSnapshot
    /// Has the bought nodes, and the pods that have started.
    private var base: Trial
    /// The node of each pod that has started, by its position in `original`.
    private var starts: [Int: NodeName] = [:]
    private var bought: [BoughtNode] = []
    private var launchCount = 0
    private var nodeCount = 0
    /// Pending pods that `replan` leaves out, so that they cannot take the nodes that are bought for others.
    var withheld: Set<Int> = []
    /// The keys of node labels whose value must be the same for all members of a gang. A new node without such a label
    /// gets a unique value.
    private let domainLabels: [String]

    /// Nil unless it was asked for since the last change of the cluster.
    private var unheld: UnheldCapacity?

    private struct BoughtNode {
        var state: NodeState
        var offering: Int
        var group: PodGroupKey?
        var isUsefulInPart: Bool
    }

    /// - Parameter plan: The trial's plan.
    init(_ trial: Trial, plan: Plan) {
        self.original = trial.snapshot
        self.domainLabels = Self.domainLabels(of: self.original)
        self.base = trial
        self.start(plan.assignments)
    }

    private var pods: [PodState] { self.original.pods }

    private func node(of pod: Int) -> NodeName? { self.pods[pod].node ?? self.starts[pod] }

    private mutating func start(_ assignments: [Assignment]) {
        self.base.start(assignments)
        for place in assignments {
            if let pod = self.original.podIndex(of: place.pod) { self.starts[pod] = place.node }
        }
    }

    var boughtNodeCount: Int { self.bought.count }

    /// Bought nodes per offering.
    var usedNodes: [Int: Int] {
        self.bought.reduce(into: [:]) { $0[$1.offering, default: 0] += 1 }
    }

    func pricePerHourMicroUSD(_ available: AvailableOfferings) -> Int64 {
        self.bought.reduce(0) { $0 + available.offerings[$1.offering].pricePerHourMicroUSD }
    }

    func isPending(_ pod: Int) -> Bool { self.node(of: pod) == nil }

    func placedCount(of pods: [Int]) -> Int { pods.count { !self.isPending($0) } }

    /// See `Trial.turn`.
    func turn(of pod: Int) -> Int { self.base.turn(of: self.pods[pod].key) }

    /// - Returns: The names of the new nodes.
    @discardableResult
    mutating func add(_ launches: [Launch], for group: PodGroupKey?) -> [NodeName] {
        let first: Int = self.bought.count
        self.unheld = nil
        for launch in launches {
            self.launchCount += 1
            for _ in 0..<launch.count {
                self.nodeCount += 1
                var state = Self.node(of: launch, launch: self.launchCount, number: self.nodeCount)
                for key in self.domainLabels where state.labels[key] == nil { state.labels[key] = "(\(state.name))" }
                self.bought.append(
                    BoughtNode(
                        state: state, offering: launch.offering, group: group, isUsefulInPart: launch.isUsefulInPart))
            }
        }
        self.base.add(self.bought[first...].map(\.state))
        return self.bought[first...].map(\.state.name)
    }

    private static func domainLabels(of snapshot: ClusterSnapshot) -> [String] {
        let axes = snapshot.groups.flatMap { group in
            group.topology.filter(\.isRequired).map(\.axis) + [group.exclusiveAxis].compactMap(\.self)
        }
        return Set(axes).compactMap { axis in
            guard case .label(let key) = axis, snapshot.nodes.contains(where: { $0.labels[key] != nil }) else {
                return nil
            }
            return key
        }
    }

    private static func node(of launch: Launch, launch number: Int, number position: Int) -> NodeState {
        launch.template.expected(
            // No Kubernetes name begins with a bracket, so the name is unique.
            as: NodeName("(new \(launch.pool) \(position))"), launch: "\(number)", sharedLevel: launch.sharedLevel,
            sharesNVLink: launch.sharesNVLink)
    }

    private var trial: Trial {
        var trial: Trial = self.base
        trial.withheld.formUnion(self.withheld.map { self.pods[$0].key })
        return trial
    }

    /// The cluster with the bought nodes.
    var snapshot: ClusterSnapshot { self.base.snapshot }

    mutating func unheldCapacity() -> UnheldCapacity {
        let capacity: UnheldCapacity = self.unheld ?? UnheldCapacity(self.trial)
        self.unheld = capacity
        return capacity
    }

    func markets(of pods: [Int]) -> ServiceMarkets { ServiceMarkets(of: pods.map { self.pods[$0] }, in: self.snapshot) }

    /// Places pending pods and binds them in the trial.
    ///
    /// - Parameter nodes: For some pods, the node that they try first, as they will once it is bought.
    mutating func replan(holding nodes: [Int: NodeName] = [:]) throws(RefusedPlan) {
        var trial: Trial = self.trial
        for (pod, node) in nodes { trial[self.pods[pod].key]?.boughtNode = node }
        let starts: [Assignment] = try trial.starts()
        self.start(starts)
        if !starts.isEmpty { self.unheld = nil }
    }

    /// Like `replan`, for pods that fitted nowhere before the purchases. Most such calls need no plan: these pods can only
    /// use what is left of the new nodes, or nodes that the buyers had reserved.
    mutating func placeOnLeftovers(_ pods: [Int]) throws(RefusedPlan) {
        let waiting: [PodState] = pods.filter(self.isPending).map { self.pods[$0] }
        guard !self.bought.isEmpty, !waiting.isEmpty else { return }
        let released: [Int] = self.base.releasedNodes.compactMap(self.original.nodeIndex)
        var left: [NodeName: NodeState] = Dictionary(
            (self.bought.map(\.state) + released.map { self.original.nodes[$0] }).map { ($0.name, $0) }
        ) { $1 }
        for pod in self.base.pods(on: Set(left.keys)) {
            guard let name = pod.node, let before = left[name]?.allocatable else { continue }
            for entry in pod.requests.entries {
                left[name]?.allocatable[entry.name] = max(0, before[entry.name] - entry.amount)
            }
        }
        func mayStart(_ pod: PodState) -> Bool {
            pod.followsOtherPods || pod.claimsDevices || left.values.contains(where: pod.couldUseDevices)
        }
        if waiting.contains(where: mayStart) { try self.replan() }
    }

    /// Like `replan`, but each pod first tries the node that the search chose for it.
    ///
    /// - Parameter first: The number of nodes that were bought before the search.
    mutating func replan(following contents: [CapacityPlanner.Choice.Node], after first: Int) throws(RefusedPlan) {
        var (nodes, rest) = ([Int: NodeName](), Dictionary(grouping: contents, by: \.offering))
        let planned = self.bought[first...].map { rest[$0.offering]?.popLast() }
        // Some of a service's machines may be in another market than the search chose.
        var moved = rest.sorted { $0.key < $1.key }.flatMap(\.value)
        for (node, content) in zip(self.bought[first...], planned) {
            for pod in (content ?? moved.popLast())?.pods ?? [] { nodes[pod] = node.state.name }
        }
        try self.replan(holding: nodes)
    }

    /// Those of these pods that may not borrow, now that the others have started.
    func aboveGuarantee(among pods: [Int]) throws(RefusedPlan) -> [PendingPod] {
        guard self.base.hasGuarantees, case let waiting = Set(pods.filter(self.isPending).map { self.pods[$0].key }),
            !waiting.isEmpty, waiting.count < pods.count
        else { return [] }
        var trial: Trial = self.trial
        trial.withheld.subtract(waiting)
        return try trial.podsAboveGuarantee().filter { waiting.contains($0.pod) }
    }

    /// Removes bought nodes that are still empty.
    mutating func dropUnusedNodes() {
        let unused: Set<NodeName> = Set(self.bought.map(\.state.name)).subtracting(self.starts.values)
        guard !unused.isEmpty else { return }
        self.bought.removeAll { unused.contains($0.state.name) }
        self.base.remove(unused)
        self.unheld = nil
    }

    /// If exactly one gang uses a bought node, attributes the node to that gang. The planner may have placed a gang on
    /// an identical node that was added for another gang.
    mutating func attributeNodes(to gangs: [CapacityDemand.Gang]) {
        var holders: [NodeName: Set<PodGroupKey>] = [:]
        for gang in gangs {
            for pod in gang.pods {
                if let node = self.node(of: pod) { holders[node, default: []].insert(gang.key) }
            }
        }
        for index in self.bought.indices {
            if let groups = holders[self.bought[index].state.name], groups.count == 1, let group = groups.first {
                self.bought[index].group = group
            }
        }
    }

    // MARK: Result

    func purchasePlan(
        demand: CapacityDemand, available: AvailableOfferings, interruptions: InterruptionModel,
        refusals: UnservedReasons,
        bound: Double
    ) -> PurchasePlan {
        let podsByNode = Dictionary(grouping: self.base.pods(on: Set(self.bought.map(\.state.name))), by: \.node)
        var order: [Lot] = []
        var lots: [Lot: [[PodKey]]] = [:]
        for node in self.bought {
            let lot = Lot(offering: node.offering, group: node.group)
            if lots[lot] == nil { order.append(lot) }
            lots[lot, default: []].append(podsByNode[node.state.name, default: []].map(\.key))
        }
        let members: [PodGroupKey?: [Int]] = Dictionary(demand.gangs.map { ($0.key, $0.pods) }) { $1 }
        let divisible: Set<Lot> = Set(
            self.bought.filter(\.isUsefulInPart).map { Lot(offering: $0.offering, group: $0.group) })
        let purchases = order.map { lot in
            var purchase: Purchase = Self.purchase(lot, podsByNode: lots[lot] ?? [], available, interruptions)
            purchase.isUsefulInPart = divisible.contains(lot)
            for pod in members[lot.group, default: []] {
                guard let node = self.node(of: pod), self.original.nodeIndex(of: node) != nil else { continue }
                purchase.membersByFreeNode[node, default: []].append(self.pods[pod].key)
            }
            return purchase
        }
        let waiting = self.pods.indices.filter { demand.isPending[$0] && self.isPending($0) }
        let unserved = waiting.map { index in
            let key = self.original.pods[index].key
            if demand.notForLackOfNodes.contains(key) { return UnservedPod(pod: key, reason: .notForLackOfNodes) }
            return refusals.unserved(key, at: index)
        }
        let cost = purchases.reduce(0) { $0 + $1.expectedCostPerHourMicroUSD }
        let lowerBound = Int64(min(max(0, bound), 9e18).rounded(.down))
        return PurchasePlan(
            purchases: purchases, unserved: unserved, lowerBoundPerHourMicroUSD: min(lowerBound, cost))
    }

    /// Identifies the nodes that form one purchase.
    private struct Lot: Hashable {
        var offering: Int
        var group: PodGroupKey?
    }

    private static func purchase(
        _ lot: Lot, podsByNode: [[PodKey]], _ available: AvailableOfferings, _ interruptions: InterruptionModel
    ) -> Purchase {
        let (offering, nodes) = (available.offerings[lot.offering], podsByNode.count)
        let expected = interruptions.expectedCostPerHour(offering, count: nodes, together: lot.group != nil)
        let onDemand = available.onDemand(like: lot.offering)
        var purchase = Purchase(
            pool: offering.pool, offering: offering.key, nodeCount: nodes,
            pricePerHourMicroUSD: offering.pricePerHourMicroUSD * Int64(nodes),
            expectedCostPerHourMicroUSD: Int64(expected.rounded()),
            onDemandPricePerHourMicroUSD: onDemand.map { $0.pricePerHourMicroUSD * Int64(nodes) },
            group: lot.group, pods: podsByNode.joined().sorted())
        purchase.podsByNode = podsByNode
        purchase.deviceCount = offering.deviceCount
        purchase.isPriceEstimated = offering.isPriceEstimated
        purchase.isOnDemandPriceEstimated = onDemand?.isPriceEstimated ?? false
        purchase.labels = available.pools[available.poolByOffering[lot.offering]]
            .chosenLabels(in: offering.template.labels)
        return purchase
    }
}
