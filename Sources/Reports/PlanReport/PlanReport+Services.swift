package import SchedulingModel

/// Services that one failure takes down, and only replicas that keep a node from being given up.
extension PlanReport {
    /// A service with devices whose replicas all have or get nodes.
    private struct Service {
        let key: ServiceKey
        let pods: [PodState]
        /// For each pod; nil for a node that is still to be bought.
        let nodes: [NodeState?]
        /// Nil stands for all machines that are not spot.
        let markets: Set<OfferingKey?>
        let replicaCount: Int

        /// The node of all pods, as text. Nil if they have several.
        ///
        /// - Parameter loneMachines: The position of each pod's purchase, if that has one machine.
        func onlyNode(_ loneMachines: [PodKey: Int]) -> String? {
            if let node = self.nodes[0] {
                return self.nodes.allSatisfy { $0?.name == node.name } ? "\(node.name)" : nil
            }
            let machines = Set(self.pods.map { loneMachines[$0.key] })
            return machines.count == 1 && !machines.contains(nil) ? "one new node" : nil
        }
    }

    /// A smaller saving would be shown as 0.00.
    static let halfCentMicroUSD: Int64 = 5000

    static let serviceWarnings: (node: String, market: String, onlyReplica: String) = (
        "ServiceOnOneNode", "ServiceInOneSpotMarket", "OnlyReplicaStays"
    )

    /// Sorted.
    private var services: [Service] {
        let placed = Dictionary(self.plan.assignments.map { ($0.pod, $0.node) }) { $1 }
        let serving = self.snapshot.pods.filter { $0.usesDevices && $0.replica != nil && !$0.isTerminating }
        return Dictionary(grouping: serving, by: \.replica?.service).compactMap { key, pods -> Service? in
            let nodes = pods.map { ($0.node ?? placed[$0.key]).flatMap(self.node) }
            guard let key, zip(pods, nodes).allSatisfy({ $1 != nil || self.newNodes[$0.key] != nil }) else {
                return nil
            }
            let markets = zip(pods, nodes).map { pod, node -> OfferingKey? in
                guard let node else { return self.newNodes[pod.key].flatMap { $0.capacityType == .spot ? $0 : nil } }
                return node.isSpot ? node.spotMarket : nil
            }
            let replicas = Set(pods.map { self.topLevelGroup(of: $0.key)?.name ?? $0.key.name })
            return Service(key: key, pods: pods, nodes: nodes, markets: Set(markets), replicaCount: replicas.count)
        }.sorted { $0.key < $1.key }
    }

    /// Adds the warnings about services. Needs `newNodes`.
    ///
    /// - Parameter saving: See `MoveSaving.perHour`.
    package mutating func reviewServices(hasPools: Bool, saving: (NodeState) -> Int64) {
        let (services, codes) = (self.services, Self.serviceWarnings)
        var loneMachines: [PodKey: Int] = [:]
        for (index, purchase) in (self.purchases?.plan.purchases ?? []).enumerated() where purchase.nodeCount == 1 {
            for pod in purchase.pods { loneMachines[pod] = index }
        }
        let node = self.warning(codes.node, of: services) { service in
            guard service.replicaCount > 1, let node = service.onlyNode(loneMachines) else { return nil }
            return "\(service.replicaCount) replicas on \(node)"
        } message: {
            "one node's failure stops all replicas of \($0); a topologySpreadConstraint over kubernetes.io/hostname keeps them apart"
        }
        let market = self.warning(codes.market, of: services) { service in
            guard service.markets.count == 1, case let market?? = service.markets.first else { return nil }
            return "\(market.instanceType) in \(market.zone)"
        } message: {
            "one spot market's shortage stops all replicas of \($0); allow several zones or capacity types, and spread two or more replicas over them"
        }
        let only = self.warning(codes.onlyReplica, of: services) { service in
            guard service.replicaCount == 1, service.pods.contains(where: { $0.replica?.isSafeToEvict == false }),
                case let nodes = Set(service.pods.compactMap(\.node)).compactMap(self.node),
                case let saved = nodes.reduce(Int64(0), { $0.addingSaturated(saving($1)) }),
                saved >= Self.halfCentMicroUSD
            else { return nil }
            return "a move would save up to \(PurchaseReport.text(saved)) USD per hour"
        } message: {
            "Berth does not move the only replica of \($0); if it may be down while it restarts, annotate the pod with "
                + "cluster-autoscaler.kubernetes.io/safe-to-evict: \"true\""
        }
        // Only the replicas on bought nodes are moved by default.
        let probe = self.warning("ServiceWithoutProbe", of: hasPools ? services : []) { service in
            service.replicaCount > 1 && service.pods.allSatisfy { $0.replica?.lacksProbe == true }
                ? "\(service.replicaCount) replicas" : nil
        } message: {
            "no probe shows when a replica of \($0) has loaded, so a move allows each ten minutes; add a readinessProbe"
        }
        self.warnings += [node, market, only, probe].compactMap(\.self)
    }

    /// - Parameter detail: Nil for a service that the warning does not concern.
    private func warning(
        _ code: String, of services: [Service], detail: (Service) -> String?, message: (String) -> String
    ) -> PlanWarning? {
        let found = services.compactMap { service in detail(service).map { (title: service.key.title, detail: $0) } }
        guard !found.isEmpty else { return nil }
        return PlanWarning(
            code: code, message: message(AmountText.list(found.map { "\($0) (\($1))" })), objects: found.map(\.title))
    }
}
