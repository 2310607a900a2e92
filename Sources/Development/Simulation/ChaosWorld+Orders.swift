import ControlLoop
import SchedulingModel

/// What a process remembers about a launch through NodeClaims or a ProvisioningRequest. The API server cannot provide
/// this information after those objects are deleted.
struct OrderMemory {
    /// Names of the objects that are known to have existed.
    var created: Set<String> = []
    /// When the process first handled the launch, by its own clock.
    var sinceSeconds: Int64
    /// Why the launch is being cancelled. Once set, it stays set.
    var refusal: LaunchRefusal?
}

/// Simulates launches through Karpenter and cluster-autoscaler. Each launch call by Berth reads the current state once
/// and may write several objects.
extension ChaosWorld {
    mutating func order(_ launch: LaunchClaim, by call: PoolCall) -> PoolResult {
        let replica = self.replicas[call.replica]
        let seconds = (self.now + replica.clockOffset) / 1000
        // A process that crashed after it sent the call no longer remembers the launch.
        let isAlive = replica.isAlive && replica.generation == call.generation
        var memory = (isAlive ? replica.orders[launch.token] : nil) ?? OrderMemory(sinceSeconds: seconds)
        let result =
            self.cloud.seller == .karpenter
            ? self.orderClaims(launch, &memory, atSeconds: seconds)
            : self.orderNodes(launch, &memory, atSeconds: seconds)
        if isAlive { self.replicas[call.replica].orders[launch.token] = memory }
        return result
    }

    /// Randomly fails a call between two of its writes. Returns the call's result, or nil if the next write succeeds.
    mutating func errorInBetween() -> PoolResult? {
        guard !self.isHealing, self.generator.once(in: 20) else { return nil }
        self.count("pool call ends between its writes")
        return .unknown
    }

    /// Whether the API server forbids the next write.
    mutating func isDeniedInBetween() -> Bool {
        guard !self.isHealing, self.generator.once(in: 40) else { return false }
        self.count("pool call denied between its writes")
        return true
    }

    /// Taints the node of a machine that is about to be deleted.
    mutating func close(_ machine: MachineID, _ taint: Taint) {
        self.cloud.beginDrain(machine, atMillis: self.now)
        guard var node = self.store.nodes[NodeName(machine.rawValue)], !node.taints.contains(taint) else { return }
        node.taints.append(taint)
        self.store.put(node)
    }
}
