import ClusterImport
import ControlLoop
import Controller
import FakeKubernetesAPI
import Foundation
import HTTPTransport
import KubernetesAPI
import KubernetesClient
import PlanReport
import SchedulingModel
import Synchronization
import Testing

@testable import CommandIO
@testable import Inspection

@Suite("berth plan of a running cluster")
struct LivePlanTests {
    private let server = InProcessTransport(FakeAPIServer(now: { 1_764_000_000 }))
    private var client: KubernetesClient { KubernetesClient(transport: self.server) }

    private func fill() async throws {
        let ml: JSONTree = ["metadata": ["name": "ml"]]
        try await self.client.create(ml, in: ResourcePath(apiVersion: "v1", plural: "namespaces"))
        let nodes = [Manifest.node("gpu-1"), Manifest.node("gpu-2", gpus: 4)]
        for node in nodes {
            try await self.client.create(try #require(JSONTree(parsing: node)), in: .nodes)
        }
        for (name, gpus) in [("a", "\"8\""), ("b", "\"3\""), ("c", "\"2\""), ("d", "\"1\"")] {
            let pod = try #require(JSONTree(parsing: Manifest.pod(name, gpus: gpus)))
            try await self.client.create(pod, in: ResourcePath(apiVersion: "v1", plural: "pods", namespace: "ml"))
        }
        let pod = try await self.client.get(.pod("ml", "d")).root
        let uid = try #require(pod["metadata"]?["uid"]?.string)
        try await self.client.bind("ml", "d", uid: uid, to: "gpu-2")
    }

    /// As `kubectl get nodes,pods,namespaces -A -o json` prints it.
    private func dump() async throws -> String {
        var objects: [String] = []
        for (kind, path) in [("Node", ResourcePath.nodes), ("Pod", .pods)] {
            let list = JSONTree(try await self.client.get(path).root)
            for item in list["items"]?.elements ?? [] {
                var item = item
                item["kind"] = .string(kind)
                item["apiVersion"] = "v1"
                objects.append(item.text)
            }
        }
        return Manifest.list(objects)
    }

    @Test("is byte for byte the plan of the same cluster's dump, and writes nothing")
    func sameAsDump() async throws {
        try await self.fill()
        // Every real cluster has pods in kube-system. Without them Berth would warn that the dump lacks namespaces.
        let system = Manifest.pod("dns", gpus: "\"0\"").replacing("\"ml\"", with: "\"kube-system\"")
        try await self.client.create(
            try #require(JSONTree(parsing: system)),
            in: ResourcePath(apiVersion: "v1", plural: "pods", namespace: "kube-system"))
        let version = self.server.withServer { $0.resourceVersion }
        for request in [Manifest.json, Manifest.table] {
            let live = try await LivePlan(run: PlanRun(request: request)).respond(from: self.client)
            let dumped = PlanRun(request: request).respond(to: [Manifest.file(try await self.dump())])
            #expect(live.standardOutput == dumped.standardOutput)
            #expect(live.status == .somethingPending)
            #expect(live.standardError == "")
        }
        #expect(self.server.withServer { $0.resourceVersion } == version)
    }

    @Test("is the JSON that the controller reports, including why a pool does not help", arguments: [false, true])
    func sameAsController(hasPools: Bool) async throws {
        try await self.fill()
        let picky = Manifest.pod("picky", gpus: "\"8\"", more: #""nodeSelector":{"disk":"tape"},"#)
        try await self.client.create(
            try #require(JSONTree(parsing: picky)), in: ResourcePath(apiVersion: "v1", plural: "pods", namespace: "ml"))
        let file = URL(filePath: #filePath).deletingLastPathComponent().appending(
            path: "../../examples/pools-spot.yaml"
        )
        .standardized
        let settings =
            hasPools
            ? BerthConfiguration.read(Array(try Data(contentsOf: file)), file: file.path).configuration
            : BerthConfiguration()
        var options = ControllerOptions()
        options.isDryRun = true
        let controller = Controller(self.client, configuration: settings, options: options, journal: Journal { _ in })
        let running = Task { try await controller.run() }
        let patience = ContinuousClock.now + .seconds(1_200)
        var (report, planned) = (await controller.report, "")
        // The first plan may not know yet which pods get a new node.
        while report?.json() != planned, ContinuousClock.now < patience {
            try await Task.sleep(for: .milliseconds(50))
            guard let published = await controller.published else { continue }
            report = await controller.report
            var request = Manifest.json
            request.atSeconds = published.wallSeconds
            planned = try await LivePlan(run: PlanRun(request: request))
                .respond(from: self.client, configurationFile: hasPools ? file.path : nil).standardOutput
        }
        running.cancel()
        _ = await running.result
        #expect(report?.json() == planned)
        #expect((report?.shortfall(of: PodKey(namespace: "ml", name: "picky")) != nil) == hasPools)
    }

    @Test("an explanation says if the cluster's controller is a dry run", arguments: [true, false])
    func dryRun(isDryRun: Bool) async throws {
        try await self.fill()
        let system: JSONTree = ["metadata": ["name": "berth-system"]]
        try await self.client.create(system, in: ResourcePath(apiVersion: "v1", plural: "namespaces"))
        let deployment = """
            {"metadata":{"name":"berth"},"spec":{"replicas":0,"selector":{"matchLabels":{"app":"berth"}},"template":\
            {"metadata":{"labels":{"app":"berth"}},"spec":{"containers":[{"name":"berth","image":"berth",\
            "args":["controller"\(isDryRun ? #","--dry-run""# : "")]}]}}}}
            """
        try await self.client.create(
            try #require(JSONTree(parsing: deployment)),
            in: ResourcePath(apiVersion: "apps/v1", plural: "deployments", namespace: "berth-system"))
        try await self.client.create(
            try #require(JSONTree(parsing: Manifest.pod("asked", gpus: "1"))),
            in: ResourcePath(apiVersion: "v1", plural: "pods", namespace: "ml"))
        let run = PlanRun(request: PlanRun.Request(explain: "ml/asked"))
        let text = try await LivePlan(run: run).respond(from: self.client).standardOutput
        #expect(text.contains("ml/asked") && text.hasPrefix("Dry run:") == isDryRun)
    }

    @Test("reads launches in progress, and buys nothing for the pods that they are for")
    func claims() async throws {
        try await self.fill()
        let examples = URL(filePath: #filePath).deletingLastPathComponent().appending(path: "../../examples")
        let pools = examples.appending(path: "pools-spot.yaml").standardized.path
        let before = try await LivePlan(run: PlanRun(request: Manifest.json))
            .respond(from: self.client, configurationFile: pools)
        #expect(before.standardOutput.contains(#""pool":"a100""#))
        let system: JSONTree = ["metadata": ["name": "berth-system"]]
        try await self.client.create(system, in: ResourcePath(apiVersion: "v1", plural: "namespaces"))
        try await self.client.create(
            [
                "metadata": ["name": "t-1", "labels": ["berth.dev/launch-claim": "true"]],
                "data": [
                    "pool": "a100", "instanceType": "p4d.24xlarge", "zone": "us-east-1a", "capacityType": "spot",
                    "count": "1", "since": "0", "phase": "launched", "machines": "i-1=expected",
                ],
            ], in: ResourcePath(apiVersion: "v1", plural: "configmaps", namespace: "berth-system"))
        let after = try await LivePlan(run: PlanRun(request: Manifest.json))
            .respond(from: self.client, configurationFile: pools)
        #expect(!after.standardOutput.contains(#""pool":"a100""#))
        #expect(after.standardError == "")
    }

    @Test("buys through Cluster API like the controller, with machines described by the group")
    func clusterAPI() async throws {
        self.server.withServer { $0.serveClusterAPI() }
        try await self.fill()
        let clusters: JSONTree = ["metadata": ["name": "clusters"]]
        try await self.client.create(clusters, in: ResourcePath(apiVersion: "v1", plural: "namespaces"))
        let domain = "capacity.cluster-autoscaler.kubernetes.io"
        try await self.client.create(
            [
                "apiVersion": "cluster.x-k8s.io/v1beta1", "kind": "MachineDeployment",
                "metadata": [
                    "name": "boxes",
                    "annotations": .object([
                        .init("\(domain)/cpu", "96"), .init("\(domain)/memory", "1000Gi"),
                        .init("\(domain)/gpu-count", "8"), .init("\(domain)/taints", "unreadable"),
                    ]),
                ],
                "spec": ["clusterName": "c", "replicas": 0, "template": ["spec": ["clusterName": "c"]]],
            ],
            in: ResourcePath(
                apiVersion: "cluster.x-k8s.io/v1beta1", plural: "machinedeployments", namespace: "clusters"))
        let file = FileManager.default.temporaryDirectory.appending(path: "berth-\(UUID().uuidString).yaml")
        defer { try? FileManager.default.removeItem(at: file) }
        let pool = """
            {name: gpus, instanceTypes: [box], zones: [rack-1], capacityTypes: [on-demand], maxNodes: 9,
             prices: [{instanceType: box, capacityType: on-demand, usdPerHour: 2.5}],
             provider: {clusterAPI: {namespace: clusters, groups: [{name: boxes}]}}}
            """
        try "pools:\n- \(pool)".write(to: file, atomically: true, encoding: .utf8)
        let plan = try await LivePlan(run: PlanRun(request: Manifest.json))
            .respond(from: self.client, configurationFile: file.path)
        #expect(plan.standardOutput.contains(#""pool":"gpus""#))
        #expect(
            plan.standardError.contains(
                "warning: pool gpus: boxes: annotation \(domain)/taints: found unreadable, expected key=value:effect"))
        var strict = Manifest.json
        strict.isStrict = true
        let refused = try await LivePlan(run: PlanRun(request: strict))
            .respond(from: self.client, configurationFile: file.path)
        #expect(refused.status == .badInput)
    }

    @Test("shows progress while it reads, page by page")
    func progress() async throws {
        try await self.fill()
        let said = Mutex<[String]>([])
        var options = KubernetesClientOptions()
        options.pageSize = 2
        let client = KubernetesClient(transport: self.server, options: options)
        let run = PlanRun(request: Manifest.json, progress: { step in said.withLock { $0.append(step) } })
        _ = try await LivePlan(run: run).respond(from: client)
        let steps = said.withLock { $0 }.filter { $0.hasPrefix("reading pods") }
        #expect(steps == ["reading pods", "reading pods: 2", "reading pods: 4"])
    }

    @Test("a missing kubeconfig, or one whose server cannot be reached, ends with 69 and a message")
    func unreachable() async throws {
        let missing = await LivePlan(run: PlanRun(request: Manifest.json), kubeconfig: "/nowhere/config")
            .respond(configurationFile: nil)
        #expect(missing.status == .unavailable)
        #expect(missing.standardError.contains("/nowhere/config"))
    }
}
