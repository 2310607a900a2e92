public import SchedulingModel

/// How much of a gang fits in each topology domain.
extension SolverState {
    /// How many of a group's pending members fit in each domain of an axis. A nil axis stands for the whole cluster.
    ///
    /// Nodes whose domain on the axis is unknown do not count. If members differ or subgroups have their own domains,
    /// only the best `examinedDomains` domains are returned, with numbers checked by trial placement.
    ///
    /// - Returns: Domains with the most fitting members first.
    public mutating func domainFits(of top: Int, on axis: TopologyAxis?) -> [Evidence.DomainFit] {
        let pending = self.groups.pods(below: top).filter { self.isPlaceable($0) }
        var runs: [Int: [Int]] = [:]
        for pod in pending { runs[self.shape(of: pod), default: []].append(pod) }
        let (domains, domainByNode) = self.numberedDomains(axis)
        let nodes = self.labeledNodes(for: axis)
        // If the group requires the axis itself, its running members restrict it to their own domain.
        let isFixed = self.groups.groups[top].topology.contains { $0.isRequired && $0.axis == axis }
        let running =
            isFixed ? self.groups.pods(below: top).compactMap { self.node(of: $0) }.map { domainByNode[$0] } : []
        var isShown = domains.indices.map { running.contains(Int32($0)) }
        var members = [Int](repeating: 0, count: domains.count)
        for shape in runs.keys.sorted() {
            let leaf = CountableLeaf(pods: runs[shape] ?? [], shape: shape)
            var capacity = [Int](repeating: 0, count: domains.count)
            for (node, count) in self.capacity(for: leaf, in: nodes).enumerated() where count > 0 {
                capacity[Int(domainByNode[node])] += Int(count)
            }
            for (domain, count) in capacity.enumerated() where count > 0 && (running.isEmpty || isShown[domain]) {
                members[domain] += min(count, leaf.pods.count)
                isShown[domain] = true
            }
        }
        var idle = [Int](repeating: 0, count: domains.count)
        for node in 0..<self.nodeCount {
            let free = self.deviceCounts(on: node).idle
            // Skips cordoned and not-ready nodes, because no gang can use their devices.
            if free > 0, !self.snapshot.nodes[node].taints.contains(where: \.isCondition) {
                idle[Int(domainByNode[node])] += free
            }
        }
        let devices = runs.reduce(0) { sum, run in
            let pod = run.value[0]
            let named = self.snapshot.pods[pod].deviceRequests.reduce(0) { $0 + $1.count }
            let claimed = self.classes.shapes[run.key].claims.acceleratorCount
            return sum + run.value.count * self.acceleratorCount(of: pod, named: named, claimed: claimed)
        }
        let fits = domains.indices.filter { isShown[$0] }.map { domain in
            Evidence.DomainFit(
                domain: domains[domain], fittingMembers: members[domain], neededMembers: pending.count,
                freeAccelerators: idle[domain], neededAccelerators: devices)
        }.sorted(by: Self.hasMoreRoom)
        guard self.dependOnEachOther(below: top, shapeCount: runs.count) else { return fits }
        // Members counted separately may seem to fit although they do not fit together.
        return fits.prefix(Self.examinedDomains).map { fit in
            var fit = fit
            let number = domains.firstIndex(of: fit.domain).map(Int32.init)
            let inDomain = NodeBitset(capacity: self.nodeCount) { domainByNode[$0] == number && nodes.contains($0) }
            fit.fittingMembers = min(fit.fittingMembers, self.fittingMembers(of: top, in: inDomain))
            return fit
        }.sorted(by: Self.hasMoreRoom)
    }

    /// The accelerators that a pod requests by resource name and through claims. A claim that replaces a request is not
    /// counted twice.
    func acceleratorCount<Count: AdditiveArithmetic & Comparable>(of pod: Int, named: Count, claimed: Count) -> Count {
        self.snapshot.pods[pod].replacedResources.isEmpty ? named + claimed : max(named, claimed)
    }

    /// The number of domains for which fitting members are counted subgroup by subgroup.
    private static let examinedDomains = 16

    private static func hasMoreRoom(_ lhs: Evidence.DomainFit, _ rhs: Evidence.DomainFit) -> Bool {
        (rhs.fittingMembers, lhs.domain) < (lhs.fittingMembers, rhs.domain)
    }

    /// Nodes whose domain on the axis is known.
    private mutating func labeledNodes(for axis: TopologyAxis?) -> NodeBitset {
        var nodes = self.everyNode
        if let axis, axis != .host { self.axisDomains(axis).unlabeledNodes?.forEach { nodes.remove($0) } }
        return nodes
    }

    /// How many of these pods fit on the nodes in their current state. The pods must be equal and not depend on other
    /// pods.
    public mutating func fittingCount(ofAlike pods: [Int], in nodes: NodeBitset) -> Int {
        guard let first = pods.first else { return 0 }
        let capacity = self.capacity(for: CountableLeaf(pods: pods, shape: self.shape(of: first)), in: nodes)
        return min(pods.count, capacity.reduce(0) { $0 + Int($1) })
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
    private mutating func numberedDomains(_ axis: TopologyAxis?) -> (domains: [TopologyDomain], byNode: [Int32]) {
        guard let axis else {
            let cluster = TopologyDomain(axis: .host, path: ["(cluster)"])
            return ([cluster], [Int32](repeating: 0, count: self.nodeCount))
        }
        // Host domains are not cached: there are as many as nodes, and they are rarely needed.
        let known = axis == .host ? AxisDomains(axis: axis, nodes: self.snapshot.nodes) : self.axisDomains(axis)
        return (known.domains, known.domainByNode)
    }
}
