import SchedulingCycle
import SchedulingModel

/// A cluster in which a `Placer`'s assignments take effect at once.
struct PlacedCluster {
    private(set) var snapshot = ClusterSnapshot(nodes: [], pods: [])
    var placer: Placer
    /// The number of plans of the last `change`.
    private(set) var planCount = 0

    /// Seconds since 1970.
    var now: Int64 = 0
    /// Those of the last plan.
    private(set) var reservations: [Reservation] = []

    init(preempts: Bool = false, queue: QueuePolicy = QueuePolicy()) {
        var configuration = PlannerConfiguration()
        configuration.queue = queue
        configuration.preempts = preempts
        self.placer = Placer(configuration: configuration)
    }

    /// Applies the changes, and plans until the placer has nothing left to try.
    ///
    /// - Returns: The names of the placed pods, in order.
    @discardableResult
    mutating func change(binds: Bool = true, _ edit: (inout SnapshotChanges) -> Void) throws -> [String] {
        var changes = SnapshotChanges()
        edit(&changes)
        var placed: [String] = []
        self.planCount = 0
        repeat {
            self.snapshot.apply(changes)
            self.placer.take(self.snapshot, after: changes)
            let plan = try self.placer.place(atSeconds: self.now)
            self.reservations = plan.reservations
            guard plan.setAside.isEmpty else { throw SetAside(workloads: plan.setAside) }
            self.planCount += 1
            placed += plan.assignments.map(\.pod.name)
            changes = SnapshotChanges()
            changes.pods = binds ? plan.assignments.compactMap(self.bound) : []
        } while !changes.isEmpty || self.placer.hasWork
        return placed
    }

    private func bound(_ assignment: Assignment) -> PodState? {
        guard var pod = self[assignment.pod.name] else { return nil }
        pod.schedulingPhase = .bound(assignment.node)
        pod.holdDevices(of: assignment)
        pod.knownDevices.removeAll(where: \.isAssumed)
        return pod
    }

    subscript(name: String) -> PodState? { self.snapshot.pods.first { $0.key.name == name } }

    struct SetAside: Error {
        let workloads: [SetAsideWorkload]
    }
}
