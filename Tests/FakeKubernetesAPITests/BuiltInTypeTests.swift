import HTTPTransport
import KubernetesAPI
import Testing

@testable import FakeKubernetesAPI

/// How the server converts what is sent to its built-in types. The rules were recorded for pods, Deployments and
/// leases, and are the same for all types.
@Suite("The fake API server: the types of built-in kinds")
struct BuiltInTypeTests {
    var server = FakeAPIServer(now: { 1_764_000_000 })

    private mutating func ask(
        _ method: String, _ target: String, _ body: JSONTree, type: String = "application/json"
    ) -> FakeAPIServer.Response {
        self.server.respond(
            to: HTTPRequest(method: method, target: target, headers: ["Content-Type": type], body: body.bytes))
    }

    private mutating func body(
        _ method: String, _ target: String, _ body: JSONTree, type: String = "application/json"
    ) -> JSONTree {
        guard case .bytes(let bytes) = self.ask(method, target, body, type: type).body else { return .null }
        return JSONTree(parsing: String(decoding: bytes, as: UTF8.self)) ?? .null
    }

    private static let template: JSONTree = [
        "metadata": ["labels": ["a": "b"]], "spec": ["containers": [["name": "main", "image": "i:1", "gpus": 8]]],
    ]
    private static let namespace = "/api/v1/namespaces/default"

    @Test("a type writes zero values like Go")
    func table() {
        let node = BuiltInType.of(.nodes)?.empty["status"]
        #expect(node?[path: ["daemonEndpoints", "kubeletEndpoint", "Port"]] == 0)
        #expect(node?["nodeInfo"]?["bootID"] == "")
        #expect(BuiltInType.of(.pods)?.empty["spec"] == ["containers": .null])
    }

    @Test(
        "an unknown field is dropped with a warning, and refused if the client is strict",
        arguments: [
            ("/api/v1/namespaces/default/configmaps", ["dat": [:]], "dat"),
            ("/api/v1/nodes", ["spec": ["unsched": .boolean(true)]], "spec.unsched"),
            (
                "/apis/apps/v1/namespaces/default/deployments",
                ["spec": ["selector": ["matchLabels": ["a": "b"]], "template": Self.template]],
                "spec.template.spec.containers[0].gpus"
            ),
            (
                "/apis/policy/v1/namespaces/default/poddisruptionbudgets", ["spec": ["minAvailble": 1]],
                "spec.minAvailble"
            ),
        ] as [(String, JSONTree, String)])
    mutating func unknownFields(path: String, sent: JSONTree, field: String) {
        var object = sent
        object["metadata"] = ["name": "x"]
        #expect(self.ask("POST", "\(path)?fieldValidation=Strict", object).status == 400)
        let created = self.ask("POST", path, object)
        #expect(created.status == 201)
        #expect(created.headers["Warning"] == "299 - \"unknown field \\\"\(field)\\\"\"")
        guard case .bytes(let bytes) = created.body else { return }
        let last = field.split(separator: ".").last.map(String.init) ?? field
        #expect(!String(decoding: bytes, as: UTF8.self).contains("\"\(last)\""))
    }

    @Test(
        "a value of the wrong type is a 400",
        arguments: [
            ("/api/v1/namespaces/default/configmaps", ["data": ["a": 1]]),
            ("/api/v1/nodes", ["spec": ["taints": [["key": "a", "effect": 1]]]]),
            ("/apis/batch/v1/namespaces/default/jobs", ["spec": ["parallelism": .number(1.5)]]),
            ("/apis/batch/v1/namespaces/default/jobs", ["spec": ["parallelism": 3_000_000_000]]),
            ("/apis/scheduling.k8s.io/v1/priorityclasses", ["value": "ten"]),
            ("/api/v1/namespaces/default/configmaps", ["binaryData": ["a": "***"]]),
        ] as [(String, JSONTree)])
    mutating func wrongTypes(path: String, sent: JSONTree) {
        var object = sent
        object["metadata"] = ["name": "x"]
        #expect(self.ask("POST", path, object).status == 400)
    }

