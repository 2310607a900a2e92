public import SchedulingModel

extension SolverState {
    /// How a state was updated.
    public enum UpdateResult: Sendable {
        /// The cost was proportional to the changes.
        case inPlace
        /// The whole state was compiled again, because a change affected too much of it.
        case compiledAnew
    }

    /// Updates a state without decisions to a newer snapshot. It then gives the same answers as one compiled from that.
    ///
    /// The bookings of a node are recomputed if the node changed, or if a pod on it changed or got another position.
    /// Shapes are compiled again when first needed. The whole state is compiled again in these cases: nodes were added
    /// or removed, a node's devices or topology domain changed, the set of requested resources changed, or a pod was
    /// added or removed before more than a thousand others. With fixed slots, as in the controller, these changes are
    /// usually made in place too.
    ///
    /// The update happens in the storage of this value. If an older copy still exists, the changed parts are copied
    /// first and the older value stays unchanged. A caller that needs an older state while the next one is computed
    /// should keep two and update them in turn.
    ///
    /// - Precondition: No pod is assumed.
    /// - Complexity: O(*c* log *n*), *c* changed objects and pods on their nodes, unless the state is compiled again.
    @discardableResult
    public mutating func update(_ changes: SnapshotChanges) -> UpdateResult {
        precondition(self.log.isEmpty, "cannot update with \(self.log.count) decisions in the log")
        self.forgetShapes()
        let changed = ChangedPositions(changes, in: self.snapshot)
        guard self.canUpdateInPlace(changes, changed), self.renumberNodes(for: changes, changed) else {
            self.snapshot.apply(changes)
            return self.compileAnew()
        }
        self.rebook(changes, changed)
        // If pods contradict each other, the result depends on the order of booking, which is different in an update.
        return self.claims.hasContradictions ? self.compileAnew() : .inPlace
    }

    private mutating func compileAnew() -> UpdateResult {
        let snapshot: ClusterSnapshot = self.snapshot
        self = SolverState(snapshot)
        if self.claims.hasContradictions, snapshot.hasFixedSlots { self = SolverState(snapshot.withFixedSlots) }
        return .compiledAnew
    }

    // MARK: What an update affects

    /// The positions of the changed pods before the update.
    struct ChangedPositions {
        /// Nil for a new pod.
        let pods: [Int?]
        let removedPods: [Int]
        /// The pods that may get other positions.
        let displacedPods: Range<Int>

        /// The changed and the removed pods.
        var named: Set<Int> { Set(self.pods.compactMap(\.self) + self.removedPods) }

        init(_ changes: SnapshotChanges, in snapshot: ClusterSnapshot) {
            self.pods = snapshot.podIndexes(of: changes.pods.map(\.key))
            self.removedPods = snapshot.podIndexes(of: changes.removedPods).compactMap(\.self)
            self.displacedPods = snapshot.displacedPods(
                adding: zip(changes.pods, self.pods).filter { $1 == nil }.map(\.0.key), removing: self.removedPods)
        }
    }

    /// If more unchanged pods get other positions, compiling is quicker than booking each of them again.
    private static let displacedPodLimit = 1000

    private mutating func canUpdateInPlace(_ changes: SnapshotChanges, _ changed: ChangedPositions) -> Bool {
        guard changes.topology == nil, !self.claims.hasContradictions,
            changed.displacedPods.count <= changed.removedPods.count + Self.displacedPodLimit
        else { return false }
        // Only compiling drops the kinds of pods that are gone.
        guard self.occupancy.places.kinds.kinds.count <= 1000 + 2 * self.snapshot.pods.count else { return false }
        return self.keepsReplacedResources(changes, changed) && self.keepsResources(changes, changed)
    }

    private func keepsReplacedResources(_ changes: SnapshotChanges, _ changed: ChangedPositions) -> Bool {
        if self.claims.isEmpty { return true }
        return changes.pods.indices.allSatisfy { position in
            let replaced = changes.pods[position].replacedResources
            let before = changed.pods[position].map { self.snapshot.pods[$0].replacedResources } ?? replaced
            return before == replaced && self.cluster.replacedResources.isSuperset(of: replaced)
        }
    }

    /// Whether the rows of resources can stay. If so, updates the number of pods that request each.
    private mutating func keepsResources(_ changes: SnapshotChanges, _ changed: ChangedPositions) -> Bool {
        let different = changed.pods.indices.filter { position in
            guard let old = changed.pods[position] else { return true }
            return self.snapshot.pods[old].requests != changes.pods[position].requests
        }
        if different.isEmpty, changed.removedPods.isEmpty { return true }
        return self.cluster.keepsResources(
            adding: different.map { changes.pods[$0].requests },
            removing: different.compactMap { changed.pods[$0] } + changed.removedPods, in: self.snapshot)
    }

    /// Drops the shapes, their counters and the forecast. Ties depend on the numbers of shapes, so each plan numbers
    /// its own.
    ///
    /// - Precondition: No pod is assumed.
    package mutating func forgetShapes() {
        self.classes.removeAll(podCount: self.snapshot.pods.count)
        self.counters.removeCountersOfClasses()
        self.claimFailures = [:]
        self.forecast = nil
        self.spared = SparedNodes()
        self.searchLimitReached = false
    }
}
