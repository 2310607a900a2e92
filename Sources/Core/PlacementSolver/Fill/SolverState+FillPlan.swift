import SchedulingModel

extension SolverState {
    /// Plans places for pending pods, and for enough further pods in the proportions of `mix` to fill the remaining
    /// free capacity.
    ///
    /// From then on `bestNode` tries these places first. There is no plan if no devices are requested or free.
    ///
    /// - Complexity: Limited by `FillConfiguration`. Tens of milliseconds on a cluster with a thousand different nodes.
    public mutating func planFill(pending: DemandMix = DemandMix(), expecting mix: DemandMix) {
        let configuration = pending.devicePodCount > 0 ? FillConfiguration.thorough : FillConfiguration()
        self.planFill(pending: pending, expecting: mix, configuration)
    }

    mutating func planFill(pending: DemandMix, expecting mix: DemandMix, _ configuration: FillConfiguration) {
        let previous = self.fillPlan
        self.fillPlan = .none
        var assembly = FillAssembly(self, pending: pending, expecting: mix, configuration)
        self.fillPlanCount += 1
        guard let plan = assembly?.plan(number: self.fillPlanCount, after: previous) else { return }
        self.fillPlan = plan
        for shape in plan.problem.shapes { self.rememberSubstitutes(ofShape: shape.shape) }
    }

    /// Removes the plan. `bestNode` then packs by free capacity alone.
    public mutating func forgetFillPlan() { self.fillPlan = .none }

    /// Whether places are reserved for expected pods.
    public var hasFillPlan: Bool { !self.fillPlan.isNone }

    /// The total value of all planned places when the plan was made, in devices.
    public var plannedFill: Double { self.fillPlan.plannedValue }

    /// The number of pods that the plan expects until no free devices are left.
    public var expectedPods: Double { self.fillPlan.expectedPods }

    // MARK: Planned places

    /// The maximum number of unused places examined for a pod's own shape, and for each similar shape.
    private static let ownPlaceLimit = 64
    private static let substitutePlaceLimit = 8

    /// The place that the fill plan reserves for pods of exactly this shape. Nil if no unused place fits, or if the pod
    /// has preferences or a nominated node.
    public mutating func keptNode(for pod: Int) -> Candidate? {
        let shape = self.shape(of: pod)
        guard !self.classes.rules[shape].hasPreferences, self.snapshot.pods[pod].nominatedNode == nil else {
            return nil
        }
        let allowed = self.classes.shapes[shape].allowedNodes
        return self.ownPlace(for: pod, shape, in: allowed)
    }

    private func ownPlace(for pod: Int, _ shape: Int, in candidates: NodeBitset) -> Candidate? {
        guard let own = self.fillPlan.position(ofShape: shape) else { return nil }
        var held = HeldDevices.none
        let index = self.fillPlan.firstOpenPlace(of: own, limit: Self.ownPlaceLimit) { place in
            guard candidates.contains(Int(place.node)), let found = self.devices(for: pod, shape, at: place) else {
                return false
            }
            held = found
            return true
        }
        return index.map { self.candidate(at: self.fillPlan.reference(shape: own, index: $0), held) }
    }

    /// A planned place for this pod: of its own shape, else of a similar one. Nil if no unused place fits.
    mutating func plannedCandidate(for pod: Int, _ shape: Int, in candidates: NodeBitset) -> Candidate? {
        if let own = self.ownPlace(for: pod, shape, in: candidates) { return own }
        if !self.fillPlan.knowsSubstitutes(ofShape: shape) { self.rememberSubstitutes(ofShape: shape) }
        return self.substitutePlace(for: pod, shape, in: candidates)
    }

    private func substitutePlace(for pod: Int, _ shape: Int, in candidates: NodeBitset) -> Candidate? {
        for other in self.fillPlan.substitutes(ofShape: shape) {
            var held = HeldDevices.none
            let index = self.fillPlan.firstOpenPlace(of: other, limit: Self.substitutePlaceLimit) { place in
                guard candidates.contains(Int(place.node)),
                    self.hasSlack(for: shape, inPlaceOf: other, on: Int(place.node)),
                    let found = self.devices(for: pod, shape, at: place)
                else { return false }
                held = found
                return true
            }
            if let index { return self.candidate(at: self.fillPlan.reference(shape: other, index: index), held) }
        }
        return nil
    }

