import KubernetesAPI
import SchedulingModel

extension Integration {
    /// Kueue's queues, pod groups, pod sets and Topology.
    static let kueue = Integration(
        kinds: [
            .kueueTopology, .clusterQueue, .localQueue, .cohort, .resourceFlavor, .workloadPriorityClass,
            .admissionCheck, .provisioningConfig, .kueueWorkload,
        ],
        gangs: [
            GangRule(
                .kueue, markers: [.label(KueueKeys.podGroup), .annotation(KueueKeys.podGroup)],
                claim: { _, pod in pod.metadata.kueuePodGroup.map { GangClaim(identity: pod.identity(.kueue, $0)) } },
                declaration: { GangConventions.kueue($1) })
        ],
        members: MemberRule(.ordinal, indexLabel: KueueKeys.podIndex),
        topology: TopologyRule(
            readsWorkloads: false, read: { $0.addKueue($1, labels: $2) }, divide: { $0.dividePodSets($1) }),
        topologyLabels: { $0.all(.kueueTopology).map(\TopologyObject.nodeLabels) })
}

extension ObjectKind {
    static let kueueTopology = ObjectKind(
        "Topology.kueue.x-k8s.io", plural: "topologies", isClusterWide: true, about: .topology,
        readAs: TopologyObject.self)
    static let clusterQueue = ObjectKind.kueue("ClusterQueue", "clusterqueues")
    static let localQueue = ObjectKind.kueue("LocalQueue", "localqueues", isClusterWide: false)
    static let cohort = ObjectKind.kueue("Cohort", "cohorts")
    static let resourceFlavor = ObjectKind.kueue("ResourceFlavor", "resourceflavors")
    static let workloadPriorityClass = ObjectKind.kueue("WorkloadPriorityClass", "workloadpriorityclasses")
    static let admissionCheck = ObjectKind.kueue("AdmissionCheck", "admissionchecks")
    static let provisioningConfig = ObjectKind.kueue("ProvisioningRequestConfig", "provisioningrequestconfigs")
    static let kueueWorkload = ObjectKind.kueue("Workload", "workloads", isClusterWide: false)

    private static func kueue(_ name: String, _ plural: String, isClusterWide: Bool = true) -> ObjectKind {
        ObjectKind("\(name).\(KueueCluster.group)", plural: plural, isClusterWide: isClusterWide, about: .queues)
    }
}

enum KueueKeys {
    static let podGroup = "kueue.x-k8s.io/pod-group-name"
    static let queue = "kueue.x-k8s.io/queue-name"
    static let priorityClass = "kueue.x-k8s.io/priority-class"
    static let minParallelism = "kueue.x-k8s.io/job-min-parallelism"
    static let admissionGates = "kueue.x-k8s.io/admission-gated-by"
    static let workload = "kueue.x-k8s.io/workload"
    static let totalCount = "kueue.x-k8s.io/pod-group-total-count"
    static let podIndex = "kueue.x-k8s.io/pod-group-pod-index"
    static let topologyRequired = "kueue.x-k8s.io/podset-required-topology"
    static let topologyPreferred = "kueue.x-k8s.io/podset-preferred-topology"
    static let unconstrained = "kueue.x-k8s.io/podset-unconstrained-topology"
    static let sliceTopology = "kueue.x-k8s.io/podset-slice-required-topology"
    static let sliceSize = "kueue.x-k8s.io/podset-slice-size"
    static let sliceConstraints = "kueue.x-k8s.io/podset-slice-required-topology-constraints"
    static let podSetGroup = "kueue.x-k8s.io/podset-group-name"
    static let podSet = "kueue.x-k8s.io/podset"
    static let role = "kueue.x-k8s.io/role-hash"
}

extension ObjectMeta {
    /// Since 0.18, Kueue reads the annotation before the label.
    var kueuePodGroup: String? {
        self.annotations[KueueKeys.podGroup]?.nonEmpty ?? self.labels[KueueKeys.podGroup]?.nonEmpty
    }
}
