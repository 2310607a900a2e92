import ClusterImport
import ControlLoop
import FakeKubernetesAPI
import HTTPTransport
import KubernetesAPI
import SchedulingModel
import Testing

@testable import Controller
@testable import KubernetesClient

@Suite("Device claims of pods that Berth binds")
struct DeviceClaimTests {
    private static let claims = ResourcePath(
        apiVersion: "resource.k8s.io/v1", plural: "resourceclaims", namespace: "default")
    private static let driver = "gpu.example.com"

    private static func path(_ claim: String) -> ResourcePath {
        var path = self.claims
        path.name = claim
        return path
    }

    /// A cluster with a node, a claim for one GPU and pods that name it.
    private static func cluster(pods: [String] = ["p"]) async throws -> Cluster {
        let cluster = Cluster()
        try await cluster.addNode("n1")
        let request: JSONTree = ["name": "gpu", "exactly": ["deviceClassName": "gpu"]]
        try await cluster.client.create(
            ["metadata": ["name": "c"], "spec": ["devices": ["requests": [request]]]], in: Self.claims)
        for pod in pods {
            try await cluster.addPod(pod, scheduler: "berth") { pod in
                pod[path: ["spec", "resourceClaims"]] = [["name": "devices", "resourceClaimName": "c"]]
            }
        }
        return cluster
    }

    /// Binds the pod as the control loop requests it.
    private static func bind(
        _ pod: String, on cluster: Cluster, node: String = "n1", owned: Set<String> = [Self.driver]
    ) async throws -> ActionResult {
        let document = try await cluster.client.get(.pod("default", pod))
        let object = ManifestObject(
            apiVersion: "v1", kind: "Pod", value: document.root, origin: ManifestOrigin(file: "test")
        ).trimmed()
        let cache = ClusterCache(paths: [.pods])
        _ = cache.take(.upserted(object), of: .pods)
        var configuration = BerthConfiguration()
        configuration.ownedDeviceDrivers = owned
        var claims = Self.claims
        claims.namespace = nil
        let performer = ActionPerformer(
            client: cluster.client, cache: cache, configuration: configuration, claims: claims,
            timestamp: { "2026-11-26T10:00:00.000000Z" }, instance: "one")
        let key = PodKey(namespace: "default", name: pod)
        var assignment = Assignment(pod: key, node: NodeName(node))
        assignment.allocatedDevices = [
            AllocatedDevice(claim: "devices", request: "gpu", driver: Self.driver, pool: node, device: "gpu-3")
        ]
        let target = PodTarget(key: key, uid: object.uid, version: object.revision)
        return await performer.perform(
            Action(id: ActionID(rawValue: 1), kind: .bind(target, assignment)), known: nil)
    }

    private static func users(of claim: JSONTree) -> [String] {
        (claim[path: ["status", "reservedFor"]]?.elements ?? []).compactMap { $0["name"]?.string }
    }

    private static func claim(_ cluster: Cluster) async throws -> JSONTree {
        JSONTree(try await cluster.client.get(Self.path("c")).root)
    }

    @Test("are allocated and reserved before the binding, with a finalizer first")
    func allocation() async throws {
        let cluster = try await Self.cluster()
        #expect(try await Self.bind("p", on: cluster) == .succeeded)
        let claim = try await Self.claim(cluster)
        let results = claim[path: ["status", "allocation", "devices", "results"]]?.elements ?? []
        #expect(results.map { $0["device"]?.string } == ["gpu-3"])
        #expect(Self.users(of: claim) == ["p"])
        #expect(claim[path: ["metadata", "finalizers"]] == ["resource.kubernetes.io/delete-protection"])
        #expect(try await cluster.node(of: "p") == "n1")
        let writes = cluster.transport.requests.filter { $0.contains("/resourceclaims/c") || $0.contains("/binding") }
            .filter { !$0.hasPrefix("GET") }
        #expect(writes.count == 3)
        #expect(writes.last?.contains("/binding") ?? false)
    }

    @Test("that were allocated before a binding failed are not allocated again")
    func again() async throws {
        let cluster = try await Self.cluster()
        cluster.transport.add(.answer(503), to: "POST", "/binding")
        #expect(try await Self.bind("p", on: cluster) == .unknown)
        let first = try await Self.claim(cluster)
        #expect(Self.users(of: first) == ["p"])
        #expect(try await Self.bind("p", on: cluster) == .succeeded)
        #expect(try await Self.claim(cluster) == first)
    }

