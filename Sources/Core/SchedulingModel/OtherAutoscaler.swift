/// Karpenter or cluster-autoscaler, as far as the cluster's objects show what it buys. Neither sees a gated pod.
package struct OtherAutoscaler: Hashable, Sendable {
    /// What is known about the nodes of a pool. By default they may suit any pod.
    package struct Pool: Hashable, Sendable {
        package var mayHaveAccelerators: Bool = true
        package var taints: [Taint] = []
        /// For some label keys, all values that a node may have.
        package var labelValues: [String: Set<String>] = [:]

        package init() {}
    }

    package let name: String
    /// Karpenter ignores a pod whose node affinity names nodes.
    package var readsNodeNames: Bool = true
    private let pools: [Pool]

    package init(name: String, pools: [Pool]) { (self.name, self.pools) = (name, pools) }

    /// False only if it certainly buys no node for the pod.
    package func mayServe(_ pod: PodState) -> Bool {
        !self.pools(for: pod).isEmpty
    }

    /// The values of a label that the pools name for the pod's nodes.
    package func values(of label: String, for pod: PodState) -> Set<String> {
        Set(self.pools(for: pod).flatMap { $0.labelValues[label] ?? [] })
    }

    private func pools(for pod: PodState) -> [Pool] {
        let constraints: SchedulingConstraints = pod.constraints
        guard constraints.nodeSelector[NodePool.label] == nil else { return [] }
        return self.pools.filter { pool in
            (pool.mayHaveAccelerators || !pod.usesDevices) && !pool.taints.contains(where: constraints.refuses)
                && constraints.nodeSelector.allSatisfy { pool.labelValues[$0.key]?.contains($0.value) ?? true }
        }
    }

    /// Why Berth creates no placeholder pods for these pods of one workload; nil if it may.
    ///
    /// - Parameter limitsSpending: Whether there is a limit in dollars on all pools.
    package func obstacle(toPlaceholdersFor pods: [PodState], limitsSpending: Bool) -> String? {
        if limitsSpending { return "its machines would bypass the limit in dollars" }
        return pods.contains { $0.claimedWorkDeviceCount > $0.channelCount }
            ? "a placeholder pod cannot have their resource claims" : nil
    }

    /// What to tell the owner of pods that it does not see.
    package var remedy: String {
        "let Berth buy nodes with pools: auto in berth.yaml (chart: configuration.pools=auto)"
    }
}

extension PodState {
    /// Whether the pod asks for a part of a card. Only Berth keeps such pods within a card's memory.
    package var asksForShare: Bool {
        self.deviceRequests.contains {
            $0.kind == .slot || $0.kind == .fraction || $0.memoryMiBPerDevice != nil || $0.thousandthsPerDevice != nil
        }
    }
}
