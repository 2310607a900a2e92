public import KubernetesAPI

/// A scheduler's view of the nodes at one moment. It chooses a node by node selector, taints, node affinity for a
/// single node (`metadata.name`) and free capacity. Other affinity, topology spread and volumes are ignored.
///
/// As in kube-scheduler, capacity is reserved for a nominated pod against pods of the same or lower priority, even
/// while the nominated pod is gated. The nominated pod itself goes to its nominated node if it fits there.
public struct SimulatedScheduling: Sendable {
    private struct Node {
        let name: String
        let object: JSONTree
        /// The allocatable resources that no bound pod has requested, in thousandths of a unit.
        var free: [String: Int64]
        var nominees: [Nominee] = []
    }

    private struct Nominee {
        let uid: String
        let priority: Int64
        let requests: [String: Int64]
    }

    private var nodes: [Node]
    private let positions: [String: Int]

    public init(_ server: FakeAPIServer) {
        self.nodes = server.objects(kind: "Node").map { node in
            let amounts = node[path: ["status", "allocatable"]]?.members ?? []
            let free = amounts.map { ($0.key, PodResources.thousandths($0.value)) }
            return Node(
                name: node["metadata"]?["name"]?.string ?? "", object: node,
                free: Dictionary(free, uniquingKeysWith: { $1 }))
        }
        self.positions = Dictionary(
            self.nodes.enumerated().map { ($1.name, $0) }, uniquingKeysWith: { first, _ in first })
        for pod in server.objects(kind: "Pod") {
            guard !["Succeeded", "Failed"].contains(pod[path: ["status", "phase"]]?.string) else {
                continue
            }
            if let node = pod[path: ["spec", "nodeName"]]?.string, !node.isEmpty {
                self.assume(pod, on: node)
            } else if let node = Self.nominatedNode(of: pod), let position = self.positions[node],
                pod[path: ["spec", "schedulerName"]]?.string ?? "default-scheduler" == "default-scheduler"
            {
                self.nodes[position].nominees.append(
                    Nominee(
                        uid: Self.uid(of: pod), priority: Self.priority(of: pod),
                        requests: Self.requests(of: pod)))
            }
        }
    }

    public var nodeNames: [String] { self.nodes.map(\.name) }

    /// Whether node affinity allows the pod only on one node, by `metadata.name`.
    public func isPinned(_ pod: JSONTree) -> Bool { Self.pinnedNode(of: pod) != nil }

    /// Counts the pod as placed on the node.
    public mutating func assume(_ pod: JSONTree, on node: String) {
        guard let position = self.positions[node] else { return }
        for (resource, amount) in Self.requests(of: pod) {
            self.nodes[position].free[resource, default: 0] -= amount
        }
        let uid = Self.uid(of: pod)
        self.nodes[position].nominees.removeAll { $0.uid == uid }
    }

    /// The nominated node if the pod fits there, else the first node on which the pod fits.
    public func node(for pod: JSONTree) -> String? {
        let requests = Self.requests(of: pod)
        if let nominated = Self.nominatedNode(of: pod).flatMap({ self.positions[$0] }),
            self.takes(pod, requests, self.nodes[nominated])
        {
            return self.nodes[nominated].name
        }
        return self.nodes.first { self.takes(pod, requests, $0) }?.name
    }

    private func takes(_ pod: JSONTree, _ requests: [String: Int64], _ node: Node) -> Bool {
        if let pinned = Self.pinnedNode(of: pod), pinned != node.name { return false }
        guard requests.allSatisfy({ $0.value <= node.free[$0.key] ?? 0 }) else { return false }
        let (uid, priority) = (Self.uid(of: pod), Self.priority(of: pod))
        let rivals = node.nominees.filter { $0.uid != uid && $0.priority >= priority }
        let hasRoom = requests.allSatisfy { resource, amount in
            rivals.reduce(amount) { $0 + ($1.requests[resource] ?? 0) } <= node.free[resource] ?? 0
        }
        return hasRoom && Self.isAdmitted(pod["spec"] ?? [:], to: node.object)
    }

    // MARK: Reading

    private static func uid(of pod: JSONTree) -> String { pod["metadata"]?["uid"]?.string ?? "" }

    private static func priority(of pod: JSONTree) -> Int64 {
        pod[path: ["spec", "priority"]]?.integer ?? 0
    }

    private static func nominatedNode(of pod: JSONTree) -> String? {
        pod[path: ["status", "nominatedNodeName"]]?.string.flatMap { $0.isEmpty ? nil : $0 }
    }

    private static func pinnedNode(of pod: JSONTree) -> String? {
        let path = [
            "affinity", "nodeAffinity", "requiredDuringSchedulingIgnoredDuringExecution",
            "nodeSelectorTerms",
        ]
        let fields = pod["spec"]?[path: path]?.elements.first?["matchFields"]?.elements ?? []
        return fields.first { $0["key"] == "metadata.name" }?["values"]?.elements.first?.string
    }

    /// The pod's requests in thousandths. Includes `pods`, which counts the pod itself.
    private static func requests(of pod: JSONTree) -> [String: Int64] {
        let spec = pod["spec"] ?? [:]
        let containers = ["containers", "initContainers"].flatMap { spec[$0]?.elements ?? [] }
        let names = containers.flatMap {
            $0[path: ["resources", "requests"]]?.members.map(\.key) ?? []
        }
        var requests = ["pods": 1_000 as Int64]
        for name in names {
            requests[name] = PodResources.sum(of: "requests", name, spec).map(PodResources.thousandths)
        }
        return requests
    }

    private static func isAdmitted(_ spec: JSONTree, to node: JSONTree) -> Bool {
        let labels = node["metadata"]?["labels"] ?? [:]
        guard (spec["nodeSelector"]?.members ?? []).allSatisfy({ labels[$0.key] == $0.value }) else {
            return false
        }
        var taints = (node[path: ["spec", "taints"]]?.elements ?? []).filter {
            $0["effect"] != "PreferNoSchedule"
        }
        if node[path: ["spec", "unschedulable"]] == .boolean(true) {
            taints.append(["key": "node.kubernetes.io/unschedulable", "effect": "NoSchedule"])
        }
        return taints.allSatisfy { taint in
            (spec["tolerations"]?.elements ?? []).contains { toleration in
                let isOfKey = toleration["key"] == nil || toleration["key"] == taint["key"]
                let isOfValue = toleration["operator"] == "Exists" || toleration["value"] == taint["value"]
                return isOfKey && isOfValue && [nil, taint["effect"]].contains(toleration["effect"])
            }
        }
    }
}

extension FakeAPIServer {
    /// The node to which a scheduler would currently bind the pod.
    public func firstNode(for pod: JSONTree) -> String? { SimulatedScheduling(self).node(for: pod) }
}
