import PlacementSolver
import SchedulingModel

extension FixSearch {
    /// The maximum number of bound pods that one trial removes from their nodes to free capacity for a gang.
    private static let victimLimit = 64
    /// The maximum number of new nodes in a trial placement. A larger count is not verified; it is computed from the
    /// number of members that fit on one node.
    private static let newNodeLimit = 256

    /// Tries, in this order, for a gang that does not fit: removing the one constraint that excludes the nodes, waiting
    /// for terminating pods, a wider topology level, moving pods, evicting pods of lower priority, nodes that the
    /// gang may not use yet, more nodes, fewer members, smaller requests.
    mutating func fix(forGroup top: Int, _ explanation: Diagnosis.Explanation) -> Fix? {
        self.stepsLeft -= self.state.nodeCount
        switch explanation.reason {
        case .untoleratedTaint:
            if let fix = self.groupToleration(top) { return fix }
        case .nodeAffinityMismatch, .hostPortConflict, .volumeNodeAffinityMismatch, .topologySpreadViolated,
            .podAffinityUnsatisfied, .podAntiAffinityViolated, .nodeUnschedulable, .nodeNotReady, .missingNodeFeature,
            .nodeUnhealthy, .kubeletRefused:
            if let fix = self.groupRelaxed(top, explanation.reason) { return fix }
        default: break
        }
        if let fix = self.roomForGroup(top) { return fix }
        let usesDevices = self.pending(top).contains { self.deviceCount($0) > 0 }
        let nodes =
            usesDevices
            ? self.moreUsableNodes(forGroup: top) ?? self.moreNodes(top, explanation.evidence)
            : self.moreNodes(top, explanation.evidence) ?? self.moreUsableNodes(forGroup: top)
        return nodes ?? self.fewerMembers(top) ?? self.groupSmallerRequest(top, explanation)
            ?? self.groupFewerDevices(top) ?? self.groupAlignedRequest(top)
    }

    /// Fixes that leave the gang unchanged, except that its topology constraint may be widened.
    private mutating func roomForGroup(_ top: Int) -> Fix? {
        if let fix = self.groupTermination(top) ?? self.widerTopology(top) { return fix }
        let (rule, nodes) = (self.rule(forGroup: top), self.nearNodes(forGroup: top))
        return self.groupMove(top, under: rule, from: nodes) ?? self.groupPreemption(top, under: rule, on: nodes)
    }

    private mutating func moreUsableNodes(forGroup top: Int) -> Fix? {
        self.groupSharing(top) ?? self.groupToleration(top) ?? self.groupRelaxed(top, .nodeUnschedulable)
            ?? self.groupRelaxed(top, .nodeNotReady)
            ?? self.groupRelaxed(top, .nodeUnhealthy) ?? self.groupRelaxed(top, .kubeletRefused)
    }

    func pending(_ top: Int) -> [Int] { self.state.demand(of: top) }

    func firstPending(_ top: Int) -> Int? { self.state.firstDemand(of: top) }

    mutating func places(_ top: Int, _ query: GangQuery = GangQuery()) -> [Int]? {
        var query = query
        query.stepLimit = Self.gangStepLimit
        let outcome = self.state.placeGroup(top, query)
        self.stepsLeft -= self.state.nodeCount + Self.gangStepLimit - self.state.stepsLeft
        return if case .satisfied(let placed) = outcome, !placed.isEmpty { placed } else { nil }
    }

    private mutating func groupTermination(_ top: Int) -> Fix? {
        let leaving = self.snapshot.inKeyOrder(self.state.terminatingPods())
        guard !leaving.isEmpty, let needed = self.smallestRelease(leaving, lettingIn: top) else { return nil }
        return .waitForTermination(pods: self.keys(needed), nodes: self.nodes(of: needed))
    }

