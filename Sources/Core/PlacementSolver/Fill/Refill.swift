public import SchedulingModel

/// Improves a finished plan by planning the pods of some nodes again, together with pods that got no node.
enum Refill {
    /// See `SolverState.refill`.
    static func run(_ pods: [Int], waiting: [Int], _ state: inout SolverState) -> [Int]? {
        let start = state.checkpoint
        let all = (pods + waiting).sorted()
        let before = Self.devicesServed(all, &state)
        for pod in pods { state.release(pod) }
        var pending = DemandMix()
        for pod in all { state.observe(pod, in: &pending) }
        state.planFill(pending: pending, expecting: DemandMix(), .ofRefill)
        let later = all.filter { pod in
            guard let candidate = state.keptNode(for: pod) else { return true }
            state.assume(pod, candidate)
            return false
        }
        for pod in Self.bySize(later, state) {
            if let candidate = state.bestNode(for: pod) { state.assume(pod, candidate) }
        }
        guard Self.devicesServed(all, &state) > before + 1e-9 else {
            state.rollback(to: start)
            return nil
        }
        return all.filter { state.occupancy.places.nodeByPod[$0] < 0 }
    }

    private static func devicesServed(_ pods: [Int], _ state: inout SolverState) -> Double {
        let nodeByPod = state.occupancy.places.nodeByPod
        return state.servedDevices(of: pods, provesBound: false) { nodeByPod[$0] >= 0 }.served
    }

    /// Largest device requests first, then most CPU, then pod order. Pods that claim devices have no planned places.
    /// Among those pods, the smallest CPU request comes first, so that as many as possible get a node.
    private static func bySize(_ pods: [Int], _ state: SolverState) -> [Int] {
        let keys = pods.map { pod -> (Int64, Int64, Int) in
            let spec = state.snapshot.pods[pod]
            let size = spec.deviceRequests.reduce(0) { $0 + Int64($1.count * ($1.thousandthsPerDevice ?? 1000)) }
            if spec.claimsDevices {
                return (-Int64(spec.claimedDeviceCount) * 1000, spec.requests[.cpu], pod)
            }
            return (-size, -spec.requests[.cpu], pod)
        }
        return keys.sorted { $0 < $1 }.map(\.2)
    }

    /// See `SolverState.nodesToRefill`.
    static func chooseNodes(
        among nodes: [Int], count: Int, using generator: inout SeededGenerator, _ state: SolverState
    ) -> [Int] {
        let keys = nodes.map { node in
            // Weighted random sampling: the keys are exponential variables with these rates, and the smallest are
            // chosen.
            generator.exponential() / (Self.leastRefillWeight + Self.devicesLeft(on: node, state))
        }
        let order = keys.indices.sorted { (keys[$0], $0) < (keys[$1], $1) }
        return order.prefix(count).map { nodes[$0] }.sorted()
    }

    private static let leastRefillWeight = 0.2

    /// The free devices of a node, including parts.
    private static func devicesLeft(on node: Int, _ state: SolverState) -> Double {
        state.occupancy.devices.pools(of: node).reduce(Double(state.claimableDeviceCounts(on: node).idle)) {
            sum, pool in
            (0..<state.occupancy.devices.devices(of: pool).count).reduce(sum) { sum, device in
                sum + Double(max(0, state.occupancy.devices.partLeft(in: pool, at: device))) / 1000
            }
        }
    }
}

extension SolverState {
    /// Whether a refill may place or move the pod: it is pending in the snapshot, is in no group, requests or claims
    /// devices, has no preferences or nominated node, and does not depend on other pods.
    public mutating func isRefillable(_ pod: Int) -> Bool {
        let shape = self.shape(of: pod)
        let rule = self.classes.rules[shape]
        return self.snapshot.pods[pod].schedulingPhase == .pending && self.groups.topGroupByPod[pod] < 0
            && (rule.deviceRequestCount > 0 || rule.claimedUnits > 0)
            && !rule.isCoupledAcrossNodes && !rule.hasPreferences
            && self.snapshot.pods[pod].nominatedNode == nil
    }

    /// Chooses nodes to refill at random. Nodes with more free devices are chosen more often. The result is sorted by
    /// node index.
    ///
    /// - Parameter nodes: The nodes to choose from.
    public func nodesToRefill(among nodes: [Int], count: Int, using generator: inout SeededGenerator) -> [Int] {
        Refill.chooseNodes(among: nodes, count: count, using: &generator, self)
    }

    /// Removes pods from their nodes, then plans them together with the waiting pods. The change is rolled back unless
    /// it serves more devices.
    ///
    /// - Parameters:
    ///   - pods: Pods with nodes, all refillable.
    ///   - waiting: Pods without nodes, all refillable.
    /// - Returns: The pods that have no node afterwards. Nil if nothing was gained and nothing has changed.
    public mutating func refill(_ pods: [Int], waiting: [Int]) -> [Int]? { Refill.run(pods, waiting: waiting, &self) }
}
