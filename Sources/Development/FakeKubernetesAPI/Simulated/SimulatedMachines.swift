import KubernetesAPI

/// Simulates Cluster API and its cloud: creates the Machines that each MachineDeployment requests, and a node for each.
///
/// Annotations of a MachineDeployment describe its machines. Cluster API's own annotations contain CPU, memory, devices
/// and labels. `fake-apiserver.berth.dev/capacity` contains the number of available machines. When that number is
/// reached, further Machines fail as they do with real infrastructure providers. Call `step` regularly. The result
/// depends only on the server's objects and clock.
public struct SimulatedMachines: Sendable {
    public static let capacityAnnotation = "fake-apiserver.berth.dev/capacity"
    private static let api = "cluster.x-k8s.io"
    private static let groupLabel = "cluster.x-k8s.io/deployment-name"
    private static let deleteMark = "cluster.x-k8s.io/delete-machine"
    private static let capacityDomain = "capacity.cluster-autoscaler.kubernetes.io"

    /// The time from a Machine's creation until its infrastructure and node exist, in seconds.
    public var bootSeconds: Int64
    private var madeAt: [String: Int64] = [:]
    private var count = 0

    public init(bootSeconds: Int64 = 1) { self.bootSeconds = bootSeconds }

    public mutating func step(_ server: inout FakeAPIServer) {
        let groups = server.objects(kind: "MachineDeployment")
        let machines = server.objects(kind: "Machine")
        for group in groups {
            let name = Self.name(group)
            let own = machines.filter {
                $0[path: ["metadata", "labels", Self.groupLabel]]?.string == name
                    && Self.namespace($0) == Self.namespace(group)
            }
            self.resize(group, own, &server)
            self.provision(group, own, &server)
        }
        self.endNodes(&server)
    }

    // MARK: Machines

    private mutating func resize(_ group: JSONTree, _ machines: [JSONTree], _ server: inout FakeAPIServer) {
        let wanted = Int(clamping: group[path: ["spec", "replicas"]]?.integer ?? 1)
        for _ in machines.count..<max(wanted, machines.count) {
            self.count += 1
            let machine: JSONTree = [
                "apiVersion": "cluster.x-k8s.io/v1beta1", "kind": "Machine",
                "metadata": [
                    "name": .string("\(Self.name(group))-\(self.count)"),
                    "namespace": .string(Self.namespace(group)),
                    "labels": .object([.init(Self.groupLabel, .string(Self.name(group)))]),
                ],
                "spec": [:],
            ]
            server.perform("POST", Self.path(group, "machines"), machine)
        }
        let order = machines.sorted { (Self.rank($0), Self.name($1)) < (Self.rank($1), Self.name($0)) }
        for victim in order.prefix(max(0, machines.count - wanted)) {
            server.perform("DELETE", Self.path(group, "machines/\(Self.name(victim))"), nil)
        }
    }

    /// The order in which Machines are deleted, lowest first: those with the `delete-machine` annotation, then those
    /// without a provider ID, then the rest.
    private static func rank(_ machine: JSONTree) -> Int {
        if machine[path: ["metadata", "annotations", Self.deleteMark]] != nil { return 0 }
        return machine[path: ["spec", "providerID"]] == nil ? 1 : 2
    }

    private mutating func provision(_ group: JSONTree, _ machines: [JSONTree], _ server: inout FakeAPIServer) {
        let now = server.now()
        let capacity = Self.annotation(Self.capacityAnnotation, of: group).flatMap { Int($0) } ?? .max
        var provided = machines.count { $0[path: ["spec", "providerID"]] != nil }
        for machine in machines where machine[path: ["spec", "providerID"]] == nil {
            let uid = machine[path: ["metadata", "uid"]]?.string ?? ""
            let made = self.madeAt[uid] ?? now
            self.madeAt[uid] = made
            guard now - made >= self.bootSeconds, machine[path: ["status", "conditions"]] == nil else { continue }
            let path = Self.path(group, "machines/\(Self.name(machine))")
            guard provided < capacity else {
                let condition: JSONTree = [
                    "type": "InfrastructureReady", "status": "False", "severity": "Error",
                    "reason": "InstanceProvisionFailed", "message": "insufficient capacity",
                ]
                server.perform("PATCH", path + "/status", ["status": ["conditions": [condition]]])
                continue
            }
            provided += 1
            self.boot(group, machine, at: path, &server)
        }
    }

