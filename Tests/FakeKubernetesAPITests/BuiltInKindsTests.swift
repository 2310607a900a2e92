import FakeKubernetesAPI
import HTTPTransport
import KubernetesAPI
import Testing

@Suite("The fake API server: built-in kinds")
struct BuiltInKindsTests {
    var server = FakeAPIServer(now: { 1_764_000_000 })

    mutating func ask(
        _ method: String, _ target: String, _ body: JSONTree? = nil, type: String = "application/json"
    ) -> (status: Int, body: JSONTree) {
        let request = HTTPRequest(
            method: method, target: target, headers: ["Content-Type": type], body: body?.bytes ?? [])
        guard case .answer(let status, let body) = self.server.handle(request) else { return (0, .null) }
        return (status, body)
    }

    private static let template: JSONTree = [
        "metadata": ["labels": ["app": "web"]], "spec": ["containers": [["name": "main", "image": "i:1"]]],
    ]

    @Test("a job finds its pods by its uid, and keeps its template unless it is suspended")
    mutating func jobs() {
        let jobs = "/apis/batch/v1/namespaces/default/jobs"
        var template = Self.template
        template[path: ["spec", "restartPolicy"]] = "Never"
        let created = self.ask("POST", jobs, ["metadata": ["name": "j"], "spec": ["template": template]])
        #expect(created.status == 201)
        let uid = created.body["metadata"]?["uid"]
        let label = "batch.kubernetes.io/controller-uid"
        #expect(created.body[path: ["spec", "selector", "matchLabels", label]] == uid)
        #expect(created.body[path: ["spec", "template", "metadata", "labels", label]] == uid)
        #expect(created.body[path: ["spec", "completions"]] == 1)
        #expect(created.body[path: ["spec", "backoffLimit"]] == 6)
        let merge: String = "application/merge-patch+json"
        let pin: JSONTree = ["spec": ["template": ["spec": ["nodeSelector": ["rack": "r1"]]]]]
        #expect(self.ask("PATCH", "\(jobs)/j", pin, type: merge).status == 422)
        #expect(self.ask("PATCH", "\(jobs)/j", ["spec": ["suspend": .boolean(true)]], type: merge).status == 200)
        #expect(self.ask("PATCH", "\(jobs)/j", pin, type: merge).status == 200)
        #expect(self.ask("DELETE", "\(jobs)/j").body["metadata"]?["finalizers"] == ["orphan"])
    }

    @Test("a job of another API group is not treated as a Job")
    mutating func foreignJobs() {
        self.server.define(group: "batch.volcano.sh", version: "v1alpha1", plural: "jobs", kind: "Job")
        let jobs = "/apis/batch.volcano.sh/v1alpha1/namespaces/default/jobs"
        let sent: JSONTree = [
            "apiVersion": "batch.volcano.sh/v1alpha1", "kind": "Job", "metadata": ["name": "j"],
            "spec": ["minAvailable": 2, "tasks": [["name": "worker"]]],
        ]
        let created = self.ask("POST", jobs, sent)
        #expect(created.status == 201)
        #expect(created.body["spec"] == sent["spec"])
        #expect(self.ask("DELETE", "\(jobs)/j").body["status"] == "Success")
    }

    @Test("a kind without a type is stored as it is sent, but its metadata is validated")
    mutating func untyped() {
        let services: String = "/api/v1/namespaces/default/services"
        let spec: JSONTree = ["ports": [["port": 80]], "unknown": "kept"]
        #expect(self.ask("POST", services, ["metadata": ["name": "Web"], "spec": spec]).status == 422)
        #expect(self.ask("POST", services, ["metadata": ["name": "web"], "spec": spec]).body["spec"] == spec)
        #expect(self.ask("PATCH", "\(services)/web", [:], type: "application/strategic-merge-patch+json").status == 501)
    }

    @Test("a key is in data or binaryData")
    mutating func dataKeys() {
        let both: JSONTree = ["metadata": ["name": "c"], "data": ["k": "x"], "binaryData": ["k": "eA=="]]
        let map = self.ask("POST", "/api/v1/namespaces/default/configmaps", both)
        #expect(map.body[path: ["details", "causes"]]?.elements.map { $0["field"] } == ["data[k]"])
    }

    @Test(
        "new objects get the defaults of their kind",
        arguments: [
            (
                "/apis/apps/v1/namespaces/default/deployments",
                ["selector": ["matchLabels": ["app": "web"]], "template": Self.template],
                ["spec", "replicas"], 1
            ),
            (
                "/apis/resource.k8s.io/v1/namespaces/default/resourceclaims",
                ["devices": ["requests": [["name": "gpu", "exactly": ["deviceClassName": "gpu.example.com"]]]]],
                ["spec", "devices", "requests"],
                [
                    [
                        "name": "gpu",
                        "exactly": [
                            "deviceClassName": "gpu.example.com", "allocationMode": "ExactCount", "count": 1,
                        ],
                    ]
                ]
            ),
        ] as [(String, JSONTree, [String], JSONTree)])
    mutating func defaults(target: String, spec: JSONTree, path: [String], value: JSONTree) {
        let created = self.ask("POST", target, ["metadata": ["name": "x"], "spec": spec])
        #expect(created.status == 201, "\(created.body.text)")
        #expect(created.body[path: path] == value)
        #expect(self.ask("GET", "\(target)/x").body == created.body)
        #expect(self.ask("DELETE", "\(target)/x").status == 200)
    }

