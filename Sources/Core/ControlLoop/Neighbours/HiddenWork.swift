import CapacityPlanner
import SchedulingCycle
import SchedulingModel

/// The waiting work of one plan that another autoscaler may serve but does not see, and the placeholders that would show it.
/// In a pause, that is only the replicas of services.
struct HiddenWork {
    /// Whether Berth can buy the nodes itself.
    enum Purchase {
        /// Also if a limit forbids it, or if nothing is known yet.
        case possible
        /// The pools are sold out or broken.
        case failing
        case impossible
    }

    struct Workload {
        let work: Placeholder.Work
        let gang: PodGroupKey?
        let pods: [PodState]
        let lacksNodes: Bool
        let purchase: Purchase
    }

    /// In the order of the queue.
    private(set) var workloads: [Workload] = []
    private let autoscaler: OtherAutoscaler
    private let plan: Plan
    private let snapshot: ClusterSnapshot
    private let view: ClusterView
    private lazy var guarantees: GuaranteeRoom = GuaranteeRoom(self.view)
    private lazy var unheld: UnheldCapacity = UnheldCapacity(self.view.trial(after: self.plan, of: self.snapshot))
    private lazy var launchers: [PodGroupKey: [ObservedPod]] = self.view.waitingLaunchersByGang
    private var freeNodesByDemand: [PodDemand: [NodeName]] = [:]

    /// The most nodes that a placeholder excludes, so that it stays small.
    private static let exclusionLimit: Int = 100

    /// - Parameter handedOver: The pods that lose their gate instead.
    init(
        from autoscaler: OtherAutoscaler, _ plan: Plan, _ snapshot: ClusterSnapshot, _ decision: CapacityDecision,
        besides handedOver: Set<PodKey>, _ view: ClusterView
    ) {
        (self.autoscaler, self.plan, self.snapshot, self.view) = (autoscaler, plan, snapshot, view)
        let unserved: [PodKey: UnservedPod] = Dictionary((decision.purchases?.unserved ?? []).map { ($0.pod, $0) }) {
            $1
        }
        let served: Set<PodKey> = handedOver.union(plan.clearedPlaces.map(\.pod))
        let launching: Set<PodGroupKey> = Set(view.launches.busy.filter(\.isUnderWay).compactMap(\.claim.group))
        let hidden: [PendingPod] = plan.pending.filter { view.pods[$0.pod].map { $0.mechanism != .scheduler } ?? false }
        for (work, pending) in Dictionary(grouping: hidden, by: { Placeholder.Work(of: $0.pod, in: $0.group) }) {
            let pods: [PodState] = pending.compactMap { snapshot.podIndex(of: $0.pod) }.sorted().map {
                snapshot.pods[$0]
            }
            // A launcher or a head may be meant for an existing node.
            let workers: [PodState] = pods.contains(where: \.usesDevices) ? pods.filter(\.usesDevices) : pods
            guard workers.contains(where: autoscaler.mayServe), !view.isPaused || workers[0].replica != nil else {
                continue
            }
            let lacksNodes: Bool = pending.allSatisfy {
                if case .waitForTermination? = $0.fix {
                    false
                } else {
                    $0.reason.isForLackOfNodes && !served.contains($0.pod)
                }
            }
            let isComing: Bool =
                pending[0].group.map(launching.contains) == true
                || pods.contains { decision.newNodes[$0.key] != nil }
            self.workloads.append(
                Workload(
                    work: work, gang: pending[0].group, pods: pods, lacksNodes: lacksNodes && !isComing,
                    purchase: self.purchase(for: workers[0], unserved[workers[0].key])))
        }
        let turns: [PodKey: Int] = Dictionary(
            plan.queue.enumerated().flatMap { turn, entry in entry.pods.map { ($0, turn) } }, uniquingKeysWith: min)
        self.workloads.sort {
            (turns[$0.pods[0].key] ?? .max, $0.pods[0].key) < (turns[$1.pods[0].key] ?? .max, $1.pods[0].key)
        }
    }

    private func purchase(for pod: PodState, _ unserved: UnservedPod?) -> Purchase {
        guard !self.view.templates.pools.isEmpty, !self.view.isPaused else { return .impossible }
        guard let unserved, unserved.fullPools.isEmpty else { return .possible }
        if [.noOfferingFits, .needsNoAccelerator].contains(unserved.reason) { return .impossible }
        // The autoscaler knows neither a pool's limit nor who avoids spot. A lost replica cannot spare a turn.
        let mayTakeTurns: Bool =
            self.view.templates.pools.allSatisfy(\.spendLimits.isEmpty) && !pod.constraints.avoidsSpot
            && pod.replica?.loss == nil
        return unserved.reason == .offeringsExhausted && mayTakeTurns ? .failing : .possible
    }

