import SchedulingModel

/// Chooses the flavors of one workload as Kueue does, and the victims if the quota is not free.
///
/// - SeeAlso: Kueue's `pkg/scheduler/flavorassigner`, version 0.19. Kueue also tests whether the pods fit the nodes of a
///   topology-aware flavor. This search does not look at nodes.
struct FlavorSearch {
    let system: QueueSystem
    let ledger: QuotaLedger
    let workload: QueuedWorkload
    let queue: Int
    let rules: ClusterQueue
    /// Whether to look for victims.
    var preempts = true

    struct Nomination {
        var podSets: [AdmissionAnswer.AssignedPodSet] = []
        var usage: QuotaUsage = [:]
        /// The quota that is not free.
        var scarce: Set<FlavorResource> = []
        var targets: [VictimSearch.Target] = []
        /// The highest `QuotaTree.borrowingLevel`.
        var borrowingLevel = 0
        /// Whether every pod set has flavors.
        var isComplete = true
        var rejections: [FlavorRejection] = []
        /// Where the next attempt begins, for the searches that stopped before their last flavor.
        fileprivate var nextFlavors: [Slot: Int] = [:]

        var isAdmissible: Bool { self.isComplete && (self.scarce.isEmpty || !self.targets.isEmpty) }
    }

    /// One resource group of one pod set.
    fileprivate struct Slot: Hashable {
        let podSet: Int
        let group: Int
    }

    /// Searches of several pod sets can take turns without end, so the attempts are bounded.
    private static let attemptLimit = 32

    /// The first admissible nomination. If there is none, the first attempt.
    ///
    /// After a failure Kueue tries again, and each search continues behind the flavor at which it stopped.
    func nominate() -> Nomination {
        let first = self.attempt(from: [:])
        var last = first
        for _ in 1..<Self.attemptLimit where !last.isAdmissible && !last.nextFlavors.isEmpty {
            last = self.attempt(from: last.nextFlavors)
        }
        return last.isAdmissible ? last : first
    }

    /// Tries all pods, then searches for the most pods that a partial admission allows.
    private func attempt(from starts: [Slot: Int]) -> Nomination {
        let sets = self.workload.podSets
        let whole = self.assign(sets.map(\.count), from: starts)
        let spare = sets.map { Int128(max(0, $0.count - ($0.minCount ?? $0.count))) }
        let allSpare = spare.reduce(0, +)
        guard !whole.isAdmissible, allSpare > 0 else { return whole }
        var (best, low, high) = (whole, Int128(0), allSpare + 1)
        while low < high {
            let dropped = (low + high) / 2
            let tried = self.assign(zip(sets, spare).map { $0.count - Int($1 * dropped / allSpare) }, from: starts)
            if tried.isAdmissible { (best, high) = (tried, dropped) } else { low = dropped + 1 }
        }
        return best
    }

    private func assign(_ counts: [Int], from starts: [Slot: Int]) -> Nomination {
        var nomination = Nomination(podSets: counts.map { .init(count: $0, flavors: []) })
        let sets = self.workload.podSets
        for first in sets.indices {
            let members = sets[first].group.map { name in sets.indices.filter { sets[$0].group == name } } ?? [first]
            guard members.first == first else { continue }
            let before = nomination.nextFlavors
            nomination.isComplete = self.assign(members, from: starts, &nomination)
            guard nomination.isComplete else {
                nomination.nextFlavors = before
                return nomination
            }
        }
        if !nomination.scarce.isEmpty { nomination.targets = self.targets(nomination.usage, nomination.scarce) }
        return nomination
    }

    /// Chooses one flavor of each resource group for pod sets that belong together.
    private func assign(_ members: [Int], from starts: [Slot: Int], _ nomination: inout Nomination) -> Bool {
        let requests = members.map { self.requests(of: $0, count: nomination.podSets[$0].count) }
        let total = requests.reduce(into: [:]) { $0.merge($1, uniquingKeysWith: +) }
        let uncovered = total.filter { $0.value > 0 && self.rules.groupIndex(of: $0.key) == nil }.keys.sorted()
        guard uncovered.isEmpty || self.system.settings.ignoresUndeclaredResources else {
            nomination.rejections = uncovered.map(FlavorRejection.uncovered)
            return false
        }
        for group in Set(total.keys.compactMap(self.rules.groupIndex)).sorted() {
            let needs = total.filter { self.rules.groupIndex(of: $0.key) == group }
            let slot = Slot(podSet: members[0], group: group)
            guard let flavor = self.choose(slot, members, needs, from: starts[slot] ?? 0, &nomination) else {
                return false
            }
            for (resource, amount) in needs { nomination.usage[FlavorResource(flavor, resource), default: 0] += amount }
            for (member, own) in zip(members, requests) where own.keys.contains(where: { needs[$0] != nil }) {
                nomination.podSets[member].flavors = Set(nomination.podSets[member].flavors + [flavor]).sorted()
            }
        }
        return true
    }

    private func requests(of podSet: Int, count: Int) -> [ResourceName: Int128] {
        var requests: [ResourceName: Int128] = [:]
        for entry in self.workload.podSets[podSet].requests.entries
        where !self.system.settings.excludedResourcePrefixes.contains(where: entry.name.rawValue.hasPrefix) {
            requests[entry.name] = Int128(entry.amount) * Int128(count)
        }
        if self.rules.groupIndex(of: .pods) != nil { requests[.pods] = Int128(count) }
        return requests
    }

    // MARK: One resource group

    /// How a flavor can provide an amount.
    private struct Fit {
        enum Mode: Comparable { case never, noVictims, preempts, reclaims, free }

        var mode: Mode
        var borrowingLevel = 0
    }

