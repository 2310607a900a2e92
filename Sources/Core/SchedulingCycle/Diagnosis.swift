import PlacementSolver
import SchedulingModel

/// Explains why pods cannot be placed on one state of the cluster.
///
/// It works by trial placements, all of which are rolled back.
struct Diagnosis {
    /// The search for fixes. It also holds the cluster state that is diagnosed, so that only one copy of the state is
    /// needed.
    var search: FixSearch
    let configuration: PlannerConfiguration

    init(state: SolverState, configuration: PlannerConfiguration, rules: QueueRules) {
        self.search = FixSearch(state: state, rules: rules)
        self.configuration = configuration
    }

    struct Explanation: Hashable {
        var reason: ReasonCode
        var evidence = Evidence()
        var fix: Fix?
        /// Whether the fix needs capacity that this plan assigns to other pods.
        var fixTakesPlannedRoom = false
        var fixNodes: [NodeName] = []

        /// - Parameter search: The search that found the fix.
        mutating func set(_ fix: Fix?, foundBy search: FixSearch) {
            self.fix = fix
            self.fixNodes = fix.map(search.nodes(openedBy:)) ?? []
        }
    }

    var snapshot: ClusterSnapshot { self.search.state.snapshot }

    private var searchesFixes: Bool { self.configuration.searchesFixes && self.search.stepsLeft > 0 }

    // MARK: One pod

    /// Explains a pod that fits on no node of the state, or only outside the domain that its gang must stay in.
    mutating func explain(_ pod: Int) -> Explanation {
        var explanation = self.reason(for: pod, self.search.rejections(pod))
        let top = self.search.state.groups.topGroupByPod[pod]
        if explanation.reason == .searchLimitReached, top >= 0, let axis = self.requiredAxis(top) {
            explanation.reason = .topologyDomainTooSmall
            explanation.evidence.domains = Array(self.search.state.domainFits(of: top, on: axis).prefix(8))
        }
        if explanation.reason == .topologySpreadViolated {
            explanation.evidence.unreachableDomain = self.search.state.unreachableSpreadDomain(of: pod)
        }
        if self.searchesFixes {
            explanation.set(self.search.fix(for: pod, explanation), foundBy: self.search)
        }
        return explanation
    }

    /// Finds the dominant reason: the first check that excludes all remaining nodes. The order of the checks is:
    /// volumes, selector and affinity, devices of the right kind, amounts that no node could ever offer, taints,
    /// amounts, devices, ports, spread, pod affinity.
    ///
    /// - Parameter others: Identical pods that were placed on each node before it was checked.
    private mutating func reason(
        for pod: Int, _ rejections: NodeRejections, besides others: ArraySlice<Int> = [],
        ignoresAllocation: Bool = false
    ) -> Explanation {
        guard !self.snapshot.nodes.isEmpty else { return Explanation(reason: .noNodes) }
        var evidence = Evidence()
        for (answer, count) in zip(rejections.answers, rejections.nodeCounts) {
            if let code = ReasonFunnel.countedCode(of: answer) { evidence.nodesByReason[code, default: 0] += count }
        }
        let funnel = ReasonFunnel(rejections: rejections)
        let (reason, candidates) = funnel.dominant(ignoresAllocation: ignoresAllocation)
        let best = funnel.nearest(candidates, reason)
        evidence.shortfalls = self.shortfalls(
            candidates.map { rejections.answers[$0] }, best: best.map { rejections.firstNodes[$0] },
            reasons: best.map { rejections.answers[$0] } ?? [], besides: others)
        if let best {
            evidence.bestNode = self.snapshot.nodes[rejections.firstNodes[best]].name
            evidence.bestNodeReasons = rejections.answers[best]
        }
        if case .unavailable(let claim, let why) = self.snapshot.pods[pod].constraints.volumes {
            evidence.detail = "claim \(claim): \(why)"
        }
        return Explanation(reason: reason, evidence: evidence)
    }

