import Testing

@testable import CommandIO

private typealias Plan = SmallPlan

@Suite("Manifests that remove a field, or that have no effect")
struct RemovedFieldTests {
    private static let nodes = [Plan.node("a", gpus: 4, labels: "pool: x"), Plan.node("b", gpus: 4)]
    private static let selector = "nodeSelector: {pool: x},"

    private static func deployment(
        _ spec: String = "", isExported: Bool = false, metadata: String = "", more: String = "", gpus: Int = 4
    ) -> String {
        let resources = gpus == 0 ? "" : "resources: \(Plan.resources(gpus: gpus))"
        return Plan.object(
            "apps/v1/Deployment", "w", isExported: isExported, metadata: metadata,
            "\(more) template: {spec: {\(spec) containers: [{name: c, image: v1, \(resources)}]}}")
    }

    private static func replica(_ spec: String = "") -> String {
        Plan.pod("w-h-0", on: "a", gpus: 4, owner: "ReplicaSet/w-h", labels: "pod-template-hash: h", spec: spec)
    }

    @Test(
        "a field that is removed from the pod spec starts a rollout",
        arguments: [
            (selector, ""), ("nodeSelector: {pool: x, kubernetes.io/hostname: a},", "nodeSelector: {},"),
            ("tolerations: [{key: gpu, operator: Exists}],", ""), ("hostNetwork: true,", ""),
            (
                """
                affinity: {nodeAffinity: {requiredDuringSchedulingIgnoredDuringExecution:
                  {nodeSelectorTerms: [{matchExpressions: [{key: pool, operator: Exists}]}]}}},
                """, ""
            ),
        ])
    func removed(before: String, after: String) {
        let plan = Plan(
            Self.nodes + [Self.replica(before), Self.deployment(before, isExported: true), Self.deployment(after)])
        #expect(plan.placed == ["w-0": "b"], "\(plan.table)")
    }

    @Test("removing a container's resources frees its GPUs")
    func resources() {
        let job = Plan.object(
            "batch/v1/Job", "j", "template: {spec: {restartPolicy: Never, \(Plan.containers(gpus: 4))}}")
        let plan = Plan(
            [Self.nodes[0], Self.replica(), Self.deployment(isExported: true), Self.deployment(gpus: 0), job])
        #expect(plan.placed["j-0"] == "a")
    }

    @Test("without the strategy Recreate, the default applies")
    func strategy() {
        let exported = Self.deployment(isExported: true, more: "strategy: {type: Recreate},")
        #expect(Plan([Self.nodes[0], Self.replica(), exported, Self.deployment(gpus: 3)]).fixes == ["ChangeRollout"])
    }

    @Test(
        "defaults, the fields of a patch, and fields that others have set are not removed",
        arguments: [
            ("dnsPolicy: ClusterFirst, securityContext: {}, affinity: {},", "", deployment()),
            (selector, "", Plan.object("apps/v1/Deployment", "w", "replicas: 1")),
            (selector, "labels: {kueue.x-k8s.io/queue-name: q}", deployment()),
            (
                selector,
                #"annotations: {kubectl.kubernetes.io/last-applied-configuration: '{"spec":{"template":{"spec":{}}}}'}"#,
                deployment()
            ),
        ])
    func kept(spec: String, metadata: String, manifest: String) {
        let exported = Self.deployment(spec, isExported: true, metadata: metadata)
        let plan = Plan(Self.nodes + [Self.replica(spec), exported, manifest])
        #expect(plan.placed.isEmpty && plan.pending.isEmpty, "\(plan.table)")
        #expect(!plan.warnings.contains("UnplannedChanges"))
    }

    @Test("without its partition, a StatefulSet updates all its pods")
    func partition() {
        func set(_ spec: String, isExported: Bool) -> String {
            Plan.object(
                "apps/v1/StatefulSet", "s", isExported: isExported,
                "\(spec) template: {spec: {\(Plan.containers(gpus: 4, image: "v2"))}}")
        }
        let canary = set("updateStrategy: {type: RollingUpdate, rollingUpdate: {partition: 1}},", isExported: true)
        let old = Plan.pod("s-0", on: "a", gpus: 4, owner: "StatefulSet/s")
        #expect(Plan([Self.nodes[0], old, canary, set("", isExported: false)]).placed == ["s-0": "a"])
    }