    private func choose(
        _ slot: Slot, _ members: [Int], _ needs: [ResourceName: Int128], from start: Int, _ nomination: inout Nomination
    ) -> String? {
        let group = self.rules.resourceGroups[slot.group]
        var best: (flavor: String, worst: Fit, fits: [FlavorResource: Fit])?
        var rejections: [FlavorRejection] = []
        for (position, flavor) in group.flavors.enumerated().dropFirst(start) {
            if let rejection = members.lazy.compactMap({ self.rejection(of: flavor, group, podSet: $0) }).first {
                rejections.append(rejection)
                continue
            }
            var (worst, fits) = (Fit(mode: .free), [FlavorResource: Fit]())
            for (resource, amount) in needs.sorted(by: { $0.key < $1.key }) {
                let key = FlavorResource(flavor, resource)
                let fit = self.fit(key, amount + (nomination.usage[key] ?? 0), &rejections)
                fits[key] = fit
                if self.isBetter(worst, than: fit) { worst = fit }
            }
            let stops = self.stopsSearch(worst)
            if stops || self.isBetter(worst, than: best?.worst ?? Fit(mode: .never)) { best = (flavor, worst, fits) }
            guard stops else { continue }
            if position + 1 < group.flavors.count { nomination.nextFlavors[slot] = position + 1 }
            break
        }
        if best?.worst.mode != .free { nomination.rejections += rejections }
        for (key, fit) in best?.fits ?? [:] {
            nomination.borrowingLevel = max(nomination.borrowingLevel, fit.borrowingLevel)
            if fit.mode != .free { nomination.scarce.insert(key) }
        }
        return best?.flavor
    }

    private func stopsSearch(_ fit: Fit) -> Bool {
        guard fit.mode > .noVictims, fit.mode == .free || !self.rules.triesNextFlavorBeforePreempting else {
            return false
        }
        return fit.borrowingLevel == 0 || !self.rules.triesNextFlavorBeforeBorrowing
    }

    private func isBetter(_ lhs: Fit, than rhs: Fit) -> Bool {
        if lhs.mode != rhs.mode, min(lhs.mode, rhs.mode) <= .noVictims { return lhs.mode > rhs.mode }
        guard lhs.mode != .never else { return false }
        return self.rules.prefersPreemptionToBorrowing
            ? (rhs.borrowingLevel, lhs.mode) > (lhs.borrowingLevel, rhs.mode)
            : (lhs.mode, rhs.borrowingLevel) > (rhs.mode, lhs.borrowingLevel)
    }

    private func fit(_ key: FlavorResource, _ amount: Int128, _ rejections: inout [FlavorRejection]) -> Fit {
        var tree = self.ledger.tree
        let (maximum, free) = (tree.maximum(self.queue, key), max(0, tree.free(self.queue, key)))
        guard amount <= maximum else {
            rejections.append(.aboveMaximum(key, needed: amount, maximum: maximum))
            return Fit(mode: .never)
        }
        let (level, mayReclaim) = tree.borrowingLevel(self.queue, key, amount)
        if amount <= free { return Fit(mode: .free, borrowingLevel: level) }
        rejections.append(.shortage(key, needed: amount, free: free))
        let preemptsWhileBorrowing =
            self.rules.borrowWithinCohortThreshold != nil
            || self.strategies != nil && self.rules.reclaimWithinCohort != .never
        guard amount <= tree.total(self.queue, key) || mayReclaim || preemptsWhileBorrowing else {
            return Fit(mode: .never)
        }
        let victims = self.targets([key: amount], [key]).map(\.holder)
        guard !victims.isEmpty else { return Fit(mode: .noVictims, borrowingLevel: level) }
        for victim in victims { tree.remove(victim.holding.usage, from: victim.queue) }
        return Fit(
            mode: victims.contains { $0.queue == self.queue } ? .preempts : .reclaims,
            borrowingLevel: tree.borrowingLevel(self.queue, key, amount).level)
    }

    private var strategies: [KueueSettings.Strategy]? {
        self.system.settings.sharesFairly == true ? self.system.settings.strategies : nil
    }

    private func targets(_ usage: QuotaUsage, _ scarce: Set<FlavorResource>) -> [VictimSearch.Target] {
        guard self.preempts else { return [] }
        return VictimSearch(
            ledger: self.ledger, workload: self.workload, queue: self.queue, rules: self.rules, usage: usage,
            scarce: scarce
        ).targets(sharingBy: self.strategies)
    }

    /// Why the pods cannot use the flavor, whatever quota is free.
    private func rejection(of name: String, _ group: ClusterQueue.ResourceGroup, podSet: Int) -> FlavorRejection? {
        let (flavor, set) = (self.system.flavors[name] ?? ResourceFlavor(), self.workload.podSets[podSet])
        switch (set.topologyLevels, flavor.topologyLevels) {
        case (let asked?, let levels?) where !levels.isEmpty && !asked.allSatisfy(levels.contains):
            return .lacksTopology(flavor: name)
        case (_?, nil) where group.resources.contains { set.requests[$0] > 0 }: return .lacksTopology(flavor: name)
        // If all flavors of a queue are topology-aware, every workload counts as asking for a topology.
        case (nil, _?)
        where self.rules.resourceGroups.flatMap(\.flavors).contains { self.system.flavors[$0]?.topologyLevels == nil }:
            return .needsTopologyRequest(flavor: name)
        default: break
        }
        let tolerations = set.tolerations + flavor.tolerations
        let taint = flavor.nodeTaints.first { taint in taint.isHard && !tolerations.contains { $0.tolerates(taint) } }
        if let taint { return .untoleratedTaint(flavor: name, taint) }
        return set.accepts(flavor.nodeLabels) ? nil : .selectorMismatch(flavor: name)
    }
}
