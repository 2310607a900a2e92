public import SchedulingModel

extension NodeState {
    /// The node that a machine with this template will become, with the given name. If the template has no domain for a
    /// topology level, the node gets a placeholder domain. The nodes of one launch share that domain if the pool
    /// guarantees it; otherwise each node gets its own.
    ///
    /// - Parameter launch: Identifies the launch.
    func expected(as name: NodeName, launch: String, sharedLevel: Int?, sharesNVLink: Bool) -> NodeState {
        var node = self
        node.name = name
        node.labels["kubernetes.io/hostname"] = name.rawValue
        for level in node.topologyPath.indices where node.topologyPath[level] == nil {
            let isShared = sharedLevel.map { level <= $0 } ?? false
            node.topologyPath[level] = isShared ? "(launch \(launch))" : "(\(name))"
        }
        if sharesNVLink { node.expect(nvlinkDomain: "(launch \(launch))") }
        return node
    }

    /// Whether the pod would fit on the node if that were empty.
    package func runs(_ pod: PodState) -> Bool { CoverProblem.runs(pod, on: self) }

    /// Also sets the label by which a pod affinity asks for one NVLink domain.
    package mutating func expect(nvlinkDomain domain: String) {
        self.nvlinkDomain = domain
        self.labels["nvidia.com/gpu.clique"] = domain
    }
}

extension NodePool {
    /// The node that a machine of one of the pool's offerings will become; nil if the pool does not have the offering.
    public func expectedNode(_ key: OfferingKey, as name: NodeName, launch: String) -> NodeState? {
        self.offerings.first { $0.key == key }?.template.expected(
            as: name, launch: launch, sharedLevel: self.launchLevel, sharesNVLink: self.launchSharesNVLink)
    }

    /// The same for a launch that has chosen values for `openLabels`.
    package func expectedNode(
        _ key: OfferingKey, as name: NodeName, launch: String, labels: [String: String]
    ) -> NodeState? {
        var node = self.expectedNode(key, as: name, launch: launch)
        if !labels.isEmpty { node?.labels.merge(labels) { $1 } }
        return node
    }
}

extension NodeOffering {
    /// Whether the pod fits on an empty node of this offering.
    package func runs(_ pod: PodState) -> Bool { CoverProblem.runs(pod, on: self.template) }
}
