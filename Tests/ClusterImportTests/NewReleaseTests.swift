import KubernetesAPI
import SchedulingModel
import Testing

@testable import ClusterImport

@Suite("What newer releases of other projects write")
struct NewReleaseTests {
    private static let lws = "leaderworkerset.sigs.k8s.io"
    private static let template = "{spec: {containers: [{name: c, resources: {limits: {nvidia.com/gpu: 1}}}]}}"
    private static let rack = "topology.k8s.aws/network-node-layer-3"

    private static func set(_ spec: String = "", group: String = "size: 2", metadata: String = "") -> String {
        """
        {apiVersion: leaderworkerset.x-k8s.io/v1, kind: LeaderWorkerSet, metadata: {name: s, namespace: ml, \(metadata)},
          spec: {leaderWorkerTemplate: {workerTemplate: \(Self.template), \(group)}, \(spec)}}

        """
    }

    private static func member(_ name: String, group: String, worker: Int = 0, annotations: String = "") -> String {
        .pod(
            name,
            labels: "{\(lws)/name: s, \(lws)/group-index: '\(group)', \(lws)/worker-index: '\(worker)', "
                + "\(lws)/template-revision-hash: r}", annotations: "{\(lws)/size: '2', \(annotations)}",
            owner: ("StatefulSet", "s")
        ).replacing("batch/v1", with: "apps/v1") + "\n"
    }

    @Test("a hashed group is completed from its leader, and only missing groups are added")
    func hashedGroups() {
        let world = GangWorld(Self.set("replicas: 2, groupIdentity: Hash") + Self.member("s-x", group: "abcdef0123"))
        #expect(world.podNames == ["ml/s-1", "ml/s-1-1", "ml/s-abcdef01-1", "ml/s-x"])
        #expect(world.lines.last == "ml/s-abcdef0123: leaderWorkerSet min 2 of 2; pods s-x=0 s-abcdef01-1=1")
    }

    @Test("a group that has begun keeps its leader's size")
    func leadersSize() {
        let world = GangWorld(Self.set(group: "size: 4") + Self.member("s-0", group: "0"))
        #expect(world.lines == ["ml/s-0: leaderWorkerSet min 2 of 2; pods s-0=0 s-0-1=1"])
    }

    @Test("a placement policy gives each group an exclusive domain")
    func placementPolicy() {
        let world = GangWorld(Self.set("placementPolicy: {type: ExclusiveTopology, topology: \(Self.rack)}"))
        #expect(world.lines.map { $0.contains("rack required, exclusive rack") } == [true])
    }

    @Test("a stop ends a group that has no restart left", arguments: [(1, StopCost.Kind.serves), (2, .ends)])
    func restarts(used: Int, kind: StopCost.Kind) {
        let counts = "annotations: {\(Self.lws)/group-restart-counts: '{\"r/0\": \(used)}'}"
        let set = Self.set(group: "size: 2, maxGroupRestarts: 2", metadata: counts)
        #expect(ManifestImport.cluster(set + Self.member("s-0", group: "0")).snapshot.pods[0].stopCost.kind == kind)
    }

    @Test("all pods of a frozen group refuse disruption")
    func frozen() {
        let pods = Self.member("s-0", group: "0", annotations: "\(Self.lws)/freeze: 'true'")
        let cluster = ManifestImport.cluster(Self.set("replicas: 2") + pods)
        #expect(cluster.snapshot.pods.filter(\.refusesDisruption).map(\.key.name) == ["s-0", "s-0-1"])
    }

    private static func jobSet(_ spec: String, status: String = "") -> String {
        """
        {apiVersion: jobset.x-k8s.io/v1, kind: JobSet, metadata: {name: t, namespace: ml}, status: {\(status)},
          spec: {replicatedJobs: [{name: w, replicas: 2, template: {spec: {template: \(Self.template)}}}], \(spec)}}
        """
    }

    @Test(
        "spec.scheduling makes gangs with a topology",
        arguments: [
            (jobSet("scheduling: {RULE}"), ["ml/t"]),
            (
                jobSet("scheduling: {replicatedJobs: [{targetReplicatedJobs: [w], job: {RULE}}]}"),
                ["ml/t-w-0", "ml/t-w-1"]
            ),
            (
                "{apiVersion: apps/v1, kind: Deployment, metadata: {name: d, namespace: ml}, spec: {replicas: 2, "
                    + "template: \(template), scheduling: {schedulingPolicy: {gang: {}}, RULE}}}", ["ml/d"]
            ),
        ])
    func scheduling(manifest: String, gangs: [String]) {
        let world = GangWorld(
            manifest.replacing("RULE", with: "schedulingConstraints: {topology: [{key: \(Self.rack)}]}"))
        #expect(world.groups.map(\.key.description) == gangs)
        #expect(world.lines.allSatisfy { $0.contains("rack required") })
        #expect(!world.findings.contains { $0.severity == .error })
    }

