import CloudProviders
import ClusterImport
import HTTPTransport
import KubernetesAPI
import KubernetesClient
import SchedulingModel
import Synchronization
import Testing

@Suite("NodeClaims")
struct NodeClaimProviderTests {
    private static let offering = OfferingKey(instanceType: "p5.48xlarge", zone: "us-east-1a", capacityType: .spot)

    private func pool(_ change: (inout ProviderSetting.NodeClaims) -> Void = { _ in }) -> PoolSettings {
        var claims = ProviderSetting.NodeClaims(
            nodeClass: .init(group: "karpenter.kwok.sh", kind: "KWOKNodeClass", name: "default"))
        change(&claims)
        var pool = PoolSettings(name: "gpus", instanceTypes: ["p5.48xlarge"], zones: ["us-east-1a"])
        pool.labels = ["team": "ml"]
        pool.taints = [Taint(key: "gpu", value: "yes", effect: .noSchedule)]
        pool.provider = .nodeClaims(claims)
        return pool
    }

    private func world(isClassReady: Bool = true) async throws -> RecordedWorld {
        let world = RecordedWorld()
        let version = "karpenter.kwok.sh/v1alpha1"
        let condition: JSONTree = [
            "type": "Ready", "status": isClassReady ? "True" : "False", "message": "no subnet was found",
        ]
        var path = ResourcePath(apiVersion: version, plural: "kwoknodeclasses")
        try await world.client.create(
            ["apiVersion": .string(version), "kind": "KWOKNodeClass", "metadata": ["name": "default"]], in: path)
        path.name = "default"
        try await world.client.patch(path.subresource("status"), .merge, ["status": ["conditions": [condition]]])
        return world
    }

    private func request(_ count: Int, token: String = "t") -> LaunchRequest {
        LaunchRequest(pool: "gpus", offering: Self.offering, count: count, clientToken: token)
    }

    private func launch(_ names: [String], in world: RecordedWorld) async throws {
        for name in names {
            var path = RecordedWorld.claims
            path.name = name
            try await world.client.patch(
                path.subresource("status"), .merge, ["status": ["providerID": .string("aws:///us-east-1a/i-\(name)")]])
        }
    }

