import PlanReport
import SchedulingModel
import Testing

@Suite("plan report")
struct PlanReportTests {
    @Test("the JSON plan has the documented keys in the documented order, to the byte")
    func json() throws {
        #expect(try Golden.matches(SamplePlan.report.json(), "sample.json"))
    }

    @Test("the page's document has the plan, every GPU with its pod, and the requests of pending pods, to the byte")
    func page() throws {
        let refresh = PageRefresh(url: "page.json", everySeconds: 5)
        let document = SamplePlan.report.pageDocument(title: "sample", atSeconds: 1_700_000_000, refresh: refresh)
        #expect(try Golden.matches(document.text + "\n", "sample-page.json"))
        let later = SamplePlan.report.pageDocument(atSeconds: 1_700_000_005)
        #expect(later.version == document.version)
    }

    @Test("the page draws a node whose GPUs only a DRA driver publishes")
    func claimableGPUs() {
        var node = NodeState(name: NodeName("dra"))
        node.claimableDevices = DeviceInventory(devices: [ClaimableDevice(driver: "gpu.nvidia.com", name: "gpu-0")])
        let report = PlanReport(plan: Plan(), snapshot: ClusterSnapshot(nodes: [node], pods: []))
        #expect(
            report.pageDocument(atSeconds: 0).text.contains(#""nodesWithoutGPUs":0,"levels":[],"nodes":[{"name":"dra""#)
        )
    }

    @Test("the page does not count a claimed network interface as a GPU")
    func claimedInterface() {
        let (gpu, nic) = (DeviceSelection(deviceClass: "gpu"), DeviceSelection(deviceClass: "nic"))
        var node = NodeState(name: NodeName("dra"))
        node.claimableDevices = DeviceInventory(
            devices: ["gpu.nvidia.com", "dra.net"].map { ClaimableDevice(driver: $0, name: "d") },
            selections: [gpu: SelectedDevices(matching: [0]), nic: SelectedDevices(matching: [1])])
        var plan = Plan()
        plan.pending = [SamplePlan.report.plan.pending[0]]
        var pod = PodState(key: plan.pending[0].pod)
        let requests = [gpu, nic].map {
            DeviceClaim.Request(name: $0.deviceClass, alternatives: [.init(selection: $0, count: 1)])
        }
        pod.constraints.deviceClaims = [DeviceClaim(name: "c", requests: requests)]
        let report = PlanReport(plan: plan, snapshot: ClusterSnapshot(nodes: [node], pods: [pod]))
        #expect(report.pageDocument(atSeconds: 0).text.contains(#""waiting":[{"pod":"\#(pod.key)","gpus":1}]"#))
    }

    @Test("the table shows gangs, single pods, pending pods grouped by reason, and the summary")
    func table() throws {
        #expect(try Golden.matches(SamplePlan.report.table(), "sample.txt"))
    }

    @Test("the explanation of a pending pod has its request, the nodes by reason, the best node and the fix")
    func explainPod() throws {
        let subject = try #require(SamplePlan.report.subject(named: "ml/big-0"))
        #expect(try Golden.matches(SamplePlan.report.explanation(of: subject), "explain-pod.txt"))
    }

    @Test("the explanation of a gang has its topology, its domain and its ranks")
    func explainGang() throws {
        let subject = try #require(SamplePlan.report.subject(named: "ml/trainer"))
        #expect(try Golden.matches(SamplePlan.report.explanation(of: subject), "explain-gang.txt"))
    }

    @Test("an unknown name has no explanation", arguments: ["ml/nobody", "trainer", "", "/"])
    func unknownSubject(name: String) {
        #expect(SamplePlan.report.subject(named: name) == nil)
    }

