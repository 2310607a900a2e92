import SchedulingModel

/// Counts the pods in each domain of a node label, for pod affinity, anti-affinity and topology spread.
///
/// The counters of held terms, which are the pods' own required anti-affinity, come first and are kept through updates.
/// The others are made when a pod class first needs them. All follow every pod that gets or loses a node.
/// `PodCounters+Rejections` reads them.
struct PodCounters: Sendable {
    private(set) var counters: [PodCounter] = []
    private(set) var labelDomains: [LabelDomains] = []
    /// Finds the counters of other pods' required anti-affinity terms that may match a pod.
    private(set) var heldTerms = SelectorIndex<Int>()
    /// See `SolverState.moment`.
    var moment: Moment = .now
    /// The pods that do not run `now`.
    private var momentByPod: [Int: Moment] = [:]

    /// For each label key, how often the counters' terms select pods by it.
    private var selectionCounts: [String: Int] = [:]
    private var numberBySubject: [Key: Int] = [:]
    private var domainsByLabel: [String: Int] = [:]
    /// Finds the counters that may count a pod, by the terms that they match.
    private var countedTerms = SelectorIndex<Int>()
    /// The counter of pods that have each anti-affinity term.
    private var holdingCounters: [PodAffinityTerm: Int] = [:]
    private var holders: [PodAffinityTerm: Set<Int>] = [:]
    private var podsByLabel = PodsByLabel<Int>()
    private var countersByPod: [Int: [Int]] = [:]

    private struct Key: Hashable {
        let subject: PodCounter.Subject
        let topologyKey: String
    }

    var isEmpty: Bool { self.counters.isEmpty }
    /// Whether any pod has required anti-affinity.
    var hasHeldTerms: Bool { !self.holdingCounters.isEmpty }

    /// For each held term, its holders in all domains, and then in the domain of each node.
    var heldCounts: [PodAffinityTerm: [Int?]] {
        self.holdingCounters.mapValues { counter in
            let nodes = self.labelDomains[self.counters[counter].labelRow].domainByNode.indices
            return [self.counters[counter].total] + nodes.map { self.count(counter, around: $0) }
        }
    }

    /// Whether a counter's term selects pods by this label.
    func selects(by key: String) -> Bool { self.selectionCounts[key, default: 0] > 0 }

    /// - Complexity: Linear in the pods at the first call for a key.
    mutating func pods(labelled key: String, _ value: String, in snapshot: ClusterSnapshot) -> Set<Int> {
        let term = PodAffinityTerm(
            selector: LabelSelector([LabelRequirement(key: key, .isIn([value]))]), namespaces: nil, topologyKey: "")
        return self.podsByLabel.candidates(for: term) { Array(zip(0..., snapshot.pods)) } ?? []
    }

    // MARK: Counting

    /// Adds a pod to the counters when it gets a node (`delta` 1), or removes it when it loses the node (`delta` -1).
    mutating func count(_ pod: Int, on node: Int, _ delta: Int32, in snapshot: ClusterSnapshot) {
        for index in self.affected(by: pod, in: snapshot) {
            // Anti-affinity holds against all pods, whenever they run.
            let isTimed: Bool = !self.momentByPod.isEmpty && index >= self.holdingCounters.count
            self.add(delta, to: index, on: node, at: isTimed ? self.momentByPod[pod] ?? .now : .now)
        }
    }

    /// See `SolverState.setMoment`.
    mutating func setMoment(of pod: Int, on node: Int?, to moment: Moment, in snapshot: ClusterSnapshot) {
        let counted: Int? = self.isEmpty ? nil : node
        if let counted { self.count(pod, on: counted, -1, in: snapshot) }
        self.momentByPod[pod] = moment == .now ? nil : moment
        if let counted { self.count(pod, on: counted, 1, in: snapshot) }
    }

    /// - Parameter node: -1 for a pod without a node, which does not count.
    private mutating func add(_ delta: Int32, to counter: Int, on node: Int, at moment: Moment = .now) {
        guard node >= 0 else { return }
        let domain = self.labelDomains[self.counters[counter].labelRow].domainByNode[node]
        self.counters[counter].add(delta, node: node, domain: domain, at: moment)
    }

    /// The counters that change when this pod gets or loses a node.
    private mutating func affected(by pod: Int, in snapshot: ClusterSnapshot) -> [Int] {
        if let known = self.countersByPod[pod] { return known }
        let state = snapshot.pods[pod]
        var affected = self.countedTerms.candidates(for: state.labels).filter { self.counters[$0].counts(state) }
        if state.keepsOthersAway { affected += self.holdingCounters(of: state) }
        self.countersByPod[pod] = affected
        return affected
    }

