import SchedulingModel

/// The devices of a complete node, which the next node of its pool and machine type is expected to have.
struct SeenDevices: Hashable {
    struct Key: Hashable {
        var pool: String
        var instanceType: String
    }

    /// Has only the node's name and devices, so that its other changes do not count as news.
    let source: SeenNode

    init(of seen: SeenNode) {
        var node: NodeState = NodeState(name: seen.node.name, devicePools: seen.node.devicePools)
        for entry in seen.node.allocatable.entries where entry.name.isExtended {
            node.allocatable[entry.name] = entry.amount
        }
        (node.claimableDevices, node.numa) = (seen.node.claimableDevices, seen.node.numa?.empty)
        var source: SeenNode = SeenNode(kind: seen.kind, node: node)
        (source.sinceMillis, source.template, source.isSettled) = (seen.sinceMillis, seen.template, seen.isSettled)
        self.source = source
    }

    /// Replaces the template's devices.
    ///
    /// - Parameter isCurrent: Whether the pool had the same settings when the node was launched. If not, the amounts in
    ///   the settings take precedence.
    func apply(to template: inout NodeState, of pool: NodePool, isCurrent: Bool) {
        let real: NodeState = self.source.node
        // A driver that is missing on one node may only be restarting.
        if real.hasDrivers(of: template), real.brokenDevices(besides: template).isEmpty,
            real.claimableDevices?.incompleteDrivers.isEmpty ?? true
        {
            template.claimableDevices = real.claimableDevices
        } else if real.devicePools.isEmpty {
            return
        }
        let resources: [ResourceName] = (template.devicePools + real.devicePools).map(\.resource)
        guard isCurrent || resources.allSatisfy({ pool.declaredAllocatable[$0] == 0 }) else { return }
        for resource in resources { template.allocatable[resource] = real.allocatable[resource] }
        (template.devicePools, template.numa) = (real.devicePools, real.numa)
    }
}
