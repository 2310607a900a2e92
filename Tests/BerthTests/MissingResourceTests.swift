import Testing

@Suite("A resource that no node has")
struct MissingResourceTests {
    @Test("a cluster without any accelerator may lack the device plugin", arguments: ["", "amd.com/gpu: 1"])
    func plugin(offers: String) {
        let plan = SmallPlan([SmallPlan.machine(offers), SmallPlan.consumer("new", "nvidia.com/gpu: 1")])
        #expect(plan.table.contains("its device plugin") == offers.isEmpty, "\(plan.table)")
    }

    @Test("the reason lists the other resources of its vendor")
    func wrongName() {
        let plan = SmallPlan([
            SmallPlan.machine("a.io/vmemory: 8, b.io/port: 1"), SmallPlan.consumer("new", "a.io/memory: 1"),
        ])
        #expect(plan.table.contains("nodes offer a.io/vmemory\n"), "\(plan.table)")
    }

    @Test("a pool that scales up from zero needs no hint")
    func emptyPool() {
        let plan = SmallPlan(
            [SmallPlan.machine(""), SmallPlan.consumer("new", "nvidia.com/gpu: 1")],
            configuration: "pools: [{name: gpu, instanceTypes: [g5.48xlarge], zones: [us-east-1a]}]")
        #expect(plan.purchaseCount == 1 && !plan.table.contains("its device plugin"))
    }
}