    /// Updates the caches after a pod has replaced another one in the snapshot. Neither pod has a node.
    mutating func replace(_ pod: Int, _ old: PodState, by new: PodState) {
        self.countersByPod[pod] = nil
        self.podsByLabel.replace(pod, old, by: new)
    }

    // MARK: Updates

    /// Removes all counters but those of held terms. The other updates need that.
    mutating func removeCountersOfClasses() {
        self.momentByPod.removeAll()
        guard !self.counters.isEmpty || !self.countersByPod.isEmpty else { return }
        while self.counters.count > self.holdingCounters.count {
            self.countSelections(of: self.counters.removeLast().subject, -1)
        }
        (self.numberBySubject, self.countedTerms, self.countersByPod) = ([:], SelectorIndex<Int>(), [:])
    }

    /// Records a pod of the snapshot. Each of its required anti-affinity terms excludes matching pods from its domain.
    mutating func add(_ pod: Int, _ nodeByPod: [Int32], in snapshot: ClusterSnapshot) {
        self.podsByLabel.replace(pod, nil, by: snapshot.pods[pod])
        guard snapshot.pods[pod].keepsOthersAway else { return }
        for term in snapshot.pods[pod].constraints.requiredPodAntiAffinity
        where self.holders[term, default: []].insert(pod).inserted {
            if let index = self.holdingCounters[term] {
                self.add(1, to: index, on: Int(nodeByPod[pod]))
            } else {
                self.addHoldingCounter(of: term, nodeByPod, in: snapshot)
            }
        }
    }

    /// Undoes `add`.
    mutating func remove(_ pod: Int, _ nodeByPod: [Int32], in snapshot: ClusterSnapshot) {
        self.podsByLabel.replace(pod, snapshot.pods[pod], by: nil)
        guard snapshot.pods[pod].keepsOthersAway else { return }
        for term in snapshot.pods[pod].constraints.requiredPodAntiAffinity {
            guard self.holders[term]?.remove(pod) != nil, let index = self.holdingCounters[term] else { continue }
            self.add(-1, to: index, on: Int(nodeByPod[pod]))
            if self.holders[term]?.isEmpty == true { self.removeHoldingCounter(index, of: term) }
        }
    }

    /// Counts the held terms of recorded pods that get their node (`delta` 1), or lose it (`delta` -1).
    mutating func countHeldTerms(of pods: [Int], on node: Int, _ delta: Int32, in snapshot: ClusterSnapshot) {
        for pod in pods where snapshot.pods[pod].keepsOthersAway {
            for counter in self.holdingCounters(of: snapshot.pods[pod]) { self.add(delta, to: counter, on: node) }
        }
    }

    private func holdingCounters(of pod: PodState) -> Set<Int> {
        Set(pod.constraints.requiredPodAntiAffinity.compactMap { self.holdingCounters[$0] })
    }

    /// Moves a node of the snapshot, with these pods, to the domains of its new labels.
    mutating func update(_ index: Int, to node: NodeState, pods: [Int], in snapshot: ClusterSnapshot) {
        let old = snapshot.nodes[index].labels
        guard self.labelDomains.contains(where: { old[$0.key] != node.labels[$0.key] }) else { return }
        self.countHeldTerms(of: pods, on: index, -1, in: snapshot)
        for row in self.labelDomains.indices { self.labelDomains[row].update(index, to: node) }
        self.countHeldTerms(of: pods, on: index, 1, in: snapshot)
    }

    /// - Precondition: Only held terms have counters, and no pod is counted on a removed node.
    mutating func apply(_ shift: IndexShift, _ nodes: [NodeState]) {
        for row in self.labelDomains.indices { self.labelDomains[row].apply(shift, nodes) }
    }

    private mutating func addHoldingCounter(
        of term: PodAffinityTerm, _ nodeByPod: [Int32], in snapshot: ClusterSnapshot
    ) {
        let index = self.counter(
            .holding(term), topologyKey: term.topologyKey, eligible: nil, among: self.holders[term] ?? [], nodeByPod,
            in: snapshot)
        self.holdingCounters[term] = index
        self.heldTerms.add(index, term.selector)
    }

    /// The last counter takes the number of the removed one.
    private mutating func removeHoldingCounter(_ index: Int, of term: PodAffinityTerm) {
        (self.holders[term], self.holdingCounters[term]) = (nil, nil)
        self.heldTerms.remove(index, term.selector)
        self.countSelections(of: .holding(term), -1)
        let last = self.counters.removeLast()
        guard index < self.counters.count, case .holding(let moved) = last.subject else { return }
        self.heldTerms.remove(self.counters.count, moved.selector)
        self.heldTerms.add(index, moved.selector)
        (self.counters[index], self.holdingCounters[moved]) = (last, index)
    }

