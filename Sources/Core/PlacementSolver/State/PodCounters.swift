import SchedulingModel

/// Counts the pods in each domain of a node label, for pod affinity, anti-affinity and topology spread.
///
/// Counters are made when a pod class first needs them, and then follow every pod that gets or loses a node.
/// `PodCounters+Rejections` reads them.
struct PodCounters: Sendable {
    private(set) var counters: [PodCounter] = []
    private(set) var labelDomains: [LabelDomains] = []
    /// Finds the counters of other pods' required anti-affinity terms that may match a pod.
    private(set) var heldTerms = TermIndex()
    /// The label keys that the counters' terms select pods by.
    private(set) var selectedKeys: Set<String> = []

    private var numberBySubject: [Key: Int] = [:]
    private var domainsByLabel: [String: Int] = [:]
    /// Finds the counters that may count a pod, by the terms that they match.
    private var countedTerms = TermIndex()
    /// The counter of pods that have each anti-affinity term.
    private var holdingCounters: [PodAffinityTerm: Int] = [:]
    private var podsByLabel = PodsByLabel()
    private var countersByPod: [Int: [Int]] = [:]

    private struct Key: Hashable {
        let subject: PodCounter.Subject
        let topologyKey: String
    }

    var isEmpty: Bool { self.counters.isEmpty }
    /// Whether any pod has required anti-affinity.
    var hasHeldTerms: Bool { !self.holdingCounters.isEmpty }

    // MARK: Counting

    /// Adds a pod to the counters when it gets a node (`delta` 1), or removes it when it loses the node (`delta` -1).
    mutating func count(_ pod: Int, on node: Int, _ delta: Int32, in snapshot: ClusterSnapshot) {
        for index in self.affected(by: pod, in: snapshot) {
            let domain = self.labelDomains[self.counters[index].labelRow].domainByNode[node]
            self.counters[index].add(delta, node: node, domain: domain)
        }
    }

    /// The counters that change when this pod gets or loses a node.
    private mutating func affected(by pod: Int, in snapshot: ClusterSnapshot) -> [Int] {
        if let known = self.countersByPod[pod] { return known }
        let state = snapshot.pods[pod]
        var affected = self.countedTerms.candidates(for: state.labels).filter { self.counters[$0].counts(state) }
        if state.keepsOthersAway {
            affected += Set(state.constraints.requiredPodAntiAffinity.compactMap { self.holdingCounters[$0] }).sorted()
        }
        self.countersByPod[pod] = affected
        return affected
    }

    /// Updates the caches after a pod has replaced another one in the snapshot. Neither pod has a node.
    mutating func replace(_ pod: Int, labels: [String: String]) {
        self.countersByPod[pod] = nil
        self.podsByLabel.add(pod, labels)
    }

    // MARK: Counters

    /// Keeps the domains of labels, which stay valid while no node changes.
    mutating func removeCounters() {
        var empty = PodCounters()
        (empty.labelDomains, empty.domainsByLabel) = (self.labelDomains, self.domainsByLabel)
        self = empty
    }

    /// The counter of pods that match all terms. A new counter includes the pods that currently have nodes.
    mutating func counter(
        matching terms: [PodAffinityTerm], topologyKey: String, _ nodeByPod: [Int32], in snapshot: ClusterSnapshot
    ) -> Int {
        self.counter(.matching(terms), topologyKey: topologyKey, eligible: nil, nodeByPod, in: snapshot)
    }

