import CapacityPlanner
import SchedulingCycle
import SchedulingModel

/// Finds under-used nodes whose pods, and all members of their gangs, fit elsewhere. Several are emptied side by side.
///
/// Small pods without accelerators need no other node if Karpenter or cluster-autoscaler will buy one for them. Only the
/// leader has this state.
struct Consolidation: Sendable {
    var state = ConsolidationState()
    /// When a node may next be judged differently without any event.
    private(set) var nextSurvey: Instant?

    /// A survey ends after so many trials that fail, or so many that pass. Each costs a plan of the whole cluster.
    private static let trialLimits: (failed: Int, passed: Int) = (4, 16)

    /// Chooses nodes to empty, while no launch is in progress and no eviction for another reason.
    ///
    /// - Parameters:
    ///   - reserved: Nodes that pods of interrupted nodes will need. They are not emptied, and no pod is moved there.
    ///   - isBuying: Whether this survey buys nodes.
    mutating func survey(
        _ plan: Plan, _ snapshot: ClusterSnapshot, besides reserved: Set<NodeName>, isBuying: Bool, _ view: ClusterView
    ) throws(RefusedPlan) -> [Proposal] {
        self.noteOccupancy(view)
        self.state.lookAgain(atMillis: nil)
        let isCalm: Bool = !isBuying && Self.isCalm(view) && plan.preemptions.isEmpty
        return isCalm ? try self.choose(plan, snapshot, besides: reserved, view) : []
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

    /// Whether the pools have been listed, and no launch or other eviction is in progress. Launches past their join
    /// deadline do not count, because a launch may wait in a cloud's queue for days.
    private static func isCalm(_ view: ClusterView) -> Bool {
        view.launches.areListed(view.templates.pools) && !view.isEvictingBesidesEmptying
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
        var allowances: [String: Int] = Self.allowances(view)
        let destinations: Set<NodeName?> = Set(
            snapshot.pods.filter { $0.standIn?.cause == .moved }.map(\.nominatedNode))
        let candidates: [ConsolidationPlanner.OwnedNode] = self.candidates(in: snapshot, besides: reserved, view).filter
        {
            !reserved.contains($0.name) && !destinations.contains($0.name) && allowances[$0.pool, default: 0] > 0
        }
        let movableTimes = self.movableTimes(candidates, view)
        let quiet = zip(candidates, movableTimes).filter { $0.1 <= view.now }.map(\.0)
        let next = movableTimes.earliest(after: view.now)
        let earliest = self.state.notBeforeMillis
        guard !quiet.isEmpty, earliest <= view.now else {
            self.state.lookAgain(atMillis: quiet.isEmpty ? next : min(next ?? earliest, earliest))
            return []
        }
        let untried = self.state.untried(of: quiet, asking: self.question(snapshot, candidates, reserved, view))
        guard !untried.isEmpty else {
            self.state.lookAgain(atMillis: next)
            return []
        }
        var trials: MoveTrials = MoveTrials(plan, snapshot, closing: reserved, view)
        self.state.beginTrials(nextMillis: view.now + view.configuration.settleMillis)
        var (proposals, failures, taken): ([Proposal], Int, Set<NodeName>) = ([], 0, [])
        for node in untried where allowances[node.pool, default: 0] > 0 && !taken.contains(node.name) {
            guard failures < Self.trialLimits.failed, proposals.count < Self.trialLimits.passed else {
                return proposals
            }
            self.state.noteTrial(of: node.name)
            guard let move = try trials.addMove(off: node.name) else {
                failures += 1
                continue
            }
            proposals.append(.move(move))
            allowances[node.pool]? -= 1
            // A gang leaves its other nodes too, which would look like the failure of their own moves.
            taken.formUnion(move.places.map(\.node) + view.stayingPods(move.pods).compactMap(\.node))
        }
        if proposals.isEmpty { self.state.lookAgain(atMillis: next) }
        return proposals
    }
}

extension ClusterView {
    /// Whether pods are being evicted for any other reason than to empty their node.
    var isEvictingBesidesEmptying: Bool {
        self.decisions.evictions.values.contains { if case .consolidated = $0 { false } else { true } }
    }
}
