import ClusterImport
import Foundation
import HTTPTransport
import KubernetesAPI
import KubernetesClient
import PrometheusClient
import Testing

@testable import CommandIO
@testable import FakeKubernetesAPI
@testable import Inspection

/// The fake API server with Berth installed from `manifests/base`, and two GPU nodes. All checks pass on it.
private struct SetUp: Sendable {
    var configuration = "prometheus: {url: 'http://prometheus.test'}"
    var arguments = ""
    var readyCount = 2
    var configurationName: String = "berth"
    /// Replaces text in `rbac.yaml`.
    var editOfRights = ("", "")
    var renewsLease = true
    var hasGatedPod = false
    var hasAutoscaler = false
    var hasGPUNodes = true
    var hasWebhook = true
    var hasPolicy = false
    var selector = ""
    /// The namespace in which pods get the gate.
    var gatedNamespace: String? = "default"
    var secondNode = (offers: "nvidia.com/gpu: 8", labels: "rack: r2")
    var nodeAnnotations = ""
    var prometheus = (status: 200, result: #"[{"metric":{},"value":[0,"16"]}]"#)
    /// The rules of the user who checks; nil for the administrator.
    var ownRules: String?

    private let server = InProcessTransport(FakeAPIServer(now: { 0 }))
    private var admin: KubernetesClient { KubernetesClient(transport: self.server) }

    /// The fake server neither stores nor runs webhooks and admission policies.
    private struct Gating: HTTPTransport {
        let server: InProcessTransport
        let namespace: String?
        /// YAML, by the end of its path.
        var objects: [String: String] = [:]

        func send(_ request: HTTPRequest) async throws(HTTPTransportError) -> HTTPResponse {
            var request = request
            if let namespace, request.target.hasPrefix("/api/v1/namespaces/\(namespace)/pods"),
                var pod = JSONTree(parsing: String(decoding: request.body, as: UTF8.self))
            {
                pod[path: ["spec", "schedulingGates"]] = [["name": "berth.dev/placement"]]
                request.body = pod.bytes
            }
            let response = try await self.server.send(request)
            guard response.status == 404, let yaml = self.objects.first(where: { request.target.hasSuffix($0.key) }),
                let object = JSONTree(yaml: Array(yaml.value.utf8))
            else { return response }
            return HTTPResponse(status: 200, headers: [:], body: HTTPBody(whole: object.bytes))
        }
    }

    private struct Prometheus: HTTPTransport {
        let answer: (status: Int, result: String)

        func send(_ request: HTTPRequest) async throws(HTTPTransportError) -> HTTPResponse {
            let body = #"{"status":"success","data":{"resultType":"vector","result":\#(self.answer.result)}}"#
            return HTTPResponse(status: self.answer.status, headers: [:], body: HTTPBody(whole: Array(body.utf8)))
        }
    }

    private func create(_ type: String, _ name: String, in place: String? = nil, _ rest: String = "") async throws {
        let parts = type.split(separator: "/")
        let head = "apiVersion: \(parts.dropLast().joined(separator: "/")), kind: \(parts.last ?? "")"
        try await self.create(
            "{\(head), metadata: {name: \(name)\(place.map { ", namespace: \($0)" } ?? "")}, \(rest)}")
    }

    private func create(_ yaml: String) async throws {
        let object = try #require(JSONTree(yaml: Array(yaml.utf8)))
        let collection = try #require(self.server.withServer { $0.collection(of: object) })
        _ = try await self.admin.send("POST", collection, body: object)
    }

    private func install() async throws {
        let home = "berth-system"
        for name in [home, "ml"] { try await self.create("v1/Namespace", name) }
        for name in ["berth", "checker"] { try await self.create("v1/ServiceAccount", name, in: home) }
        let path = URL(filePath: #filePath).deletingLastPathComponent().appending(
            path: "../../manifests/base/rbac.yaml")
        var rights = try String(contentsOf: path.standardized, encoding: .utf8)
        if !self.editOfRights.0.isEmpty { rights = rights.replacing(self.editOfRights.0, with: self.editOfRights.1) }
        for object in rights.split(separator: "\n---\n") { try await self.create(String(object)) }
        try await self.create(
            "v1/ConfigMap", self.configurationName, in: home, #"data: {berth.yaml: "\#(self.configuration)"}"#)
        let volume: String = "{name: configuration, configMap: {name: \(self.configurationName)}}"
        try await self.create(
            "apps/v1/Deployment", "berth", in: home,
            """
            spec: {selector: {matchLabels: {a: b}}, template: {metadata: {labels: {a: b}}, spec: {
              volumes: [\(volume)],
              serviceAccountName: berth, containers: [{name: c, image: i, args: [controller, \(self.arguments)]}]}}}
            """)
        try await self.admin.patch(
            ResourcePath(
                apiVersion: "apps/v1", plural: "deployments", namespace: home, name: "berth", subresource: "status"),
            .merge, ["status": ["replicas": 2, "readyReplicas": .integer(Int64(self.readyCount))]])
        try await self.create(
            "coordination.k8s.io/v1/Lease", "berth-controller", in: home, "spec: {holderIdentity: b-1}")
        if self.hasGatedPod {
            let spec = "schedulingGates: [{name: berth.dev/placement}], \(SmallPlan.containers(gpus: 1))"
            try await self.create("v1/Pod", "train", in: "ml", "spec: {\(spec)}")
        }
        if self.hasAutoscaler {
            try await self.create("v1/ConfigMap", "cluster-autoscaler-status", in: "kube-system")
        }
        if self.hasAutoscaler, self.hasGatedPod {
            let condition: JSONTree = ["type": "berth.dev/Placed", "status": "False", "reason": "InsufficientGPUs"]
            try await self.admin.patch(
                ResourcePath.pod("ml", "train").subresource("status"), .strategic,
                ["status": ["conditions": [condition]]])
        }
        for (name, node) in [("n1", (offers: "nvidia.com/gpu: 8", labels: "rack: r1")), ("n2", self.secondNode)]
        where self.hasGPUNodes {
            let labels =
                "labels: {nvidia.com/gpu.present: 'true', \(node.labels)}, annotations: {\(self.nodeAnnotations)}"
            try await self.create(SmallPlan.machine(node.offers, name: name, metadata: labels))
        }
    }

    private func client() async throws -> KubernetesClient {
        var transport = Gating(server: self.server, namespace: self.gatedNamespace)
        if self.hasWebhook {
            transport.objects["/mutatingwebhookconfigurations/berth"] =
                "webhooks: [{name: pack-gpus.berth.dev, namespaceSelector: {\(self.selector)}, "
                + "clientConfig: {service: {name: berth}}}]"
        }
        if self.hasPolicy { transport.objects["/mutatingadmissionpolicybindings/berth-hold-gangs"] = "spec: {}" }
        guard let ownRules else { return KubernetesClient(transport: transport) }
        let rbac = "rbac.authorization.k8s.io"
        try await self.create("\(rbac)/v1/ClusterRole", "checker", "rules: [\(ownRules)]")
        try await self.create(
            "\(rbac)/v1/ClusterRoleBinding", "checker",
            """
            roleRef: {apiGroup: \(rbac), kind: ClusterRole, name: checker},
              subjects: [{kind: ServiceAccount, name: checker, namespace: berth-system}]
            """)
        let token = self.server.withServer { $0.issueToken(namespace: "berth-system", serviceAccount: "checker") }
        return KubernetesClient(transport: transport, credentials: StaticToken(try #require(token)))
    }

    /// Also expects that the check stores nothing, and uses no credentials that the cluster's configuration names.
    func check(_ output: OutputFormat = .json, namespace: String = "berth-system") async throws -> CommandResponse {
        try await self.install()
        let client = try await self.client()
        var version = self.server.withServer { $0.resourceVersion }
        var run = CheckRun(namespace: namespace, output: output, atSeconds: 0)
        run.connect = { settings, hasCredentials in
            #expect(settings.tokenFile == nil && !hasCredentials)
            return PrometheusClient(transport: Prometheus(answer: self.prometheus))
        }
        run.waitForRenewal = {
            guard self.renewsLease else { return }
            let lease = ResourcePath(
                apiVersion: "coordination.k8s.io/v1", plural: "leases", namespace: namespace, name: "berth-controller")
            _ = try? await self.admin.patch(lease, .merge, ["spec": ["renewTime": "2026-01-01T00:00:00.000000Z"]])
            version += 1
        }
        let response = try await run.respond(from: client)
        #expect(self.server.withServer { $0.resourceVersion } == version)
        return response
    }
}

@Suite("berth check")
struct CheckRunTests {
    struct Case: Sendable, CustomTestStringConvertible {
        let testDescription: String
        /// `check code` of the only problem; nil if there is none.
        let problem: String?
        /// A part of the output.
        let text: String
        fileprivate let edit: @Sendable (inout SetUp) -> Void

        fileprivate init(
            _ name: String, _ problem: String?, _ text: String, _ edit: @escaping @Sendable (inout SetUp) -> Void
        ) {
            (self.testDescription, self.problem, self.text, self.edit) = (name, problem, text, edit)
        }
    }

    /// What `helm test` needs.
    private static let leastRules = """
        {apiGroups: [apps, '', coordination.k8s.io], resources: [deployments, configmaps, leases],
          resourceNames: [berth, berth-controller], verbs: [get]},
        {apiGroups: [admissionregistration.k8s.io], verbs: [get],
          resources: [mutatingwebhookconfigurations, mutatingadmissionpolicybindings]},
        {apiGroups: ['', resource.k8s.io], resources: [nodes, resourceslices, deviceclasses], verbs: [list]},
        {apiGroups: [authorization.k8s.io, ''], resources: [subjectaccessreviews, pods], verbs: [create]}
        """

    private static let nodeClaims = "provider: {nodeClaims: {nodeClass: {group: a.b, kind: C, name: d}}}"
    private static let nodeClaimRule = "  - {apiGroups: [karpenter.sh], resources: ['*'], verbs: ['*']}\n"

    private static func pool(_ type: String, _ more: String = "") -> String {
        "pools: [{name: p, instanceTypes: [\(type)], zones: [us-east-1a], maxNodes: 9, \(more)}]"
    }

    private static let broken: [Case] = [
        Case("no right to evict", "rights MissingRights", "lacks the right to create pods/eviction") {
            $0.editOfRights = ("[pods/eviction]", "[pods/log]")
        },
        Case("a pod that only another autoscaler could serve", "autoscaler HiddenFromAutoscaler", "pools: auto") {
            ($0.hasGatedPod, $0.hasAutoscaler) = (true, true)
            $0.configuration = "capacity: {maxUSDPerHour: 10}"
        },
        Case("no right to create placeholders", "rights MissingRights", "create pods") {
            $0.editOfRights = ("[create, delete]", "[delete]")
        },
        Case("no right to read Jobs", "rights MissingRights", "list/watch jobs (batch)") {
            $0.editOfRights = ("[jobs, cronjobs]", "[cronjobs]")
        },
        Case("guarantees without the right to suspend Jobs", "rights MissingRights", "get/patch jobs (batch)") {
            $0.configuration = "queue: {guarantees: {ml: 8}}"
        },
        Case("no right to record stops", "rights MissingRights", "create/patch/delete configmaps") {
            $0.editOfRights = ("[berth-stops]", "[other]")
        },
        Case("a provider without rights", "rights MissingRights", "set the chart's buyNodes") {
            $0.configuration = Self.pool("p4d.24xlarge", Self.nodeClaims)
            $0.editOfRights = ("  - apiGroups: [policy]", Self.nodeClaimRule + "  - apiGroups: [policy]")
        },
        Case("a lease that is not renewed", "leader NoLeader", "logs deployment/berth") { $0.renewsLease = false },
        Case("a webhook that does not answer", "gate GateNotAdded", "port 10250") { $0.gatedNamespace = nil },
        Case("a binding without its policy", "gate GateNotAdded", "the policy berth-hold-gangs") {
            ($0.hasWebhook, $0.hasPolicy, $0.gatedNamespace) = (false, true, nil)
        },
        Case("another gate", "gate GateNotAdded", "does not get a.b/c") { $0.configuration = "placementGate: a.b/c" },
        Case("a gate in a dry run", "gate GateInDryRun", "never removes") { $0.arguments = "--dry-run" },
        Case("a pod that waits for a dry run", "gate GatedPodsInDryRun", "ml/train") {
            ($0.arguments, $0.hasWebhook, $0.hasGatedPod) = ("--dry-run", false, true)
        },
        Case("no device plugin", "devices DevicesNotOffered", "nvidia.com/gpu of node n2") {
            $0.secondNode.offers = ""
        },
        Case("no GPU node", "devices NoDevices", "add GPU nodes") { $0.hasGPUNodes = false },
        Case("HAMi without its scheduler", "devices HAMiNotPlanned", "add hami-scheduler to schedulerNames") {
            $0.nodeAnnotations = "hami.io/node-nvidia-register: 'A,8,16000,100,T4,0,true:'"
        },
        Case("a node without its rack", "topology MissingTopologyLabel", "rack is missing on node n2") {
            $0.secondNode.labels = ""
        },
        Case("a level that no node has", "topology MissingTopologyLabel", "a.b/row is missing on nodes n1 and n2") {
            $0.configuration = "topology: {levels: [{name: row, labelKey: a.b/row}]}"
        },
        Case("an unknown machine type", "pools UnusablePool", "p9.huge") { $0.configuration = Self.pool("p9.huge") },
        Case("no pool to find", "pools NoPools", "pools is auto") { $0.configuration = "pools: auto" },
        Case("Prometheus refuses", "prometheus PrometheusUnavailable", "use --config or helm test") {
            $0.configuration = "prometheus: {url: 'http://prometheus.test', tokenFile: /token}"
            $0.prometheus.status = 401
        },
        Case("no GPU metrics", "prometheus NoGPUMetrics", "dcgm-exporter") { $0.prometheus.result = "[]" },
        Case("a misspelled setting", "controller InvalidConfiguration", "ordr") {
            $0.configuration = "queue: {ordr: fair}"
        },
        Case("no ready replica", "controller NotReady", "describe pods") { $0.readyCount = 0 },
        Case("a misspelled setting in Kustomize's ConfigMap", "controller InvalidConfiguration", "ordr") {
            ($0.configuration, $0.configurationName) = ("queue: {ordr: fair}", "berth-5f7h8k9m2b")
        },
        Case("no right to store the history", "rights MissingRights", "manifests/base/history.yaml") {
            $0.arguments = "--store-history"
        },
        Case("a user who may not review rights", "rights NotChecked", "subjectaccessreviews") {
            $0.ownRules = Self.leastRules.replacing("subjectaccessreviews, ", with: "")
        },
    ]

    private static let working: [Case] = [
        Case("all is right", nil, "a new GPU pod in the namespace default gets berth.dev/placement") { _ in },
        Case("GPU nodes that are scaled to zero", nil, "no GPU node yet") {
            ($0.hasGPUNodes, $0.hasAutoscaler) = (false, true)
        },
        Case("the fewest rights", nil, "b-1") { $0.ownRules = Self.leastRules },
        Case("gates only in templates", nil, "not added automatically") {
            ($0.hasWebhook, $0.gatedNamespace) = (false, nil)
        },
        Case("a dry run that may not write", nil, "a dry run needs none") {
            ($0.arguments, $0.hasWebhook, $0.renewsLease) = ("--dry-run", false, false)
            $0.editOfRights = ("verbs: [create]", "verbs: [get]")
        },
        Case("one gated namespace", nil, "in the namespace ml gets") {
            $0.selector = "matchExpressions: [{key: kubernetes.io/metadata.name, operator: In, values: [ml]}]"
            $0.gatedNamespace = "ml"
        },
        Case("a machine type without racks", nil, "levels: rack") {
            $0.secondNode.labels = "node.kubernetes.io/instance-type: small"
        },
    ]

    @Test("finds the one problem of a broken set-up, and none in a working one", arguments: Self.broken + Self.working)
    func setUps(_ example: Case) async throws {
        var setUp = SetUp()
        example.edit(&setUp)
        let response = try await setUp.check()
        let checks = try #require(JSONTree(parsing: response.standardOutput)?["checks"]?.elements)
        let problems = checks.flatMap { check in
            (check["problems"]?.elements ?? []).map { "\(check["name"]?.string ?? "") \($0["code"]?.string ?? "")" }
        }
        #expect(problems == [example.problem].compactMap(\.self), "\(response.standardOutput)")
        #expect(response.standardOutput.contains(example.text), "\(response.standardOutput)")
        #expect(response.status == (example.problem == nil ? .success : .problemsFound))
    }

    @Test("the table has each problem above its remedy")
    func table() async throws {
        let response = try await SetUp().check(.table, namespace: "ml")
        let table = """
            CHECK       RESULT   DETAILS
            controller  problem  the namespace ml has no Deployment berth
                                 fix: install Berth, or name its namespace with --namespace

            1 problem.

            """
        #expect(response.standardOutput == table && response.status == .problemsFound)
    }
}
