public import SchedulingCycle
public import SchedulingModel

/// Decides which bought nodes to scale down: empty ones after a delay, and under-used ones if their pods provably fit
/// elsewhere and the savings justify the disruption.
///
/// The proof is a plan for the cluster without the node. The planner places the node's pods, and the verifier checks
/// the result. Gangs move as a whole or not at all. Pool minimums, protected pods and disruption budgets apply to all
/// nodes of one call together.
public struct ConsolidationPlanner: Sendable {
    /// How long a node must have been empty.
    public var emptyDelaySeconds: Int64 = 300
    /// The period over which savings are counted, in hours: as long as the cluster is expected to stay the same.
    public var savingHours = 4.0
    package var stopPrices: StopPrices = StopPrices()
    /// Whether pods may be moved together, as far as the `Limits` do not say.
    package var mayMove: @Sendable ([PodState]) -> Bool = { _ in true }
    /// The prices of the nodes that are given up once they are empty, in millionths of a dollar per hour.
    package var nodePrices: [NodeName: Int64] = [:]
    /// A job that may end at any time moves only to save what its own devices cost in so many hours.
    private static let leastGainHours: Double = 2
    /// The maximum number of under-used nodes that are tried in one call, highest savings first.
    public var trialLimit = 16
    public var configuration: PlannerConfiguration

    public init(configuration: PlannerConfiguration = PlannerConfiguration()) {
        self.configuration = configuration
        self.configuration.searchesFixes = false
        self.configuration.provesBound = false
    }

    /// A node that a pool bought.
    public struct OwnedNode: Hashable, Sendable {
        public var name: NodeName
        /// The name of the node's `NodePool`.
        public var pool: String
        public var pricePerHourMicroUSD: Int64
        /// When the last pod left; nil while there are pods.
        public var emptySinceSeconds: Int64?
        /// Whether the node is protected from disruption by `karpenter.sh/do-not-disrupt`,
        /// `cluster-autoscaler.kubernetes.io/scale-down-disabled` or similar.
        public var mustStay: Bool

        public init(
            name: NodeName, pool: String, pricePerHourMicroUSD: Int64, emptySinceSeconds: Int64? = nil,
            mustStay: Bool = false
        ) {
            self.name = name
            self.pool = pool
            self.pricePerHourMicroUSD = pricePerHourMicroUSD
            self.emptySinceSeconds = emptySinceSeconds
            self.mustStay = mustStay
        }
    }

    /// Which pods and nodes may be disrupted, and how many at once.
    public struct Limits: Hashable, Sendable {
        /// Pods marked `do-not-disrupt` or `safe-to-evict: "false"`, and pods that no controller would create again.
        public var protectedPods: Set<PodKey> = []
        /// Pod disruption budgets: the pods that each budget selects, and how many evictions it allows now.
        public var podBudgets: [PodBudget] = []
        /// How many nodes may still be disrupted now, per pool. A pool that is not listed has no limit.
        public var nodeBudgets: [String: Int] = [:]
        /// Nodes to which no pod may move. If the planner would move a pod there, the pod's current node is not scaled
        /// down.
        public var closedNodes: Set<NodeName> = []
        /// Empty nodes to keep ready, per pool.
        public var headroom: [String: Int] = [:]

        public init() {}
    }

    public struct PodBudget: Hashable, Sendable {
        public var pods: Set<PodKey>
        public var allowedDisruptions: Int

        public init(pods: Set<PodKey>, allowedDisruptions: Int) {
            self.pods = pods
            self.allowedDisruptions = allowedDisruptions
        }
    }

    /// One node to scale down.
    public struct ScaleDown: Hashable, Sendable {
        public var node: NodeName
        /// The new assignments of the node's pods and of the other members of their gangs; empty for an empty node.
        public var moves: [Assignment]
        public var savedPerHourMicroUSD: Int64
    }

    /// Chooses empty nodes first, then under-used nodes. Within each kind, the most expensive node comes first, and
    /// ties are broken by name. Each choice takes the earlier ones into account.
    ///
    /// - Throws: `RefusedPlan` if the verifier rejects a trial, which is a bug in Berth.
    public func plan(
        _ snapshot: ClusterSnapshot, owned: [OwnedNode], pools: [NodePool], limits: Limits, atSeconds now: Int64
    ) throws(RefusedPlan) -> [ScaleDown] {
        try self.plan(
            Trial(snapshot, self.configuration, atSeconds: now), owned: owned, pools: pools, limits: limits,
            atSeconds: now)
    }

