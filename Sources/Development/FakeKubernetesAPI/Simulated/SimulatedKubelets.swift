import HTTPTransport
public import KubernetesAPI

/// Simulates all kubelets. They start bound pods after a delay, reject pods for which the node has too few free GPUs,
/// and remove pods at the end of their grace period.
///
/// Call `step` regularly. The result depends only on the server's objects and clock.
public struct SimulatedKubelets: Sendable {
    /// The time from a binding to a running pod, in seconds.
    public var startSeconds: Int64
    /// The time that a pod needs to terminate, in seconds. At most its grace period.
    public var stopSeconds: Int64
    private var boundAt: [String: Int64] = [:]
    /// The number of pods started so far. Used to give each pod its own IP address.
    private var startedCount = 0

    public init(startSeconds: Int64 = 1, stopSeconds: Int64 = 1) {
        self.startSeconds = startSeconds
        self.stopSeconds = stopSeconds
    }

    public mutating func step(_ server: inout FakeAPIServer) {
        let pods = server.objects(kind: "Pod").filter { $0[path: ["spec", "nodeName"]]?.string ?? "" != "" }
        let now = server.now()
        var holders: [String: Int64] = [:]
        for pod in pods where Self.phase(pod) == "Running" { holders[Self.node(pod), default: 0] += Self.gpus(pod) }
        for pod in pods {
            let uid = pod["metadata"]?["uid"]?.string ?? ""
            if pod["metadata"]?["deletionTimestamp"] != nil {
                let asked = self.boundAt["\(uid)/stop"] ?? now
                self.boundAt["\(uid)/stop"] = asked
                let grace = pod["metadata"]?["deletionGracePeriodSeconds"]?.integer ?? 0
                if now - asked >= min(self.stopSeconds, grace) { Self.delete(pod, &server) }
                continue
            }
            guard Self.phase(pod) == "Pending" else { continue }
            let since = self.boundAt[uid] ?? now
            self.boundAt[uid] = since
            guard now - since >= self.startSeconds else { continue }
            let (node, wanted) = (Self.node(pod), Self.gpus(pod))
            let free = Self.allocatable(node, server) - (holders[node] ?? 0)
            if wanted > free {
                Self.setStatus(pod, ["phase": "Failed", "reason": "UnexpectedAdmissionError"], &server)
            } else {
                holders[node, default: 0] += wanted
                Self.setStatus(pod, self.running(pod, server), &server)
            }
        }
    }

    /// The status of a pod whose containers all run and are ready.
    private mutating func running(_ pod: JSONTree, _ server: FakeAPIServer) -> JSONTree {
        self.startedCount += 1
        let address = JSONTree.string("10.244.\(self.startedCount / 250 % 256).\(self.startedCount % 250 + 1)")
        let containers = (pod[path: ["spec", "containers"]]?.elements ?? []).map { container -> JSONTree in
            [
                "name": container["name"] ?? "", "image": container["image"] ?? "", "imageID": "", "restartCount": 0,
                "ready": .boolean(true), "started": .boolean(true),
                "state": ["running": ["startedAt": server.timestamp]],
            ]
        }
        let conditions = ["PodReadyToStartContainers", "Initialized", "ContainersReady", "Ready"].map {
            ["type": .string($0), "status": "True", "lastTransitionTime": server.timestamp] as JSONTree
        }
        var status: JSONTree = [
            "phase": "Running", "startTime": server.timestamp, "podIP": address, "podIPs": [["ip": address]],
            "containerStatuses": .array(containers), "conditions": .array(conditions),
        ]
        let addresses = Self.object(of: Self.node(pod), server)?[path: ["status", "addresses"]]?.elements ?? []
        if let host = addresses.first(where: { $0["type"] == "InternalIP" })?["address"] {
            status["hostIP"] = host
            status["hostIPs"] = [["ip": host]]
        }
        return status
    }

    private static func phase(_ pod: JSONTree) -> String { pod[path: ["status", "phase"]]?.string ?? "" }

    private static func node(_ pod: JSONTree) -> String { pod[path: ["spec", "nodeName"]]?.string ?? "" }

    private static func gpus(_ pod: JSONTree) -> Int64 {
        let containers = pod[path: ["spec", "containers"]]?.elements ?? []
        return containers.reduce(0) { sum, container in
            let amount = container[path: ["resources", "limits", "nvidia.com/gpu"]]
            return sum + (amount?.integer ?? amount?.string.flatMap(Int64.init) ?? 0)
        }
    }

    private static func allocatable(_ node: String, _ server: FakeAPIServer) -> Int64 {
        let amount = Self.object(of: node, server)?[path: ["status", "allocatable", "nvidia.com/gpu"]]
        return amount?.integer ?? amount?.string.flatMap(Int64.init) ?? 0
    }

    private static func object(of node: String, _ server: FakeAPIServer) -> JSONTree? {
        server.store.objects[ObjectStore.Key(kind: .nodes, namespace: "", name: node)]
    }

    private static func path(_ pod: JSONTree) -> String {
        let metadata = pod["metadata"]
        return "/api/v1/namespaces/\(metadata?["namespace"]?.string ?? "")/pods/\(metadata?["name"]?.string ?? "")"
    }

    private static func setStatus(_ pod: JSONTree, _ status: JSONTree, _ server: inout FakeAPIServer) {
        let patch: JSONTree = ["status": status]
        _ = server.handle(
            HTTPRequest(
                method: "PATCH", target: Self.path(pod) + "/status",
                headers: ["Content-Type": "application/strategic-merge-patch+json"], body: patch.bytes))
    }

    private static func delete(_ pod: JSONTree, _ server: inout FakeAPIServer) {
        _ = server.handle(HTTPRequest(method: "DELETE", target: Self.path(pod) + "?gracePeriodSeconds=0"))
    }
}

extension FakeAPIServer {
    /// All objects of a kind, in list order.
    public func objects(kind: String) -> [JSONTree] {
        self.kinds.filter { $0.kind == kind }.flatMap { kind in
            self.store.objects(of: kind, namespace: nil, at: self.store.version)?.map(\.object) ?? []
        }
    }
}