    /// One shortfall for each resource that any of the nodes lacks, with the amount that is free on the best node.
    ///
    /// - Parameters:
    ///   - best: The node closest to a fit. `reasons` are its rejection reasons.
    ///   - others: Identical pods that were placed on each node before it was checked.
    private mutating func shortfalls(
        _ rejections: [[RejectionReason]], best: Int?, reasons: [RejectionReason], besides others: ArraySlice<Int> = []
    ) -> [Evidence.Shortfall] {
        var byResource: [ResourceName: Evidence.Shortfall] = [:]
        for case .insufficient(let resource, let requested, _, let allocatable) in rejections.joined() {
            let largest = max(allocatable, byResource[resource]?.largestAllocatable ?? 0)
            byResource[resource] = Evidence.Shortfall(
                resource: resource, requested: requested, bestFree: 0, largestAllocatable: largest)
        }
        guard let best, !byResource.isEmpty else { return byResource.values.sorted { $0.resource < $1.resource } }
        let start = self.search.state.checkpoint
        defer { self.search.state.rollback(to: start) }
        for other in others {
            guard let candidate = self.search.state.fit(other, on: best) else { break }
            self.search.state.assume(other, candidate)
        }
        for resource in byResource.keys {
            byResource[resource]?.bestFree = max(0, self.search.state.freeAmount(of: resource, on: best))
        }
        // For devices, the free amount in the rejection reason is more exact: it counts only devices that the pod could
        // use.
        for case .insufficient(let resource, _, let free, _) in reasons {
            byResource[resource]?.bestFree = max(0, free)
        }
        return byResource.values.sorted { $0.resource < $1.resource }
    }

    // MARK: A gang

    /// - Parameter pods: The pending members.
    mutating func explain(_ outcome: GangOutcome, of top: Int, pods: [Int]) -> Explanation {
        switch outcome {
        case .satisfied: return Explanation(reason: .searchLimitReached)
        case .broken(let problem):
            var evidence = Evidence(detail: problem)
            evidence.invalidCause = self.snapshot.groups[top].invalidCause
            let waits: Bool = self.search.state.groups.pods(below: top).contains {
                if case .refusedCall? = self.snapshot.pods[$0].wait { true } else { false }
            }
            return Explanation(reason: .groupInvalid, evidence: evidence, fix: waits ? nil : .correctObject)
        case .tooFewMembers(let existing, let needed):
            let detail =
                "\(existing) of at least \(needed) members can be placed; "
                + "the others do not exist, or have another gate or scheduler"
            var explanation = Explanation(reason: .tooFewMembers, evidence: Evidence(detail: detail))
            if self.searchesFixes, existing > 0 {
                explanation.fix = self.search.fewerMembers(top)
            }
            return explanation
        case .noRoom:
            var explanation = self.noRoom(top, pods)
            self.setFix(forGroup: top, in: &explanation)
            return explanation
        }
    }

    private mutating func setFix(forGroup top: Int, in explanation: inout Explanation) {
        guard self.searchesFixes else { return }
        explanation.set(self.search.fix(forGroup: top, explanation), foundBy: self.search)
    }

    /// Explains a pending member of a gang that already runs without it. Nil if the gang's constraints are not the
    /// cause; the member is then explained like a single pod.
    mutating func explainLeftOver(_ pod: Int, of top: Int) -> Explanation? {
        if let explanation = self.explainUnsatisfiedLeaf(of: pod, below: top) { return explanation }
        guard let anyAxis = self.requiredAxis(top), self.search.state.bestNode(for: pod) != nil else { return nil }
        var explanation = Explanation(reason: .topologyDomainTooSmall)
        // The innermost group of the pod that must stay within a domain.
        var group = self.search.state.groups.leafByPod[pod]
        while group != top, group >= 0, self.ownRequiredAxis(group) == nil {
            group = self.search.state.groups.parentByGroup[group]
        }
        let axis = self.ownRequiredAxis(group) ?? anyAxis
        if group != top { explanation.evidence.subgroup = self.search.state.groups.groups[group].key }
        explanation.evidence.domains = Array(self.search.state.domainFits(of: group, on: axis).prefix(8))
        self.setFix(forGroup: top, in: &explanation)
        return explanation
    }