    /// Like the `plan` for a snapshot, but by the trial's guarantees and holds.
    package func plan(
        _ trial: Trial, owned: [OwnedNode], pools: [NodePool], limits: Limits, atSeconds now: Int64
    ) throws(RefusedPlan) -> [ScaleDown] {
        var ledger = ConsolidationLedger(trial, pools: pools, owned: owned, limits: limits)
        let byPrice = owned.sorted { ($1.pricePerHourMicroUSD, $0.name) < ($0.pricePerHourMicroUSD, $1.name) }
        for node in byPrice {
            guard let since = node.emptySinceSeconds, now - since >= self.emptyDelaySeconds,
                ledger.movablePods(on: node.name)?.isEmpty == true, ledger.mayScaleDown(node)
            else { continue }
            ledger.scaleDown(node, moves: [])
        }
        var trials = 0
        for node in byPrice where node.emptySinceSeconds == nil && trials < self.trialLimit {
            guard ledger.mayScaleDown(node), let indexes = ledger.movablePods(on: node.name), !indexes.isEmpty,
                ledger.mayMove(indexes), case let pods = indexes.map({ ledger.snapshot.pods[$0] }),
                case let gain = self.gainHours(moving: pods, off: node.name, ledger.snapshot, atSeconds: now), gain > 0
            else { continue }
            trials += 1
            if let moves = try ledger.moves(of: indexes, awayFrom: node.name),
                case let added = self.addedCost(of: moves, off: node, in: ledger.snapshot, atSeconds: now),
                added == 0 || added < gain * Double(node.pricePerHourMicroUSD)
            {
                ledger.scaleDown(node, moves: moves)
            }
        }
        return ledger.scaleDowns
    }

    /// The hours for which the pods would keep the node, less the cost of the disruption: the work that the pods lose,
    /// and their Jobs' back-off. That is valued at the node's price per device, so a gang on many nodes counts with all
    /// of its devices. 0 if that is too little, or if something protects the pods.
    package func gainHours(
        moving pods: [PodState], off name: NodeName, _ snapshot: ClusterSnapshot, atSeconds now: Int64
    ) -> Double {
        guard self.mayMove(pods) else { return 0 }
        let node: NodeState = snapshot.nodeIndex(of: name).map { snapshot.nodes[$0] } ?? NodeState(name: name)
        let work: MovedWork = MovedWork(pods: pods, nowSeconds: now)
        let lostHours: Double =
            work.lostHours(self.stopPrices) + Double(self.stopPrices.restartSeconds) / 3600 + work.backOffHours
        let share: Double = Self.share(of: pods, on: node)
        let kept: Lifetime = Lifetime(of: pods.filter { $0.node == name }, within: self.savingHours, atSeconds: now)
        let gain: Double = kept.hours - lostHours * share
        // Only an estimate needs a margin.
        return kept.isCertain || gain > Self.leastGainHours * min(1, share) ? max(0, gain) : 0
    }

    /// What the destinations are expected to cost after their present pods have ended, in millionths of a dollar.
    ///
    /// Infinite if pods that fill their node might prolong a more expensive one. They would save little, because new work would
    /// take those free devices too, and they could keep the destination for far longer than `savingHours`.
    private func addedCost(
        of moves: [Assignment], off node: OwnedNode, in snapshot: ClusterSnapshot, atSeconds now: Int64
    ) -> Double {
        let moved: [PodState] = moves.compactMap { snapshot.podIndex(of: $0.pod) }.map { snapshot.pods[$0] }
        let users: [PodState] = moved.filter { $0.node == node.name && $0.usesDevices }
        let isFull: Bool =
            !users.isEmpty
            && snapshot.nodeIndex(of: node.name).map { Self.share(of: users, on: snapshot.nodes[$0]) >= 1 } == true
        let destinations: [NodeName: [Assignment]] = Dictionary(grouping: moves, by: \.node)
        let residents: [NodeName?: [PodState]] = Dictionary(
            grouping: snapshot.pods.filter {
                $0.node.map(destinations.keys.contains) == true && !$0.isDaemonOrStaticPod && !$0.isTerminating
            }, by: \.node)
        return destinations.sorted { $0.key < $1.key }.reduce(0) { sum, destination in
            guard let price = self.nodePrices[destination.key] else { return sum }
            let coming: [PodState] = destination.value.compactMap { snapshot.podIndex(of: $0.pod) }
                .map { snapshot.pods[$0] }.filter { $0.node != destination.key }
            let present: [PodState] = residents[destination.key] ?? []
            let before: Lifetime = Lifetime(of: present, within: self.savingHours, atSeconds: now)
            let after: Lifetime = Lifetime(of: present + coming, within: self.savingHours, atSeconds: now)
            if isFull, !coming.isEmpty, price > node.pricePerHourMicroUSD, !before.isCertain { return .infinity }
            return sum + Double(price) * max(0, after.hours - before.hours)
        }
    }

    /// The share of a node's devices that the pods hold, with at least one device counted. The share can exceed 1 if
    /// the pods also hold devices on other nodes.
    package static func share(of pods: [PodState], on node: NodeState) -> Double {
        let held = pods.reduce(0) { $0 + $1.deviceCount }
        var claimable: Int = 0
        if let inventory = node.claimableDevices {
            // Other devices, such as network cards, count only if they also count in `held`.
            let wanted: [DeviceSelection] = pods.filter { $0.claimedWorkDeviceCount > 0 }
                .flatMap(\.constraints.deviceClaims).flatMap(\.requests).compactMap { $0.alternatives.first?.selection }
            let claimed: Set<Int> = Set(Set(wanted).flatMap { inventory.selections[$0]?.matching ?? [] })
            let cards: [Int] = inventory.cards
            let counted: [Int] = cards.indices.filter { inventory.devices[$0].isAccelerator || claimed.contains($0) }
            claimable = Set(counted.map { cards[$0] }).count
        }
        let all = node.devicePools.reduce(claimable) { $0 + $1.deviceCount * $1.slotsPerDevice }
        return Double(max(1, held)) / Double(max(1, all))
    }
}
