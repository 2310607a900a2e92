import KubernetesAPI
import SchedulingModel
import TestSupport
import Testing

@testable import ClusterImport

/// A small cluster with all kinds that an import uses. Each step changes something in it.
struct ChangingWorld {
    private var generator: SeededGenerator
    private var objectsByName: [String: ManifestObject] = [:]
    private let shared = SharedValues()

    init(seed: UInt64) {
        self.generator = SeededGenerator(seed: seed)
        for _ in 0..<25 { self.change() }
    }

    /// In any order.
    mutating func objects() -> [ManifestObject] {
        self.generator.shuffled(self.objectsByName.sorted { $0.key < $1.key }.map(\.value))
    }

    /// The objects of a snapshot's pods, except for pods that controllers have yet to create.
    func podObjects(of snapshot: ClusterSnapshot) -> [PodKey: JSONValue.Identity] {
        let objects = self.objectsByName.values.filter { $0.kind == "Pod" }.map { object in
            (PodKey(namespace: object.key.namespace, name: object.key.name), object.value.identity)
        }
        let kept = Set(snapshot.pods.map(\.key))
        return Dictionary(objects.filter { kept.contains($0.0) }) { $1 }
    }

    /// Adds, changes, deletes or replaces one to four objects.
    @discardableResult
    mutating func change() -> (changed: [ManifestObject], removed: [ManifestObject]) {
        let before = self.objectsByName
        for _ in 0..<self.number(1...4) {
            let text = self.text(self.pick(Self.kinds))
            for object in ManifestReader.read(text, file: "test").objects {
                let key = "\(object.apiVersion) \(object.kind) \(object.key)"
                // Most objects come from a server, some from a file.
                let isLive = self.number(0...4) > 0
                let isGone = self.number(0...3) == 0
                self.objectsByName[key] = isGone ? nil : isLive ? object.trimmed(sharing: self.shared) : object
            }
        }
        let changed = self.objectsByName.filter { before[$0.key]?.value.identity != $0.value.value.identity }
        let removed = before.filter { key, object in self.objectsByName[key].map { $0.uid != object.uid } ?? true }
        return (
            self.generator.shuffled(changed.sorted { $0.key < $1.key }.map(\.value)),
            self.generator.shuffled(removed.sorted { $0.key < $1.key }.map(\.value))
        )
    }

    /// All kinds on which nodes, pods or gangs depend. Those that change most often are listed several times.
    private static let kinds =
        ObjectKind.allCases.filter { $0.subject != .queues } + Array(repeating: .pod, count: 14)
        + Array(repeating: .node, count: 4)

    private mutating func number(_ range: ClosedRange<Int>) -> Int { self.generator.int(in: range) }
    private mutating func pick<Choice>(_ choices: [Choice]) -> Choice { choices[self.number(0...(choices.count - 1))] }

    // MARK: Objects

    private mutating func text(_ kind: ObjectKind) -> String {
        let number = self.number(0...3)
        // Some kinds with the same name also share their objects' names.
        let name =
            kind == .namespace
            ? self.pick(["ml", "default", "x"])
            : "\([.csiNode, .nodeResourceTopology].contains(kind) ? "node" : kind.name.lowercased())\(self.number(0...3))"
        let namespace = self.pick(["default", "default", "ml"])
        let uid = "uid: u\(self.number(0...1))"
        if kind == .pod { return self.pod(name, namespace, uid) }
        if kind == .node { return self.node(name, uid) }
        let group = kind.group.isEmpty ? "" : "\(kind.group)/"
        let owner = Self.makers[kind].map { maker in
            "ownerReferences: [{apiVersion: v1, kind: \(maker.name), name: \(maker.name.lowercased())\(number), controller: true}], "
        }
        let wish = self.pick(["", "", "kueue.x-k8s.io/podset-required-topology: rack"])
        return """
            {apiVersion: \(group)v1, kind: \(kind.name), metadata: {name: \(name), \(uid), \
            \(kind.isClusterWide ? "" : "namespace: \(namespace), ")\(self.pick(["", owner ?? ""]))annotations: {\(wish)}, \
            labels: {team: t\(number), topology.kubernetes.io/zone: z\(number)}}, \(self.body(kind, number))}
            """
    }