    /// Finds the candidates that must leave for the gang to fit. Removes all of them from their nodes, then restores
    /// each candidate that can stay, most valuable first. Nil if removing all is not enough, or if none or more than
    /// `limit` have to leave.
    private mutating func smallestRelease(_ candidates: [Int], lettingIn top: Int, limit: Int = .max) -> [Int]? {
        guard candidates.count <= Self.victimLimit else { return nil }
        let start = self.state.checkpoint
        defer { self.state.rollback(to: start) }
        let places = candidates.map { self.state.candidate(of: $0) }
        for candidate in candidates { self.state.release(candidate) }
        guard self.wouldPlace(top) else { return nil }
        var needed: [Int] = []
        for (candidate, place) in zip(candidates, places).reversed() {
            guard let place else { continue }
            let before = self.state.checkpoint
            self.state.assume(candidate, place)
            if self.wouldPlace(top) { continue }
            self.state.rollback(to: before)
            needed.append(candidate)
            if needed.count > limit { return nil }
        }
        return needed.isEmpty ? nil : needed
    }

    mutating func wouldPlace(_ top: Int) -> Bool {
        let start = self.state.checkpoint
        defer { self.state.rollback(to: start) }
        return self.places(top) != nil
    }

    private mutating func widerTopology(_ top: Int) -> Fix? {
        let requires = self.state.groups.pods(below: top).contains { pod in
            var group = self.state.groups.leafByPod[pod]
            while group >= 0 {
                if self.state.groups.groups[group].topology.contains(where: \.isRequired) { return true }
                group = self.state.groups.parentByGroup[group]
            }
            return false
        }
        guard requires else { return nil }
        var query = GangQuery()
        query.ignoresRequiredTopology = true
        let start = self.state.checkpoint
        defer { self.state.rollback(to: start) }
        guard self.places(top, query) != nil else { return nil }
        let placed = Set(self.state.groups.pods(below: top).compactMap { self.state.node(of: $0) }).sorted()
        let nodes = placed.map { self.snapshot.nodes[$0] }
        // A wider level does not help TPU pods, because hosts of different slices cannot work as one slice.
        if nodes.contains(where: { $0.slice != nil }) { return nil }
        // Nor do several zones help pods with EFA.
        for group in self.state.groups.subtree(of: top) {
            guard let zone = self.state.groups.groups[group].efaZoneAxis else { continue }
            let used: [Int] = self.state.groups.pods(below: group).compactMap { self.state.node(of: $0) }
            if Set(used.map { self.snapshot.nodes[$0].domain(on: zone) }).count > 1 { return nil }
        }
        let axes = self.snapshot.topology.levels.indices.reversed().map(TopologyAxis.level)
        let widest = axes.first { axis in Set(nodes.map { $0.domain(on: axis) }).count == 1 }
        // If widening the gang's own constraint is not enough, the constraints of its subgroups are the cause.
        let required = self.state.groups.groups[top].topology.filter(\.isRequired).map(\.axis)
        if let widest, required.contains(widest) { return nil }
        return self.opening(placed, by: .widenTopology(to: widest))
    }

    // MARK: Capacity freed by other pods

    private func rule(forGroup top: Int) -> EvictionRule {
        EvictionRule(forGang: self.pending(top), in: self.snapshot.pods, self.rules)
    }

    private mutating func groupPreemption(_ top: Int, under rule: EvictionRule, on nodes: [Int]) -> Fix? {
        rule.cheapestFix(in: self.snapshot) { rule in
            guard let needed = self.release(on: nodes, lettingIn: top, where: rule.mayEvict) else { return nil }
            return rule.fix(evicting: self.keys(needed), from: self.nodes(of: needed))
        }
    }

    /// A fix that moves other pods to other nodes so that the gang fits.
    mutating func groupMove(_ top: Int, among mayGo: (PodState) -> Bool) -> Fix? {
        self.groupMove(top, under: self.rule(forGroup: top), from: self.nearNodes(forGroup: top), among: mayGo)
    }

    private mutating func groupMove(
        _ top: Int, under rule: EvictionRule, from nodes: [Int], among mayGo: (PodState) -> Bool = { _ in true }
    ) -> Fix? {
        let ledger = self.ledger
        return rule.cheapestFix(in: self.snapshot) { rule in
            self.groupMove(top, from: nodes) { rule.mayMove($0, ledger) && mayGo($0) }
        }
    }

