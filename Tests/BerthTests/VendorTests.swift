import Testing

@Suite("Accelerators of other vendors")
struct VendorTests {
    @Test(
        "a node that offers no devices points at its device plugin",
        arguments: [
            ("amd.com/gpu", "feature.node.kubernetes.io/amd-gpu: 'true'"),
            ("amd.com/cpx_nps4", "amd.com/gpu.device-id: 74a1"),
            ("gpu.intel.com/xe", "intel.feature.node.kubernetes.io/gpu: 'true'"),
            ("habana.ai/gaudi", "feature.node.kubernetes.io/pci-1da3.present: 'true'"),
            ("habana.ai/gaudi", "node.kubernetes.io/instance-type: dl1.24xlarge"),
            ("huawei.com/Ascend910", "accelerator: huawei-Ascend910"), ("furiosa.ai/rngd", "furiosa.ai/npu.count: '8'"),
        ])
    func silentNode(resource: String, label: String) {
        let plan = SmallPlan([
            SmallPlan.machine("\(resource): 0", metadata: "labels: {\(label)}"),
            SmallPlan.consumer("p", "\(resource): 1"),
        ])
        #expect(plan.table.contains("no allocatable \(resource): check the driver and the device plugin"))
    }

    @Test(
        "pods share an Ascend card until its memory or its cores are used",
        arguments: [(1000, 10, 3), (30000, 10, 2), (1000, 60, 1)])
    func ascend(memoryMiB: Int, cores: Int, fitting: Int) {
        let card = "huawei.com/Ascend910B"
        let cards = #"[{"id": "n0", "count": 4, "devmem": 65536, "devcore": 100, "health": true}]"#
        let node = SmallPlan.machine(
            "\(card): 4", metadata: "annotations: {hami.io/node-register-Ascend910B: '\(cards)'}")
        let limits = "\(card): 1, \(card)-memory: \(memoryMiB), \(card)-core: \(cores)"
        let pods = ["p", "q", "r"].map { SmallPlan.consumer($0, limits) }
        #expect(SmallPlan([node] + pods).placed.count == fitting)
        #expect(SmallPlan([SmallPlan.machine("\(card): 2")] + pods).placed.count == 2)
    }

    @Test("the reason for more memory than a card has states no free amount that differs from the fix")
    func ascendTooLarge() {
        let card = "huawei.com/Ascend910B"
        let cards = #"[{"id": "n0", "count": 4, "devmem": 65536, "devcore": 100, "health": true}]"#
        let plan = SmallPlan([
            SmallPlan.machine("\(card): 4", metadata: "annotations: {hami.io/node-register-Ascend910B: '\(cards)'}"),
            SmallPlan.consumer("p", "\(card): 1, \(card)-memory: 1000"),
            SmallPlan.consumer("q", "\(card): 1, \(card)-memory: 70000"),
        ])
        #expect(plan.table.contains("requested 70000 MiB on one \(card), each has only 65536"), "\(plan.table)")
    }

    @Test("a pod that waits for a Neuron chip learns of its cores")
    func neuronCores() {
        let node = SmallPlan.machine("aws.amazon.com/neuron: 1, aws.amazon.com/neuroncore: 4")
        let plan = SmallPlan([node] + ["p", "q"].map { SmallPlan.consumer($0, "aws.amazon.com/neuron: 1") })
        #expect(plan.table.contains("also offered as 4 aws.amazon.com/neuroncore"))
    }

    @Test("huge pages are a multiple of the page size", arguments: [("256", false), ("3Mi", false), ("256Mi", true)])
    func hugePages(amount: String, isValid: Bool) {
        let plan = SmallPlan([
            SmallPlan.machine("hugepages-2Mi: 1Gi"), SmallPlan.consumer("p", "cpu: 1, hugepages-2Mi: \(amount)"),
        ])
        #expect(plan.pending.isEmpty == isValid)
        #expect(plan.table.contains("a multiple of 2Mi") != isValid)
    }

    @Test("a reason speaks of NVLink domains")
    func nvlinkDomain() {
        let marks = "annotations: {berth.dev/pod-group: g, berth.dev/topology-required: nvlink}"
        let plan = SmallPlan(
            ["a", "b"].map { SmallPlan.node($0, labels: "nvidia.com/gpu.clique: \($0)") }
                + ["p", "q"].map { SmallPlan.consumer($0, "nvidia.com/gpu: 8", metadata: marks) })
        #expect(plan.table.contains("no single NVLink domain fits the gang"), "\(plan.table)")
    }
}
