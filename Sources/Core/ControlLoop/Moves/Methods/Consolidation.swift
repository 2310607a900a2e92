import CapacityPlanner
import SchedulingCycle
import SchedulingModel

/// Finds under-used nodes whose pods fit elsewhere. They are emptied one at a time:
/// 1. Berth taints the node, and waits until no binding to the node can still be in progress.
/// 2. It plans the cluster without the node. The plan must place all pods of the node and all members of their gangs.
/// 3. It evicts these pods together.
/// 4. It scales the node down once the replacement pods have other nodes, or after a timeout. If the replacement pods
///    fit nowhere else, the node is used again.
///
/// Small pods without accelerators need no other node if Karpenter or cluster-autoscaler will buy one for them. Only the
/// leader has this state.
struct Consolidation: Sendable {
    var state = ConsolidationState()
    /// When a node may next be judged differently without any event.
    private(set) var nextSurvey: Instant?

    private static let trialsPerSurvey = 4

    /// Chooses a node to empty, or moves the pods of the node chosen earlier. Both happen only while no launch and no
    /// eviction is in progress.
    ///
    /// - Parameters:
    ///   - reserved: Nodes that pods of interrupted nodes will need. They are not emptied, and no pod is moved there.
    ///   - isBuying: Whether this survey buys nodes.
    mutating func survey(
        _ plan: Plan, _ snapshot: ClusterSnapshot, besides reserved: Set<NodeName>, isBuying: Bool, _ view: ClusterView
    ) throws(RefusedPlan) -> [Proposal] {
        self.noteOccupancy(view)
        self.state.lookAgain(atMillis: nil)
        let emptying = view.scaleDowns.emptying
        let isCalm = !isBuying && Self.isCalm(view) && plan.preemptions.isEmpty
        guard let due = emptying.first(where: { $0.value.isDue && $0.value.evictedMillis == nil })?.key else {
            return emptying.isEmpty && isCalm ? try self.choose(plan, snapshot, besides: reserved, view) : []
        }
        guard isCalm, emptying.allSatisfy({ $0.value.evictedMillis == nil }), !reserved.contains(due),
            let move = try MoveTrials(plan, snapshot, closing: reserved, view).move(off: due)
        else { return [.cancelEmptying(due)] }
        return [.move(move)]
    }

    /// Sets `nextSurvey`. Called at the end of a survey.
    mutating func scheduleSurvey(_ view: ClusterView) {
        // Launches delay consolidation, and replacements wait for their pods, only until their join deadline.
        let awaited = view.launches.all.filter { $0.isUnderWay || $0.claim.replaces != nil }
        let times =
            view.scaleDowns.idleSince.map { $0.value + view.idleMillis(of: $0.key) }
            + awaited.map(view.launches.joinDeadline) + [self.state.lookMillis].compactMap(\.self)
        self.nextSurvey = times.earliest(after: view.now)
    }

    /// Takes over what a survey has seen and tried.
    ///
    /// - Parameter isStale: Whether a part of the survey was dropped.
    mutating func adopt(_ surveyed: Consolidation, isStale: Bool) {
        self.state.adopt(surveyed.state, forgetsTrials: isStale)
        self.nextSurvey = surveyed.nextSurvey
    }

    /// Whether the pools have been listed, and no eviction or launch is in progress. Launches past their join deadline
    /// do not count, because a launch may wait in a cloud's queue for days.
    private static func isCalm(_ view: ClusterView) -> Bool {
        view.launches.areListed(view.templates.pools) && !view.decisions.isEvicting
            && view.launches.busy.allSatisfy { !$0.isUnderWay || view.now >= view.launches.joinDeadline($0) }
    }

    private mutating func noteOccupancy(_ view: ClusterView) {
        let bought = view.boughtNodes
        var pods: [NodeName: Set<String>] = [:]
        for pod in view.pods.values where !pod.state.isDaemonOrStaticPod {
            guard let node = pod.state.node, bought.contains(node) else { continue }
            pods[node, default: []].insert(pod.uid)
        }
        self.state.noteOccupancy(pods, view.now)
    }

    private mutating func choose(
        _ plan: Plan, _ snapshot: ClusterSnapshot, besides reserved: Set<NodeName>, _ view: ClusterView
    ) throws(RefusedPlan) -> [Proposal] {
        let candidates = self.candidates(view).filter { !reserved.contains($0.name) }
        let movableTimes = self.movableTimes(candidates, view)
        let quiet = zip(candidates, movableTimes).filter { $0.1 <= view.now }.map(\.0)
        let next = movableTimes.earliest(after: view.now)
        let earliest = self.state.notBeforeMillis
        guard !quiet.isEmpty, earliest <= view.now else {
            self.state.lookAgain(atMillis: quiet.isEmpty ? next : min(next ?? earliest, earliest))
            return []
        }
        let hopeful = quiet.filter(FreeDevices(snapshot, besides: reserved.union(view.emptyBoughtNodes)).mayTakePods)
        let untried =
            hopeful.isEmpty
            ? [] : self.state.untried(of: hopeful, asking: self.question(snapshot, candidates, reserved, view))
        guard !untried.isEmpty else {
            self.state.lookAgain(atMillis: next)
            return []
        }
        let trials = MoveTrials(plan, snapshot, closing: reserved, view)
        self.state.beginTrials(nextMillis: view.now + view.configuration.settleMillis)
        for node in untried.prefix(Self.trialsPerSurvey) {
            self.state.noteTrial(of: node.name)
            if try trials.canEmpty(node) { return [.beginEmptying(node.name)] }
        }
        if untried.count <= Self.trialsPerSurvey { self.state.lookAgain(atMillis: next) }
        return []
    }
}
