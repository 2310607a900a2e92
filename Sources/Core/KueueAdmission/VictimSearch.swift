import SchedulingModel

/// The quota of all queues, and the workloads that hold it.
struct QuotaLedger {
    struct Holder {
        /// The position in the list of workloads.
        let index: Int
        let queue: Int
        let workload: QueuedWorkload
        let holding: QueuedWorkload.Holding
    }

    var tree: QuotaTree
    /// By the queue's position in the tree.
    private(set) var holders: [[Holder]]

    init(_ tree: QuotaTree) {
        self.tree = tree
        self.holders = Array(repeating: [], count: tree.nodes.count)
    }

    mutating func add(_ holder: Holder) {
        self.tree.add(holder.holding.usage, to: holder.queue)
        self.holders[holder.queue].append(holder)
    }

    mutating func remove(_ holder: Holder) {
        self.tree.remove(holder.holding.usage, from: holder.queue)
        self.holders[holder.queue].removeAll { $0.index == holder.index }
    }
}

/// Finds the workloads that Kueue preempts for one workload. It removes candidates in Kueue's order until the workload
/// fits, and then puts back those that were not needed.
///
/// - SeeAlso: Kueue's `pkg/scheduler/preemption`, version 0.19.
struct VictimSearch {
    typealias Holder = QuotaLedger.Holder
    typealias Target = (holder: Holder, reason: AdmissionAnswer.Victim.Reason)

    let ledger: QuotaLedger
    let workload: QueuedWorkload
    let queue: Int
    let rules: ClusterQueue
    /// All the quota that the workload needs.
    let usage: QuotaUsage
    /// The part of it that is not free.
    let scarce: Set<FlavorResource>

    /// - Parameter strategies: Those of fair sharing; nil if it is off.
    /// - Returns: No targets if preemption does not help.
    func targets(sharingBy strategies: [KueueSettings.Strategy]?) -> [Target] {
        strategies.map(self.fairTargets) ?? self.classicTargets()
    }

    // MARK: Candidates

    /// The holders of scarce quota in the queue that the preemptor's policy allows as victims.
    func candidates(in queue: Int) -> [Holder] {
        let policy = queue == self.queue ? self.rules.withinClusterQueue : self.rules.reclaimWithinCohort
        // Kueue does not preempt in a queue that is inactive.
        guard policy != .never, self.ledger.tree.nodes[queue].queue?.inactivity == nil else { return [] }
        return self.ledger.holders[queue].filter { holder in
            let isLower = holder.workload.priority < self.workload.priority
            let isNewer =
                holder.workload.priority == self.workload.priority
                && holder.workload.queuedSeconds > self.workload.queuedSeconds
            let isAllowed = policy == .any || isLower || policy == .lowerOrNewerEqualPriority && isNewer
            return isAllowed && holder.holding.usage.keys.contains(where: self.scarce.contains)
        }
    }

    /// Evicted workloads first, then those of other queues, the lowest priority, the latest admission.
    func goesFirst(_ lhs: Holder, _ rhs: Holder) -> Bool {
        if lhs.holding.isEvicted != rhs.holding.isEvicted { return lhs.holding.isEvicted }
        if (lhs.queue == self.queue) != (rhs.queue == self.queue) { return rhs.queue == self.queue }
        return (lhs.workload.priority, rhs.holding.sinceSeconds, lhs.workload.uid, lhs.index)
            < (rhs.workload.priority, lhs.holding.sinceSeconds, rhs.workload.uid, rhs.index)
    }

    func borrowsScarceQuota(_ node: Int, _ tree: QuotaTree) -> Bool { self.scarce.contains { tree.borrows(node, $0) } }

    private func fits(_ tree: QuotaTree, mayBorrow: Bool) -> Bool {
        tree.fits(self.usage, in: self.queue)
            && (mayBorrow || !self.usage.contains { tree.borrows(self.queue, $0.key, adding: $0.value) })
    }

    /// Puts back the targets without which the workload still fits, beginning with the last but one.
    ///
    /// - Parameter tree: Without the usage of the targets.
    func needed(_ targets: [Target], _ tree: QuotaTree, mayBorrow: Bool) -> [Target] {
        var (targets, tree) = (targets, tree)
        for position in targets.indices.dropLast().reversed() {
            let holder = targets[position].holder
            tree.add(holder.holding.usage, to: holder.queue)
            if self.fits(tree, mayBorrow: mayBorrow) {
                targets.remove(at: position)
            } else {
                tree.remove(holder.holding.usage, from: holder.queue)
            }
        }
        return targets
    }

