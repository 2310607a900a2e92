import SchedulingCycle
import SchedulingModel

/// Chooses the gang for which pods are moved, and says which pods may go. `MoveSearch` does the rest.
extension MovesForGangs {
    /// A gang that states a shorter run time gains too little from close nodes.
    private static let shortestRunSeconds: Int64 = 3600

    /// The move for the first gang that one helps: of those that would start spread, then of the queue's next `turns`.
    ///
    /// - Parameters:
    ///   - bought: What this survey has decided to buy. A gang for which nodes are bought moves no pods.
    ///   - isNews: Whether the cluster may have changed since the last survey.
    mutating func survey(
        _ plan: Plan, _ snapshot: ClusterSnapshot, bought: CapacityDecision, isNews: Bool, _ view: ClusterView
    ) -> GangMove? {
        var turns: SearchTurns = exchange(&self.turns, with: SearchTurns())
        let moves = view.configuration.planner.queue.moves
        guard moves != .never, !view.isBlind, !view.isPaused else { return nil }
        let spread = plan.spreadGangs.filter { gang in
            !Self.isOutranked(view.stayingMembers(of: gang).map(\.state.priority).max() ?? .min, in: plan)
                && self.isWorthGathering(gang, in: plan, view)
        }
        // Further turns cost further analyses, so none goes to an outranked workload.
        let queue: [QueueEntry] = self.waitingWorkloads(plan, bought, view).filter {
            !Self.isOutranked($0.priority, in: plan)
        }
        let hasOverdue = queue.contains { Self.isOverdue($0, view) }
        guard !spread.isEmpty || !queue.isEmpty,
            moves == .enabled
                || snapshot.pods.contains(where: { Self.resumes($0, view) || hasOverdue && $0.replica != nil })
        else { return nil }
        let gangs: [(key: PodGroupKey, waiting: QueueEntry?)] =
            spread.map { ($0, nil) } + turns.take(from: queue, isNews: isNews).map { ($0.gangForMoves, $0) }
        self.turns = turns
        var search = MoveSearch(
            view.compiled.wrappedValue, after: plan, avoidingSpot: view.podsLeavingSpot(among: snapshot.pods),
            view.configuration.planner,
            atSeconds: view.wallSeconds)
        let candidates = MoveCandidates(view)
        for (gang, waiting) in gangs {
            func mayGo(_ pods: [PodState]) -> Bool {
                // A lost replica may have taken a node that the gang had reserved.
                let yields = pods.first?.replica != nil && Self.isOverdue(waiting, view)
                let mayRestart = (moves == .enabled && waiting != nil || yields) && pods.count == 1
                return pods.allSatisfy { (mayRestart || Self.resumes($0, view)) && Self.isWorthMoving($0, view) }
                    && candidates.obstacle(to: pods, for: .gang) == nil
            }
            let single: PodKey? = waiting?.group == nil ? waiting?.pods.first : nil
            let found = single.map { search.move(forPod: $0, mayGo: mayGo) } ?? search.move(for: gang, mayGo: mayGo)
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

    /// The workloads of the queue that Berth places, and for which enough devices are idle. Of equal ones, only the first.
    private func waitingWorkloads(_ plan: Plan, _ bought: CapacityDecision, _ view: ClusterView) -> [QueueEntry] {
        guard view.templates.pools.isEmpty || bought.purchases != nil else { return [] }
        let idleCount = plan.summary.acceleratorsAllocatable - plan.summary.acceleratorsAllocatedAfter
        let missingCounts = Dictionary(plan.groups.map { ($0.group, $0.minPods - $0.placedCount) }) { $1 }
        let holders: Set<PodGroupKey> = Set(plan.reservations.compactMap(\.gangForMoves))
        let hopeless: [ExpectedStart] = [.doesNotFit, .awaitsTermination, .awaitsOwnShare, .exceedsShare].map(
            ExpectedStart.unknown)
        var seen: Set<[AnyHashable]> = []
        return plan.queue.filter { entry in
            let gang: PodGroupKey = entry.gangForMoves
            guard let missingCount = entry.group.map({ missingCounts[$0] }) ?? 1, !hopeless.contains(entry.start),
                entry.group != nil && view.configuration.planner.queue.moves == .enabled
                    || entry.deviceCount / entry.pods.count * missingCount <= idleCount,
                !self.isPaused(gang, view.now), let first = view.pods[entry.pods[0]]?.state,
                // Only smaller jobs move, and the search counts whole devices.
                entry.group != nil || first.deviceCount > 1
            else { return false }
            return entry.pods.allSatisfy {
                view.pods[$0].map(view.configuration.isPlacedByOthers) == false && bought.newNodes[$0] == nil
                    && bought.startingNodes[$0] == nil
            }
                && (holders.contains(gang)
                    || seen.insert([
                        entry.pods.count, PodDemand(first), entry.group.flatMap { view.groups[$0] }?.topology,
                    ])
                    .inserted)
        }
    }

    private static func isOverdue(_ entry: QueueEntry?, _ view: ClusterView) -> Bool {
        guard let since = entry?.waitingSinceSeconds, let limit = view.configuration.planner.queue.reserveAfterSeconds
        else { return false }
        return since.addingSaturated(limit) <= view.wallSeconds
    }

    /// Whether a workload of a higher priority waits, which would take the cleared nodes.
    private static func isOutranked(_ priority: Int32, in plan: Plan) -> Bool {
        plan.queue.prefix { $0.priority > priority }.contains { $0.position != nil }
    }

    // MARK: Who may go

    /// Whether the pod runs, and goes on from a checkpoint as surely as `queue.moves` demands.
    static func resumes(_ pod: PodState, _ view: ClusterView) -> Bool {
        (pod.stopCost.checkpointSeconds != nil || view.configuration.planner.queue.moves == .enabled)
            && pod.stopCost.kind == .resumes && pod.node != nil
    }

    /// Whether the pod has lost no run, and is not placed through the extender, which could not keep its successor's node.
    private static func isWorthMoving(_ pod: PodState, _ view: ClusterView) -> Bool {
        !pod.isTerminating && !pod.stopCost.hasLostRun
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
