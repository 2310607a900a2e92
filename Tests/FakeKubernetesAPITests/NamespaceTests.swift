import FakeKubernetesAPI
import HTTPTransport
import KubernetesAPI
import Testing

@Suite("The fake API server: how namespaces end")
struct NamespaceTests {
    var server = FakeAPIServer(now: { 1_764_000_000 })

    private mutating func ask(
        _ method: String, _ target: String, _ body: JSONTree? = nil
    ) -> (status: Int, body: JSONTree) {
        let request = HTTPRequest(method: method, target: target, body: body?.bytes ?? [])
        guard case .answer(let status, let body) = self.server.handle(request) else { return (0, .null) }
        return (status, body)
    }

    @Test(
        "finalizers can only be changed for the namespace in the path",
        arguments: [
            (["name": "other"], ["kubernetes"], 400), (["name": "a", "uid": "x"], ["kubernetes"], 409),
            (["name": "a", "resourceVersion": "1"], ["kubernetes"], 409),
            (["name": "a"], ["x.dev/mine"], 200),
        ] as [(JSONTree, JSONTree, Int)])
    mutating func finalizers(metadata: JSONTree, finalizers: JSONTree, status: Int) {
        #expect(self.ask("POST", "/api/v1/namespaces", ["metadata": ["name": "a"]]).status == 201)
        let sent: JSONTree = ["metadata": metadata, "spec": ["finalizers": finalizers]]
        let answer = self.ask("PUT", "/api/v1/namespaces/a/finalize", sent)
        #expect(answer.status == status)
        if status == 200 { #expect(answer.body[path: ["spec", "finalizers"]] == finalizers) }
    }

    @Test("a namespace ends with its last finalizer; a dry run shows that and changes nothing")
    mutating func end() {
        let held: JSONTree = ["metadata": ["name": "a"], "spec": ["finalizers": ["x.dev/mine"]]]
        #expect(self.ask("POST", "/api/v1/namespaces", held).status == 201)
        for target in ["/api/v1/namespaces/a?dryRun=All", "/api/v1/namespaces/a"] {
            let deleted = self.ask("DELETE", target).body
            #expect(deleted["metadata"]?["deletionTimestamp"] != nil)
            #expect(deleted[path: ["status", "phase"]] == "Terminating")
            let isGoing = self.ask("GET", "/api/v1/namespaces/a").body["metadata"]?["deletionTimestamp"] != nil
            #expect(isGoing != target.hasSuffix("All"))
        }
        #expect(self.ask("PUT", "/api/v1/namespaces/a/finalize", ["metadata": ["name": "a"]]).status == 200)
        #expect(self.ask("GET", "/api/v1/namespaces/a").status == 404)
    }
}
