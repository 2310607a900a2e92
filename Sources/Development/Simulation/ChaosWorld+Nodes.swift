import ControlLoop
import SchedulingModel

/// Faults of nodes, and their recovery.
extension ChaosWorld {
    mutating func anyNode() -> NodeState? {
        let names = self.store.nodes.keys.sorted()
        return names.isEmpty ? nil : self.store.nodes[self.generator.pick(names)]
    }

    mutating func failNode() {
        guard var node = self.anyNode(), !node.taints.contains(.notReady) else { return }
        self.count("node not ready")
        self.note("\(node.name) is not ready")
        node.taints.append(.notReady)
        self.store.put(node)
        self.after(2000...40_000, .healNode(node.name))
    }

    mutating func cordonNode() {
        guard var node = self.anyNode(), !node.taints.contains(.unschedulable) else { return }
        self.count("node cordoned")
        node.taints.append(.unschedulable)
        self.store.put(node)
        self.after(2000...40_000, .healNode(node.name))
    }

    mutating func removeNode() {
        guard let node = self.anyNode() else { return }
        self.count("node lost")
        self.note("\(node.name) is lost")
        if let machine = node.machine { self.loseNode(of: machine) }
        self.store.remove(node.name)
        self.after(1000...60_000, .healNode(node.name))
    }

    /// Decides whether the machine disappears with its node, or stays and registers again.
    private mutating func loseNode(of machine: MachineID) {
        // Karpenter deletes the machine of a deleted Node.
        if self.cloud.seller == .karpenter || self.generator.once(in: 2) { return self.take(machine) }
        guard self.cloud.seller == .autoscaler else { return }
        // The labels and annotations that Berth wrote are lost with the Node object.
        self.cloud.label(machine, "")
        self.autoscaler.protected.remove(machine)
    }

    /// Replaces a node by one with the same name and other hardware.
    mutating func replaceNode() {
        guard let node = self.anyNode(), node.machine == nil else { return }
        self.count("node replaced under its name")
        self.store.remove(node.name)
        var hardware: Hardware = self.anyHardware()
        if self.hasModels { hardware.model = self.generator.pick(Self.models) }
        self.hardware[node.name] = hardware
        self.heal(node.name)
    }

    mutating func shrinkNode() {
        guard var node = self.anyNode(), let pool = node.devicePools.first else { return }
        self.count("devices lost")
        let left = Hardware(
            devices: self.generator.int(in: 0...pool.deviceCount - 1), slotsPerDevice: pool.slotsPerDevice,
            model: pool.product)
        self.note("\(node.name) has \(left.devices) devices left")
        let shrunk = NodeState.simulated(node.name.rawValue, left, rack: nil)
        node.allocatable = shrunk.allocatable
        node.devicePools = shrunk.devicePools
        self.store.put(node)
        self.after(2000...60_000, .healNode(node.name))
    }

    mutating func moveNode() {
        guard let node = self.anyNode() else { return }
        self.count("node moved to another rack")
        var moved = node
        let rack = self.generator.pick(["r0", "r1", nil])
        moved.labels["rack"] = rack
        moved.topologyPath = [rack]
        self.store.put(moved)
    }

    mutating func relabelNode() {
        guard var node = self.anyNode() else { return }
        self.count("node label changed")
        node.labels["disk"] = node.labels["disk"] == nil ? "fast" : nil
        self.store.put(node)
    }

    mutating func heal(_ name: NodeName) {
        guard var node = self.asDelivered(name) else { return }
        // The node becomes ready again, and the taints of Berth and Karpenter stay.
        node.taints = self.store.nodes[name]?.taints.filter { $0.key.contains("berth") || $0 == .disrupted } ?? []
        node.isHiddenFromKarpenter = self.store.nodes[name]?.isHiddenFromKarpenter ?? false
        node.labels[NodeState.driftLabel] = self.store.nodes[name]?.labels[NodeState.driftLabel]
        node.healthFacts.reports = self.health.lastingReports[name] ?? []
        node.drainSeconds = self.store.nodes[name]?.drainSeconds
        if self.store.nodes[name] != node { self.store.put(node) }
        for pod in self.store.pods(on: name) {
            if self.stuckPods.contains(pod.key), self.isHealing || self.generator.once(in: 2) {
                self.after(500...5000, .end(pod.key, uid: pod.observed.uid))
            } else if !pod.isRunning {
                self.after(20...1500, .kubelet(pod.key, uid: pod.observed.uid))
            }
        }
    }

    /// The node in its original state; nil if its machine is gone.
    private func asDelivered(_ name: NodeName) -> NodeState? {
        if let hardware = self.hardware[name] {
            let rack = self.store.nodes[name]?.topologyPath.first ?? "r0"
            return .simulated(name.rawValue, hardware, rack: rack)
        }
        return self.cloud.instances[MachineID(name.rawValue)].flatMap { $0.isGone ? nil : self.cloud.node($0) }
    }
}
