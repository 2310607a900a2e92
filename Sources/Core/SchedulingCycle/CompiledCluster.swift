import PlacementSolver
import SchedulingModel

/// A cluster compiled for the solver. It is kept between cycles and updated with the changes.
///
/// Planning with a compiled cluster gives the same plan as planning from the snapshot alone, but is faster.
public struct CompiledCluster: Sendable {
    /// Nil before the first plan.
    private(set) var state: SolverState?

    public init() {}

    /// The compiled state of a snapshot, without any decisions.
    ///
    /// - Parameter changes: The difference from the previous snapshot, if known.
    mutating func facts(of snapshot: ClusterSnapshot, after changes: SnapshotChanges?) -> SolverState {
        var state: SolverState
        if let known = self.state.take() {
            state = known
            if let changes { state.update(changes, to: snapshot) } else { state.update(to: snapshot) }
            if StateChecks.areEnabled { state.checkEquals(SolverState(snapshot)) }
        } else {
            state = SolverState(snapshot)
        }
        state.compileForCopies()
        self.state = state
        return state
    }
}
