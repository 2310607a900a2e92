package import SchedulingModel

/// A fill plan that outlives the state that made it. It serves every state with the same nodes and devices.
///
/// Protocol of use: 1. create it from a state after `planFill`; 2. call `note` for each pod that has been bound or
/// removed since that state's snapshot; 3. pass it to `SolverState.follow`.
///
/// An outdated plan packs a little worse. It never makes a placement wrong, because a place is only a preference.
package struct KeptFillPlan: Sendable {
    private var plan: FillPlan
    /// The resource of each of the plan's rows.
    private let resources: [ResourceName]
    private let poolRowByResource: [ResourceName: Int]
    private let placesByNode: [[FillPlan.PlaceReference]]

    /// Nil if the state has no fill plan.
    package init?(_ state: SolverState) {
        guard state.hasFillPlan else { return nil }
        self.plan = state.fillPlan
        self.plan.forgetPods()
        self.resources = self.plan.problem.resourceRows.map { state.cluster.resources[$0] }
        self.poolRowByResource = state.cluster.poolRowByResource
        var keys = EqualPods<PodDemand>()
        var placesByNode = [[FillPlan.PlaceReference]](repeating: [], count: state.nodeCount)
        for (position, shape) in self.plan.problem.shapes.enumerated() {
            let key = state.classes.keys[shape.shape]
            _ = keys.add(key, fingerprint: PodDemand.fingerprint(of: 0, in: [key.example]))
            for (index, place) in self.plan.places[position].enumerated() {
                placesByNode[Int(place.node)].append(self.plan.reference(shape: position, index: index))
            }
        }
        self.plan.keys = keys
        self.placesByNode = placesByNode
    }

    /// The number of pods that the plan expected until no free devices are left.
    package var expectedPods: Double { self.plan.expectedPods }

    /// Records that a pod was bound to its node, or has left it. A bound pod uses the most similar place on its node,
    /// whichever scheduler chose that node. A place is used only once.
    ///
    /// - Parameter snapshot: Any snapshot with the plan's nodes.
    package mutating func note(_ pod: PodState, isBound: Bool, in snapshot: ClusterSnapshot) {
        guard let node = pod.node.flatMap(snapshot.nodeIndex) else { return }
        let needs = self.resources.map { $0 == .pods ? 1 : pod.requests[$0] }
        for (row, need) in needs.enumerated() {
            self.plan.book(node: node, planRow: row, amount: isBound ? -need : need)
        }
        if let request = pod.deviceRequests.first, request.kind != .fraction {
            self.plan.book(node: node, units: Int32(clamping: min(request.count, 1 << 16)) * (isBound ? -1 : 1))
        }
        guard isBound, !pod.isDaemonOrStaticPod,
            let place = self.place(of: pod, needing: needs, on: node, snapshot.nodes[node])
        else { return }
        self.plan.setTaken(place, true)
    }

    /// The unused place on the node that suits the pod best: one of its own shape, else of the most similar one.
    private mutating func place(
        of pod: PodState, needing needs: [Int64], on node: Int, _ state: NodeState
    ) -> FillPlan.PlaceReference? {
        let request = pod.deviceRequests.first
        let poolRow = request.flatMap { self.poolRowByResource[$0.resource] }
        let partRow = self.plan.problem.partRow
        guard let device = FillProblemBuilder.device(of: pod.deviceRequests, poolRow: poolRow, partRow: partRow) else {
            return nil
        }
        let size = request.map { FillProblemBuilder.partSize($0, state.pool(for: $0.resource), roundsDown: false) }
        let profile = FillPlan.Profile(device: device, value: Double(size ?? 0) / 1000, needs: needs, isAllowed: [])
        let own = self.plan.keys?.number(of: 0, in: [pod])
        let held = pod.knownDevices.first?.index
        var best: (distance: Double, place: FillPlan.PlaceReference)?
        for reference in self.placesByNode[node] {
            let shape = Int(reference.shape)
            let place = self.plan.places[shape][Int(reference.index)]
            guard !place.isTaken, place.device < 0 || held == nil || held == Int(place.device),
                let distance = shape == own ? -1 : self.plan.distance(from: profile, to: shape)
            else { continue }
            if distance < best?.distance ?? .infinity { best = (distance, reference) }
        }
        return best?.place
    }
}

extension SolverState {
    /// Uses a plan that another state made, as if `planFill` had made it here.
    ///
    /// - Precondition: Both states have the same nodes and devices, and no pod is assumed.
    package mutating func follow(_ kept: KeptFillPlan) {
        var kept = kept
        kept.lend(to: &self)
    }
}

extension KeptFillPlan {
    /// Like `SolverState.follow`, but copies nothing. This value must not be used until `takeBack`.
    package mutating func lend(to state: inout SolverState) {
        precondition(self.plan.unitSlack.count == state.nodeCount, "the fill plan is for other nodes")
        self.plan.renumber(
            resourceRows: self.resources.map { state.cluster.row(of: $0) ?? -1 },
            solverRowCount: state.cluster.rowCount,
            podCount: state.snapshot.pods.count)
        for key in state.classes.keys { self.plan.addShape(of: key.example) }
        state.fillPlanCount = self.plan.number
        state.fillPlan = exchange(&self.plan, with: .none)
    }

    /// - Precondition: The state has rolled back its decisions.
    package mutating func takeBack(from state: inout SolverState) { self.plan = exchange(&state.fillPlan, with: .none) }
}
