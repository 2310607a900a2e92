import Testing

@testable import CommandIO

private typealias Plan = SmallPlan

@Suite("No work is dropped or placed where it would not run")
struct DroppedWorkTests {
    /// Each `@` is a place for resources. A template is written `{spec: {containers: [{name: c, resources: @}]}}`.
    private static let template = "{spec: {containers: [{name: c, resources: @}]}}"
    private static let containers = "containers: [{name: c, resources: @}]"
    private static let job = "template: {spec: {initContainers: [{name: i, resources: @}], \(Self.containers)}}"
    private static let ray =
        "headGroupSpec: {template: \(Self.template)}, workerGroupSpecs: [{groupName: w, replicas: 1, template: \(Self.template)}]"
    private static let roles = "{Master: {template: \(Self.template)}, Worker: {template: \(Self.template)}}"
    private static let group =
        "leaderWorkerTemplate: {size: 2, leaderTemplate: \(Self.template), workerTemplate: \(Self.template)}"

    private static func kind(_ type: String, _ spec: String) -> String { Plan.object(type, "w", spec) }

    private static let manifests: [[String]] = [
        [kind("v1/Pod", "initContainers: [{name: i, restartPolicy: Always, resources: @}], \(containers)")],
        [kind("v1/ReplicationController", job)], [kind("apps/v1/ReplicaSet", job)], [kind("apps/v1/Deployment", job)],
        [kind("apps/v1/StatefulSet", job)], [kind("apps/v1/DaemonSet", job)], [kind("batch/v1/Job", job)],
        [kind("batch/v1/CronJob", "schedule: daily, jobTemplate: {spec: {\(job)}}")],
        [kind("jobset.x-k8s.io/v1alpha2/JobSet", "replicatedJobs: [{name: r, template: {spec: {\(job)}}}]")],
        [kind("leaderworkerset.x-k8s.io/v1/LeaderWorkerSet", group)],
        [kind("disaggregatedset.x-k8s.io/v1/DisaggregatedSet", "roles: [{name: prefill, spec: {\(group)}}]")],
        [kind("kubeflow.org/v1/PyTorchJob", "pytorchReplicaSpecs: \(roles)")],
        [
            kind(
                "kubeflow.org/v1/TFJob",
                "tfReplicaSpecs: {Evaluator: {template: \(template)}, PS: {template: \(template)}}")
        ],
        [kind("kubeflow.org/v1/XGBoostJob", "xgbReplicaSpecs: \(roles)")],
        [kind("kubeflow.org/v1/PaddleJob", "paddleReplicaSpecs: \(roles)")],
        [kind("kubeflow.org/v1/JAXJob", "jaxReplicaSpecs: {Worker: {template: \(template)}}")],
        [
            kind(
                "kubeflow.org/v2beta1/MPIJob",
                "launcherCreationPolicy: WaitForWorkersReady, mpiReplicaSpecs: \(roles.replacing("Master", with: "Launcher"))"
            )
        ],
        [kind("kubeflow.org/v1/Notebook", "template: \(template)")],
        [kind("ray.io/v1/RayCluster", "\(ray), enableInTreeAutoscaling: true, autoscalerOptions: {resources: @}")],
        [kind("ray.io/v1/RayJob", "rayClusterSpec: {\(ray)}, submitterPodTemplate: \(template)")],
        [kind("ray.io/v1/RayJob", "clusterSelector: {ray.io/cluster: r}, submitterPodTemplate: \(template)")],
        [kind("serving.knative.dev/v1/Configuration", "template: \(template)")],
        [kind("ray.io/v1/RayService", "rayClusterConfig: {\(ray)}")],
        [kind("batch.volcano.sh/v1alpha1/Job", "tasks: [{name: t, replicas: 1, template: \(template)}]")],
        [
            kind("flow.volcano.sh/v1alpha1/JobFlow", "flows: [{name: step}]"),
            Plan.object("flow.volcano.sh/v1alpha1/JobTemplate", "step", "tasks: [{name: t, template: \(template)}]"),
        ],
        [
            kind(
                "trainer.kubeflow.org/v1alpha1/TrainJob",
                """
                runtimeRef: {name: r}, trainer: {resourcesPerNode: @}, runtimePatches: [{trainingRuntimeSpec: {template: {spec:
                  {replicatedJobs: [{name: node, template: {spec: {template: \(template)}}}]}}}}]
                """),
            Plan.object(
                "trainer.kubeflow.org/v1alpha1/ClusterTrainingRuntime", "r",
                """
                template: {spec: {replicatedJobs: [{name: fetch, template: {spec: {template: \(template)}}}, {name: node, template:
                  {metadata: {labels: {trainer.kubeflow.org/trainjob-ancestor-step: trainer}},
                    spec: {template: {spec: {containers: [{name: node, resources: @}]}}}}}]}}
                """),
        ],
        [
            kind(
                "serving.kserve.io/v1beta1/InferenceService",
                """
                predictor: {model: {modelFormat: {name: f}, resources: @}, \(containers)}, transformer: {\(containers)},
                explainer: {\(containers)}
                """),
            Plan.object(
                "serving.kserve.io/v1alpha1/ClusterServingRuntime", "r",
                "supportedModelFormats: [{name: f, autoSelect: true}], containers: [{name: kserve-container, resources: @}]"
            ),
        ],
        [kind("serving.kserve.io/v1beta1/InferenceService", "predictor: {triton: {resources: @}}")],
        [
            kind(
                "serving.kserve.io/v1alpha2/LLMInferenceService",
                """
                baseRefs: [{name: base}], template: {\(containers)}, worker: {\(containers)}, parallelism: {pipeline: 2},
                prefill: {template: {\(containers)}}, router: {scheduler: {template: {\(containers)}}}
                """),
            Plan.object(
                "serving.kserve.io/v1alpha2/LLMInferenceServiceConfig", "base",
                "template: {containers: [{name: main, resources: @}]}"),
        ],
        [kind("serving.knative.dev/v1/Service", "template: \(template)")],
        [
            kind(
                "grove.io/v1alpha1/PodCliqueSet",
                """
                replicas: 1, template: {podCliqueScalingGroups: [{name: g, cliqueNames: [b]}],
                  cliques: [{name: a, spec: {podSpec: {\(containers)}}}, {name: b, spec: {podSpec: {\(containers)}}}]}
                """)
        ],
        [
            kind(
                "nvidia.com/v1alpha1/DynamoGraphDeployment",
                "services: {a: {resources: @, extraPodSpec: {mainContainer: {resources: @}}}}")
        ],
        [kind("nvidia.com/v1beta1/DynamoGraphDeployment", "components: [{name: a, podTemplate: \(template)}]")],
        [kind("apps.nvidia.com/v1alpha1/NIMService", "resources: @")],
        [kind("argoproj.io/v1alpha1/Workflow", "templates: [{container: {resources: @}}, {script: {resources: @}}]")],
        [
            kind("argoproj.io/v1alpha1/Workflow", "workflowTemplateRef: {name: steps}"),
            Plan.object("argoproj.io/v1alpha1/WorkflowTemplate", "steps", "templates: [{container: {resources: @}}]"),
        ],
    ]

