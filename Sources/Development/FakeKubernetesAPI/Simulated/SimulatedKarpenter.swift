import KubernetesAPI

/// Simulates Karpenter and its cloud: creates a machine and a node for each NodeClaim.
///
/// Annotations of an EC2NodeClass describe its machines. `fake-apiserver.berth.dev/allocatable` contains the resources
/// of a node, such as `cpu=96,nvidia.com/gpu=8`. `fake-apiserver.berth.dev/capacity` contains the number of available
/// machines per zone or type, such as `us-east-1a=2`. A claim gets the first type and zone that it allows and that have one.
///
/// The nodes of one of Berth's launches join in a seeded order: one per second, or an eighth of the rest if that is more.
/// Launches do not wait for each other.
///
/// If there is no capacity for a claim, the claim gets a warning event and is deleted, as in the real Karpenter. Call
/// `step` regularly. The result depends only on the server's objects and clock.
public struct SimulatedKarpenter: Sendable {
    public static let capacityAnnotation = "fake-apiserver.berth.dev/capacity"
    public static let allocatableAnnotation = "fake-apiserver.berth.dev/allocatable"
    private static let group = "karpenter.k8s.aws"
    private static let finalizer = "karpenter.sh/termination"
    private static let typeLabel: String = "node.kubernetes.io/instance-type"
    private static let zoneLabel: String = "topology.kubernetes.io/zone"
    private static let termsLabel: String = "karpenter.sh/capacity-type"

    /// The least time from a machine's launch until its node registers, in seconds.
    public var bootSeconds: Int64
    private var launchedAt: [String: Int64] = [:]
    private var count = 0
    private var randomState: UInt64 = 0
    /// When the latest node of each launch joined.
    private var joinedAt: [String: Int64] = [:]

    public init(bootSeconds: Int64 = 1) { self.bootSeconds = bootSeconds }

    public mutating func step(_ server: inout FakeAPIServer) {
        var booted: [String: [JSONTree]] = [:]
        for claim in server.objects(kind: "NodeClaim") {
            if claim[path: ["metadata", "deletionTimestamp"]] != nil {
                Self.end(claim, &server)
            } else if claim[path: ["status", "providerID"]] == nil {
                self.launch(claim, &server)
            } else if claim[path: ["status", "nodeName"]] == nil,
                server.now() - (self.launchedAt[Self.name(claim)] ?? 0) >= self.bootSeconds
            {
                let launch: String =
                    claim[path: ["metadata", "labels", "berth.dev/launch"]]?.string ?? Self.name(claim)
                booted[launch, default: []].append(claim)
            }
        }
        for (launch, claims) in booted.sorted(by: { $0.key < $1.key }) where self.joinedAt[launch] != server.now() {
            self.joinedAt[launch] = server.now()
            var waiting: [JSONTree] = claims
            for _ in 0..<max(1, claims.count / 8) {
                let index: Int = Int(FakeAPIServer.nextRandom(&self.randomState) % UInt64(waiting.count))
                self.register(waiting.remove(at: index), &server)
            }
        }
    }

    // MARK: Machines

    private mutating func launch(_ claim: JSONTree, _ server: inout FakeAPIServer) {
        // Claims of other providers are ignored.
        guard let nodeClass = Self.nodeClass(of: claim, server) else { return }
        let capacities: [String: String] = nodeClass.annotatedPairs(Self.capacityAnnotation)
        let types: [String] = Self.allowed(Self.typeLabel, by: claim) ?? [""]
        let named: [String] = capacities.keys.filter { !types.contains($0) }.sorted()
        let zones: [String] =
            Self.allowed(Self.zoneLabel, by: claim) ?? (named.isEmpty ? [""] : named)
        let claims: [JSONTree] = server.objects(kind: "NodeClaim")
        func firstFree(_ values: [String], _ label: String) -> String? {
            values.first { value in
                let used: Int = claims.count { $0[path: ["metadata", "labels", label]]?.string == value }
                return used < capacities[value].flatMap { Int($0) } ?? .max
            }
        }
        guard let type = firstFree(types, Self.typeLabel), let zone = firstFree(zones, Self.zoneLabel) else {
            Self.warn(claim, "no \(types.joined(separator: " or ")) in \(zones.joined(separator: " or "))", &server)
            server.perform("DELETE", Self.path(claim), nil)
            return
        }
        self.count += 1
        self.launchedAt[Self.name(claim)] = server.now()
        let labels: JSONTree = .object([
            .init(Self.typeLabel, .string(type)), .init(Self.zoneLabel, .string(zone)),
            .init(Self.termsLabel, .string(Self.allowed(Self.termsLabel, by: claim)?.first ?? "on-demand")),
        ])
        server.perform(
            "PATCH", Self.path(claim), ["metadata": ["labels": labels, "finalizers": [.string(Self.finalizer)]]])
        let status: JSONTree = [
            "providerID": .string("fake:///\(zone)/vm-\(self.count)"),
            "conditions": [["type": "Launched", "status": "True", "reason": "Launched"]],
        ]
        server.perform("PATCH", Self.path(claim) + "/status", ["status": status])
    }

