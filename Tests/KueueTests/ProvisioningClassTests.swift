import CloudProviders
import ClusterImport
import ControlLoop
import Foundation
import KubernetesAPI
import KubernetesClient
import PlanReport
import SchedulingModel
import SimulatedProvider
import Testing

@testable import Controller

@Suite("The controller answers the provisioning class berth.dev")
struct ProvisioningClassTests {
    private static let containers = """
        containers: [{name: c, image: i, resources: {requests: {nvidia.com/gpu: "8"}, limits: {nvidia.com/gpu: "8"}}}]
        """

    private func configure(_ world: KueueWorld) async throws {
        for object in try KueueWorld.manifest("components/kueue/admission-check") { try await world.create(object) }
    }

    /// Asks for two pods of 8 GPUs.
    private func ask(
        _ world: KueueWorld, _ name: String, of provisioningClass: String = "berth.dev", metadata: String = ""
    ) async throws {
        try await world.create(
            KueueWorld.object(
                """
                {apiVersion: v1, kind: PodTemplate, metadata: {name: ppt-\(name)-main, namespace: vision},
                 template: {spec: {\(Self.containers)}}}
                """))
        try await world.create(
            KueueWorld.object(
                """
                {apiVersion: autoscaling.x-k8s.io/v1, kind: ProvisioningRequest, metadata: {\(metadata)name: \(name), namespace: vision},
                 spec: {provisioningClassName: \(provisioningClass), podSets: [{count: 2, podTemplateRef: {name: ppt-\(name)-main}}]}}
                """))
    }

    private func addPod(_ world: KueueWorld, _ name: String, annotations: String = "") async throws {
        try await world.create(
            KueueWorld.object(
                """
                {apiVersion: v1, kind: Pod, metadata: {name: \(name), namespace: vision, annotations: {\(annotations)}},
                 spec: {schedulingGates: [{name: berth.dev/placement}], \(Self.containers)}}
                """))
    }

    private func annotation(_ key: String, of pod: String, _ world: KueueWorld) async throws -> String? {
        try await world.client.get(.pod("vision", pod)).root["metadata"]?["annotations"]?[key]?.string
    }

    private func joinMachines(_ world: KueueWorld) async throws {
        try await eventually("the request waits for new nodes") {
            try await world.status("train").reason == "WaitsForNewNodes"
        }
        try await eventually("two machines are bought") { try await world.cloud.machines(of: "gpus").count == 2 }
        for machine in try await world.cloud.machines(of: "gpus") {
            try await world.addNode(
                machine.id.rawValue, labels: "berth.dev/pool: gpus, topology.kubernetes.io/zone: z, ",
                providerID: machine.providerID ?? "")
        }
        try await world.wait(for: .provisioned, of: "train")
    }

    @Test("nodes are bought once, stay reserved across a restart, and go to the request's pods")
    func story() async throws {
        let world = try KueueWorld(machines: 2)
        try await self.configure(world)
        try await world.run(buys: true) { _ in
            try await self.ask(world, "train")
            try await self.joinMachines(world)
        }
        let machines = try await world.cloud.machines(of: "gpus").map(\.id.rawValue)
        try await self.addPod(world, "rival")
        try await world.run(buys: true) { controller in
            try await eventually("the rival waits") { await controller.report?.plan.pending.count == 1 }
            let annotations = """
                \(ProvisioningClass.requestAnnotation): train, \(ProvisioningClass.classAnnotation): berth.dev,
                berth.dev/pod-group: job, berth.dev/min-member: "2"
                """
            for pod in ["a", "b"] { try await self.addPod(world, pod, annotations: annotations) }
            try await world.wait(for: .used, of: "train")
        }
        var pins: [String?] = []
        for pod in ["a", "b", "rival"] {
            pins.append(try await self.annotation("berth.dev/pinned-node", of: pod, world))
        }
        #expect(pins.prefix(2).compactMap(\.self).sorted() == machines)
        #expect(pins[2] == nil)
        #expect(try await self.annotation(ProvisioningClass.requestAnnotation, of: "a", world) == "train")
        #expect(try await world.cloud.machines(of: "gpus").map(\.id.rawValue) == machines)
    }