    private mutating func groupMove(_ top: Int, from nodes: [Int], where mayMove: (PodState) -> Bool) -> Fix? {
        guard let needed = self.release(on: nodes, lettingIn: top, limit: 2 * Self.moveLimit, where: mayMove) else {
            return nil
        }
        let fix = self.moveBeside(top, needed)
        return fix.flatMap { fix in self.holdsAfterMoving(fix) { $0.places(top) != nil } ? fix : nil }
    }

    private mutating func moveBeside(_ top: Int, _ needed: [Int]) -> Fix? {
        let start = self.state.checkpoint
        defer { self.state.rollback(to: start) }
        for pod in needed { self.state.release(pod) }
        guard self.places(top) != nil else { return nil }
        return self.moves(needed)
    }

    /// Selects a minimal set of eligible pods on the first of these nodes that must leave for the gang to fit.
    private mutating func release(
        on nodes: [Int], lettingIn top: Int, limit: Int = .max, where isEligible: (PodState) -> Bool
    ) -> [Int]? {
        var candidates: [Int] = []
        for node in nodes {
            let snapshot = self.snapshot
            let onNode = self.victims(on: node) { isEligible(snapshot.pods[$0]) }
            if candidates.count + onNode.count > Self.victimLimit { break }
            candidates += onNode
        }
        return candidates.isEmpty ? nil : self.smallestRelease(candidates, lettingIn: top, limit: limit)
    }

    /// Nodes that would fit the first pending member if other pods were evicted, fewest used devices first.
    private mutating func nearNodes(forGroup top: Int) -> [Int] {
        guard let member = self.firstPending(top) else { return [] }
        let nodes = self.rejections(member).nodes { !$0.isEmpty && $0.allSatisfy(\.isResolvableByPreemption) }
        let found = nodes.map { node in
            let (idle, all) = self.state.deviceCounts(on: node)
            return (node: node, used: all - idle)
        }
        return found.sorted { ($0.used, $0.node) < ($1.used, $1.node) }.prefix(Self.nodeLimit).map(\.node)
    }

    private func nodes(of pods: [Int]) -> [NodeName] {
        Set(pods.compactMap { self.snapshot.pods[$0].node }).sorted()
    }

    // MARK: More nodes, fewer members

    /// A fix that adds enough empty nodes for the members that do not fit in the best domain. The new nodes are copies
    /// of the existing node on which the most members would fit.
    private mutating func moreNodes(_ top: Int, _ evidence: Evidence) -> Fix? {
        let members = self.neededMembers(top)
        let areAlike = self.state.areInterchangeable(members)
        let best = evidence.domains.first
        var largest: (node: Int, count: Int)?
        // The new nodes must join the domain that is closest to a fit, so nodes of that domain are preferred as the
        // node to copy.
        let inBestDomain = best.flatMap { self.state.nodes(in: $0.domain) }
        var wanted = self.requests(of: members.prefix(1))
        let ofBestDomain = self.snapshot.nodes.indices.filter { inBestDomain?.contains($0) ?? false }
        let order = ofBestDomain + self.snapshot.nodes.indices
        var next = 0
        while let position = self.state.firstPosition(in: order, from: next, offering: wanted) {
            next = position + 1
            let node = order[position]
            if let largest, self.haveEqualCapacity(node, largest.node) { continue }
            let count = self.fitsEmpty(members, on: node)
            guard count > largest?.count ?? 0 else { continue }
            largest = (node, count)
            if count == members.count { break }
            wanted = self.requests(of: members.prefix(count + 1))
        }
        guard let largest else { return nil }
        // A TPU slice cannot grow, so all members need new hosts.
        let nodes =
            self.snapshot.nodes[largest.node].slice != nil
            ? nil : best.map { _ in inBestDomain ?? self.state.everyNode }
        var left = (nodes.map { self.withoutRoom(members, areAlike: areAlike, in: $0) } ?? members)[...]
        var count = 0
        while !left.isEmpty {
            let taken = self.fitsEmpty(left, on: largest.node)
            guard taken > 0 else { return nil }
            // If members are equal, every further node fits the same number of them.
            let nodes = areAlike ? (left.count + taken - 1) / taken : 1
            left = left.dropFirst(nodes * taken)
            count += nodes
        }
        return self.tryNewNodes(max(1, count), like: largest.node, for: members[0])
    }

