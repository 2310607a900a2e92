import PlacementSolver
import SchedulingModel

/// The evictions that one plan has decided so far.
struct PreemptionRecord {
    /// What decides whether a single pod finds victims.
    struct Search: Hashable {
        let pod: RefusalKey
        /// Set if the pod spares the guarantees of other teams.
        let team: String?
        let nodes: NodeBitset?
        /// Whether a search that fails is followed by one for the fix.
        let isDiagnosed: Bool
    }

    var hasVictims = false
    /// The preemptors that are booked on the nodes that they have freed, until their turn.
    var bookedPods: [DemandUnit.Subject: [Int]] = [:]
    /// See `Plan.deferredPreemptors`.
    var deferredPods: [Int] = []
    /// Top-level groups that lose members. They get no new members in the same plan.
    var victimGroups: Set<Int> = []
    /// The lazy values take a pass over all budgets or pods, which a plan whose pods all fit does not need.
    lazy var ledger = EvictionLedger(budgets: self.snapshot.budgets)
    var steps: PreemptionSteps
    var failures: RecentFailures = RecentFailures()
    /// Single pods for which no victims were found; identical pods share a key. The value is the fix that would help if
    /// disruption budgets allowed its evictions. Entries are kept for the whole cycle, so what later victims leave
    /// free waits for the next plan.
    var hopeless: [Search: Fix?] = [:]
    /// The lowest priority among pods that may be evicted. Nil if there are none.
    lazy var lowestPriority = self.snapshot.pods.lazy.filter(\.isEvictable).map(\.priority).min()
    /// How many more pods or gangs that cannot preempt may be checked for whether they fit once the terminating pods
    /// are gone.
    var patientTrialsLeft = 64
    /// The possible victims. Created when first needed, because most plans evict no pods.
    var candidates: VictimUnits?
    /// `QueueMemory.victimBounds` at the time of this plan, with and without a notice. Set by a search for a single pod.
    var bounds: [Bool: [VictimBounds.Rank]] = [:]
    /// The number of placed pods that `candidates` already takes into account.
    var seenPlacedCount = 0
    /// The required affinity of preemptors whose partners are still among the `candidates`.
    var partnerTerms: Set<PodAffinityTerm> = []
    private let snapshot: ClusterSnapshot

    init(_ snapshot: ClusterSnapshot, _ configuration: PlannerConfiguration) {
        self.snapshot = snapshot
        self.steps = PreemptionSteps(limit: configuration.preemptionStepLimit)
    }
}

extension PlanningCycle {
    /// Reserves capacity for units that wait for pods to terminate, and finds victims for units that may preempt.
    ///
    /// - Parameter nodes: Those that the units may use; nil for all.
    /// - Returns: The units for which no capacity is reserved.
    mutating func preempting(_ units: [DemandUnit], on nodes: NodeBitset? = nil) -> [DemandUnit] {
        guard self.configuration.preempts else { return units }
        return units.filter { !self.takeBackAfterLoans(for: $0) && !self.preempt(for: $0, on: nodes) }
    }

    /// - Returns: Whether capacity is reserved for the unit, because lower priorities or terminating pods will leave.
    mutating func preempt(for unit: DemandUnit, on nodes: NodeBitset?) -> Bool {
        // Most of a backlog outranks no pod, and has none to wait for.
        guard self.configuration.preempts,
            self.reservations.hasLeavingPods || unit.priority > Int(self.preemption.lowestPriority ?? .max)
        else { return false }
        if self.awaitFreedNodes(of: unit, among: nodes) { return true }
        guard case .group = unit.subject else { return self.reserveRoom(for: unit, on: nodes) }
        // Every part is tried, also after one has got its capacity.
        return unit.independentParts(in: self.state).count { self.reserveRoom(for: $0, on: nodes) } > 0
    }