    @Test(
        "pods and gangs are found by the names that kubectl accepts",
        arguments: [
            ("ml/trainer", nil, ["ml/trainer"]), ("trainer", "ml", ["ml/trainer"]), ("trainer", nil, ["ml/trainer"]),
            ("pod/trainer-0", "ml", ["ml/trainer-0"]), ("podgroup/trainer", nil, ["ml/trainer"]),
            ("pod/trainer", "ml", []), ("gang/trainer-0", "ml", []), ("trainer", "serve", []),
            ("secret/trainer", "ml", []), ("ml/trainer", "serve", ["ml/trainer"]),
        ] as [(String, String?, [String])])
    func subjects(text: String, namespace: String?, expected: [String]) {
        #expect(SamplePlan.report.subjects(called: text, in: namespace).map(\.name) == expected)
    }

    @Test("a running gang is shown with the nodes of its members")
    func runningGang() throws {
        var pods = SamplePlan.snapshot.pods.filter { $0.group != nil }
        for index in pods.indices { pods[index].schedulingPhase = .bound(NodeName("gpu-\(index + 1)")) }
        let snapshot = ClusterSnapshot(
            nodes: SamplePlan.snapshot.nodes, pods: pods, groups: SamplePlan.snapshot.groups,
            topology: SamplePlan.topology)
        let report = PlanReport(plan: Plan(), snapshot: snapshot)
        let text = report.explanation(of: try #require(report.subject(named: "ml/trainer")))
        #expect(text.contains("Already bound: 2 members"))
        #expect(text.contains("trainer-0  gpu-1") && text.contains("trainer-1  gpu-2"))
    }

    @Test("an empty plan is a complete document")
    func empty() throws {
        let report = PlanReport(plan: Plan(), snapshot: ClusterSnapshot(nodes: [], pods: []))
        #expect(try Golden.matches(report.json(), "empty.json"))
        #expect(report.table().hasPrefix("Nothing to place: no pod is pending.\n"))
    }

    @Test("the output does not depend on the order in which pods were planned")
    func orderOfDecisions() {
        var shuffled = SamplePlan.plan
        shuffled.assignments.reverse()
        let report = PlanReport(
            plan: shuffled, snapshot: SamplePlan.snapshot, ignoredObjects: SamplePlan.report.ignoredObjects)
        #expect(report.json() == SamplePlan.report.json())
        #expect(report.table() == SamplePlan.report.table())
    }

    @Test("without colour no escape code is printed; with colour the text stays the same")
    func colour() {
        let plain = SamplePlan.report.table()
        let coloured = SamplePlan.report.table(style: TableStyle(usesColour: true))
        #expect(!plain.contains("\u{1B}"))
        #expect(coloured.contains("\u{1B}[33mUntoleratedTaint\u{1B}[0m"))
        var stripped = coloured
        for code in ["0", "1", "2", "32", "33"] { stripped = stripped.replacing("\u{1B}[\(code)m", with: "") }
        #expect(stripped == plain)
    }

    @Test("a gang with more than 16 members is shown by ranges of ranks in one domain")
    func largeGang() {
        let nodes = (0..<20).map { SamplePlan.node("n-\(100 + $0)", rack: $0 < 12 ? "r1" : "r2") }
        let pods = (0..<20).map { SamplePlan.pod("w-\($0)", gpus: 8, group: "big") }
        let key = PodGroupKey(namespace: "ml", name: "big")
        let snapshot = ClusterSnapshot(
            nodes: nodes, pods: pods, groups: [PodGroup(key: key, minMember: 20)], topology: SamplePlan.topology)
        let plan = Plan(
            assignments: (0..<20).map {
                Assignment(pod: pods[$0].key, node: nodes[$0].name, devices: SamplePlan.whole(0..<8), rank: $0)
            },
            groups: [GroupPlacement(group: key, memberCount: 20, minMember: 20, placedCount: 20)])
        let table = PlanReport(plan: plan, snapshot: snapshot).table()
        #expect(table.contains("0-11   w-{0..11} (12 pods)  n-{100..111}  r1    8 nvidia.com/gpu\n"))
        #expect(table.contains("12-19  w-{12..19} (8 pods)  n-{112..119}  r2    8 nvidia.com/gpu\n"))
    }
}
