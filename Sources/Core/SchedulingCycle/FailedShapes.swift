import PlacementSolver
import SchedulingModel

/// Shapes of pods that found no node. While nodes only fill up, equal pods of the same gang need no new search.
struct FailedShapes {
    private var shapes: Set<Int> = []

    /// Whether an equal pod was refused earlier.
    func cover(_ pod: Int, in state: inout SolverState) -> Bool {
        !self.shapes.isEmpty && state.isLikeItsShape(pod) && self.shapes.contains(state.shapeIdentity(of: pod))
    }

    mutating func insert(_ pod: Int, in state: inout SolverState) {
        self.shapes.insert(state.shapeIdentity(of: pod))
    }
}

extension SolverState {
    /// Whether all pods of the same shape and gang get the same answer as this pod. False if answers depend on other
    /// pods, and so on labels, or if the pod has a nominated node.
    fileprivate func isLikeItsShape(_ pod: Int) -> Bool {
        !self.looksAtOtherPods && self.snapshot.pods[pod].nominatedNode == nil
    }

    /// Whether these pods are equal for every search.
    mutating func areInterchangeable(_ pods: [Int]) -> Bool {
        guard let first = pods.first else { return true }
        let shape = self.shapeIdentity(of: first)
        return pods.allSatisfy { self.isLikeItsShape($0) && self.shapeIdentity(of: $0) == shape }
    }

    /// For each pod of one gang whether it would find a node if it were alone.
    mutating func fitAlone(_ pods: [Int]) -> [Bool] {
        var known: [Int: Bool] = [:]
        return pods.map { pod in
            guard self.isLikeItsShape(pod) else { return self.bestNode(for: pod) != nil }
            let shape = self.shapeIdentity(of: pod)
            let fits = known[shape] ?? (self.bestNode(for: pod) != nil)
            known[shape] = fits
            return fits
        }
    }
}
