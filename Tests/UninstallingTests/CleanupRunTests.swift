import CommandIO
import FakeKubernetesAPI
import KubernetesAPI
import KubernetesClient
import Testing

@testable import Uninstalling

@Suite("berth cleanup")
struct CleanupRunTests {
    private let transport = {
        var server = FakeAPIServer(now: { 0 })
        server.define(
            group: "karpenter.sh", version: "v1", plural: "nodeclaims", kind: "NodeClaim", isNamespaced: false)
        return FaultyTransport(InProcessTransport(server))
    }()
    private var client: KubernetesClient { KubernetesClient(transport: self.transport) }

    private static let gated = "schedulingGates: [{name: berth.dev/placement}],"
    private static let leases = ResourcePath(
        apiVersion: "coordination.k8s.io/v1", plural: "leases", namespace: "default")

    private static func tree(_ yaml: String) throws -> JSONTree { try #require(JSONTree(yaml: Array(yaml.utf8))) }

    private func create(_ yaml: String, in plural: String) async throws {
        let path = ResourcePath(apiVersion: "v1", plural: plural, namespace: plural == "nodes" ? nil : "default")
        try await self.client.create(Self.tree(yaml), in: path)
    }

    private func pod(_ name: String, spec: String = "", annotations: String = "", status: String = "") async throws {
        try await self.create(
            "{metadata: {name: \(name), annotations: {\(annotations)}}, spec: {\(spec) containers: [{name: c, image: i}]}}",
            in: "pods")
        try await self.client.patch(
            .pod("default", name).subresource("status"), .strategic, Self.tree("{status: {\(status)}}"))
    }

    private func taintedNode() async throws {
        try await self.create(
            """
            {metadata: {name: n1, annotations: {berth.dev/owns-disruption: 'true', karpenter.sh/do-not-disrupt: 'true', a: b}},
             spec: {providerID: 'aws:///z/i-1', taints: [{key: berth.dev/giving-back, value: emptying, effect: NoSchedule},
              {key: nvidia.com/gpu, effect: NoSchedule}, {key: berth.dev/interruption, effect: PreferNoSchedule}]}}
            """, in: "nodes")
    }

    private func deployment(_ name: String, replicas: Int) async throws {
        let pods =
            "selector: {matchLabels: {a: b}}, template: {metadata: {labels: {a: b}}, spec: {containers: [{name: c, image: i}]}}"
        try await self.client.create(
            Self.tree("{metadata: {name: \(name)}, spec: {replicas: \(replicas), \(pods)}}"),
            in: ResourcePath(apiVersion: "apps/v1", plural: "deployments", namespace: "default"))
    }

    private func read(_ path: ResourcePath, _ keys: String...) async throws -> JSONTree? {
        JSONTree(try await self.client.get(path).root)[path: keys]
    }

    private func run(
        isDryRun: Bool = false, namespace: String = "default", meanwhile: @escaping @Sendable () async -> Void = {}
    ) async throws -> CommandResponse {
        var run = CleanupRun(namespace: namespace, gate: "berth.dev/placement", isDryRun: isDryRun)
        run.waitForRenewal = meanwhile
        return try await run.respond(from: self.client)
    }

    @Test(
        "a Job is resumed only if Berth's mark names it and its suspension",
        arguments: [("own", 2, false), ("own", 0, true), ("copied", 2, true)])
    func suspendedJob(uid: String, generation: Int, staysSuspended: Bool) async throws {
        let jobs = ResourcePath(apiVersion: "batch/v1", plural: "jobs", namespace: "default")
        let path = ResourcePath(apiVersion: "batch/v1", plural: "jobs", namespace: "default", name: "j")
        let template = "template: {spec: {restartPolicy: Never, containers: [{name: c, image: i}]}}"
        let job = try await self.client.create(Self.tree("{metadata: {name: j}, spec: {\(template)}}"), in: jobs)
        let mark = "\(uid == "own" ? job.root["metadata"]?["uid"]?.string ?? "" : uid)/\(generation)"
        try await self.client.patch(
            path, .merge, Self.tree("{metadata: {annotations: {berth.dev/suspended: \(mark)}}, spec: {suspend: true}}"))
        #expect(try await self.run().standardOutput.contains("job default/j: removed"))
        #expect(try await self.read(path, "spec", "suspend") == .boolean(staysSuspended))
        #expect(try await self.read(path, "metadata", "annotations", "berth.dev/suspended") == nil)
    }

    @Test("a pod loses Berth's gate, nomination and condition, and keeps those of others")
    func pods() async throws {
        try await self.pod(
            "a", spec: "schedulingGates: [{name: queue}, {name: berth.dev/placement}],",
            status:
                "nominatedNodeName: n1, conditions: [{type: berth.dev/Placed, status: 'False'}, {type: X, status: 'True'}]"
        )
        try await self.pod("preempts", status: "nominatedNodeName: n1")
        let response = try await self.run()
        #expect(
            response == .init(standardOutput: "pod default/a: removed gate, nomination, condition\n", status: .success))
        #expect(try await self.read(.pod("default", "a"), "spec", "schedulingGates") == [["name": "queue"]])
        let status = try #require(try await self.read(.pod("default", "a"), "status"))
        #expect(status["nominatedNodeName"] == nil)
        let types = status["conditions"]?.elements.compactMap { $0["type"]?.string } ?? []
        #expect(types.contains("X") && !types.contains("berth.dev/Placed"))
        #expect(try await self.read(.pod("default", "preempts"), "status", "nominatedNodeName") == "n1")
        #expect(try await self.run().standardOutput == "No pod or node has a gate, nomination or taint of Berth.\n")
    }