    @Test("that cannot get their finalizer are not allocated, and the message says what to do")
    func refusedFinalizer() async throws {
        let cluster = try await Self.cluster()
        cluster.transport.add(.answer(422), to: "PATCH", "/resourceclaims/c")
        guard case .rejected(let message) = try await Self.bind("p", on: cluster) else {
            Issue.record("the binding was not rejected")
            return
        }
        #expect(message.hasSuffix("create it or its template again with kubectl"))
        #expect(try await Self.claim(cluster)[path: ["status", "allocation"]] == nil)
    }

    @Test("may be shared: the second pod is added to the users of the devices")
    func shared() async throws {
        let cluster = try await Self.cluster(pods: ["p", "q"])
        #expect(try await Self.bind("p", on: cluster) == .succeeded)
        #expect(try await Self.bind("q", on: cluster) == .succeeded)
        let claim = try await Self.claim(cluster)
        #expect(Self.users(of: claim) == ["p", "q"])
        #expect(claim[path: ["status", "allocation", "devices", "results"]]?.elements.count == 1)
    }

    @Test("that two pods without a node share are deallocated, also if the first write fails")
    func sharedByWaitingPods() async throws {
        let cluster = try await Self.cluster(pods: ["p", "q"])
        for pod in ["p", "q"] {
            cluster.transport.add(.answer(503), to: "POST", "/binding")
            #expect(try await Self.bind(pod, on: cluster, node: "gone") == .unknown)
        }
        cluster.transport.add(.answer(500), to: "PATCH", "/resourceclaims/c")
        var configuration = BerthConfiguration()
        configuration.ownedDeviceDrivers = [Self.driver]
        try await cluster.withController(cluster.controller(configuration: configuration)) {
            try await eventually("the claim has no devices") {
                try await Self.claim(cluster)[path: ["status", "allocation"]] == nil
            }
        }
    }

    @Test("stay allocated if the pod has been bound since the watch showed it")
    func boundMeanwhile() async throws {
        let cluster = try await Self.cluster()
        let waiting = ManifestObject(
            apiVersion: "v1", kind: "Pod", value: try await cluster.client.get(.pod("default", "p")).root,
            origin: ManifestOrigin(file: "test"))
        #expect(try await Self.bind("p", on: cluster) == .succeeded)
        let allocator = ClaimAllocator(
            client: cluster.client, cache: ClusterCache(paths: [.pods]), claims: Self.claims,
            ownedDrivers: [Self.driver])
        #expect(await allocator.release(waiting))
        #expect(Self.users(of: try await Self.claim(cluster)) == ["p"])
    }

    @Test("that are left over from a binding to another node are allocated again")
    func leftOver() async throws {
        let cluster = try await Self.cluster()
        try await cluster.addNode("n2")
        cluster.transport.add(.answer(503), to: "POST", "/binding")
        #expect(try await Self.bind("p", on: cluster) == .unknown)
        #expect(try await Self.bind("p", on: cluster, node: "n2") == .conflict)
        #expect(try await Self.bind("p", on: cluster, node: "n2") == .succeeded)
    }

    @Test(
        "are allocated for all nodes that reach their devices",
        arguments: [
            ("allNodes: true", nil),
            ("nodeSelector: {nodeSelectorTerms: [{matchExpressions: [{key: rack, operator: Exists}]}]}", "rack"),
            ("nodeName: n1", "metadata.name"),
        ] as [(String, String?)])
    func reach(selection: String, key: String?) {
        let text =
            "{apiVersion: resource.k8s.io/v1, kind: ResourceSlice, metadata: {name: s}, "
            + "spec: {driver: d, pool: {name: fabric}, devices: [{name: gpu-0}], \(selection)}}"
        let device = AllocatedDevice(claim: "c", request: "r", driver: "d", pool: "fabric", device: "gpu-0")
        let term = DeviceReach(
            of: [device], on: NodeName("n1"),
            slices: ManifestReader.read(text, file: "test").objects.compactMap { $0.value["spec"] }
        ).term
        #expect((term?["matchExpressions"] ?? term?["matchFields"])?.elements.first?["key"]?.string == key)
    }

    @Test(
        "with a selector that Berth cannot evaluate are left to kube-scheduler: the pod loses its gate and gets no pin")
    func undecided() async throws {
        let cluster = Cluster()
        try await cluster.addDevices(2, of: Self.driver, on: "n1")
        let selector: JSONTree = ["cel": ["expression": "url('https://a.invalid/').getScheme() == 'https'"]]
        let request: JSONTree = ["name": "gpu", "exactly": ["deviceClassName": "gpu", "selectors": [selector]]]
        try await cluster.client.create(
            ["metadata": ["name": "c"], "spec": ["devices": ["requests": [request]]]], in: Self.claims)
        try await cluster.addPod("p", gpus: 0, gated: true) { pod in
            pod[path: ["spec", "resourceClaims"]] = [["name": "devices", "resourceClaimName": "c"]]
        }
        try await cluster.withController(cluster.controller()) {
            try await eventually("the gate is gone") {
                try await cluster.pod("p")[path: ["spec", "schedulingGates"]]?.elements.isEmpty ?? true
            }
        }
        #expect(try await cluster.pod("p")[path: ["spec", "affinity"]] == nil)
    }

