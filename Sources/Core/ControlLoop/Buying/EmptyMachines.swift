import CapacityPlanner
import SchedulingCycle
import SchedulingModel

/// Keeps waiting pods off the empty bought machines that cost much more than the machine Berth would buy for them.
/// A pod would keep such a machine for as long as it runs.
///
/// 1. A new pod counts with the cheapest machine that can run it. It avoids more expensive ones, and so stays pending.
/// 2. A survey plans its purchase. If that machine costs more, for example because several pods share it, the pod
///    counts with that price. If nothing can be bought, or the pod has waited for a join time, it takes any machine.
///    So does a pod that would otherwise evict others.
/// 3. An avoided machine is not scaled down until the cloud has accepted the cheaper launch.
struct EmptyMachines: Sendable {
    /// The nodes that each pod avoids, cheapest first.
    private(set) var avoided: [PodKey: [NodeName]] = [:]
    /// When the first pod stops avoiding nodes.
    private(set) var deadline: Instant?
    /// The prices of the avoided nodes.
    private var prices: [NodeName: Int64] = [:]
    /// The pods with devices that have no node yet, and may avoid some.
    private var waiting: Set<PodKey> = []
    /// The nodes of cloud machines to which no work is bound. Nil until the first review with pools.
    private var unused: Set<NodeName>?

    /// Whether a machine costs at most a quarter more than the pod's own.
    private static func isAffordable(_ price: Int64, beside own: Int64) -> Bool { price - price / 5 <= own }

    /// Updates `avoided`.
    ///
    /// - Parameters:
    ///   - kept: The last snapshot, and all changes since.
    ///   - offSpot: See `SpotAvoidance.pods`.
    /// - Complexity: Linear in the changes. While pods wait beside an empty machine, also in those pods, and in
    ///   the machines and offerings for each kind of pod. Each such machine with nominees is compared with each pod.
    mutating func review(
        since kept: KeptSnapshot, _ facts: DecidedFacts, offSpot: Set<PodKey>, _ waits: PurchaseWaits,
        _ view: ClusterView
    ) {
        self.noteChanges(since: kept, view)
        (self.avoided, self.prices, self.deadline) = ([:], [:], nil)
        guard !self.waiting.isEmpty, case let machines = view.machinesToGiveUp(among: self.unused ?? [], facts),
            !machines.isEmpty
        else { return }
        self.waiting = self.waiting.filter { view.pods[$0].map { view.now < view.endOfChoice(of: $0.state) } == true }
        var hurried: [PodGroupKey: Bool] = [:]
        let held: Set<StandIn?> = Set(facts.standIns.values.map(\.standIn))
        let pods: [PodState] = view.stayingPods(self.waiting).compactMap { state in
            guard view.decisions[state.key] == nil, facts.lostReplicas[state.key] == nil,
                !held.contains(Holds.moved(state, view.gangs.gang(of: state)))
            else { return nil }
            if let gang = view.gangs.gang(of: state) {
                // A gang that has run, or runs in part, pays for its other nodes while it waits.
                let hasBegun: Bool = hurried[gang] ?? (facts.restartedGangs[gang] != nil || view.usesDevices(gang))
                hurried[gang] = hasBegun
                if hasBegun { return nil }
            }
            var pod: PodState = state
            if offSpot.contains(pod.key) { pod.constraints.avoidsSpot = true }
            return pod
        }
        guard !pods.isEmpty else { return }
        let offerings: [NodeOffering] = view.templates.pools
            .blocking(view.launches.backoff.blocked(atSeconds: view.now.seconds)).flatMap(\.offerings)
            .filter { !$0.isBlocked }.sorted { $0.pricePerHourMicroUSD < $1.pricePerHourMicroUSD }
        let contested: [EmptyMachine] = machines.filter { !$0.keepsNominees(beside: pods, view) }
        for (demand, equals) in Dictionary(grouping: pods, by: PodDemand.init) {
            let example: PodState = demand.podAlone
            guard case let suitable = contested.filter({ $0.node.runs(example) }), !suitable.isEmpty,
                let cheapest = offerings.first(where: { $0.runs(example) })
            else { continue }
            self.avoid(suitable, for: equals, leastPrice: cheapest.pricePerHourMicroUSD, waits, view)
        }
    }

    private mutating func avoid(
        _ suitable: [EmptyMachine], for pods: [PodState], leastPrice: Int64, _ waits: PurchaseWaits, _ view: ClusterView
    ) {
        for pod in pods {
            let own: Int64 = max(leastPrice, waits.ownPrice(of: pod.key))
            // A newer machine may have been bought for the pod. So no pod can cause one purchase after another.
            let expensive: [EmptyMachine] = suitable.filter {
                !Self.isAffordable($0.price, beside: own) && $0.orderSeconds < view.creationSeconds(of: pod)
                    && ($0.nominees.isEmpty || $0.mayLoseNominees(to: pod, view))
            }
            guard !expensive.isEmpty else { continue }
            self.avoided[pod.key] = expensive.map(\.node.name)
            for machine in expensive { self.prices[machine.node.name] = machine.price }
            self.deadline = min(self.deadline ?? .max, view.endOfChoice(of: pod))
        }
    }

