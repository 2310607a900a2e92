import SchedulingModel

/// The requests, labels and constraints that several pods of a `SmallWorld` share.
struct SmallWorldPodShape {
    static let profile = "1g.5gb"
    static let slice = ResourceName("nvidia.com/mig-1g.5gb")

    private(set) var pod: PodState

    /// - Parameter rarity: The factor by which each constraint becomes less frequent.
    init(_ generator: inout SeededGenerator, rarity: Int) {
        var pod = PodState(key: PodKey(namespace: "ml", name: "shape"))
        pod.labels = ["app": generator.pick(["x", "y"])]
        pod.requests[.cpu] = Int64(generator.int(in: 0...3)) * 1000
        pod.requests[.memory] = Int64(generator.int(in: 0...3))
        if let request = Self.deviceRequest(&generator) {
            pod.deviceRequests = [request]
            // A fraction requested by an annotation is not part of the resource requests.
            let isByAnnotation = request.kind == .fraction && generator.once(in: 2)
            if !isByAnnotation { pod.requests[request.resource] = Int64(request.count) }
        }
        pod.constraints = Self.constraints(&generator, rarity: rarity)
        self.pod = pod
    }

    /// Adds uses of volumes, required features, and a second container with a GPU.
    mutating func addStorage(_ generator: inout SeededGenerator, rarity: Int) {
        if generator.once(in: 5 * rarity) {
            let disks = [("n0", 0), ("n0", 1), ("n1", 2)].map { FreeVolume.local("disk-\($0.1)", on: $0.0) }
            let one = VolumeUse.takesOne(of: disks, storageClass: "local")
            self.pod.constraints.volumeUses = generator.pick([
                [.onePod(claim: "ml/data")], [.attached(driver: "csi", count: 1)], [.attached(driver: "csi", count: 2)],
                [.shared(volume: "ml/home", driver: "csi")],
                [.shared(volume: "ml/home", driver: "csi"), .attached(driver: "csi", count: 1)],
                [.inlineDisk(name: "disk", isReadOnly: true)], [.inlineDisk(name: "disk", isReadOnly: false)], [one],
                [one, one],
            ])
        }
        if generator.once(in: 12 * rarity) { self.pod.constraints.nodeFeatures = ["feature"] }
        if generator.once(in: 6), let request = self.pod.deviceRequests.first, request.kind == .slot, request.count == 1
        {
            self.pod.deviceRequests.append(request)
            self.pod.requests[request.resource] += 1
        }
    }

    /// Adds random rules to a fractional GPU request: it may need an idle GPU, all of a GPU's compute, or one of
    /// certain GPUs.
    mutating func addCardRules(_ generator: inout SeededGenerator) {
        guard let request = self.pod.deviceRequests.first, request.kind == .fraction else { return }
        self.pod.deviceRequests[0].needsIdleDevices = generator.once(in: 4)
        if request.memoryMiBPerDevice != nil, generator.once(in: 4) {
            self.pod.deviceRequests[0].thousandthsPerDevice = 1000
        }
        if generator.once(in: 3) {
            self.pod.constraints.deviceChoices = [
                NodeName("n0"): [DeviceSet([1])], NodeName("n1"): [DeviceSet([0]), DeviceSet([1, 2])],
                NodeName("n2"): [DeviceSet()],
            ]
        }
    }

    private static func deviceRequest(_ generator: inout SeededGenerator) -> DeviceRequest? {
        switch generator.int(in: 0...9) {
        case 0, 1: nil
        case 2, 3, 4: DeviceRequest(resource: .nvidiaGPU, kind: .whole, count: generator.int(in: 1...3))
        case 5, 6, 7:
            DeviceRequest(
                resource: .nvidiaGPU, kind: .slot, count: generator.once(in: 6) ? 2 : 1,
                memoryMiBPerDevice: generator.pick([nil, nil, 6, 8, 12, 13]))
        case 8: Self.fraction(&generator)
        default:
            DeviceRequest(
                resource: Self.slice, kind: .mig(profile: Self.profile), count: generator.int(in: 1...2))
        }
    }

