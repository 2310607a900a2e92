/// The built-in kinds, in their versions of kube-apiserver v1.36.
extension ResourceKind {
    /// Kinds that this server stores.
    static let all: [ResourceKind] =
        [
            .namespaces, .nodes, .pods, .serviceAccounts, .events, .coreEvents,
            .init("", "v1", "configmaps", "ConfigMap", namespaced: true, .plain),
            .init("", "v1", "secrets", "Secret", namespaced: true, .plain),
            .init("", "v1", "services", "Service", namespaced: true, .status),
            .init("", "v1", "endpoints", "Endpoints", namespaced: true, .plain),
            .init("", "v1", "persistentvolumes", "PersistentVolume", namespaced: false, .status),
            .init("", "v1", "persistentvolumeclaims", "PersistentVolumeClaim", namespaced: true, .status),
            .init("", "v1", "replicationcontrollers", "ReplicationController", namespaced: true, .statusAndGeneration),
        ] + Self.workloads + Self.access + Self.network + Self.storage + [
            .init(
                "policy", "v1", "poddisruptionbudgets", "PodDisruptionBudget", namespaced: true, .statusAndGeneration),
            .priorityClasses,
            .init("coordination.k8s.io", "v1", "leases", "Lease", namespaced: true, .plain), .definitions,
            // Stored only: no request is queued, and the built-in ones are missing.
            .init("flowcontrol.apiserver.k8s.io", "v1", "flowschemas", "FlowSchema", namespaced: false, .status),
            .init("node.k8s.io", "v1", "runtimeclasses", "RuntimeClass", namespaced: false, .plain),
            .init("resource.k8s.io", "v1", "deviceclasses", "DeviceClass", namespaced: false, .generation),
            .init("resource.k8s.io", "v1", "resourceclaims", "ResourceClaim", namespaced: true, .status),
            .init("resource.k8s.io", "v1", "resourceclaimtemplates", "ResourceClaimTemplate", namespaced: true, .plain),
            .init("resource.k8s.io", "v1", "resourceslices", "ResourceSlice", namespaced: false, .generation),
        ]

    private static let workloads: [ResourceKind] = [
        .init("apps", "v1", "deployments", "Deployment", namespaced: true, .statusAndGeneration),
        .init("apps", "v1", "replicasets", "ReplicaSet", namespaced: true, .statusAndGeneration),
        .init("apps", "v1", "statefulsets", "StatefulSet", namespaced: true, .statusAndGeneration),
        .init("apps", "v1", "daemonsets", "DaemonSet", namespaced: true, .statusAndGeneration),
        .init("apps", "v1", "controllerrevisions", "ControllerRevision", namespaced: true, .plain),
        .init("", "v1", "podtemplates", "PodTemplate", namespaced: true, .generation),
        .init("batch", "v1", "jobs", "Job", namespaced: true, .statusAndGeneration),
        .init("batch", "v1", "cronjobs", "CronJob", namespaced: true, .statusAndGeneration),
        .init("autoscaling", "v2", "horizontalpodautoscalers", "HorizontalPodAutoscaler", namespaced: true, .status),
    ]

    private static let access: [ResourceKind] = [
        .init("rbac.authorization.k8s.io", "v1", "roles", "Role", namespaced: true, .plain),
        .init("rbac.authorization.k8s.io", "v1", "rolebindings", "RoleBinding", namespaced: true, .plain),
        .init("rbac.authorization.k8s.io", "v1", "clusterroles", "ClusterRole", namespaced: false, .plain),
        .init(
            "rbac.authorization.k8s.io", "v1", "clusterrolebindings", "ClusterRoleBinding", namespaced: false, .plain),
    ]

    private static let network: [ResourceKind] = [
        .init("networking.k8s.io", "v1", "ingresses", "Ingress", namespaced: true, .statusAndGeneration),
        .init("networking.k8s.io", "v1", "ingressclasses", "IngressClass", namespaced: false, .generation),
        .init("networking.k8s.io", "v1", "networkpolicies", "NetworkPolicy", namespaced: true, .generation),
        .init("discovery.k8s.io", "v1", "endpointslices", "EndpointSlice", namespaced: true, .generation),
    ]

    private static let storage: [ResourceKind] = [
        .init("storage.k8s.io", "v1", "storageclasses", "StorageClass", namespaced: false, .plain),
        .init("storage.k8s.io", "v1", "csidrivers", "CSIDriver", namespaced: false, .plain),
        .init("storage.k8s.io", "v1", "csinodes", "CSINode", namespaced: false, .plain),
        .init("storage.k8s.io", "v1", "csistoragecapacities", "CSIStorageCapacity", namespaced: true, .plain),
        .init("storage.k8s.io", "v1", "volumeattributesclasses", "VolumeAttributesClass", namespaced: false, .plain),
        .init("storage.k8s.io", "v1", "volumeattachments", "VolumeAttachment", namespaced: false, .status),
    ]

    /// Kinds that cannot be created here, because their effect on other objects is not supported. Like a new cluster,
    /// this server has no objects of these kinds.
    static let alwaysEmpty: [ResourceKind] = [
        .init("", "v1", "limitranges", "LimitRange", namespaced: true, .plain),
        .init("", "v1", "resourcequotas", "ResourceQuota", namespaced: true, .status),
        .init(
            "certificates.k8s.io", "v1", "certificatesigningrequests", "CertificateSigningRequest", namespaced: false,
            .status),
        Self.admission("mutatingadmissionpolicies", "MutatingAdmissionPolicy"),
        Self.admission("mutatingadmissionpolicybindings", "MutatingAdmissionPolicyBinding"),
        Self.admission("mutatingwebhookconfigurations", "MutatingWebhookConfiguration"),
        Self.admission("validatingadmissionpolicies", "ValidatingAdmissionPolicy", .status),
        Self.admission("validatingadmissionpolicybindings", "ValidatingAdmissionPolicyBinding"),
        Self.admission("validatingwebhookconfigurations", "ValidatingWebhookConfiguration"),
    ]

    private static func admission(_ plural: String, _ kind: String, _ traits: Traits = .plain) -> ResourceKind {
        ResourceKind("admissionregistration.k8s.io", "v1", plural, kind, namespaced: false, traits)
    }
}