    @Test("placeholders are deleted, but only in Berth's namespace")
    func placeholders() async throws {
        try await self.create(
            "{metadata: {name: p, labels: {berth.dev/placeholder: w}}, spec: {schedulerName: berth-placeholder, containers: [{name: c, image: i}]}}",
            in: "pods")
        _ = try await (self.run(isDryRun: true), self.run(namespace: "other"))
        #expect(try await self.run().standardOutput == "pod default/p: removed this placeholder\n")
        #expect(try await self.client.list(.pods).objects.isEmpty)
    }

    @Test("a node loses Berth's taints and protection, also if it changes meanwhile, and keeps those of others")
    func nodes() async throws {
        try await self.taintedNode()
        try await self.create("{metadata: {name: n2, annotations: {karpenter.sh/do-not-disrupt: 'true'}}}", in: "nodes")
        let keys = ["giving-back", "interruption"].map { "status-taint.cluster-autoscaler.kubernetes.io/berth-\($0)" }
        let taints = keys.map { "{key: \($0), effect: NoSchedule}" }.joined(separator: ", ")
        try await self.create("{metadata: {name: n3}, spec: {taints: [\(taints)]}}", in: "nodes")
        self.transport.add(.answer(409), to: "PATCH", "/nodes/n1")
        #expect(try await self.run().status == .success)
        #expect(try await self.read(.node("n1"), "spec", "taints")?.elements.map { $0["key"] } == ["nvidia.com/gpu"])
        #expect(try await self.read(.node("n3"), "spec", "taints")?.elements ?? [] == [])
        #expect(try await self.read(.node("n1"), "metadata", "annotations") == ["a": "b"])
        #expect(try await self.read(.node("n2"), "metadata", "annotations", "karpenter.sh/do-not-disrupt") == "true")
    }

    @Test("a node that runs a GPU pod loses its taints, but stays protected and is named")
    func busyNode() async throws {
        try await self.taintedNode()
        try await self.create(
            """
            {metadata: {name: a}, spec: {nodeName: n1,
             containers: [{name: c, image: i, resources: {limits: {nvidia.com/gpu: '1'}}}]}}
            """, in: "pods")
        #expect(try await self.run().standardOutput.hasSuffix("Run berth cleanup again later:\n  n1\n"))
        #expect(try await self.read(.node("n1"), "spec", "taints")?.elements.count == 1)
        #expect(try await self.read(.node("n1"), "metadata", "annotations", "karpenter.sh/do-not-disrupt") == "true")
    }

    enum Obstacle: CaseIterable {
        case gracePeriod, noNodePool, usersValue, refusedPod, unreadableClaims, pause, doubt, replica
    }