    private mutating func noteChanges(since kept: KeptSnapshot, _ view: ClusterView) {
        let isComplete: Bool = self.unused != nil && !kept.isDiscarded
        var unused: Set<NodeName> = self.unused.take() ?? []
        var nodes: Set<NodeName> = isComplete ? kept.changedNodes : unused.union(view.nodes.keys)
        for key in isComplete ? kept.changedPods : self.waiting.union(view.pods.values.map(\.state.key)) {
            let pod: ObservedPod? = view.pods[key]
            for case let node? in [kept.snapshot.pod(key)?.node, pod?.state.node] { nodes.insert(node) }
            if let pod, pod.state.node == nil, pod.state.usesDevices, view.choosesNode(of: pod) {
                self.waiting.insert(key)
            } else {
                self.waiting.remove(key)
            }
        }
        for name in nodes {
            let isUnused: Bool =
                view.nodes[name]?.machine != nil
                && view.cluster.pods(on: name).allSatisfy {
                    $0.state.node == nil || $0.state.isDaemonOrStaticPod || $0.state.isTerminating
                }
            if isUnused { unused.insert(name) } else { unused.remove(name) }
        }
        self.unused = unused
    }

    /// Call it instead of `review` while there are no pools.
    mutating func rest() { if self.unused != nil { self = EmptyMachines() } }

    /// Removes the preemptions for pods that could have an empty machine.
    ///
    /// - Returns: The new own prices of these pods, which let them take any.
    func admitPreemptors(of plan: inout Plan) -> [PodKey: Int64] {
        guard !self.avoided.isEmpty else { return [:] }
        let admitted: [PodKey] = plan.preemptions.flatMap(\.reservations).map(\.pod)
            .filter { self.avoided[$0] != nil }
        plan.preemptions.removeAll { $0.reservations.contains { self.avoided[$0.pod] != nil } }
        return Dictionary(admitted.map { ($0, .max) }) { $1 }
    }

    // MARK: Surveys

    /// The new own prices of the pods that may now take an avoided node. Their purchases are no longer needed as planned.
    func raisedPrices(_ supplies: [PodKey: Supply]) -> [PodKey: Int64] {
        self.avoided.reduce(into: [:]) { raised, avoided in
            let price: Int64 =
                switch supplies[avoided.key] {
                case .buyable(let price)?: price
                case .unavailable?: .max
                case .coming?, nil: .min
                }
            guard let cheapest = avoided.value.first.flatMap({ self.prices[$0] }),
                Self.isAffordable(cheapest, beside: price)
            else { return }
            raised[avoided.key] = price
        }
    }

    /// One avoided node for each pod whose own machine may still be refused.
    func fallbacks(_ outlook: Outlook, _ view: ClusterView) -> Set<NodeName> {
        guard !self.avoided.isEmpty else { return [] }
        let ordered: [Assignment] = outlook.plan.assignments.filter {
            outlook.future.tokens[$0.node].flatMap { view.launches[$0] }?.claim.phase == .launching
        }
        let closed: Set<NodeName> = view.closedNodes()
        return (outlook.demand.map(\.pod) + ordered.map(\.pod)).reduce(into: []) { nodes, pod in
            let left: [NodeName] = self.avoided[pod, default: []].filter { !nodes.contains($0) }
            // A scale-down that has begun can still be cancelled.
            let node: NodeName? =
                left.first { !closed.contains($0) } ?? left.first { view.fate(of: $0) != .stays && !view.isTaken($0) }
            if let node { nodes.insert(node) }
        }
    }
}

/// A bought node without work, which is scaled down unless it gets some.
private struct EmptyMachine {
    let node: NodeState
    let pool: String
    let price: Int64
    /// When it was ordered, in seconds since 1970.
    let orderSeconds: Int64
    /// The pods that are nominated to it. They keep it anyway, unless other pods displace them.
    let nominees: [PodState]

    /// Whether the pod is no nominee, and may go before all nominees: by its priority, or by its team's guarantee.
    func mayLoseNominees(to pod: PodState, _ view: ClusterView) -> Bool {
        let policy: QueuePolicy = view.configuration.planner.queue
        return self.nominees.allSatisfy { $0.priority < pod.priority }
            || policy.guarantees[policy.owner(of: pod)] != nil && !self.nominees.contains { $0.key == pod.key }
    }

