import CapacityPlanner
import SchedulingCycle
import SchedulingModel

/// Holds the unused nodes of each launch for the work that its claim records, until that work has started or the launch
/// is late. If other work takes a node, the next survey buys what is missing.
///
/// A waiting pod gets a `boughtNode`. Work that cannot take its nodes yet also gets stand-ins there: a gang whose other
/// nodes are still coming, and the successors of displaced pods. The real plan and the `FutureCluster` both use this
/// type, so they give a machine to the same work.
struct LaunchHolds {
    private struct Place {
        let pod: PodState
        let workload: StandIn.Workload
        let node: NodeName
    }

    /// See `PodState.boughtNode`.
    private(set) var nodes: [PodKey: NodeName] = [:]
    private(set) var standIns: [PodState] = []
    /// The launches whose holds have ended.
    private(set) var endedTokens: [String] = []
    private var places: [Place] = []
    /// For each node, the workloads that have their places there. Two launches may name one node for a gang.
    private var holders: [NodeName: Set<StandIn.Workload>] = [:]
    private var demand: RecordedDemand

    /// The most stand-ins for single pods, because each slows every cycle.
    private static let singleLimit: Int = 64

    /// The holds on the nodes that exist.
    ///
    /// - Parameters:
    ///   - others: The stand-ins of all other holds.
    ///   - planned: Adds what the loop has decided about a single pod.
    /// - Complexity: A pass over the machines of recent launches. The waiting pods of their work are sorted.
    init(_ view: ClusterView, besides others: [PodState], planned: @escaping (PodState) -> PodState) {
        let displaced: [StandIn.Workload: [PodState]] = Dictionary(
            grouping: view.interrupted.notices.keys.flatMap(view.workPods).map(\.state).filter {
                $0.group == nil && $0.node != nil && !view.outlastsNotice($0)
            }, by: view.workload)
        self.init(on: view.nodes, view) { workload in
            guard case .controller(let controller) = workload else {
                let members: [ObservedPod] = workload.gang.map(view.stayingMembers) ?? []
                return view.members(
                    of: workload, waiting: members.filter { view.place(of: $0) == nil }.map(\.state), others)
            }
            let waiting: [ObservedPod] = view.cluster.waitingPods(of: controller).filter {
                view.place(of: $0) == nil && !view.isLeaving($0)
            }
            return (waiting.map(\.state) + displaced[workload, default: []]).map(planned)
        }
    }

    /// The holds once all nodes have come, and the displaced pods wait.
    init(_ view: ClusterView, futureNodes: [NodeName: NodeState], pods: [PodState]) {
        let unbound: [PodState] = pods.filter { $0.node == nil }
        let standIns: [PodState] = unbound.filter { $0.standIn != nil }
        let waiting: [StandIn.Workload: [PodState]] = Dictionary(
            grouping: unbound.filter { $0.standIn == nil }, by: view.workload)
        self.init(on: futureNodes, view) { workload in
            guard workload.gang == nil else {
                return view.members(of: workload, waiting: waiting[workload] ?? [], standIns)
            }
            return waiting[workload, default: []].filter { [.pending, .delayed].contains($0.schedulingPhase) }
        }
    }

    /// The existing nodes that launches keep for waiting work. A replica that does not lead knows only the claims.
    static func heldNodes(_ view: ClusterView) -> Set<NodeName> {
        guard !view.launches.table.holdingTokens.isEmpty else {
            return Set(view.launches.machinesOfIncompleteClaims.compactMap { view.cluster.nodeByMachine[$0] })
        }
        let holds: LaunchHolds = LaunchHolds(view, besides: []) { $0 }
        return Set(holds.nodes.values).union(holds.standIns.compactMap(\.nominatedNode))
    }

    /// - Parameter demand: Returns the pods of a workload that need a node.
    private init(
        on known: [NodeName: NodeState], _ view: ClusterView, demand: @escaping (StandIn.Workload) -> [PodState]
    ) {
        self.demand = RecordedDemand(demand)
        let early: EarlyNodes = EarlyNodes(of: view.launches, view.poolView)
        let counted: [String: [NodeName]] = early.byLaunch(among: known, view)
        let launches: [Launch] = view.launches.table.holdingTokens.compactMap { view.launches[$0] }
            .sorted { ($0.claim.sinceMillis, $0.claim.token) > ($1.claim.sinceMillis, $1.claim.token) }
        for launch in launches {
            // A node without a label may be someone else's, and an order may wait for days.
            let present: [String: [NodeName]] = view.now < view.launches.holdDeadline(launch) ? counted : early.named
            let unused: [NodeState] = view.unusedNodes(of: launch, present, among: known)
            if !self.hold(unused, of: launch, view) { self.endedTokens.append(launch.claim.token) }
        }
        self.addStandIns(
            expectsNodes: view.launches.busy.contains(where: \.isUnderWay) || launches.contains(where: view.awaitsRest),
            view)
    }

    /// - Returns: Whether the launch holds a node, or may do so later.
    private mutating func hold(_ unused: [NodeState], of launch: Launch, _ view: ClusterView) -> Bool {
        let isLate: Bool = view.now >= view.launches.holdDeadline(launch)
        guard launch.claim.phase != .closing, launch.isUnderWay || !isLate else { return false }
        var open: ArraySlice<NodeState> = unused[...]
        let isSpot: Bool = launch.claim.offering.capacityType == .spot
        for entry in launch.claim.work where entry.freeNode == nil {
            for _ in 0..<entry.machineCount {
                guard let node = open.first, self.hold(node, isSpot: isSpot, for: entry) else { break }
                open.removeFirst()
            }
        }
        var holdsFreeNode: Bool = false
        // An order may wait in a cloud's queue for days. No free node idles for so long.
        for entry in launch.claim.work where !isLate {
            guard let node = entry.freeNode.flatMap({ view.nodes[$0] }), !node.isClosed, !view.isTaken(node.name)
            else { continue }
            if self.hold(node, isSpot: false, for: entry) { holdsFreeNode = true }
        }
        return launch.isUnderWay || !unused.isEmpty || holdsFreeNode
    }

