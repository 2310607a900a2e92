public import KubernetesAPI

/// Simulates cluster-autoscaler with provisioning requests and one node group.
///
/// A request gets all its nodes or none. Each node gets the labels that the request's pod template requires. Empty
/// nodes are removed after some time if they may be scaled down, but not while their ProvisioningRequest still reserves
/// them. Call `step` regularly. The result depends only on the server's objects and clock.
public struct SimulatedAutoscaler: Sendable {
    private static let mark = "fake-apiserver.berth.dev/autoscaled"
    private static let bookingSeconds: Int64 = 600

    /// The maximum size of the node group.
    public var maxSize: Int
    /// The allocatable resources of each node.
    public var allocatable: JSONTree
    /// How long a node must be empty before it is removed.
    public var unneededSeconds: Int64
    private var emptySince: [String: Int64] = [:]
    /// For each node, the UID of its ProvisioningRequest and the time until which that request reserves the node.
    private var bookings: [String: (request: JSONTree?, untilSeconds: Int64)] = [:]
    private var count = 0

    public init(maxSize: Int, allocatable: JSONTree, unneededSeconds: Int64 = 5) {
        self.maxSize = maxSize
        self.allocatable = allocatable
        self.unneededSeconds = unneededSeconds
    }

    public mutating func step(_ server: inout FakeAPIServer) {
        for request in server.objects(kind: "ProvisioningRequest")
        where request[path: ["status", "conditions"]] == nil {
            self.serve(request, &server)
        }
        self.scaleDown(&server)
    }

    private mutating func serve(_ request: JSONTree, _ server: inout FakeAPIServer) {
        let set = request[path: ["spec", "podSets"]]?.elements.first
        let wanted = Int(clamping: set?["count"]?.integer ?? 0)
        let name = set?[path: ["podTemplateRef", "name"]]?.string
        let template = server.objects(kind: "PodTemplate").first { $0[path: ["metadata", "name"]]?.string == name }
        let size = server.objects(kind: "Node").count { $0[path: ["metadata", "labels", Self.mark]] != nil }
        guard let template, size + wanted <= self.maxSize else {
            return Self.answer(request, isProvisioned: false, "CapacityIsNotFound", &server)
        }
        for _ in 0..<wanted {
            let node = self.addNode(Self.labels(template), &server)
            self.bookings[node] = (request[path: ["metadata", "uid"]], server.now() + Self.bookingSeconds)
        }
        Self.answer(request, isProvisioned: true, "CapacityIsProvisioned", &server)
    }

    private mutating func addNode(_ labels: JSONTree, _ server: inout FakeAPIServer) -> String {
        self.count += 1
        let name = "pool-\(self.count)"
        var labels = labels
        labels[Self.mark] = "true"
        labels["kubernetes.io/hostname"] = .string(name)
        let node: JSONTree = [
            "apiVersion": "v1", "kind": "Node", "metadata": ["name": .string(name), "labels": labels],
            "spec": ["providerID": .string("fake:///\(name)")],
            "status": [
                "capacity": self.allocatable, "allocatable": self.allocatable,
                "conditions": [["type": "Ready", "status": "True"]],
            ],
        ]
        server.perform("POST", "/api/v1/nodes", node)
        return name
    }

    private mutating func scaleDown(_ server: inout FakeAPIServer) {
        let used = Set(server.objects(kind: "Pod").compactMap { $0[path: ["spec", "nodeName"]]?.string })
        let requests = server.objects(kind: "ProvisioningRequest").map { $0[path: ["metadata", "uid"]] }
        self.bookings = self.bookings.filter {
            requests.contains($0.value.request) && server.now() < $0.value.untilSeconds
        }
        let disabled = "cluster-autoscaler.kubernetes.io/scale-down-disabled"
        for node in server.objects(kind: "Node") where node[path: ["metadata", "labels", Self.mark]] != nil {
            let name = node[path: ["metadata", "name"]]?.string ?? ""
            guard !used.contains(name), self.bookings[name] == nil,
                node[path: ["metadata", "annotations", disabled]]?.string != "true"
            else {
                self.emptySince[name] = nil
                continue
            }
            let since = self.emptySince[name] ?? server.now()
            self.emptySince[name] = since
            if server.now() - since >= self.unneededSeconds {
                server.perform("DELETE", "/api/v1/nodes/\(name)", nil)
            }
        }
    }

    // MARK: Objects

    private static func labels(_ template: JSONTree) -> JSONTree {
        let affinity = ["template", "spec", "affinity", "nodeAffinity"]
        let terms = template[path: affinity + ["requiredDuringSchedulingIgnoredDuringExecution", "nodeSelectorTerms"]]
        var labels: JSONTree = [:]
        for expression in terms?.elements.first?["matchExpressions"]?.elements ?? [] {
            if let key = expression["key"]?.string { labels[key] = expression["values"]?.elements.first }
        }
        return labels
    }

    private static func answer(
        _ request: JSONTree, isProvisioned: Bool, _ reason: String, _ server: inout FakeAPIServer
    ) {
        let metadata = request["metadata"]
        let path =
            "/apis/autoscaling.x-k8s.io/v1/namespaces/\(metadata?["namespace"]?.string ?? "")/provisioningrequests/"
            + "\(metadata?["name"]?.string ?? "")/status"
        let conditions: JSONTree = [
            ["type": "Accepted", "status": "True", "reason": "Accepted"],
            ["type": "Provisioned", "status": isProvisioned ? "True" : "False", "reason": .string(reason)],
        ]
        server.perform("PATCH", path, ["status": ["conditions": conditions]])
    }
}

extension FakeAPIServer {
    /// Serves ProvisioningRequests.
    public mutating func serveProvisioningRequests() {
        self.define(
            group: "autoscaling.x-k8s.io", version: "v1", plural: "provisioningrequests", kind: "ProvisioningRequest")
    }
}
