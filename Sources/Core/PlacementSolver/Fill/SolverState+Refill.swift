public import SchedulingModel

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

    /// Chooses nodes to refill at random. Nodes with more free devices are chosen more often. Ascending.
    ///
    /// - Parameter nodes: The nodes to choose from.
    public func nodesToRefill(
        among nodes: [Int], count: Int, using generator: inout SeededGenerator
    ) -> [Int] {
        let keys = nodes.map { node in
            // Weighted random sampling: the keys are exponential variables with these rates, and the smallest are
            // chosen.
            generator.exponential() / (Self.leastRefillWeight + self.devicesLeft(on: node))
        }
        let order = keys.indices.sorted { (keys[$0], $0) < (keys[$1], $1) }
        return order.prefix(count).map { nodes[$0] }.sorted()
    }

    private static let leastRefillWeight = 0.2

    /// The free devices of a node, including parts.
    private func devicesLeft(on node: Int) -> Double {
        self.occupancy.devices.pools(of: node).reduce(Double(self.claimableDeviceCounts(on: node).idle)) { sum, pool in
            (0..<self.occupancy.devices.devices(of: pool).count).reduce(sum) { sum, device in
                sum + Double(max(0, self.occupancy.devices.partLeft(in: pool, at: device))) / 1000
            }
        }
    }

    /// Removes pods from their nodes, then plans them together with the waiting pods. The change is rolled back unless
    /// it serves more devices.
    ///
    /// - Parameters:
    ///   - pods: Pods with nodes, all refillable.
    ///   - waiting: Pods without nodes, all refillable.
    /// - Returns: The pods that have no node afterwards. Nil if nothing was gained and nothing has changed.
    public mutating func refill(_ pods: [Int], waiting: [Int]) -> [Int]? {
        let start = self.checkpoint
        let all = (pods + waiting).sorted()
        let before = self.devicesServed(all)
        for pod in pods { self.release(pod) }
        var pending = DemandMix()
        for pod in all { self.observe(pod, in: &pending) }
        self.planFill(pending: pending, expecting: DemandMix(), .ofRefill)
        let later = all.filter { pod in
            guard let candidate = self.keptNode(for: pod) else { return true }
            self.assume(pod, candidate)
            return false
        }
        for pod in self.bySize(later) {
            if let candidate = self.bestNode(for: pod) { self.assume(pod, candidate) }
        }
        guard self.devicesServed(all) > before + 1e-9 else {
            self.rollback(to: start)
            return nil
        }
        return all.filter { self.occupancy.places.nodeByPod[$0] < 0 }
    }

    private mutating func devicesServed(_ pods: [Int]) -> Double {
        let nodeByPod = self.occupancy.places.nodeByPod
        return self.servedDevices(of: pods, provesBound: false) { nodeByPod[$0] >= 0 }.served
    }

    /// Largest device requests first, then most CPU, then pod order. Pods that claim devices have no planned places.
    /// Among them the least CPU comes first, so that as many as possible get a node.
    private func bySize(_ pods: [Int]) -> [Int] {
        let keys = pods.map { pod -> (Int64, Int64, Int) in
            let state = self.snapshot.pods[pod]
            let size = state.deviceRequests.reduce(0) { $0 + Int64($1.count * ($1.thousandthsPerDevice ?? 1000)) }
            if state.claimsDevices { return (-Int64(state.claimedDeviceCount) * 1000, state.requests[.cpu], pod) }
            return (-size, -state.requests[.cpu], pod)
        }
        return keys.sorted { $0 < $1 }.map(\.2)
    }
}
