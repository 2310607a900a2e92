import SchedulingModel

/// Kueue's scheduler, run until it admits nothing more.
///
/// Each cycle takes the first workload of every ClusterQueue. Victims give up their quota at once. A victim that held
/// quota at the start is not queued again.
struct AdmissionCycles {
    private struct Entry {
        let index: Int
        let queue: Int
        let nomination: FlavorSearch.Nomination
    }

    private let system: QueueSystem
    private let workloads: [QueuedWorkload]
    private(set) var ledger: QuotaLedger
    /// By the workload's position.
    private(set) var admissions: [Int: AdmissionAnswer.Admission] = [:]
    /// For a workload whose quota is free, the workload of another queue for which Kueue keeps that quota.
    private(set) var blockers: [Int: Int] = [:]
    /// By queue, the workloads to try, the first one last.
    private var waiting: [Int: [Int]]
    /// By queue, the workloads that are tried again only after an eviction.
    private var parked: [Int: [Int]] = [:]
    /// Counts the holders that searches may have looked at.
    private var stepsLeft = 20_000_000

    var isCutShort: Bool { self.stepsLeft < 0 }

    /// - Parameter waiting: By queue, the positions of the waiting workloads, in the queue's order.
    init(_ system: QueueSystem, _ workloads: [QueuedWorkload], _ ledger: QuotaLedger, waiting: [Int: [Int]]) {
        self.system = system
        self.workloads = workloads
        self.ledger = ledger
        self.waiting = waiting.mapValues { $0.reversed() }
    }

    mutating func run() { while !self.isCutShort, self.cycle() {} }

    /// - Returns: Whether anything changed.
    private mutating func cycle() -> Bool {
        var entries = self.waiting.keys.sorted().compactMap { self.nominate(headOf: $0) }
        var isChanged = false
        // The quota that is kept during this cycle for workloads that are entitled to it but find no victims.
        var kept: [(entry: Entry, usage: QuotaUsage)] = []
        while !entries.isEmpty {
            let entry = entries.remove(at: self.next(of: entries))
            guard self.isWanted(entry) else {
                if let usage = self.keptUsage(for: entry) { kept.append((entry, usage)) }
                if self.park(entry) { isChanged = true }
                continue
            }
            // An admission in this cycle may have taken the quota or the victims. The next cycle looks again.
            guard !isChanged || entry.nomination.targets.isEmpty else { continue }
            var tree = self.ledger.tree
            for (holder, _) in entry.nomination.targets { tree.remove(holder.holding.usage, from: holder.queue) }
            for (other, usage) in kept { tree.add(usage, to: other.queue) }
            guard tree.fits(entry.nomination.usage, in: entry.queue) else {
                let root = tree.root(of: entry.queue)
                self.blockers[entry.index] = kept.first { tree.root(of: $0.entry.queue) == root }?.entry.index
                continue
            }
            self.admit(entry)
            // An eviction changes the first workloads of other queues.
            guard entry.nomination.targets.isEmpty else { return true }
            isChanged = true
        }
        return isChanged
    }

    private mutating func nominate(headOf queue: Int) -> Entry? {
        guard let index = self.waiting[queue]?.last, let rules = self.ledger.tree.nodes[queue].queue else { return nil }
        let search = FlavorSearch(
            system: self.system, ledger: self.ledger, workload: self.workloads[index], queue: queue, rules: rules)
        let nomination = search.nominate()
        let hasSearched =
            !nomination.rejections.isEmpty
            && (rules.withinClusterQueue != .never || rules.reclaimWithinCohort != .never)
        self.stepsLeft -= 100 + (hasSearched ? 10 * self.ledger.holders.reduce(0) { $0 + $1.count } : 0)
        return Entry(index: index, queue: queue, nomination: nomination)
    }

    /// If Kueue refuses a workload that these rules admit, it has a reason that the input does not show. The exception
    /// is a workload whose victims are already evicted.
    private func isWanted(_ entry: Entry) -> Bool {
        guard entry.nomination.isAdmissible else { return false }
        guard case .refused = self.workloads[entry.index].state else { return true }
        let targets = entry.nomination.targets
        return !targets.isEmpty && targets.allSatisfy(\.holder.holding.isEvicted)
    }

    /// Sets the workload aside, with the equal ones behind it, unless it blocks a `StrictFIFO` queue.
    private mutating func park(_ entry: Entry) -> Bool {
        guard self.ledger.tree.nodes[entry.queue].queue?.isStrictFIFO == false else { return false }
        let first = self.workloads[entry.index]
        while let index = self.waiting[entry.queue]?.last,
            index == entry.index || !entry.nomination.isAdmissible && self.workloads[index].podSets == first.podSets
        {
            self.waiting[entry.queue]?.removeLast()
            self.parked[entry.queue, default: []].append(index)
        }
        return true
    }