    @Test("the nodes of a deleted request are given up")
    func deleted() async throws {
        let world = try KueueWorld(machines: 2)
        try await self.configure(world)
        try await world.run(buys: true) { _ in
            try await self.ask(world, "train")
            try await self.joinMachines(world)
            try await world.client.delete(KueueWorld.request("train"))
            try await eventually("no machine is left") { try await world.cloud.machines(of: "gpus").isEmpty }
        }
    }

    @Test(
        "a request fails if nothing fits or can be bought, and other classes get no answer", arguments: [false, true])
    func failing(buys: Bool) async throws {
        let world = try KueueWorld(machines: 1)
        try await world.run(buys: buys, patienceMillis: 200) { _ in
            // The class is configured while the controller runs.
            try await self.configure(world)
            try await self.ask(world, "foreign", of: "best-effort-atomic-scale-up.autoscaling.x-k8s.io")
            try await self.ask(world, "train")
            try await world.wait(for: .failed, of: "train")
        }
        #expect(try await world.status("foreign").phase == .new)
        #expect(try await world.cloud.machines(of: "gpus").isEmpty)
    }

    @Test("an impossible request is revoked only if its own Workload has preempted", arguments: ["w", "other"])
    func preemptor(uid: String) async throws {
        let world = try KueueWorld()
        try await self.configure(world)
        try await world.create(
            KueueWorld.object(
                """
                {apiVersion: kueue.x-k8s.io/v1beta2, kind: Workload, metadata: {name: victim, namespace: vision},
                 spec: {queueName: team, podSets: [{name: main, count: 1, template: {spec: {\(Self.containers)}}}]},
                 status: {conditions: [{type: Preempted, status: "True", reason: InClusterQueue, message:
                 "Preempted to accommodate a workload (UID: \(uid), JobUID: j) due to prioritization in the ClusterQueue"}]}}
                """))
        let owner = "{apiVersion: kueue.x-k8s.io/v1beta2, kind: Workload, name: w, uid: w, controller: true}"
        try await world.run(patienceMillis: 200) { _ in
            try await self.ask(world, "train", metadata: "ownerReferences: [\(owner)], ")
            try await eventually("the request ends") { try await world.status("train").phase.isFinal }
        }
        let conditions = try await world.client.get(KueueWorld.request("train")).root["status"]?["conditions"]
        #expect(
            conditions?.elements.filter { $0["status"]?.string == "True" }.compactMap { $0["type"]?.string }
                == ["Accepted", uid == "w" ? "CapacityRevoked" : "Failed"])
    }

    @Test("a pod on a node from cluster-autoscaler names that request, and is still known to use Kueue's")
    func twoRequests() throws {
        var pool = PoolSettings(name: "gpus", instanceTypes: ["a3"], zones: ["z"])
        pool.provider = .provisioningRequests(.init(provisioningClass: .atomic, namespace: "default"))
        var configuration = BerthConfiguration()
        configuration.pools = [pool]
        let objects = ManifestReader.read(
            """
            {apiVersion: v1, kind: Node, metadata: {name: node, labels: {berth.dev/pool: gpus, berth.dev/launch: launch}}}
            ---
            {apiVersion: v1, kind: Pod, spec: {schedulingGates: [{name: gate}]}, metadata: {name: p, annotations:
             {\(ProvisioningClass.requestAnnotation): train, \(ProvisioningClass.classAnnotation): berth.dev}}}
            """, file: "test"
        ).objects
        let patch = try #require(
            ReleasePatch(
                objects[1], gate: "gate",
                assignment: Assignment(pod: PodKey(namespace: "", name: "p"), node: NodeName("node")),
                provisioned: ProvisionedNode(objects[0], configuration)))
        var pod = JSONTree(objects[1].value)
        for operation in patch.operations.elements {
            guard let path = operation["path"]?.string, path.hasPrefix("/metadata/annotations/") else { continue }
            pod[path: path.split(separator: "/").map { $0.replacing("~1", with: "/") }.map(String.init)] =
                operation["value"]
        }
        #expect(pod[path: ["metadata", "annotations", ProvisioningClass.requestAnnotation]] == "launch")
        #expect(try ProvisioningClass.request(usedBy: JSONDocument.parse(pod.text).root) == "train")
    }

    @Test("the chart creates the same objects as the component")
    func chart() throws {
        func text(_ path: String) throws -> String {
            try String(contentsOf: KueueWorld.root.appending(path: path), encoding: .utf8)
        }
        let files = try ["rbac", "admission-check"].map { try text("manifests/components/kueue/\($0).yaml") }
        let chart = try text("charts/berth/templates/kueue.yaml")
            .replacing("  {{- if not .Values.dryRun }}\n", with: "").replacing("  {{- end }}\n", with: "").replacing(
                "{{ .Release.Namespace }}", with: "berth-system")
        #expect(chart == "{{- if .Values.kueue }}\n\(files.joined(separator: "---\n")){{- end }}\n")
    }

    @Test("a reader of one namespace learns no name of another namespace's Workloads")
    func confined() async throws {
        let world = try KueueWorld()
        let head = "apiVersion: kueue.x-k8s.io/v1beta2, kind"
        func workload(_ name: String, in namespace: String, status: String = "") -> String {
            """
            {\(head): Workload, metadata: {name: \(name), namespace: \(namespace)}, status: {\(status)},
             spec: {queueName: team, podSets: [{name: main, count: 1, template: {spec: {\(Self.containers)}}}]}}
            """
        }
        let admission = """
            admission: {clusterQueue: all, podSetAssignments: [{name: main, count: 1, flavors: {nvidia.com/gpu: a},
             resourceUsage: {nvidia.com/gpu: 8}}]}
            """
        let objects =
            [
                "{apiVersion: v1, kind: Namespace, metadata: {name: other}}",
                "{\(head): ResourceFlavor, metadata: {name: a}}",
                """
                {\(head): ClusterQueue, metadata: {name: all}, spec: {namespaceSelector: {}, resourceGroups: [{
                 coveredResources: [nvidia.com/gpu], flavors: [{name: a, resources: [{name: nvidia.com/gpu, nominalQuota: 8}]}]}]}}
                """,
                workload("secret-holder", in: "other", status: admission), workload("secret-first", in: "other"),
                workload("w", in: "vision"),
            ]
            + ["other", "vision"].map {
                "{\(head): LocalQueue, metadata: {name: team, namespace: \($0)}, spec: {clusterQueue: all}}"
            }
        for object in objects { try await world.create(KueueWorld.object(object)) }
        try await world.run { controller in
            try await eventually("there is a report") { await controller.report?.queuedEntries.count == 3 }
            let report = try #require(await controller.report)
            func texts(_ report: PlanReport) -> [String] {
                [report.explanation(ofQueued: "vision/w", in: nil) ?? "", report.queueJSON(in: "vision")]
            }
            #expect(texts(report).allSatisfy { $0.contains("secret-holder") && $0.contains("secret-first") })
            #expect(!texts(report.confined(to: "vision")).contains { $0.contains("secret") })
            #expect(texts(report.confined(to: "vision"))[0].contains("1 workload"))
        }
    }

    @Test("a Workload that waits in Kueue is in the controller's report until it is gone")
    func queued() async throws {
        let world = try KueueWorld()
        let workload = try KueueWorld.object(
            """
            {apiVersion: kueue.x-k8s.io/v1beta2, kind: Workload,
             metadata: {name: w, namespace: vision},
             spec: {queueName: typo, podSets: [{name: main, count: 1, template: {spec: {\(Self.containers)}}}]},
             status: {conditions: [{type: QuotaReserved, status: "False", reason: Inadmissible, message: no queue}]}}
            """)
        try await world.run { controller in
            try await eventually("there is a report") { await controller.report != nil }
            try await world.create(workload)
            try await eventually("the Workload is explained") {
                await controller.report?.explanation(ofQueued: "vision/w", in: nil)?.contains("Inadmissible: no queue")
                    == true
            }
            try await world.client.delete(KueueWorld.path(workload))
            try await eventually("it is no longer listed") { await controller.report?.heldByKueueCount == 0 }
        }
    }
}