    private func candidate(at reference: FillPlan.PlaceReference, _ held: HeldDevices) -> Candidate {
        let place = self.fillPlan.places[Int(reference.shape)][Int(reference.index)]
        return Candidate(node: Int(place.node), held: held, place: reference)
    }

    private mutating func rememberSubstitutes(ofShape shape: Int) {
        let problem = self.fillPlan.problem
        guard let device = FillProblemBuilder.device(of: shape, in: self, partRow: problem.partRow) else { return }
        let requests = self.classes.shapes[shape].requests
        let profile = FillPlan.Profile(
            device: device, value: self.partValue(of: shape, device),
            needs: problem.resourceRows.map { row in requests.first { $0.row == row }?.amount ?? 0 },
            isAllowed: problem.classes.map { self.classes.shapes[shape].allowedNodes.contains($0.example) })
        self.fillPlan.rememberSubstitutes(ofShape: shape, profile)
    }

    private func partValue(of shape: Int, _ device: FillShape.Device) -> Double {
        device == .part ? FillProblemBuilder.deviceValue(of: shape, in: self, unitValues: [], roundsDown: false) : 0
    }

    /// Whether the node's slack plus the capacity reserved by the place of `other` is enough for the shape.
    private func hasSlack(for shape: Int, inPlaceOf other: Int, on node: Int) -> Bool {
        for position in self.classes.rules[shape].requests {
            let (row, amount) = (
                Int(self.classes.requestRows[Int(position)]), self.classes.requestAmounts[Int(position)]
            )
            guard self.fillPlan.slack(node: node, solverRow: row, withPlaceOf: other) >= amount else { return false }
        }
        return true
    }

    /// The devices that the pod would get at a place: the planned device if there is one, else the choice of the pool's
    /// rule. Nil if the pod no longer fits.
    private func devices(for pod: Int, _ shape: Int, at place: FillPlan.Place) -> HeldDevices? {
        let node = Int(place.node)
        guard self.amountsFit(shape, on: node), self.portsAndVolumesFit(shape, on: node),
            !self.needsNeighbourCheck(pod, shape) || self.neighboursAllow(pod, shape, on: node)
        else { return nil }
        let row = Int(self.classes.rules[shape].poolRow)
        guard place.device >= 0, row >= 0 else { return self.chooseDevices(pod, shape, on: node) }
        let device = Int(place.device)
        guard let pool = self.occupancy.devices.pool(on: node, row: row),
            self.occupancy.devices.hasRoom(for: self.classes.rules[shape].device, in: pool, at: device),
            !self.siblingDevices(of: pod, on: node, in: pool).contains(device)
        else { return nil }
        return HeldDevices(pool: Int32(pool), devices: DeviceSet([device]))
    }

    // MARK: Pods without a planned place

    /// The maximum number of nodes compared for a pod without a planned place.
    private static let comparedNodeLimit = 32

    /// The best node for a pod without a planned place: it uses the least capacity reserved for other pods, and leaves
    /// the smallest unusable remainder of a device. Compares the first `comparedNodeLimit` best fits; ties go to the
    /// first.
    func leastHarmfulNode(for pod: Int, _ shape: Int, in candidates: NodeBitset) -> Candidate? {
        var best: Candidate?
        var bestHarm = Double.infinity
        var compared = 0
        self.offerNodes(for: pod, shape, in: candidates) { candidate in
            let harm = self.harm(of: shape, candidate)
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
    private func harm(of shape: Int, _ candidate: Candidate) -> Double {
        let rule = self.classes.rules[shape]
        var harm = 0.0
        for position in rule.requests {
            harm +=
                0.7
                * self.fillPlan.overdraft(
                    node: candidate.node, solverRow: Int(self.classes.requestRows[Int(position)]),
                    amount: self.classes.requestAmounts[Int(position)])
        }
        if rule.isFraction, candidate.held.pool >= 0, let device = candidate.held.devices.first {
            let left = self.occupancy.devices.partLeft(in: Int(candidate.held.pool), at: device)
            let rest = Double(max(0, left - max(0, rule.device.thousandthsPerDevice))) / 1000
            return harm + (left == 1000 ? 1.5 * rest : rest)
        }
        return harm + Double(max(0, rule.unitsNeeded - self.fillPlan.unitSlack[candidate.node]))
    }
}
