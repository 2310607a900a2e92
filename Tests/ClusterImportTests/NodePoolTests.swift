import ClusterImport
import KubernetesAPI
import SchedulingModel
import Testing

@Suite("Node pools")
struct NodePoolTests {
    private func pools(_ pool: String) -> (pools: [NodePool], findings: [String]) {
        let (configuration, findings) = BerthConfiguration.read(
            "apiVersion: berth.dev/v1alpha1\nkind: BerthConfiguration\npools:\n- \(pool)\n", file: "berth.yaml")
        #expect(findings.map(\.description) == [])
        let topology = Topology(levels: [.init(name: "zone", labelKey: "topology.kubernetes.io/zone")])
        let built = NodePoolBuilder(configuration: configuration, topology: topology).pools()
        return (built.pools, built.findings.map(\.found))
    }

    @Test("a pool does not grow beyond its TPU slice", arguments: [4, 8])
    func tpuSlice(maxNodes: Int) {
        let pools = self.pools(
            "{name: a, instanceTypes: [ct5lp-hightpu-4t], zones: [x], maxNodes: \(maxNodes), "
                + "prices: [{instanceType: ct5lp-hightpu-4t, capacityType: spot, usdPerHour: 2}], "
                + "labels: {cloud.google.com/gke-tpu-topology: 4x4}}"
        ).pools
        #expect(pools.map(\.maxNodes) == [4])
    }

    @Test(
        "cards that a pool declares under another name are not also offered whole",
        arguments: ["gpu.shared", "mig-3g.20gb"])
    func renamedCards(name: String) {
        let pools: [NodePool] = self.pools(
            "{name: a, instanceTypes: [p4d.24xlarge], zones: [x], allocatable: {nvidia.com/\(name): '16'}}"
        ).pools
        #expect(pools.first?.offerings.first?.template.devicePools.map(\.resource.rawValue) == ["nvidia.com/\(name)"])
    }

    @Test(
        "the cards that a pool's MIG slices do not need stay whole",
        arguments: [
            ("nvidia.com/mig-1g.5gb: '7'", 7), ("nvidia.com/mig-1g.5gb: '28'", 4), ("nvidia.com/mig-1g.5gb: '56'", 0),
            ("nvidia.com/mig-4g.20gb: '8'", 0), ("nvidia.com/mig-1g.10gb: '8'", 6),
            ("nvidia.com/mig-1g.5gb: '4', nvidia.com/mig-2g.10gb: '2', nvidia.com/mig-3g.20gb: '2'", 6),
            ("nvidia.com/mig-1g.5gb: '7', nvidia.com/gpu: '3'", 3),
        ])
    func slicedCards(allocatable: String, wholeCount: Int64) {
        let pools: [NodePool] = self.pools(
            "{name: a, instanceTypes: [p4d.24xlarge], zones: [x], allocatable: {\(allocatable)}}"
        ).pools
        #expect(pools.first?.offerings.first?.template.allocatable[.nvidiaGPU] == wholeCount)
    }

    @Test("a new T4 has the memory that it will report", arguments: ["g4dn.xlarge", "n1-standard-4+1xT4"])
    func reportedMemory(type: String) {
        let pools: [NodePool] = self.pools("{name: a, instanceTypes: [\(type)], zones: [x]}").pools
        #expect(pools.first?.offerings.first?.template.devicePools.first?.memoryMiBPerDevice == 15_360)
    }

