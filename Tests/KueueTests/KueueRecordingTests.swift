import ClusterImport
import ControlLoop
import Foundation
import KubernetesAPI
import KubernetesClient
import SchedulingModel
import Testing

@testable import Controller

private let folder = KueueWorld.root.appending(path: "Tests/Fixtures/kueue").standardized
private let recordings = ((try? FileManager.default.contentsOfDirectory(atPath: folder.path)) ?? [])
    .filter { $0.hasSuffix(".jsonl") }.sorted()

/// Repeats what Kueue 0.19 did. Berth answers the requests, in place of the script that made the recordings.
@Suite("Recorded Kueue", .serialized)
struct KueueRecordingTests {
    @Test("each request is answered in time for its pods, and nothing stays reserved", arguments: recordings)
    func replay(file: String) async throws {
        let lines = try String(contentsOf: folder.appending(path: file), encoding: .utf8).split(separator: "\n")
        let events = try lines.map { try #require(JSONTree(parsing: String($0))) }
        let world = try KueueWorld()
        for number in 1...8 {
            try await world.addNode("gpu-\(number)", labels: "example.com/pool: gpu, example.com/rack: r1, ")
        }
        try await world.run { controller in
            var replay = Replay(world: world, cache: await controller.cache)
            for event in events { try await replay.play(event) }
            for request in replay.requests { try await world.client.delete(KueueWorld.request(request)) }
            try await eventually("no stand-in is left") {
                await !controller.loop.podUIDs.keys.contains { $0.name.hasSuffix("]") }
            }
            #expect(await controller.published?.plan.setAside.isEmpty != false)
        }
    }

    private struct Replay {
        let world: KueueWorld
        let cache: ClusterCache
        private(set) var requests: Set<String> = []
        private var templates: [String: JSONTree] = [:]
        /// By request.
        private var boundPods: [String: Set<String>] = [:]

        init(world: KueueWorld, cache: ClusterCache) { (self.world, self.cache) = (world, cache) }

        mutating func play(_ event: JSONTree) async throws {
            var object = try #require(event["object"])
            for key in ["resourceVersion", "uid", "finalizers", "generation", "deletionTimestamp", "ownerReferences"] {
                object[path: ["metadata", key]] = nil
            }
            let name = object[path: ["metadata", "name"]]?.string ?? ""
            switch (object["kind"]?.string, event["type"]?.string) {
            case ("Job", _), ("Topology", _), ("WorkloadPriorityClass", _): break
            case ("ProvisioningRequest", "ADDED"): try await self.ask(object, name)
            // The script's answers.
            case ("ProvisioningRequest", "MODIFIED"): break
            case ("Pod", "ADDED"):
                let template = try #require(self.templates["ppt-\(Self.request(of: object))-main"])
                object[path: ["spec", "containers"]] = template[path: ["template", "spec", "containers"]]
                object[path: ["spec", "terminationGracePeriodSeconds"]] = 0
                try await self.world.create(object)
            case ("Pod", "MODIFIED"): try await self.bind(object, name)
            case ("PodTemplate", "DELETED"): try await self.delete(template: object, name)
            case (let kind, "DELETED"):
                if kind == "ProvisioningRequest" { self.requests.remove(name) }
                try await self.world.client.delete(KueueWorld.path(object))
            case (let kind, "ADDED"):
                if kind == "PodTemplate" { self.templates[name] = object }
                try await self.world.create(object)
            default:
                guard let status = object["status"] else { break }
                let path = KueueWorld.path(object).subresource("status")
                try await self.world.client.patch(path, .json, [["op": "add", "path": "/status", "value": status]])
            }
        }

        private static func request(of pod: JSONTree) -> String {
            pod[path: ["metadata", "annotations", ProvisioningClass.requestAnnotation]]?.string ?? ""
        }

        /// Each kind has its own watch. Without the wait, the next request could be answered from this template.
        private mutating func delete(template: JSONTree, _ name: String) async throws {
            self.templates[name] = nil
            try await self.world.client.delete(KueueWorld.path(template))
            let (cache, all) = (self.cache, ResourcePath(apiVersion: "v1", plural: "podtemplates"))
            try await eventually("Berth sees that \(name) is gone") {
                cache.object(all, ManifestObject.Key(namespace: "vision", name: name)) == nil
            }
        }

        private mutating func ask(_ request: JSONTree, _ name: String) async throws {
            try await self.world.create(request)
            self.requests.insert(name)
            self.boundPods[name] = []
            let world = self.world
            guard let template = self.templates["ppt-\(name)-main"] else {
                return try await eventually("the missing template is reported") {
                    try await world.status(name).message.contains("does not exist")
                }
            }
            // One Job selects a rack that this cluster lacks. Kueue ends a Workload whose selector conflicts with a detail.
            guard template[path: ["template", "spec", "nodeSelector", "example.com/rack"]] ?? "r1" == "r1" else {
                try await eventually("the selector is reported") {
                    try await world.status(name).reason == "NodeAffinityMismatch"
                }
                return #expect(try await world.status(name).details.isEmpty)
            }
            try await world.wait(for: .provisioned, of: name)
            #expect(try await world.status(name).details.values.allSatisfy { $0 == "r1" })
        }

        /// Binds the pod as the recording's kube-scheduler did. The last pod of a request ends its reservation.
        private mutating func bind(_ pod: JSONTree, _ name: String) async throws {
            let request = Self.request(of: pod)
            guard let node = pod[path: ["spec", "nodeName"]]?.string, self.requests.contains(request),
                self.boundPods[request]?.insert(name).inserted == true
            else { return }
            let uid = try await self.world.client.get(KueueWorld.path(pod)).root["metadata"]?["uid"]?.string ?? ""
            try await self.world.client.patch(KueueWorld.path(pod), .merge, ["spec": ["schedulingGates": .null]])
            try await self.world.client.bind("vision", name, uid: uid, to: node)
            let status = try await self.world.status(request)
            if self.boundPods[request]?.count == status.nodes.count {
                try await self.world.wait(for: .used, of: request)
            }
        }
    }
}
