import PlacementSolver
import SchedulingModel

/// Preemptors choose their victims in turns. A later one may evict a gang, and free more than it needs. An earlier one that
/// fits there then evicts nothing.
extension PlanningCycle {
    /// Call it once all workloads have had their turns. The largest evictions are dropped first.
    mutating func dropNeedlessEvictions() {
        let evicting: [Int] = self.holds.all.indices.filter { !self.holds.all[$0].disruptions.isEmpty }
        guard evicting.count > 1 else { return }
        let sizes: [Int] = self.holds.all.map { self.thousandths(of: $0.awaited) }
        var surplus: NodeBitset = self.nodesWithSurplus()
        for index in evicting.sorted(by: { sizes[$0] > sizes[$1] }) where !surplus.isEmpty {
            if self.dropEviction(ofHoldAt: index, using: surplus) { surplus = self.nodesWithSurplus() }
        }
    }

    private func thousandths(of pods: [Int]) -> Int { pods.reduce(0) { $0 + self.snapshot.pods[$1].cardThousandths } }

    /// The nodes on which the victims free more than the preemptors take.
    private func nodesWithSurplus() -> NodeBitset {
        let holds: [NodeHolds.Hold] = self.holds.all.filter { $0.cause == .preemption }
        let taken: [Int?: [Int]] = Dictionary(grouping: holds.flatMap(\.pods), by: self.state.node(of:))
        let freed: [Int?: [Int]] = Dictionary(grouping: holds.flatMap(\.awaited), by: self.state.node(of:))
        return NodeBitset(
            capacity: self.state.nodeCount,
            members: freed.compactMap { node, victims in
                (taken[node].map { self.thousandths(of: $0) < self.thousandths(of: victims) } ?? true) ? node : nil
            })
    }

    /// - Returns: Whether the preemptor has other places now.
    private mutating func dropEviction(ofHoldAt index: Int, using surplus: NodeBitset) -> Bool {
        let hold: NodeHolds.Hold = self.holds.all[index]
        // A gang may also have members on nodes that are free already.
        let nodes: NodeBitset? = hold.unit.singlePod == nil ? hold.openNodes : hold.openNodes.intersection(surplus)
        var suitable: NodeBitset = self.holds.suitableNodes(of: hold.unit, in: &self.state)
        suitable.formIntersection(surplus)
        // A service waits for no checkpoint. A pod that depends on other pods could depend on a later preemptor.
        guard !suitable.isEmpty, self.snapshot.pods[hold.unit.pods[0]].waitsForCheckpoints,
            self.state.areLocal(hold.pods), self.preemptsByOwnRules(for: hold.unit), !self.isReliedOn(holdAt: index)
        else { return false }
        let slow: [Int] = self.leavingPods(slowerThan: hold.awaited) + self.uncertainVictims(besides: index)
        var later: Reservations = self.reservations
        later.expect(hold.awaited + slow, false)
        func move(in state: inout SolverState) -> Bool {
            for pod in hold.pods { state.release(pod) }
            return hold.unit.subject.place(on: &state, PreemptionSearch.query(on: nodes)).count >= hold.pods.count
        }
        guard later.looking(at: &self.state, for: hold.unit.subject, on: nodes, move) else { return false }
        // Affinity and spreads reach other nodes.
        let distant: [Int] = later.pods.filter { !self.state.areLocal([$0]) && !hold.pods.contains($0) }
        guard
            later.looking(at: &self.state, { state in move(in: &state) && distant.allSatisfy { state.stillFits($0) } })
        else { return false }

        later.cancel(hold.pods, in: &self.state)
        let pods: [Int] = later.reserve(for: hold.unit.subject, on: nodes, evicting: [], in: &self.state)
        later.expect(slow, true)
        self.reservations = later
        self.holds.all[index] = NodeHolds.Hold(
            unit: hold.unit, cause: .preemption, standIn: nil, pods: pods, nodes: pods.compactMap(self.state.node(of:)),
            awaited: [], lendsUntilSeconds: nil)
        self.preemption.victimGroups.subtract(hold.awaited.map { self.state.groups.topGroupByPod[$0] })
        self.explainer.setFix(nil, of: hold.pods)
        return true
    }

    /// Whether other decisions count on the hold's victims: for their nodes, their gangs, or their teams' guarantees.
    private func isReliedOn(holdAt index: Int) -> Bool {
        let (hold, pods): (NodeHolds.Hold, [PodState]) = (self.holds.all[index], self.snapshot.pods)
        let nodes: Set<Int> = Set(hold.awaited.compactMap(self.state.node(of:)))
        let gangs: Set<Int> = Set(hold.awaited.map { self.state.groups.topGroupByPod[$0] }).subtracting([-1])
        let teams: Set<String> = Set(hold.awaited.map { self.rules.policy.owner(of: pods[$0]) })
        let own: Set<Int> = Set(hold.pods + hold.awaited)
        return self.reservations.pods.contains {
            self.state.node(of: $0).map(nodes.contains) == true && !own.contains($0)
        }
            || gangs.flatMap(self.state.groups.pods(below:)).contains {
                pods[$0].node == nil || self.reservations.leavingPods.contains($0) && !own.contains($0)
            }
            || self.holds.all[(index + 1)...].contains {
                $0.disruptions.first?.isForGuarantee == true && teams.contains($0.unit.ticket.owner)
            }
    }

    /// The victims that may never be evicted: kube-scheduler chooses its own, and a take-back from the claimant's team may
    /// wait until the team's other preemptors run.
    private func uncertainVictims(besides index: Int) -> [Int] {
        self.holds.all.enumerated().filter { position, hold in
            guard position != index, let first = hold.disruptions.first else { return false }
            return !self.preemptsByOwnRules(for: hold.unit)
                || first.isForGuarantee
                    && hold.awaited.contains {
                        self.rules.policy.owner(of: self.snapshot.pods[$0]) == hold.unit.ticket.owner
                    }
        }.flatMap(\.element.awaited)
    }

    /// The leaving pods that may stay much longer than these victims would, apart from a checkpoint notice. Any replica may,
    /// because a service can get an hour's warning.
    private func leavingPods(slowerThan victims: [Int]) -> [Int] {
        let pods: [PodState] = self.snapshot.pods
        let seconds: Int64 = Self.slackSeconds + Int64(victims.map { pods[$0].stopCost.graceSeconds }.max() ?? 0)
        return self.reservations.leavingPods.subtracting(victims).filter {
            pods[$0].isTerminating
                ? pods[$0].stopCost.goneBySeconds > self.rules.now + seconds
                : pods[$0].replica != nil || Int64(pods[$0].stopCost.graceSeconds) > seconds
        }.sorted()
    }
}

extension SolverState {
    /// Whether a booked pod could be placed on its node now.
    fileprivate mutating func stillFits(_ pod: Int) -> Bool {
        guard let node = self.node(of: pod) else { return true }
        let start: Checkpoint = self.checkpoint
        defer { self.rollback(to: start) }
        self.release(pod)
        return self.fit(pod, on: node) != nil
    }
}
