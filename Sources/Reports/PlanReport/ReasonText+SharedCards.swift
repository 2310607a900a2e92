import SchedulingModel

/// Why a pod waits although the cards of a node seem to have enough free memory.
extension ReasonText {
    /// Whether pods that accept a shared card declare different amounts of memory. False if no pod waits for memory.
    static func hasMixedSlotSizes(_ snapshot: ClusterSnapshot, pending: [PendingPod]) -> Bool {
        guard pending.contains(where: { $0.reason == .insufficientGPUMemory }) else { return false }
        let slots = snapshot.pods.lazy.flatMap(\.deviceRequests).filter { $0.kind == .slot }
        guard let first = slots.first else { return false }
        return slots.contains {
            $0.memoryMiBPerDevice != first.memoryMiBPerDevice || $0.thousandthsPerDevice != first.thousandthsPerDevice
        }
    }

    /// A suffix for a rejection although enough memory is free. If the pod started first, the device plugin could put
    /// two larger pods on one card.
    static func startsAwaited(requested: Int64, free: Int64?) -> String {
        free ?? -1 >= requested ? ", but only after the node's larger pods have started" : ""
    }

    /// A suffix for a memory shortage on a node whose device plugin picks among several cards. Empty if the free amount
    /// in the reason is simply that of the cards.
    func pluginChoice(behind rejection: RejectionReason, on name: NodeName?) -> String {
        guard case .insufficientDeviceMemory(let resource, let requested, let free?, _) = rejection, free < requested,
            rejection.isResolvableByPreemption,
            let node = name.flatMap(self.snapshot.nodeIndex), let pool = self.snapshot.nodes[node].pool(for: resource),
            pool.kind != .exclusive, pool.deviceCount > 1
        else { return "" }
        switch pool.chooser {
        case .planner: return ""
        case .pluginPacked: return "; the device plugin fills all slots of one card first (policy packed)"
        case .pluginDistributed:
            guard self.hasMixedSlotSizes else { return "" }
            return "; the device plugin may put the node's largest pods on one card; use one pod size per node"
        }
    }
}