    @Test(
        "a pod runs as a service account of its namespace, with that account's token in its containers unless disabled")
    mutating func accounts() {
        let pods = "/api/v1/namespaces/default/pods"
        let containers: JSONTree = [["name": "main", "image": "i"]]
        let plain = self.ask("POST", pods, ["metadata": ["name": "a"], "spec": ["containers": containers]])
        let mount = plain.body[path: ["spec", "containers"]]?.elements.first?["volumeMounts"]?.elements.first
        #expect(mount?["mountPath"] == "/var/run/secrets/kubernetes.io/serviceaccount")
        #expect(plain.body[path: ["spec", "volumes"]]?.elements.first?["name"] == mount?["name"])
        let bare = self.ask(
            "POST", pods,
            [
                "metadata": ["name": "b"],
                "spec": ["containers": containers, "automountServiceAccountToken": .boolean(false)],
            ])
        #expect(bare.body[path: ["spec", "volumes"]] == nil)
        let nobody = self.ask(
            "POST", pods,
            ["metadata": ["name": "c"], "spec": ["containers": containers, "serviceAccountName": "robot"]])
        #expect(nobody.status == 403)
    }

    @Test(
        "the address and the list of addresses agree, and the address counts if they differ",
        arguments: [
            (["podIP": "10.0.0.5"], "10.0.0.5"), (["podIPs": [["ip": "10.0.0.6"]]], "10.0.0.6"),
            (["podIP": "10.0.0.5", "podIPs": [["ip": "10.0.0.6"], ["ip": "fd00::6"]]], "10.0.0.5"),
            (["podIP": "nonsense"], nil),
        ] as [(JSONTree, String?)])
    mutating func podAddresses(status: JSONTree, address: String?) {
        let pods = "/api/v1/namespaces/default/pods"
        let spec: JSONTree = ["containers": [["name": "main", "image": "i"]]]
        #expect(self.ask("POST", pods, ["metadata": ["name": "p"], "spec": spec]).status == 201)
        let patched = self.ask("PATCH", "\(pods)/p/status", ["status": status], type: "application/merge-patch+json")
        guard let address else {
            #expect(patched.body[path: ["details", "causes"]]?.elements.map { $0["field"] } == ["status.podIPs[0]"])
            return
        }
        #expect(patched.body[path: ["status", "podIP"]]?.string == address)
        #expect(patched.body[path: ["status", "podIPs"]] == [["ip": .string(address)]])
        let owned = patched.body["metadata"]?["managedFields"]?.elements.last?[path: ["fieldsV1", "f:status"]]
        #expect(owned?["f:podIP"] != nil && owned?["f:podIPs"] != nil)
    }

    @Test("a node's range of pod addresses is set once")
    mutating func podRanges() {
        let node: JSONTree = ["metadata": ["name": "n"], "spec": ["podCIDR": "10.1.0.0/24"]]
        #expect(self.ask("POST", "/api/v1/nodes", node).body[path: ["spec", "podCIDRs"]] == ["10.1.0.0/24"])
        let other: JSONTree = ["spec": ["podCIDR": "10.2.0.0/24"]]
        let refused = self.ask("PATCH", "/api/v1/nodes/n", other, type: "application/merge-patch+json")
        let causes = refused.body[path: ["details", "causes"]]?.elements
        #expect(causes?.map { $0["field"] } == ["spec.podCIDRs"])
        #expect(causes?.first?["reason"] == "FieldValueForbidden")
    }

    @Test("PodGroups are only served if enabled, and pods are only members of them then")
    mutating func podGroups() {
        let groups = "/apis/scheduling.k8s.io/v1alpha2/namespaces/default/podgroups"
        #expect(self.ask("GET", groups).status == 404)
        let pod: JSONTree = [
            "metadata": ["name": "m"],
            "spec": ["containers": [["name": "main", "image": "i"]], "schedulingGroup": ["podGroupName": "g"]],
        ]
        let dropped = self.ask("POST", "/api/v1/namespaces/default/pods?dryRun=All", pod)
        #expect(dropped.body[path: ["spec", "schedulingGroup"]] == nil)
        self.server.servePodGroups()
        #expect(self.ask("GET", groups).status == 200)
        let member = self.ask("POST", "/api/v1/namespaces/default/pods", pod)
        #expect(member.body[path: ["spec", "schedulingGroup", "podGroupName"]] == "g")
        let gang: JSONTree = ["gang": ["minCount": -1]]
        let refused = self.ask("POST", groups, ["metadata": ["name": "g"], "spec": ["schedulingPolicy": gang]])
        #expect(refused.status == 422)
        let plain: JSONTree = ["metadata": ["name": "g"], "spec": ["schedulingPolicy": ["basic": [:]]]]
        #expect(self.ask("POST", groups, plain).status == 201)
        let status: JSONTree = ["status": ["conditions": [["type": "PodGroupScheduled", "status": "Maybe"]]]]
        let patched = self.ask("PATCH", "\(groups)/g/status", status, type: "application/merge-patch+json")
        #expect(patched.status == 422)
    }
}
