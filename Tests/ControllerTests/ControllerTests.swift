import ClusterReading
import ControlLoop
import FakeKubernetesAPI
import Foundation
import HTTPTransport
import KubernetesAPI
import SchedulingModel
import Synchronization
import Testing

@testable import Controller
@testable import KubernetesClient

@Suite("The controller on the fake API server")
struct ControllerTests {
    @Test("a gated gang waits until all of it fits, then every member is pinned and released by one patch")
    func gang() async throws {
        let cluster = Cluster()
        for node in ["n1", "n2", "n3"] { try await cluster.addNode(node) }
        try await cluster.addGroup("g", minMember: 3)
        for pod in ["g-0", "g-1"] { try await cluster.addPod(pod, group: "g", gated: true) }
        try await cluster.withController(cluster.controller()) {
            try await eventually("g-0 is told that the gang is not whole") {
                try await cluster.condition("berth.dev/Placed", of: "g-0")?["reason"] == "TooFewMembers"
            }
            #expect(try await cluster.isGated("g-0"))
            try await cluster.addPod("g-2", group: "g", gated: true)
            try await eventually("all are let go") {
                for pod in ["g-0", "g-1", "g-2"] where try await cluster.isGated(pod) { return false }
                return true
            }
        }
        var nodes: Set<String> = []
        for pod in ["g-0", "g-1", "g-2"] { nodes.insert(try #require(try await cluster.pin(of: pod))) }
        #expect(nodes.count == 3)
        let patches = cluster.transport.requests.filter {
            $0.hasPrefix("PATCH") && $0.contains("/pods/") && !$0.contains("/status") && !$0.contains("dryRun=All")
        }
        #expect(patches.count == 3)
        let audited = cluster.lines.withLock { $0.count { $0.contains(#""action":"release""#) } }
        #expect(audited == 3)
    }

    @Test("a reason for a pod that has just been deleted is not counted as rejected")
    func reasonForDeletedPod() async throws {
        let cluster = Cluster()
        try await cluster.addNode("n1", gpus: 1)
        try await cluster.addPod("large", scheduler: "berth")
        cluster.transport.add(.answer(404), to: "PATCH", "/pods/large/status")
        let controller = cluster.controller()
        try await cluster.withController(controller) {
            try await eventually("the write has ended") { controller.metrics.text().contains(#"action="tell""#) }
            #expect(controller.metrics.text().contains(#"{action="tell",result="not_found"} 1"#))
        }
    }

    @Test("a huge character in an annotation gives no huge line")
    func hugeAnnotation() async throws {
        let cluster = Cluster()
        try await cluster.addNode("n1")
        let character = "e" + String(repeating: "\u{301}", count: 20_000)
        try await cluster.addPod("odd", gpus: 0, scheduler: "berth") { pod in
            pod[path: ["metadata", "annotations", "berth.dev/gpu-fraction"]] = .string(character)
        }
        try await cluster.withController(cluster.controller()) {
            try await eventually("the reason is recorded") {
                cluster.lines.withLock { $0.contains { $0.contains(#""action":"tell""#) } }
            }
        }
        #expect(cluster.lines.withLock { $0.allSatisfy { $0.utf8.count < 16_384 } })
    }

    @Test("a replica that is refused the lease is not ready and gives the reason, until it gets the lease")
    func refusedLease() async throws {
        let cluster = Cluster()
        try await cluster.addNode("n1")
        for _ in 0..<1000 { cluster.transport.add(.answer(403), to: "GET", "/leases/") }
        let controller = cluster.controller()
        try await cluster.withController(controller) {
            try await eventually("there is a plan") { await controller.published != nil }
            try await eventually("the lease is refused") { await controller.leaseProblem != nil }
            #expect(await !controller.isReady)
            #expect(await controller.leaseProblem?.hasPrefix("default/") ?? false)
            cluster.transport.clearFaults()
            try await eventually("it leads") { await controller.isLeader }
            #expect(await controller.isReady)
        }
    }

    @Test("if a custom kind cannot be listed, pods are placed nevertheless")
    func brokenKind() async throws {
        let cluster = Cluster()
        try await cluster.addNode("n1")
        try await cluster.addPod("p", scheduler: "berth")
        // As when the conversion webhook of this resource is down.
        for _ in 0..<1000 { cluster.transport.add(.answer(500), to: "GET", "/scheduling.x-k8s.io/v1alpha1/podgroups") }
        let (_, findings) = try await ClusterReader(cluster.client).read(progress: { _ in })
        #expect(findings.count == 1)
        try await cluster.withController(cluster.controller()) {
            try await eventually("the pod is bound") { try await cluster.node(of: "p") == "n1" }
        }
    }

    @Test("gangs of a kind that is installed while the controller runs are recognized")
    func installedLater() async throws {
        let cluster = Cluster(hasGroups: false)
        try await cluster.addNode("n1")
        let controller = cluster.controller()
        try await cluster.withController(controller) {
            try await eventually("it leads") { await controller.isLeader }
            cluster.transport.server.withServer { $0.defineGroups() }
            try await cluster.addGroup("g", minMember: 2)
            // A pod that came before the next discovery would be placed alone.
            try await eventually("it watches the kind") {
                cluster.lines.withLock { $0.contains { $0.contains(#""resources":"podgroups"#) } }
            }
            try await cluster.addPod("g-0", gpus: 1, group: "g", scheduler: "berth")
            try await eventually("the member waits for the other") {
                try await cluster.condition("berth.dev/Placed", of: "g-0")?["reason"] == "TooFewMembers"
            }
        }
    }

    @Test("an operator's upgrade that removes the watched version of a kind loses no gang")
    func removedVersion() async throws {
        let cluster = Cluster()
        try await cluster.addNode("n1")
        let controller = cluster.controller()
        try await cluster.withController(controller) {
            try await eventually("it leads") { await controller.isLeader }
            let definition = ResourcePath(
                apiVersion: "apiextensions.k8s.io/v1", plural: "customresourcedefinitions",
                name: "podgroups.scheduling.x-k8s.io")
            let schema: JSONTree = [
                "openAPIV3Schema": ["type": "object", "x-kubernetes-preserve-unknown-fields": .boolean(true)]
            ]
            func version(_ name: String, isStored: Bool) -> JSONTree {
                [
                    "name": .string(name), "served": .boolean(true), "storage": .boolean(isStored), "schema": schema,
                ]
            }
            let new = version("v1beta1", isStored: true)
            let both: JSONTree = [new, version("v1alpha1", isStored: false)]
            try await cluster.client.patch(definition, .merge, ["spec": ["versions": both]])
            try await cluster.client.patch(
                definition.subresource("status"), .merge, ["status": ["storedVersions": ["v1beta1"]]])
            try await cluster.client.patch(definition, .merge, ["spec": ["versions": [new]]])
            let groups = ResourcePath(
                apiVersion: "scheduling.x-k8s.io/v1beta1", plural: "podgroups", namespace: "default")
            try await cluster.client.create(
                [
                    "apiVersion": .string(groups.apiVersion), "kind": "PodGroup", "metadata": ["name": "g"],
                    "spec": ["minMember": 2],
                ], in: groups)
            try await eventually("the new version is watched") {
                cluster.lines.withLock { $0.contains { $0.contains("watching") && $0.contains("\"podgroups\"") } }
            }
            try await cluster.addPod("g-0", gpus: 1, group: "g", scheduler: "berth")
            try await eventually("the member waits for the other") {
                try await cluster.condition("berth.dev/Placed", of: "g-0")?["reason"] == "TooFewMembers"
            }
        }
    }

    @Test("the controller waits for a built-in kind that cannot be listed")
    func failingServer() async throws {
        let cluster = Cluster()
        let budgets = ResourcePath(apiVersion: "policy/v1", plural: "poddisruptionbudgets")
        let failure = APIStatus(code: 500)
        #expect(!budgets.isDispensable(after: failure))
        cluster.transport.add(.answer(500), to: "GET", "/poddisruptionbudgets")
        await #expect(throws: KubernetesError.self) {
            try await ClusterReader(cluster.client).read(progress: { _ in })
        }
    }

    @Test(
        "pods with schedulerName berth are bound once, and a pod that does not fit reports that to users and autoscalers"
    )
    func binding() async throws {
        let cluster = Cluster()
        try await cluster.addNode("n1")
        try await cluster.addPod("fits", gpus: 5, scheduler: "berth")
        try await cluster.addPod("waits", gpus: 4, scheduler: "berth")
        try await cluster.addPod("foreign", gpus: 3, scheduler: "somebody")
        let controller = cluster.controller()
        try await cluster.withController(controller) {
            try await eventually("fits is bound") { try await cluster.node(of: "fits") == "n1" }
            try await eventually("waits has a condition") {
                try await cluster.condition("PodScheduled", of: "waits")?["reason"] == "Unschedulable"
            }
            let own = try #require(try await cluster.condition("berth.dev/Placed", of: "waits"))
            #expect(own["reason"] == "InsufficientGPUs")
            #expect(own["message"]?.string?.contains("requested 4, free 3") ?? false)
            try await eventually("an event tells it too") {
                let events = try await cluster.client.list(
                    ResourcePath(apiVersion: "events.k8s.io/v1", plural: "events", namespace: "default"))
                return events.objects.contains { $0.value["reason"]?.string == "InsufficientGPUs" }
            }
        }
        #expect(try await cluster.node(of: "foreign") == nil)
        #expect(cluster.transport.requests.count { $0.contains("/fits/binding") } == 1)
        #expect(controller.metrics.text().contains(#"berth_actions_total{action="bind",result="success"} "#))
        #expect(controller.metrics.text().contains(#"_placement_seconds_bucket{door="bind",le="32768.0"} "#))
    }

    @Test("a gated gang with schedulerName berth is bound as a whole")
    func gatedAndBinding() async throws {
        let cluster = Cluster()
        for node in ["n1", "n2"] { try await cluster.addNode(node) }
        try await cluster.addGroup("g", minMember: 2)
        for pod in ["g-0", "g-1"] { try await cluster.addPod(pod, group: "g", gated: true, scheduler: "berth") }
        try await cluster.withController(cluster.controller()) {
            try await eventually("both are bound") {
                for pod in ["g-0", "g-1"] where try await cluster.node(of: pod) == nil { return false }
                return true
            }
        }
        #expect(try await cluster.pin(of: "g-0") == nil)
    }

    @Test("a pod with schedulerName berth and affinity to one node is bound there")
    func affinityToOneNode() async throws {
        let cluster = Cluster()
        for node in ["n1", "n2"] { try await cluster.addNode(node) }
        let field: JSONTree = ["key": "metadata.name", "operator": "In", "values": ["n2"]]
        try await cluster.addPod("p", scheduler: "berth") { pod in
            pod[path: ["spec", "affinity", "nodeAffinity", "requiredDuringSchedulingIgnoredDuringExecution"]] = [
                "nodeSelectorTerms": [["matchFields": [field]]]
            ]
        }
        try await cluster.withController(cluster.controller()) {
            try await eventually("p is bound") { try await cluster.node(of: "p") == "n2" }
        }
    }

    @Test(
        "a pod with schedulerName berth is bound once its volume is, and gets a message if only kube-scheduler can provision that"
    )
    func volumes() async throws {
        let cluster = Cluster()
        try await cluster.addNode("n1")
        try await cluster.client.create(
            [
                "metadata": ["name": "late"], "provisioner": "example.com/disk",
                "volumeBindingMode": "WaitForFirstConsumer",
            ], in: ResourcePath(apiVersion: "storage.k8s.io/v1", plural: "storageclasses"))
        for (claim, volume) in [("bound", "v1"), ("unbound", nil)] as [(JSONTree, JSONTree?)] {
            try await cluster.client.create(
                [
                    "metadata": ["name": claim],
                    "spec": [
                        "accessModes": ["ReadWriteOnce"], "storageClassName": "late", "volumeName": volume ?? "",
                        "resources": ["requests": ["storage": "1Gi"]],
                    ],
                ], in: ResourcePath(apiVersion: "v1", plural: "persistentvolumeclaims", namespace: "default"))
            try await cluster.addPod("with-\(claim.string ?? "")", gpus: 1, scheduler: "berth") { pod in
                pod[path: ["spec", "volumes"]] = [["name": "data", "persistentVolumeClaim": ["claimName": claim]]]
            }
        }
        try await cluster.withController(cluster.controller()) {
            for (pod, why) in [
                ("with-bound", "its volume v1 does not exist"),
                ("with-unbound", "PersistentVolumeClaim unbound is unbound"),
            ] {
                try await eventually("\(pod) is told why it waits") {
                    let condition = try await cluster.condition("berth.dev/Placed", of: pod)
                    return condition?["message"]?.string?.contains(why) ?? false
                }
            }
            try await cluster.client.create(
                [
                    "metadata": ["name": "v1"],
                    "spec": [
                        "accessModes": ["ReadWriteOnce"], "capacity": ["storage": "1Gi"], "storageClassName": "late",
                        "csi": ["driver": "example.com/disk", "volumeHandle": "disk-1"],
                    ],
                ], in: ResourcePath(apiVersion: "v1", plural: "persistentvolumes"))
            try await eventually("one is bound") { try await cluster.node(of: "with-bound") == "n1" }
        }
        #expect(try await cluster.node(of: "with-unbound") == nil)
    }

    @Test("capacity that becomes free is used at once")
    func roomComesFree() async throws {
        let cluster = Cluster()
        try await cluster.addPod("p", scheduler: "berth")
        try await cluster.withController(cluster.controller()) {
            try await eventually("p is told that there is no node") {
                try await cluster.condition("berth.dev/Placed", of: "p")?["reason"] == "NoNodes"
            }
            try await cluster.addNode("n1")
            try await eventually("p is bound") { try await cluster.node(of: "p") == "n1" }
        }
    }

    @Test("a dry run plans and writes nothing")
    func dryRun() async throws {
        let cluster = Cluster()
        try await cluster.addNode("n1")
        try await cluster.addPod("p", scheduler: "berth")
        let version = cluster.transport.server.withServer { $0.resourceVersion }
        let controller = cluster.controller(dryRun: true)
        try await cluster.withController(controller) {
            try await eventually("a plan is there") { await controller.isReady }
        }
        #expect(await controller.published?.plan.assignments.map(\.node.rawValue) == ["n1"])
        #expect(cluster.transport.server.withServer { $0.resourceVersion } == version)
    }

    @Test("of two replicas one acts; when it ends the other continues")
    func handOver() async throws {
        let cluster = Cluster()
        try await cluster.addNode("n1")
        try await cluster.addNode("n2")
        let (one, two) = (cluster.controller("one"), cluster.controller("two"))
        try await cluster.withController(two) {
            try await eventually("two leads") { await two.isLeader }
            try await cluster.withController2(one) {
                try await eventually("one is ready") { await one.isReady }
                #expect(await one.isLeader == false)
                try await cluster.addPod("a", scheduler: "berth")
                try await eventually("a is bound") { try await cluster.node(of: "a") != nil }
                #expect(await one.isLeader == false)
            }
        }
        try await cluster.withController(cluster.controller("one")) {
            try await cluster.addPod("b", scheduler: "berth")
            try await eventually("b is bound") { try await cluster.node(of: "b") != nil }
        }
        #expect(cluster.transport.requests.count { $0.contains("/binding") } == 2)
    }

    /// A parameter that only list requests have, not watches.
    private static let freshList = "/api/v1/pods?limit="

    @Test("a new leader does nothing before it has listed all pods again")
    func leadsAfterFreshList() async throws {
        let cluster = Cluster()
        try await cluster.addNode("n1")
        try await cluster.addPod("p", scheduler: "berth")
        let controller = cluster.controller()
        for _ in 0..<3 { cluster.transport.add(.answer(500), to: "GET", Self.freshList) }
        try await cluster.withController(controller) {
            try await eventually("p is bound") { try await cluster.node(of: "p") == "n1" }
        }
        let requests = cluster.transport.requests
        let bound = try #require(requests.firstIndex { $0.contains("/binding") })
        let leased = try #require(requests.firstIndex { $0.hasPrefix("POST") && $0.contains("/leases") })
        #expect(requests[leased..<bound].contains { $0.contains(Self.freshList) })
        #expect(cluster.lines.withLock { $0.contains { $0.contains("cannot lead yet") } })
    }

    @Test("a call in progress during shutdown is finished before the lease is released")
    func shutdown() async throws {
        let cluster = Cluster()
        try await cluster.addNode("n1")
        cluster.transport.add(.slow(.milliseconds(300)), to: "POST", "/binding")
        let controller = cluster.controller()
        try await cluster.withController(controller) {
            try await eventually("one leads") { await controller.isLeader }
            try await cluster.addPod("p", scheduler: "berth")
            try await eventually("the binding is under way") {
                cluster.transport.requests.contains { $0.contains("/binding") }
            }
        }
        #expect(try await cluster.node(of: "p") == "n1")
        let lease = try await cluster.client.get(
            ResourcePath(
                apiVersion: "coordination.k8s.io/v1", plural: "leases", namespace: "default", name: "berth-controller"))
        #expect(lease.root["spec"]?["holderIdentity"]?.string == "")
    }

    @Test("a replica with the lease leads, even if a late renewal had closed the fence for a while")
    func fenceClosedDuringTakeover() async throws {
        let cluster = Cluster()
        try await cluster.addNode("n1")
        try await cluster.addPod("p", scheduler: "berth")
        cluster.transport.add(.slow(.milliseconds(300)), to: "GET", Self.freshList)
        let controller = cluster.controller()
        try await cluster.withController(controller) {
            try await eventually("the pods are being listed") { cluster.transport.pendingFaults == 0 }
            await controller.election.fence.close()
            try await eventually("p is bound") { try await cluster.node(of: "p") != nil }
        }
    }

    @Test(
        "whatever happens to the call, a pod is bound once and to one node",
        arguments: [
            .lostReply, .lost(HTTPTransportError(.connectFailed)), .lost(HTTPTransportError(.connectionLost)),
            .answer(409), .answer(500), .answer(429),
        ] as [FaultyTransport.Fault])
    func faults(fault: FaultyTransport.Fault) async throws {
        let cluster = Cluster()
        try await cluster.addNode("n1")
        try await cluster.addNode("n2")
        cluster.transport.add(fault, to: "POST", "/binding")
        try await cluster.addPod("p", scheduler: "berth")
        try await cluster.withController(cluster.controller()) {
            try await eventually("p is bound") { try await cluster.node(of: "p") != nil }
            // There is capacity for exactly one more pod, which must not be used twice.
            try await cluster.addPod("q", scheduler: "berth")
            try await eventually("q is bound") { try await cluster.node(of: "q") != nil }
        }
        #expect(try await cluster.node(of: "p") != (try await cluster.node(of: "q")))
    }

    private static let assignment = Assignment(
        pod: PodKey(namespace: "default", name: "p"), node: NodeName("n1"))

    /// The pod as the controller's cache stores it.
    static func pod(_ text: String) throws -> ManifestObject {
        let value = try JSONDocument.parse(text).root
        return ManifestObject(apiVersion: "v1", kind: "Pod", value: value, origin: ManifestOrigin(file: "test"))
            .trimmed()
    }

    @Test("a release patch works with any pod affinity, and fails as a whole if the pod has changed")
    func releasePatch() throws {
        let term = #"{"matchExpressions":[{"key":"gpu","operator":"Exists"}]}"#
        let required = "requiredDuringSchedulingIgnoredDuringExecution"
        let affinities = [
            "null", "{}", #"{"podAffinity":{}}"#, #"{"nodeAffinity":{}}"#,
            #"{"nodeAffinity":{"\#(required)":{"nodeSelectorTerms":[\#(term),\#(term)]}}}"#,
        ]
        for affinity in affinities {
            let text = """
                {"metadata":{"name":"p","uid":"u","resourceVersion":"7"},"spec":{"affinity":\(affinity),\
                "schedulingGates":[{"name":"other"},{"name":"berth.dev/placement"}]}}
                """
            let pod = try Self.pod(text)
            let patch = try #require(ReleasePatch(pod, gate: "berth.dev/placement", assignment: Self.assignment))
            let first = patch.operations.elements.map { $0["op"]?.string ?? "" }
            #expect(first.prefix(3) == ["test", "test", "remove"])
            #expect(patch.operations.elements[2]["path"] == "/spec/schedulingGates/1")
            #expect(first.count == (affinity.contains("Exists") ? 6 : 5))
        }
        let ungated = try Self.pod(#"{"metadata":{"uid":"u","resourceVersion":"7"},"spec":{}}"#)
        #expect(ReleasePatch(ungated, gate: "berth.dev/placement", assignment: Self.assignment) == nil)
    }
}

extension Cluster {
    /// Runs a second controller next to the first one, whose watches stay open.
    fileprivate func withController2(_ controller: Controller, _ body: () async throws -> Void) async throws {
        let running = Task { try await controller.run() }
        defer { running.cancel() }
        try await body()
        running.cancel()
        _ = await running.result
    }
}