    @Test("a request for more GPUs than the cluster has is pending or named, wherever it is", arguments: Self.manifests)
    func everyPlace(objects: [String]) {
        let parts = objects.joined(separator: "\n---\n").split(separator: "@", omittingEmptySubsequences: false)
        #expect(parts.count > 1)
        for place in 1..<parts.count {
            let text = parts.indices.map { ($0 == 0 ? "" : $0 == place ? Plan.resources(gpus: 9) : "{}") + parts[$0] }
            let plan = Plan([Plan.node("a"), text.joined()])
            let isNamed = plan.warnings.contains { $0.hasPrefix("Unplanned") } && plan.status == .incompleteInput
            #expect(isNamed || plan.table.contains("requested 9"), "place \(place): \(plan.table)\(plan.standardError)")
        }
    }

    @Test(
        "other ways to ask for GPUs are named, although a pod of another owner has a similar name",
        arguments: [
            kind("apps.nvidia.com/v1alpha1/NIMService", "replicas: 2"),
            kind("example.com/v1/Model", "draResources: [{resourceClaimTemplateName: t}]"),
            kind("example.com/v1/Model", "gpuCount: 2"), kind("example.com/v1/Model", "values: {requestGPU: 0.5}"),
            kind("example.com/v1/Model", "resources: {claims: [{name: gpu}]}"),
            kind("helm.cattle.io/v1/HelmChart", "valuesContent: 'limits: {nvidia.com/gpu: 1}'"),
            kind("kubevirt.io/v1/VirtualMachine", "hostDevices: [{deviceName: nvidia.com/GA100}]"),
            kind("ome.io/v1beta1/InferenceService", "model: {name: llama}"),
            kind(
                "sparkoperator.k8s.io/v1beta2/SparkApplication", "executor: {gpu: {name: nvidia.com/gpu, quantity: 1}}"),
            kind("serving.kserve.io/v1beta1/InferenceService", "predictor: {model: {runtime: missing}}"),
            kind("serving.kserve.io/v1alpha2/LLMInferenceService", "baseRefs: [{name: missing}]"),
            kind(
                "kubeflow.org/v1/PyTorchJob",
                "pytorchReplicaSpecs: \(roles.replacing("@", with: "{limits: {nvidia.com/gpu: null}}"))"),
        ])
    func named(manifest: String) {
        let other = Plan.pod("w-ui-1", on: "a", gpus: 0, owner: "ReplicaSet/w-ui", labels: "app: w-ui")
        #expect(Plan([Plan.node("a"), other, manifest]).status == .incompleteInput)
    }

