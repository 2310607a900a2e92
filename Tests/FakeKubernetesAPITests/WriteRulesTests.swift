import FakeKubernetesAPI
import HTTPTransport
import KubernetesAPI
import Testing

@Suite("The fake API server: how writes find, create and return objects")
struct WriteRulesTests {
    var server = FakeAPIServer(now: { 1_764_000_000 })
    private static let leases = "/apis/coordination.k8s.io/v1/namespaces/default/leases"
    private static let maps = "/api/v1/namespaces/default/configmaps"
    private static let pods = "/api/v1/namespaces/default/pods"
    private static let roles = "/apis/rbac.authorization.k8s.io/v1"
    private static let merge = "application/merge-patch+json"
    private static let apply = "application/apply-patch+yaml"

    private mutating func ask(
        _ method: String, _ target: String, _ body: JSONTree? = nil, type: String = "application/json",
        headers: [(String, String)] = []
    ) -> (status: Int, body: JSONTree) {
        var fields = HTTPHeaders()
        for (name, value) in [("Content-Type", type)] + headers { fields.add(name, value) }
        let request = HTTPRequest(method: method, target: target, headers: fields, body: body?.bytes ?? [])
        guard case .answer(let status, let body) = self.server.handle(request) else { return (0, .null) }
        return (status, body)
    }

    private mutating func createPod(_ name: JSONTree) {
        let spec: JSONTree = ["containers": [["name": "main", "image": "i"]]]
        #expect(self.ask("POST", Self.pods, ["metadata": ["name": name], "spec": spec]).status == 201)
    }

    // MARK: Creating by PUT

    @Test(
        "a PUT creates missing objects of some kinds",
        arguments: [
            (Self.leases, [:], 201),
            (
                "/api/v1/namespaces/default/events",
                ["involvedObject": ["kind": "Pod", "name": "p", "namespace": "default"]], 201
            ),
            ("/api/v1/namespaces/default/services", ["spec": ["ports": [["port": 80]]]], 201),
            ("/api/v1/namespaces/default/endpoints", [:], 201),
            ("\(Self.roles)/namespaces/default/roles", [:], 201), ("\(Self.roles)/clusterroles", [:], 201),
            (
                "\(Self.roles)/namespaces/default/rolebindings", ["roleRef": ["kind": "Role", "name": "r"]], 201
            ),
            ("\(Self.roles)/clusterrolebindings", ["roleRef": ["kind": "ClusterRole", "name": "r"]], 201),
            (Self.maps, [:], 404), ("/api/v1/nodes", [:], 404),
        ] as [(String, JSONTree, Int)])
    mutating func createdByPut(collection: String, content: JSONTree, status: Int) {
        var object = content
        object["metadata"] = ["name": "x"]
        let answer = self.ask("PUT", "\(collection)/x", object)
        #expect(answer.status == status, "\(answer.body.text)")
        #expect(self.ask("GET", "\(collection)/x").status == (status == 201 ? 200 : 404))
        #expect(self.ask("PUT", "\(collection)/x/status", object).status != 201)
    }

    @Test("a PUT with a uid needs an existing object, and creating by PUT needs that permission")
    mutating func refusedPut() {
        let named: JSONTree = ["metadata": ["name": "x", "uid": "5d2b5dd1-6d0a-4e5e-8f7a-0d6a1a6a0c11"]]
        let conflict = self.ask("PUT", "\(Self.leases)/x", named)
        #expect(conflict.body["reason"] == "Conflict")
        #expect(conflict.body["details"] == ["name": "x", "group": "coordination.k8s.io", "kind": "leases"])
        let role: JSONTree = [
            "metadata": ["name": "r"],
            "rules": [["verbs": ["update"], "apiGroups": ["coordination.k8s.io"], "resources": ["leases"]]],
        ]
        let binding: JSONTree = [
            "metadata": ["name": "r"], "subjects": [["kind": "User", "name": "eve"]],
            "roleRef": ["kind": "ClusterRole", "name": "r"],
        ]
        #expect(self.ask("POST", "\(Self.roles)/clusterroles", role).status == 201)
        #expect(self.ask("POST", "\(Self.roles)/clusterrolebindings", binding).status == 201)
        let lease: JSONTree = ["metadata": ["name": "x"]]
        #expect(self.ask("PUT", "\(Self.leases)/x", lease, headers: [("Impersonate-User", "eve")]).status == 403)
        #expect(self.ask("PUT", "\(Self.leases)/x", lease).status == 201)
    }

