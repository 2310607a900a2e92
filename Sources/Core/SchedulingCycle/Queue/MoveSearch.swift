import PlacementSolver
package import SchedulingModel

/// Searches for a few running pods whose move lets a waiting gang start.
package struct MoveSearch {
    private var search: FixSearch

    /// - Parameter snapshot: Pods that must stay have `refusesDisruption`.
    package init(_ snapshot: ClusterSnapshot, _ rules: QueueRules) {
        self.search = FixSearch(state: SolverState(snapshot), rules: rules)
    }

    /// The pods to move, and the nodes on which they fit beside the gang. Nil if no such pods were found.
    package mutating func moves(for gang: PodGroupKey) -> (pods: [PodKey], to: [NodeName])? {
        let groups = self.search.state.groups
        guard let top = groups.topGroups.first(where: { groups.groups[$0].key == gang }), !self.search.wouldPlace(top),
            case .movePods(let pods, let nodes)? = self.search.groupMove(top)
        else { return nil }
        return (pods, nodes)
    }
}
