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

    @Test("a node that lists the resource with 0 is named", arguments: ["furiosa.ai/rngd", "new.io/chip"])
    func zero(resource: String) {
        let plan = SmallPlan([SmallPlan.machine("\(resource): 0"), SmallPlan.consumer("new", "\(resource): 1")])
        #expect(plan.table.contains("a lists 0 \(resource): check the driver"), "\(plan.table)")
    }

    @Test("a device of an unknown vendor may lack its plugin too")
    func unknownVendor() {
        #expect(
            SmallPlan([SmallPlan.machine(""), SmallPlan.consumer("new", "new.io/chip: 1")]).table.contains("plugin"))
    }

    @Test(
        "the holders of the GPUs are named, and other revisions of the same service first", arguments: ["llm", "other"])
    func holders(service: String) {
        func labels(_ service: String, _ revision: Int) -> String {
            "serving.knative.dev/service: \(service), serving.knative.dev/revision: r\(revision)"
        }
        let plan = SmallPlan([
            SmallPlan.node("a", gpus: 1),
            SmallPlan.pod("old", on: "a", gpus: 1, owner: "ReplicaSet/r1", labels: labels(service, 1)),
            SmallPlan.pod("new", on: nil, gpus: 1, owner: "ReplicaSet/r2", labels: labels("llm", 2)),
        ])
        let text = service == "llm" ? "its service hold GPUs: default/old" : "GPUs of a are held by default/old"
        #expect(plan.table.contains(text), "\(plan.table)")
    }

    @Test("a pool that scales up from zero needs no hint")
    func emptyPool() {
        let plan = SmallPlan(
            [SmallPlan.machine(""), SmallPlan.consumer("new", "nvidia.com/gpu: 1")],
            configuration: "pools: [{name: gpu, instanceTypes: [g5.48xlarge], zones: [us-east-1a]}]")
        #expect(plan.purchaseCount == 1 && !plan.table.contains("its device plugin"))
    }
}