    /// The kind of workload that creates objects of each kind.
    private static let makers: [ObjectKind: ObjectKind] = [
        .replicaSet: .deployment, .job: .jobSet, .jobSet: .trainJob, .rayCluster: .rayJob,
        .statefulSet: .leaderWorkerSet,
    ]

    private mutating func body(_ kind: ObjectKind, _ number: Int) -> String {
        let template = """
            template: {metadata: {labels: {app: a\(number)}}, spec: {\(self.pick(["", "priorityClassName: priorityclass1, ", "runtimeClassName: runtimeclass1, "]))\
            containers: [{name: c, resources: {limits: {nvidia.com/gpu: 1}}}]}}
            """
        let replicas = "{replicas: \(number), \(template)}"
        let topology = "networkTopology: {highestTierAllowed: \(number)}"
        return switch kind {
        case .pod, .node, .namespace: "spec: {}"
        case .volume: "spec: {}"
        case .volumeClaim:
            "spec: {accessModes: [\(self.pick(["ReadWriteOnce", "ReadWriteOncePod"]))], resources: {requests: {storage: \(number)Gi}}, "
                + self.pick(["volumeName: persistentvolume\(number)", "storageClassName: storageclass\(number)", ""])
                + "}"
        case .storageClass:
            "volumeBindingMode: \(self.pick(["Immediate", "WaitForFirstConsumer", "WaitForFirstConsumer"])), "
                + "provisioner: \(self.pick(["csidriver0", "csidriver1", "kubernetes.io/no-provisioner"]))"
        case .csiNode: "spec: {drivers: [{name: csidriver\(self.number(0...1)), allocatable: {count: \(number)}}]}"
        case .nodeClaim: "spec: {expireAfter: \(number + 1)h}, status: {nodeName: node\(self.number(0...3))}"
        case .nodeResourceTopology:
            "topologyPolicies: [\(self.pick(["None", "Restricted"]))], zones: [{name: node-0, type: Node, "
                + "resources: [{name: nvidia.com/gpu, capacity: 4, allocatable: 4, available: \(number)}]}]"
        case .csiDriver: "spec: {storageCapacity: \(number > 0)}"
        case .storageCapacity:
            "storageClassName: storageclass\(number), nodeTopology: {}, capacity: \(self.number(0...3))Gi"
        case .priorityClass: "value: \(number), globalDefault: \(number == 3)"
        case .budget:
            "spec: {selector: {matchLabels: {app: a\(number)}}}, status: {disruptionsAllowed: \(number)}"
        case .runtimeClass:
            "overhead: {podFixed: {cpu: \(number)}}, scheduling: {nodeSelector: {rack: r\(number)}}"
        case .resourceSlice: self.slice(number)
        case .deviceClass:
            "spec: {\(self.pick(["", "extendedResourceName: nvidia.com/gpu, "]))selectors: [{cel: {expression: \"device.driver == 'gpu\(number / 2)'\"}}]}"
        case .deviceTaintRule:
            "spec: {deviceSelector: {driver: gpu\(number / 2), \(self.pick(["", "device: a", "deviceClassName: deviceclass1"]))}, taint: {key: k, effect: NoSchedule}}"
        case .computeDomain:
            "spec: {numNodes: \(number), channel: {resourceClaimTemplate: {name: \(self.pick(["late", "resourceclaimtemplate"]))\(number)}}}"
        case .resourceClaim:
            "spec: \(self.claim(number)), status: {\(self.pick(["", Self.allocation(number)]))}"
        case .resourceClaimTemplate: "spec: {spec: \(self.claim(number))}"
        case .limitRange: "spec: {limits: [{type: Container, max: {cpu: \(number)}, min: {memory: \(number)Gi}}]}"
        case .resourceQuota: "spec: {hard: {requests.nvidia.com/gpu: \(number), pods: 8}}"
        case .kubernetesPodGroup:
            "spec: {schedulingPolicy: {gang: {minCount: \(number + 1)}}\(self.pick(["", ", parentCompositePodGroupName: compositepodgroup1"]))}"
        case .compositePodGroup:
            "spec: {schedulingPolicy: {\(self.pick(["basic: {}", "gang: {minGroupCount: \(number)}"]))}}"
        case .kubernetesWorkload: "spec: {podGroups: [{name: w, policy: {gang: {minCount: \(number)}}}]}"
        case .coschedulingPodGroup, .koordinatorPodGroup: "spec: {minMember: \(self.pick(["1", "2", "bad"]))}"
        case .volcanoPodGroup: "spec: {minMember: \(number + 1), minTaskMember: {a: 1, b: \(number)}, \(topology)}"
        case .kaiPodGroup:
            "spec: {minMember: 2, subGroups: [{name: s\(number), minMember: 1}, {name: default, minMember: 1, parent: s\(number)}]}"
        case .hyperNode:
            "spec: {tier: \(number), members: [\(self.pick(["", Self.member(number), Self.member(number)]))]}"
        case .kueueTopology, .kaiTopology:
            "spec: {levels: [{nodeLabel: \(self.pick(["row", "topology.kubernetes.io/zone"]))}, {nodeLabel: rack}]}"
        case .deployment, .replicaSet, .replicationController, .statefulSet, .daemonSet: "spec: \(replicas)"
        case .autoscaler:
            "spec: {minReplicas: \(number), scaleTargetRef: {kind: Deployment, name: deployment\(number)}}"
        case .job:
            "spec: {parallelism: \(number), completions: \(number), completionMode: Indexed, backoffLimit: \(number), \(template)}, status: {failed: \(number / 2)}"
        case .cronJob: "spec: {schedule: '* * * * *', jobTemplate: {spec: {\(template)}}}"
        case .jobSet:
            "spec: {failurePolicy: {maxRestarts: \(number / 2)}, replicatedJobs: [{name: r, replicas: \(number), template: {spec: {parallelism: 2, completions: 2, \(template)}}}]}"
        case .leaderWorkerSet:
            "spec: {replicas: \(number), leaderWorkerTemplate: {size: 2, workerT\(template.dropFirst())}}"
        case .disaggregatedSet:
            "spec: {slices: \(number), roles: [{name: r, spec: {leaderWorkerTemplate: {size: 2, workerT\(template.dropFirst())}}}]}"
        case .jaxJob: "spec: {jaxReplicaSpecs: {Worker: \(replicas)}}"
        case .mpiJob: "spec: {mpiReplicaSpecs: {Worker: \(replicas)}}"
        case .paddleJob: "spec: {paddleReplicaSpecs: {Worker: \(replicas)}}"
        case .pyTorchJob: "spec: {pytorchReplicaSpecs: {Worker: \(replicas)}}"
        case .tfJob: "spec: {tfReplicaSpecs: {Worker: \(replicas)}}"
        case .xgBoostJob: "spec: {xgbReplicaSpecs: {Worker: \(replicas)}}"
        case .trainJob:
            "spec: {runtimeRef: {\(self.pick(["name: clustert", "kind: TrainingRuntime, name: t"]))rainingruntime\(number)}}"
        case .trainingRuntime, .clusterTrainingRuntime:
            "spec: {template: {spec: {replicatedJobs: [{name: node, template: {spec: {parallelism: \(number), \(template)}}}]}}}"
        case .inferenceService:
            "spec: {predictor: {model: {modelFormat: {name: f\(number / 2)}}\(self.pick(["", ", workerSpec: {pipelineParallelSize: 2}"]))}}"
        case .servingRuntime, .clusterServingRuntime:
            "spec: {supportedModelFormats: [{name: f\(number / 2), autoSelect: true}], nodeSelector: {rack: r\(number)}}"
        case .llmInferenceService: "spec: {baseRefs: [{name: llminferenceserviceconfig\(number)}]}"
        case .llmInferenceServiceConfig: "spec: {replicas: \(number), template: {containers: [{name: main}]}}"
        case .podCliqueSet:
            "spec: {replicas: \(number), template: {topologyConstraint: {pack: {required: rack}}, cliques: [{name: c, spec: {replicas: 2, podSpec: {containers: []}}}]}}"
        case .clusterTopologyBinding: "spec: {levels: [{domain: \(self.pick(["rack", "zone"])), key: rack}]}"
        case .podGang: "spec: {podgroups: [{name: c, minReplicas: \(number)}]}"
        case .rayCluster: "spec: \(Self.ray(number, template))"
        case .rayJob: "spec: {rayClusterSpec: \(Self.ray(number, template))}"
        case .rayService: "spec: {rayClusterConfig: \(Self.ray(number, template))}"
        case .volcanoJob: "spec: {minAvailable: 1, \(topology), tasks: [{name: a, replicas: \(number), \(template)}]}"
        default: Self.missingBody(kind)
        }
    }