    @Test("planned pods get the topology that their Job's template states")
    func inheritedTopology() {
        let metadata = "metadata: {annotations: {berth.dev/topology-required: rack}}"
        let world = GangWorld(Self.jobSet("").replacing("replicas: 2, template: {", with: "template: {\(metadata), "))
        #expect(world.lines.map { $0.contains("rack required") } == [true])
    }

    @Test("a JobSet with the condition Complete has no pods")
    func complete() {
        #expect(GangWorld(Self.jobSet("", status: "conditions: [{type: Complete, status: 'True'}]")).pods.isEmpty)
    }

    @Test("a limit on swap is no request")
    func swap() {
        let requests = ManifestImport.state(ManifestImport.pod(limits: "cpu: 1, swap: 1Gi"))?.requests
        #expect(requests?.entries.map(\.name) == [.cpu])
    }

    @Test("an unknown field is named once for each kind and field")
    func unknownFields() {
        let sets = ["a", "b"].map { Self.set("tides: 1", group: "moon: 1").replacing("name: s,", with: "name: \($0),") }
        let pool = "{apiVersion: karpenter.sh/v1, kind: NodePool, metadata: {name: p}, spec: {disruption: {sun: 1}}}"
        let doubts = InputDoubt.unknownFields(
            in: ManifestReader.read((sets + [pool]).joined(separator: "\n---\n"), file: "test").objects)
        #expect(
            doubts.map { "\($0.message.split(separator: " ")[6]) \($0.objects.count)" } == [
                "spec.disruption.sun 1", "spec.leaderWorkerTemplate.moon 2", "spec.tides 2",
            ])
        #expect(doubts.allSatisfy { !$0.isLoss })
    }

    @Test(
        "a key without effect is named with the right key or place",
        arguments: [
            ("annotations: {berth.dev/gpu-memory-mib: '9000'}", "", "it in the annotations of the pod template"),
            ("annotations: {berth.dev/drain: 'true'}", "", "it in the annotations of a node"),
            ("", "annotations: {berth.dev/min-members: '2'}", "berth.dev/min-member"),
            ("", "annotations: {Berth.dev/GPU_sharing: allowed}", "berth.dev/gpu-sharing"),
            ("", "labels: {berth.dev/gpu-sharing: allowed}", "it in the annotations"),
            ("", "annotations: {berth.dev/gang: g}", "a key in docs/reference/names.md"),
            ("", "annotations: {berth.dev/min-member: '3'}", "berth.dev/pod-group too"),
            ("", "labels: {berth.dev/placement: ''}", "it in the pod's spec.schedulingGates"),
            ("labels: {berth.dev/pod-group: g}", "labels: {berth.dev/pod-group: g, build: '1'}", ""),
        ])
    func keys(onDeployment: String, onTemplate: String, expected: String) {
        let cluster = ManifestImport.cluster(
            """
            {apiVersion: apps/v1, kind: Deployment, metadata: {name: d, \(onDeployment)}, spec: {replicas: 3,
              template: {metadata: {\(onTemplate)}, spec: {containers: [{name: c}]}}}}
            """)
        #expect(Set(cluster.findings.filter { $0.found.contains("no effect") }.map(\.expected)).joined() == expected)
    }

    @Test("a pod of a running cluster is told once what Berth does not understand in its workload")
    func notices() {
        let importer = IncrementalImporter()
        let set = Self.set("tides: 1", metadata: "annotations: {berth.dev/spare-nodes: '1'}")
        let objects = ManifestReader.read(set + Self.member("s-0", group: "0"), file: "test").objects
        for seconds: Int64 in [0, 1] {
            importer.advance(toSeconds: seconds, quotas: [], removed: [])
            _ = importer.take(objects)
        }
        #expect(
            importer.takeNotices().map { "\($0.pod) \($0.reason)" } == ["ml/s-0 UnknownField", "ml/s-0 IneffectiveKey"])
    }

    @Test(
        "a claim with a feature that Berth does not model is left undecided",
        arguments: [
            ("{int: 0}", "", false), ("{ints: [0, 1]}", "", true),
            ("{int: 0}", "allocationMode: Some", true),
            ("{int: 0}", "derivedAttributes: [{name: a, expression: b}]", true),
        ])
    func claims(value: String, request: String, isUndecided: Bool) {
        let cluster = ManifestImport.cluster(
            ManifestImport.node(), ManifestImport.pod(spec: "resourceClaims: [{name: c, resourceClaimName: c}]"),
            "{apiVersion: resource.k8s.io/v1, kind: DeviceClass, metadata: {name: g}, spec: {}}",
            """
            {apiVersion: resource.k8s.io/v1, kind: ResourceSlice, metadata: {name: s}, spec: {driver: d, nodeName: n1,
              pool: {name: n1, resourceSliceCount: 1}, devices: [{name: a, attributes: {numa: \(value)}}]}}
            """,
            """
            {apiVersion: resource.k8s.io/v1, kind: ResourceClaim, metadata: {name: c}, spec: {devices: {
              requests: [{name: r, exactly: {deviceClassName: g, \(request)}}], constraints: [{matchAttribute: d/numa}]}}}
            """)
        #expect((cluster.snapshot.pods[0].constraints.deviceClaims[0].problem != nil) == isUndecided)
    }

    @Test("a budget that names only other reasons limits nothing")
    func repairBudget() throws {
        var pool = FoundPool(PoolSettings(name: "p", instanceTypes: [], zones: []), source: "")
        let rules = try JSONDocument.parse(#"{"budgets": [{"nodes": "0", "reasons": ["Unhealthy"]}]}"#)
        NodePoolDisruption.apply(rules.root, to: &pool)
        #expect(pool.settings.disruptionBudgets.isEmpty)
    }

    @Test("a NodePool may require or exclude NVIDIA's GPUs", arguments: [("Exists", ["true"]), ("DoesNotExist", [])])
    func gpuPresent(operation: String, labels: [String]) {
        let pool = """
            {apiVersion: karpenter.sh/v1, kind: NodePool, metadata: {name: p}, spec: {template: {spec: {
              nodeClassRef: {group: karpenter.k8s.aws, kind: EC2NodeClass, name: c}, requirements: [
              {key: nvidia.com/gpu.present, operator: \(operation)},
              {key: karpenter.k8s.aws/instance-family, operator: In, values: [g6]}]}}}}
            """
        let pools = FoundPool.all(in: ManifestReader.read(pool, file: "test").objects)
        #expect(pools.map { $0.settings.labels["nvidia.com/gpu.present"] } == labels)
    }

    @Test("a Cluster API group has the taints of its template")
    func machineTaints() {
        let capacity = ["cpu: '8'", "memory: 64Gi", "gpu-count: '1'"].map {
            "capacity.cluster-autoscaler.kubernetes.io/\($0)"
        }
        let group = """
            {apiVersion: cluster.x-k8s.io/v1beta2, kind: MachineDeployment, metadata: {name: g, namespace: ml,
              annotations: {\(capacity.joined(separator: ", "))}},
              spec: {template: {spec: {taints: [{key: team, value: a, effect: NoSchedule}]}}}}
            """
        let pools = FoundPool.all(in: ManifestReader.read(group, file: "test").objects)
        #expect(pools.map(\.settings.taints) == [[Taint(key: "team", value: "a", effect: .noSchedule)]])
    }

    @Test("a node group with only MIG slices is named")
    func slicedGroup() {
        let node = """
            {apiVersion: v1, kind: Node, metadata: {name: n, labels: {eks.amazonaws.com/nodegroup: g}},
              status: {capacity: {cpu: '8', nvidia.com/mig-1g.10gb: '7'}}}
            """
        let omissions = FoundPool.omissions(in: ManifestReader.read(node, file: "test").objects, BerthConfiguration())
        #expect(omissions.map { $0.hasPrefix("EKS node group g: its nodes offer only MIG slices") } == [true])
    }

    @Test("an autoscaler's minimum in quotes is reported")
    func quotedMinimum() {
        let cluster = ManifestImport.cluster(
            "{apiVersion: apps/v1, kind: Deployment, metadata: {name: d}, spec: {template: \(Self.template)}}",
            "{apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: d}, "
                + "spec: {minReplicas: '3', scaleTargetRef: {kind: Deployment, name: d}}}")
        #expect(cluster.findings.contains { $0.field == "spec.minReplicas" })
    }
}