    @Test("a claim names exactly the offering, carries the labels of the pool's nodes, and can be deleted by Berth")
    func object() async throws {
        let world = try await self.world()
        let pool = self.pool {
            $0.nodePool = "berth"
            $0.startupTaints = [Taint(key: "node.cilium.io/agent-not-ready", effect: .noExecute)]
        }
        let provider = await world.provider(of: pool)
        await #expect(throws: NodePoolError(.inProgress)) { try await provider.grow(self.request(1)) }
        var path = RecordedWorld.claims
        path.name = "t-0"
        let claim = JSONTree(try await world.client.get(path).root)
        #expect(
            claim[path: ["metadata", "labels"]] == [
                "berth.dev/launch": "t", "berth.dev/pool": "gpus", "karpenter.sh/nodepool": "berth", "team": "ml",
            ])
        #expect(
            claim[path: ["metadata", "annotations"]] == [
                "berth.dev/owns-disruption": "true", "karpenter.sh/do-not-disrupt": "true",
            ])
        #expect(
            claim["spec"] == [
                "nodeClassRef": ["group": "karpenter.kwok.sh", "kind": "KWOKNodeClass", "name": "default"],
                "requirements": [
                    ["key": "node.kubernetes.io/instance-type", "operator": "In", "values": ["p5.48xlarge"]],
                    ["key": "topology.kubernetes.io/zone", "operator": "In", "values": ["us-east-1a"]],
                    ["key": "karpenter.sh/capacity-type", "operator": "In", "values": ["spot"]],
                ],
                "expireAfter": "Never", "terminationGracePeriod": "10m",
                "taints": [["key": "gpu", "effect": "NoSchedule", "value": "yes"]],
                "startupTaints": [["key": "node.cilium.io/agent-not-ready", "effect": "NoExecute"]],
            ])
    }

    /// Records the requests, and answers a creation only when another one has been sent, or after some seconds.
    private final class Watcher: HTTPTransport {
        let below: any HTTPTransport
        let state = Mutex<(requests: [String], hasWaitedInVain: Bool)>(([], false))

        init(_ below: any HTTPTransport) { self.below = below }

        func send(_ request: HTTPRequest) async throws(HTTPTransportError) -> HTTPResponse {
            self.state.withLock { $0.requests.append(request.method) }
            var waitCount: Int = 0
            while request.method == "POST", self.state.withLock({ $0.requests.count { $0 == "POST" } < 2 }) {
                waitCount += 1
                guard waitCount < 1000, (try? await Task.sleep(for: .milliseconds(10))) != nil else {
                    self.state.withLock { $0.hasWaitedInVain = true }
                    break
                }
            }
            return try await self.below.send(request)
        }
    }

    @Test("claims are created side by side, and deleting one machine takes one call")
    func calls() async throws {
        let (world, pool) = (try await self.world(), self.pool())
        guard case .nodeClaims(let setting)? = pool.provider else { return }
        var found: Watcher?
        let client: KubernetesClient = world.client.sending { below in
            let watcher = Watcher(below)
            found = watcher
            return watcher
        }
        let (watcher, provider) = (try #require(found), NodeClaimProvider(setting, pool: pool, client: client) { 0 })
        await #expect(throws: NodePoolError(.inProgress)) { try await provider.grow(self.request(20)) }
        #expect(watcher.state.withLock { !$0.hasWaitedInVain })
        try await self.launch((0..<20).map { "t-\($0)" }, in: world)
        let machines: [MachineID] = try await provider.grow(self.request(20)).map(\.id)
        watcher.state.withLock { $0.requests = [] }
        try await provider.delete([machines[3]], of: "gpus")
        #expect(watcher.state.withLock { $0.requests } == ["DELETE"])
        #expect(try await provider.machines(of: "gpus").map(\.id) == machines.filter { $0 != machines[3] })
    }

    @Test("a claim has the NodePool's requirements, and requests EFA if the pods do")
    func rules() async throws {
        let world = try await self.world()
        let pool = self.pool {
            $0.requirements = [.init(key: "karpenter.k8s.aws/instance-local-nvme", operation: "Exists", values: [])]
            $0.terminationGracePeriod = "Never"
        }
        var request = self.request(1)
        request.needsEFA = true
        await #expect(throws: NodePoolError(.inProgress)) { try await world.provider(of: pool).grow(request) }
        let spec = JSONTree(try #require(try await world.client.list(RecordedWorld.claims).objects.first).value)["spec"]
        #expect(
            spec?["requirements"]?.elements.last == [
                "key": "karpenter.k8s.aws/instance-local-nvme", "operator": "Exists",
            ])
        #expect(spec?["resources"] == ["requests": ["vpc.amazonaws.com/efa": "1"]])
        #expect(spec?["terminationGracePeriod"] == nil)
    }

    @Test(
        "a claim requests a GPU if the node will have one, and Karpenter knows that",
        arguments: [
            ("p5.48xlarge", true, true), ("p5.48xlarge", false, false), ("g6f.large", true, false),
            ("unknown.large", true, false),
        ])
    func gpuRequest(type: String, awaitsGPUs: Bool, isRequested: Bool) async throws {
        let world = try await self.world()
        var request = self.request(1)
        request.offering = OfferingKey(instanceType: type, zone: "us-east-1a", capacityType: .spot)
        request.awaitsGPUs = awaitsGPUs
        await #expect(throws: NodePoolError(.inProgress)) { try await world.provider(of: self.pool()).grow(request) }
        let claim = JSONTree(try #require(try await world.client.list(RecordedWorld.claims).objects.first).value)
        #expect((claim[path: ["spec", "resources", "requests", "nvidia.com/gpu"]] == "1") == isRequested)
    }

    @Test("a claim has the launch's value for a label that the NodePool leaves open")
    func openLabel() async throws {
        let world = try await self.world()
        let pool = self.pool { $0.requirements = [.init(key: "owner", operation: "Exists", values: [])] }
        var request = self.request(1)
        request.labels = ["owner": "a"]
        await #expect(throws: NodePoolError(.inProgress)) { try await world.provider(of: pool).grow(request) }
        let claim = JSONTree(try #require(try await world.client.list(RecordedWorld.claims).objects.first).value)
        #expect(claim["metadata"]?["labels"]?["owner"] == "a")
        #expect(claim["spec"]?["requirements"]?.elements.last == ["key": "owner", "operator": "In", "values": ["a"]])
    }

    @Test("no claim is created for a NodePool that is gone, or beyond what is left of its limits")
    func nodePoolLimits() async throws {
        let world = try await self.world()
        let provider = await world.provider(of: self.pool { ($0.nodePool, $0.checksNodePoolLimits) = ("gpu", true) })
        await #expect(throws: NodePoolError(.quota)) { try await provider.grow(self.request(1, token: "a")) }
        var path = ResourcePath(apiVersion: "karpenter.sh/v1", plural: "nodepools")
        try await world.client.create(
            [
                "apiVersion": "karpenter.sh/v1", "kind": "NodePool", "metadata": ["name": "gpu"],
                "spec": ["limits": ["nvidia.com/gpu": "16"]],
            ], in: path)
        path.name = "gpu"
        try await world.client.patch(
            path.subresource("status"), .merge, ["status": ["resources": ["nvidia.com/gpu": "8"]]])
        await #expect(throws: NodePoolError(.quota)) { try await provider.grow(self.request(2, token: "b")) }
        await #expect(throws: NodePoolError(.inProgress)) { try await provider.grow(self.request(1, token: "c")) }
        #expect(try await world.names(RecordedWorld.claims) == ["c-0"])
    }

    @Test("a wide launch has one claim within the NodePool's zones and limits, and the others follow its machine")
    func wide() async throws {
        let world = try await self.world()
        let pool = self.pool { ($0.nodePool, $0.checksNodePoolLimits) = ("gpu", true) }
        let zones: JSONTree = ["key": "topology.kubernetes.io/zone", "operator": "NotIn", "values": ["us-east-1c"]]
        try await world.client.create(
            [
                "apiVersion": "karpenter.sh/v1", "kind": "NodePool", "metadata": ["name": "gpu"],
                "spec": ["limits": ["nvidia.com/gpu": "8"], "template": ["spec": ["requirements": [zones]]]],
            ], in: ResourcePath(apiVersion: "karpenter.sh/v1", plural: "nodepools"))
        var request = self.request(2)
        request.offering = OfferingKey(instanceType: "g6.xlarge", zone: "us-east-1a", capacityType: .spot)
        request.range = OfferingRange(instanceTypes: ["g5.xlarge", "g6.xlarge", "p5.48xlarge"], zones: [])
        // Each call has a new provider, as after a change of leader.
        await #expect(throws: NodePoolError(.inProgress)) { try await world.provider(of: pool).grow(request) }
        #expect(try await world.provider(of: pool).machines(of: "gpus").map(\.id) == [MachineID("t-0")])
        var path = RecordedWorld.claims
        path.name = "t-0"
        let requirements = try #require(JSONTree(try await world.client.get(path).root)["spec"]?["requirements"])
            .elements
        #expect(requirements.first?["values"] == ["g5.xlarge", "g6.xlarge"])
        #expect(requirements.contains(zones))

        let labels: JSONTree = [
            "node.kubernetes.io/instance-type": "g5.xlarge", "topology.kubernetes.io/zone": "us-east-1b",
        ]
        try await world.client.patch(path, .merge, ["metadata": ["labels": labels]])
        try await self.launch(["t-0"], in: world)
        let progress = await #expect(throws: NodePoolError.self) { try await world.provider(of: pool).grow(request) }
        (request.offering, request.range) = (try #require(progress?.chosenOffering), nil)
        await #expect(throws: NodePoolError(.inProgress)) { try await world.provider(of: pool).grow(request) }
        let chosen = OfferingKey(instanceType: "g5.xlarge", zone: "us-east-1b", capacityType: .spot)
        #expect(try await world.provider(of: pool).machines(of: "gpus").map(\.offering) == [chosen, chosen])
    }

    enum Race: CaseIterable { case lost, withinLimit, ownHasNode, rivalHasNode }

    @Test("a launch gives way if Karpenter has used up the limit at the same time", arguments: Race.allCases)
    func race(race: Race) async throws {
        let world = try await self.world()
        let provider = await world.provider(of: self.pool { ($0.nodePool, $0.checksNodePoolLimits) = ("gpu", true) })
        try await world.client.create(
            [
                "apiVersion": "karpenter.sh/v1", "kind": "NodePool", "metadata": ["name": "gpu"],
                "spec": ["limits": ["nodes": race == .withinLimit ? "2" : "1"]],
            ], in: ResourcePath(apiVersion: "karpenter.sh/v1", plural: "nodepools"))
        await #expect(throws: NodePoolError(.inProgress)) { try await provider.grow(self.request(1)) }
        var rival = JSONTree(try #require(try await world.client.list(RecordedWorld.claims).objects.first).value)
        rival["metadata"] = ["name": "rival", "labels": ["karpenter.sh/nodepool": "gpu"]]
        try await world.client.create(rival, in: RecordedWorld.claims)
        try await self.launch(["t-0", "rival"], in: world)
        if race == .ownHasNode || race == .rivalHasNode {
            var path = RecordedWorld.claims
            path.name = race == .ownHasNode ? "t-0" : "rival"
            try await world.client.patch(path.subresource("status"), .merge, ["status": ["nodeName": "n"]])
        }
        if race == .lost {
            let error = await #expect(throws: NodePoolError.self) { try await provider.grow(self.request(1)) }
            #expect(error?.code == .quota)
            #expect(error?.leftMachines == [MachineID("i-t-0")])
        } else {
            #expect(try await provider.grow(self.request(1)).count == 1)
        }
    }

    @Test("throttling does not end a launch, unless it lasts for minutes")
    func throttled() async throws {
        let world = try await self.world()
        let provider = await world.provider(of: self.pool())
        await #expect(throws: NodePoolError(.inProgress)) { try await provider.grow(self.request(2)) }
        try await self.launch(["t-0"], in: world)
        var path = RecordedWorld.claims
        path.name = "t-1"
        let condition: JSONTree = ["type": "Launched", "status": "Unknown", "reason": "RequestLimitExceeded"]
        try await world.client.patch(path.subresource("status"), .merge, ["status": ["conditions": [condition]]])
        world.pass(seconds: 240)
        await #expect(throws: NodePoolError(.inProgress)) { try await provider.grow(self.request(2)) }
        world.pass(seconds: 1)
        try await provider.undo(leaving: ["i-t-0"]) { try await provider.grow(self.request(2)) }
    }

    @Test("a lost response or a restart creates no claim twice")
    func once() async throws {
        let world = try await self.world()
        world.lossy.loseReply(to: "POST", "nodeclaims")
        var provider = await world.provider(of: self.pool())
        await #expect(throws: NodePoolError(.transient)) { try await provider.grow(self.request(3)) }
        #expect(try await world.names(RecordedWorld.claims) == ["t-0", "t-1", "t-2"])
        provider = await world.provider(of: self.pool())
        await #expect(throws: NodePoolError(.inProgress)) { try await provider.grow(self.request(3)) }
        try await self.launch(["t-0", "t-1", "t-2"], in: world)
        provider = await world.provider(of: self.pool())
        let machines = try await provider.grow(self.request(3))
        #expect(machines.map(\.id.rawValue) == ["i-t-0", "i-t-1", "i-t-2"])
        #expect(try await provider.grow(self.request(3)) == machines)
        #expect(try await provider.machines(of: "gpus") == machines)
        await #expect(throws: NodePoolError(.invalid)) { try await provider.grow(self.request(2)) }
        try await provider.delete([MachineID("i-t-1")], of: "gpus")
        #expect(try await world.names(RecordedWorld.claims) == ["t-0", "t-2"])
    }

    @Test("claims without a machine after a minute end the launch, and an interrupted undo continues")
    func late() async throws {
        let world = try await self.world()
        let provider = await world.provider(of: self.pool())
        await #expect(throws: NodePoolError(.inProgress)) { try await provider.grow(self.request(3)) }
        try await self.launch(["t-0"], in: world)
        world.pass(seconds: NodeClaimProvider.launchPatienceSeconds)
        await #expect(throws: NodePoolError(.inProgress)) { try await provider.grow(self.request(3)) }
        world.pass(seconds: 1)
        world.lossy.loseReply(to: "DELETE", "t-1")
        await #expect(throws: NodePoolError(.transient)) { try await provider.grow(self.request(3)) }
        #expect(try await world.names(RecordedWorld.claims) == ["t-0", "t-2"])
        try await provider.undo(leaving: ["i-t-0"]) { try await provider.grow(self.request(3)) }
        #expect(try await world.names(RecordedWorld.claims) == [])
    }

    @Test("a claim without a machine is listed and deleted by its own name")
    func withoutMachine() async throws {
        let world = try await self.world()
        let provider = await world.provider(of: self.pool())
        await #expect(throws: NodePoolError(.inProgress)) { try await provider.grow(self.request(2)) }
        #expect(try await provider.machines(of: "gpus").map(\.id.rawValue) == ["t-0", "t-1"])
        try await self.launch(["t-0"], in: world)
        // The node may have pods by now, which the provider cannot know.
        await #expect(throws: NodePoolError(.transient)) {
            try await provider.delete([MachineID("t-0"), MachineID("t-1")], of: "gpus")
        }
        #expect(try await world.names(RecordedWorld.claims) == ["t-0"])
    }

    @Test("no claim is created if the node class is missing or not ready")
    func nodeClass() async throws {
        let world = try await self.world(isClassReady: false)
        for (group, name) in [("karpenter.kwok.sh", "default"), ("karpenter.kwok.sh", "other"), ("not.there", "a")] {
            let pool = self.pool { $0.nodeClass = .init(group: group, kind: "KWOKNodeClass", name: name) }
            let provider = await world.provider(of: pool)
            await #expect(throws: NodePoolError(.invalid)) {
                try await provider.grow(self.request(1, token: "\(group).\(name)"))
            }
        }
        #expect(try await world.names(RecordedWorld.claims) == [])
    }

    @Test("a claim has the annotations and the hash of its NodePool, and counts before the NodePool's status does")
    func followsNodePool() async throws {
        let world = try await self.world()
        let provider = await world.provider(of: self.pool { ($0.nodePool, $0.checksNodePoolLimits) = ("gpu", true) })
        try await world.client.create(
            [
                "apiVersion": "karpenter.sh/v1", "kind": "NodePool",
                "metadata": ["name": "gpu", "annotations": ["karpenter.sh/nodepool-hash": "7"]],
                "spec": ["limits": ["nodes": "1"], "template": ["metadata": ["annotations": ["owner": "ml"]]]],
            ], in: ResourcePath(apiVersion: "karpenter.sh/v1", plural: "nodepools"))
        await #expect(throws: NodePoolError(.inProgress)) { try await provider.grow(self.request(1, token: "a")) }
        await #expect(throws: NodePoolError(.quota)) { try await provider.grow(self.request(1, token: "b")) }
        let claim = JSONTree(try #require(try await world.client.list(RecordedWorld.claims).objects.first).value)
        let annotations = claim["metadata"]?["annotations"]
        #expect(annotations?["owner"] == "ml" && annotations?["karpenter.sh/nodepool-hash"] == "7")
    }

    @Test("the label follows the claim's drift, and a user's label stays")
    func drift() async throws {
        let (world, pool) = (try await self.world(), self.pool { $0.nodePool = "gpu" })
        let nodes = ResourcePath(apiVersion: "v1", plural: "nodes")
        for (name, key) in [("bought", NodePool.label), ("marked", NodeState.driftLabel)] {
            let metadata: JSONTree = ["name": .string(name), "labels": .object([.init(key, "true")])]
            try await world.client.create(["apiVersion": "v1", "kind": "Node", "metadata": metadata], in: nodes)
        }
        await #expect(throws: NodePoolError(.inProgress)) { try await world.provider(of: pool).grow(self.request(1)) }
        var path = RecordedWorld.claims
        path.name = "t-0"
        for (reason, now, expected) in [
            ("AMIDrift", Int64(100), ["marked"]), ("AMIDrift", 400, ["bought", "marked"]),
            ("RequirementsDrifted", 700, ["marked"]),
        ] {
            let condition: JSONTree = [
                "type": "Drifted", "status": "True", "reason": .string(reason),
                "lastTransitionTime": "1970-01-01T00:00:00Z",
            ]
            try await world.client.patch(
                path.subresource("status"), .merge, ["status": ["nodeName": "bought", "conditions": [condition]]])
            try await DriftLabels(of: [pool], areDiscovered: false, client: world.client, atSeconds: now)?.write()
            let labeled = try await world.client.list(nodes, ListSelection(labelSelector: NodeState.driftLabel))
            #expect(labeled.objects.map(\.key.name) == expected)
        }
    }
}
