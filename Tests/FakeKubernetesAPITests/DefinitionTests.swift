import FakeKubernetesAPI
import HTTPTransport
import KubernetesAPI
import Testing

@Suite("The fake API server: custom resource definitions")
struct DefinitionTests {
    var server = FakeAPIServer(now: { 1_764_000_000 })
    private static let definitions = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions"

    private mutating func ask(
        _ method: String, _ target: String, _ body: JSONTree? = nil
    ) -> (status: Int, body: JSONTree) {
        let request = HTTPRequest(method: method, target: target, body: body?.bytes ?? [])
        guard case .answer(let status, let body) = self.server.handle(request) else { return (0, .null) }
        return (status, body)
    }

    private static func definition(_ plural: String, kind: String, listKind: String) -> JSONTree {
        [
            "metadata": ["name": .string("\(plural).x.dev")],
            "spec": [
                "group": "x.dev", "scope": "Namespaced",
                "names": ["plural": .string(plural), "kind": .string(kind), "listKind": .string(listKind)],
                "versions": [
                    [
                        "name": "v1", "served": .boolean(true), "storage": .boolean(true),
                        "schema": ["openAPIV3Schema": ["type": "object"]],
                    ]
                ],
            ],
        ]
    }

    @Test("single objects of a namespaced kind are in a namespace", arguments: ["GET", "POST", "DELETE"])
    mutating func withoutNamespace(method: String) {
        let definition = Self.definition("things", kind: "Thing", listKind: "ThingList")
        #expect(self.ask("POST", Self.definitions, definition).status == 201)
        let thing: JSONTree = ["apiVersion": "x.dev/v1", "kind": "Thing", "metadata": ["name": "a"]]
        let answer = self.ask(
            method, "/apis/x.dev/v1/things" + (method == "GET" ? "/a" : ""), method == "POST" ? thing : nil)
        #expect(answer.status == 404)
        #expect(answer.body == "404 page not found")
        #expect(self.ask("GET", "/apis/x.dev/v1/things").status == 200)
    }
}
