import KubernetesAPI

/// Recognizes misspelt kinds: wrong letter case, plural, or the API group of another kind. The API server refuses such
/// objects.
enum KindSpelling {
    /// The complete list of kinds for some built-in API groups. Any other kind in one of these groups is a mistake.
    private static let kindsByGroup: [String: Set<String>] = [
        "": [
            "Binding", "ComponentStatus", "ConfigMap", "Endpoints", "Event", "LimitRange", "Namespace", "Node",
            "PersistentVolume", "PersistentVolumeClaim", "Pod", "PodTemplate", "ReplicationController", "ResourceQuota",
            "Secret", "Service", "ServiceAccount", "Config",
        ],
        "apps": ["ControllerRevision", "DaemonSet", "Deployment", "ReplicaSet", "StatefulSet"],
        "batch": ["CronJob", "Job"],
    ]

    /// The API groups of Kubernetes itself, including `extensions`, which is no longer served.
    private static let ownGroups: Set<String> = [
        "", "apps", "batch", "extensions", "policy", "core", "scheduling.k8s.io", "storage.k8s.io", "node.k8s.io",
    ]

    enum Reading {
        /// The object with the correct kind.
        case corrected(ManifestObject, Problem)
        case unknown(Problem)
        /// A kind of another project.
        case foreign
    }

    /// The object's kind, after correcting a misspelling; nil if plans do not need that kind.
    static func kind(of object: ManifestObject) -> ObjectKind? {
        if let kind = ObjectKind.of(object) { return kind }
        guard case .corrected(let corrected, _) = self.read(object) else { return nil }
        return ObjectKind.of(corrected)
    }

    /// - Parameter object: An object whose kind is none of `ObjectKind`.
    static func read(_ object: ManifestObject) -> Reading {
        if object.kind == "Status", object.apiVersion == "v1" { return .unknown(self.problem(ofStatus: object)) }
        if object.kind == "Table", object.group == "meta.k8s.io" {
            return .unknown(
                .error(
                    nil, found: "a table from the API server (kind Table), which does not contain the requests of pods",
                    expected: "objects: remove as=Table from the request, or use kubectl get -o json"))
        }
        if let problem = self.problem(ofConfiguration: object) { return .unknown(problem) }
        let group = object.group.lowercased()
        if self.kindsByGroup[group]?.contains(object.kind) ?? false { return .foreign }
        let word = object.kind.lowercased()
        let alike = ObjectKind.allCases.filter { kind in
            let name = kind.name.lowercased()
            return name == word || name + "s" == word || name + "es" == word
        }
        if let kind = alike.first(where: { $0.group == group }) ?? alike.first(where: { self.isMixedUp(group, $0) }) {
            return self.corrected(object, kind)
        }
        guard let known = self.kindsByGroup[group] else { return .foreign }
        let isInOtherCase = known.contains { $0.lowercased() == word }
        return isInOtherCase
            ? .foreign
            : .unknown(
                .error(
                    "kind", found: "\(object.apiVersion) \(object.kind)", expected: "a kind that exists in Kubernetes"))
    }

    private static func isMixedUp(_ group: String, _ kind: ObjectKind) -> Bool {
        self.ownGroups.contains(group) && (group.isEmpty || self.ownGroups.contains(kind.group))
    }

    private static func corrected(_ object: ManifestObject, _ kind: ObjectKind) -> Reading {
        let version = kind.group == object.group.lowercased() ? object.version.lowercased() : "v1"
        let apiVersion = kind.group.isEmpty ? version : "\(kind.group)/\(version)"
        let corrected = ManifestObject(
            apiVersion: apiVersion, kind: kind.name, value: object.value, origin: object.origin,
            resourceVersion: object.resourceVersion)
        return .corrected(
            corrected,
            .warning(
                "kind", found: "\(object.apiVersion) \(object.kind)",
                expected: "\(apiVersion) \(kind.name), which is assumed here; the API server refuses it"))
    }

    /// Reports a kubeconfig or a Berth configuration that was passed as a file of objects.
    private static func problem(ofConfiguration object: ManifestObject) -> Problem? {
        switch (object.group, object.kind) {
        case ("", "Config"):
            .error(
                nil, found: "a kubeconfig",
                expected: "objects; to plan the cluster that it names, use --kubeconfig without -f"
            )
        case ("berth.dev", "BerthConfiguration"):
            .error(nil, found: "a configuration file of Berth", expected: "objects; pass this file with --config")
        default: nil
        }
    }

    /// Reports an error response of the API server that was saved instead of the requested objects.
    private static func problem(ofStatus object: ManifestObject) -> Problem {
        let message = object.value["message"]?.string ?? "no message"
        return .error(
            nil, found: "an error from the API server (\(message))", expected: "the requested objects")
    }
}