    private static func missingBody(_ kind: ObjectKind) -> String {
        Issue.record("ChangingWorld.body has no example of \(kind.title)")
        return "spec: {}"
    }

    /// A slice of a pool, which may have further slices, older ones, or devices for several nodes.
    private mutating func slice(_ number: Int) -> String {
        let reach = self.pick([
            "nodeName: node\(number)", "nodeName: node\(number)", "allNodes: true",
            "nodeSelector: {nodeSelectorTerms: [{matchExpressions: [{key: rack, operator: In, values: [r\(number)]}]}]}",
        ])
        return """
            spec: {driver: gpu\(self.number(0...1)), \(reach), pool: {name: node\(number), generation: \(self.number(0...1)), \
            resourceSliceCount: \(self.pick(["1", "1", "2"]))}, devices: [{name: a, attributes: {serial: {int: \(number)}}}, \
            {name: b, attributes: {place: {string: p\(self.number(0...1))}}}]}
            """
    }

    private mutating func claim(_ number: Int) -> String {
        let selectors = self.pick(["", ", selectors: [{cel: {expression: \"'place' in device.attributes['gpu0']\"}}]"])
        let constraints = self.pick(["", ", constraints: [{matchAttribute: gpu0/serial}]"])
        return
            "{devices: {requests: [{name: r, exactly: {deviceClassName: deviceclass\(number)\(selectors)}}]\(constraints)}}"
    }

