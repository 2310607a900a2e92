import SchedulingCycle
package import SchedulingModel

/// A topology spread, a pod anti-affinity or a preferred pod affinity. Purchases and moves follow these rules beyond what
/// kube-scheduler enforces, because it knows only the nodes that exist.
struct NeighbourRule: Hashable {
    enum Kind: Hashable {
        case spread(maxSkew: Int)
        case apart
        case near
    }

    let kind: Kind
    let term: PodAffinityTerm
    /// From 1 to 100. Nil if the rule is required.
    let weight: Int?

    var isAboutHosts: Bool { self.term.topologyKey == "kubernetes.io/hostname" }

    static func all(of pod: PodState) -> [NeighbourRule] {
        guard pod.looksAtOtherPods, case let constraints = pod.constraints else { return [] }
        var rules = constraints.topologySpread.map { spread in
            let term = PodAffinityTerm(
                selector: spread.selector, namespaces: [pod.key.namespace], topologyKey: spread.topologyKey)
            return NeighbourRule(
                kind: .spread(maxSkew: max(1, spread.maxSkew)), term: term, weight: spread.isRequired ? nil : 100)
        }
        rules += constraints.requiredPodAntiAffinity.map { NeighbourRule(kind: .apart, term: $0, weight: nil) }
        rules += constraints.preferredPodAntiAffinity.map {
            NeighbourRule(kind: .apart, term: $0.term, weight: $0.weight)
        }
        return rules
            + constraints.preferredPodAffinity.map { NeighbourRule(kind: .near, term: $0.term, weight: $0.weight) }
    }

    func counts(_ pod: PodState) -> Bool {
        !pod.isTerminating && self.term.matches(namespace: pod.key.namespace, labels: pod.labels)
    }

    func domain(of node: NodeState) -> String? { node.labels[self.term.topologyKey] }

    /// The number of counted pods in each domain that has any.
    ///
    /// - Parameter candidates: Positions of pods, which include all that the rule counts. Nil for all.
    func countsByDomain(in snapshot: ClusterSnapshot, among candidates: Set<Int>? = nil) -> [String: Int] {
        (candidates?.map { snapshot.pods[$0] } ?? snapshot.pods).reduce(into: [:]) { counts, pod in
            guard self.counts(pod), let node = pod.node.flatMap(snapshot.nodeIndex),
                let domain = self.domain(of: snapshot.nodes[node])
            else { return }
            counts[domain, default: 0] += 1
        }
    }

    /// How far a pod breaks the rule; 0 if it does not.
    ///
    /// - Parameters:
    ///   - count: The other counted pods in its domain.
    ///   - least: The lowest count of any domain.
    func breach(beside count: Int, least: Int) -> Int {
        switch self.kind {
        case .spread(let maxSkew): max(0, count + 1 - least - maxSkew)
        case .apart: count
        case .near: count > 0 ? 0 : 1
        }
    }
}

extension PodState {
    /// Whether the pod says where it would rather run.
    package var statesPlacement: Bool {
        self.looksAtOtherPods || self.boxedConstraints?.value.preferredNodeAffinity.isEmpty == false
    }
}

extension ClusterSnapshot {
    /// The node of each of these services whose several replicas with devices all run on one. A gang is one replica.
    ///
    /// - Parameter targets: Where some of the pods are to be instead.
    func loneNodes(
        of services: Set<ServiceKey>, moving targets: [PodKey: NodeState] = [:]
    ) -> [ServiceKey: NodeState] {
        guard !services.isEmpty else { return [:] }
        var nodes: [ServiceKey: [NodeState]] = [:]
        var replicas: [ServiceKey: Set<String>] = [:]
        let hierarchy: GroupHierarchy = GroupHierarchy(self.groups)
        for pod in self.pods where pod.usesDevices && !pod.isTerminating {
            guard let service = pod.replica?.service, services.contains(service),
                let node = targets[pod.key] ?? pod.node.flatMap(self.nodeIndex).map({ self.nodes[$0] })
            else { continue }
            nodes[service, default: []].append(node)
            replicas[service, default: []].insert(hierarchy.gang(of: pod)?.name ?? pod.key.name)
        }
        return nodes.filter { replicas[$0.key, default: []].count > 1 }.compactMapValues { all in
            all.allSatisfy { $0.name == all[0].name } ? all[0] : nil
        }
    }

    /// Whether running pods lose none of their preferences and spreads by these moves, and no service ends up on one spot node.
    ///
    /// - Parameter trial: Has the nodes to which they move.
    func keepsPreferences(after assignments: [Assignment], in trial: Trial) -> Bool {
        let moves = assignments.compactMap { assignment -> (pod: PodState, from: NodeState, to: NodeState)? in
            guard let pod = self.podIndex(of: assignment.pod).map({ self.pods[$0] }),
                let from = pod.node.flatMap(self.nodeIndex), let to = trial[assignment.node]
            else { return nil }
            return (pod, self.nodes[from], to)
        }
        let targets: [PodKey: NodeState] = Dictionary(moves.map { ($0.pod.key, $0.to) }) { $1 }
        let gathered: Set<ServiceKey> = ServiceMarkets.services(of: moves.filter(\.to.isSpot).map(\.pod))
        for (service, node) in self.loneNodes(of: gathered, moving: targets) where node.isSpot {
            guard self.loneNodes(of: [service])[service]?.isSpot == true else { return false }
        }
        var owners: [NeighbourRule: [Int]] = [:]
        for (index, (pod, from, to)) in moves.enumerated() where pod.statesPlacement {
            if pod.constraints.affinityWeight(of: to) < pod.constraints.affinityWeight(of: from) { return false }
            for rule in NeighbourRule.all(of: pod) { owners[rule, default: []].append(index) }
        }
        return owners.allSatisfy { rule, owners in
            let before = rule.countsByDomain(in: self)
            var after = before
            for move in moves where rule.counts(move.pod) {
                if let domain = rule.domain(of: move.from) { after[domain, default: 0] -= 1 }
                if let domain = rule.domain(of: move.to) { after[domain, default: 0] += 1 }
            }
            func breach(_ counts: [String: Int], on node: (Int) -> NodeState) -> Int {
                let least = after.keys.map { counts[$0] ?? 0 }.min() ?? 0
                return owners.reduce(0) { sum, owner in
                    let count = rule.domain(of: node(owner)).flatMap { counts[$0] } ?? 0
                    return sum
                        + rule.breach(beside: max(0, count - (rule.counts(moves[owner].pod) ? 1 : 0)), least: least)
                }
            }
            return breach(after) { moves[$0].to } <= breach(before) { moves[$0].from }
        }
    }
}
