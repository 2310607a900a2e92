import FakeKubernetesAPI
import HTTPTransport
import KubernetesAPI
import Testing

@Suite("The fake API server: what it refuses about pods")
struct PodValidationTests {
    /// Changes to a valid pod spec that the server must reject, with the expected field and message.
    struct Refusal: Sendable, CustomTestStringConvertible {
        let testDescription: String
        let spec: String
        let causes: [String]

        init(_ name: String, _ spec: String, _ causes: String...) {
            (self.testDescription, self.spec, self.causes) = (name, spec, causes)
        }
    }

    private static let affinity = "spec.affinity.podAffinity.requiredDuringSchedulingIgnoredDuringExecution[0]"
    private static func affinity(_ term: String) -> String {
        #"{"affinity":{"podAffinity":{"requiredDuringSchedulingIgnoredDuringExecution":[{"topologyKey":"rack",\#(term)}]}}}"#
    }

    static let refusals = [
        Refusal(
            "label keys without a selector", Self.affinity(#""matchLabelKeys":["a"]"#),
            "Forbidden \(Self.affinity).matchLabelKeys"),
        Refusal(
            "a label key that shall match and not match",
            Self.affinity(#""labelSelector":{},"matchLabelKeys":["a"],"mismatchLabelKeys":["a"]"#),
            "Invalid \(Self.affinity).matchLabelKeys[0]"),
        Refusal(
            "a namespace that can be none", Self.affinity(#""namespaces":["A_"]"#), "Invalid \(Self.affinity).namespace"
        ),
    ]

    var server = FakeAPIServer(now: { 1_764_000_000 })

    private mutating func ask(_ method: String, _ target: String, _ body: JSONTree) -> (status: Int, causes: [String]) {
        let type = method == "PATCH" ? "application/merge-patch+json" : "application/json"
        let request = HTTPRequest(method: method, target: target, headers: ["Content-Type": type], body: body.bytes)
        guard case .answer(let status, let body) = self.server.handle(request) else { return (0, []) }
        let causes = body[path: ["details", "causes"]]?.elements ?? []
        return (
            status,
            causes.map {
                "\(($0["reason"]?.string ?? "").replacing("FieldValue", with: "")) \($0["field"]?.string ?? "")"
            }
        )
    }

    private static let pods = "/api/v1/namespaces/default/pods"
    private static let plain: JSONTree = ["containers": [["name": "main", "image": "i"]]]

    @Test("a pod is refused for", arguments: Self.refusals)
    mutating func refused(refusal: Refusal) throws {
        var spec = Self.plain
        spec.merge(try #require(JSONTree(parsing: refusal.spec)))
        let answer = self.ask("POST", Self.pods, ["metadata": ["name": "p"], "spec": spec])
        #expect(answer.status == 422)
        #expect(answer.causes.sorted() == refusal.causes.sorted())
    }

    @Test(
        "lost tolerations are reported once, and a later deadline hides further errors",
        arguments: [
            (#"{"tolerations":[]}"#, ["Forbidden spec.tolerations"]),
            (#"{"activeDeadlineSeconds":90,"schedulerName":"x"}"#, ["Invalid spec.activeDeadlineSeconds"]),
            (
                #"{"activeDeadlineSeconds":null,"schedulerName":"x"}"#,
                ["Invalid spec.activeDeadlineSeconds", "Forbidden spec"]
            ),
        ])
    mutating func changes(patch: String, causes: [String]) throws {
        var spec = Self.plain
        spec["tolerations"] = [["key": "a", "operator": "Exists"], ["key": "b", "operator": "Exists"]]
        spec["activeDeadlineSeconds"] = 60
        #expect(self.ask("POST", Self.pods, ["metadata": ["name": "p"], "spec": spec]).status == 201)
        let tree = try #require(JSONTree(parsing: patch))
        #expect(self.ask("PATCH", "\(Self.pods)/p", ["spec": tree]).causes == causes)
    }
}
