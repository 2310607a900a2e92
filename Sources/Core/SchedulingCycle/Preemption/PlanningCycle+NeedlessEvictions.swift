import PlacementSolver
import SchedulingModel

/// Preemptors choose their victims in turns, and a later one may free more than it needs. So at the end a victim is spared
/// if the preemptors on its nodes all fit without its eviction.
extension PlanningCycle {
    private typealias Places = [(pod: Int, place: Candidate)]

    /// Call it once all workloads have had their turns. The largest evictions are tried first: whole, and then in parts.
    mutating func dropNeedlessEvictions() {
        let evicting: [Int] = self.holds.all.indices.filter { !self.holds.all[$0].disruptions.isEmpty }
        guard evicting.count > 1 else { return }
        let sizes: [Int] = self.holds.all.map { self.thousandths(of: $0.awaited) }
        var surplus: NodeBitset = self.nodesWithSurplus()
        for index in evicting.sorted(by: { sizes[$0] > sizes[$1] }) {
            let all: [Disruption] = self.holds.all[index].disruptions
            for part in [all] + (all.count > 1 ? all.map { [$0] } : []) {
                guard !surplus.isEmpty, !self.holds.all[index].disruptions.isEmpty else { break }
                if self.spare(part, ofHoldAt: index, using: surplus) { surplus = self.nodesWithSurplus() }
            }
        }
    }

    private func thousandths(of pods: [Int]) -> Int { pods.reduce(0) { $0 + self.snapshot.pods[$1].cardThousandths } }

    private func pods(of disruptions: [Disruption]) -> [Int] {
        disruptions.flatMap(\.pods).compactMap(self.snapshot.podIndex)
    }

    private static func gangs(of holds: [NodeHolds.Hold]) -> [Int] {
        holds.compactMap { if case .group(let top) = $0.unit.subject { top } else { nil } }
    }

    private func nodes(of pods: [Int]) -> NodeBitset {
        NodeBitset(capacity: self.state.nodeCount, members: pods.compactMap(self.state.node(of:)))
    }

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

    // MARK: Sparing victims

    /// - Returns: Whether the preemptors have other places now.
    private mutating func spare(_ disruptions: [Disruption], ofHoldAt index: Int, using surplus: NodeBitset) -> Bool {
        let spared: [Int] = self.pods(of: disruptions)
        guard let moving = self.holds(relyingOn: spared, ofHoldAt: index), !self.areCountedOn(spared, after: index)
        else { return false }
        var holds: [NodeHolds.Hold] = moving.map { self.holds.all[$0] }
        holds[0].disruptions.removeAll(where: disruptions.contains)
        holds[0].awaited.removeAll(where: spared.contains)
        let unusable: [Int] =
            self.leavingPods(slowerThan: self.holds.all[index].awaited) + self.uncertainVictims()
            + (holds.allSatisfy(self.waitsForCheckpoints) ? [] : self.victimsWithNotice())
        var later: Reservations = self.reservations
        later.expect(spared + unusable, false)
        guard let places = self.otherPlaces(of: holds, using: surplus, later) else { return false }

        var all: [NodeHolds.Hold] = self.holds.all
        for (position, var hold) in holds.enumerated() {
            (hold.pods, hold.nodes) = (places[position].map(\.pod), places[position].map(\.place.node))
            all[moving[position]] = hold
        }
        var eventual: Reservations = self.reservations
        eventual.expect(spared, false)
        guard self.suitDistantPods(Array(places.joined()), in: all, eventual) else { return false }

        later.cancel(holds.flatMap(\.pods), in: &self.state)
        later.reserve(Array(places.joined()), in: &self.state)
        self.state.reclaimExclusiveDomains(of: Self.gangs(of: holds))
        later.expect(unusable.filter { !spared.contains($0) }, true)
        (self.reservations, self.holds.all) = (later, all)
        self.preemption.victimGroups.subtract(spared.map { self.state.groups.topGroupByPod[$0] })
        let keys: Set<PodKey> = Set(disruptions.flatMap(\.pods))
        self.explainer.setFix(nil, of: self.explainer.pods(among: later.pods, advisedToEvict: keys))
        self.explainer.setFix(self.fix(evicting: holds[0].awaited), of: holds[0].pods)
        return true
    }

    /// The positions of the hold, and then of the others on the victims' nodes. Nil if one of them must keep its places.
    private func holds(relyingOn victims: [Int], ofHoldAt index: Int) -> [Int]? {
        let (all, nodes): ([NodeHolds.Hold], NodeBitset) = (self.holds.all, self.nodes(of: victims))
        let moving: [Int] =
            [index] + all.indices.filter { $0 != index && all[$0].nodes.contains(where: nodes.contains) }
        let pods: Set<Int> = Set(moving.flatMap { all[$0].pods })
        let mayMove: Bool = moving.allSatisfy {
            all[$0].cause == .preemption && self.preemptsByOwnRules(for: all[$0].unit)
        }
        let hasUnlisted: Bool = self.reservations.pods.contains {
            self.state.node(of: $0).map(nodes.contains) == true && !pods.contains($0)
        }
        return mayMove && !hasUnlisted ? moving : nil
    }

