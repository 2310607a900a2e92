import CapacityPlanner
import SchedulingCycle
import SchedulingModel

/// Keeps the machines of each launch for the work that its claim records.
///
/// A waiting pod gets a `boughtNode`. Work that cannot take its nodes yet also gets stand-ins there: a gang whose other
/// nodes are still coming, and the successors of displaced pods. The real plan and the `FutureCluster` both use this
/// type, so they give a machine to the same work.
struct LaunchHolds {
    /// See `PodState.boughtNode`.
    private(set) var nodes: [PodKey: NodeName] = [:]
    private(set) var standIns: [PodState] = []
    /// The launches whose holds have ended.
    private(set) var endedTokens: [String] = []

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
        let matching: LaunchMatching = LaunchMatching(view, futureNodes: nil) { workload in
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
        self.init(matching, on: view.nodes, view)
    }

    /// The existing nodes that launches keep for waiting work. A replica that does not lead knows only the claims.
    static func heldNodes(_ view: ClusterView) -> Set<NodeName> {
        guard !view.launches.table.holdingTokens.isEmpty else {
            return Set(view.launches.machinesOfIncompleteClaims.compactMap { view.cluster.nodeByMachine[$0] })
        }
        let holds: LaunchHolds = LaunchHolds(view, besides: []) { $0 }
        return Set(holds.nodes.values).union(holds.standIns.compactMap(\.nominatedNode))
    }

    /// The holds once all nodes have come, and the displaced pods wait.
    init(_ view: ClusterView, futureNodes: [NodeName: NodeState], pods: [PodState]) {
        let unbound: [PodState] = pods.filter { $0.node == nil }
        let standIns: [PodState] = unbound.filter { $0.standIn != nil }
        let waiting: [StandIn.Workload: [PodState]] = Dictionary(
            grouping: unbound.filter { $0.standIn == nil }, by: view.workload)
        let matching: LaunchMatching = LaunchMatching(view, futureNodes: futureNodes) { workload in
            guard workload.gang == nil else {
                return view.members(of: workload, waiting: waiting[workload] ?? [], standIns)
            }
            return waiting[workload, default: []].filter { [.pending, .awaitingMembers].contains($0.schedulingPhase) }
        }
        self.init(matching, on: futureNodes, view)
    }

    private init(_ matching: LaunchMatching, on known: [NodeName: NodeState], _ view: ClusterView) {
        self.endedTokens = matching.endedTokens
        var unready: Set<StandIn.Workload> = Set(
            matching.places.filter { $0.isComing || $0.pod.node != nil || $0.pod.standIn != nil }.map(\.workload))
        // A gang may also count on a coming machine that was not bought for it.
        if view.launches.busy.contains(where: \.isUnderWay) {
            unready.formUnion(Set(matching.places.map(\.workload)).filter(matching.lacksPlaces))
        }
        var (numbers, singleCount): ([String: Int], Int) = ([:], 0)
        for place in matching.places where known[place.node] != nil {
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
