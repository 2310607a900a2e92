public import SchedulingModel

/// Random small clusters whose pods claim devices: whole devices, partitions, and devices that several claims share.
public struct ClaimWorldMaker {
    private var generator: SeededGenerator

    public init(seed: UInt64) { self.generator = SeededGenerator(seed: seed) }

    public static let anyDevice = DeviceSelection(deviceClass: "any")
    public static let largeDevice = DeviceSelection(deviceClass: "any", conditions: ["large"])
    private static let root = "resource.kubernetes.io/pcieRoot"
    private static let side = "resource.kubernetes.io/numaNode"

    /// A random cluster with two or three nodes and five pending pods.
    public mutating func snapshot() -> ClusterSnapshot {
        let inventories = [self.wholeDevices(), self.parts(), self.sharedDevices()]
        let nodes = (0...self.generator.int(in: 1...2)).map { index in
            var node = NodeState.node("n\(index)")
            node.claimableDevices = self.generator.pick(inventories)
            return node
        }
        let pods = (0..<5).map { index in
            var pod = PodState.pod("p\(index)")
            pod.constraints.deviceClaims = [self.claim()]
            if self.generator.once(in: 4) { pod.constraints.deviceClaims.append(self.claim()) }
            if self.generator.once(in: 5) { pod.constraints.deviceClaims = [self.sharedClaim] }
            return pod
        }
        return ClusterSnapshot(nodes: nodes, pods: pods)
    }

    /// The shared claim. It is the same for all pods that use it.
    private let sharedClaim: DeviceClaim = {
        var claim = DeviceClaim(name: "ours", sharedName: "ml/ours")
        claim.requests = [.init(name: "r", alternatives: [.init(selection: Self.anyDevice)])]
        return claim
    }()

    // MARK: Devices

    private mutating func wholeDevices() -> DeviceInventory {
        let devices = (0..<self.generator.int(in: 2...5)).map { index in
            var device = ClaimableDevice(driver: "gpu.example.com", name: "gpu-\(index)")
            device.attributes = [Self.root: index / 2, Self.side: index / 3]
            if self.generator.once(in: 6) { device.attributes[Self.side] = nil }
            if self.generator.once(in: 6) { device.taints = [Taint(key: "sick", effect: .noSchedule)] }
            return device
        }
        return self.inventory(devices, [])
    }

    /// One device that can be allocated whole, in halves or in quarters.
    private mutating func parts() -> DeviceInventory {
        let counters = (0..<4).map { SharedCounter(name: "gpu.example.com/set/slice-\($0)", amount: 1000) }
        let slices = [Array(0..<4), [0, 1], [2, 3], [0], [1], [3]]
        let devices = slices.enumerated().map { index, own in
            var device = ClaimableDevice(driver: "gpu.example.com", name: "part-\(index)")
            device.attributes = [Self.root: 0, Self.side: index % 2]
            device.capacities = [.init(name: "gpu.example.com/memory", amount: Int64(own.count) * 10_000)]
            device.draws = own.map { .init(counter: $0, amount: 1000) }
            return device
        }
        return self.inventory(devices, counters)
    }

    private mutating func sharedDevices() -> DeviceInventory {
        let devices = (0..<self.generator.int(in: 1...3)).map { index in
            var device = ClaimableDevice(driver: "gpu.example.com", name: "share-\(index)")
            device.attributes = [Self.root: index]
            let rounding = self.generator.pick([
                CapacityRounding(), CapacityRounding(defaultAmount: 10_000), CapacityRounding(steps: [10_000, 25_000]),
                CapacityRounding(range: .init(minimum: 5000, maximum: 30_000, step: 10_000)),
            ])
            device.capacities = [.init(name: "gpu.example.com/memory", amount: 40_000, rounding: rounding)]
            device.servesSeveralClaims = true
            return device
        }
        return self.inventory(devices, [])
    }

    private mutating func inventory(_ devices: [ClaimableDevice], _ counters: [SharedCounter]) -> DeviceInventory {
        let large = devices.indices.filter { _ in !self.generator.once(in: 3) }
        return DeviceInventory(
            devices: devices, counters: counters,
            selections: [
                Self.anyDevice: SelectedDevices(matching: Array(devices.indices)),
                Self.largeDevice: SelectedDevices(matching: large),
            ])
    }

    // MARK: Claims

    private mutating func claim() -> DeviceClaim {
        var claim = DeviceClaim(name: "claim")
        claim.requests = (0..<self.generator.int(in: 1...2)).map { index in
            let count = self.generator.once(in: 4) ? 2 : 1
            return .init(name: "r\(index)", alternatives: (0..<count).map { self.alternative("a\($0)") })
        }
        let takesAll = claim.requests.contains { $0.alternatives.contains { $0.count == nil } }
        // A constraint that conflicts with a request for all devices would make kube-scheduler fail.
        if !takesAll, self.generator.once(in: 2) {
            claim.constraints = [
                .init(
                    attribute: self.generator.pick([Self.root, Self.side]),
                    rule: self.generator.once(in: 2) ? .equal : .distinct,
                    requests: self.generator.pick([[], ["r0"], ["r0/a0", "r1"]]))
            ]
        }
        return claim
    }

    private mutating func alternative(_ name: String) -> DeviceClaim.Alternative {
        var alternative = DeviceClaim.Alternative(
            name: name, selection: self.generator.pick([Self.anyDevice, Self.anyDevice, Self.largeDevice]),
            count: self.generator.pick([1, 1, 1, 2, 2, 3, nil]))
        if self.generator.once(in: 8) { alternative.hasAdminAccess = true }
        if self.generator.once(in: 4) { alternative.tolerations = [Toleration(key: "sick")] }
        if self.generator.once(in: 3) {
            alternative.capacities = [
                self.generator.pick(["memory", "gpu.example.com/memory"]): self.generator.pick([8000, 12_000, 20_000])
            ]
        }
        return alternative
    }
}
