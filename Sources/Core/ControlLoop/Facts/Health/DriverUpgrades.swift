import SchedulingModel

/// The nodes whose GPUs NVIDIA's operator has withdrawn to upgrade the driver or to change the MIG layout.
///
/// The labels have no time, so an upgrade counts from when this process first saw it.
struct DriverUpgrades: Sendable {
    private var starts: [NodeName: Instant] = [:]

    private static let stateLabel: String = "nvidia.com/gpu-driver-upgrade-state"
    private static let waitingForJobs: String = "wait-for-jobs-required"

    /// - Parameter known: The node's previous version.
    /// - Returns: When the node's upgrade began; nil if it has none. An upgrade lasts until the devices are back.
    mutating func note(_ node: NodeState, known: NodeState?, _ now: Instant) -> Instant? {
        let state: String = node.labels[Self.stateLabel] ?? ""
        // With `upgrade-required`, the node still works and waits for its turn.
        let isUnderWay: Bool =
            state.hasSuffix("-required") && state != "upgrade-required"
            || node.labels["nvidia.com/gpu.deploy.device-plugin"]?.contains("paused-for-") == true
        if state == "upgrade-failed" || !isUnderWay && node.offeredDeviceCount > 0 {
            self.forget(node.name)
        } else if isUnderWay {
            // The wait for jobs can take days, and must not use up the driver's time.
            let hasWaited: Bool = known?.labels[Self.stateLabel] == Self.waitingForJobs && state != Self.waitingForJobs
            if hasWaited || self.starts[node.name] == nil { self.starts[node.name] = now }
        }
        return self.starts[node.name]
    }

    mutating func forget(_ name: NodeName) { self.starts[name] = nil }
}