    private mutating func reserveRoom(for unit: DemandUnit, on nodes: NodeBitset?) -> Bool {
        let pods = unit.pods.filter { self.state.node(of: $0) == nil }
        guard !pods.isEmpty else { return false }
        let isNominated = pods.contains { self.snapshot.pods[$0].nominatedNode != nil }
        let rule =
            switch unit.subject {
            case .pod(let pod): EvictionRule(for: self.snapshot.pods[pod], self.rules)
            case .group: EvictionRule(forGang: pods, in: self.snapshot.pods, self.rules)
            }
        let mayEvict = rule.mayPreempt && self.preemption.lowestPriority.map(rule.outranks) ?? false
        guard isNominated && self.reservations.hasLeavingPods || mayEvict || self.reservations.hasTerminatingPods else {
            return false
        }
        let team: String? = rule.sparesGuarantees && self.preemptsByOwnRules(for: unit) ? rule.owner : nil
        let isDiagnosed: Bool = pods.contains(where: self.explainer.needsDiagnosis)
        let key = PreemptionRecord.Search(
            pod: RefusalKey(pods[0], &self.state), team: team, nodes: nodes, isDiagnosed: isDiagnosed)
        if !isNominated, case .pod = unit.subject, let fix = self.preemption.hopeless[key] {
            if let fix { self.explainer.setFix(fix, of: pods) }
            return false
        }
        guard isNominated || mayEvict || self.mayBePatient() else { return false }
        guard isNominated || self.preemption.steps.allowance(for: unit.subject) > 0 else {
            self.preemptionLimitReached = true
            return false
        }
        guard !self.isAlreadySatisfied(unit, on: nodes) else { return false }

        // A preemptor comes here in every cycle until its victims are gone. It must not start a search each time.
        let fits: Bool = self.fitsLater(unit, on: nodes)
        if fits, mayEvict {
            self.preemption.steps.spend(1, on: unit.subject)
            if !isNominated, self.preemptBesideSlowPods(for: unit, on: nodes, under: rule) { return true }
        }
        let search =
            mayEvict && !fits
            ? self.search(for: unit.subject, on: nodes, under: self.sparingGuarantees(rule, unit)) : nil
        var result: PreemptionSearch.Result?
        let found: [VictimUnit]? = search.flatMap { search in
            self.victims(of: unit, on: nodes, for: .preemption) { cycle in
                result = cycle.result(of: search)
                return result?.victims
            }
        }
        // An earlier cycle's failure says nothing about an equal pod that is new.
        let wasSkipped: Bool = search != nil && result == nil
        guard let victims = fits ? [] : found else {
            let forbidden =
                isDiagnosed && result?.metBudget == true ? search.flatMap { self.forbiddenEvictions($0) } : nil
            if let forbidden { self.explainer.setFix(forbidden, of: pods) }
            if case .pod = unit.subject, !wasSkipped { self.preemption.hopeless[key] = .some(forbidden) }
            return false
        }
        guard !victims.isEmpty || isNominated || self.preemption.hasVictims else {
            // The reservation would not keep to these nodes.
            if nodes == nil { self.reservations.notePatient(unit.subject, pods: pods) }
            return false
        }
        guard !self.waitsForPurchase(unit, sparing: victims, under: rule) else {
            self.preemption.deferredPods += pods
            return false
        }
        self.preempt(victims, for: unit, on: nodes)
        return true
    }

    /// False if kube-scheduler evicts for the unit. It knows neither guarantees nor pools.
    func preemptsByOwnRules(for unit: DemandUnit) -> Bool {
        !self.isForeign(unit) || self.configuration.extenderPods.contains(self.snapshot.pods[unit.pods[0]].key)
    }

    /// Whether the unit fits once the leaving pods are gone.
    mutating func fitsLater(_ unit: DemandUnit, on nodes: NodeBitset?) -> Bool {
        let question: RecentFailures.Question? = self.question(.fitsLater, about: unit, on: nodes)
        let hasFailed: Bool = self.preemption.failures[question] != nil
        if hasFailed, !StateChecks.areEnabled { return false }
        let suitable: NodeBitset? = nodes ?? unit.singlePod.map { self.state.suitableNodes(of: $0) }
        let fits: Bool = self.reservations.looking(at: &self.state, for: [unit.subject], on: suitable) {
            PreemptionSearch.fits(unit.subject, on: &$0, among: nodes)
        }
        precondition(!(fits && hasFailed), "a remembered failure is outdated")
        if !fits { self.preemption.failures[question] = PreemptionSearch.Result() }
        return fits
    }

