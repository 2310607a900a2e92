/// The workloads that did not fit, by form. They cost a cycle nothing until their form is due for another try.
struct Backlog: Sendable {
    private struct Entry: Comparable {
        let creationSeconds: Int64
        let workload: Workload

        static func < (lhs: Entry, rhs: Entry) -> Bool {
            (lhs.creationSeconds, lhs.workload) < (rhs.creationSeconds, rhs.workload)
        }
    }

    /// Oldest first, never empty.
    private var queues: [WorkloadForm: [Entry]] = [:]
    private var entries: [Workload: (form: WorkloadForm, entry: Entry)] = [:]
    private var due: Set<WorkloadForm> = []

    var forms: some Sequence<WorkloadForm> { self.queues.keys }
    var isEmpty: Bool { self.queues.isEmpty }
    var hasDueWorkloads: Bool { !self.due.isEmpty }
    var highestDuePriority: Int32? { self.due.lazy.map(\.priority).max() }

    /// Adds a workload that has just been refused. The others of its form are then no longer due.
    mutating func add(_ workload: Workload, as form: WorkloadForm, creationSeconds: Int64) {
        self.remove(workload)
        let entry = Entry(creationSeconds: creationSeconds, workload: workload)
        let position = self.position(of: entry, in: form)
        self.queues[form, default: []].insert(entry, at: position)
        self.entries[workload] = (form, entry)
        self.due.remove(form)
    }

    /// - Returns: Whether the workload was in the backlog.
    @discardableResult
    mutating func remove(_ workload: Workload) -> Bool {
        guard let (form, entry) = self.entries.removeValue(forKey: workload) else { return false }
        let position = self.position(of: entry, in: form)
        self.queues[form]?.remove(at: position)
        if self.queues[form]?.isEmpty == true {
            self.queues[form] = nil
            self.due.remove(form)
        }
        return true
    }

    mutating func makeDue(_ forms: [WorkloadForm]) { self.due.formUnion(forms) }

    /// Removes and returns due workloads with about `podLimit` pods in all, highest priority first. Within a priority
    /// the forms take turns, larger ones first, so that one refusal spares the rest of its form a trial.
    mutating func takeDue(podLimit: Int) -> [Workload] {
        let queues = self.due.compactMap { form in self.queues[form].map { (form: form, entries: $0.prefix(podLimit)) }
        }
        .sorted { ($1.form.podCount, $0.entries[0]) < ($0.form.podCount, $1.entries[0]) }
        var taken: [Workload] = []
        var podsLeft = podLimit
        for (_, queues) in Dictionary(grouping: queues, by: \.form.priority).sorted(by: { $0.key > $1.key }) {
            var (open, turn) = (queues, 0)
            while podsLeft > 0, !open.isEmpty {
                for queue in open where podsLeft > 0 {
                    taken.append(queue.entries[turn].workload)
                    podsLeft -= queue.form.podCount
                }
                turn += 1
                open.removeAll { $0.entries.count <= turn }
            }
        }
        for workload in taken { self.remove(workload) }
        return taken
    }

    /// The number of entries of the form that are older.
    private func position(of entry: Entry, in form: WorkloadForm) -> Int {
        guard let queue = self.queues[form] else { return 0 }
        var (low, high) = (0, queue.count)
        while low < high {
            let middle = (low + high) / 2
            if queue[middle] < entry { low = middle + 1 } else { high = middle }
        }
        return low
    }
}
