import PlacementSolver
import SchedulingModel

extension SolverState {
    /// The physical cards of the chosen nodes. Unlike `deviceCounts`, it counts the MIG slices of one card once.
    ///
    /// - Complexity: O(nodes).
    func cardCount(where isChosen: (NodeState) -> Bool = { _ in true }) -> Int {
        var count: Int = 0
        for (index, node) in self.snapshot.nodes.enumerated() where isChosen(node) {
            count += node.claimableDevices == nil ? node.cardCount : self.deviceCounts(on: index).all
        }
        return count
    }
}