    @Test(
        "a busy node's protection moves to its pods if that is safe",
        arguments: [nil] + Obstacle.allCases.map(Optional.some))
    func podProtection(obstacle: Obstacle?) async throws {
        let mark = "karpenter.sh/do-not-disrupt"
        try await self.taintedNode()
        try await self.pod("launcher", spec: "nodeName: n1,", annotations: obstacle == .usersValue ? "\(mark): 1h" : "")
        for (name, owner, gpus) in [
            ("model", obstacle == .replica ? "ReplicaSet" : "Job", true), ("web", "ReplicaSet", false),
            ("agent", "DaemonSet", false),
        ] {
            try await self.create(
                """
                {metadata: {name: \(name), ownerReferences: [{apiVersion: apps/v1, kind: \(owner), name: o, uid: u}]}, spec: {nodeName: n1,
                 containers: [{name: c, image: i, resources: {limits: {\(gpus ? "nvidia.com/gpu" : "cpu"): '1'}}}]}}
                """, in: "pods")
        }
        var path = ResourcePath(apiVersion: "karpenter.sh/v1", plural: "nodeclaims")
        let labels = obstacle == .noNodePool ? "" : "karpenter.sh/nodepool: gpu"
        let spec = obstacle == .gracePeriod ? "terminationGracePeriod: 10m" : ""
        try await self.client.create(
            Self.tree(
                "{apiVersion: karpenter.sh/v1, kind: NodeClaim, metadata: {name: c, labels: {\(labels)}}, spec: {\(spec)}}"
            ), in: path)
        path.name = "c"
        try await self.client.patch(path.subresource("status"), .merge, ["status": ["nodeName": "n1"]])
        if obstacle == .refusedPod { self.transport.add(.answer(422), to: "PATCH", "/pods/model") }
        if obstacle == .unreadableClaims { self.transport.add(.answer(403), to: "GET", "/nodeclaims") }
        if obstacle == .doubt { self.transport.add(.answer(403), to: "GET", "/deployments/berth") }
        if obstacle == .pause { try await self.deployment("berth", replicas: 0) }

        let response = try await self.run()
        let output = response.standardOutput
        #expect(
            response.standardError.contains("warning: cannot tell") == [.unreadableClaims, .doubt].contains(obstacle))
        let kept = try await self.read(.node("n1"), "metadata", "annotations", mark)
        #expect((kept == "true") == (obstacle != nil))
        #expect(output.contains("stay protected") == (obstacle != nil))
        guard obstacle == nil else { return }
        #expect(output.hasPrefix("pod default/launcher: added \(mark)\npod default/model: added \(mark)\nnode n1: "))
        #expect(try await self.read(.pod("default", "model"), "metadata", "annotations", mark) == "true")
    }

    private func nodeClaim(_ name: String, annotations: String, node: String? = nil) async throws -> ResourcePath {
        var path = ResourcePath(apiVersion: "karpenter.sh/v1", plural: "nodeclaims")
        let metadata = "{name: \(name), labels: {karpenter.sh/nodepool: gpu}, annotations: {\(annotations)}}"
        try await self.client.create(
            Self.tree("{apiVersion: karpenter.sh/v1, kind: NodeClaim, metadata: \(metadata), spec: {}}"), in: path)
        path.name = name
        if let node {
            try await self.client.patch(path.subresource("status"), .merge, ["status": ["nodeName": .string(node)]])
        }
        return path
    }

    private static let marks = "berth.dev/owns-disruption: 'true', karpenter.sh/do-not-disrupt: 'true'"

    @Test("a machine that is still starting loses Berth's protection, and keeps a user's")
    func startingMachine() async throws {
        let ours = try await self.nodeClaim("ours", annotations: "\(Self.marks), a: b")
        let users = try await self.nodeClaim("users", annotations: "karpenter.sh/do-not-disrupt: 'true'")
        #expect(try await self.run().standardOutput == "nodeclaim ours: removed karpenter.sh/do-not-disrupt\n")
        #expect(try await self.read(ours, "metadata", "annotations") == ["a": "b"])
        #expect(try await self.read(users, "metadata", "annotations") == ["karpenter.sh/do-not-disrupt": "true"])
    }

    @Test(
        "a job loses its protection for a notice, unless that replaces the protection of a node on demand",
        arguments: [("spot", true, false), ("on-demand", true, true), ("on-demand", false, false)])
    func protectionForNotice(terms: String, hasClaim: Bool, stays: Bool) async throws {
        let labels = "berth.dev/pool: p, karpenter.sh/nodepool: gpu, karpenter.sh/capacity-type: \(terms)"
        try await self.create("{metadata: {name: n1, labels: {\(labels)}, annotations: {\(Self.marks)}}}", in: "nodes")
        if hasClaim { _ = try await self.nodeClaim("c", annotations: Self.marks, node: "n1") }
        try await self.create(
            """
            {metadata: {name: a, annotations: {\(Self.marks)}}, spec: {nodeName: n1,
             containers: [{name: c, image: i, resources: {limits: {nvidia.com/gpu: '1'}}}]}}
            """, in: "pods")
        for _ in 1...2 {
            #expect(try await self.run().status == .success)
            let mark = "karpenter.sh/do-not-disrupt"
            #expect(
                try await self.read(.pod("default", "a"), "metadata", "annotations", mark) == (stays ? "true" : nil))
            #expect(try await self.read(.node("n1"), "metadata", "annotations", mark) == (hasClaim ? nil : "true"))
        }
    }

    @Test("a dry run writes nothing, and names the changes, the pods that need Berth and the bought machines")
    func dryRun() async throws {
        try await self.taintedNode()
        try await self.pod("a", spec: Self.gated)
        try await self.pod("b", spec: "schedulerName: berth,")
        let pin = "{matchFields: [{key: metadata.name, operator: In, values: [n9]}]}"
        try await self.pod(
            "c",
            spec:
                "affinity: {nodeAffinity: {requiredDuringSchedulingIgnoredDuringExecution: {nodeSelectorTerms: [\(pin)]}}},",
            annotations: "berth.dev/pinned-node: n9")
        for (name, rest) in [
            ("l1", "phase: launched, machines: 'i-1=joined,i-2=expected'"), ("l2", "phase: launching"),
        ] {
            try await self.create(
                """
                {metadata: {name: \(name), labels: {berth.dev/launch-claim: 'true'}},
                 data: {pool: p, instanceType: t, zone: z, capacityType: spot, count: '2', since: '0', \(rest)}}
                """, in: "configmaps")
        }
        let before = self.transport.requests.count
        #expect(
            try await self.run(isDryRun: true).standardOutput == """
                node n1: would remove taint berth.dev/giving-back, taint berth.dev/interruption, protection from other autoscalers
                pod default/a: would remove gate

                These pods may not start without Berth:
                  default/b: has schedulerName berth; remove that from its template, and delete the pod
                  default/c: can only run on node n9; delete the pod if it stays pending

                Berth bought these machines. They cost money until you or another autoscaler delete them:
                  i-1: pool p, t in z, node n1
                  i-2: pool p, t in z, no node
                  launch l2: pool p, t in z, up to 2 machines that may have started

                """)
        #expect(self.transport.requests.dropFirst(before).allSatisfy { $0.hasPrefix("GET") })
    }

    @Test("Berth's admission policies are named, and those of others are not")
    func policies() {
        let lines = Remains.policies(["berth-pack-gpus", "other", "berth-kueue"])
        #expect(lines.last == "  kubectl delete mutatingadmissionpolicybinding berth-kueue berth-pack-gpus")
        #expect(Remains.policies(["other"]).isEmpty)
    }

    @Test("a caller that may not list admission policies still removes the gates")
    func forbiddenPolicies() async throws {
        try await self.pod("a", spec: Self.gated)
        self.transport.add(.answer(403), to: "GET", "/mutatingadmissionpolicybindings")
        let response = try await self.run()
        #expect(response == .init(standardOutput: "pod default/a: removed gate\n", status: .success))
        #expect(self.transport.pendingFaults == 0)
    }

    @Test("a refused change is an error that names the pod, and the other pods lose their gates")
    func refused() async throws {
        for name in ["a", "b"] { try await self.pod(name, spec: Self.gated) }
        self.transport.add(.answer(422), to: "PATCH", "/pods/a")
        let response = try await self.run()
        #expect(response.status == .unavailable)
        #expect(response.standardError.hasPrefix("error: pod default/a: "))
        #expect(response.standardOutput == "pod default/b: removed gate\n")
    }

    @Test("only a lease that is still renewed stops the command, in whatever namespace", arguments: [true, false])
    func lease(isRenewed: Bool) async throws {
        try await self.pod("a", spec: Self.gated)
        try await self.client.create(
            Self.tree("{metadata: {name: berth-controller}, spec: {holderIdentity: one}}"), in: Self.leases)
        let response = try await self.run(namespace: "mistyped") { [client] in
            var lease = Self.leases
            lease.name = "berth-controller"
            if isRenewed { _ = try? await client.patch(lease, .merge, ["spec": ["leaseDurationSeconds": 15]]) }
        }
        #expect(response.standardError.contains("in the namespace default"))
        #expect(response.status == (isRenewed ? .unavailable : .success))
        let gates = try await self.read(.pod("default", "a"), "spec", "schedulingGates")?.elements ?? []
        #expect(gates.isEmpty != isRenewed)
    }
}
