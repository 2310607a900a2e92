import SchedulingModel

/// Answers for each waiting workload what Kueue does with it.
///
///     let answers = AdmissionForecast(system, workloads).answers()
///
/// Equal input gives equal answers. The rules are those of Kueue 0.19 with its default feature gates.
package struct AdmissionForecast {
    private let system: QueueSystem
    private let workloads: [QueuedWorkload]
    /// With no quota in use.
    private let empty: QuotaLedger
    private var ledger: QuotaLedger
    /// By queue, the positions of the workloads in it that have no quota, in the queue's order.
    private var waiting: [Int: [Int]] = [:]
    private var obstacles: [Int: AdmissionObstacle] = [:]

    /// The most workloads of one queue that get a start time.
    private static let startLimit = 32
    /// The most holders, and the most workloads ahead, that an answer names.
    private static let nameLimit = 5

    package init(_ system: QueueSystem, _ workloads: [QueuedWorkload]) {
        self.system = system
        self.workloads = workloads
        let tree = QuotaTree(system)
        self.empty = QuotaLedger(tree)
        self.ledger = self.empty
        for queue in tree.indexByQueue.values {
            self.ledger.tree.add(tree.nodes[queue].queue?.unlistedUsage ?? [:], to: queue)
        }
        for (index, workload) in workloads.enumerated() {
            switch workload.state {
            case .holding(let holding):
                guard let queue = tree.indexByQueue[holding.clusterQueue] else { continue }
                self.ledger.add(.init(index: index, queue: queue, workload: workload, holding: holding))
            case .blocked(let obstacle): self.obstacles[index] = obstacle
            case .undecided, .refused:
                self.obstacles[index] = self.obstacle(of: workload)
                guard self.obstacles[index] == nil, let queue = self.queue(of: workload) else { continue }
                self.waiting[queue, default: []].append(index)
            }
        }
        self.waiting = self.waiting.mapValues { $0.sorted { workloads[$0].precedes(workloads[$1]) } }
    }

    /// The answers by the positions of the workloads. A workload that already holds quota has none.
    ///
    /// - Parameter predicts: If false, no workload is admitted, and the answers only say why each one waits.
    /// - Complexity: Without prediction O(*w* log *w*) for *w* workloads. A prediction has a bounded number of steps.
    package func answers(predicts: Bool = true) -> [Int: AdmissionAnswer] {
        var cycles = self.cycles(self.system)
        if predicts { cycles.run() }
        var answers = self.waits(after: cycles)
        for (index, obstacle) in self.obstacles { answers[index] = self.answer(index, blockedBy: obstacle) }
        for (index, admission) in cycles.admissions { answers[index] = self.answer(index, .admitted(admission)) }
        guard predicts else { return answers }
        var fair: AdmissionCycles?
        if self.system.settings.sharesFairly == nil {
            var system = self.system
            system.settings.sharesFairly = true
            fair = self.cycles(system)
            fair?.run()
        }
        for (index, answer) in answers {
            guard case .undecided = self.workloads[index].state else { continue }
            var caveats = self.caveats(of: answer)
            if let fair, !Self.isSame(fair.admissions[index], cycles.admissions[index]) { caveats.append(.fairSharing) }
            if cycles.isCutShort, case .waits = answer.verdict { caveats.append(.searchLimit) }
            answers[index]?.caveats += caveats
        }
        return answers
    }

    private static func isSame(_ lhs: AdmissionAnswer.Admission?, _ rhs: AdmissionAnswer.Admission?) -> Bool {
        lhs?.podSets == rhs?.podSets && lhs?.victims.map(\.index).sorted() == rhs?.victims.map(\.index).sorted()
    }

    private func cycles(_ system: QueueSystem) -> AdmissionCycles {
        // A refused workload matters only if it blocks its queue, or may be waiting for its victims.
        let hasEvicted = self.ledger.holders.joined().contains(where: \.holding.isEvicted)
        var waiting = self.waiting
        for (queue, indexes) in waiting where !hasEvicted && self.rules(queue).isStrictFIFO == false {
            waiting[queue] = indexes.filter { if case .refused = self.workloads[$0].state { false } else { true } }
        }
        return AdmissionCycles(system, self.workloads, self.ledger, waiting: waiting)
    }

    // MARK: Queues

    private func rules(_ queue: Int) -> ClusterQueue { self.empty.tree.nodes[queue].queue ?? ClusterQueue() }

    private func localQueue(of workload: QueuedWorkload) -> LocalQueue? {
        self.system.localQueues[LocalQueue.Key(namespace: workload.name.namespace, name: workload.localQueue)]
    }

    private func queue(of workload: QueuedWorkload) -> Int? {
        self.localQueue(of: workload).flatMap { self.empty.tree.indexByQueue[$0.clusterQueue] }
    }

    private func obstacle(of workload: QueuedWorkload) -> AdmissionObstacle? {
        guard let local = self.localQueue(of: workload) else { return .missingLocalQueue }
        if local.isStopped { return .stoppedLocalQueue }
        guard let queue = self.queue(of: workload) else { return .missingClusterQueue }
        if let cause = self.rules(queue).inactivity { return .inactiveClusterQueue(cause) }
        if self.empty.tree.queuesInCycles.contains(queue) { return .inactiveClusterQueue("its cohorts form a cycle") }
        return self.selects(workload.name.namespace, self.rules(queue)) == false ? .namespaceNotSelected : nil
    }

    /// Nil if the answer depends on labels of a namespace that is not in the input.
    private func selects(_ namespace: String, _ rules: ClusterQueue) -> Bool? {
        guard let selector = rules.namespaceSelector else { return false }
        let nameLabel = "kubernetes.io/metadata.name"
        let labels = self.system.namespaces[namespace]
        let known = selector.requirements.filter { labels != nil || $0.key == nameLabel }
        guard LabelSelector(known).matches((labels ?? [:]).merging([nameLabel: namespace]) { $1 }) else { return false }
        return known.count == selector.requirements.count ? true : nil
    }

    // MARK: Answers

    private func answer(_ index: Int, _ verdict: AdmissionAnswer.Verdict) -> AdmissionAnswer {
        let workload = self.workloads[index]
        return AdmissionAnswer(
            name: workload.name, localQueue: workload.localQueue,
            clusterQueue: self.localQueue(of: workload)?.clusterQueue, verdict: verdict)
    }

    /// If the input has no queues of a kind at all, they were probably not exported.
    private func answer(_ index: Int, blockedBy obstacle: AdmissionObstacle) -> AdmissionAnswer {
        var answer = self.answer(index, .blocked(obstacle))
        if obstacle == .missingLocalQueue, self.system.localQueues.isEmpty {
            answer.caveats = [.missingObjects(kind: "LocalQueue")]
        } else if obstacle == .missingClusterQueue, self.system.clusterQueues.isEmpty {
            answer.caveats = [.missingObjects(kind: "ClusterQueue")]
        }
        // Kueue's own reason then says more.
        if !answer.caveats.isEmpty, case .refused = self.workloads[index].state { answer.verdict = .waits(.init()) }
        return answer
    }

    private func waits(after cycles: AdmissionCycles) -> [Int: AdmissionAnswer] {
        var answers: [Int: AdmissionAnswer] = [:]
        for (queue, all) in self.waiting {
            let indexes = all.filter { cycles.admissions[$0] == nil }
            var known: [[PodSet]: AdmissionAnswer.Verdict] = [:]
            var holders: [FlavorResource: [AdmissionAnswer.Holder]] = [:]
            let starts = self.starts(of: indexes, in: queue, cycles.ledger)
            for (position, index) in indexes.enumerated() {
                let podSets = self.workloads[index].podSets
                var verdict = known[podSets] ?? self.lack(of: index, in: queue, cycles.ledger, &holders)
                known[podSets] = verdict
                if case .waits(var wait) = verdict {
                    wait.ahead = indexes.prefix(min(position, Self.nameLimit)).map { self.workloads[$0].name }
                    wait.aheadCount = position
                    wait.startSeconds = starts[index]
                    let isBehind = position > 0 && self.rules(queue).isStrictFIFO
                    wait.blocker = (isBehind ? indexes.first : cycles.blockers[index]).map { self.workloads[$0].name }
                    wait.isBehindBlocker = isBehind
                    verdict = .waits(wait)
                }
                answers[index] = self.answer(index, verdict)
            }
        }
        return answers
    }

    /// When the first workloads of a queue get quota, in their order, as far as stated run times tell.
    private func starts(of indexes: [Int], in queue: Int, _ before: QuotaLedger) -> [Int: Int64] {
        var (ledger, starts, time) = (before, [Int: Int64](), Int64?.none)
        // The next to end is last.
        var ends = ledger.tree.queues(below: ledger.tree.root(of: queue)).flatMap { ledger.holders[$0] }.compactMap {
            holder in
            holder.holding.endSeconds.map { (seconds: $0, queue: holder.queue, usage: holder.holding.usage) }
        }.sorted { $0.seconds > $1.seconds }
        for index in indexes.prefix(ends.isEmpty ? 0 : Self.startLimit)
        where self.nominate(index, in: queue, on: self.empty).isAdmissible {
            var nomination = self.nominate(index, in: queue, on: ledger)
            while !nomination.isAdmissible, let end = ends.popLast() {
                ledger.tree.remove(end.usage, from: end.queue)
                (time, nomination) = (end.seconds, self.nominate(index, in: queue, on: ledger))
            }
            guard nomination.isAdmissible else { break }
            starts[index] = time
            ledger.tree.add(nomination.usage, to: queue)
            guard let time, let end = self.workloads[index].runSeconds.map(time.addingSaturated) else { continue }
            ends.insert((end, queue, nomination.usage), at: ends.firstIndex { $0.seconds <= end } ?? ends.count)
        }
        return starts
    }

    private func nominate(_ index: Int, in queue: Int, on ledger: QuotaLedger) -> FlavorSearch.Nomination {
        FlavorSearch(
            system: self.system, ledger: ledger, workload: self.workloads[index], queue: queue,
            rules: self.rules(queue), preempts: false
        ).nominate()
    }

    /// What the workload lacks now, or would lack even if no quota were used.
    private func lack(
        of index: Int, in queue: Int, _ ledger: QuotaLedger, _ known: inout [FlavorResource: [AdmissionAnswer.Holder]]
    ) -> AdmissionAnswer.Verdict {
        let ever = self.nominate(index, in: queue, on: self.empty)
        guard ever.isAdmissible else { return .blocked(.noFlavor(ever.rejections)) }
        let now = self.nominate(index, in: queue, on: ledger)
        var wait = AdmissionAnswer.Wait(rejections: now.isAdmissible ? [] : now.rejections)
        var flavors: Set<String> = []
        let scarce = wait.rejections.compactMap { if case .shortage(let key, _, _) = $0 { key } else { nil } }
        // One resource of each flavor, so that no holder is named twice. Devices matter more than CPU and memory.
        for key in scarce.filter(\.resource.isExtended) + scarce where flavors.insert(key.flavor).inserted {
            let holders = known[key] ?? Self.holders(of: key, near: queue, ledger)
            known[key] = holders
            wait.holders += holders.prefix(Self.nameLimit - wait.holders.count)
            wait.holderCount += holders.count
        }
        wait.reclaimObstacle = self.reclaimObstacle(wait.rejections, in: queue, ledger.tree)
        return .waits(wait)
    }

    private func reclaimObstacle(
        _ rejections: [FlavorRejection], in queue: Int, _ tree: QuotaTree
    ) -> AdmissionAnswer.ReclaimObstacle? {
        var (lent, borrowed) = ([FlavorResource](), [FlavorResource]())
        for case .shortage(let key, let needed, _) in rejections {
            if tree.used(queue, key) + needed <= tree.total(queue, key) {
                lent.append(key)
            } else {
                borrowed.append(key)
            }
        }
        guard let flavor = lent.first?.flavor else { return nil }
        let rules = self.rules(queue)
        if rules.reclaimWithinCohort == .never { return .disabled }
        let resources = borrowed.filter { $0.flavor == flavor }.map(\.resource)
        if !resources.isEmpty, self.system.settings.sharesFairly != true {
            return rules.borrowWithinCohortThreshold == nil ? .mustBorrow(resources) : .priority
        }
        return rules.reclaimWithinCohort == .lowerPriority ? .priority : nil
    }

    /// The holders whose end would free quota for the queue: its own, and those of queues that use lent quota. The
    /// largest come first.
    private static func holders(
        of key: FlavorResource, near queue: Int, _ ledger: QuotaLedger
    ) -> [AdmissionAnswer.Holder] {
        let tree = ledger.tree
        let helpful = tree.queues(below: tree.root(of: queue)).filter { other in
            var without = tree
            without.remove([key: tree.used(other, key)], from: other)
            return without.free(queue, key) > tree.free(queue, key)
        }
        return helpful.flatMap { ledger.holders[$0] }.compactMap { holder in
            holder.holding.usage[key].map {
                AdmissionAnswer.Holder(
                    name: holder.workload.name, clusterQueue: holder.holding.clusterQueue, quota: key, amount: $0)
            }
        }.sorted { ($1.amount, $0.name) < ($0.amount, $1.name) }
    }

    /// Whether workloads wait in another queue of the same tree of cohorts.
    private func hasWaitingNeighbor(_ name: String?) -> Bool {
        let tree = self.empty.tree
        guard let queue = name.flatMap({ tree.indexByQueue[$0] }) else { return false }
        return self.waiting.keys.contains { $0 != queue && tree.root(of: $0) == tree.root(of: queue) }
    }

    private func caveats(of answer: AdmissionAnswer) -> [AdmissionCaveat] {
        let rules = answer.clusterQueue.flatMap { self.system.clusterQueues[$0] }
        var caveats: [AdmissionCaveat] = []
        if let rules, self.selects(answer.name.namespace, rules) == nil {
            caveats.append(.missingObjects(kind: "Namespace"))
        }
        let isKnown = self.system.settings.isKnown
        switch answer.verdict {
        case .admitted(let admission):
            if !admission.victims.isEmpty, !admission.borrowed.isEmpty, self.hasWaitingNeighbor(answer.clusterQueue) {
                caveats.append(.contestedQuota)
            }
            if !isKnown, admission.victims.contains(where: { $0.reason == .fairSharing }) {
                caveats.append(.unreadSetting("fairSharing.preemptionStrategies"))
            }
        case .blocked(.noFlavor(let rejections)):
            if !isKnown, case .uncovered? = rejections.first { caveats.append(.unreadSetting("resources")) }
        case .blocked: break
        case .waits:
            if self.system.clusterQueues.values.contains(where: { !$0.unlistedUsage.isEmpty }) {
                caveats.append(.missingObjects(kind: "Workload"))
            }
        }
        return caveats
    }
}
