import CapacityPlanner
import SchedulingCycle
import SchedulingModel

/// Which nodes are replaced together, and whether they may be.
extension ClusterView {

    /// The bought nodes whose price is above that of some offering. The most expensive come first.
    var nodesWithCheaperOfferings: [NodeName] {
        let cheapest = self.templates.pools.lazy.flatMap(\.offerings).map(\.pricePerHourMicroUSD).min() ?? .max
        let dear = self.launches.all.map(\.claim).filter { self.price(of: $0) > cheapest }.flatMap { claim in
            claim.machines(.joined).compactMap { self.cluster.nodeByMachine[$0] }.map { (-self.price(of: claim), $0) }
        }
        return dear.sorted(by: <).map(\.1)
    }

    /// The bought nodes to replace for drift, sorted. A replacement stays for `restMillis`, in case all new nodes drift.
    var driftedNodes: [(name: NodeName, due: Instant)] {
        guard !self.cluster.leavingNodes.isEmpty else { return [] }
        return self.launches.all.map(\.claim).flatMap { claim in
            let bought: Instant = self.configuration.instant(at: WallTime(millis: claim.sinceMillis))
            return claim.machines(.joined).compactMap(self.cluster.node(of:)).filter(\.isDrifted).map {
                (name: $0.name, due: claim.replaces == nil ? Instant.min : bought + self.configuration.restMillis)
            }
        }.sorted { $0.name < $1.name }
    }

    func isOnDriftedNode(_ pod: PodState) -> Bool {
        pod.node.flatMap { self.nodes[$0] }.map { $0.isDrifted && self.claim(of: $0) != nil } ?? false
    }

    /// The work that restarts with the node. If that node has drifted, the drifted nodes are replaced. Otherwise those
    /// with the capacity type of the most expensive one are.
    /// This node comes first. Nil if one of those must stay, or if something else already happens to the nodes.
    ///
    /// - Parameter leavesZone: Whether the cheaper bought nodes are replaced too.
    func workload(on first: NodeName, leavesZone: Bool = false) -> ReplacementPlanner.Workload? {
        let nodes = ([first] + self.nodesRestarting(with: first).filter { $0 != first }).compactMap { self.nodes[$0] }
        let claims = nodes.map(self.claim)
        let dearest = claims.compactMap(\.self).max { self.price(of: $0) < self.price(of: $1) }
        var workload = ReplacementPlanner.Workload(bought: [], pods: [])
        workload.isDrifted = self.nodes[first]?.isDrifted == true
        for (node, claim) in zip(nodes, claims) {
            guard self.fate(of: node.name) == .stays, node.slice == nil,
                !self.isDraining(node)
            else {
                return nil
            }
            guard let claim,
                workload.isDrifted
                    ? node.isDrifted : leavesZone || claim.offering.capacityType == dearest?.offering.capacityType
            else {
                workload.staying[node.name] = node.zone
                continue
            }
            // A node drifts if its pool no longer allows its type.
            let former: NodeOffering? =
                workload.isDrifted
                ? NodeOffering(
                    pool: claim.pool, key: claim.offering, pricePerHourMicroUSD: self.price(of: claim), template: node)
                : nil
            guard let offering = self.offering(of: claim) ?? former else { return nil }
            workload.bought.append((self.owned(node, by: claim), offering))
        }
        workload.pods = self.podsRestarting(on: workload.bought.map(\.node.name)).map(\.state)
        return workload.bought.isEmpty || workload.pods.isEmpty || self.obstacle(onNodesOf: workload.pods) != nil
            ? nil : workload
    }

    /// When the oldest pod has run for `consolidateMillis`, and the youngest for its pool's `consolidateAfterSeconds` and
    /// `minRunSeconds`. So new pods do not keep a node alive, unless a setting asks for that, or they rest from a move.
    func earliestMove(of pods: [PodState], on node: NodeName) -> Instant {
        let starts = pods.map {
            self.configuration.instant(at: WallTime(seconds: min($0.runningSinceSeconds, self.wallSeconds)))
        }
        guard let oldest = starts.min(), let youngest = starts.max() else { return self.now }
        let minRunMillis = self.configuration.planner.queue.minRunSeconds.multipliedSaturated(by: 1000)
        let quiet: Instant = max(
            oldest + self.configuration.consolidateMillis, youngest + self.poolDelayMillis(of: node))
        return max(
            self.nodes[node]?.isDrifted == true ? .min : quiet, youngest + minRunMillis,
            self.restEnd(of: pods, for: .cheaperNodes),
            self.replicas(among: pods).replicas.map(self.loadEnd).max() ?? .min)
    }

    /// The work that a launch was bought for, with as many nodes to replace as the launch can.
    func workload(replacedBy claim: LaunchClaim) -> ReplacementPlanner.Workload? {
        guard let first = claim.replaces, let workload = self.workload(on: first) else { return nil }
        if workload.leavesZone(for: claim.offering) { return self.workload(on: first, leavesZone: true) }
        let isWhole =
            claim.minCount == claim.count && claim.offering.instanceType != workload.bought[0].offering.key.instanceType
        return isWhole ? workload : workload.replacing(max(1, claim.machines.count { $0.phase != .leaving }))
    }

    /// The nodes of a replacement; nil unless enough have joined, and none is about to go.
    func readyNodes(of claim: LaunchClaim) -> [NodeName]? {
        let nodes = claim.machines(.joined).compactMap { self.cluster.nodeByMachine[$0] }
        let areUsable = nodes.allSatisfy { self.fate(of: $0) == .stays }
        return areUsable && nodes.count >= claim.minCount ? nodes : nil
    }

    /// Whether the work on the bought node would get new nodes, if its pool's limits had room for them beside the present ones.
    ///
    /// - Parameter pools: See `countedPools`.
    func isKeptByLimit(on name: NodeName, in pools: [NodePool], leaving: [String: Int]) -> Bool {
        guard let workload = self.workload(on: name) else { return false }
        var others: [NodePool] = pools
        for (node, offering) in workload.bought {
            if let pool = others.firstIndex(where: { $0.name == node.pool }) {
                others.remove(offering, fromPoolAt: pool)
            }
        }
        let planner: ReplacementPlanner = ReplacementPlanner(interruptions: self.configuration.interruptions)
        return planner.offers(for: workload, pools: pools, leaving: leaving, atSeconds: self.wallSeconds)
            .isEmpty
            && !planner.offers(for: workload, pools: others, atSeconds: self.wallSeconds).isEmpty
    }
}

extension ReplacementPlanner.Workload {
    var nodes: [NodeName] { self.bought.map(\.node.name) }

    var purpose: MovePurpose { self.isDrifted ? .drift : .cheaperNodes }

    /// Whether machines of the offering would be apart from the nodes that stay.
    func leavesZone(for offering: OfferingKey) -> Bool {
        !self.isDrifted && !self.staying.isEmpty && !self.staying.values.contains(offering.zone)
    }
}
