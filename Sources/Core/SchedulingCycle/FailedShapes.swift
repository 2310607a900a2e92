import PlacementSolver
import SchedulingModel

/// Remembers the shapes of pods that fit on no node. Pods have the same shape if the solver treats them as
/// interchangeable. While free capacity only shrinks, another member of the gang with that shape needs no new search.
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
    /// Whether the pod fits on the same nodes as every other pod of its shape and gang. False if the pod has a
    /// nominated node, or if it depends on other pods, because the pods' labels then matter too.
    fileprivate mutating func isLikeItsShape(_ pod: Int) -> Bool {
        self.independentShape(of: pod) != nil && self.snapshot.pods[pod].nominatedNode == nil
    }

    /// Whether these pods have the same shape and fit on exactly the same nodes.
    mutating func areInterchangeable(_ pods: [Int]) -> Bool {
        guard let first = pods.first else { return true }
        let shape = self.shapeIdentity(of: first)
        return pods.allSatisfy { self.isLikeItsShape($0) && self.shapeIdentity(of: $0) == shape }
    }

    /// For each pod of one gang whether it would find a node if it were alone.
    mutating func fitAlone(_ pods: [Int]) -> [Bool] {
        if let first = pods.first, self.areInterchangeable(pods) {
            return Array(repeating: self.bestNode(for: first) != nil, count: pods.count)
        }
        var known: [RefusalKey: Bool] = [:]
        return pods.map { pod in
            guard self.snapshot.pods[pod].nominatedNode == nil else { return self.bestNode(for: pod) != nil }
            let key = RefusalKey(pod, &self)
            let fits = known[key] ?? (self.bestNode(for: pod) != nil)
            known[key] = fits
            return fits
        }
    }
}