    /// Explains a member of a subgroup that is below its minimum, while the rest of the gang runs. Either the subgroup
    /// has too few members, or the reason is that of the first member that does not fit when they are placed one by
    /// one. Nil if the subgroup has its minimum, or if it has enough members but the pod does not fit even alone.
    private mutating func explainUnsatisfiedLeaf(of pod: Int, below top: Int) -> Explanation? {
        let groups = self.search.state.groups
        let leaf = groups.leafByPod[pod]
        let minimum = groups.groups[leaf].minMember
        let running = groups.membersByGroup[leaf].count { self.search.state.node(of: $0) != nil }
        guard leaf != top, running < minimum else { return nil }
        let waiting = groups.membersByGroup[leaf].filter { member in
            self.snapshot.pods[member].schedulingPhase == .pending && self.search.state.node(of: member) == nil
        }
        if running + waiting.count < minimum {
            return self.explain(
                .tooFewMembers(existing: running + waiting.count, needed: minimum), of: leaf, pods: waiting)
        }
        guard self.search.state.bestNode(for: pod) != nil else { return nil }
        var explanation = self.firstUnplaceable(waiting)
        let domains = self.search.state.domainFits(of: leaf, on: self.requiredAxis(leaf))
        explanation.evidence.domains = Array(domains.prefix(8))
        self.setFix(forGroup: top, in: &explanation)
        return explanation
    }

    private mutating func noRoom(_ top: Int, _ pods: [Int]) -> Explanation {
        let axis = self.requiredAxis(top)
        var explanation = self.firstUnplaceable(pods)
        guard let axis else {
            explanation.evidence.domains = Array(self.search.state.domainFits(of: top, on: nil).prefix(8))
            return explanation
        }
        self.addDomains(of: top, on: axis, to: &explanation.evidence)
        if let problem = self.excess(of: top, overAnyDomainOf: axis) {
            explanation.reason = .topologyDomainTooSmall
            if explanation.evidence.domains.isEmpty { explanation.evidence.detail = problem }
            return explanation
        }
        if self.search.state.hasExclusiveOwners {
            // Checks whether the gang would fit if other groups had no exclusive domains.
            var unclaimed = self.search.state
            unclaimed.forgetExclusiveOwners()
            if case .satisfied = unclaimed.placeGroup(top) {
                explanation.reason = .domainOccupied
                return explanation
            }
        }
        var query = GangQuery()
        query.ignoresRequiredTopology = true
        query.stepLimit = self.configuration.gangStepLimit
        let start = self.search.state.checkpoint
        defer { self.search.state.rollback(to: start) }
        guard case .satisfied = self.search.state.placeGroup(top, query) else {
            // The trial keeps exclusive topologies, so one member's constraints may still be the cause.
            if explanation.reason == .topologyDomainTooSmall, let best = explanation.evidence.domains.first {
                self.search.state.rollback(to: start)
                let (groups, subgroup) = (self.search.state.groups, explanation.evidence.subgroup)
                func isInSubgroup(_ pod: Int) -> Bool {
                    sequence(first: groups.leafByPod[pod]) {
                        groups.parentByGroup[$0] < 0 ? nil : groups.parentByGroup[$0]
                    }
                    .contains { groups.groups[$0].key == subgroup }
                }
                let members = pods.filter { subgroup == nil ? self.ownRequiredAxis(top) != nil : isInSubgroup($0) }
                explanation.evidence.excludedMember = self.excludedMember(of: members, from: best.domain)
            }
            return explanation
        }
        explanation.reason = .topologyDomainTooSmall
        self.search.state.rollback(to: start)
        if let best = explanation.evidence.domains.first {
            explanation.evidence.shortfalls = self.shortfalls(of: pods, in: best.domain)
            if explanation.evidence.subgroup == nil, self.ownRequiredAxis(top) != nil {
                explanation.evidence.excludedMember = self.excludedMember(of: pods, from: best.domain)
            }
            if explanation.evidence.subgroup == nil, self.ownRequiredAxis(top) == nil,
                let all = self.search.state.domainFits(of: top, on: nil).first
            {
                explanation.evidence.detail =
                    "each subgroup needs a single \(self.snapshot.topology.noun(for: axis)); with this constraint, only "
                    + "\(all.fittingMembers) of \(all.neededMembers) members fit"
            }
        }
        return explanation
    }