    mutating func search(
        for subject: DemandUnit.Subject, on nodes: NodeBitset?, under rule: EvictionRule
    ) -> PreemptionSearch {
        let needsBounds: Bool =
            switch subject {
            case .pod: true
            case .group(let top): self.state.membersHaveWishes(self.state.groups.pods(below: top))
            }
        if needsBounds, self.preemption.bounds[rule.givesNotice] == nil {
            self.preemption.bounds[rule.givesNotice] = self.memory.victimBounds.ranks(
                in: self.state, self.rules, withNotice: rule.givesNotice)
        }
        let victims: VictimUnits = self.candidates()
        victims.terms = VictimUnits.Terms(givesNotice: rule.givesNotice, isTakeBack: rule.isTakeBack)
        return PreemptionSearch(
            subject: subject, nodes: nodes, victims: victims, bounds: self.preemption.bounds[rule.givesNotice] ?? [],
            rule: rule,
            ledger: self.preemption.ledger,
            stepLimit: max(1, self.preemption.steps.allowance(for: subject)))
    }

    /// Nil if no allowed evictions are enough. Among victims that cost about the same, the preemptor's wishes decide.
    mutating func victims(_ search: PreemptionSearch) -> [VictimUnit]? { self.result(of: search).victims }

    mutating func result(of search: PreemptionSearch) -> PreemptionSearch.Result {
        let result: PreemptionSearch.Result = self.reservations.looking(at: &self.state) { state in
            var result: PreemptionSearch.Result = search.run(on: &state)
            result.victims = result.victims.map { search.followingWishes(insteadOf: $0, &state) }
            return result
        }
        self.preemption.steps.spend(result.stepCount, on: search.subject)
        if result.limitReached { self.preemptionLimitReached = true }
        return result
    }

    /// The evictions that would be enough if no disruption budget forbade them. The pending pod's explanation can then
    /// name the budget instead of recommending new nodes.
    private mutating func forbiddenEvictions(_ search: PreemptionSearch) -> Fix? {
        guard self.configuration.searchesFixes,
            self.preemption.steps.allowance(for: search.subject) > 0
        else {
            return nil
        }
        var search = search
        search.ledger = EvictionLedger()
        let result: PreemptionSearch.Result = self.reservations.looking(at: &self.state, search.run(on:))
        self.preemption.steps.spend(result.stepCount, on: search.subject)
        return result.victims.flatMap { self.fix(evicting: $0.flatMap(\.pods)) }
    }

    private mutating func mayBePatient() -> Bool {
        self.preemption.patientTrialsLeft -= 1
        return self.preemption.patientTrialsLeft >= 0
    }

    /// Records the evictions, and reserves the capacity that they free for the unit.
    mutating func preempt(
        _ victims: [VictimUnit], for unit: DemandUnit, on nodes: NodeBitset?, isForGuarantee: Bool = false
    ) {
        var disruptions = self.disruptions(victims)
        for index in disruptions.indices { disruptions[index].isForGuarantee = isForGuarantee }
        let evicted = victims.flatMap(\.pods)
        let reserved = self.reservations.reserve(for: unit.subject, on: nodes, evicting: evicted, in: &self.state)
        let groups = Set(victims.map(\.group).filter { $0 >= 0 })
        self.preemption.victimGroups.formUnion(groups)
        self.preemption.candidates?.remove(groups: groups, pods: Set(evicted))
        for pod in reserved {
            self.preemption.partnerTerms.formUnion(self.snapshot.pods[pod].constraints.requiredPodAffinity)
        }
        self.preemption.ledger.spend(evicted.map { self.state.snapshot.pods[$0] })
        self.holds.all.append(
            NodeHolds.Hold(
                unit: unit, cause: .preemption, standIn: nil, pods: reserved,
                nodes: reserved.compactMap(self.state.node(of:)), awaited: evicted, lendsUntilSeconds: nil,
                disruptions: disruptions, openNodes: nodes))
        guard !victims.isEmpty else { return }
        self.preemption.hasVictims = true
        self.explainer.setFix(self.fix(evicting: evicted), of: reserved)
    }

