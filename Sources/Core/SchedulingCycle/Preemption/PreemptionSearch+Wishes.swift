import PlacementSolver
import SchedulingModel

/// Lets a preemptor's wishes choose among victims that cost the same.
extension PreemptionSearch {
    /// Prices that differ by less than this for each of the victims' devices count as the same.
    private static let toleranceSeconds: Int64 = 60
    /// The steps of the search for one wish. They are not the plan's, so that no other preemptor waits for a wish.
    private static let wishSteps: (pod: Int, gang: Int) = (256, 2000)

    /// Larger gangs follow only the wishes that they have as a whole.
    private static let memberLimit: Int = 64

    /// Victims that are no dearer and no slower to leave, on the nodes that the subject would prefer if they were free.
    ///
    /// - Parameter state: As for `run`.
    func followingWishes(insteadOf cheapest: [VictimUnit], _ state: inout SolverState) -> [VictimUnit] {
        guard !cheapest.isEmpty else { return cheapest }
        let present: [Int] = cheapest.flatMap(\.pods).compactMap(state.node)
        var search: PreemptionSearch = self.limited(toCostOf: cheapest)
        switch self.subject {
        case .pod(let pod):
            search.stepLimit = Self.wishSteps.pod
            return search.following(Wishes(ofPreemptor: pod, present: present, &state), insteadOf: cheapest, &state)
        case .group(let top):
            let members: [Int] = state.groups.pods(below: top).filter { state.isPlaceable($0) }
            guard !members.isEmpty else { return cheapest }
            search.stepLimit = Self.wishSteps.gang
            let whole: [VictimUnit] = search.following(
                Wishes(ofGang: members, present: present, &state), insteadOf: cheapest, &state)
            guard members.count <= Self.memberLimit, state.membersHaveWishes(members),
                let old = self.outcome(of: whole, &state),
                let single = search.victims(forEachOf: members, of: top, near: old.node, &state),
                let new = self.outcome(of: single, &state), new.merit > old.merit
            else { return whole }
            return single
        }
    }

    private func limited(toCostOf victims: [VictimUnit]) -> PreemptionSearch {
        var (search, ceiling): (PreemptionSearch, DisruptionCost) = (self, self.victims.cost(victims))
        ceiling.price = ceiling.price.addingSaturated(Self.toleranceSeconds * Int64(max(1, ceiling.accelerators)))
        search.ceiling = ceiling
        return search
    }

    private func isQuick(_ victims: [VictimUnit]) -> Bool {
        self.victims.cost(victims).graceSeconds <= self.ceiling?.graceSeconds ?? .max
    }

    private func following(
        _ wishes: Wishes, insteadOf cheapest: [VictimUnit], _ state: inout SolverState
    ) -> [VictimUnit] {
        var (search, chosen, nodes): (PreemptionSearch, [VictimUnit], NodeBitset) = (
            self, cheapest, self.nodes ?? state.everyNode
        )
        wishes.narrow(&nodes, &state) { offer, state in
            if self.victims.trying(without: chosen, &state, { Self.fits(self.subject, on: &$0, among: offer.nodes) }) {
                return true
            }
            search.nodes = offer.nodes
            guard let others = search.run(on: &state).victims, self.isQuick(others) else { return false }
            chosen = others
            return true
        }
        return chosen
    }

    /// How many members get a node without these victims, how well that meets their wishes, and one of the nodes.
    private func outcome(of victims: [VictimUnit], _ state: inout SolverState) -> (merit: (Int, Int, Int), node: Int)? {
        self.victims.trying(without: victims, &state) { state in
            let placed: [Int] = self.subject.place(on: &state, Self.query(on: self.nodes))
            let (stated, ownNetworks): (Int, Int) = state.satisfaction(of: placed)
            return placed.first.flatMap(state.node).map { ((placed.count, stated, ownNetworks), $0) }
        }
    }

    /// Lets the members preempt one by one, in the stated domains around a node. Nil if the gang could not have these victims.
    private func victims(
        forEachOf members: [Int], of top: Int, near node: Int, _ state: inout SolverState
    ) -> [VictimUnit]? {
        var nodes: NodeBitset = self.nodes ?? state.everyNode
        for axis in state.groups.groups[top].topology.map(\.axis) {
            nodes.formIntersection(state.nodes(around: node, on: axis))
        }
        var (search, units): (PreemptionSearch, [VictimUnit]) = (self, [])
        (search.nodes, search.stepLimit) = (nodes, Self.wishSteps.pod)
        let start: SolverState.Checkpoint = state.checkpoint
        for pod in members {
            search.subject = .pod(pod)
            if state.bestNode(for: pod, in: nodes) == nil, let cheapest = search.run(on: &state).victims {
                let own: [VictimUnit] = search.followingWishes(insteadOf: cheapest, &state)
                self.victims.release(own, in: &state)
                units += own
            }
            guard let place = state.bestNode(for: pod, in: nodes) else { break }
            state.assume(pod, place)
        }
        state.rollback(to: start)
        // This checks the budgets and the ceiling for all victims together, and spares those that are not needed.
        var run: RegionSearch = RegionSearch(self)
        run.look(in: RegionSearch.Region(units: units.distinct), &state)
        return run.best.flatMap { self.isQuick($0.set) ? $0.set : nil }
    }
}
