import PlacementSolver
import SchedulingModel

/// A cluster compiled for the solver, which passes from one plan to the next. Each trial books only its differences, on a copy.
///
/// Any of them gives the same answers. One that is close to the planned cluster gives them sooner.
package struct CompiledCluster: Sendable {
    /// The cluster of `state`, in key order. Nil before the first update.
    private var snapshot: ClusterSnapshot?
    /// Has fixed slots, so that pods and nodes can come and go in place.
    @Indirect private(set) var state: SolverState = .empty
    private var shares: OwnerShares = OwnerShares(QueuePolicy())
    private var running: RunningFirmPods = RunningFirmPods(in: .empty, OwnerShares(QueuePolicy()))

    /// The counts that a plan of `state` would otherwise make.
    var memory: QueueMemory { QueueMemory(shares: self.shares, firmPods: self.running.firm) }

    package init() {}

    /// Follows the cluster, and compiles what a plan and each of its trials would otherwise compile for themselves.
    mutating func prepare(for snapshot: ClusterSnapshot, _ policy: QueuePolicy) {
        self.update(to: snapshot, policy)
        self.state.compileForCopies()
    }

    /// Call it after `prepare`. Finds the nodes that suit the waiting pods, and the pods that rules about other pods select.
    package mutating func prepareForTrials() {
        self.state.compileShapesOfDemand()
        self.state.indexSelectedLabels()
    }

    /// - Complexity: A comparison of the objects' references, and the booking of those that differ.
    mutating func update(to newer: ClusterSnapshot, _ policy: QueuePolicy) {
        guard let older = self.snapshot, policy == self.shares.policy else {
            (self.state, self.shares) = (SolverState(newer.withFixedSlots), OwnerShares(policy, of: newer.pods))
            (self.snapshot, self.running) = (newer, RunningFirmPods(in: self.state, self.shares))
            return
        }
        let changes: SnapshotChanges = older.changes(to: newer)
        for key in changes.pods.map(\.key) + changes.removedPods {
            guard let index = self.state.snapshot.podIndex(of: key) else { continue }
            self.shares.count(self.state.snapshot.pods[index], sign: -1)
        }
        for pod in changes.pods { self.shares.count(pod, sign: 1) }
        var running: RunningFirmPods = self.running
        let shares: OwnerShares = self.shares
        running.update(&self.state, with: changes, shares)
        self.running = running
        self.snapshot = newer
        if StateChecks.areEnabled { self.state.checkEquals(SolverState(self.state.snapshot)) }
    }
}