    // MARK: Counters

    /// The counter of pods that match all terms. A new counter includes the pods that currently have nodes.
    mutating func counter(
        matching terms: [PodAffinityTerm], topologyKey: String, _ nodeByPod: [Int32], in snapshot: ClusterSnapshot
    ) -> Int {
        self.counter(.matching(terms), topologyKey: topologyKey, eligible: nil, nodeByPod, in: snapshot)
    }

    /// The counter of a topology spread constraint for pods with this key.
    mutating func spreadCounter(
        _ constraint: TopologySpreadConstraint, of key: PodDemand, _ nodeByPod: [Int32], in snapshot: ClusterSnapshot,
        _ sets: inout NodeSets
    ) -> Int {
        let keys = key.constraints.topologySpread.filter { $0.isRequired == constraint.isRequired }.map(\.topologyKey)
        let domains = keys.map { self.labelDomains[self.labelRow($0, snapshot)].domainByNode }
        let nodes = snapshot.nodes
        let constraints: SchedulingConstraints = key.constraints
        let selected: NodeBitset = sets.selected(
            by: constraint.honorsNodeAffinity ? constraints.selectionBySpec : SchedulingConstraints(), nodes)
        let eligible = NodeBitset(capacity: nodes.count) { node in
            selected.contains(node) && domains.allSatisfy { $0[node] >= 0 }
                && (!constraint.honorsNodeTaints || constraints.toleratesTaints(of: nodes[node]))
        }
        let term = PodAffinityTerm(
            selector: constraint.selector, namespaces: [key.namespace], topologyKey: constraint.topologyKey)
        let identity = PodCounter.ShapeConstraintsKey(constraints: key.constraints, constraint: constraint)
        return self.counter(
            .spreading(term: term, shapeConstraints: identity), topologyKey: constraint.topologyKey,
            eligible: eligible, nodeByPod, in: snapshot)
    }

    /// - Parameter pods: A set that contains all pods that the subject counts. Nil if unknown.
    private mutating func counter(
        _ subject: PodCounter.Subject, topologyKey: String, eligible: NodeBitset?, among pods: Set<Int>? = nil,
        _ nodeByPod: [Int32], in snapshot: ClusterSnapshot
    ) -> Int {
        let key = Key(subject: subject, topologyKey: topologyKey)
        if let known = self.numberBySubject[key] { return known }
        let row = self.labelRow(topologyKey, snapshot)
        let domains = self.labelDomains[row]
        var isEligible = [Bool](repeating: false, count: eligible == nil ? 0 : domains.domainCount)
        eligible?.forEach { node in
            if domains.domainByNode[node] >= 0 { isEligible[Int(domains.domainByNode[node])] = true }
        }
        var counter = PodCounter(
            subject: subject, labelRow: row, eligibleNodes: eligible,
            eligibleDomains: isEligible.indices.filter { isEligible[$0] },
            countByDomain: Array(repeating: 0, count: domains.domainCount))
        let index = self.counters.count
        let candidates =
            pods
            ?? subject.countedTerm.flatMap { self.podsByLabel.candidates(for: $0) { Array(zip(0..., snapshot.pods)) } }
        for pod in candidates.map(Array.init) ?? Array(nodeByPod.indices) {
            let node = nodeByPod[pod]
            guard node >= 0, counter.counts(snapshot.pods[pod]) else { continue }
            let moment: Moment = pods == nil ? self.momentByPod[pod] ?? .now : .now
            counter.add(1, node: Int(node), domain: domains.domainByNode[Int(node)], at: moment)
        }
        if let term = subject.countedTerm { self.countedTerms.add(index, term.selector) }
        self.countSelections(of: subject, 1)
        self.counters.append(counter)
        if subject.countedTerm != nil { self.numberBySubject[key] = index }
        self.countersByPod.removeAll(keepingCapacity: true)
        return index
    }

    private mutating func countSelections(of subject: PodCounter.Subject, _ delta: Int) {
        for requirement in subject.terms.flatMap({ $0.selector?.requirements ?? [] }) {
            self.selectionCounts[requirement.key, default: 0] += delta
        }
    }

    private mutating func labelRow(_ key: String, _ snapshot: ClusterSnapshot) -> Int {
        if let known = self.domainsByLabel[key] { return known }
        self.labelDomains.append(LabelDomains(key: key, nodes: snapshot.nodes))
        self.domainsByLabel[key] = self.labelDomains.count - 1
        return self.labelDomains.count - 1
    }
}