    @Test("each type is offered in each zone and capacity type with a price, as the node that it would become")
    func offerings() throws {
        let (pools, findings) = self.pools("{name: a, instanceTypes: [p4d.24xlarge, p3.16xlarge], zones: [x, z]}")
        #expect(findings == [])
        let keys = pools.flatMap(\.offerings).map(\.key.description)
        #expect(
            keys == [
                "p4d.24xlarge spot in x", "p4d.24xlarge on-demand in x", "p4d.24xlarge spot in z",
                "p4d.24xlarge on-demand in z", "p3.16xlarge on-demand in x", "p3.16xlarge on-demand in z",
            ])
        let node = try #require(pools.first?.offerings.first?.template)
        #expect(node.pool(for: .nvidiaGPU)?.deviceCount == 8)
        #expect(node.pool(for: .nvidiaGPU)?.memoryMiBPerDevice == 40_960)
        #expect(node.allocatable[ResourceName("vpc.amazonaws.com/efa")] == 4)
        // EKS reserves 310 thousandths of a core on a node with 96 cores.
        #expect(node.allocatable[.cpu] == 95_690)
        #expect(node.topologyPath == ["x"])
    }

    @Test(
        "if NVIDIA's driver publishes GPUs for claims, a new machine has these, and none of a device plugin")
    func claimedDevices() throws {
        let (configuration, _) = BerthConfiguration.read(
            "apiVersion: berth.dev/v1alpha1\nkind: BerthConfiguration\npools:\n- "
                + "{name: a, instanceTypes: [p5.48xlarge, g6.xlarge], zones: [x]}\n", file: "berth.yaml")
        let large = "device.capacity['gpu.nvidia.com'].memory.compareTo(quantity('40Gi')) >= 0"
        let cluster = ManifestImport.cluster(
            """
            {apiVersion: resource.k8s.io/v1, kind: DeviceClass, metadata: {name: gpu.nvidia.com}, \
            spec: {selectors: [{cel: {expression: "device.driver == 'gpu.nvidia.com'"}}]}}
            """,
            """
            {apiVersion: resource.k8s.io/v1, kind: ResourceClaimTemplate, metadata: {name: large}, spec: {spec: {devices: \
            {requests: [{name: gpu, exactly: {deviceClassName: gpu.nvidia.com, selectors: [{cel: {expression: "\(large)"}}]}}]}}}}
            """, configuration: configuration)
        let pools = NodePoolBuilder(
            configuration: configuration, topology: cluster.snapshot.topology, surroundings: cluster.surroundings
        ).pools().pools
        let selection = DeviceSelection(deviceClass: "gpu.nvidia.com", conditions: [large])
        for (type, count) in [("p5.48xlarge", 8), ("g6.xlarge", 0)] {
            let node = try #require(pools[0].offerings.first { $0.key.instanceType == type }?.template)
            #expect(node.claimableDevices?.selections[selection]?.matching.count == count, "\(type)")
            #expect(node.allocatable[.nvidiaGPU] == 0 && node.devicePools.isEmpty)
        }
    }

    @Test("a configured price takes precedence over the catalogue's, in its zone")
    func ownPrice() {
        let price = "{instanceType: p4d.24xlarge, capacityType: spot, zone: z, usdPerHour: 5}"
        let (pools, _) = self.pools(
            "{name: a, instanceTypes: [p4d.24xlarge], zones: [x, z], capacityTypes: [spot], prices: [\(price)]}")
        #expect(pools.flatMap(\.offerings).map(\.pricePerHourMicroUSD) == [8_000_100, 5_000_000])
    }

    @Test("labels for sharing give a pool of shared GPUs")
    func shared() throws {
        let labels = "{nvidia.com/gpu.replicas: '4', nvidia.com/gpu.sharing-strategy: time-slicing}"
        let (pools, _) = self.pools(
            "{name: a, instanceTypes: [p4d.24xlarge], zones: [x], labels: \(labels), allocatable: {nvidia.com/gpu: 32}}"
        )
        let pool = try #require(pools.first?.offerings.first?.template.pool(for: .nvidiaGPU))
        #expect(pool.kind == .shared(slotsPerDevice: 4, isolation: .timeSlicing))
        #expect(pool.deviceCount == 8)
    }

    @Test("priority, warm nodes, schedules and budgets are read")
    func times() throws {
        let night = "{from: '22:00', until: '06:00', minNodes: 4}"
        let office = "{days: [mon, fri], from: '08:00', until: '24:00', nodes: 20%}"
        let (pools, _) = self.pools(
            """
            {name: a, instanceTypes: [p4d.24xlarge], zones: [x], priority: 5, warmNodes: 2, schedules: [\(night)], bootSeconds: 420,
              disruptionBudgets: [{nodes: 3}, \(office)]}
            """)
        let pool = try #require(pools.first)
        #expect(pool.priority == 5)
        #expect(pool.warmNodes == 2)
        #expect(pool.bootSeconds == 420)
        #expect(pool.schedules == [.init(window: WeeklyWindow(startMinute: 1320, minuteCount: 480), minNodes: 4)])
        #expect(
            pool.disruptionBudgets == [
                .init(limit: .count(3)),
                .init(
                    limit: .percent(20), window: WeeklyWindow(days: [.mon, .fri], startMinute: 480, minuteCount: 960)),
            ])
    }

    @Test("types without a shape or a price, and unknown levels, are named")
    func findings() {
        let (_, findings) = self.pools(
            "{name: a, instanceTypes: [p9.huge, p5e.48xlarge], zones: [x], launchShares: rack}")
        #expect(findings == ["machine type p9.huge", "p5e.48xlarge without a price", "launchShares rack"])
    }

    @Test("the machines of a block of UltraServers end 30 minutes earlier than others")
    func blockEnd() {
        let ends = ["p5.48xlarge", "p6e-gb200.36xlarge"].map { type in
            self.pools(
                "{name: a, instanceTypes: [\(type)], zones: [x], capacityTypes: [reserved], "
                    + "reservations: [{instanceType: \(type), zone: x, blockEnd: '1970-01-01T02:00:00Z'}]}"
            ).pools.first?.offerings.first?.endSeconds
        }
        #expect(ends == [4800, 3000])
    }

    @Test("a GB200 machine at AWS has EFA interfaces")
    func gb200Interfaces() {
        let pools = self.pools(
            "{name: a, instanceTypes: [p6e-gb200.36xlarge], zones: [x], capacityTypes: [reserved], "
                + "reservations: [{instanceType: p6e-gb200.36xlarge, zone: x}]}"
        ).pools
        #expect(pools.first?.offerings.first?.template.allocatable[ResourceName("vpc.amazonaws.com/efa")] == 4)
    }

    @Test("a request waits for days only in GKE's queue")
    func queueWait() {
        let waits = ["queued-provisioning.gke.io", "best-effort-atomic-scale-up.autoscaling.x-k8s.io"].map { name in
            self.pools(
                "{name: a, instanceTypes: [a3-highgpu-8g], zones: [x], capacityTypes: [on-demand], "
                    + "provider: {provisioningRequests: {class: \(name), namespace: ml}}}"
            ).pools.first?.launchWaitSeconds
        }
        #expect(waits == [604_800, 900])
    }

    @Test("a node pool of a dynamic slice is one partition")
    func partition() {
        let node = """
            {apiVersion: v1, kind: Node, status: {capacity: {cpu: 8, memory: 32Gi, google.com/tpu: 4}},
             metadata: {name: n, labels: {node.kubernetes.io/instance-type: tpu7x-standard-4t,
              topology.kubernetes.io/zone: x, cloud.google.com/gke-nodepool: a,
              cloud.google.com/gke-tpu-topology: 4x4x8, cloud.google.com/gke-tpu-slice: big}}}
            """
        let pool = FoundPool.all(in: ManifestReader.read(node, file: "f").objects).first?.settings
        #expect(pool?.maxNodes == 15)
        #expect(pool?.labels["cloud.google.com/gke-tpu-topology"] == "4x4x4")
    }
}
