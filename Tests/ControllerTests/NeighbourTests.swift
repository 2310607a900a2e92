import ClusterImport
import ControlLoop
import FakeKubernetesAPI
import KubernetesAPI
import KubernetesClient
import SchedulingModel
import Synchronization
import Testing

@testable import Controller

@Suite("One team's mistakes")
struct NeighbourTests {
    @Test(
        "a pod with an affinity to a node, which can never run there, does not keep a gated pod from that node",
        arguments: ["cpu", "selector", "scheduler", "gate"])
    func pinnedPod(mistake: String) async throws {
        let cluster = Cluster()
        try await cluster.addNode("n1")
        try await cluster.addPod("a-mistake", further: mistake == "cpu" ? ["cpu": "500"] : [:]) { pod in
            let term: JSONTree = ["matchFields": [["key": "metadata.name", "operator": "In", "values": ["n1"]]]]
            pod[path: ["spec", "affinity", "nodeAffinity", "requiredDuringSchedulingIgnoredDuringExecution"]] = [
                "nodeSelectorTerms": [term]
            ]
            if mistake == "selector" { pod[path: ["spec", "nodeSelector"]] = ["pool": "none"] }
            if mistake == "scheduler" { pod[path: ["spec", "schedulerName"]] = "other" }
            if mistake == "gate" { pod[path: ["spec", "schedulingGates"]] = [["name": "kueue.x-k8s.io/admission"]] }
        }
        try await cluster.addPod("p", gated: true)
        let controller = cluster.controller()
        try await cluster.withController(controller) {
            try await eventually("there is a plan") { await controller.isReady }
            let pods = await controller.published?.snapshot.pods ?? []
            try #require(pods.filter { $0.node == nil }.map(\.key.name).contains("a-mistake"))
            try await eventually("the pod is released") { try await cluster.pin(of: "p") == "n1" }
        }
    }

    @Test("control characters in an annotation reach neither the condition, the event nor the log")
    func oddText() async throws {
        let cluster = Cluster()
        try await cluster.addNode("n1")
        let odd = JSONTree.string("a\u{1B}[2J\r\n\u{9B}" + String(repeating: "訓", count: 900))
        try await cluster.addPod("p", gated: true) {
            $0[path: ["metadata", "annotations"]] = ["berth.dev/pod-group": "g", "berth.dev/topology-required": odd]
        }
        var texts: [String] = []
        try await cluster.withController(cluster.controller()) {
            try await eventually("the pod gets an event") {
                texts = try await cluster.client.list(ClusterEvent.path("default")).objects
                    .compactMap { $0.value["note"]?.string }
                return !texts.isEmpty
            }
        }
        texts.append(try #require(try await cluster.condition("berth.dev/Placed", of: "p")?["message"]?.string))
        #expect(texts.allSatisfy { $0.contains(#"a\u{1B}[2J\r\n"#) && $0.utf8.count <= 1024 }, "\(texts)")
        let scalars = (texts + cluster.lines.withLock { $0 }).joined().unicodeScalars
        #expect(!scalars.contains { $0.properties.generalCategory == .control })
    }

    @Test("a permission that Berth lacks is not reported as a fault of the pod")
    func missingPermission() async throws {
        let cluster = Cluster()
        try await cluster.addNode("n1")
        let message = #"User \"berth\" cannot patch resource \"resourceclaims\" in API group \"resource.k8s.io\""#
        let refusal = #"{"kind":"Status","reason":"Forbidden","message":"\#(message)","code":403}"#
        for _ in 0..<100 { cluster.transport.add(.answer(403, body: refusal), to: "POST", "/pods/p/binding") }
        try await cluster.addPod("p", scheduler: "berth")
        try await cluster.withController(cluster.controller()) {
            try await eventually("the pod is told") { try await cluster.condition("berth.dev/Placed", of: "p") != nil }
        }
        let condition = try #require(try await cluster.condition("berth.dev/Placed", of: "p"))
        let text = condition["message"]?.string ?? ""
        #expect(condition["reason"] == "PlacementRefused")
        #expect(text.contains("lacks a permission; set allocateDevices") && !text.contains("Fix"), "\(text)")
    }
}