    private static func allocation(_ number: Int) -> String {
        """
        allocation: {devices: {results: [{request: r, driver: gpu0, pool: node\(number), device: a}]}}, \
        reservedFor: [{resource: pods, name: pod\(number), uid: u0}]
        """
    }

    private static func member(_ number: Int) -> String {
        switch number {
        case 0: "{type: Node, selector: {exactMatch: {name: node1}}}"
        case 1: "{type: Node, selector: {regexMatch: {pattern: 'de[23]$'}}}"
        case 2: "{type: HyperNode, selector: {exactMatch: {name: hypernode1}}}"
        default: "{type: Node, selector: {labelMatch: {matchLabels: {rack: r1}}}}"
        }
    }

    private static func ray(_ number: Int, _ template: String) -> String {
        "{headGroupSpec: {\(template)}, workerGroupSpecs: [{groupName: w, replicas: \(number), maxReplicas: 4, \(template)}]}"
    }

    private mutating func node(_ name: String, _ uid: String) -> String {
        let number = self.number(0...3)
        let labels = self.pick([
            "rack: r\(number)", "topology.kubernetes.io/zone: z\(number)", "nvidia.com/gpu.clique: c.\(number)",
            "nvidia.com/gpu.product: Tesla-T4-SHARED, nvidia.com/gpu.replicas: '4', nvidia.com/gpu.count: '2'", "",
        ])
        let pods = self.pick(["pods: 110, ", "pods: 110, ", ""])
        let taints = self.pick(["{key: k, effect: NoSchedule}", "{key: k, effect: bad}", ""])
        return """
            {apiVersion: v1, kind: Node, metadata: {name: \(name), \(uid), labels: {\(labels)}}, spec: {taints: [\(taints)]}, \
            status: {allocatable: {cpu: \(number + 4), \(pods)memory: 64Gi, nvidia.com/gpu: 8}, \
            conditions: [{type: Ready, status: "\(self.pick(["True", "True", "False"]))", reason: r\(number)}]}}
            """
    }

