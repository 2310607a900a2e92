import KubernetesAPI

/// Removes the parts of an object that may hold secrets. No decision reads them.
enum Redaction {
    private static let removedFields: Set<String> = [
        "command", "args", "entrypoint", "envFrom", "envs", "lifecycle", "livenessProbe",
        "imagePullSecrets", "userData", "rayStartParams", "runtimeEnvYAML", "serveConfigV2",
        "volumeAttributes", "mountOptions", "flexVolume", "gitRepo", "storageUri", "uri", "gcsFaultToleranceOptions",
        "managedFields",
    ]
    /// Decisions read only whether these exist.
    private static let emptiedFields: Set<String> = ["readinessProbe", "startupProbe"]
    /// Maps whose keys users choose, and which decisions read.
    private static let labelFields: Set<String> = [
        "labels", "matchLabels", "nodeSelector", "nodeLabels", "selector", "attributes",
    ]
    /// The domains of the annotations that the import reads, with their subdomains.
    private static let annotationDomains: [String] = [
        "berth.dev", "kubernetes.io", "k8s.io", "x-k8s.io", "karpenter.sh", "nvidia.com", "volcano.sh", "kai.scheduler",
        "koordinator.sh", "hami.io", "kubeflow.org", "ray.io", "grove.io", "gke.io", "google.com", "kserve.io",
        "aliyun.com", "huawei.com", "yunikorn.apache.org",
    ]
    /// The beginnings of the keys without a domain that it reads.
    private static let plainAnnotations: [String] = ["gpu-", "pod-group-name", "ALIYUN_COM_GPU_MEM", "skypilot-"]
    /// Annotations of those domains that quote a command, a manifest or an address.
    private static let quotingAnnotations: [String] = [
        "kubernetes.io/change-cause", "kubectl.kubernetes.io/", "internal.serving.kserve.io/",
    ]

    static func tree(of object: ManifestObject) -> JSONTree {
        var tree = Self.redacted(JSONTree(object.value))
        (tree["apiVersion"], tree["kind"]) = (.string(object.apiVersion), .string(object.kind))
        tree[path: ["metadata", "resourceVersion"]] = .string(object.resourceVersion)
        if object.kind == "StorageClass" { tree["parameters"] = nil }
        return tree
    }

    private static func redacted(_ tree: JSONTree) -> JSONTree {
        if case .array(let elements) = tree { return .array(elements.map(Self.redacted)) }
        guard case .object(let members) = tree else { return tree }
        return .object(
            members.filter { !Self.removedFields.contains($0.key) }.map { member in
                if Self.labelFields.contains(member.key) { return member }
                if Self.emptiedFields.contains(member.key) { return .init(member.key, [:]) }
                if member.key == "env" { return .init(member.key, .array(member.value.elements.filter(Self.isRank))) }
                guard member.key == "annotations" else { return .init(member.key, Self.redacted(member.value)) }
                return .init(member.key, .object(member.value.members.filter { Self.isRead(annotation: $0.key) }))
            })
    }

    private static func isRank(_ variable: JSONTree) -> Bool {
        Container.rankVariables.contains(variable["name"]?.string ?? "") && Int(variable["value"]?.string ?? "") != nil
    }

    private static func isRead(annotation key: String) -> Bool {
        guard let slash = key.firstIndex(of: "/") else { return Self.plainAnnotations.contains { key.hasPrefix($0) } }
        let domain = key[..<slash]
        return Self.annotationDomains.contains { domain == $0 || domain.hasSuffix(".\($0)") }
            && !Self.quotingAnnotations.contains { key.hasPrefix($0) }
    }
}
