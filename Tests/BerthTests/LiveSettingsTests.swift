import ClusterImport
import FakeKubernetesAPI
import Foundation
import KubernetesAPI
import KubernetesClient
import Testing

@testable import CommandIO
@testable import Inspection

@Suite("the settings for a plan of a running cluster")
struct LiveSettingsTests {
    private let server = InProcessTransport(FakeAPIServer(now: { 1_764_000_000 }))
    private var client: KubernetesClient { KubernetesClient(transport: self.server) }

    private func create(_ plural: String, _ text: String, in namespace: String? = nil) async throws {
        let version = ["deployments": "apps/v1", "leases": "coordination.k8s.io/v1"][plural] ?? "v1"
        try await self.client.create(
            try #require(JSONTree(parsing: text)),
            in: ResourcePath(apiVersion: version, plural: plural, namespace: namespace))
    }

    private func install(_ settings: String, in namespace: String = "berth-system") async throws {
        let deployment = """
            {"metadata":{"name":"berth","labels":{"app.kubernetes.io/name":"berth"}},"spec":{"selector":\
            {"matchLabels":{"app":"berth"}},"template":{"metadata":{"labels":{"app":"berth"}},\
            "spec":{"containers":[{"name":"berth","image":"berth","args":["controller"]}]}}}}
            """
        try await self.create("namespaces", #"{"metadata":{"name":"\#(namespace)"}}"#)
        try await self.create("deployments", deployment, in: namespace)
        try await self.create(
            "configmaps", #"{"metadata":{"name":"berth"},"data":{"berth.yaml":"\#(settings)"}}"#, in: namespace)
    }

    @Test("an explanation follows the installed settings", arguments: ["berth-system", "gpus"])
    func installed(namespace: String) async throws {
        try await self.create("namespaces", #"{"metadata":{"name":"ml"}}"#)
        try await self.create("nodes", Manifest.node("gpu-1"))
        try await self.create("pods", Manifest.pod("p", gpus: "1"), in: "ml")
        let plan = LivePlan(run: PlanRun(request: PlanRun.Request(explain: "ml/p")))
        let before = try await plan.respond(from: self.client)
        #expect(before.standardOutput.contains("Would be placed on gpu-1") && before.standardError.isEmpty)
        try await self.install("schedulerNames: [berth, berth-extended]", in: namespace)
        let after = try await plan.respond(from: self.client)
        #expect(after.standardOutput.contains("is not among schedulerNames"))
        #expect(after.standardError.contains("no replica of Berth's controller is ready"))
    }

    @Test("only the user's own file, which replaces the installed one, may name a Prometheus")
    func ownFile() async throws {
        let prometheus = "prometheus: {url: 'http://127.0.0.1:9', tokenFile: token}"
        try await self.install("{pools: auto, \(prometheus)}")
        let installed = try await LiveSettings(nil, self.client)
        #expect(installed.configuration?.findsPools == true && installed.configuration?.prometheus == nil)
        let own = try await LiveSettings(InputFile(name: "berth.yaml", bytes: Array(prometheus.utf8)), self.client)
        #expect(own.configuration?.findsPools == false && own.configuration?.prometheus != nil)
    }

    @Test("of two installations, neither is chosen")
    func two() async throws {
        for namespace in ["a", "b"] { try await self.install("preemption: never", in: namespace) }
        let settings = try await LiveSettings(nil, self.client)
        #expect(settings.isDefault && settings.warnings.first == "warning: Berth is installed in a and b")
    }

    /// Installs a paused Berth, and submits a pod that has no node.
    private func pause(settings: String) async throws {
        try await self.install(settings)
        let lease = #"{"metadata":{"name":"berth-controller","annotations":{"berth.dev/paused":"true"}}}"#
        try await self.create("leases", lease, in: "berth-system")
        try await self.create("namespaces", #"{"metadata":{"name":"ml"}}"#)
        try await self.create("pods", Manifest.pod("p", gpus: "8"), in: "ml")
    }

    @Test("in a pause, the fix for a pod that Berth could buy a node for is to resume")
    func fixInPause() async throws {
        try await self.pause(settings: "pools: [{name: g, instanceTypes: [p4d.24xlarge], zones: [us-east-1a]}]")
        let amounts = #"{"cpu":"96","memory":"1Ti","pods":"110","nvidia.com/gpu":"8"}"#
        try await self.create("nodes", #"{"metadata":{"name":"n1"},"status":{"allocatable":\#(amounts)}}"#)
        try await self.create("pods", Manifest.pod("q", gpus: "8"), in: "ml")
        let text = try await LivePlan(run: PlanRun(request: PlanRun.Request())).respond(from: self.client)
            .standardOutput
        #expect(text.contains("let Berth buy nodes again with berth resume, or add"), "\(text)")
    }

    @Test("in a pause, the preview of a setting shows what Berth would buy after it")
    func previewInPause() async throws {
        try await self.pause(settings: "{}")
        let file = FileManager.default.temporaryDirectory.appending(path: "berth-\(UUID()).yaml")
        try "pools: [{name: g, instanceTypes: [p4d.24xlarge], zones: [us-east-1a]}]"
            .write(to: file, atomically: false, encoding: .utf8)
        defer { try? FileManager.default.removeItem(at: file) }
        let plan = LivePlan(run: PlanRun(request: PlanRun.Request()))
        let preview = try await plan.respond(from: self.client, configurationFile: file.path)
        #expect(preview.standardOutput.contains("To buy"), "\(preview.standardOutput)")
        #expect(preview.standardError.contains("after berth resume"))
        #expect(try await plan.respond(from: self.client).standardOutput.contains("Berth is paused"))
    }
}