    private func register(_ claim: JSONTree, _ server: inout FakeAPIServer) {
        let (name, provider) = (Self.name(claim), claim[path: ["status", "providerID"]]?.string ?? "")
        guard let nodeClass = Self.nodeClass(of: claim, server) else { return }
        let node = "node-" + (provider.split(separator: "/").last.map(String.init) ?? name)
        var labels = claim[path: ["metadata", "labels"]] ?? [:]
        labels["kubernetes.io/hostname"] = .string(node)
        let offered = nodeClass.annotatedPairs(Self.allocatableAnnotation)
        let amounts = JSONTree.object(offered.sorted { $0.key < $1.key }.map { .init($0.key, .string($0.value)) })
        let object: JSONTree = [
            "apiVersion": "v1", "kind": "Node",
            "metadata": [
                "name": .string(node), "labels": labels,
                "annotations": claim[path: ["metadata", "annotations"]] ?? [:],
            ],
            "spec": ["providerID": .string(provider), "taints": claim[path: ["spec", "taints"]] ?? []],
            "status": [
                "capacity": amounts, "allocatable": amounts, "conditions": [["type": "Ready", "status": "True"]],
            ],
        ]
        server.perform("POST", "/api/v1/nodes", object)
        server.perform("PATCH", Self.path(claim) + "/status", ["status": ["nodeName": .string(node)]])
    }

    private static func end(_ claim: JSONTree, _ server: inout FakeAPIServer) {
        if let node = claim[path: ["status", "nodeName"]]?.string {
            server.perform("DELETE", "/api/v1/nodes/\(node)", nil)
        }
        server.perform("PATCH", Self.path(claim), ["metadata": ["finalizers": .null]])
    }

    private static func warn(_ claim: JSONTree, _ message: String, _ server: inout FakeAPIServer) {
        let event: JSONTree = [
            "metadata": ["generateName": .string(Self.name(claim) + "."), "namespace": "default"],
            "involvedObject": [
                "apiVersion": "karpenter.sh/v1", "kind": "NodeClaim", "name": .string(Self.name(claim)),
            ],
            "type": "Warning", "reason": "InsufficientCapacityError", "message": .string(message),
        ]
        server.perform("POST", "/api/v1/namespaces/default/events", event)
    }

    // MARK: Objects

    private static func name(_ object: JSONTree) -> String { object[path: ["metadata", "name"]]?.string ?? "" }

    private static func path(_ claim: JSONTree) -> String { "/apis/karpenter.sh/v1/nodeclaims/\(Self.name(claim))" }

    private static func nodeClass(of claim: JSONTree, _ server: FakeAPIServer) -> JSONTree? {
        let reference = claim[path: ["spec", "nodeClassRef"]]
        guard reference?["group"]?.string == Self.group else { return nil }
        return server.objects(kind: "EC2NodeClass").first { Self.name($0) == reference?["name"]?.string }
    }

    /// The values that the claim lists for a label; nil if it lists none.
    private static func allowed(_ key: String, by claim: JSONTree) -> [String]? {
        let requirements = claim[path: ["spec", "requirements"]]?.elements ?? []
        return requirements.first { $0["key"]?.string == key && $0["operator"] == "In" }?["values"]?.elements
            .compactMap(\.string)
    }
}

extension FakeAPIServer {
    /// Serves the Karpenter kinds that `SimulatedKarpenter` uses.
    public mutating func serveKarpenter() {
        for (group, version, plural, kind) in [
            ("karpenter.sh", "v1", "nodeclaims", "NodeClaim"), ("karpenter.sh", "v1", "nodepools", "NodePool"),
            ("karpenter.k8s.aws", "v1", "ec2nodeclasses", "EC2NodeClass"),
        ] {
            self.define(group: group, version: version, plural: plural, kind: kind, isNamespaced: false)
        }
    }
}