    @Test("stay allocated if the binding to another node has arrived after all")
    func arrived() async throws {
        let cluster = try await Self.cluster()
        #expect(try await Self.bind("p", on: cluster) == .succeeded)
        let before = try await Self.claim(cluster)
        #expect(try await Self.bind("p", on: cluster, node: "n2") == .conflict)
        #expect(try await Self.claim(cluster) == before)
    }

    @Test("of a device that all nodes reach are allocated without a node")
    func fabric() async throws {
        let cluster = Cluster()
        try await cluster.addDevices(0, of: Self.driver, on: "n1")
        let spec: JSONTree = [
            "driver": .string(Self.driver), "allNodes": .boolean(true),
            "pool": ["name": "fabric", "generation": 1, "resourceSliceCount": 1], "devices": [["name": "gpu-0"]],
        ]
        try await cluster.client.create(
            ["metadata": ["name": "fabric"], "spec": spec],
            in: ResourcePath(apiVersion: "resource.k8s.io/v1", plural: "resourceslices"))
        try await cluster.addClaimingPod("c")
        var configuration = BerthConfiguration()
        configuration.ownedDeviceDrivers = [Self.driver]
        try await cluster.withController(cluster.controller(configuration: configuration)) {
            try await eventually("the pod is bound") { try await cluster.node(of: "c") == "n1" }
        }
        #expect(try await Self.claim(cluster)[path: ["status", "allocation"]]?.members.map(\.key) == ["devices"])
    }

    @Test("with devices on another node prevent the binding")
    func elsewhere() async throws {
        let cluster = try await Self.cluster(pods: ["p", "q"])
        try await cluster.addNode("n2")
        #expect(try await Self.bind("p", on: cluster) == .succeeded)
        // An error other than a conflict, because the same binding would be retried after a conflict.
        let message = "ResourceClaim default/c has devices that node n2 cannot access"
        #expect(try await Self.bind("q", on: cluster, node: "n2") == .rejected(message))
        #expect(try await cluster.node(of: "q") == nil)
    }

    @Test("that are missing prevent the binding, with a message on the pod")
    func missing() async throws {
        let cluster = try await Self.cluster()
        try await cluster.client.delete(Self.path("c"))
        #expect(try await Self.bind("p", on: cluster) == .rejected("ResourceClaim default/c does not exist"))
    }

    @Test("are not changed if another component allocates the driver's devices")
    func notOwned() async throws {
        let cluster = try await Self.cluster()
        let result = try await Self.bind("p", on: cluster, owned: [])
        #expect(result == .rejected("ResourceClaim default/c: ownedDeviceDrivers does not list gpu.example.com"))
        #expect(try await Self.claim(cluster)[path: ["status", "allocation"]] == nil)
        #expect(try await cluster.node(of: "p") == nil)
    }

    @Test("that others change at the same time are decided again")
    func race() async throws {
        let cluster = try await Self.cluster()
        cluster.transport.add(.answer(409), to: "PATCH", "/resourceclaims/c/status")
        #expect(try await Self.bind("p", on: cluster) == .conflict)
        #expect(try await cluster.node(of: "p") == nil)
    }

    @Test("of three pods two get the two devices that the driver publishes, each one of its own")
    func wholeWay() async throws {
        let cluster = Cluster()
        try await cluster.addDevices(2, of: Self.driver, on: "n1")
        let names = ["a", "b", "c"]
        for name in names { try await cluster.addClaimingPod(name) }
        var configuration = BerthConfiguration()
        configuration.ownedDeviceDrivers = [Self.driver]
        try await cluster.withController(cluster.controller(configuration: configuration)) {
            try await eventually("two are bound, and the third is told why it waits") {
                var (bound, told) = (0, 0)
                for name in names {
                    if try await cluster.node(of: name) != nil { bound += 1 }
                    if try await cluster.condition("berth.dev/Placed", of: name) != nil { told += 1 }
                }
                return bound == 2 && told > 0
            }
        }
        var devices: [String] = []
        for name in names {
            let claim = JSONTree(try await cluster.client.get(Self.path(name)).root)
            let results = claim[path: ["status", "allocation", "devices", "results"]]?.elements ?? []
            #expect(results.isEmpty == (try await cluster.node(of: name) == nil))
            devices += results.compactMap { $0["device"]?.string }
        }
        #expect(devices.sorted() == ["gpu-0", "gpu-1"])
    }
}
