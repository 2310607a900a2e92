/// The workloads of one namespace, by what owner references say. Each look-up is recorded as a dependency.
struct ExistingWorkloads {
    private let objects: ObjectDirectory
    /// Kinds of different API groups may have one name, so an ID may stand for several objects.
    private var counts: [WorkloadID: Int] = [:]
    private var children: [WorkloadID: [WorkloadID: Int]] = [:]

    init(_ objects: ObjectDirectory) { self.objects = objects }

    /// - Returns: The dependencies that have changed.
    mutating func replace(_ old: WorkloadObject?, by new: WorkloadObject?) -> [Dependency] {
        guard old?.id != new?.id || old?.controller != new?.controller else { return [] }
        return (old.map { self.count($0, by: -1) } ?? []) + (new.map { self.count($0, by: 1) } ?? [])
    }

    private mutating func count(_ workload: WorkloadObject, by delta: Int) -> [Dependency] {
        self.counts.count(workload.id, by: delta)
        guard let controller = workload.controller else { return [Dependency(workload.id)] }
        self.children[controller, default: [:]].count(workload.id, by: delta)
        if self.children[controller]?.isEmpty == true { self.children[controller] = nil }
        return [Dependency(workload.id), Dependency([controller])]
    }

    func contains(_ id: WorkloadID) -> Bool {
        self.objects.note(Dependency(id))
        return self.counts[id] != nil
    }

    /// The workloads that name this one as their controller, in no particular order.
    func children(of controller: WorkloadID) -> [WorkloadID] {
        self.objects.note(Dependency([controller]))
        return self.children[controller].map { Array($0.keys) } ?? []
    }
}

extension [WorkloadID: Int] {
    fileprivate mutating func count(_ id: WorkloadID, by delta: Int) {
        let count = self[id, default: 0] + delta
        self[id] = count == 0 ? nil : count
    }
}