    /// Whether another decision needs the victims' gang to lose them, or their team to hold less.
    private mutating func areCountedOn(_ victims: [Int], after index: Int) -> Bool {
        let pods: [PodState] = self.snapshot.pods
        let gangs: Set<Int> = Set(victims.map { self.state.groups.topGroupByPod[$0] }).subtracting([-1])
        let leavesGangInPart: Bool = gangs.flatMap(self.state.groups.pods(below:)).contains {
            pods[$0].node == nil || self.reservations.leavingPods.contains($0) && !victims.contains($0)
        }
        let byOwner: [String: [Int]] = Dictionary(grouping: victims) { self.rules.policy.owner(of: pods[$0]) }
        let claims: [QueueTicket] = self.holds.all[(index + 1)...].filter {
            $0.disruptions.first?.isForGuarantee == true
        }
        .map(\.unit.ticket)
        return leavesGangInPart
            || claims.contains { ticket in
                guard let own = byOwner[ticket.owner] else { return false }
                let size: Int = self.thousandths(of: own.filter { pods[$0].fillRank >= ticket.rank })
                return size > 0 && !self.sharesOfEachModel().allSatisfy { self.isGuaranteed(size, for: ticket, $0) }
            }
    }

    /// New places for each hold, among its neighbours' and the surplus. Nil if one has none, or would evict for the others.
    private mutating func otherPlaces(
        of holds: [NodeHolds.Hold], using surplus: NodeBitset, _ later: Reservations
    ) -> [Places]? {
        let booked: [Int] = holds.flatMap(\.pods)
        var nodes: NodeBitset = self.nodes(of: booked)
        nodes.formUnion(surplus)
        let open: [NodeBitset?] = holds.map { hold in
            let staysWithVictims: Bool = hold.pods.count == 1 && !hold.awaited.isEmpty
            return hold.openNodes.intersection(staysWithVictims ? self.nodes(of: hold.awaited) : nodes)
        }
        let places: [Places] = later.looking(at: &self.state, for: holds.map(\.unit.subject), on: nodes) { state in
            for pod in booked { state.release(pod) }
            state.reclaimExclusiveDomains(of: Self.gangs(of: holds))
            var places: [Places] = Array(repeating: [], count: holds.count)
            // Those with victims have the first right to them.
            for index in holds.indices.sorted(by: { !holds[$0].awaited.isEmpty && holds[$1].awaited.isEmpty }) {
                places[index] = holds[index].unit.subject.place(on: &state, PreemptionSearch.query(on: open[index]))
                    .compactMap { pod in state.candidate(of: pod).map { (pod, $0) } }
            }
            return places
        }
        let areServed: Bool = zip(holds, places).allSatisfy { hold, own in
            own.count >= hold.pods.count
                && hold.disruptions.map { self.nodes(of: self.pods(of: [$0])) }.allSatisfy { freed in
                    own.contains { freed.contains($0.place.node) }
                }
        }
        return areServed ? places : nil
    }

    /// Whether the reserved pods with affinity or spreads, which reach other nodes, fit if the preemptors start in their order.
    private mutating func suitDistantPods(_ moved: Places, in holds: [NodeHolds.Hold], _ eventual: Reservations) -> Bool
    {
        guard !self.state.areLocal(eventual.pods) else { return true }
        let preemptors: [Int] = holds.filter { $0.cause == .preemption }.flatMap(\.pods)
        let others: Set<Int> = Set(eventual.pods).subtracting(
            self.holds.all.filter { $0.cause == .preemption }.flatMap(\.pods))
        return eventual.looking(at: &self.state) { state in
            var places: [Int: Candidate] = Dictionary(uniqueKeysWithValues: moved)
            for pod in eventual.pods {
                places[pod] = places[pod] ?? state.candidate(of: pod)
                state.release(pod)
            }
            return (preemptors + eventual.pods.filter(others.contains)).allSatisfy { pod in
                guard let place = places[pod] else { return true }
                guard state.areLocal([pod]) || state.fit(pod, on: place.node) != nil else { return false }
                state.assume(pod, place)
                return true
            }
        }
    }

    // MARK: Victims that no other preemptor should wait for

    /// Those that may never be evicted: kube-scheduler chooses its own, and a take-back from the claimant's team may wait
    /// until the team's other preemptors run.
    private func uncertainVictims() -> [Int] {
        self.holds.all.filter { hold in
            guard let first = hold.disruptions.first else { return false }
            return !self.preemptsByOwnRules(for: hold.unit)
                || first.isForGuarantee
                    && hold.awaited.contains {
                        self.rules.policy.owner(of: self.snapshot.pods[$0]) == hold.unit.ticket.owner
                    }
        }.flatMap(\.awaited)
    }

    private func waitsForCheckpoints(_ hold: NodeHolds.Hold) -> Bool {
        self.snapshot.pods[hold.unit.pods[0]].waitsForCheckpoints
    }

    /// Those that first get time for a checkpoint. A service does not wait for that.
    private func victimsWithNotice() -> [Int] {
        self.holds.all.filter { hold in
            hold.cause == .preemption && self.waitsForCheckpoints(hold)
                && hold.awaited.contains { self.snapshot.pods[$0].stopCost.ownCause.usesNotice }
        }.flatMap(\.awaited)
    }

    /// The leaving pods that may stay much longer than these victims would, apart from a checkpoint notice. Any replica may,
    /// because a service can get an hour's warning.
    private func leavingPods(slowerThan victims: [Int]) -> [Int] {
        let pods: [PodState] = self.snapshot.pods
        let seconds: Int64 = Self.slackSeconds + Int64(victims.map { pods[$0].stopCost.graceSeconds }.max() ?? 0)
        return self.reservations.leavingPods.filter { pod in
            let isSlow: Bool =
                pods[pod].isTerminating
                ? pods[pod].stopCost.goneBySeconds > self.rules.now + seconds
                : pods[pod].replica != nil || Int64(pods[pod].stopCost.graceSeconds) > seconds
            return isSlow && !victims.contains(pod)
        }.sorted()
    }
}
