import SchedulingModel

/// Finds the pods and nodes that a pod's rules relate it to, wherever it runs.
struct Neighbours: Sendable {
    /// Something that pods on different nodes compete for, or use together.
    private enum Shared: Hashable {
        case volumeClaim(String)
        case freeVolumes
        case deviceClaim(String)
    }

    /// The pods that have each term of required anti-affinity.
    private var holders: [PodAffinityTerm: Set<PodKey>] = [:]
    private var heldTerms = SelectorIndex<PodAffinityTerm>()
    private var users: [Shared: Set<PodKey>] = [:]
    private var podsByLabel = PodsByLabel<PodKey>()
    private var nodesByHeldClaim: [String: Set<NodeName>] = [:]
    /// By key and value. Only the keys that a spread constraint has asked for are indexed.
    private var nodesByLabel: [String: [String: Set<NodeName>]] = [:]

    // MARK: Changes

    /// `old` is nil for a new pod, `new` for a removed one.
    mutating func replace(_ key: PodKey, _ old: PodState?, by new: PodState?) {
        self.podsByLabel.replace(key, old, by: new)
        if let constraints = old?.boxedConstraints?.value {
            for thing in Self.shared(constraints) { self.users.move(key, from: thing, to: nil) }
            for term in constraints.requiredPodAntiAffinity {
                self.holders.move(key, from: term, to: nil)
                if self.holders[term] == nil { self.heldTerms.remove(term, term.selector) }
            }
        }
        if let constraints = new?.boxedConstraints?.value {
            for thing in Self.shared(constraints) { self.users.move(key, from: nil, to: thing) }
            for term in constraints.requiredPodAntiAffinity {
                if self.holders[term] == nil { self.heldTerms.add(term, term.selector) }
                self.holders.move(key, from: nil, to: term)
            }
        }
    }

    mutating func replace(_ name: NodeName, _ old: NodeState?, by new: NodeState?) {
        for claim in old?.heldClaims ?? [] { self.nodesByHeldClaim.move(name, from: claim.name, to: nil) }
        for claim in new?.heldClaims ?? [] { self.nodesByHeldClaim.move(name, from: nil, to: claim.name) }
        for key in Array(self.nodesByLabel.keys) {
            self.nodesByLabel[key]?.move(name, from: old?.labels[key], to: new?.labels[key])
        }
    }

    private static func shared(_ constraints: SchedulingConstraints) -> [Shared] {
        let volumes = constraints.volumeUses.filter(\.isDecidedClusterWide).map { use -> Shared in
            if case .onePod(let claim) = use { .volumeClaim(claim) } else { .freeVolumes }
        }
        return volumes + constraints.deviceClaims.compactMap(\.sharedName).map(Shared.deviceClaim)
    }

    // MARK: Questions

    /// The pods that the required rules of these pods select, those whose anti-affinity selects one of them, and those
    /// with which they share a claim or compete for volumes.
    ///
    /// - Parameter unbound: Together with the snapshot's pods, these are all pods.
    mutating func pods(
        relatedTo pods: [PodState], in snapshot: ClusterSnapshot, unbound: [PodKey: PodState]
    ) -> [PodKey] {
        guard !self.holders.isEmpty || pods.contains(where: { $0.boxedConstraints != nil }) else { return [] }
        let repelling = Set(pods.flatMap { self.heldTerms.candidates(for: $0.labels).filter($0.matches) })
        let shared = Set(pods.compactMap(\.boxedConstraints?.value).flatMap(Self.shared))
        var related = repelling.flatMap { self.holders[$0] ?? [] } + shared.flatMap { self.users[$0] ?? [] }
        for term in Set(pods.flatMap(\.requiredTerms)) {
            let keys = self.podsByLabel.candidates(for: term) { (snapshot.pods + unbound.values).map { ($0.key, $0) } }
            let candidates = keys?.compactMap(snapshot.podIndex).map { snapshot.pods[$0] } ?? snapshot.pods
            related += candidates.filter { $0.matches(term) }.map(\.key)
        }
        return related
    }

    /// The nodes that hold shared claims of these pods, and one node of each domain over which they must spread.
    ///
    /// - Parameter usedNodeCount: At most this many domains have pods that a constraint counts. One more domain shows
    ///   that the emptiest has none, so further ones are left out.
    mutating func nodes(relatedTo pods: [PodState], usedNodeCount: Int, in snapshot: ClusterSnapshot) -> [NodeName] {
        var related: [NodeName] = []
        for rules in Set(pods.compactMap(\.boxedConstraints?.value)) {
            related += rules.deviceClaims.compactMap(\.sharedName).flatMap { self.nodesByHeldClaim[$0] ?? [] }
            for spread in rules.topologySpread where spread.isRequired {
                let limit = related.count + max(usedNodeCount + 1, min(spread.minDomains ?? 1, snapshot.nodes.count))
                for names in self.domains(spread.topologyKey, in: snapshot).values {
                    let counted = names.first {
                        snapshot.nodeIndex(of: $0).map { rules.counts(snapshot.nodes[$0], for: spread) } ?? false
                    }
                    if let counted { related.append(counted) }
                    if related.count == limit { break }
                }
            }
        }
        return related
    }

    private mutating func domains(_ key: String, in snapshot: ClusterSnapshot) -> [String: Set<NodeName>] {
        let domains =
            self.nodesByLabel[key]
            ?? snapshot.nodes.reduce(into: [:]) { $0.move($1.name, from: nil, to: $1.labels[key]) }
        self.nodesByLabel[key] = domains
        return domains
    }
}

extension PodState {
    func matches(_ term: PodAffinityTerm) -> Bool {
        term.matches(namespace: self.key.namespace, labels: self.labels)
    }

    /// The terms that select other pods for required affinity, anti-affinity and topology spread.
    fileprivate var requiredTerms: [PodAffinityTerm] {
        guard let rules = self.boxedConstraints?.value else { return [] }
        let spread = rules.topologySpread.filter(\.isRequired).map {
            PodAffinityTerm(selector: $0.selector, namespaces: [self.key.namespace], topologyKey: $0.topologyKey)
        }
        return rules.requiredPodAffinity + rules.requiredPodAntiAffinity + spread
    }
}

extension SchedulingConstraints {
    /// Whether this spread constraint counts the node. The solver's own rule is not used, because the verifier checks it.
    fileprivate func counts(_ node: NodeState, for spread: TopologySpreadConstraint) -> Bool {
        self.topologySpread.allSatisfy { !$0.isRequired || node.labels[$0.topologyKey] != nil }
            && (!spread.honorsNodeAffinity || self.selectsBySpec(node))
            && (!spread.honorsNodeTaints || self.toleratesTaints(of: node))
    }
}
