import SchedulingModel

/// Pods of one shape that only need free capacity: how many fit on a node does not depend on other nodes.
struct CountableLeaf {
    /// In ring order: by rank, then by key.
    let pods: [Int]
    let shape: Int
}

extension CountableLeaf {
    /// Nil unless all pending members of the leaf group have one shape and do not depend on other pods.
    init?(group: Int, _ state: inout SolverState) {
        let runs = MemberOrder.runs(of: group, &state)
        guard runs.count == 1 else { return nil }
        self.init(run: runs[0], &state)
    }

    /// Nil if these pods of one shape depend on other pods.
    init?(run: [Int], _ state: inout SolverState) {
        guard let first = run.first else { return nil }
        let shape = state.shape(of: first)
        guard !state.classes.rules[shape].isCoupledAcrossNodes, !run.contains(where: { state.mayBeKeptAway($0) }) else {
            return nil
        }
        self.init(pods: run, shape: shape)
    }

    /// How many such pods currently fit on each node. If trial placements are needed to count them, the result is at
    /// most the number of these pods.
    func capacity(in allowed: NodeBitset, _ state: inout SolverState) -> [Int32] {
        var nodes = state.classes.shapes[self.shape].allowedNodes
        nodes.formIntersection(allowed)
        if state.classes.shapes[self.shape].isCountable { return self.countedCapacity(in: nodes, state) }
        if state.classes.shapes[self.shape].isBoundedByCount { return self.alignedCapacity(in: nodes, &state) }
        if state.classes.rules[self.shape].claimsDevices { return self.claimCapacity(in: nodes, &state) }
        var capacity = [Int32](repeating: 0, count: state.nodeCount)
        for node in nodes.members { capacity[node] = Int32(self.countByTrial(on: node, &state)) }
        return capacity
    }

    /// How many such pods fit on each node, computed from its free amounts and devices. For pods with devices, only
    /// nodes with enough free devices are examined; a full cluster has few such nodes.
    func countedCapacity(in nodes: NodeBitset, _ state: SolverState) -> [Int32] {
        var capacity = [Int32](repeating: 0, count: state.nodeCount)
        let rule = state.classes.rules[self.shape]
        let row = Int(rule.poolRow)
        let index = row < 0 ? state.occupancy.indexes.bystanders : state.occupancy.indexes.units[row]
        _ = index.firstFit(units: Int(rule.unitsNeeded), level: Int(rule.level), allowed: nodes) { node in
            capacity[node] = Int32(state.countedCapacity(of: rule, on: node))
            return false
        }
        return capacity
    }

    /// The counted capacity, corrected by trials on the nodes with a NUMA policy.
    private func alignedCapacity(in nodes: NodeBitset, _ state: inout SolverState) -> [Int32] {
        var capacity = self.countedCapacity(in: nodes, state)
        // Empty machines of one kind give one answer.
        var countsWhenEmpty: [[NUMALayout: Int32]: Int32] = [:]
        for node in capacity.indices where capacity[node] > 0 {
            guard let layout = state.snapshot.nodes[node].numa else { continue }
            let empty = layout.empty
            let isEmpty =
                layout.devices == empty.devices
                && state.pods(on: node).allSatisfy { state.snapshot.pods[$0].requests.extended.isEmpty }
            let key = [empty: capacity[node]]
            capacity[node] = (isEmpty ? countsWhenEmpty[key] : nil) ?? Int32(self.countByTrial(on: node, &state))
            if isEmpty { countsWhenEmpty[key] = capacity[node] }
        }
        return capacity
    }

    /// How many more pods with claims fit on each node. Of nodes with the same free amounts and devices, only one is
    /// tried.
    private func claimCapacity(in nodes: NodeBitset, _ state: inout SolverState) -> [Int32] {
        var capacity = [Int32](repeating: 0, count: state.nodeCount)
        let rule = state.classes.rules[self.shape]
        var candidates: [Int] = []
        if rule.claimedUnits > 0 {
            _ = state.occupancy.indexes.claimable.firstFit(
                units: Int(rule.claimedUnits), level: Int(rule.level), allowed: nodes
            ) { node in
                candidates.append(node)
                return false
            }
        } else {
            nodes.forEach { candidates.append($0) }
        }
        // Ports, volumes and device-plugin devices are not compared, so pods that use them are tried on each node.
        let isTriedOnce = !rule.holdsPortsOrVolumes && rule.deviceRequestCount == 0
        var counts: [UInt64: Int32] = [:]
        for node in candidates {
            let fingerprint = isTriedOnce ? state.fingerprint(of: node) : 0
            let count = (isTriedOnce ? counts[fingerprint] : nil) ?? Int32(self.countByTrial(on: node, &state))
            counts[fingerprint] = count
            capacity[node] = count
        }
        return capacity
    }

    private func countByTrial(on node: Int, _ state: inout SolverState) -> Int {
        let start = state.checkpoint
        defer { state.rollback(to: start) }
        var count = 0
        for pod in self.pods {
            guard let candidate = state.fit(pod, on: node) else { break }
            state.assume(pod, candidate)
            count += 1
        }
        return count
    }
}

extension SolverState {
    /// How many such pods fit on an allowed node, by its free amounts and devices.
    @inline(__always)
    func countedCapacity(of rule: ShapeRule, on node: Int) -> Int {
        var count: Int64 = Int64(Int16.max)
        if rule.poolRow >= 0 {
            let units: Int32 = self.occupancy.indexes.freeUnits[Int(rule.poolRow) * self.nodeCount + node]
            count = min(count, Int64(max(0, units) / max(1, rule.unitsNeeded)))
        }
        for position in rule.requests where count > 0 {
            let free: Int64 = self.occupancy.free[
                node * self.cluster.rowCount + Int(self.classes.requestRows[Int(position)])]
            count = min(count, max(0, free) / self.classes.requestAmounts[Int(position)])
        }
        return Int(count)
    }
}
