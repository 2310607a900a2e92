import SchedulingModel

/// The workloads that did not fit, by form. They cost a cycle nothing until their form is due for another try.
struct Backlog: Sendable {
    private struct Entry {
        let ticket: QueueTicket
        let workload: Workload

        func isOlder(than other: Entry) -> Bool {
            (self.ticket.sinceSeconds, self.workload) < (other.ticket.sinceSeconds, other.workload)
        }

        func precedes(_ other: Entry) -> Bool {
            self.ticket.work != other.ticket.work ? self.ticket.work < other.ticket.work : self.isOlder(than: other)
        }
    }

    /// The workloads of one form, in two orders. No list is empty.
    private struct Queue {
        var byAge: [Entry] = []
        var byOwner: [String: [Entry]] = [:]

        mutating func insert(_ entry: Entry) {
            self.byAge.insert(entry, at: self.byAge.partitionPoint { $0.isOlder(than: entry) })
            let position = self.byOwner[entry.ticket.owner]?.partitionPoint { $0.precedes(entry) } ?? 0
            self.byOwner[entry.ticket.owner, default: []].insert(entry, at: position)
        }

        mutating func remove(_ entry: Entry) {
            self.byAge.remove(at: self.byAge.partitionPoint { $0.isOlder(than: entry) })
            let owner = entry.ticket.owner
            guard let position = self.byOwner[owner]?.partitionPoint({ $0.precedes(entry) }) else { return }
            self.byOwner[owner]?.remove(at: position)
            if self.byOwner[owner]?.isEmpty == true { self.byOwner[owner] = nil }
        }

        /// Up to `count` workloads that have waited too long, and the `count` whose turn it is.
        ///
        /// - Precondition: `count` is positive.
        func next(_ count: Int, _ shares: OwnerShares, _ rules: QueueRules) -> [Entry] {
            // This case is common, because each gang with subgroups has its own form.
            if self.byAge.count == 1 { return self.byAge }
            var next = Array(self.byAge.prefix(count).prefix { rules.isOverdue($0.ticket) })
            let overdue = Set(next.map(\.workload))
            shares.takeTurns(self.byOwner.values, limit: count, ticket: \.ticket) { entry in
                if !overdue.contains(entry.workload) { next.append(entry) }
                return true
            }
            return next
        }
    }

    private var queues: [WorkloadForm: Queue] = [:]
    private var entries: [Workload: (form: WorkloadForm, entry: Entry)] = [:]
    /// For each due form, how many of its pods the next plan tries. The number doubles until a workload is refused.
    private var due: [WorkloadForm: Int] = [:]

    private static let firstPodCount = 16
    /// The most workloads that are tried for a reservation at once.
    private static let candidateLimit = 16

    var forms: some Sequence<WorkloadForm> { self.queues.keys }
    var isEmpty: Bool { self.queues.isEmpty }
    var hasDueWorkloads: Bool { !self.due.isEmpty }

    func contains(_ workload: Workload) -> Bool { self.entries[workload] != nil }

    /// - Complexity: Sorts the forms.
    func needs(pods: (Workload) -> [PodState]) -> [WaitingNeed] {
        let oldest: [Entry] = self.queues.values.map { $0.byAge[0] }.filter { $0.ticket.thousandths > 0 }
        return oldest.sorted { $0.isOlder(than: $1) }.prefix(WaitingNeed.limit).compactMap {
            WaitingNeed(of: pods($0.workload), $0.ticket)
        }
    }

    /// Adds a workload that has just been refused. The others of its form are then no longer due.
    mutating func add(_ workload: Workload, as form: WorkloadForm, with ticket: QueueTicket) {
        self.remove(workload)
        let entry = Entry(ticket: ticket, workload: workload)
        self.queues[form, default: Queue()].insert(entry)
        self.entries[workload] = (form, entry)
        self.due[form] = nil
    }

    /// - Returns: Whether the workload was in the backlog.
    @discardableResult
    mutating func remove(_ workload: Workload) -> Bool {
        guard let (form, entry) = self.entries.removeValue(forKey: workload) else { return false }
        self.queues[form]?.remove(entry)
        if self.queues[form]?.byAge.isEmpty == true {
            self.queues[form] = nil
            self.due[form] = nil
        }
        return true
    }

    mutating func makeDue(_ forms: [WorkloadForm]) {
        for form in forms where self.due[form] == nil { self.due[form] = Self.firstPodCount }
    }