    /// - Returns: Whether any of the work has its place there.
    private mutating func hold(_ node: NodeState, isSpot: Bool, for work: PlannedWork) -> Bool {
        let earlier: Set<StandIn.Workload> = self.holders[node.name] ?? []
        for (kind, count) in work.podCounts.sorted(by: { $0.key < $1.key }) where !earlier.contains(kind.workload) {
            for _ in 0..<count {
                guard let pod = self.demand.take(kind, for: node, isSpot: isSpot) else { break }
                self.places.append(Place(pod: pod, workload: kind.workload, node: node.name))
                self.holders[node.name, default: []].insert(kind.workload)
            }
        }
        return work.podCounts.keys.contains { self.holders[node.name]?.contains($0.workload) == true }
    }

    /// - Parameter expectsNodes: Whether a gang that lacks places may still get them. Otherwise it keeps no node idle.
    private mutating func addStandIns(expectsNodes: Bool, _ view: ClusterView) {
        var unready: Set<StandIn.Workload> = []
        for place in self.places where place.workload.gang != nil && !unready.contains(place.workload) {
            if place.pod.node != nil || place.pod.standIn != nil || view.nodes[place.node]?.runs(place.pod) != true
                || expectsNodes && self.demand.lacksPlaces(for: place.workload)
            {
                unready.insert(place.workload)
            }
        }
        var (numbers, singleCount): ([String: Int], Int) = ([:], 0)
        for place in self.places {
            let (pod, workload) = (place.pod, place.workload)
            if pod.schedulingPhase == .pending { self.nodes[pod.key] = place.node }
            let mustWait: Bool =
                workload.gang == nil
                ? pod.schedulingPhase != .pending && singleCount < Self.singleLimit : unready.contains(workload)
            guard mustWait, pod.usesDevices else { continue }
            if workload.gang == nil { singleCount += 1 }
            let number: Int = numbers[workload.description, default: 0]
            numbers[workload.description] = number + 1
            self.standIns.append(
                pod.standingIn(
                    StandIn(for: workload, because: .newNodes), number: number, on: place.node,
                    view.configuration.planner.queue))
        }
    }
}

extension ClusterView {
    /// Whether a gang has got only a part of the launch's machines, and other offerings are thought to have more. A new
    /// leader knows nothing of them, and assumes so.
    fileprivate func awaitsRest(_ launch: Launch) -> Bool {
        guard launch.claim.group != nil, launch.claim.machines.count < launch.claim.count else { return false }
        let left: [NodeOffering.ID: Int] = self.launches.backoff.shortages.leftCounts(atSeconds: self.now.seconds)
        return left.isEmpty || launch.maySpanZones && left.values.contains { $0 > 0 }
    }

    /// The launch's nodes on which no work runs. Those that are ready come first, then the order is by name.
    fileprivate func unusedNodes(
        of launch: Launch, _ early: [String: [NodeName]], among known: [NodeName: NodeState]
    ) -> [NodeState] {
        let open: [NodeName] = launch.claim.machines.compactMap { machine in
            guard machine.phase != .leaving, let node = self.cluster.node(of: machine.id) else { return nil }
            return machine.phase == .expected || !node.isClosed ? node.name : nil
        }
        let offering: NodeOffering? = self.offering(of: launch.claim)
        let hasDevices: Bool = offering?.deviceCount != 0
        func rank(_ name: NodeName) -> (Int, NodeName) {
            guard let node = self.nodes[name] else { return (2, name) }
            return (node.isClosed || offering.map { self.templates.isIncomplete(node, $0) } == true ? 1 : 0, name)
        }
        return (open + early[launch.claim.token, default: []] + self.missingNodes(of: launch))
            .filter { name in
                !self.isTaken(name)
                    && self.workPods(on: name).allSatisfy {
                        $0.state.isTerminating || hasDevices && !$0.state.usesDevices
                    }
            }
            .map(rank).sorted(by: <).compactMap { known[$0.1] }
    }

    /// The members that need nodes. Displaced members stand for their successors until all of these wait, because a
    /// Job creates a successor only after a back-off.
    fileprivate func members(of workload: StandIn.Workload, waiting: [PodState], _ standIns: [PodState]) -> [PodState] {
        guard let gang = workload.gang else { return waiting }
        func isGone(_ node: NodeName?) -> Bool {
            node.map { self.nodes[$0] == nil || self.isTaken($0) } ?? false
        }
        let isMoving: Bool = self.interrupted.movingGangs.contains(gang)
        let present: [PodState] = self.gangs.groups(of: gang).flatMap { self.cluster.members(of: $0.key) }.map(\.state)
            .filter { (isGone($0.node) || isMoving && $0.node != nil) && !self.outlastsNotice($0) }
        let nodes: Set<NodeName?> = Set(present.map(\.node))
        let lost: [PodState] = standIns.filter {
            $0.standIn == StandIn(for: workload, because: .lostMember) && isGone($0.nominatedNode)
                && !nodes.contains($0.nominatedNode)
        }
        return (present + lost).count(where: \.usesDevices) > waiting.count(where: \.usesDevices)
            ? present + lost : waiting
    }
}