    @Test("empty fields are left out, except for pointers; null counts as absent")
    mutating func empties() {
        let map = self.body(
            "POST", "\(Self.namespace)/configmaps", ["metadata": ["name": "c", "labels": [:]], "data": [:]])
        #expect(map["data"] == nil)
        #expect(map["metadata"]?["labels"] == nil)
        let sent: JSONTree = [
            "metadata": ["name": "d"],
            "spec": [
                "replicas": .null, "paused": .boolean(false), "minReadySeconds": 0, "revisionHistoryLimit": 0,
                "selector": ["matchLabels": ["a": "b"], "matchExpressions": []], "template": Self.template,
            ],
        ]
        let spec = self.body("POST", "/apis/apps/v1/namespaces/default/deployments", sent)["spec"]
        #expect(spec?["replicas"] == 1)
        #expect(spec?["paused"] == nil)
        #expect(spec?["minReadySeconds"] == nil)
        #expect(spec?["revisionHistoryLimit"] == 0)
        #expect(spec?["selector"] == ["matchLabels": ["a": "b"]])
        let node = self.body(
            "POST", "/api/v1/nodes", ["metadata": ["name": "n"], "status": ["capacity": ["cpu": .number(0.5)]]])
        #expect(node[path: ["status", "capacity"]] == ["cpu": "500m"])
    }

    @Test("pods without a class get the default priority class, of which there is only one")
    mutating func defaultPriority() {
        let classes = "/apis/scheduling.k8s.io/v1/priorityclasses"
        let preset: JSONTree = ["metadata": ["name": "usual"], "value": 20, "globalDefault": .boolean(true)]
        #expect(self.ask("POST", classes, preset).status == 201)
        var second = preset
        second["metadata"] = ["name": "other"]
        #expect(self.ask("POST", classes, second).status == 403)
        let pod: JSONTree = ["metadata": ["name": "p"], "spec": ["containers": [["name": "c", "image": "i"]]]]
        let spec = self.body("POST", "\(Self.namespace)/pods", pod)["spec"]
        #expect(spec?["priority"] == 20)
        #expect(spec?["priorityClassName"] == "usual")
    }

    @Test("deletion options have types, and two contradictory rules for dependents are refused")
    mutating func deleteOptions() {
        let maps = "\(Self.namespace)/configmaps"
        #expect(self.ask("POST", maps, ["metadata": ["name": "c"]]).status == 201)
        #expect(self.ask("DELETE", "\(maps)/c", ["gracePeriodSeconds": "x"]).status == 400)
        let both: JSONTree = ["propagationPolicy": "Orphan", "orphanDependents": .boolean(true)]
        #expect(self.ask("DELETE", "\(maps)/c", both).status == 422)
        #expect(self.ask("DELETE", "\(maps)/c", ["dryRun": ["Some"]]).status == 422)
        #expect(self.ask("DELETE", "\(maps)/c", ["dryRun": ["All"]]).status == 200)
        #expect(
            self.body("DELETE", "\(maps)/c", ["orphanDependents": .boolean(true)])["metadata"]?["finalizers"] == [
                "orphan"
            ])
        #expect(self.ask("DELETE", "/api/v1/namespaces", [:]).status == 405)
    }

    @Test("an object cannot change its namespace, and applied fields have their types")
    mutating func applied() {
        let map = "\(Self.namespace)/configmaps/c"
        let apply = "application/apply-patch+yaml"
        let sent: JSONTree = ["apiVersion": "v1", "kind": "ConfigMap", "metadata": ["name": "c"], "data": ["a": "1"]]
        #expect(self.ask("PATCH", "\(map)?fieldManager=m", sent, type: apply).status == 201)
        var wrong = sent
        wrong["data"] = ["a": 1]
        #expect(self.ask("PATCH", "\(map)?fieldManager=m", wrong, type: apply).status == 500)
        let moved: JSONTree = ["metadata": ["namespace": "other"]]
        #expect(self.ask("PATCH", map, moved, type: "application/merge-patch+json").status == 400)
        let named: JSONTree = ["metadata": ["generateName": "Bad_"]]
        let causes =
            self.body("POST", "\(Self.namespace)/configmaps", named)[path: ["details", "causes"]]?.elements ?? []
        #expect(causes.map { $0["field"] } == ["metadata.generateName", "metadata.name"])
    }

    @Test("a runtime class adds its overhead and its nodes' labels; a pod with a missing class is refused")
    mutating func runtimeClass() {
        let pod: JSONTree = [
            "metadata": ["name": "p"],
            "spec": ["runtimeClassName": "kata", "containers": [["name": "c", "image": "i"]]],
        ]
        #expect(self.ask("POST", "\(Self.namespace)/pods", pod).status == 403)
        let kata: JSONTree = [
            "metadata": ["name": "kata"], "handler": "kata", "overhead": ["podFixed": ["memory": "120Mi"]],
            "scheduling": ["nodeSelector": ["kata": "yes"]],
        ]
        #expect(self.ask("POST", "/apis/node.k8s.io/v1/runtimeclasses", kata).status == 201)
        let spec = self.body("POST", "\(Self.namespace)/pods", pod)["spec"]
        #expect(spec?["overhead"] == ["memory": "120Mi"])
        #expect(spec?["nodeSelector"] == ["kata": "yes"])
    }
}