    private func haveEqualCapacity(_ node: Int, _ other: Int) -> Bool {
        let nodes = self.snapshot.nodes
        return nodes[node].allocatable == nodes[other].allocatable
            && nodes[node].devicePools == nodes[other].devicePools
            && nodes[node].claimableDevices == nodes[other].claimableDevices
    }

    private func requests(of members: ArraySlice<Int>) -> ResourceAmounts {
        var sum = ResourceAmounts()
        for member in members { sum.add(self.snapshot.pods[member].requests) }
        return sum
    }

    /// Plans the pod's gang on the cluster with the new nodes added. If `count` nodes are not enough, tries up to two
    /// more.
    mutating func tryNewNodes(_ count: Int, like pattern: Int, for pod: Int) -> Fix? {
        guard count <= Self.newNodeLimit else {
            return .addNodes(count: count, like: self.snapshot.nodes[pattern].name)
        }
        for tried in count...count + 2 {
            var trial = self.trial(for: pod, adding: tried, like: pattern)
            if !trial.place().isEmpty { return .addNodes(count: tried, like: self.snapshot.nodes[pattern].name) }
        }
        return nil
    }

    /// Pending members, largest first. For a gang without subgroups only as many as its minimum still needs.
    private func neededMembers(_ top: Int) -> [Int] {
        let (groups, pods) = (self.state.groups, self.snapshot.pods)
        let members = self.pending(top).map { (pod: $0, devices: pods[$0].deviceCount) }
            .sorted { ($1.devices, pods[$0.pod].key) < ($0.devices, pods[$1.pod].key) }.map(\.pod)
        guard groups.childrenByGroup[top].isEmpty else { return members }
        let running = groups.pods(below: top).count { self.state.node(of: $0) != nil }
        return Array(members.prefix(max(1, groups.groups[top].minMember - running)))
    }

    /// The members that fit on none of these nodes when they are placed one by one.
    private mutating func withoutRoom(_ members: [Int], areAlike: Bool, in nodes: NodeBitset) -> [Int] {
        if areAlike { return Array(members.dropFirst(self.state.fittingCount(ofAlike: members, in: nodes))) }
        let start = self.state.checkpoint
        defer { self.state.rollback(to: start) }
        // Free capacity only shrinks in this loop. If one pod does not fit, an identical pod does not fit either.
        var failed = FailedShapes()
        return members.filter { member in
            if failed.cover(member, in: &self.state) { return true }
            guard let candidate = self.state.bestNode(for: member, in: nodes) else {
                failed.insert(member, in: &self.state)
                return true
            }
            self.state.assume(member, candidate)
            return false
        }
    }

    /// The largest `minMember` with which a gang without subgroups could start. Nil if the smaller gang could do no
    /// work: its size is fixed, or it would lack its first member, to which the others connect.
    mutating func fewerMembers(_ top: Int) -> Fix? {
        let groups = self.state.groups
        guard groups.childrenByGroup[top].isEmpty, !groups.groups[top].hasFixedSize else { return nil }
        // Such a gang has run at its size, and Berth gets it the capacity again.
        for pod in groups.pods(below: top).lazy.map({ [snapshot = self.state.snapshot] in snapshot.pods[$0] }) {
            if pod.queueStanding == .resumes { return nil }
            if case .restOfGang? = pod.wait { return nil }
        }
        var query = GangQuery()
        query.minMember = 1
        let start = self.state.checkpoint
        defer { self.state.rollback(to: start) }
        let running = self.state.groups.pods(below: top).count { self.state.node(of: $0) != nil }
        guard let placed = self.places(top, query), let first = groups.membersByGroup[top].first else { return nil }
        // Of equal members, any can be the one that gets a node.
        guard self.state.node(of: first) != nil || self.state.areInterchangeable([first, placed[0]]) else { return nil }
        return .lowerMinMember(to: running + placed.count)
    }
}
