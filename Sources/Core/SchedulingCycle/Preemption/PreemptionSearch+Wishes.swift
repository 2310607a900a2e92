import PlacementSolver
import SchedulingModel

/// Lets a preemptor's wishes choose among victims that cost the same.
extension PreemptionSearch {
    /// Prices that differ by less than this for each of the victims' devices count as the same.
    private static let toleranceSeconds: Int64 = 60
    /// The steps of the search for one wish. They are not the plan's, so that no other preemptor waits for a wish.
    private static let wishSteps: (pod: Int, gang: Int) = (256, 2000)

    /// Victims that are no dearer and no slower to leave, on the nodes that the subject would prefer if they were free.
    ///
    /// - Parameter state: As for `run`.
    func followingWishes(insteadOf cheapest: [VictimUnit], _ state: inout SolverState) -> [VictimUnit] {
        let pods: [Int]
        var search: PreemptionSearch = self
        switch self.subject {
        case .pod(let pod): (pods, search.stepLimit) = ([pod], Self.wishSteps.pod)
        case .group(let top):
            pods = state.groups.pods(below: top).filter { state.node(of: $0) == nil }
            search.stepLimit = Self.wishSteps.gang
        }
        guard !cheapest.isEmpty, !pods.isEmpty else { return cheapest }
        let least: DisruptionCost = self.victims.cost(cheapest)
        var ceiling: DisruptionCost = least
        ceiling.price = least.price.addingSaturated(Self.toleranceSeconds * Int64(max(1, least.accelerators)))
        search.ceiling = ceiling
        var (chosen, nodes): ([VictimUnit], NodeBitset) = (cheapest, self.nodes ?? state.everyNode)
        let present: [Int] = cheapest.flatMap(\.pods).compactMap(state.node)
        Wishes(of: pods, present: present, &state).narrow(&nodes, &state) { offer, state in
            if self.victims.trying(without: chosen, &state, { Self.fits(self.subject, on: &$0, among: offer.nodes) }) {
                return true
            }
            search.nodes = offer.nodes
            guard let others = search.run(on: &state).victims, case let cost = self.victims.cost(others),
                cost.graceSeconds <= least.graceSeconds
            else { return false }
            chosen = others
            return true
        }
        return chosen
    }
}
