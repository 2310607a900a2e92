import KubernetesAPI

/// The kinds that plans need, as `Kind.group`.
enum ObjectKind: String, Hashable, Sendable, CaseIterable {
    case pod = "Pod"
    case node = "Node"
    case namespace = "Namespace"
    case volume = "PersistentVolume"
    case volumeClaim = "PersistentVolumeClaim"
    case storageClass = "StorageClass.storage.k8s.io"
    case csiNode = "CSINode.storage.k8s.io"
    case csiDriver = "CSIDriver.storage.k8s.io"
    case storageCapacity = "CSIStorageCapacity.storage.k8s.io"
    case priorityClass = "PriorityClass.scheduling.k8s.io"
    case budget = "PodDisruptionBudget.policy"
    case runtimeClass = "RuntimeClass.node.k8s.io"
    case resourceSlice = "ResourceSlice.resource.k8s.io"
    case deviceClass = "DeviceClass.resource.k8s.io"
    case deviceTaintRule = "DeviceTaintRule.resource.k8s.io"
    case resourceClaim = "ResourceClaim.resource.k8s.io"
    case resourceClaimTemplate = "ResourceClaimTemplate.resource.k8s.io"
    case computeDomain = "ComputeDomain.resource.nvidia.com"
    case limitRange = "LimitRange"
    case resourceQuota = "ResourceQuota"

    case kubernetesPodGroup = "PodGroup.scheduling.k8s.io"
    case compositePodGroup = "CompositePodGroup.scheduling.k8s.io"
    case kubernetesWorkload = "Workload.scheduling.k8s.io"
    case coschedulingPodGroup = "PodGroup.scheduling.x-k8s.io"
    case koordinatorPodGroup = "PodGroup.scheduling.sigs.k8s.io"
    case volcanoPodGroup = "PodGroup.scheduling.volcano.sh"
    case kaiPodGroup = "PodGroup.scheduling.run.ai"
    case hyperNode = "HyperNode.topology.volcano.sh"
    case kueueTopology = "Topology.kueue.x-k8s.io"
    case kaiTopology = "Topology.kai.scheduler"

    case autoscaler = "HorizontalPodAutoscaler.autoscaling"
    case replicationController = "ReplicationController"
    case deployment = "Deployment.apps"
    case replicaSet = "ReplicaSet.apps"
    case statefulSet = "StatefulSet.apps"
    case daemonSet = "DaemonSet.apps"
    case job = "Job.batch"
    case cronJob = "CronJob.batch"
    case jobSet = "JobSet.jobset.x-k8s.io"
    case leaderWorkerSet = "LeaderWorkerSet.leaderworkerset.x-k8s.io"
    case jaxJob = "JAXJob.kubeflow.org"
    case mpiJob = "MPIJob.kubeflow.org"
    case paddleJob = "PaddleJob.kubeflow.org"
    case pyTorchJob = "PyTorchJob.kubeflow.org"
    case tfJob = "TFJob.kubeflow.org"
    case xgBoostJob = "XGBoostJob.kubeflow.org"
    case trainJob = "TrainJob.trainer.kubeflow.org"
    case rayCluster = "RayCluster.ray.io"
    case rayJob = "RayJob.ray.io"
    case rayService = "RayService.ray.io"
    case volcanoJob = "Job.batch.volcano.sh"

    /// Nil for all other kinds.
    init?(_ object: ManifestObject) {
        // A shortcut, because most objects are pods.
        if object.kind == "Pod", object.apiVersion == "v1" {
            self = .pod
        } else {
            self.init(rawValue: Self.title(object))
        }
    }

    /// A kind's name for users: `ConfigMap`, `NetworkPolicy.networking.k8s.io`.
    static func title(_ object: ManifestObject) -> String {
        object.group.isEmpty ? object.kind : "\(object.kind).\(object.group)"
    }

    /// Without the API group, as in owner references.
    var name: Substring { self.rawValue.prefix { $0 != "." } }

    /// The plural resource name. Nil unless the import has to distinguish an empty list of this kind from a list that
    /// was not read.
    var storagePlural: String? {
        switch self {
        case .volume: "persistentvolumes"
        case .volumeClaim: "persistentvolumeclaims"
        case .storageClass: "storageclasses"
        case .csiNode: "csinodes"
        case .csiDriver: "csidrivers"
        case .storageCapacity: "csistoragecapacities"
        case .resourceSlice: "resourceslices"
        default: nil
        }
    }

    var isClusterWide: Bool {
        switch self {
        case .node, .namespace, .volume, .storageClass, .csiNode, .csiDriver, .priorityClass, .runtimeClass,
            .resourceSlice, .deviceClass, .deviceTaintRule:
            true
        default: self.declaresTopology
        }
    }

    /// Whether the kind belongs to dynamic resource allocation (DRA). Such objects create no pods.
    var isAboutClaims: Bool {
        switch self {
        case .resourceSlice, .deviceClass, .deviceTaintRule, .resourceClaim, .resourceClaimTemplate, .computeDomain:
            true
        default: false
        }
    }

    /// Whether the kind declares the nodes' topology.
    var declaresTopology: Bool { self == .hyperNode || self == .kueueTopology || self == .kaiTopology }
}

/// Identifies an object in a cluster.
struct ObjectKey: Hashable {
    let kind: ObjectKind
    let namespace: String
    let name: String

    init(_ kind: ObjectKind, _ namespace: String, _ name: String) {
        self.kind = kind
        self.namespace = namespace
        self.name = name
    }

    /// Nil if plans do not need objects of this kind.
    init?(_ object: ManifestObject) {
        guard let kind = ObjectKind(object) else { return nil }
        let key = object.key
        self.init(kind, kind.isClusterWide ? "" : key.namespace.isEmpty ? "default" : key.namespace, key.name)
    }
}