    /// The counter of a topology spread constraint for pods with this key.
    mutating func spreadCounter(
        _ constraint: TopologySpreadConstraint, of key: PodDemand, _ nodeByPod: [Int32], in snapshot: ClusterSnapshot
    ) -> Int {
        let keys = key.constraints.topologySpread.filter { $0.isRequired == constraint.isRequired }.map(\.topologyKey)
        let domains = keys.map { self.labelDomains[self.labelRow($0, snapshot)].domainByNode }
        let nodes = snapshot.nodes
        let selects = constraint.honorsNodeAffinity && !key.constraints.selectsEveryNode
        let eligible = NodeBitset(capacity: nodes.count) { node in
            domains.allSatisfy { $0[node] >= 0 } && (!selects || key.constraints.selects(nodes[node]))
                && (!constraint.honorsNodeTaints || key.constraints.untoleratedTaint(of: nodes[node]) == nil)
        }
        let term = PodAffinityTerm(
            selector: constraint.selector, namespaces: [key.namespace], topologyKey: constraint.topologyKey)
        let identity = PodCounter.ShapeConstraintsKey(constraints: key.constraints, constraint: constraint)
        return self.counter(
            .spreading(term: term, shapeConstraints: identity), topologyKey: constraint.topologyKey,
            eligible: eligible, nodeByPod, in: snapshot)
    }

    /// Collects the required anti-affinity terms of all pods. Each term excludes matching pods from the topology domain
    /// of the pod that declares the term.
    mutating func compileHeldTerms(_ nodeByPod: [Int32], in snapshot: ClusterSnapshot) {
        var terms: [PodAffinityTerm] = []
        var holders: [PodAffinityTerm: Set<Int32>] = [:]
        for pod in snapshot.pods.indices where snapshot.pods[pod].keepsOthersAway {
            for term in snapshot.pods[pod].constraints.requiredPodAntiAffinity {
                if holders[term] == nil { terms.append(term) }
                holders[term, default: []].insert(Int32(pod))
            }
        }
        for term in terms where self.holdingCounters[term] == nil {
            let index = self.counter(
                .holding(term), topologyKey: term.topologyKey, eligible: nil, among: holders[term] ?? [], nodeByPod,
                in: snapshot)
            self.holdingCounters[term] = index
            self.heldTerms.add(index, term)
        }
    }

    /// - Parameter pods: A set that contains all pods that the subject counts. Nil if unknown.
    private mutating func counter(
        _ subject: PodCounter.Subject, topologyKey: String, eligible: NodeBitset?, among pods: Set<Int32>? = nil,
        _ nodeByPod: [Int32], in snapshot: ClusterSnapshot
    ) -> Int {
        let key = Key(subject: subject, topologyKey: topologyKey)
        if let known = self.numberBySubject[key] { return known }
        let row = self.labelRow(topologyKey, snapshot)
        let domains = self.labelDomains[row]
        var isEligible = [Bool](repeating: false, count: domains.domainCount)
        eligible?.forEach { node in
            if domains.domainByNode[node] >= 0 { isEligible[Int(domains.domainByNode[node])] = true }
        }
        var counter = PodCounter(
            subject: subject, labelRow: row, eligibleNodes: eligible,
            eligibleDomains: isEligible.indices.filter { isEligible[$0] },
            countByDomain: Array(repeating: 0, count: domains.domainCount))
        let index = self.counters.count
        let candidates = pods ?? subject.countedTerm.flatMap { self.podsByLabel.candidates(for: $0, in: snapshot) }
        for pod in candidates.map(Array.init) ?? Array(0..<Int32(nodeByPod.count)) {
            let node = nodeByPod[Int(pod)]
            guard node >= 0, counter.counts(snapshot.pods[Int(pod)]) else { continue }
            counter.add(1, node: Int(node), domain: domains.domainByNode[Int(node)])
        }
        if let term = subject.countedTerm { self.countedTerms.add(index, term) }
        for term in subject.terms { self.selectedKeys.formUnion(term.selector?.requirements.map(\.key) ?? []) }
        self.counters.append(counter)
        self.numberBySubject[key] = index
        self.countersByPod.removeAll(keepingCapacity: true)
        return index
    }

    private mutating func labelRow(_ key: String, _ snapshot: ClusterSnapshot) -> Int {
        if let known = self.domainsByLabel[key] { return known }
        self.labelDomains.append(LabelDomains(key: key, nodes: snapshot.nodes))
        self.domainsByLabel[key] = self.labelDomains.count - 1
        return self.labelDomains.count - 1
    }
}