    // MARK: Versions

    @Test(
        "an empty version and 0 mean no version, and text that is not a number is refused",
        arguments: [
            ("POST", Self.maps, "0", 201), ("POST", Self.maps, "x", 201), ("POST", Self.maps, "7", 500),
            ("PUT", "\(Self.maps)/old", "0", 200), ("PUT", "\(Self.maps)/old", "abc", 500),
            ("PUT", "\(Self.maps)/old", "1", 409), ("PATCH", "\(Self.maps)/old", "0", 200),
            ("PATCH", "\(Self.maps)/old", "", 200), ("PATCH", "\(Self.maps)/old", "abc", 500),
            ("PUT", "\(Self.leases)/old", "0", 422), ("PATCH", "\(Self.leases)/old", "0", 422),
            ("PUT", "\(Self.leases)/new", "7", 201), ("PUT", "\(Self.leases)/new", "abc", 500),
            ("APPLY", "\(Self.maps)/new", "7", 201),
        ])
    mutating func versions(method: String, target: String, version: String, status: Int) {
        for collection in [Self.maps, Self.leases] {
            #expect(self.ask("POST", collection, ["metadata": ["name": "old"]]).status == 201)
        }
        let name = target.hasSuffix("/old") ? "old" : "new"
        var body: JSONTree = ["metadata": ["name": .string(name), "resourceVersion": .string(version)]]
        if method == "APPLY" { (body["kind"], body["apiVersion"]) = ("ConfigMap", "v1") }
        let answer =
            method == "APPLY"
            ? self.ask("PATCH", "\(target)?fieldManager=m", body, type: Self.apply)
            : self.ask(method, target, body, type: method == "PATCH" ? Self.merge : "application/json")
        #expect(answer.status == status, "\(answer.body.text)")
        if status == 500 { #expect(answer.body["reason"] == nil) }
    }

    @Test("the next page may be requested with version 0, but with no other")
    mutating func pages() throws {
        for name in ["a", "b"] as [JSONTree] { _ = self.ask("POST", Self.maps, ["metadata": ["name": name]]) }
        let token = try #require(self.ask("GET", "\(Self.maps)?limit=1").body["metadata"]?["continue"]?.string)
        let next = self.ask("GET", "\(Self.maps)?continue=\(token)&resourceVersion=0")
        #expect(next.body["items"]?.elements.map { $0["metadata"]?["name"] } == ["b"])
        #expect(self.ask("GET", "\(Self.maps)?continue=\(token)&resourceVersion=1").status == 400)
    }

    // MARK: Apply

    @Test("applied lists need their key fields")
    mutating func appliedKeys() {
        func pod(_ container: JSONTree) -> JSONTree {
            ["apiVersion": "v1", "kind": "Pod", "metadata": ["name": "p"], "spec": ["containers": [container]]]
        }
        let target = "\(Self.pods)/p?fieldManager=m"
        #expect(self.ask("PATCH", target, pod(["image": "i"]), type: Self.apply).status == 500)
        // The server sets a default for the port's protocol.
        let served: JSONTree = ["name": "main", "image": "i", "ports": [["containerPort": 80]]]
        #expect(self.ask("PATCH", target, pod(served), type: Self.apply).status == 201)
    }

    @Test("a status cannot be applied to a missing object", arguments: ["Pod", "Node"])
    mutating func appliedStatus(kind: String) {
        let collection = kind == "Pod" ? Self.pods : "/api/v1/nodes"
        let applied: JSONTree = ["apiVersion": "v1", "kind": .string(kind), "metadata": ["name": "x"], "status": [:]]
        #expect(self.ask("PATCH", "\(collection)/x/status?fieldManager=m", applied, type: Self.apply).status == 404)
        #expect(self.ask("GET", "\(collection)/x").status == 404)
    }
}