    @Test("the manifest of a pod without GPUs does not stand for the pods of an unknown kind")
    func similarManifest() {
        let notebook = Self.kind("kubeflow.org/v1/Notebook", "template: {spec: {\(Plan.containers(gpus: 1))}}")
        let client = Plan.object("v1/Pod", "w-client", Plan.containers(gpus: 0))
        #expect(Plan([Plan.node("a"), notebook, client]).status == .incompleteInput)
    }

    @Test("GPUs of a role without replicas are named")
    func noReplicas() {
        let spec = """
            headGroupSpec: {template: {spec: {containers: [{name: c}]}}},
            workerGroupSpecs: [{groupName: w, replicas: 0, template: {spec: {\(Plan.containers(gpus: 9))}}}]
            """
        let plan = Plan([Plan.node("a"), Self.kind("ray.io/v1/RayCluster", spec)])
        #expect(plan.standardError.contains("a GPU request that none of its pods has"))
    }

    @Test("the submitter of a RayJob is pending if it fits nowhere")
    func submitter() {
        let spec = """
            rayClusterSpec: {\(Self.ray.replacing("@", with: "{}"))},
            submitterPodTemplate: {spec: {nodeSelector: {pool: none}, containers: [{name: c}]}}
            """
        #expect(Plan([Plan.node("a"), Self.kind("ray.io/v1/RayJob", spec)]).pending == ["w-submitter"])
    }

    @Test("no fix suggests that workers start without their master")
    func oneByOne() {
        let roles = Self.roles.replacing("@", with: Plan.resources(gpus: 8))
        let plan = Plan([Plan.node("a"), Self.kind("kubeflow.org/v1/PyTorchJob", "pytorchReplicaSpecs: \(roles)")])
        #expect(plan.fixes == ["AddNodes", "AddNodes"] && !plan.table.contains("min-member"), "\(plan.table)")
    }

    // MARK: Pods that would not run

    private static func user(of claim: String, replicas: Int) -> [String] {
        [
            Plan.object(
                "v1/PersistentVolumeClaim", claim,
                "storageClassName: local, accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}"),
            Plan.object(
                "apps/v1/Deployment", claim,
                """
                replicas: \(replicas),
                template: {spec: {volumes: [{name: v, persistentVolumeClaim: {claimName: \(claim)}}], containers: [{name: c}]}}
                """),
        ]
    }

    @Test("one free local volume serves all pods of one claim, and no second claim", arguments: [1, 2])
    func localVolume(otherReplicas: Int) {
        let volume = Plan.object(
            "v1/PersistentVolume", "disk",
            """
            storageClassName: local, capacity: {storage: 9Gi}, accessModes: [ReadWriteOnce], nodeAffinity: {required:
              {nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [a]}]}]}}
            """)
        let plan = Plan(
            [Plan.node("a"), Plan.node("b"), volume] + Self.user(of: "one", replicas: 3)
                + Self.user(of: "two", replicas: otherReplicas))
        #expect(plan.placed == ["one-0": "a", "one-1": "a", "one-2": "a"], "\(plan.table)\(plan.standardError)")
        #expect(plan.pending.count == otherReplicas)
    }

    @Test("a claim that waits without a class keeps its pod pending; with a class that is not in the input it is named")
    func unboundClaim() {
        func plan(_ spec: String) -> Plan {
            Plan([
                Plan.node("a"),
                "{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: k, uid: k}, spec: {\(spec)}, status: {phase: Pending}}",
                Plan.pod("p", on: nil, gpus: 1, spec: "volumes: [{name: v, persistentVolumeClaim: {claimName: k}}],"),
            ])
        }
        #expect(plan("").pending == ["p"])
        #expect(plan("storageClassName: fast").standardError.contains("no StorageClass in the input"))
    }

    @Test("HAMi refuses a privileged container")
    func privileged() {
        let container = "{name: c, securityContext: {privileged: true}, resources: {limits: {nvidia.com/gpumem: 100}}}"
        let plan = Plan([
            Plan.node("a"), Self.kind("apps/v1/Deployment", "template: {spec: {containers: [\(container)]}}"),
        ])
        #expect(plan.table.contains("InvalidRequest: securityContext.privileged"), "\(plan.table)")
    }

    @Test("Volcano's group-min-member on a Deployment makes a gang")
    func volcano() {
        let deployment = Plan.object(
            "apps/v1/Deployment", "w", metadata: "annotations: {scheduling.volcano.sh/group-min-member: '2'}",
            "replicas: 2, template: {spec: {schedulerName: volcano, \(Plan.containers(gpus: 8))}}")
        let plan = Plan([Plan.node("a"), deployment], configuration: "schedulerNames: [volcano]")
        #expect(plan.pending == ["w-0", "w-1"])
        #expect(plan.standardError.isEmpty)
    }
}