    /// A message if the gang requests more whole devices than any one domain has, free or in use. Otherwise nil.
    private mutating func excess(of top: Int, overAnyDomainOf axis: TopologyAxis) -> String? {
        let groups = self.search.state.groups
        let (members, pods) = (groups.membersByGroup[top], self.snapshot.pods)
        guard self.ownRequiredAxis(top) != nil, groups.groups[top].minMember >= members.count,
            let first = members.lazy.compactMap({ pods[$0].deviceRequests.first }).first
        else { return nil }
        var needed = 0
        for member in members {
            for request in pods[member].deviceRequests {
                guard request.kind == .whole, request.resource == first.resource else { return nil }
                needed += request.count
            }
        }
        // If some nodes lack the label, the missing label is the better explanation.
        guard let most = self.search.state.mostDevices(of: first.resource, inOneDomainOf: axis) else { return nil }
        guard most < needed else { return nil }
        return
            "its members request \(needed) \(first.resource) in one \(self.snapshot.topology.noun(for: axis)), and none has more "
            + "than \(most)"
    }

    /// The first member that every node of the domain rejects for a reason that no free capacity would remove.
    private mutating func excludedMember(of pods: [Int], from domain: TopologyDomain) -> Evidence.ExcludedMember? {
        guard let nodes = self.search.state.nodes(in: domain) else { return nil }
        var shapes: Set<Int> = []
        for pod in pods where shapes.insert(self.search.state.shapeIdentity(of: pod)).inserted {
            guard shapes.count <= Self.memberShapeLimit else { return nil }
            let rejections = self.search.state.rejectionsByNode(pod)
            var obstacles: [RejectionReason?] = []
            nodes.forEach { node in
                let reasons = rejections.answers[Int(rejections.answerByNode[node])]
                // A toleration does not help a member that selects other nodes.
                let selector = reasons.first { $0.code == .nodeAffinityMismatch }
                obstacles.append(selector ?? reasons.first { Self.constraintCodes.contains($0.code) })
            }
            if !obstacles.contains(nil), let reason = obstacles.first ?? nil {
                return Evidence.ExcludedMember(pod: self.snapshot.pods[pod].key, reason: reason)
            }
        }
        return nil
    }

    private static let memberShapeLimit = 8
    private static let constraintCodes: Set<ReasonCode> = [
        .nodeAffinityMismatch, .untoleratedTaint, .volumeNodeAffinityMismatch, .missingNodeFeature,
    ]

    /// Places the pods in the domain one by one, and returns the shortfalls of the first pod that does not fit.
    private mutating func shortfalls(of pods: [Int], in domain: TopologyDomain) -> [Evidence.Shortfall] {
        guard let nodes = self.search.state.nodes(in: domain) else { return [] }
        let start = self.search.state.checkpoint
        defer { self.search.state.rollback(to: start) }
        for pod in pods {
            if let candidate = self.search.state.bestNode(for: pod, in: nodes) {
                self.search.state.assume(pod, candidate)
                continue
            }
            let rejections = self.search.state.rejectionsByNode(pod)
            // For each distinct list of rejection reasons, the first node in the domain that has it.
            var firstNodes: [Int: Int] = [:]
            nodes.forEach { node in
                let answer = Int(rejections.answerByNode[node])
                firstNodes[answer] = min(node, firstNodes[answer] ?? node)
            }
            let answers = firstNodes.keys.sorted()
            let best = ReasonFunnel(rejections: rejections).nearest(answers, .topologyDomainTooSmall)
            // Devices are left out, because the evidence already counts them per domain.
            return self.shortfalls(
                answers.map { rejections.answers[$0] }, best: best.flatMap { firstNodes[$0] },
                reasons: best.map { rejections.answers[$0] } ?? []
            ).filter { !$0.resource.isAccelerator }
        }
        return []
    }