    /// Why the workload gets no placeholders. If it gets them, it counts against its guarantee from now on.
    mutating func obstacle(to load: Workload) -> String? {
        let limitsSpending: Bool = self.view.configuration.limitsSpending && !self.view.isPaused
        if let text = self.autoscaler.obstacle(toPlaceholdersFor: load.pods, limitsSpending: limitsSpending) {
            return text
        }
        if load.gang == nil, !self.autoscaler.readsNodeNames, !self.freeNodes(for: load).isEmpty {
            return "it would count on a node that they may not use"
        }
        if self.needsSmallDomain(load), load.gang.map(self.view.boundMembers)?.contains(where: \.usesDevices) == true {
            return "they must join the topology domain of running members"
        }
        // The plan has let each workload pass alone. Together they may exceed what their owner can start.
        return load.pods.allSatisfy(\.yieldsToGuarantees) || self.guarantees.take(load.pods)
            ? nil : "they would exceed their team's guarantee"
    }

    /// The nodes that the autoscaler would keep only for the workload's placeholders.
    mutating func emptyNodes(for load: Workload) -> Set<NodeName> {
        let view: ClusterView = self.view
        return self.freeNodes(for: load).filter { !view.workPods(on: $0).contains(where: \.state.usesDevices) }
    }

    // MARK: Zones

    /// The members that must share a zone which nothing names. Those with devices come first.
    func membersWithoutZone(of load: Workload) -> [PodState] {
        guard load.gang != nil, case let zones = self.zones(of: load) else { return [] }
        let members: [PodState] = load.pods.filter { zones.sharers[$0.key].map { zones.named[$0] == nil } ?? false }
        return members.count > 1 ? members.filter(\.usesDevices) + members.filter { !$0.usesDevices } : []
    }

    /// By zone, the nodes with room for a member.
    mutating func freeCounts(for load: Workload, excluding unusable: Set<NodeName>) -> [String: Int] {
        let view: ClusterView = self.view
        let zones: [String] = self.freeNodes(for: load).subtracting(unusable).compactMap { view.nodes[$0] }
            .filter { node in load.pods.allSatisfy { $0.constraints.volumes.allow(node) } }.compactMap(\.zone)
        return Dictionary(zones.map { ($0, 1) }, uniquingKeysWith: +)
    }

    /// The zone of a node that suits the pod, or else one that the autoscaler names. Nil if the pod may not be allowed there.
    func likelyZone(for pod: PodState) -> String? {
        if let zone = self.view.nodes.values.filter({ $0.runs(pod) }).compactMap(\.zone).min() { return zone }
        let terms: [NodeSelectorTerm] = pod.constraints.requiredNodeAffinity?.terms ?? []
        guard pod.constraints.volumes == .none,
            !terms.flatMap(\.labels).contains(where: { $0.key == Placeholder.zoneKey })
        else { return nil }
        return self.autoscaler.values(of: Placeholder.zoneKey, for: pod).min()
    }

    /// The group whose zone each waiting pod must share, and the zones that running members or selectors name.
    private func zones(of load: Workload) -> (sharers: [PodKey: PodGroupKey], named: [PodGroupKey: String]) {
        let efaGroup: PodGroupKey? = self.willRequireZone(load) ? load.gang : nil
        var (sharers, named): ([PodKey: PodGroupKey], [PodGroupKey: String]) = ([:], [:])
        for pod in load.pods + (load.gang.map(self.view.boundMembers) ?? []) {
            guard let group = self.zoneGroup(of: pod) ?? (pod.needsEFA ? efaGroup : nil) else { continue }
            sharers[pod.key] = group
            named[group] =
                pod.node.flatMap { self.view.nodes[$0]?.zone } ?? named[group]
                ?? pod.constraints.nodeSelector[Placeholder.zoneKey]
        }
        return (sharers, named)
    }

    // MARK: The placeholders