    // MARK: Without fair sharing

    private struct Candidate {
        enum Kind: Int {
            /// The workload fits the quota of its side of the tree, so it takes back what the other side borrows.
            case reclaimed
            case outranked
            case sameQueue
        }

        let holder: Holder
        let kind: Kind
        /// The lowest cohort that has both queues.
        var cohort: Int?
        /// Whether the workload may preempt it and still borrow.
        var allowsBorrowing = true

        var reason: AdmissionAnswer.Victim.Reason {
            switch self.kind {
            case .reclaimed: .reclamation
            case .outranked: self.allowsBorrowing ? .reclaimWhileBorrowing : .reclamation
            case .sameQueue: .inClusterQueue
            }
        }
    }

    private func classicTargets() -> [Target] {
        let others = self.candidatesOfOtherQueues()
        let own = self.candidates(in: self.queue).map { Candidate(holder: $0, kind: .sameQueue) }
        let candidates = (others + own).sorted { lhs, rhs in
            lhs.holder.holding.isEvicted == rhs.holder.holding.isEvicted && lhs.kind != rhs.kind
                ? lhs.kind.rawValue < rhs.kind.rawValue : self.goesFirst(lhs.holder, rhs.holder)
        }
        for mayBorrow in self.borrowingAttempts(others) {
            var (tree, targets) = (self.ledger.tree, [Target]())
            for candidate in candidates where self.isValid(candidate, tree, mayBorrow: mayBorrow) {
                tree.remove(candidate.holder.holding.usage, from: candidate.holder.queue)
                targets.append((candidate.holder, candidate.reason))
                if self.fits(tree, mayBorrow: mayBorrow) { return self.needed(targets, tree, mayBorrow: mayBorrow) }
            }
        }
        return []
    }

    /// For each search in turn, whether the workload may borrow.
    private func borrowingAttempts(_ others: [Candidate]) -> [Bool] {
        if others.isEmpty { return [true] }
        guard self.rules.borrowWithinCohortThreshold == nil else { return [true, false] }
        let tree = self.ledger.tree
        if self.scarce.contains(where: { tree.used(self.queue, $0) >= tree.total(self.queue, $0) }) { return [true] }
        return others.contains { $0.kind == .reclaimed } ? [true, false] : [false, true]
    }

    private func candidatesOfOtherQueues() -> [Candidate] {
        guard self.rules.reclaimWithinCohort != .never else { return [] }
        let tree = self.ledger.tree
        var (candidates, remaining, isWithinQuota, side) = ([Candidate](), self.usage, false, self.queue)
        for cohort in tree.ancestors(of: self.queue) {
            isWithinQuota = isWithinQuota || !remaining.contains { tree.borrows(side, $0.key, adding: $0.value) }
            for (key, amount) in remaining { remaining[key] = max(0, amount - tree.keptAndFree(side, key)) }
            let borrowers = tree.nodes[cohort].children.filter { $0 != side }.flatMap(self.borrowingQueues)
            candidates += borrowers.flatMap(self.candidates).map { holder in
                let priority = holder.workload.priority
                let isOutranked =
                    priority < self.workload.priority
                    && self.rules.borrowWithinCohortThreshold.map { priority <= $0 } ?? false
                return Candidate(
                    holder: holder, kind: isWithinQuota ? .reclaimed : .outranked, cohort: cohort,
                    allowsBorrowing: isWithinQuota || isOutranked)
            }
            side = cohort
        }
        return candidates
    }

    private func borrowingQueues(below node: Int) -> [Int] {
        let tree = self.ledger.tree
        guard self.borrowsScarceQuota(node, tree) else { return [] }
        return tree.nodes[node].queue != nil ? [node] : tree.nodes[node].children.flatMap(self.borrowingQueues)
    }

    /// A workload of another queue is a victim only while its whole side of the tree borrows.
    private func isValid(_ candidate: Candidate, _ tree: QuotaTree, mayBorrow: Bool) -> Bool {
        guard candidate.kind != .sameQueue else { return true }
        let queue = candidate.holder.queue
        let side = [queue] + tree.ancestors(of: queue).prefix { $0 != candidate.cohort }
        return (candidate.allowsBorrowing || !mayBorrow) && side.allSatisfy { self.borrowsScarceQuota($0, tree) }
    }
}