    @Test("any field that the last applied manifest had is removed")
    func lastApplied() {
        let record = #"{"spec":{"template":{"spec":{"serviceAccountName":"x"}}}}"#
        let exported = Self.deployment(
            "serviceAccountName: x,", isExported: true,
            metadata: "annotations: {kubectl.kubernetes.io/last-applied-configuration: '\(record)'}")
        #expect(
            Plan(Self.nodes + [Self.replica("serviceAccountName: x,"), exported, Self.deployment()]).placed.count == 1)
    }

    @Test("an annotation that is removed from the workload no longer applies")
    func annotation() {
        func set(_ metadata: String, isExported: Bool) -> String {
            Plan.object(
                "leaderworkerset.x-k8s.io/v1/LeaderWorkerSet", "l", isExported: isExported, metadata: metadata,
                "leaderWorkerTemplate: {size: 2, workerTemplate: {spec: {\(Plan.containers(gpus: 4))}}}")
        }
        let exported = set("annotations: {berth.dev/topology-required: kubernetes.io/hostname}", isExported: true)
        #expect(Plan(Self.nodes + [exported]).placed.isEmpty)
        #expect(Plan(Self.nodes + [exported, set("", isExported: false)]).placed.count == 2)
    }

    // MARK: Changes that are not planned

    private static func training(_ roles: [String], spec: String = "", isExported: Bool = false) -> String {
        let specs = roles.map { "\($0): {template: {spec: {\(spec) \(Plan.containers(gpus: 4))}}}" }
        return Plan.object(
            "kubeflow.org/v1/PyTorchJob", "t", isExported: isExported,
            "pytorchReplicaSpecs: {\(specs.joined(separator: ", "))}")
    }

    private static let master = Plan.pod(
        "t-master-0", on: "a", gpus: 4, owner: "PyTorchJob/t", labels: "training.kubeflow.org/job-name: t")

    private static func service(_ replicas: Int, isExported: Bool = false) -> String {
        Plan.object(
            "serving.kserve.io/v1beta1/InferenceService", "i", isExported: isExported,
            "predictor: {minReplicas: \(replicas), \(Plan.containers(gpus: 4))}")
    }

    private static let predictor = Plan.pod(
        "i-predictor-x", on: "a", gpus: 4, labels: "serving.kserve.io/inferenceservice: i")

    private static func simple(_ type: String, gpus: Int, isExported: Bool = false, spec: String = "") -> String {
        Plan.object(type, "s", isExported: isExported, "template: {spec: {\(spec) \(Plan.containers(gpus: gpus))}}")
    }

    @Test(
        "a change that Berth cannot plan is named",
        arguments: [
            [master, training(["Master", "Worker"], isExported: true), training(["Master"])],
            [master, training(["Master"], spec: selector, isExported: true), training(["Master"])],
            [predictor, service(1, isExported: true), service(2)], [predictor, service(2)],
            [replica(selector), deployment()],
            [
                Plan.pod("s-x", on: "a", gpus: 4, owner: "Job/s"),
                simple("batch/v1/Job", gpus: 4, isExported: true, spec: "restartPolicy: Never, \(selector)"),
                simple("batch/v1/Job", gpus: 4, spec: "restartPolicy: Never,"),
            ],
            [simple("apps/v1/DaemonSet", gpus: 1, isExported: true), simple("apps/v1/DaemonSet", gpus: 2)],
            [Plan.pod("p", on: "a", gpus: 1), Plan.object("v1/Pod", "p", Plan.containers(gpus: 2))],
            [
                Plan.pod("r-head", on: "a", gpus: 0, labels: "ray.io/cluster: r, ray.io/node-type: head"),
                Plan.pod("r-x", on: "a", gpus: 0, labels: "ray.io/cluster: r, ray.io/group: removed"),
                Plan.object(
                    "ray.io/v1/RayCluster", "r", "headGroupSpec: {template: {spec: {\(Plan.containers(gpus: 0))}}}"),
            ],
        ])
    func unplanned(objects: [String]) {
        let plan = Plan(Self.nodes + objects)
        #expect(plan.warnings.contains("UnplannedChanges"), "\(plan.table)")
        #expect(plan.status == .incompleteInput)
    }

    @Test(
        "an unchanged manifest is no change",
        arguments: [
            [predictor, service(1, isExported: true), service(1)], [predictor, service(1)],
            [replica("nodeSelector: {autoscaling.gke.io/provisioning-request: r},"), deployment()],
            [simple("apps/v1/DaemonSet", gpus: 1, isExported: true), simple("apps/v1/DaemonSet", gpus: 1)],
            [Plan.pod("p", on: "a", gpus: 1), Plan.object("v1/Pod", "p", Plan.containers(gpus: 1))],
        ])
    func unchanged(objects: [String]) {
        #expect(Plan(Self.nodes + objects).status == .success)
    }

    @Test("the manifest of a job that has finished is named")
    func finished() {
        let done =
            Self.training(["Master"], isExported: true).dropLast()
            + ", status: {conditions: [{type: Succeeded, status: 'True'}]}}"
        let plan = Plan(Self.nodes + [String(done), Self.training(["Master"])])
        #expect(plan.table.contains("it has finished"), "\(plan.table)")
        #expect(plan.status == .incompleteInput)
    }

    @Test("a higher minimum of an autoscaler adds replicas to a running Deployment")
    func autoscaler() {
        let autoscaler = Plan.object(
            "autoscaling/v2/HorizontalPodAutoscaler", "w", "minReplicas: 2, scaleTargetRef: {kind: Deployment, name: w}"
        )
        #expect(
            Plan(Self.nodes + [Self.replica(), Self.deployment(isExported: true), autoscaler]).placed == ["w-0": "b"])
    }

    @Test("a rollout replaces as many replicas as the autoscaler keeps")
    func autoscaledRollout() {
        let autoscaler = Plan.object(
            "autoscaling/v2/HorizontalPodAutoscaler", "w", isExported: true,
            "minReplicas: 4, scaleTargetRef: {kind: Deployment, name: w}")
        let plan = Plan(Self.nodes + [Self.replica(), autoscaler, Self.deployment(more: "replicas: 1,", gpus: 1)])
        #expect(plan.placed.count == 4 && plan.status == .success, "\(plan.table)")
    }
}
