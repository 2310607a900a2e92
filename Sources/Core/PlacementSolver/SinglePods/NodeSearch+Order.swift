import SchedulingModel

/// The order in which a search meets the nodes: fullest first.
extension NodeSearch {
    /// Passes the nodes on which the pod may fit to `visit`, which also learns whether the node is the first of its bucket.
    ///
    /// A fraction first meets devices in use, fullest first. The order is then: fewest free units, lowest level of free CPU,
    /// lowest index.
    ///
    /// - Returns: Whether `visit` has stopped the search.
    @inline(__always)
    @discardableResult
    func visitNodes(in candidates: NodeBitset, _ state: SolverState, _ visit: (Int, Bool) -> SearchStep) -> Bool {
        let rule: ShapeRule = state.classes.rules[self.shape]
        let row: Int = Int(rule.poolRow)
        let level: Int = Int(rule.level)
        let claims: Bool = rule.claimsDevices && !state.claims.isEmpty
        if row < 0, !claims {
            return state.occupancy.indexes.bystanders.visit(units: 0, level: level, allowed: candidates, visit)
        }
        if rule.isFraction, !claims {
            let size: Int32 = state.occupancy.devices.leastThousandths(of: rule)
            let compute: Int32 = min(1000, rule.device.thousandthsPerDevice)
            return state.occupancy.indexes.parts[row]?.visit(
                size: max(size, compute), isCompute: compute > size, level: level, allowed: candidates, visit)
                ?? false
        }
        // Nodes with a device plugin for the resource that a claim replaces come first.
        if row >= 0,
            state.occupancy.indexes.units[row].visit(
                units: Int(rule.unitsNeeded), level: level, allowed: candidates, visit)
        {
            return true
        }
        return claims
            && state.occupancy.indexes.claimable.visit(
                units: Int(rule.claimedUnits), level: level, allowed: candidates, visit)
    }

    /// Passes each node on which the pod fits to `isTaken`, until that returns true. A node may be passed more than once.
    @inline(__always)
    func offerNodes(in candidates: NodeBitset, _ state: SolverState, isTaken: (Candidate) -> Bool) {
        let checksNeighbours: Bool = state.needsNeighbourCheck(self.pod, self.shape)
        self.visitNodes(in: candidates, state) { node, _ in
            guard state.amountsFit(self.shape, on: node),
                let place = self.place(on: node, checksNeighbours: checksNeighbours, state)
            else { return .nextNode }
            return isTaken(place) ? .stop : .nextNode
        }
    }

    func fullestNode(in candidates: NodeBitset, _ state: SolverState) -> Candidate? {
        var found: Candidate?
        self.offerNodes(in: candidates, state) { candidate in
            found = candidate
            return true
        }
        return found
    }

    /// Nil if the pod does not fit. The caller checks the node's labels, taints and amounts.
    @inline(__always)
    func place(on node: Int, checksNeighbours: Bool, _ state: SolverState) -> Candidate? {
        guard state.portsAndVolumesFit(self.shape, on: node),
            !checksNeighbours || state.neighboursAllow(self.pod, self.shape, on: node),
            let held = state.chooseDevices(self.pod, self.shape, on: node)
        else { return nil }
        return Candidate(node: node, held: held)
    }
}
