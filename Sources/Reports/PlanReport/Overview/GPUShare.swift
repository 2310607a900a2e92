package import SchedulingModel

/// The part of a node that a pod holds, for dividing the node's price. A MIG slice counts as one GPU.
package struct GPUShare {
    package let gpus: Double
    /// The share of the node's GPUs, from 0 to 1.
    package let fraction: Double

    /// - Parameter claimants: For each card of a DRA driver, the number of pods that use it. They get equal parts.
    package init(of pod: PodState, on node: NodeState, claimants: [Int: Int] = [:]) {
        var gpus: Double = pod.deviceRequests.reduce(0) { sum, request in
            guard let pool = node.pool(for: request.resource) else { return sum }
            return sum + Double(request.count) * Self.part(of: pool, for: request)
        }
        for card in Self.claimedCards(of: pod, on: node) { gpus += 1 / Double(claimants[card] ?? 1) }
        self.gpus = gpus
        self.fraction = min(1, gpus / Double(max(1, Self.gpuCount(of: node))))
    }

    package static func gpuCount(of node: NodeState) -> Int {
        node.devicePools.reduce(ClaimedCards(node)?.count ?? 0) { $0 + $1.deviceCount }
    }

    static func claimedCards(of pod: PodState, on node: NodeState) -> [Int] {
        pod.claimedDevices.isEmpty ? [] : ClaimedCards(node)?.cards(of: pod.claimedDevices) ?? []
    }

    /// How much of one device the request takes.
    private static func part(of pool: DevicePool, for request: DeviceRequest) -> Double {
        guard pool.kind != .exclusive || request.kind == .fraction else { return 1 }
        if let memory = request.memoryMiBPerDevice, let all = pool.memoryMiBPerDevice, all > 0 {
            return min(1, Double(memory) / Double(all))
        }
        if let thousandths = request.thousandthsPerDevice { return Double(thousandths) / 1000 }
        return 1 / Double(max(1, pool.slotsPerDevice))
    }
}