    /// Whether it has nominees, and capacity for them beside all waiting pods that may go first.
    func keepsNominees(beside waiting: [PodState], _ view: ClusterView) -> Bool {
        guard !self.nominees.isEmpty else { return false }
        var wanted: ResourceAmounts = self.nominees.reduce(into: ResourceAmounts()) { $0.add($1.requests) }
        for pod in waiting where self.mayLoseNominees(to: pod, view) && self.node.runs(pod) {
            wanted.add(pod.requests)
            // Claimed devices are not among the requests.
            if pod.claimsDevices || wanted.entries.contains(where: { $0.amount > self.node.allocatable[$0.name] }) {
                return false
            }
        }
        return true
    }
}

extension ClusterView {
    /// A node with a longer delay before its scale-down counts as staying.
    private static let longestIdleMillis: Int64 = 86_400_000

    /// The empty bought nodes that nothing but nominations keeps: cheapest first, then by name.
    fileprivate func machinesToGiveUp(among unused: Set<NodeName>, _ facts: DecidedFacts) -> [EmptyMachine] {
        lazy var held: Set<NodeName> = Set(facts.standIns.values.compactMap(\.nominatedNode))
            .union(facts.boughtNodes.values)
        lazy var nominees: [NodeName: [PodState]] = facts.nominations.reduce(into: [:]) { nominees, nomination in
            if let pod = self.pods[nomination.key] { nominees[nomination.value, default: []].append(pod.state) }
        }
        var machines: [EmptyMachine] = []
        for node in unused.compactMap({ self.nodes[$0] }) {
            guard let launch = node.machine.flatMap(self.launches.token).flatMap({ self.launches[$0] }),
                !node.refusesDisruption, !node.isUpgrading, node.slice == nil, !held.contains(node.name),
                !self.isTaken(node.name), !self.awaitsMove(launch),
                self.idleMillis(of: node.name) < Self.longestIdleMillis,
                self.workPods(on: node.name).allSatisfy(\.state.isTerminating)
            else { continue }
            machines.append(
                EmptyMachine(
                    node: node, pool: launch.claim.pool, price: self.price(of: launch.claim),
                    orderSeconds: launch.claim.sinceMillis / 1000, nominees: nominees[node.name] ?? []))
        }
        machines.sort { ($0.price, $0.node.name) < ($1.price, $1.node.name) }
        guard !machines.isEmpty,
            self.templates.pools.contains(where: { $0.minNodes(atSeconds: self.wallSeconds) + $0.warmNodes > 0 })
        else { return machines }
        // The most expensive nodes are scaled down first, so the cheapest stay as a pool's minimum or warm nodes.
        let closed: Set<NodeName> = self.closedNodes()
        let staying: [NodeName] = self.poolsWithoutLeaving.flatMap { pool in
            let open: [EmptyMachine] = machines.filter {
                $0.pool == pool.name && $0.nominees.isEmpty && !closed.contains($0.node.name)
            }
            return open.prefix(max(0, pool.warmNodes, pool.minNodes - (pool.nodeCount - open.count))).map(\.node.name)
        }
        return machines.filter { !staying.contains($0.node.name) }
    }

    /// Whether Berth decides where the pod goes.
    fileprivate func choosesNode(of pod: ObservedPod) -> Bool {
        self.configuration.foreignPods?.contains(pod.state.key) == false || pod.mechanism != .scheduler
    }

    /// Whether a member with devices has a node.
    func usesDevices(_ gang: PodGroupKey) -> Bool {
        self.stayingMembers(of: gang).contains { $0.state.usesDevices && self.place(of: $0) != nil }
    }

    /// From when the pod takes any machine: it has waited as long as a machine may take to join, or its deadline leaves
    /// no more time than that.
    fileprivate func endOfChoice(of pod: PodState) -> Instant {
        let waited: Instant =
            self.configuration.instant(at: WallTime(seconds: self.creationSeconds(of: pod)))
            + self.configuration.joinMillis
        guard let start = pod.deadline?.latestStartSeconds else { return waited }
        return min(waited, self.configuration.instant(at: WallTime(seconds: start)) - self.configuration.joinMillis)
    }

    /// A pod that is only planned would be created now.
    fileprivate func creationSeconds(of pod: PodState) -> Int64 {
        pod.creationSeconds > 0 ? pod.creationSeconds : self.wallSeconds
    }
}

extension PodState {
    /// The pod with an affinity against these nodes.
    func avoiding(_ nodes: [NodeName]) -> PodState {
        var pod: PodState = self
        let others: LabelRequirement = LabelRequirement(key: "", .isNotIn(.init(nodes.map(\.rawValue))))
        let terms: [NodeSelectorTerm]? = self.constraints.requiredNodeAffinity?.terms.map {
            NodeSelectorTerm(labels: $0.labels, fields: $0.fields + [others])
        }
        pod.constraints.requiredNodeAffinity = NodeSelector(terms ?? [NodeSelectorTerm(fields: [others])])
        return pod
    }
}