    /// Removes and returns due workloads with about `podLimit` pods in all, highest priority first. Within a priority
    /// the forms take turns, larger ones first, so that one refusal spares the rest of its form a trial.
    ///
    /// - Parameter fittingCount: An upper bound on the number of workloads of a form that fit. No more are taken.
    /// - Returns: Also the highest priority of the workloads that may fit and were left out.
    mutating func takeDue(
        podLimit: Int, _ shares: OwnerShares, _ rules: QueueRules, fittingCount: (WorkloadForm) -> Int
    ) -> (taken: [Workload], priorityLeft: Int32?) {
        guard !self.due.isEmpty else { return ([], nil) }
        var queues: [(priority: Int32, podCount: Int, entries: [Entry], hasMore: Bool)] = []
        var unfitting: [WorkloadForm] = []
        for (form, podCount) in self.due {
            guard let queue = self.queues[form], case let fitting = fittingCount(form), fitting > 0 else {
                unfitting.append(form)
                continue
            }
            let entries = queue.next(min(fitting, max(1, podCount / form.podCount)), shares, rules)
            queues.append((form.priority, form.podCount, entries, entries.count < min(fitting, queue.byAge.count)))
        }
        for form in unfitting { self.due[form] = nil }
        self.due = self.due.mapValues { min(2 * $0, podLimit) }
        queues.sort { lhs, rhs in
            lhs.podCount != rhs.podCount ? lhs.podCount > rhs.podCount : lhs.entries[0].isOlder(than: rhs.entries[0])
        }
        var taken: [Workload] = []
        var podsLeft = podLimit
        var priorityLeft: Int32?
        for (priority, queues) in Dictionary(grouping: queues, by: \.priority).sorted(by: { $0.key > $1.key }) {
            let before = taken.count
            var (open, turn) = (queues, 0)
            while podsLeft > 0, !open.isEmpty {
                for queue in open where podsLeft > 0 {
                    taken.append(queue.entries[turn].workload)
                    podsLeft -= queue.podCount
                }
                turn += 1
                open.removeAll { $0.entries.count <= turn }
            }
            let offeredCount = queues.reduce(0) { $0 + $1.entries.count }
            guard taken.count - before == offeredCount, !queues.contains(where: \.hasMore) else {
                priorityLeft = priority
                break
            }
        }
        for workload in taken { self.remove(workload) }
        return (taken, priorityLeft)
    }

    /// Removes and returns the workloads that are next in line for a reservation: the oldest one for each priority and
    /// kind of nodes. If that one can never fit, the analysis of the whole cluster finds the next.
    mutating func takeReservationCandidates(_ rules: QueueRules) -> [Workload] {
        var oldest: [WorkloadForm.NodeKind: Entry] = [:]
        for (form, queue) in self.queues {
            guard let entry = queue.byAge.first, let cause = rules.cause(for: entry.ticket),
                cause != .priority || form.priority > 0
            else { continue }
            let kind = form.nodeKind
            if oldest[kind].map(entry.isOlder(than:)) ?? true { oldest[kind] = entry }
        }
        let taken = oldest.sorted { lhs, rhs in
            lhs.key.priority != rhs.key.priority
                ? lhs.key.priority > rhs.key.priority : lhs.value.isOlder(than: rhs.value)
        }.prefix(Self.candidateLimit).map(\.value.workload)
        for workload in taken { self.remove(workload) }
        return taken
    }

    /// Removes and returns the oldest workloads of each form that may be within their guarantees. They go before borrowers
    /// of any priority, or evict them.
    mutating func takeGuaranteed(_ shares: OwnerShares, _ rules: QueueRules) -> [Workload] {
        guard !rules.policy.guarantees.isEmpty else { return [] }
        // What an owner borrows of one model does not count against its guarantee for another.
        let shares: OwnerShares = rules.policy.guaranteesByModel.isEmpty ? shares : OwnerShares(rules.policy)
        let top: Int32? = self.queues.keys.map(\.priority).max()
        let taken = self.queues.flatMap { form, queue in
            zip(1...Self.candidateLimit, queue.byAge).prefix { count, entry in
                let mayTakeBack: Bool = rules.reclaimSeconds(of: entry.ticket) ?? .max <= rules.now
                return (form.priority != top || mayTakeBack)
                    && shares.guarantees(
                        count * entry.ticket.thousandths, to: entry.ticket.owner,
                        from: entry.ticket.rank)
            }
        }.map(\.1.workload)
        for workload in taken { self.remove(workload) }
        return taken
    }

    /// The oldest workload of each form, if it has devices and is included.
    func oldestTickets(where isIncluded: (Workload) -> Bool) -> [(priority: Int, ticket: QueueTicket)] {
        self.queues.compactMap { form, queue in
            let oldest: Entry = queue.byAge[0]
            return oldest.ticket.thousandths > 0 && isIncluded(oldest.workload)
                ? (Int(form.priority), oldest.ticket) : nil
        }
    }

    /// The next time at which the oldest workload of a form gains a right by waiting.
    func nextOverdueSeconds(_ rules: QueueRules) -> Int64? {
        self.queues.values.lazy.compactMap { ($0.byAge.first?.ticket).flatMap(rules.nextReviewSeconds(of:)) }.min()
    }
}