    private static func fraction(_ generator: inout SeededGenerator) -> DeviceRequest {
        let count = generator.once(in: 5) ? 2 : 1
        if generator.once(in: 2) {
            return DeviceRequest(
                resource: .nvidiaGPU, kind: .fraction, count: count, memoryMiBPerDevice: generator.pick([8, 12, 13]))
        }
        return DeviceRequest(
            resource: .nvidiaGPU, kind: .fraction, count: count, thousandthsPerDevice: generator.pick([250, 500, 501]))
    }

    // MARK: Constraints

    private static func constraints(_ generator: inout SeededGenerator, rarity: Int) -> SchedulingConstraints {
        var constraints = SchedulingConstraints()
        if generator.once(in: 8 * rarity) { constraints.nodeSelector = ["pool": "a"] }
        if generator.once(in: 8 * rarity) { constraints.requiredNodeAffinity = Self.affinity(&generator) }
        if generator.once(in: 8 * rarity) {
            let preferred = NodeSelectorTerm(labels: [LabelRequirement(key: "pool", .isIn(["b"]))])
            constraints.preferredNodeAffinity = [Weighted(weight: 10, term: preferred)]
        }
        if generator.once(in: 2) {
            constraints.tolerations = [
                Toleration(key: "gpu", match: generator.pick([.exists, .equal("yes"), .equal("no")]))
            ]
        }
        if generator.once(in: 9 * rarity) {
            let address = generator.pick(["0.0.0.0", "10.0.0.1", "10.0.0.2"])
            constraints.hostPorts = [HostPort(address: address, port: generator.int(in: 80...81))]
        }
        if generator.once(in: 8 * rarity) { constraints.requiredPodAntiAffinity = [Self.podTerm(&generator)] }
        if generator.once(in: 10 * rarity) { constraints.requiredPodAffinity = [Self.podTerm(&generator)] }
        if generator.once(in: 8 * rarity) { constraints.topologySpread = Self.spread(&generator) }
        if generator.once(in: 14 * rarity) { constraints.volumes = Self.volumes(&generator) }
        return constraints
    }

    private static func affinity(_ generator: inout SeededGenerator) -> NodeSelector {
        let inPool = LabelRequirement(key: "pool", .isIn([generator.pick(["a", "b"])]))
        let byName = LabelRequirement(key: "metadata.name", .isIn([generator.pick(["n0", "n1"])]))
        return generator.pick([
            NodeSelector([NodeSelectorTerm(labels: [inPool])]),
            NodeSelector([NodeSelectorTerm(labels: [LabelRequirement(key: "rack", .exists)])]),
            NodeSelector([NodeSelectorTerm(labels: [inPool]), NodeSelectorTerm(fields: [byName])]),
            NodeSelector([NodeSelectorTerm(labels: [LabelRequirement(key: "rack", .isNotIn(["r0"]))])]),
        ])
    }

    private static func podTerm(_ generator: inout SeededGenerator) -> PodAffinityTerm {
        PodAffinityTerm(
            selector: LabelSelector([LabelRequirement(key: "app", .isIn([generator.pick(["x", "y"])]))]),
            namespaces: generator.pick([["ml"], nil, ["other"]]),
            topologyKey: generator.pick(["kubernetes.io/hostname", "rack", "block"]))
    }

    private static func spread(_ generator: inout SeededGenerator) -> [TopologySpreadConstraint] {
        (0..<generator.int(in: 1...2)).map { _ in
            TopologySpreadConstraint(
                maxSkew: generator.int(in: 1...2),
                topologyKey: generator.pick(["kubernetes.io/hostname", "rack", "block"]),
                isRequired: !generator.once(in: 5),
                selector: LabelSelector([LabelRequirement(key: "app", .isIn([generator.pick(["x", "y"])]))]),
                minDomains: generator.pick([nil, nil, 2, 3]), honorsNodeAffinity: !generator.once(in: 4),
                honorsNodeTaints: generator.once(in: 3))
        }
    }

    private static func volumes(_ generator: inout SeededGenerator) -> VolumeConstraint {
        let block = LabelRequirement(key: "block", .isIn([generator.pick(["b0", "b1"])]))
        return generator.once(in: 4)
            ? .unavailable(claim: "data", why: "no such claim")
            : .nodes([NodeSelector([NodeSelectorTerm(labels: [block])])])
    }
}