    /// Gives the Machine a provider ID and creates its node. As on most clouds, the provider ID contains neither the
    /// Machine's name nor the node's.
    private mutating func boot(
        _ group: JSONTree, _ machine: JSONTree, at path: String, _ server: inout FakeAPIServer
    ) {
        self.count += 1
        let labels = Self.labels(of: group)
        let node = "node-\(self.count)"
        let zone = labels["topology.kubernetes.io/zone"] ?? "zone"
        let provider = JSONTree.string("fake:///\(zone)/vm-\(self.count)")
        server.perform("PATCH", path, ["spec": ["providerID": provider]])
        server.perform("POST", "/api/v1/nodes", Self.node(node, provider, machine, group, labels))
        server.perform("PATCH", path + "/status", ["status": ["nodeRef": ["name": .string(node)]]])
    }

    // MARK: Nodes

    private static func node(
        _ name: String, _ provider: JSONTree, _ machine: JSONTree, _ group: JSONTree, _ labels: [String: String]
    ) -> JSONTree {
        var amounts: JSONTree = ["pods": "110"]
        for (key, resource) in [("cpu", "cpu"), ("memory", "memory"), ("gpu-count", "nvidia.com/gpu")] {
            amounts[resource] = Self.annotation("\(Self.capacityDomain)/\(key)", of: group).map(JSONTree.string)
        }
        var all = labels
        all["kubernetes.io/hostname"] = name
        return [
            "apiVersion": "v1", "kind": "Node",
            "metadata": [
                "name": .string(name),
                "labels": .object(all.sorted { $0.key < $1.key }.map { .init($0.key, .string($0.value)) }),
                "annotations": [
                    "cluster.x-k8s.io/machine": .string(Self.name(machine)),
                    "cluster.x-k8s.io/cluster-namespace": .string(Self.namespace(machine)),
                ],
            ],
            "spec": ["providerID": provider],
            "status": [
                "capacity": amounts, "allocatable": amounts, "conditions": [["type": "Ready", "status": "True"]],
            ],
        ]
    }

    /// Deletes nodes whose Machine no longer exists.
    private func endNodes(_ server: inout FakeAPIServer) {
        let machines = Set(server.objects(kind: "Machine").map { "\(Self.namespace($0))/\(Self.name($0))" })
        for node in server.objects(kind: "Node") {
            guard let machine = Self.annotation("cluster.x-k8s.io/machine", of: node) else { continue }
            let namespace = Self.annotation("cluster.x-k8s.io/cluster-namespace", of: node) ?? ""
            guard !machines.contains("\(namespace)/\(machine)") else { continue }
            server.perform("DELETE", "/api/v1/nodes/\(Self.name(node))", nil)
        }
    }

    private static func labels(of group: JSONTree) -> [String: String] {
        group.annotatedPairs("\(Self.capacityDomain)/labels")
    }

    // MARK: Calls

    private static func name(_ object: JSONTree) -> String { object["metadata"]?["name"]?.string ?? "" }

    private static func namespace(_ object: JSONTree) -> String { object["metadata"]?["namespace"]?.string ?? "" }

    private static func annotation(_ key: String, of object: JSONTree) -> String? {
        object[path: ["metadata", "annotations", key]]?.string
    }

    private static func path(_ group: JSONTree, _ rest: String) -> String {
        "/apis/\(Self.api)/v1beta1/namespaces/\(Self.namespace(group))/\(rest)"
    }
}

extension FakeAPIServer {
    /// Serves the Cluster API kinds that `SimulatedMachines` uses.
    public mutating func serveClusterAPI() {
        for (plural, kind) in [
            ("machinedeployments", "MachineDeployment"), ("machinepools", "MachinePool"), ("machines", "Machine"),
        ] {
            self.define(group: "cluster.x-k8s.io", version: "v1beta1", plural: plural, kind: kind)
        }
    }
}