    /// Adds to the evidence how many members fit in each of the best domains. If one subgroup is the reason why the
    /// gang does not fit, the counts are for that subgroup.
    private mutating func addDomains(of top: Int, on axis: TopologyAxis, to evidence: inout Evidence) {
        var query = GangQuery()
        query.stepLimit = FixSearch.gangStepLimit
        let subgroup = self.search.state.subgroupWithoutRoom(below: top, query)
        let (group, axis) = subgroup.flatMap { group in self.requiredAxis(group).map { (group, $0) } } ?? (top, axis)
        if group != top { evidence.subgroup = self.search.state.groups.groups[group].key }
        evidence.domains = Array(self.search.state.domainFits(of: group, on: axis).prefix(8))
        let key =
            if case .level(let index) = axis { self.snapshot.topology.levels[index].labelKey } else {
                self.snapshot.topology.name(of: axis)
            }
        // The labels for TPU slices exist only in Berth's model. They have spaces, which no real label has.
        let isReal = !key.contains(" ")
        if !self.snapshot.nodes.contains(where: { $0.isLabeled(for: axis) }) {
            evidence.detail =
                isReal
                ? "no node has the label \(key), whose value the members must share"
                : "the members need a \(key), and the labels of the nodes show none"
        } else if evidence.domains.isEmpty {
            evidence.detail =
                isReal
                ? "no domain of the label \(key) has capacity for a member; a node without the label is in no domain"
                : "no \(key) has capacity for a member"
        }
    }

    /// The axis whose domains the evidence shows: a required axis for which no node has a label, else the narrowest
    /// required axis, else a required axis of a subgroup.
    private func requiredAxis(_ top: Int) -> TopologyAxis? {
        let groups = self.search.state.groups
        if let own = self.ownRequiredAxis(top) { return own }
        return groups.childrenByGroup[top].lazy.compactMap { self.requiredAxis($0) }.first
    }

    private func ownRequiredAxis(_ group: Int) -> TopologyAxis? {
        let group = self.search.state.groups.groups[group]
        let axes = group.topology.filter(\.isRequired).map(\.axis)
        if axes.count > 1 {
            let nodes = self.snapshot.nodes
            if let unknown = axes.first(where: { axis in !nodes.contains { $0.isLabeled(for: axis) } }) {
                return unknown
            }
            if axes.contains(.host) { return .host }
            let levels = axes.compactMap { if case .level(let index) = $0 { index } else { nil as Int? } }
            if let narrowest = levels.max() { return .level(narrowest) }
        }
        return axes.first ?? group.exclusiveAxis
    }

    /// Places the members one by one, without regard to the gang. The first member that fits on no node determines the
    /// reason.
    private mutating func firstUnplaceable(_ pods: [Int]) -> Explanation {
        if self.search.state.areInterchangeable(pods) {
            // Identical pods fill the nodes one after another, so it is enough to count how many fit. No trial
            // placement is needed.
            let count = self.search.state.fittingCount(ofAlike: pods, in: self.search.state.everyNode)
            if count < pods.count {
                let rejections = self.search.state.rejectionsByNode(pods[count], besides: pods[..<count])
                return self.reason(for: pods[count], rejections, besides: pods[..<count])
            }
        }
        let start = self.search.state.checkpoint
        defer { self.search.state.rollback(to: start) }
        for pod in pods {
            guard let candidate = self.search.state.bestNode(for: pod) else {
                let rejections: NodeRejections = self.search.state.rejectionsByNode(pod)
                let explanation: Explanation = self.reason(for: pod, rejections)
                guard explanation.reason == .claimAllocatedElsewhere else { return explanation }
                // If only this trial has allocated the claim, the reason is what the claim's node lacks.
                let lack: Explanation = self.reason(for: pod, rejections, ignoresAllocation: true)
                self.search.state.rollback(to: start)
                let isAllocated: Bool = ReasonFunnel(rejections: self.search.state.rejectionsByNode(pod)).isTiedByClaim
                return isAllocated ? explanation : lack
            }
            self.search.state.assume(pod, candidate)
        }
        // Each member finds a node, but the gang does not fit as a whole. The cause is a required domain or the search
        // limit.
        let top = pods.first.map { self.search.state.groups.topGroupByPod[$0] }
        let isBoundToDomain = top.flatMap { self.requiredAxis($0) } != nil
        return Explanation(reason: isBoundToDomain ? .topologyDomainTooSmall : .searchLimitReached)
    }
}
