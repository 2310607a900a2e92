package import SchedulingModel

/// What a pod's placement depends on besides the free capacity of its node.
extension SolverState {
    /// The pod's labels that some required affinity term, anti-affinity term or spread constraint selects by.
    package func selectedLabels(of pod: Int) -> [String: String] {
        // A closure would copy the state.
        var labels: [String: String] = [:]
        for (key, value) in self.snapshot.pods[pod].labels where self.counters.selects(by: key) { labels[key] = value }
        return labels
    }

    /// Whether the pod would fit on each node in the same way if all other nodes and their pods were gone.
    package mutating func dependsOnlyOnItsNode(_ pod: Int) -> Bool {
        let number = self.shape(of: pod)
        let shape = self.classes.shapes[number]
        return self.counters.allowEveryNode(self.snapshot.pods[pod], shape)
            && !shape.constraints.volumeUses.contains(where: \.isDecidedClusterWide)
            && (shape.claims.isEmpty || !self.isCoupled(shape.claims))
    }

    /// Whether counting tells how many pods of each of these shapes fit on a node.
    package mutating func areCountable(_ pods: [Int]) -> Bool {
        pods.allSatisfy { pod in self.independentShape(of: pod).map { self.classes.shapes[$0].isCountable } ?? false }
    }

    /// Whether the node's taints, labels and kinds of devices allow the pod, regardless of free capacity.
    package mutating func suits(_ pod: Int, node: Int) -> Bool {
        let shape = self.shape(of: pod)
        return self.classes.shapes[shape].allowedNodes.contains(node)
    }

    /// Whether a device plugin picks the shared devices of the node. Its choice depends on the order in which pods
    /// start there.
    package func hasPluginChoice(on node: Int) -> Bool {
        self.occupancy.devices.pools(of: node).contains { self.occupancy.devices.rule(of: $0).isPickedByPlugin }
    }

    /// The most devices of a resource that one domain of the axis has, free or in use. Nil if there is no node, or if
    /// some node has no domain.
    package mutating func mostDevices(of resource: ResourceName, inOneDomainOf axis: TopologyAxis) -> Int? {
        guard axis == .host || self.axisDomains(axis).unlabeledNodes == nil else { return nil }
        let row = self.cluster.poolRowByResource[resource]
        var counts = [Int](repeating: 0, count: self.nodeCount)
        for (node, domain) in self.domainNumbers(axis).enumerated() {
            guard let row, let pool = self.occupancy.devices.pool(on: node, row: row) else { continue }
            counts[Int(domain)] += self.occupancy.devices.devices(of: pool).count
        }
        return counts.max()
    }
}
