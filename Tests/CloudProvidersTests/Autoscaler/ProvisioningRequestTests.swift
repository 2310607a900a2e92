import CloudProviders
import ClusterImport
import KubernetesAPI
import KubernetesClient
import Primitives
import SchedulingModel
import Testing

/// Replays recorded reactions of cluster-autoscaler to ProvisioningRequests, and tests conditions that the recordings
/// do not have.
@Suite("Provisioning requests")
struct ProvisioningRequestTests {
    private static let offering = OfferingKey(instanceType: "c", zone: "zone-1", capacityType: .onDemand)

    private func pool(_ provisioningClass: ProviderSetting.ProvisioningRequests.Class = .atomic) -> PoolSettings {
        var pool = PoolSettings(name: "gpus", instanceTypes: ["c"], zones: ["zone-1"])
        pool.capacityTypes = [.onDemand]
        pool.machineTypes = [.init(name: "c", cpuCount: 4, memoryMiB: 16384, deviceCount: 8)]
        pool.provider = .provisioningRequests(.init(provisioningClass: provisioningClass, namespace: "default"))
        return pool
    }

    private func request(_ token: String, _ count: Int, minCount: Int? = nil) -> LaunchRequest {
        LaunchRequest(pool: "gpus", offering: Self.offering, count: count, minCount: minCount, clientToken: token)
    }

    private func addNodes(_ names: [String], to world: RecordedWorld, labels: [String: String] = [:]) async throws {
        var all = ["node.kubernetes.io/instance-type": "c", "topology.kubernetes.io/zone": "zone-1"]
        all.merge(labels) { $1 }
        let tree = JSONTree.object(all.sorted { $0.key < $1.key }.map { .init($0.key, .string($0.value)) })
        for name in names {
            try await world.client.create(
                [
                    "metadata": ["name": .string(name), "labels": tree],
                    "spec": ["providerID": .string("azure:///vm/\(name)")],
                ], in: .nodes)
        }
    }

    private func set(
        _ type: String, _ status: String, _ reason: String, of name: String, in world: RecordedWorld,
        details: JSONTree = [:]
    ) async throws {
        var path = RecordedWorld.requests
        (path.namespace, path.name) = ("default", name)
        let condition: JSONTree = ["type": .string(type), "status": .string(status), "reason": .string(reason)]
        try await world.client.patch(
            path.subresource("status"), .merge,
            ["status": ["conditions": [condition], "provisioningClassDetails": details]])
    }

    private func annotations(of node: String, in world: RecordedWorld) async throws -> JSONTree {
        JSONTree(try await world.client.get(.node(node)).root)[path: ["metadata", "annotations"]] ?? [:]
    }

    @Test(
        "if capacity ends halfway, the two new nodes are returned for removal")
    func outOfStock() async throws {
        let world = RecordedWorld()
        let provider = await world.provider(of: self.pool())
        var recording = try Recording("provisioningrequest-out-of-stock", step: "refuses the third of 4")
        // Removes the later events, in which the autoscaler deletes both nodes.
        recording.events.removeAll { $0.seconds > 60 }
        let machines = try await world.play(recording, self.request("gang-c", 4), provider).get()
        #expect(machines.map(\.id.rawValue) == ["kwok:c-pjn2h", "kwok:c-vv2pg"])
        #expect(try await world.names(RecordedWorld.requests) == [])
        // This annotation prevents others from removing the nodes until Berth deletes them.
        #expect(try await self.annotations(of: "c-pjn2h", in: world)["berth.dev/owns-disruption"] == "true")
        await #expect(throws: NodePoolError(.inProgress)) { try await provider.delete(machines.map(\.id), of: "gpus") }
        #expect(try await self.annotations(of: "c-pjn2h", in: world)["berth.dev/owns-disruption"] == nil)
    }

    @Test("a group that is too small orders nothing, and the request is deleted")
    func tooLarge() async throws {
        let world = RecordedWorld()
        let provider = await world.provider(of: self.pool())
        var recording = try Recording("provisioningrequest-atomic")
        let refused = recording.events.first { event in
            let conditions = event.object[path: ["status", "conditions"]]?.elements ?? []
            return conditions.contains { $0["type"] == "Provisioned" && $0["status"] == "False" }
        }
        let name = try #require(refused?.name)
        recording.events.removeAll { $0.name != name || $0.kind != "ProvisioningRequest" }
        let result = try await world.play(recording, self.request("t", 8), provider, names: [name: "t"])
        #expect(result == .failure(NodePoolError(.noCapacity)))
        #expect(try await world.names(RecordedWorld.requests) == [])
    }

