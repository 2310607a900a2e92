import CapacityPlanner
import SchedulingModel

/// A node whose pods move to new nodes, until its machine is deleted or its taint is removed.
struct Replacement: Hashable {
    /// The time in the node's taint.
    let end: Instant
    /// False if the new node is bought only after this one has gone.
    var hasNewNodes: Bool = true
    var hasBegun: Bool = false
    /// Since when the watch has shown the taint.
    var tainted: Instant?

    /// From the decision to `end`. It is as long as the notice for which programs on spot are made.
    static let millis: Int64 = 120_000

    /// When replicas begin to go. Jobs get their notice at once, which ends at this time.
    private var firstTurn: Instant { self.end - Self.millis + Evictions.noticeMillis }

    func deadlines(_ configuration: ControlLoopConfiguration) -> [Instant?] {
        [self.firstTurn, self.end + configuration.leavingMillis, self.tainted.map { $0 + configuration.settleMillis }]
    }

    /// - Parameter evictions: Those that the view does not show yet.
    mutating func advance(
        on node: NodeState, besides evictions: [Eviction], _ holds: inout Holds, _ view: ClusterView
    ) -> Moves.Progress {
        self.tainted = node.replacementTaint == nil ? nil : self.tainted ?? view.now
        let staying: [PodState] = view.workPods(on: node.name).filter { !view.isLeaving($0) }.map(\.state)
        if let first = staying.first {
            guard !self.hasBegun else { return .hasFailed }
            self.hasBegun = evictions.contains { $0[first.key] != nil }
            let isDue: Bool = view.now >= self.firstTurn || staying.contains { $0.stopCost.kind != .serves }
            return isDue && !self.hasBegun ? self.begin(on: node.name, &holds, view) : .waits
        }
        guard view.isInUse(node.name) else {
            return self.tainted.map { view.now >= $0 + view.configuration.settleMillis } == true ? .isDone : .waits
        }
        let isLate: Bool = view.now >= self.end + view.configuration.leavingMillis
        return isLate && !view.movesReplicas(off: node.name) && !view.awaitsGracePeriod(on: node.name)
            ? .hasFailed : .waits
    }

    /// The pods that have yet to go with the node.
    static func eviction(from name: NodeName, _ view: ClusterView) -> Eviction {
        let replaced: [NodeName] = view.nodesRestarting(with: name).filter(view.scaleDowns.isReplaced)
        return view.podsRestarting(on: replaced).filter { !view.isLeaving($0) }.reduce(into: [:]) { eviction, pod in
            eviction[pod.state.key] = .replaced(replaced.first { $0 == pod.state.node } ?? name)
        }
    }

    private mutating func begin(on name: NodeName, _ holds: inout Holds, _ view: ClusterView) -> Moves.Progress {
        let eviction: Eviction = Self.eviction(from: name, view)
        let pods: [PodState] = eviction.keys.compactMap { view.pods[$0]?.state }
        func hasPlace(_ pod: PodState) -> Bool { holds.destination(of: pod, in: view.gangs.gang(of: pod)) != nil }
        // After a long outage, a survey proposes the move again.
        let isRecent: Bool = view.now < self.end + Self.millis / 2
        // A taint may outlast the places: if they were not stored, or the watch shows it only after the move has failed.
        if isRecent, self.hasNewNodes, !pods.contains(where: hasPlace) {
            holds.keep(Self.placesOnUnusedNodes(for: pods, leaving: name, view), view)
        }
        let isReady: Bool = isRecent && pods.allSatisfy(hasPlace) && holds.areDestinationsOpen(of: pods, view)
        // A gang that has begun to leave needs no new nodes for that.
        guard
            isReady || !self.hasNewNodes && !view.hasRivalForMachine()
                || Set(pods.compactMap(view.gangs.gang)).contains(where: view.isBelowMinimum)
        else { return .hasFailed }
        self.hasBegun = true
        return .evicts(eviction)
    }

    /// Pairs each replaced node with one that was bought for this move. Empty unless all are there and unused, and suit
    /// the pods. A pod may have come after the move was planned.
    private static func placesOnUnusedNodes(
        for pods: [PodState], leaving name: NodeName, _ view: ClusterView
    ) -> [Assignment] {
        let linked: [NodeName] = view.nodesRestarting(with: name)
        let old: [NodeName] = linked.filter(view.scaleDowns.isReplaced)
        for claim in view.launches.all.map(\.claim) where claim.replaces.map(linked.contains) == true {
            guard let new = view.readyNodes(of: claim), new.count >= old.count, !new.contains(where: view.isInUse)
            else { continue }
            let next: [NodeName: NodeName] = Dictionary(uniqueKeysWithValues: zip(old, new))
            let places: [Assignment] = pods.compactMap { pod in
                guard !pod.repeatsWork, let node = pod.node.flatMap({ view.nodes[next[$0] ?? $0] }),
                    pod.constraints.selects(node), pod.constraints.untoleratedTaint(of: node) == nil
                else { return nil }
                return Assignment(pod: pod.key, node: node.name)
            }
            return places.count == pods.count ? places : []
        }
        return []
    }
}

extension ClusterView {
    /// Whether a waiting pod of any scheduler would fit on a new machine.
    ///
    /// - Parameter starting: The pods that a plan has given a node.
    func hasRivalForMachine(besides starting: Set<PodKey> = []) -> Bool {
        let waiting: [ObservedPod] = self.pods.values.filter { pod in
            if case .invalid = pod.state.schedulingPhase { return false }
            return self.place(of: pod) == nil && !self.isLeaving(pod) && !starting.contains(pod.state.key)
        }
        return Set(waiting.map { PodDemand($0.state) }).map(\.podAlone).contains { pod in
            self.templates.pools.labeled(for: [[pod]]).contains { $0.offerings.contains { $0.runs(pod) } }
        }
    }
}

extension Taint {
    static let replacementPrefix: String = "replaced-"

    /// The taint of a node that Berth replaces. Its value lets the next leader know the reason.
    static func replacement(atSeconds seconds: Int64) -> Taint {
        Taint(key: Self.interruptionKey, value: "\(Self.replacementPrefix)\(seconds)", effect: .noSchedule)
    }
}

extension NodeState {
    var replacementTaint: Taint? {
        self.taints.first { $0.key == Taint.interruptionKey && $0.value.hasPrefix(Taint.replacementPrefix) }
    }
}
