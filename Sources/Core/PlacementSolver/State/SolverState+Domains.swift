public import SchedulingModel

/// The topology domains of the nodes.
extension SolverState {
    mutating func axisDomains(_ axis: TopologyAxis) -> AxisDomains {
        self.cluster.domains(on: axis, self.snapshot.nodes)
    }

    /// Levels from wide to narrow. The NVLink domains come before the narrowest level.
    mutating func domainDivisions() -> [AxisDomains] {
        var divisions = self.snapshot.topology.levels.indices.map { self.axisDomains(.level($0)) }
        if self.cluster.hasNVLinkDomains {
            divisions.insert(self.axisDomains(.nvlink), at: max(0, divisions.count - 1))
        }
        return divisions
    }

    /// Finds the domains that every gang's search needs, so that later copies of the state share them.
    package mutating func prepareForGangs() { _ = self.domainDivisions() }

    /// The number of each node's domain on the axis. Domains are numbered in their order.
    package mutating func domainNumbers(_ axis: TopologyAxis) -> [Int32] {
        axis == .host ? (0..<self.nodeCount).map(Int32.init) : self.axisDomains(axis).domainByNode
    }

    /// The nodes in a domain. Nil if the domain has no nodes, or is the whole cluster.
    public mutating func nodes(in domain: TopologyDomain) -> NodeBitset? {
        if domain.axis == .host {
            guard domain.path.count == 1, let node = self.snapshot.nodeIndex(of: NodeName(domain.path[0])) else {
                return nil
            }
            return NodeBitset(capacity: self.nodeCount) { $0 == node }
        }
        let (domains, domainByNode) = self.numberedDomains(domain.axis)
        guard let number = domains.firstIndex(of: domain) else { return nil }
        return NodeBitset(capacity: self.nodeCount) { domainByNode[$0] == Int32(number) }
    }

    /// The domains of an axis in order, and the position of each node's domain. A nil axis stands for the whole
    /// cluster.
    mutating func numberedDomains(_ axis: TopologyAxis?) -> (domains: [TopologyDomain], byNode: [Int32]) {
        guard let axis else {
            let cluster = TopologyDomain(axis: .host, path: ["(cluster)"])
            return ([cluster], [Int32](repeating: 0, count: self.nodeCount))
        }
        // Host domains are not cached: there are as many as nodes, and they are rarely needed.
        let known = axis == .host ? AxisDomains(axis: axis, nodes: self.snapshot.nodes) : self.axisDomains(axis)
        return (known.domains, known.domainByNode)
    }
}
