import PlacementSolver
import SchedulingModel

/// A cluster compiled for the solver, which passes from one plan to the next. Each plan and trial books only its differences.
///
/// Any of them gives the same answers. One that is close to the planned cluster gives them sooner.
package struct CompiledCluster: Sendable {
    /// The cluster of `state`, in key order. Nil before the first update.
    private var snapshot: PatchedSnapshot?
    /// Has fixed slots, so that pods and nodes can come and go in place.
    @Indirect private(set) var state: SolverState = .empty
    private var shares: OwnerShares = OwnerShares(QueuePolicy())
    private var running: RunningFirmPods = RunningFirmPods(in: .empty, OwnerShares(QueuePolicy()))

    /// The counts that a plan of `state` would otherwise make.
    var memory: QueueMemory { QueueMemory(shares: self.shares, firmPods: self.running.firm) }

    package init() {}

    /// Follows the real cluster, and compiles what the searches of a report, or each trial, would otherwise compile for
    /// themselves.
    mutating func prepare(for snapshot: ClusterSnapshot, _ policy: QueuePolicy) {
        self.update(to: PatchedSnapshot(snapshot), policy)
        self.state.compileForCopies()
        self.state.indexSelectedLabels()
    }

    /// Also compiles the shapes of the waiting pods. A plan works on a copy of `state`, so what it compiled would be lost.
    ///
    /// - Complexity: See `PatchedSnapshot.changes(to:)` and `SolverState.update`.
    mutating func update(to newer: PatchedSnapshot, _ policy: QueuePolicy) {
        self.book(newer, policy)
        self.snapshot = newer
        self.state.compileShapesOfDemand()
    }

    private mutating func book(_ newer: PatchedSnapshot, _ policy: QueuePolicy) {
        guard let older = self.snapshot, policy == self.shares.policy else {
            let whole: ClusterSnapshot = newer.whole
            (self.state, self.shares) = (SolverState(whole.withFixedSlots), OwnerShares(policy, of: whole.pods))
            self.running = RunningFirmPods(in: self.state, self.shares)
            return
        }
        let changes: SnapshotChanges = older.changes(to: newer)
        for key in changes.pods.map(\.key) + changes.removedPods {
            guard let index = self.state.snapshot.podIndex(of: key) else { continue }
            self.shares.count(self.state.snapshot.pods[index], sign: -1)
        }
        for pod in changes.pods { self.shares.count(pod, sign: 1) }
        self.running.update(&self._state.wrappedValue, with: changes, self.shares)
        if StateChecks.areEnabled { self.state.checkEquals(SolverState(self.state.snapshot)) }
    }
}