    /// Nil without victims.
    func fix(evicting victims: [Int]) -> Fix? {
        let pods: [PodState] = victims.map { self.snapshot.pods[$0] }
        return pods.isEmpty
            ? nil : .preempt(pods: pods.map(\.key).sorted(), nodes: Set(pods.compactMap(\.node)).sorted())
    }

    /// One disruption per single pod and per gang.
    private func disruptions(_ victims: [VictimUnit]) -> [Disruption] {
        var byGroup: [Int: [VictimUnit]] = [:]
        var disruptions: [Disruption] = []
        for unit in victims {
            if unit.group >= 0 {
                byGroup[unit.group, default: []].append(unit)
            } else {
                disruptions.append(self.disruption(.pod, nil, unit.pods))
            }
        }
        for (group, units) in byGroup {
            let kind: Disruption.Kind = units.contains { $0.kind == .gang } ? .gang : .shrink
            disruptions.append(
                self.disruption(kind, self.state.groups.groups[group].key, units.flatMap(\.pods)))
        }
        return disruptions.sorted { $0.pods.lexicographicallyPrecedes($1.pods) }
    }

    private func disruption(_ kind: Disruption.Kind, _ group: PodGroupKey?, _ pods: [Int]) -> Disruption {
        Disruption(
            kind: kind, group: group, pods: pods.map { self.snapshot.pods[$0].key }.sorted(),
            priority: pods.map { self.snapshot.pods[$0].priority }.max() ?? 0)
    }

    /// Whether the gang must not preempt, because it loses members in this plan or is not blocked by a lack of
    /// capacity. For example, a gang that has its minimum may not evict pods for additional members.
    mutating func isAlreadySatisfied(_ unit: DemandUnit, on nodes: NodeBitset? = nil) -> Bool {
        guard case .group(let top) = unit.subject else { return false }
        if self.losesMembers(unit) { return true }
        let start = self.state.checkpoint
        defer { self.state.rollback(to: start) }
        if case .noRoom = self.state.placeGroup(top, PreemptionSearch.question(on: nodes)) { return false }
        return true
    }

    /// Whether this plan evicts members of the unit's gang.
    func losesMembers(_ unit: DemandUnit) -> Bool {
        if case .group(let top) = unit.subject { self.preemption.victimGroups.contains(top) } else { false }
    }

    /// The pods that may be evicted now. A gang that got a member in this plan is left out.
    mutating func candidates() -> VictimUnits {
        let candidates =
            self.preemption.candidates
            ?? VictimUnits(
                in: self.snapshot, leaving: self.state.terminatingPods() + self.state.podsWithoutNode(), self.rules)
        if self.preemption.candidates == nil { candidates.idleDevices = IdleDevices(self.state) }
        if self.preemption.seenPlacedCount != self.placedPods.count {
            self.preemption.seenPlacedCount = self.placedPods.count
            let groups = Set(self.placedPods.map { self.state.groups.topGroupByPod[$0] }.filter { $0 >= 0 })
            candidates.remove(groups: groups, pods: [])
        }
        // A preemptor could not start if a later one evicted the pods that it must run beside.
        if case let terms = exchange(&self.preemption.partnerTerms, with: []), !terms.isEmpty {
            let pods: [PodState] = self.snapshot.pods
            let partners: [Int] = pods.indices.filter { pod in
                terms.contains { $0.matches(namespace: pods[pod].key.namespace, labels: pods[pod].labels) }
            }
            let groups: Set<Int> = Set(partners.map { self.state.groups.topGroupByPod[$0] }).subtracting([-1])
            candidates.remove(groups: groups, pods: Set(partners))
        }
        // A gang with reserved members is no victim, even if a search has seen it before they were reserved.
        for hold in self.holds.all where hold.standIn == nil {
            if case .group(let top) = hold.unit.subject { candidates.remove(group: top) }
        }
        self.preemption.candidates = candidates
        return candidates
    }
}
