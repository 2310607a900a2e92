import SchedulingModel

/// Chooses the node while a fill plan reserves places for a batch of pods.
extension NodeSearch {
    /// The maximum number of unused places examined for a pod's own shape, and for each similar shape.
    private static let ownPlaceLimit = 64
    private static let substitutePlaceLimit = 8

    /// A planned place for the pod, or else the node on which it harms the plan least.
    func nodeByFillPlan(in candidates: NodeBitset, _ state: inout SolverState) -> Candidate? {
        self.plannedCandidate(in: candidates, &state) ?? self.leastHarmfulNode(in: candidates, state)
    }

    /// An unused place that the fill plan reserves for the pod's own shape. Nil if none of the examined places fits.
    func ownPlace(in candidates: NodeBitset, _ state: SolverState) -> Candidate? {
        guard let own = state.fillPlan.position(ofShape: self.shape) else { return nil }
        var held = HeldDevices.none
        let index = state.fillPlan.firstOpenPlace(of: own, limit: Self.ownPlaceLimit) { place in
            guard candidates.contains(Int(place.node)), let found = self.devices(at: place, state) else {
                return false
            }
            held = found
            return true
        }
        return index.map { self.candidate(at: state.fillPlan.reference(shape: own, index: $0), held, state) }
    }

    /// A planned place for this pod: of its own shape, else of a similar one. Nil if no unused place fits.
    private func plannedCandidate(in candidates: NodeBitset, _ state: inout SolverState) -> Candidate? {
        if let own = self.ownPlace(in: candidates, state) { return own }
        if !state.fillPlan.knowsSubstitutes(ofShape: self.shape) { state.rememberSubstitutes(ofShape: self.shape) }
        return self.substitutePlace(in: candidates, state)
    }

    private func substitutePlace(in candidates: NodeBitset, _ state: SolverState) -> Candidate? {
        for other in state.fillPlan.substitutes(ofShape: self.shape) {
            var held = HeldDevices.none
            let index = state.fillPlan.firstOpenPlace(of: other, limit: Self.substitutePlaceLimit) { place in
                guard candidates.contains(Int(place.node)),
                    self.hasSlack(inPlaceOf: other, on: Int(place.node), state),
                    let found = self.devices(at: place, state)
                else { return false }
                held = found
                return true
            }
            if let index {
                return self.candidate(at: state.fillPlan.reference(shape: other, index: index), held, state)
            }
        }
        return nil
    }

    private func candidate(
        at reference: FillPlan.PlaceReference, _ held: HeldDevices, _ state: SolverState
    ) -> Candidate {
        let place = state.fillPlan.places[Int(reference.shape)][Int(reference.index)]
        return Candidate(node: Int(place.node), held: held, place: reference)
    }

    /// Whether the node's slack plus the capacity reserved by the place of `other` is enough for the shape.
    private func hasSlack(inPlaceOf other: Int, on node: Int, _ state: SolverState) -> Bool {
        for position in state.classes.rules[self.shape].requests {
            let (row, amount) = (
                Int(state.classes.requestRows[Int(position)]), state.classes.requestAmounts[Int(position)]
            )
            guard state.fillPlan.slack(node: node, solverRow: row, withPlaceOf: other) >= amount else { return false }
        }
        return true
    }

    /// The devices that the pod would get at a place: the planned device if there is one, else the choice of the pool's
    /// rule. Nil if the pod no longer fits.
    private func devices(at place: FillPlan.Place, _ state: SolverState) -> HeldDevices? {
        let node = Int(place.node)
        guard state.amountsFit(self.shape, on: node), state.portsAndVolumesFit(self.shape, on: node),
            !state.needsNeighbourCheck(self.pod, self.shape) || state.neighboursAllow(self.pod, self.shape, on: node)
        else { return nil }
        let row = Int(state.classes.rules[self.shape].poolRow)
        guard place.device >= 0, row >= 0 else { return state.chooseDevices(self.pod, self.shape, on: node) }
        let device = Int(place.device)
        guard let pool = state.occupancy.devices.pool(on: node, row: row),
            state.occupancy.devices.hasRoom(for: state.classes.rules[self.shape].device, in: pool, at: device),
            !state.siblingDevices(of: self.pod, on: node, in: pool).contains(device)
        else { return nil }
        return HeldDevices(pool: Int32(pool), devices: DeviceSet([device]))
    }

    // MARK: Pods without a planned place

    /// The maximum number of nodes compared for a pod without a planned place.
    private static let comparedNodeLimit = 32

    /// The best node for a pod without a planned place: it uses the least capacity reserved for other pods, and leaves
    /// the smallest unusable remainder of a device. Compares the first `comparedNodeLimit` best fits; ties go to the
    /// first.
    private func leastHarmfulNode(in candidates: NodeBitset, _ state: SolverState) -> Candidate? {
        var best: Candidate?
        var bestHarm = Double.infinity
        var compared = 0
        self.offerNodes(in: candidates, state) { candidate in
            let harm = self.harm(candidate, state)
            if harm < bestHarm {
                best = candidate
                bestHarm = harm
            }
            compared += 1
            return harm <= 0 || compared >= Self.comparedNodeLimit
        }
        return best
    }

    /// The cost of this placement to the fill plan, in devices: the capacity that the shape uses beyond the node's
    /// slack, plus the remainder that a fraction leaves on its device. The remainder counts 1.5 times if the device was
    /// idle.
    private func harm(_ candidate: Candidate, _ state: SolverState) -> Double {
        let rule = state.classes.rules[self.shape]
        var harm = 0.0
        for position in rule.requests {
            harm +=
                0.7
                * state.fillPlan.overdraft(
                    node: candidate.node, solverRow: Int(state.classes.requestRows[Int(position)]),
                    amount: state.classes.requestAmounts[Int(position)])
        }
        if rule.isFraction, candidate.held.pool >= 0, let device = candidate.held.devices.first {
            let left = state.occupancy.devices.partLeft(in: Int(candidate.held.pool), at: device)
            let rest = Double(max(0, left - max(0, rule.device.thousandthsPerDevice))) / 1000
            return harm + (left == 1000 ? 1.5 * rest : rest)
        }
        return harm + Double(max(0, rule.unitsNeeded - state.fillPlan.unitSlack[candidate.node]))
    }
}
