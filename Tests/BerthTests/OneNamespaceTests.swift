import FakeKubernetesAPI
import KubernetesAPI
import KubernetesClient
import Testing

@testable import CommandIO
@testable import Inspection

@Suite("berth queue and berth explain with rights in one namespace")
struct OneNamespaceTests {
    /// 2026-01-03T00:00:00Z.
    private static let now: Int64 = 1_767_398_400
    private static let turn =
        "Position in the queue: 3, behind ml/early and 1 workload of web. Waiting since 2026-01-02T21:00:00Z. "
        + "Expected start: at about 2026-01-03T05:00:00Z, by 2026-01-04T00:00:00Z (estimate)"
    private static let reason = "InsufficientGPUs: insufficient nvidia.com/gpu: requested 8"

    private let transport = InProcessTransport(FakeAPIServer(now: { Self.now }))
    private var admin: KubernetesClient { KubernetesClient(transport: self.transport) }

    private func create(_ version: String, _ plural: String, _ yaml: String, in place: String? = "ml") async throws {
        try await self.admin.create(
            try #require(JSONTree(yaml: Array(yaml.utf8))),
            in: ResourcePath(apiVersion: version, plural: plural, namespace: place))
    }

    private func pod(_ name: String, gang: String? = nil, gpus: Int = 8, says message: String?) async throws {
        let marks = gang.map { "berth.dev/pod-group: \($0)" } ?? ""
        try await self.create(
            "v1", "pods",
            "{metadata: {name: \(name), annotations: {\(marks)}}, spec: {\(SmallPlan.containers(gpus: gpus))}}"
        )
        guard let message else { return }
        let condition: JSONTree = ["type": "berth.dev/Placed", "status": "False", "message": .string(message)]
        try await self.admin.patch(
            ResourcePath.pod("ml", name).subresource("status"), .merge, ["status": ["conditions": [condition]]])
    }

