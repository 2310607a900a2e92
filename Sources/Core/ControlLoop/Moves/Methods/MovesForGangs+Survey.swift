import SchedulingCycle
import SchedulingModel

/// Chooses the gang for which pods are moved, and says which pods may go. `MoveSearch` does the rest.
extension MovesForGangs {
    /// The most waiting gangs that one survey looks at.
    private static let gangLimit: Int = 8
    /// A gang that states a shorter run time gains too little from close nodes.
    private static let shortestRunSeconds: Int64 = 3600

    /// The move for the first gang that one helps: of those that would start spread, then of the queue.
    ///
    /// - Parameters:
    ///   - compiled: The snapshot, as the planner has compiled it for the plan.
    ///   - bought: What this survey has decided to buy. A gang for which nodes are bought moves no pods.
    func survey(
        _ plan: Plan, _ snapshot: ClusterSnapshot, on compiled: CompiledCluster, bought: CapacityDecision,
        _ view: ClusterView
    ) -> GangMove? {
        let moves = view.configuration.planner.queue.moves
        guard moves != .never, !view.isBlind else { return nil }
        let spread = plan.spreadGangs.filter { self.isWorthGathering($0, in: plan, view) }
        let gangs: [(key: PodGroupKey, waiting: QueueEntry?)] =
            spread.map { ($0, nil) } + self.waitingGangs(plan, bought, view)
        let hasOverdue = gangs.contains { Self.isOverdue($0.waiting, view) }
        guard !gangs.isEmpty,
            moves == .enabled
                || snapshot.pods.contains(where: { Self.resumes($0, view) || hasOverdue && $0.replica != nil })
        else { return nil }
        var search = MoveSearch(
            compiled, after: plan, avoidingSpot: view.podsLeavingSpot(among: snapshot.pods), view.configuration.planner,
            atSeconds: view.wallSeconds)
        let candidates = MoveCandidates(view)
        for (gang, waiting) in gangs where !Self.isOutranked(gang, in: plan, view) {
            let found = search.move(for: gang) { pods in
                // A lost replica may have taken a node that the gang had reserved.
                let yields = pods.first?.replica != nil && Self.isOverdue(waiting, view)
                let mayRestart = (moves == .enabled && waiting != nil || yields) && pods.count == 1
                return pods.allSatisfy { (mayRestart || Self.resumes($0, view)) && Self.isWorthMoving($0, view) }
                    && candidates.obstacle(to: pods, for: .gang) == nil
            }
            guard let found, case let moved = view.stayingPods(found.steps.map(\.pod)),
                candidates.obstacle(to: moved, for: .gang) == nil,
                waiting.map({ Self.pays(moving: moved, for: $0, view.wallSeconds) }) ?? true
            else { continue }
            return found
        }
        return nil
    }

    // MARK: For whom

    /// Whether a gang that the plan starts spread should get closer nodes, and can wait for them without harm to others.
    func isWorthGathering(_ gang: PodGroupKey, in plan: Plan, _ view: ClusterView) -> Bool {
        let members = view.stayingMembers(of: gang)
        let (keys, borrowers) = (Set(members.map(\.state.key)), plan.reservations.flatMap(\.borrowers))
        return !self.isPaused(gang, view.now) && keys.isDisjoint(with: borrowers)
            && members.allSatisfy { pod in
                !view.configuration.isPlacedByOthers(pod) && pod.state.standIn == nil
                    && pod.state.stopCost.kind != .serves
                    && pod.state.deviceRequests.allSatisfy { $0.kind == .whole }
                    && pod.state.runTime.statedSeconds ?? .max >= Self.shortestRunSeconds
                    && !view.history.succeedsMovedPod(pod.state, view.gangs, view.configuration)
            }
            && !plan.assignments.contains {
                !keys.contains($0.pod) && view.pods[$0.pod]?.state.followsOtherPods == true
            }
    }

    /// The first gangs of the queue that Berth places, and for which enough devices are idle. Of equal ones, only the first.
    private func waitingGangs(
        _ plan: Plan, _ bought: CapacityDecision, _ view: ClusterView
    ) -> [(PodGroupKey, QueueEntry?)] {
        guard view.templates.pools.isEmpty || bought.purchases != nil else { return [] }
        let idleCount = plan.summary.acceleratorsAllocatable - plan.summary.acceleratorsAllocatedAfter
        let placements = Dictionary(plan.groups.map { ($0.group, $0) }) { $1 }
        let causes = Dictionary(plan.reservations.map { ($0.group, $0.cause) }) { $1 }
        var (gangs, seen) = ([(PodGroupKey, QueueEntry?)](), Set<[AnyHashable]>())
        for entry in plan.queue where gangs.count < Self.gangLimit {
            guard let gang = entry.group, let placement = placements[gang],
                ![.doesNotFit, .awaitsTermination, .awaitsOwnShare, .exceedsShare].map(ExpectedStart.unknown).contains(
                    entry.start), !self.isPaused(gang, view.now),
                let first = view.pods[entry.pods[0]]?.state,
                view.configuration.planner.queue.moves == .enabled
                    || entry.deviceCount / entry.pods.count * (placement.minPods - placement.placedCount) <= idleCount,
                entry.pods.allSatisfy({
                    view.pods[$0].map(view.configuration.isPlacedByOthers) == false && bought.newNodes[$0] == nil
                        && bought.startingNodes[$0] == nil
                }),
                causes[gang] != nil
                    || seen.insert([entry.pods.count, PodDemand(first), view.groups[gang]?.topology]).inserted
            else { continue }
            gangs.append((gang, entry))
        }
        return gangs
    }

    private static func isOverdue(_ entry: QueueEntry?, _ view: ClusterView) -> Bool {
        guard let since = entry?.waitingSinceSeconds, let limit = view.configuration.planner.queue.reserveAfterSeconds
        else { return false }
        return since.addingSaturated(limit) <= view.wallSeconds
    }

    /// Whether a workload of a higher priority waits, which would take the cleared nodes.
    private static func isOutranked(_ gang: PodGroupKey, in plan: Plan, _ view: ClusterView) -> Bool {
        let priority = view.stayingMembers(of: gang).map(\.state.priority).max() ?? .min
        return plan.queue.prefix { $0.priority > priority }.contains { $0.position != nil }
    }

    // MARK: Who may go

    /// Whether the pod runs, and goes on from a checkpoint as surely as `queue.moves` demands.
    static func resumes(_ pod: PodState, _ view: ClusterView) -> Bool {
        (pod.stopCost.checkpointSeconds != nil || view.configuration.planner.queue.moves == .enabled)
            && pod.stopCost.kind == .resumes && pod.node != nil
    }

    /// Whether the pod has lost no run, and is not placed through the extender, which could not keep its successor's node.
    private static func isWorthMoving(_ pod: PodState, _ view: ClusterView) -> Bool {
        !pod.isTerminating && pod.stopCost.lostRuns.count == 0
            && view.pods[pod.key].map { $0.asksExtender && !$0.isPinnedByUs } == false
    }

    /// Whether the gang has lost at least as much device time by waiting as the pods would repeat.
    private static func pays(moving pods: [PodState], for entry: QueueEntry, _ now: Int64) -> Bool {
        let repeated = pods.filter { $0.stopCost.kind == .repeats }.reduce(0.0) {
            $0 + Double($1.deviceCount) * Double($1.secondsRun(atSeconds: now) ?? 0)
        }
        return repeated <= Double(entry.deviceCount) * Double(max(0, now - (entry.waitingSinceSeconds ?? now)))
    }
}
