import FakeKubernetesAPI
import HTTPTransport
import KubernetesAPI
import Testing

@Suite("The fake API server: impersonation")
struct AccountTests {
    var server = FakeAPIServer(now: { 1_764_000_000 })

    private mutating func post(
        _ target: String, _ body: JSONTree, _ headers: HTTPHeaders = [:]
    ) -> (status: Int, body: JSONTree) {
        let request = HTTPRequest(method: "POST", target: target, headers: headers, body: body.bytes)
        guard case .answer(let status, let body) = self.server.handle(request) else { return (0, .null) }
        return (status, body)
    }

    @Test(
        "a client that acts as a service account is in the account's groups, unless it names others",
        arguments: [
            (
                "system:serviceaccount:a:s", nil,
                ["system:serviceaccounts", "system:serviceaccounts:a", "system:authenticated"]
            ),
            ("system:serviceaccount:a:s", "g", ["g", "system:authenticated"]), ("eve", nil, ["system:authenticated"]),
        ] as [(String, String?, [JSONTree])])
    mutating func impersonation(user: String, group: String?, groups: [JSONTree]) {
        var headers: HTTPHeaders = ["Impersonate-User": user]
        if let group { headers.add("Impersonate-Group", group) }
        let account: JSONTree = ["kind": "Group", "name": "system:serviceaccounts:a"]
        for (name, subject) in [("account", account), ("g", ["kind": "Group", "name": "g"])] {
            let rule: JSONTree = ["verbs": ["create"], "apiGroups": [""], "resources": ["configmaps"]]
            let roles: String = "/apis/rbac.authorization.k8s.io/v1/namespaces/\(name)"
            _ = self.post("/api/v1/namespaces", ["metadata": ["name": .string(name)]])
            _ = self.post("\(roles)/roles", ["metadata": ["name": "r"], "rules": [rule]])
            _ = self.post(
                "\(roles)/rolebindings",
                ["metadata": ["name": "b"], "roleRef": ["kind": "Role", "name": "r"], "subjects": [subject]])
            let answer = self.post("/api/v1/namespaces/\(name)/configmaps", ["metadata": ["name": "c"]], headers)
            #expect(answer.status == (groups.contains(subject["name"] ?? "") ? 201 : 403))
        }
    }
}