    @Test(
        "a launch is complete when all nodes have registered, not when they are promised, and asking again changes nothing"
    )
    func promise() async throws {
        let world = RecordedWorld()
        let provider = await world.provider(of: self.pool())
        try await self.addNodes(["old"], to: world)
        await #expect(throws: NodePoolError(.inProgress)) { try await provider.grow(self.request("t", 2)) }
        try await self.set("Provisioned", "True", "CapacityIsProvisioned", of: "t", in: world)
        await #expect(throws: NodePoolError(.inProgress)) { try await provider.grow(self.request("t", 2)) }
        try await self.addNodes(["new-1"], to: world)
        await #expect(throws: NodePoolError(.inProgress)) { try await provider.grow(self.request("t", 2)) }
        try await self.addNodes(["new-2", "new-3"], to: world)
        let machines = try await provider.grow(self.request("t", 2))
        #expect(machines.map(\.id.rawValue) == ["new-1", "new-2"])
        #expect(try await provider.grow(self.request("t", 2)) == machines)
        #expect(try await provider.machines(of: "gpus") == machines)
        // The autoscaler does not remove nodes with these annotations.
        let marks: JSONTree = [
            "berth.dev/owns-disruption": "true", "cluster-autoscaler.kubernetes.io/scale-down-disabled": "true",
        ]
        #expect(try await self.annotations(of: "new-1", in: world) == marks)
        #expect(try await self.annotations(of: "new-3", in: world) == [:])
        #expect(try await world.names(RecordedWorld.requests) == [])
    }

    @Test("the deletion of a known machine reads only its node, and spares another machine with that node's name")
    func deletionWithoutList() async throws {
        let world = RecordedWorld()
        let provider = await world.provider(of: self.pool())
        await #expect(throws: NodePoolError(.inProgress)) { try await provider.grow(self.request("t", 2)) }
        try await self.addNodes(["new-1", "new-2"], to: world)
        let first = try #require(try await provider.grow(self.request("t", 2)).first?.id)
        let count = world.lossy.requests.count
        for _ in 0..<2 {
            await #expect(throws: NodePoolError(.inProgress)) { try await provider.delete([first], of: "gpus") }
        }
        #expect(try await self.annotations(of: "new-1", in: world)["berth.dev/owns-disruption"] == nil)
        var twin = JSONTree(try await world.client.get(.node("new-2")).root)
        twin["metadata"]?["name"] = "new-1"
        twin["metadata"]?["resourceVersion"] = nil
        twin["spec"] = ["providerID": "azure:///vm/other"]
        try await world.client.delete(.node("new-1"))
        try await world.client.create(twin, in: .nodes)
        try await provider.delete([first], of: "gpus")
        #expect(try await self.annotations(of: "new-1", in: world)["berth.dev/owns-disruption"] == "true")
        let lists = world.lossy.requests.dropFirst(count).filter { $0.contains("labelSelector") }
        #expect(lists.count == 3 && lists.allSatisfy { $0.contains("new-1") }, "\(lists)")
    }

    @Test("a request that the autoscaler has not served yet takes no node of one that it has")
    func twoRequests() async throws {
        let world = RecordedWorld()
        let provider = await world.provider(of: self.pool())
        for token in ["first", "second"] { _ = try? await provider.grow(self.request(token, 1)) }
        try await self.set("Provisioned", "True", "CapacityIsProvisioned", of: "first", in: world)
        try await self.addNodes(["new-1"], to: world)
        await #expect(throws: NodePoolError(.inProgress)) { try await provider.grow(self.request("second", 1)) }
        #expect(try await provider.grow(self.request("first", 1)).map(\.id.rawValue) == ["new-1"])
    }

    @Test("a new node that runs an ordinary pod is not taken while the request's own node may still come")
    func othersNode() async throws {
        let world = RecordedWorld()
        let provider = await world.provider(of: self.pool())
        await #expect(throws: NodePoolError(.inProgress)) { try await provider.grow(self.request("t", 1)) }
        try await self.addNodes(["new-1"], to: world)
        try await world.client.create(
            [
                "metadata": ["name": "web"],
                "spec": ["nodeName": "new-1", "containers": [["name": "c", "image": "i"]]],
            ],
            in: ResourcePath(apiVersion: "v1", plural: "pods", namespace: "default"))
        await #expect(throws: NodePoolError(.inProgress)) { try await provider.grow(self.request("t", 1)) }
        try await self.addNodes(["new-2"], to: world)
        #expect(try await provider.grow(self.request("t", 1)).map(\.id.rawValue) == ["new-2"])
    }

    @Test("the template's pod selects GKE's labels by nodeSelector", arguments: ["gke-flex-start", "reservation-name"])
    func selector(name: String) async throws {
        let world = RecordedWorld()
        var pool = self.pool(.queued)
        pool.labels = ["cloud.google.com/\(name)": "true", "team": "ml"]
        _ = try? await world.provider(of: pool).grow(self.request("t", 1))
        let path = ResourcePath(apiVersion: "v1", plural: "podtemplates", namespace: "default", name: "t")
        let selector = JSONTree(try await world.client.get(path).root)[path: ["template", "spec", "nodeSelector"]]
        #expect(selector == .object([.init("cloud.google.com/\(name)", "true")]))
    }