    private mutating func pod(_ name: String, _ namespace: String, _ uid: String) -> String {
        let number = self.number(0...3)
        let labels = self.pick([
            "", "app: a\(number)", "scheduling.x-k8s.io/pod-group: podgroup\(number)",
            "kueue.x-k8s.io/pod-group-name: k\(number)",
            "training.kubeflow.org/job-name: pytorchjob\(number), training.kubeflow.org/replica-index: '\(number)'",
            "batch.kubernetes.io/job-name: job\(number), batch.kubernetes.io/job-completion-index: '\(number)'",
            "jobset.sigs.k8s.io/jobset-name: jobset\(number), jobset.sigs.k8s.io/replicatedjob-name: r",
            "leaderworkerset.sigs.k8s.io/name: leaderworkerset\(number), leaderworkerset.sigs.k8s.io/group-index: '0'",
            "ray.io/cluster: \(self.pick(["raycluster", "rayjob", "rayservice"]))\(number), ray.io/group: w",
            "volcano.sh/task-spec: a, volcano.sh/job-name: job\(number)",
        ])
        let annotations = self.pick([
            "", "berth.dev/pod-group: own/\(number)", "berth.dev/devices: nvidia.com/gpu=\(number)",
            "scheduling.k8s.io/group-name: podgroup\(number)", "scheduling.k8s.io/group-name: podgroup\(number)",
            "pod-group-name: podgroup\(number)", "berth.dev/gpu-memory-mib: '7000'",
            "kueue.x-k8s.io/podset-required-topology: rack",
        ])
        let spec = self.pick([
            "", "nodeName: node\(number)", "nodeName: node\(number)", "nodeName: node\(number)",
            "schedulingGates: [{name: \(self.pick(["berth.dev/placement", "other.io/gate"]))}]",
            "priorityClassName: priorityclass\(number)", "schedulerName: elsewhere",
            "volumes: [{name: v, persistentVolumeClaim: {claimName: persistentvolumeclaim\(number)}}]",
            "schedulerName: berth, volumes: [{name: v, persistentVolumeClaim: {claimName: persistentvolumeclaim\(number)}}]",
            "affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [{topologyKey: rack, labelSelector: {}, namespaceSelector: {matchLabels: {team: t\(number)}}}]}}",
            "affinity: {nodeAffinity: {requiredDuringSchedulingIgnoredDuringExecution: {nodeSelectorTerms: [{matchFields: [{key: metadata.name, operator: In, values: [node\(number)]}]}]}}}",
            "schedulingGroup: {podGroupName: podgroup\(number)}", "workloadRef: {name: workload\(number), podGroup: w}",
            "tolerations: [{key: k, operator: Exists}]", "tolerations: 7",
            "resourceClaims: [{name: own, resourceClaimTemplateName: resourceclaimtemplate\(number)}]",
            "resourceClaims: [{name: own, resourceClaimTemplateName: late\(number)}]",
            "resourceClaims: [{name: ours, resourceClaimName: resourceclaim\(number)}]",
            "nodeName: node\(number), resourceClaims: [{name: ours, resourceClaimName: resourceclaim\(number)}]",
        ])
        let gpus = self.pick(["0", "1", "2", "bad"])
        let trainer = self.pick(["JAXJob", "MPIJob", "PaddleJob", "PyTorchJob", "TFJob", "XGBoostJob"])
        let owner = self.pick([
            "", "ownerReferences: [{apiVersion: batch/v1, kind: Job, name: job\(number), controller: true}], ",
            "ownerReferences: [{apiVersion: kubeflow.org/v1, kind: \(trainer), name: \(trainer.lowercased())\(number), controller: true}], ",
        ])
        return """
            {apiVersion: v1, kind: Pod, metadata: {name: \(name), namespace: \(namespace), \(uid), \(owner)labels: {\(labels)}, \
            annotations: {\(annotations)}}, spec: {containers: [{name: c, resources: {requests: {cpu: 100m}, \
            limits: {nvidia.com/gpu: \(gpus)}}}]\(spec.isEmpty ? "" : ", \(spec)")}, \
            status: {\(self.pick(["", "resourceClaimStatuses: [{name: own, resourceClaimName: resourceclaim\(number)}], "]))phase: \(self.pick(["Pending", "Running", "Running", "Failed"])), nominatedNodeName: \(self.pick(["node\(number)", "''"]))}}
            """
    }
}
