import Foundation
import HTTPTransport
import KubernetesAPI
import Testing

@testable import FakeKubernetesAPI

@Suite("The fake API server: initial objects")
struct RestoreTests {
    var server = FakeAPIServer(now: { 1_764_000_000 })

    mutating func get(_ target: String) -> JSONTree {
        guard case .answer(200, let body) = self.server.handle(HTTPRequest(target: target)) else { return .null }
        return body
    }

    @Test("a write does not copy the stored objects, so the time to load them is linear")
    mutating func writesInPlace() {
        func address() -> Int { self.server.store.history.withUnsafeBufferPointer { Int(bitPattern: $0.baseAddress) } }
        var moveCount = 0
        for index in 0..<20 {
            let node: JSONTree = ["metadata": ["name": .string("n\(index)"), "labels": ["a": "b"]]]
            let labels: JSONTree = ["metadata": ["labels": ["a": "c"]]]
            let patch: HTTPHeaders = ["Content-Type": "application/merge-patch+json"]
            for request in [
                HTTPRequest(method: "POST", target: "/api/v1/nodes", body: node.bytes),
                HTTPRequest(method: "PATCH", target: "/api/v1/nodes/n\(index)", headers: patch, body: labels.bytes),
                HTTPRequest(method: "DELETE", target: "/api/v1/nodes" + (index < 10 ? "/n\(index)" : "")),
            ] {
                let before = address()
                _ = self.server.handle(request)
                if address() != before { moveCount += 1 }
            }
        }
        // An array also moves each time that it doubles.
        #expect(self.server.store.history.count == 60 && moveCount < 10)
    }

    @Test("a pod is loaded only if its runtime class exists")
    mutating func runtimeClass() throws {
        let pod: JSONTree = [
            "apiVersion": "v1", "kind": "Pod", "metadata": ["name": "p"],
            "spec": ["runtimeClassName": "nvidia", "containers": [["name": "main", "image": "none"]]],
        ]
        #expect((try? self.server.restore([pod])) == nil)
        try self.server.restore([
            ["apiVersion": "node.k8s.io/v1", "kind": "RuntimeClass", "metadata": ["name": "nvidia"], "handler": "x"],
            pod,
        ])
    }

    @Test("kubectl's output from a real cluster is loaded without changes")
    mutating func dump() throws {
        let path = URL(filePath: #filePath).deletingLastPathComponent().appending(path: "../../examples/eks-p4d.json")
        let objects = try #require(JSONTree(parsing: try String(contentsOf: path, encoding: .utf8)))["items"]?.elements
        try self.server.restore(#require(objects))
        func uids(_ objects: [JSONTree]) -> [String] {
            objects.compactMap { $0["metadata"]?["uid"]?.string }.sorted()
        }
        for kind in ["Pod", "Node", "PyTorchJob"] {
            let before = objects?.filter { $0["kind"]?.string == kind } ?? []
            let after = self.server.objects(kind: kind)
            #expect(!before.isEmpty)
            #expect(uids(after) == uids(before))
            #expect(after.count { $0["status"] != nil } == before.count { $0["status"] != nil })
        }
    }

    @Test(
        "a manifest gets the server's defaults, a namespace if it has none, and keeps its status")
    mutating func manifests() throws {
        let pod: JSONTree = [
            "apiVersion": "v1", "kind": "Pod", "metadata": ["name": "p", "namespace": "team"],
            "spec": ["priorityClassName": "high", "containers": [["name": "c", "image": "i"]]],
            "status": ["phase": "Running"],
        ]
        let high: JSONTree = [
            "apiVersion": "scheduling.k8s.io/v1", "kind": "PriorityClass", "metadata": ["name": "high"], "value": 7,
        ]
        try self.server.restore([
            high, pod, ["apiVersion": "v1", "kind": "Namespace", "metadata": ["name": "default"]],
        ])
        let created = self.get("/api/v1/namespaces/team/pods/p")
        #expect(created[path: ["spec", "priority"]] == 7)
        #expect(created[path: ["status", "phase"]] == "Running")
        #expect(created[path: ["status", "qosClass"]] == "BestEffort")
    }

    @Test("an invalid object is refused by name")
    mutating func refusal() {
        let node: JSONTree = ["apiVersion": "v1", "kind": "Node", "metadata": ["name": "Bad_Name"]]
        let failure = #expect(throws: FakeAPIServer.RestoreFailure.self) { try self.server.restore([node]) }
        #expect(failure?.description.hasPrefix("Node Bad_Name: ") ?? false)
        #expect(throws: FakeAPIServer.RestoreFailure.self) {
            try self.server.restore([["apiVersion": "v1", "kind": "Pot", "metadata": ["name": "x"]]])
        }
    }
}