    /// What later workloads of the cycle must not borrow, because this one could not take it back.
    private func keptUsage(for entry: Entry) -> QuotaUsage? {
        let (tree, nomination) = (self.ledger.tree, entry.nomination)
        guard let rules = tree.nodes[entry.queue].queue, rules.reclaimWithinCohort != .any, nomination.isComplete,
            !nomination.isAdmissible
        else { return nil }
        var usage = nomination.usage
        for (key, amount) in usage {
            let own = tree.total(entry.queue, key) - tree.used(entry.queue, key)
            let limit = nomination.borrowingLevel > 0 ? rules.quotas[key]?.borrowingLimit.map { own + $0 } : own
            usage[key] = max(0, min(amount, limit ?? amount))
        }
        return usage
    }

    private mutating func admit(_ entry: Entry) {
        var (nomination, victims) = (entry.nomination, [AdmissionAnswer.Victim]())
        // When the victims are gone, Kueue chooses the flavors and the number of pods again.
        while !nomination.targets.isEmpty {
            victims += nomination.targets.flatMap { self.evict($0) }
            guard let next = self.nominate(headOf: entry.queue)?.nomination, next.isAdmissible else { break }
            nomination = next
        }
        var admission = AdmissionAnswer.Admission(podSets: nomination.podSets)
        admission.victims = victims
        self.waiting[entry.queue]?.removeLast()
        if !entry.nomination.targets.isEmpty { self.unpark() }
        let name = self.ledger.tree.nodes[entry.queue].name
        self.ledger.add(
            .init(
                index: entry.index, queue: entry.queue, workload: self.workloads[entry.index],
                holding: .init(clusterQueue: name, usage: nomination.usage, sinceSeconds: .max)))
        for (key, amount) in nomination.usage where self.ledger.tree.borrows(entry.queue, key) {
            let tree = self.ledger.tree
            admission.borrowed[key] = min(amount, tree.used(entry.queue, key) - tree.total(entry.queue, key))
        }
        self.admissions[entry.index] = admission
    }

    /// - Returns: The target as a victim. If these cycles admitted it, its own victims instead.
    private mutating func evict(_ target: VictimSearch.Target) -> [AdmissionAnswer.Victim] {
        let holder = target.holder
        self.ledger.remove(holder)
        if let undone = self.admissions.removeValue(forKey: holder.index) {
            self.parked[holder.queue, default: []].append(holder.index)
            return undone.victims
        }
        return [
            .init(
                index: holder.index, name: holder.workload.name, clusterQueue: holder.holding.clusterQueue,
                reason: target.reason)
        ]
    }

    private mutating func unpark() {
        let workloads = self.workloads
        for (queue, indexes) in exchange(&self.parked, with: [:]) {
            let all = self.waiting[queue, default: []] + indexes
            self.waiting[queue] = all.sorted { workloads[$1].precedes(workloads[$0]) }
            self.stepsLeft -= 10 * all.count
        }
    }

    // MARK: The order between queues

    /// The position of the entry that Kueue handles next.
    private func next(of entries: [Entry]) -> Int {
        let tree = self.ledger.tree
        guard self.system.settings.sharesFairly == true else {
            return entries.indices.min { left, right in
                let levels = (entries[left].nomination.borrowingLevel, entries[right].nomination.borrowingLevel)
                return levels.0 != levels.1 ? levels.0 < levels.1 : self.precedes(entries[left], entries[right])
            } ?? 0
        }
        return self.winner(below: tree.root(of: entries[0].queue), entries) ?? 0
    }

    /// In each cohort, an entry wins whose side of the tree need not borrow for it, then the lowest share after admission.
    private func winner(below node: Int, _ entries: [Entry]) -> Int? {
        let tree = self.ledger.tree
        guard tree.nodes[node].queue == nil else { return entries.firstIndex { $0.queue == node } }
        let rivals = tree.nodes[node].children.compactMap { child in
            self.winner(below: child, entries).map { position in
                var after = tree
                let usage = entries[position].nomination.usage
                after.add(usage, to: entries[position].queue)
                let borrows = usage.keys.contains { after.borrows(child, $0) }
                return (position: position, rank: (borrows ? 1 : 0, after.share(of: child)))
            }
        }
        return rivals.min {
            $0.rank != $1.rank ? $0.rank < $1.rank : self.precedes(entries[$0.position], entries[$1.position])
        }?.position
    }

    private func precedes(_ lhs: Entry, _ rhs: Entry) -> Bool {
        self.workloads[lhs.index].precedes(self.workloads[rhs.index])
    }
}
