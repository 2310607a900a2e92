/// Preemption with fair sharing: victims come from the queue with the highest share, as long as the preemptor's share
/// stays lower.
extension VictimSearch {
    private struct Progress {
        /// With the usage of the preemptor, and without that of the targets.
        var tree: QuotaTree
        var targets: [Target] = []
        /// By queue, the next victim last.
        var candidates: [Int: [Holder]] = [:]
        /// Queues and cohorts that have no more victims.
        var exhausted: Set<Int> = []
    }

    func fairTargets(_ strategies: [KueueSettings.Strategy]) -> [Target] {
        var progress = Progress(tree: self.ledger.tree)
        let root = progress.tree.root(of: self.queue)
        for queue in progress.tree.queues(below: root)
        where queue == self.queue || self.borrowsScarceQuota(queue, progress.tree) {
            progress.candidates[queue] = self.candidates(in: queue).sorted { self.goesFirst($1, $0) }
        }
        progress.tree.add(self.usage, to: self.queue)
        var spared: [Int: [Holder]] = [:]
        var fits = self.preempt(by: strategies.first ?? .finalShare, &progress, spared: &spared)
        if !fits, strategies.count > 1 {
            (progress.candidates, progress.exhausted) = (spared.mapValues { $0.reversed() }, [])
            fits = self.preemptOneOfEachQueue(&progress)
        }
        guard fits else { return [] }
        progress.tree.remove(self.usage, from: self.queue)
        return self.needed(progress.targets, progress.tree, mayBorrow: true)
    }

    /// - Returns: Whether the workload fits afterwards.
    private func preempt(
        by strategy: KueueSettings.Strategy, _ progress: inout Progress, spared: inout [Int: [Holder]]
    ) -> Bool {
        let isWithinQuota = !self.borrowsScarceQuota(self.queue, progress.tree)
        while let queue = self.nextQueue(&progress), let holder = progress.candidates[queue]?.popLast() {
            if queue == self.queue || isWithinQuota {
                if self.take(holder, queue == self.queue ? .inClusterQueue : .reclamation, &progress) { return true }
            } else if !self.allows(strategy, holder, progress.tree) {
                spared[queue, default: []].append(holder)
            } else if self.take(holder, .fairSharing, &progress) {
                return true
            }
        }
        return false
    }

    private func preemptOneOfEachQueue(_ progress: inout Progress) -> Bool {
        while let queue = self.nextQueue(&progress), let holder = progress.candidates[queue]?.popLast() {
            progress.exhausted.insert(queue)
            if self.allows(.initialShare, holder, progress.tree), self.take(holder, .fairSharing, &progress) {
                return true
            }
        }
        return false
    }

    /// - Returns: Whether the workload fits afterwards.
    private func take(_ holder: Holder, _ reason: AdmissionAnswer.Victim.Reason, _ progress: inout Progress) -> Bool {
        progress.tree.remove(holder.holding.usage, from: holder.queue)
        progress.targets.append((holder, reason))
        var tree = progress.tree
        tree.remove(self.usage, from: self.queue)
        return tree.fits(self.usage, in: self.queue)
    }

    /// Compares the shares of the two children of the lowest cohort that has both queues.
    private func allows(_ strategy: KueueSettings.Strategy, _ holder: Holder, _ tree: QuotaTree) -> Bool {
        let ours = [self.queue] + tree.ancestors(of: self.queue)
        let theirs = [holder.queue] + tree.ancestors(of: holder.queue)
        let own = tree.share(of: ours.last { !theirs.contains($0) } ?? self.queue)
        let other = theirs.last { !ours.contains($0) } ?? holder.queue
        switch strategy {
        case .initialShare: return own < tree.share(of: other)
        case .finalShare:
            var after = tree
            after.remove(holder.holding.usage, from: holder.queue)
            return own <= after.share(of: other)
        }
    }

    /// Follows the highest shares from the root to a queue that has a candidate.
    private func nextQueue(_ progress: inout Progress) -> Int? {
        let tree = progress.tree
        let ours = [self.queue] + tree.ancestors(of: self.queue)
        let root = tree.root(of: self.queue)
        var node = root
        while !progress.exhausted.contains(root) {
            if tree.nodes[node].queue != nil { return progress.candidates[node]?.isEmpty == false ? node : nil }
            var best: (node: Int, share: QuotaTree.Share)?
            for child in tree.nodes[node].children where !progress.exhausted.contains(child) {
                let share = tree.share(of: child)
                let next = progress.candidates[child]?.last
                guard share.isBorrowing || ours.contains(child), tree.nodes[child].queue == nil || next != nil else {
                    progress.exhausted.insert(child)
                    continue
                }
                // Of equal shares a cohort wins, and among queues the one with the better candidate.
                let rival = best.flatMap { progress.candidates[$0.node]?.last }
                let winsTie = next.map { next in rival.map { self.goesFirst(next, $0) } ?? false } ?? true
                if best.map({ share > $0.share || share == $0.share && winsTie }) ?? true { best = (child, share) }
            }
            if best == nil { progress.exhausted.insert(node) }
            node = best?.node ?? root
        }
        return nil
    }
}
