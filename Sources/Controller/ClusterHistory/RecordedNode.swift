package import SchedulingModel

/// A GPU node, for as long as it did not change.
package struct RecordedNode: Codable, Equatable, Sendable {
    struct Facts: Codable, Equatable, Sendable {
        var labels: [String: String]
        var taints: [StoredTaint]
        var allocatable: [String: Int64]
        var devices: [StoredDevicePool]
        var topologyPath: [String?]
        var nvlinkDomain: String?
        var isClosed: Bool

        init(_ node: NodeState) {
            self.labels = node.labels
            self.taints = node.taints.filter { $0.isHard && !$0.isCondition }.map(StoredTaint.init)
            self.allocatable = node.allocatable.stored
            self.devices = node.devicePools.map(StoredDevicePool.init)
            self.topologyPath = node.topologyPath
            self.nvlinkDomain = node.nvlinkDomain
            self.isClosed = node.isClosed || node.taints.contains { $0.isHard && $0.isCondition }
        }
    }

    package var name: String
    package var startSeconds: Int64
    package var endSeconds: Int64?
    package var dollarsPerHour: Double?
    var facts: Facts

    /// Whether the node was cordoned, down, unhealthy or being removed.
    package var isClosed: Bool { self.facts.isClosed }

    /// The node as if it were open.
    package func state(in topology: Topology) -> NodeState {
        let facts = self.facts
        // The cluster may have had other levels at the time.
        let hasPath = facts.topologyPath.count == topology.levels.count
        return NodeState(
            name: NodeName(self.name), labels: facts.labels, taints: facts.taints.map(\.value),
            allocatable: ResourceAmounts(stored: facts.allocatable), devicePools: facts.devices.map(\.value),
            topologyPath: hasPath ? facts.topologyPath : topology.levels.map { facts.labels[$0.labelKey] },
            nvlinkDomain: facts.nvlinkDomain)
    }
}
