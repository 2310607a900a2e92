public import SchedulingModel

/// Counts how much of a gang fits in each topology domain, to explain why the gang is pending.
struct DomainFitSearch {
    /// The top-level group.
    let top: Int

    /// See `SolverState.domainFits`.
    func domainFits(on axis: TopologyAxis?, _ state: inout SolverState) -> [Evidence.DomainFit] {
        let pending = state.groups.pods(below: self.top).filter { state.isPlaceable($0) }
        var runs: [Int: [Int]] = [:]
        for pod in pending { runs[state.shape(of: pod), default: []].append(pod) }
        let (domains, domainByNode) = state.numberedDomains(axis)
        let nodes = self.labeledNodes(for: axis, &state)
        // If the group requires the axis itself, its running members restrict it to their own domain.
        let isFixed = state.groups.groups[self.top].topology.contains { $0.isRequired && $0.axis == axis }
        let running =
            isFixed ? state.groups.pods(below: self.top).compactMap { state.node(of: $0) }.map { domainByNode[$0] } : []
        var isShown = domains.indices.map { running.contains(Int32($0)) }
        var members = [Int](repeating: 0, count: domains.count)
        for shape in runs.keys.sorted() {
            let leaf = CountableLeaf(pods: runs[shape] ?? [], shape: shape)
            var capacity = [Int](repeating: 0, count: domains.count)
            for (node, count) in leaf.capacity(in: nodes, &state).enumerated() where count > 0 {
                capacity[Int(domainByNode[node])] += Int(count)
            }
            for (domain, count) in capacity.enumerated() where count > 0 && (running.isEmpty || isShown[domain]) {
                members[domain] += min(count, leaf.pods.count)
                isShown[domain] = true
            }
        }
        var idle = [Int](repeating: 0, count: domains.count)
        for node in 0..<state.nodeCount {
            let free = state.deviceCounts(on: node).idle
            // Skips cordoned, not-ready and unhealthy nodes, because no gang can use their devices.
            if free > 0, !state.snapshot.nodes[node].taints.contains(where: \.isCondition),
                state.snapshot.nodes[node].closingReport == nil
            {
                idle[Int(domainByNode[node])] += free
            }
        }
        let devices = runs.reduce(0) { sum, run in
            let pod = run.value[0]
            let named = state.snapshot.pods[pod].deviceRequests.reduce(0) { $0 + $1.count }
            let claimed = state.classes.shapes[run.key].claims.acceleratorCount
            return sum + run.value.count * state.acceleratorCount(of: pod, named: named, claimed: claimed)
        }
        let fits = domains.indices.filter { isShown[$0] }.map { domain in
            Evidence.DomainFit(
                domain: domains[domain], fittingMembers: members[domain], neededMembers: pending.count,
                freeAccelerators: idle[domain], neededAccelerators: devices)
        }.sorted(by: Self.hasMoreRoom)
        guard self.dependOnEachOther(shapeCount: runs.count, state) else { return fits }
        // Members counted separately may seem to fit although they do not fit together.
        return fits.prefix(Self.examinedDomains).map { fit in
            var fit = fit
            let number = domains.firstIndex(of: fit.domain).map(Int32.init)
            let inDomain = NodeBitset(capacity: state.nodeCount) { domainByNode[$0] == number && nodes.contains($0) }
            fit.fittingMembers = min(fit.fittingMembers, self.fittingMembers(in: inDomain, &state))
            return fit
        }.sorted(by: Self.hasMoreRoom)
    }

    /// The number of domains for which fitting members are counted subgroup by subgroup.
    private static let examinedDomains = 16

    private static func hasMoreRoom(_ lhs: Evidence.DomainFit, _ rhs: Evidence.DomainFit) -> Bool {
        (rhs.fittingMembers, lhs.domain) < (lhs.fittingMembers, rhs.domain)
    }

    /// Nodes whose domain on the axis is known.
    private func labeledNodes(for axis: TopologyAxis?, _ state: inout SolverState) -> NodeBitset {
        var nodes = state.everyNode
        if let axis, axis != .host { state.axisDomains(axis).unlabeledNodes?.forEach { nodes.remove($0) } }
        return nodes
    }

    /// Whether counting each shape of members separately overestimates how many fit. This is so if members differ, or
    /// if subgroups have their own domains.
    private func dependOnEachOther(shapeCount: Int, _ state: SolverState) -> Bool {
        shapeCount > 1
            || state.groups.subtree(of: self.top).dropFirst().contains { group in
                state.groups.groups[group].exclusiveAxis != nil
                    || state.groups.groups[group].topology.contains(where: \.isRequired)
            }
    }

    /// The number of pending members that fit on these nodes, placed subgroup by subgroup with the subgroups' own
    /// constraints.
    private func fittingMembers(in nodes: NodeBitset, _ state: inout SolverState) -> Int {
        let start = state.checkpoint
        defer { state.rollback(to: start) }
        let before = state.placedCount(below: self.top)
        var query = GangQuery()
        query.stepLimit = 0
        state.stepsLeft = 0
        GangSearch(query: query, top: self.top).fill(self.top, in: nodes, &state)
        return state.placedCount(below: self.top) - before
    }
}

extension SolverState {
    /// How many of a group's pending members fit in each domain of an axis. A nil axis stands for the whole cluster.
    ///
    /// Nodes whose domain on the axis is unknown do not count. If members differ or subgroups have their own domains,
    /// only the best `examinedDomains` domains are returned, with numbers checked by trial placement.
    ///
    /// - Returns: Domains with the most fitting members first.
    public mutating func domainFits(of top: Int, on axis: TopologyAxis?) -> [Evidence.DomainFit] {
        DomainFitSearch(top: top).domainFits(on: axis, &self)
    }
}