    /// Fills the namespace `ml`, and answers as a user who may list its pods and Jobs.
    private func respond(
        message: String = "Waits for its turn. \(Self.turn). \(Self.reason)", _ edit: (inout PlanRun.Request) -> Void
    ) async throws -> CommandResponse {
        let rbac = "rbac.authorization.k8s.io"
        try await self.create("v1", "namespaces", "{metadata: {name: ml}}", in: nil)
        try await self.create("v1", "serviceaccounts", "{metadata: {name: her}}")
        try await self.create(
            "\(rbac)/v1", "roles",
            "{metadata: {name: r}, rules: [{apiGroups: ['', batch], resources: [pods, jobs, configmaps], verbs: [get, list]}]}"
        )
        try await self.create(
            "\(rbac)/v1", "rolebindings",
            """
            {metadata: {name: r}, roleRef: {apiGroup: \(rbac), kind: Role, name: r},
              subjects: [{kind: ServiceAccount, name: her, namespace: ml}]}
            """)
        for name in ["a-0", "a-1"] { try await self.pod(name, gang: "a", says: message) }
        try await self.pod("early", says: "Waits for its turn. Position in the queue: 1. Expected start: unknown: x")
        try await self.pod("huge", gpus: 16, says: Self.reason)
        try await self.pod("new", says: nil)
        try await self.pod("plain", gpus: 0, says: nil)
        for (name, labels) in [("paused", ""), ("queued", "kueue.x-k8s.io/queue-name: team")] {
            try await self.create(
                "batch/v1", "jobs",
                """
                {metadata: {name: \(name), labels: {\(labels)}},
                  spec: {suspend: true, template: {spec: {restartPolicy: Never, \(SmallPlan.containers(gpus: 1))}}}}
                """)
        }
        let stop: String =
            #"{"time":\#(Self.now - 86_400),"kind":"evicted","subjects":["ml/gone-0"],"reason":"a higher priority","#
            + #""namespace":"ml","workload":"gone","receiver":"web/urgent"}"#
        try await self.create("v1", "configmaps", "{metadata: {name: berth-stops}, data: {entries: '[\(stop)]'}}")
        let token = self.transport.withServer { $0.issueToken(namespace: "ml", serviceAccount: "her") }
        var request = PlanRun.Request(explainNamespace: "ml", atSeconds: Self.now)
        edit(&request)
        return try await LivePlan(run: PlanRun(request: request))
            .respond(from: KubernetesClient(transport: self.transport, credentials: StaticToken(try #require(token))))
    }

    @Test("the queue has one row for each workload, by position", arguments: ["ml", nil])
    func queue(namespace: String?) async throws {
        let response = try await self.respond { $0.listQueue(in: namespace) }
        let table = """
            POSITION  WORKLOAD   WAITED  START
            1         ml/early   -       unknown: x
            3         ml/a       3h      in about 5h, within 24h (estimate)
                                         behind ml/early and 1 workload of web
            -         ml/huge    -       unknown: InsufficientGPUs, see berth explain
            -         ml/new     -       unknown: no report from Berth
            -         ml/paused  -       suspended: it starts after spec.suspend is set to false
            -         ml/queued  -       suspended until Kueue admits it from the queue team


            """
        #expect(response.standardOutput.hasPrefix(table), "\(response.standardOutput)")
        #expect(response.status == .success)
    }

    @Test("the queue begins with a pause that the controller has published", arguments: ["true", "false"])
    func pause(isPaused: String) async throws {
        try await self.create("v1", "namespaces", "{metadata: {name: berth-system}}", in: nil)
        let data = "{time: '2027-01-15T08:00:00Z', models: '[]', paused: '\(isPaused)'}"
        try await self.create(
            "v1", "configmaps", "{metadata: {name: berth-controller-gpus}, data: \(data)}", in: "berth-system")
        let rbac = "rbac.authorization.k8s.io"
        try await self.create(
            "\(rbac)/v1", "clusterroles",
            "{metadata: {name: r}, rules: [{apiGroups: [''], resources: [configmaps], verbs: [list]}]}", in: nil)
        try await self.create(
            "\(rbac)/v1", "clusterrolebindings",
            """
            {metadata: {name: r}, roleRef: {apiGroup: \(rbac), kind: ClusterRole, name: r},
              subjects: [{kind: ServiceAccount, name: her, namespace: ml}]}
            """, in: nil)
        let text = try await self.respond { $0.listQueue(in: "ml") }.standardOutput
        #expect(text.hasPrefix("Berth is paused") == (isPaused == "true"), "\(text)")
    }

    @Test("the queue as JSON has the keys of a plan's queue, and a warning about its source")
    func json() async throws {
        let response = try await self.respond { request in
            request.output = .json
            request.listQueue(in: "ml")
        }
        let document = try #require(JSONTree(parsing: response.standardOutput))
        let entry = try #require(document["queue"]?.elements.first { $0["name"] == "ml/a" })
        #expect(entry["position"]?.integer == 3 && entry["waitedSeconds"]?.integer == 10_800)
        #expect(entry["gpus"]?.integer == 16 && entry[path: ["start", "kind"]] == "Estimate")
        #expect(document["warnings"]?.elements.first?["code"] == "ReportedStatus")
    }

    @Test("the queue of a namespace that the user may not read is an error")
    func forbidden() async throws {
        let response = try await self.respond { $0.listQueue(in: "default") }
        #expect(response.status == .unavailable && response.standardError.contains("name your own with -n"))
    }

    @Test(
        "an explanation leads with the place in the queue, wherever the condition has it",
        arguments: ["Waits for its turn. \(Self.turn). \(Self.reason)", "\(Self.reason). \(Self.turn)"])
    func explanation(message: String) async throws {
        let text = try await self.respond(message: message) { $0.explain = "a" }.standardOutput
        let expected = """
              position  3
              waited    3h
              start     in about 5h, within 24h (estimate)
              ahead     ml/early and 1 workload of web

              a-0 and 1 more  \(Self.reason)

            """
        #expect(text.hasPrefix("Gang ml/a") && text.contains(expected), "\(text)")
    }

    @Test("a job without pods is explained by its stops", arguments: ["gone", "job/gone", "ml/gone", "pod/gone-0"])
    func stopped(name: String) async throws {
        let response = try await self.respond { $0.explain = name }
        let expected = """
              2026-01-02T00:00:00Z  Evicted ml/gone-0
                cause    a higher priority
                went to  web/urgent

            """
        #expect(response.standardOutput.hasSuffix(expected) && response.status == .success, "\(response)")
    }

    @Test("a suspended Job is explained", arguments: ["queued", "job/queued", "ml/queued"])
    func suspended(name: String) async throws {
        let response = try await self.respond { $0.explain = name }
        #expect(response.standardOutput.hasPrefix("Job ml/queued\n  suspended until Kueue admits it"))
        #expect(response.status == .somethingPending)
    }
}
