import CapacityPlanner
import SchedulingModel

/// Chooses each service's anchor: the replica that stays off spot while the market reclaims machines. The zones of a
/// region often run out together, so only such a replica keeps a service up.
///
/// The choice follows from the cluster, and is not stored. Each revision has an anchor, so that a rollout ends with one.
struct Anchors {
    /// Where a replica is. The first one in this order is the anchor.
    enum Standing: Comparable {
        case offSpot
        case waiting
        /// It is off spot, on a node that is about to go.
        case moving
        case interrupted
        case onSpot
    }

    struct Candidate {
        let standing: Standing
        /// Sorted.
        let pods: [PodState]
    }

    private let view: ClusterView
    private let rule: SpotRule
    private let markets: [NodeOffering]
    private let replaced: Set<NodeName>

    /// Nil in a calm market, and if the pools do not offer both spot and on demand.
    init?(_ view: ClusterView) {
        self.markets = view.launches.market.reclaiming.compactMap { view.templates.offering($0.key, in: $0.pool) }
        guard !self.markets.isEmpty, case let rule = view.spotRule, rule.hasChoice else { return nil }
        (self.view, self.rule) = (view, rule)
        self.replaced = Set(view.launches.all.filter(view.awaitsMove).compactMap(\.claim.replaces))
    }

    /// For each revision that needs an anchor, the replicas with the best standing, oldest first.
    ///
    /// - Complexity: O(*n* log *n*) for *n* pods of the service.
    func candidates(of service: ServiceKey) -> [[Candidate]] {
        let staying = self.view.cluster.pods(of: service).filter { !self.view.isLeaving($0) }
        guard staying.contains(where: \.state.usesDevices) else { return [] }
        var pods = staying.map(\.state).sorted { ($0.creationSeconds, $0.key) < ($1.creationSeconds, $1.key) }
        for index in pods.indices where self.view.pods[pods[index].key]?.isPinnedByUs == true { pods[index].dropPin() }
        return Dictionary(grouping: pods) { $0.labels["pod-template-hash"] }.values.compactMap { revision in
            let replicas = self.view.replicas(among: revision).replicas.map(\.pods).filter {
                $0.contains(where: \.usesDevices)
            }
            guard let first = replicas.first, self.rule.needsAnchor(first, whileReclaiming: self.markets) else {
                return nil
            }
            let all = replicas.map { Candidate(standing: $0.map(self.standing).max() ?? .onSpot, pods: $0) }
            let best = all.map(\.standing).min()
            return all.filter { $0.standing == best }
        }
    }

    /// The pods of the anchors that are off spot, or will be once they have their next node.
    ///
    /// A ready replica is preferred. Anchors gather on few nodes, so that the others can return to spot: first on those that cost
    /// nothing, then on those that some service needs anyway, then on those with the most devices of candidates.
    var pods: Set<PodKey> {
        let all = self.view.cluster.services.flatMap(self.candidates).filter { $0[0].standing != .onSpot }
        var weights: [NodeName?: (needed: Int, possible: Int)] = [:]
        for candidates in all {
            let (nodes, devices) = (Set(candidates.map(\.pods[0].node)), candidates[0].pods[0].deviceCount)
            for node in nodes {
                weights[node, default: (0, 0)].possible += devices
                if nodes.count == 1 { weights[node]?.needed += devices }
            }
        }
        func rank(_ candidate: Candidate) -> (Int, Int, Int, Int, String) {
            let node = candidate.pods[0].node
            let (needed, possible) = weights[node] ?? (0, 0)
            let isPaid = node.flatMap { self.view.nodes[$0] }?.isBoughtOnDemand ?? true
            return (
                candidate.pods[0].replica?.isReady == true ? 0 : 1, isPaid ? 1 : 0, -needed, -possible,
                node?.rawValue ?? ""
            )
        }
        return Set(all.compactMap { $0.min { rank($0) < rank($1) } }.flatMap(\.pods).map(\.key))
    }

    private func standing(of pod: PodState) -> Standing {
        guard let name = self.view.pods[pod.key].flatMap(self.view.place) else {
            return pod.schedulingPhase == .pending ? .waiting : .onSpot
        }
        guard let node = self.view.nodes[name], !node.isDown else { return .interrupted }
        let hasNotice = self.view.isTaken(name)
        if node.isSpot || self.view.claim(of: node)?.offering.capacityType == .spot {
            return hasNotice ? .interrupted : .onSpot
        }
        return self.replaced.contains(name) || self.view.fate(of: name).isClosed
            ? .moving : .offSpot
    }
}

extension ClusterView {
    /// See `Anchors.pods`.
    var anchors: Set<PodKey> { Anchors(self)?.pods ?? [] }
}
