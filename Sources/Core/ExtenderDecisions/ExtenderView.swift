package import ControlLoop
import PlacementSolver
package import SchedulingModel

/// A published plan, prepared for extender calls: the cluster with every planned pod on its node, with its planned
/// devices.
///
/// Only `decide` and `bind` affect later answers; all other calls roll back their trials. The methods are mutating so
/// that trials need no copy.
package struct ExtenderView: Sendable {
    package let cycle: UInt64
    var state: SolverState
    var podByUID: [String: Int] = [:]
    var uids: [PodKey: String]
    private let keys: Set<PodKey>
    /// Whether the control loop evicts for the pods that it places, so that kube-scheduler must not.
    package let preempts: Bool
    /// Nil if no pod may be evicted.
    private let evictionLedger: EvictionLedger?
    let nodeTable: NodeNameTable
    /// For each pod, whether it has a node by more than a plan or a booking.
    private(set) var isFactByPod: [Bool]
    /// See `PublishedPlan.unbound`.
    let unbound: Set<PodKey>
    /// See `Plan.leftToScheduler`.
    private let undecided: Set<PodKey>
    var booked: Set<Int> = []
    /// Pods whose devices are no longer those in the snapshot.
    var moved: Set<Int> = []
    package internal(set) var unconfirmed: UnconfirmedBookings
    /// Nodes on which a pod passes only with a booking, because kube-scheduler cannot count what is free there: they have
    /// shared devices, or capacity that is promised.
    var guardedNodes: NodeBitset
    /// Pods that wait for the capacity that is reserved for them.
    private var reserved: Set<Int> = []
    /// By UID: the pods that the extender rejected on all nodes, and that kube-scheduler may have to retry
    /// (`ExtenderView+Recall.swift`).
    package internal(set) var refusals: [String: Refusal] = [:]
    /// Results that can be reused for later calls.
    var cache = AnswerCache()
    /// The position in the snapshot that is reserved for the pod of an extender call if the plan does not contain that
    /// pod.
    var guest = 0
    /// The most such pods that one view books. Further ones wait for the next plan.
    static let guestLimit = 256

    /// - Parameters:
    ///   - uids: The UIDs of the snapshot's pods.
    ///   - bookings: Those of the previous view.
    /// - Complexity: The same as creating a `SolverState` for the snapshot.
    package init(
        _ published: PublishedPlan, uids: [PodKey: String],
        keeping bookings: UnconfirmedBookings = UnconfirmedBookings()
    ) {
        let snapshot = published.snapshot
        self.unconfirmed = bookings.after(published.bookings.lastNumber)
        let planned = PlannedPods(published, uids: uids, unconfirmed: self.unconfirmed.byPod)
        let cluster = ClusterSnapshot(
            nodes: snapshot.nodes, pods: Self.placesForGuests(on: snapshot.nodes) + planned.all,
            groups: snapshot.groups, topology: snapshot.topology)
        (self.cycle, self.uids, self.keys) = (published.cycle, planned.uids, Set(snapshot.pods.map(\.key)))
        self.evictionLedger =
            published.isBlind ? nil : published.evictionLedger ?? EvictionLedger(budgets: snapshot.budgets)
        self.preempts = published.preempts
        self.nodeTable = NodeNameTable(snapshot.nodes.lazy.map(\.name))
        self.isFactByPod = cluster.pods.map { $0.node != nil }
        self.unbound = published.unbound
        self.undecided = Set(published.plan.leftToScheduler.map(\.pod))
        self.guardedNodes = NodeBitset(capacity: snapshot.nodes.count) { node in
            snapshot.nodes[node].devicePools.contains { $0.slotsPerDevice > 1 }
        }
        self.state = SolverState(cluster)
        for (index, pod) in cluster.pods.enumerated() {
            if let uid = self.uids[pod.key] { self.podByUID[uid] = index }
            if pod.standIn != nil, let node = self.state.node(of: index) { self.guardedNodes.insert(node) }
        }
        self.note(planned)
    }

    private mutating func note(_ planned: PlannedPods) {
        let cluster = self.state.snapshot
        self.booked = Set(planned.booked.compactMap(cluster.podIndex))
        self.reserved = Set(planned.reserved.compactMap(cluster.podIndex))
        for pod in self.booked.union(self.reserved).union(planned.assigned.compactMap(cluster.podIndex)) {
            self.isFactByPod[pod] = false
            let isPromise = self.reserved.contains(pod) || self.isGangMember(pod) || cluster.pods[pod].takesPartOfDevice
            if isPromise, let node = self.state.node(of: pod) { self.guardedNodes.insert(node) }
        }
        self.state.expectLater(self.reserved.sorted(), true)
    }

    /// Placeholders for pods that no plan has seen. They request every resource that nodes have, because such a pod may be
    /// the first to request one of them. Their namespace is empty and therefore sorts before all others.
    private static func placesForGuests(on nodes: [NodeState]) -> [PodState] {
        var place = PodState(key: PodKey(namespace: "", name: ""))
        var last = ResourceAmounts()
        // Nodes of one type have equal allocatable amounts and are mostly adjacent, so repeats are skipped.
        for node in nodes where node.allocatable != last {
            last = node.allocatable
            place.requests.formMaximum(last)
        }
        return (0...Self.guestLimit).map { number in
            place.key = PodKey(namespace: "", name: String(1000 + number))
            return place
        }
    }

    package func pod(ofUID uid: String) -> Int? { self.podByUID[uid] }

    package func asksForDevices(_ pod: Int) -> Bool { self.state.snapshot.pods[pod].deviceCount > 0 }

    package func isLeftToScheduler(_ pod: Int) -> Bool { self.undecided.contains(self.state.snapshot.pods[pod].key) }

    // MARK: Identifying the pod

    /// What the view knows about the pod in an extender call.
    package enum Subject: Hashable {
        /// A position in the view's snapshot.
        case pod(Int)
        /// A member of a gang that no plan has seen yet.
        case newGangMember
        /// The snapshot contains another pod with the same name.
        case otherUnderItsName
        /// The pod requests a resource that no node has.
        case unservable
    }

    /// - Parameter state: The pod as described in the request, used if the snapshot does not contain it.
    package mutating func subject(uid: String, _ state: PodState) -> Subject {
        if let pod = self.podByUID[uid] { return .pod(pod) }
        if self.keys.contains(state.key) { return .otherUnderItsName }
        if state.group != nil { return .newGangMember }
        return self.state.replacePod(at: self.guest, with: state) ? .pod(self.guest) : .unservable
    }

    // MARK: Filter

    package enum Verdict: Hashable {
        case fits
        /// The pod would fit if other pods left the node.
        case busy(Cause)
        /// The pod would not fit even if other pods left the node.
        case never(Cause)
    }

    /// Why a node is filtered out. The text does not contain the node's name, so that kube-scheduler can count equal
    /// causes.
    package enum Cause: Hashable {
        case gangWaits
        case gangElsewhere
        case keptForPlanned
        case bookedElsewhere
        case podWaits
        case nodeNotSeen
        case nameTaken
        case resourceUnknown
        case rejection(ReasonCode)

        package var text: String {
            switch self {
            case .gangWaits: "the gang cannot be placed as a whole yet"
            case .gangElsewhere: "the gang member is planned for another node"
            case .keptForPlanned: "the free capacity is reserved for other pods in Berth's plan"
            case .bookedElsewhere: "the pod is planned for another node"
            case .podWaits: "the pod waits for a later plan"
            case .nodeNotSeen: "the node is not in Berth's plan yet"
            case .nameTaken: "the plan still has another pod with this name"
            case .resourceUnknown: "no node has a resource that the pod asks for"
            case .rejection(let code): code.rawValue
            }
        }
    }

    package var nodeCount: Int { self.state.snapshot.nodes.count }

    /// The node that the pod has, from the plan or from an earlier decision.
    package func plannedNode(of pod: Int) -> NodeName? {
        self.plannedPosition(of: pod).map { self.state.snapshot.nodes[$0].name }
    }

    package func plannedPosition(of pod: Int) -> Int? {
        self.reserved.contains(pod) ? nil : self.state.node(of: pod)
    }

    package func isGangMember(_ pod: Int) -> Bool { self.state.groups.topGroupByPod[pod] >= 0 }

    /// The position of a node, found by the bytes of its name; nil if the snapshot does not contain it.
    package func position(ofNodeNamed name: UnsafeBufferPointer<UInt8>) -> Int? { self.nodeTable.position(of: name) }

    package func position(of name: NodeName) -> Int? { self.nodeTable.position(of: name) }

    /// The verdict for each node. A gang member may only go to its planned node. A single pod may go to any node where
    /// it fits beside everything that is planned.
    package mutating func verdicts(of pod: Int, on nodes: [Int?]) -> [Verdict] {
        if self.isGangMember(pod) {
            guard let planned = self.plannedPosition(of: pod) else { return nodes.map { _ in .busy(.gangWaits) } }
            return nodes.map { $0 == planned ? .fits : .busy(.gangElsewhere) }
        }
        if self.state.snapshot.pods[pod].schedulingPhase == .delayed {
            return nodes.map { _ in .busy(.podWaits) }
        }
        var verdicts: [Verdict]
        // The shared verdicts would count a pod's own reservation against it.
        if !self.reserved.contains(pod), let shape = self.state.independentShape(of: pod) {
            let all = self.verdicts(ofAllLike: pod, shape)
            verdicts = nodes.map { $0.map { all[$0] } ?? .busy(.nodeNotSeen) }
        } else {
            verdicts = self.ownVerdicts(of: pod, on: nodes)
        }
        // The pod always fits on its planned node, even if capacity there is reserved for other pods. A reserved
        // node does not count as planned: a later plan places the pod once the capacity is free.
        if let planned = self.plannedPosition(of: pod), let position = nodes.firstIndex(of: planned) {
            verdicts[position] = .fits
        }
        return verdicts
    }

    /// The verdicts on every node of the view, for a pod without a node.
    private mutating func verdicts(ofAllLike pod: Int, _ shape: Int) -> [Verdict] {
        if case (var known, let changed)? = self.cache.takeVerdicts(of: shape) {
            for node in changed { known[node] = self.verdict(of: pod, on: node) }
            self.cache.keep(known, of: shape)
            return known
        }
        var verdicts: [Verdict] = []
        verdicts.reserveCapacity(self.nodeCount)
        for node in 0..<self.nodeCount { verdicts.append(self.verdict(of: pod, on: node)) }
        self.cache.keep(verdicts, of: shape)
        return verdicts
    }

    /// The verdicts, counting the pod's own capacity as free.
    private mutating func ownVerdicts(of pod: Int, on nodes: [Int?]) -> [Verdict] {
        let start = self.free(pod)
        defer { self.takeBack(pod, to: start) }
        // A loop, because a closure would copy the state for every node.
        var verdicts: [Verdict] = []
        verdicts.reserveCapacity(nodes.count)
        for node in nodes { verdicts.append(node.map { self.verdict(of: pod, on: $0) } ?? .busy(.nodeNotSeen)) }
        return verdicts
    }

    private mutating func verdict(of pod: Int, on node: Int) -> Verdict {
        if self.state.fit(pod, on: node) != nil { return .fits }
        guard let code = self.state.firstRejection(pod, on: node)?.code else { return .busy(.keptForPlanned) }
        return code.isCuredByLeaving ? .busy(.rejection(code)) : .never(.rejection(code))
    }

    /// Frees the capacity that the pod holds or that is reserved for it. `takeBack` undoes this.
    mutating func free(_ pod: Int) -> SolverState.Checkpoint {
        if self.reserved.contains(pod) { self.state.expectLater([pod], false) }
        let start = self.state.checkpoint
        self.state.release(pod)
        return start
    }

    mutating func takeBack(_ pod: Int, to start: SolverState.Checkpoint) {
        self.state.rollback(to: start)
        if self.reserved.contains(pod) { self.state.expectLater([pod], true) }
    }

    /// Notes that the pod now has a node, so no capacity is reserved for it any longer.
    mutating func forgetReservation(of pod: Int) { self.reserved.remove(pod) }

    // MARK: Prioritize

    /// Scores from 0 to 10. The planned node gets 10; the others get up to 4, more for nodes with fewer free devices. The
    /// gap outweighs kube-scheduler's own scores.
    ///
    /// kube-scheduler often asks about a new pod before a plan has it. The 10 then goes to the node that a plan would
    /// choose among these nodes.
    package mutating func scores(of pod: Int, on nodes: [Int?]) -> [Int] {
        let planned = self.plannedPosition(of: pod) ?? self.bestPosition(of: pod, among: nodes)
        let idle = self.idleDevicesByNode()
        let free = nodes.map { $0.map { idle[$0] } }
        // For each number of free devices, how many smaller numbers occur.
        var rank = [Int](repeating: 0, count: (free.lazy.compactMap(\.self).max() ?? 0) + 1)
        for case .some(let level) in free { rank[level] = 1 }
        var levels = 0
        for level in rank.indices { (rank[level], levels) = (levels, levels + rank[level]) }
        if free.contains(nil) { levels += 1 }
        return zip(nodes, free).map { node, free in
            if node != nil, node == planned { return 10 }
            return max(0, 4 - (free.map { rank[$0] } ?? levels - 1) * 5 / levels)
        }
    }

    private mutating func bestPosition(of pod: Int, among nodes: [Int?]) -> Int? {
        guard pod == self.guest else { return nil }
        var offered = NodeBitset(capacity: self.nodeCount)
        for case let node? in nodes { offered.insert(node) }
        return self.state.bestNode(for: pod, in: offered)?.node
    }

    private mutating func idleDevicesByNode() -> [Int] {
        if self.cache.idleDevicesByNode.isEmpty {
            for node in 0..<self.nodeCount {
                self.cache.idleDevicesByNode.append(self.state.deviceCounts(on: node).idle)
            }
        }
        return self.cache.idleDevicesByNode
    }

    // MARK: Preempt

    /// Whether the pod fits on the node without these victims. False if a victim is protected, or if the pod or a victim
    /// belongs to a gang: evicting a member would break its gang, and capacity for one member does not help a gang.
    package mutating func fits(_ pod: Int, on name: NodeName, without victims: [String]) -> Bool {
        guard let node = self.nodeTable.position(of: name), !victims.isEmpty, !self.isGangMember(pod)
        else { return false }
        let pods = victims.compactMap { self.podByUID[$0] }
        guard pods.count == victims.count, !pods.contains(where: { self.isGangMember($0) }) else { return false }
        let running = pods.map { self.state.snapshot.pods[$0] }.filter { !$0.isTerminating }
        guard let evictionLedger, evictionLedger.obstacle(to: running, for: .preemption) == nil else { return false }
        let start = self.free(pod)
        defer { self.takeBack(pod, to: start) }
        for victim in pods { self.state.release(victim) }
        return self.state.fit(pod, on: node) != nil
    }
}

extension ReasonCode {
    /// Whether the reason may disappear when other pods leave the node.
    fileprivate var isCuredByLeaving: Bool {
        switch self {
        case .insufficientGPUs, .insufficientGPUMemory, .insufficientCPU, .insufficientMemory, .insufficientResource,
            .hostPortConflict, .tooManyPods, .tooManyVolumes, .volumeInUse, .podAntiAffinityViolated,
            .topologySpreadViolated:
            true
        default: false
        }
    }
}