    @Test("a refused request is deleted, and the nodes that have already joined are returned", arguments: [0, 2])
    func refusal(joinedCount: Int) async throws {
        let world = RecordedWorld()
        let provider = await world.provider(of: self.pool())
        await #expect(throws: NodePoolError(.inProgress)) { try await provider.grow(self.request("t", 4)) }
        let names = (0..<joinedCount).map { "new-\($0)" }
        try await self.addNodes(names, to: world)
        try await self.set("Provisioned", "False", "CapacityIsNotFound", of: "t", in: world)
        let result = try await world.play(Recording(events: []), self.request("t", 4), provider)
        let expected: Result<[String], NodePoolError> =
            names.isEmpty ? .failure(NodePoolError(.noCapacity)) : .success(names)
        #expect(result.map { $0.map(\.id.rawValue) } == expected)
        #expect(try await world.names(RecordedWorld.requests) == [])
    }

    @Test("the template's pod needs a whole machine, and fits on no existing node")
    func template() async throws {
        let world = RecordedWorld()
        let provider = await world.provider(of: self.pool())
        try await self.addNodes(["old"], to: world)
        await #expect(throws: NodePoolError(.inProgress)) { try await provider.grow(self.request("t", 2)) }
        let path = ResourcePath(apiVersion: "v1", plural: "podtemplates", namespace: "default", name: "t")
        let spec = JSONTree(try await world.client.get(path).root)[path: ["template", "spec"]]
        let container = spec?["containers"]?.elements.first
        #expect(container?[path: ["resources", "limits"]] == ["nvidia.com/gpu": "8"])
        let terms = spec?[
            path: [
                "affinity", "nodeAffinity", "requiredDuringSchedulingIgnoredDuringExecution", "nodeSelectorTerms",
            ]]
        #expect(
            terms?.elements.first?["matchFields"]
                == [["key": "metadata.name", "operator": "NotIn", "values": ["old"]]])
    }

    @Test("the template's pod requests cores if a DRA driver publishes the GPUs")
    func templateWithDriver() async throws {
        let world = RecordedWorld()
        var pool = self.pool()
        pool.machineTypes[0].deviceDriver = "gpu.nvidia.com"
        let provider = await world.provider(of: pool)
        await #expect(throws: NodePoolError(.inProgress)) { try await provider.grow(self.request("t", 1)) }
        let path = ResourcePath(apiVersion: "v1", plural: "podtemplates", namespace: "default", name: "t")
        let containers = JSONTree(try await world.client.get(path).root)[path: ["template", "spec", "containers"]]
        #expect(containers?.elements.first?[path: ["resources", "limits"]] == ["cpu": "2400m"])
    }

    @Test("a node that Berth no longer needs may be removed by the autoscaler, and is gone after that")
    func givenBack() async throws {
        let world = RecordedWorld()
        let provider = await world.provider(of: self.pool())
        await #expect(throws: NodePoolError(.inProgress)) { try await provider.grow(self.request("t", 1)) }
        try await self.addNodes(["new"], to: world)
        let machines = try await provider.grow(self.request("t", 1)).map(\.id)
        await #expect(throws: NodePoolError(.inProgress)) { try await provider.delete(machines, of: "gpus") }
        #expect(try await self.annotations(of: "new", in: world) == [:])
        #expect(try await provider.machines(of: "gpus").map(\.id) == machines)
        try await world.client.delete(.node("new"))
        try await provider.delete(machines, of: "gpus")
    }

    @Test("an order without nodes is listed, and can be cancelled by name")
    func cancelled() async throws {
        let world = RecordedWorld()
        let provider = await world.provider(of: self.pool())
        await #expect(throws: NodePoolError(.inProgress)) { try await provider.grow(self.request("t", 2)) }
        let ordered = try await provider.machines(of: "gpus")
        #expect(ordered.map(\.id.rawValue) == ["t-0", "t-1"])
        #expect(ordered.allSatisfy { $0.clientToken == "t" })
        try await provider.delete(ordered.map(\.id), of: "gpus")
        #expect(try await world.names(RecordedWorld.requests) == [])
    }

    @Test(
        "a launch that is interrupted after its nodes arrived leaves them protected, and a request that can be cancelled"
    )
    func cutOff() async throws {
        let world = RecordedWorld()
        let provider = await world.provider(of: self.pool())
        await #expect(throws: NodePoolError(.inProgress)) { try await provider.grow(self.request("t", 1)) }
        try await self.addNodes(["new"], to: world)
        world.lossy.loseReply(to: "PATCH", "nodes/new")
        await #expect(throws: NodePoolError(.transient)) { try await provider.grow(self.request("t", 1)) }
        #expect(try await self.annotations(of: "new", in: world)["berth.dev/owns-disruption"] == "true")
        let listed = try await provider.machines(of: "gpus").map(\.id)
        #expect(listed == [MachineID("new"), MachineID("t-0")])
        try await provider.delete([MachineID("t-0")], of: "gpus")
        #expect(try await world.names(RecordedWorld.requests) == [])
        #expect(try await provider.machines(of: "gpus").map(\.id) == [MachineID("new")])
    }

    @Test("an unsupported class ends after a minute, and a promise that is not kept at the end of its time")
    func timeouts() async throws {
        let world = RecordedWorld()
        let provider = await world.provider(of: self.pool())
        for token in ["ignored", "promised"] {
            await #expect(throws: NodePoolError(.inProgress)) { try await provider.grow(self.request(token, 2)) }
        }
        try await self.set("Provisioned", "True", "CapacityIsProvisioned", of: "promised", in: world)
        world.pass(seconds: 61)
        await #expect(throws: NodePoolError(.invalid)) { try await provider.grow(self.request("ignored", 2)) }
        await #expect(throws: NodePoolError(.inProgress)) { try await provider.grow(self.request("promised", 2)) }
        world.pass(seconds: 900)
        await #expect(throws: NodePoolError(.noCapacity)) { try await provider.grow(self.request("promised", 2)) }
        #expect(try await world.names(RecordedWorld.requests) == [])
    }

    @Test("a request is not ignored while the autoscaler answers others")
    func busy() async throws {
        let world = RecordedWorld()
        let provider = await world.provider(of: self.pool())
        for token in ["first", "second"] {
            await #expect(throws: NodePoolError(.inProgress)) { try await provider.grow(self.request(token, 2)) }
        }
        world.pass(seconds: 50)
        var path = RecordedWorld.requests
        (path.namespace, path.name) = ("default", "first")
        let condition: JSONTree = [
            "type": "Provisioned", "status": "True", "reason": "CapacityIsProvisioned",
            "lastTransitionTime": .string(UTCCalendar.text(secondsSince1970: world.now)),
        ]
        try await world.client.patch(path.subresource("status"), .merge, ["status": ["conditions": [condition]]])
        world.pass(seconds: 50)
        await #expect(throws: NodePoolError(.inProgress)) { try await provider.grow(self.request("second", 2)) }
        world.pass(seconds: 11)
        await #expect(throws: NodePoolError(.invalid)) { try await provider.grow(self.request("second", 2)) }
    }

    @Test("a promise without nodes ends after the boot time, if there is another zone", arguments: [false, true])
    func brokenPromise(hasOtherZone: Bool) async throws {
        let world = RecordedWorld()
        var pool = self.pool()
        pool.zones = [pool.zones[0]] + (hasOtherZone ? ["elsewhere"] : [])
        let provider = await world.provider(of: pool)
        await #expect(throws: NodePoolError(.inProgress)) { try await provider.grow(self.request("t", 2)) }
        var path = RecordedWorld.requests
        (path.namespace, path.name) = ("default", "t")
        let condition: JSONTree = [
            "type": "Provisioned", "status": "True", "reason": "CapacityIsProvisioned",
            "lastTransitionTime": .string(UTCCalendar.text(secondsSince1970: world.now)),
        ]
        try await world.client.patch(path.subresource("status"), .merge, ["status": ["conditions": [condition]]])
        world.pass(seconds: 301)
        await #expect(throws: NodePoolError(hasOtherZone ? .noCapacity : .inProgress)) {
            try await provider.grow(self.request("t", 2))
        }
    }

    @Test("the launch waits in GKE's queue, and only uses nodes of its own request")
    func queued() async throws {
        let world = RecordedWorld()
        let provider = await world.provider(of: self.pool(.queued))
        await #expect(throws: NodePoolError(.inProgress)) { try await provider.grow(self.request("t", 1)) }
        let details: JSONTree = ["ResizeRequestName": "gke-default-t"]
        try await self.set("Provisioned", "False", "ResourcePoolExhausted", of: "t", in: world, details: details)
        await #expect(throws: NodePoolError(.inProgress)) { try await provider.grow(self.request("t", 1)) }
        try await self.addNodes(["other"], to: world)
        await #expect(throws: NodePoolError(.inProgress)) { try await provider.grow(self.request("t", 1)) }
        try await self.addNodes(
            ["own"], to: world, labels: ["autoscaling.gke.io/provisioning-request": "gke-default-t"])
        #expect(try await provider.grow(self.request("t", 1)).map(\.id.rawValue) == ["own"])
        #expect(try await world.names(RecordedWorld.requests) == ["t"])
    }
}