    /// - Parameter searched: For the members that need a zone and have none.
    mutating func placeholders(
        for load: Workload, excluding unusable: Set<NodeName>, in searched: Placeholder.Zone?
    ) -> [Placeholder] {
        // Some versions of cluster-autoscaler count a nominated pod on its node. So such a member needs no placeholder, and
        // the others must not count on its node.
        let free: Set<NodeName> =
            self.autoscaler.readsNodeNames && load.gang != nil && !self.needsSmallDomain(load)
            ? self.freeNodes(for: load) : []
        let reserved: [Assignment] =
            free.isEmpty
            ? []
            : self.plan.reservations.filter { $0.group == load.gang && $0.standIn == nil }
                .flatMap(\.places).filter { free.contains($0.node) }
        let excluded: [NodeName] = Array(unusable.union(reserved.map(\.node)).sorted().prefix(Self.exclusionLimit))
        let settled: Set<PodKey> = Set(reserved.map(\.pod))
        let (sharers, named) = self.zones(of: load)
        let scout: PodKey? = self.membersWithoutZone(of: load).first { !settled.contains($0.key) }?.key
        let members: [ObservedPod] = load.pods.filter { !settled.contains($0.key) }.compactMap {
            self.view.pods[$0.key]
        }
        // Otherwise a launcher's node would be ordered only when the workers already hold their GPUs. One with devices
        // has not been counted against its guarantee.
        let launchers: [ObservedPod] = (load.gang.flatMap { self.launchers[$0] } ?? []).filter {
            !$0.state.usesDevices && self.autoscaler.mayServe($0.state)
        }
        return (members + launchers).compactMap { observed in
            let pod: PodState = observed.state
            let zone: Placeholder.Zone? = sharers[pod.key].flatMap { named[$0].map(Placeholder.Zone.named) ?? searched }
            if case .besides? = zone, pod.key != scout { return nil }
            var placeholder: Placeholder = Placeholder(
                for: pod, uid: observed.uid, of: load.work, excluding: excluded, zone: zone)
            placeholder.needsOwnNode = pod.keepsItsLikeAway
            return placeholder
        }
    }

    /// See `Placeholder.excludedNodes`.
    mutating func excludedNodes(for load: Workload) -> Set<NodeName> {
        guard self.autoscaler.readsNodeNames, case let free = self.freeNodes(for: load), !free.isEmpty else {
            return []
        }
        return load.gang == nil || self.needsSmallDomain(load)
            ? free : free.subtracting(self.unheld.places(of: load.pods.map(\.key), in: [[]]).values)
    }

    /// Whether it requires a domain such as a rack, which new nodes are unlikely to share with existing ones.
    private func needsSmallDomain(_ load: Workload) -> Bool {
        load.pods.flatMap(self.groups).flatMap(\.topology).contains { $0.isRequired && !self.isZone($0.axis) }
    }

    /// The nodes on which the autoscaler finds room for a pod with devices.
    ///
    /// - Complexity: A pass over the nodes and their pods for each new demand.
    private mutating func freeNodes(for load: Workload) -> Set<NodeName> {
        let view: ClusterView = self.view
        var names: Set<NodeName> = []
        for demand in Set(load.pods.filter(\.usesDevices).map { PodDemand($0) }) {
            let found: [NodeName] =
                self.freeNodesByDemand[demand]
                ?? view.nodes.values.filter {
                    demand.example.constraints.selectsBySpec($0)
                        && demand.example.constraints.untoleratedTaint(of: $0) == nil
                        && FreeCapacity(on: $0, beside: view.pods(on: $0.name)).fits(demand.example)
                }.map(\.name)
            self.freeNodesByDemand[demand] = found
            names.formUnion(found)
        }
        return names
    }

    /// A gang with EFA gets its rule about zones only once a node has EFA. By then all its nodes are ordered.
    private func willRequireZone(_ load: Workload) -> Bool {
        load.pods.contains(where: \.needsEFA) && !self.snapshot.nodes.contains { $0.allocatable[.efa] > 0 }
            && Set(load.pods.compactMap { $0.constraints.nodeSelector[Placeholder.zoneKey] }).count < 2
    }

    /// The pod's group, and those above it.
    private func groups(of pod: PodState) -> [PodGroup] {
        guard let leaf = pod.group.flatMap(self.snapshot.group) else { return [] }
        return Array(
            sequence(first: leaf) { $0.parent.flatMap(self.snapshot.group) }.prefix(self.snapshot.groups.count))
    }

    private func zoneGroup(of pod: PodState) -> PodGroupKey? {
        self.groups(of: pod).last { $0.topology.contains { $0.isRequired && self.isZone($0.axis) } }?.key
    }

    private func isZone(_ axis: TopologyAxis) -> Bool {
        axis == .label(Placeholder.zoneKey) || axis == self.snapshot.topology.axis(ofLabel: Placeholder.zoneKey)
    }
}
