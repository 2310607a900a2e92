import CapacityPlanner
import SchedulingModel

/// A node whose pods move to new nodes, until its machine is deleted or its taint is removed.
struct Replacement: Hashable {
    /// The time in the node's taint.
    let end: Instant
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
        on node: NodeState, besides evictions: [Eviction], _ holds: Holds, _ view: ClusterView
    ) -> Moves.Progress {
        self.tainted = node.replacementTaint == nil ? nil : self.tainted ?? view.now
        let staying: [PodState] = view.workPods(on: node.name).filter { !view.isLeaving($0) }.map(\.state)
        if let first = staying.first {
            guard !self.hasBegun else { return .hasFailed }
            self.hasBegun = evictions.contains { $0[first.key] != nil }
            let isDue: Bool = view.now >= self.firstTurn || staying.contains { $0.stopCost.kind != .serves }
            return isDue && !self.hasBegun ? self.begin(on: node.name, holds, view) : .waits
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

    private mutating func begin(on name: NodeName, _ holds: Holds, _ view: ClusterView) -> Moves.Progress {
        let eviction: Eviction = Self.eviction(from: name, view)
        let pods: [PodState] = eviction.keys.compactMap { view.pods[$0]?.state }
        func hasPlace(_ pod: PodState) -> Bool { holds.destination(of: pod, in: view.gangs.gang(of: pod)) != nil }
        // After a long outage, a survey proposes the move again.
        let isRecent: Bool = view.now < self.end + Self.millis / 2
        let isReady: Bool = isRecent && pods.allSatisfy(hasPlace) && holds.areDestinationsOpen(of: pods, view)
        // A gang that has begun to leave needs no new nodes for that.
        guard
            isReady
                || Set(pods.compactMap(view.gangs.gang)).contains(where: { view.state(of: $0) == .broken })
        else { return .hasFailed }
        self.hasBegun = true
        return .evicts(eviction)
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
