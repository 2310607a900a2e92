import KubernetesAPI

/// Prepares an object before it is validated: resets fields that the client may not set, and sets derived fields.
enum ResourceStrategy {
    /// The paths of fields that need a feature gate, by kind.
    private static let gated: [String: [[String]]] = [
        "Lease": [["spec", "strategy"], ["spec", "preferredHolder"]], "Pod": [["spec", "schedulingGroup"]],
        "Job": [["spec", "scheduling"]],
    ]

    /// - Parameter servesPodGroups: Whether the feature gate for PodGroups is enabled.
    static func prepareCreate(_ kind: ResourceKind, _ object: inout JSONTree, servesPodGroups: Bool) {
        object[path: ["metadata", "generation"]] = kind.hasGeneration ? 1 : nil
        self.dropGated(kind, &object, servesPodGroups)
        switch kind.builtInKind {
        case "Node": break
        case "Pod": self.preparePod(&object)
        case "Namespace":
            object["status"] = ["phase": "Active"]
            // Set the name label again: a name from `generateName` was not known yet when the defaults were set.
            object[path: ["metadata", "labels", "kubernetes.io/metadata.name"]] = object["metadata"]?["name"]
            let finalizers = object[path: ["spec", "finalizers"]]?.elements ?? []
            if !finalizers.contains("kubernetes") {
                object[path: ["spec", "finalizers"]] = .array(finalizers + ["kubernetes"])
            }
        case "PersistentVolume", "PersistentVolumeClaim":
            let isClaim = kind.kind == "PersistentVolumeClaim"
            object["status"] = ["phase": "Pending"]
            if !isClaim {
                object[path: ["status", "lastPhaseTransitionTime"]] = object["metadata"]?["creationTimestamp"]
            }
            let protection = JSONTree.string("kubernetes.io/\(isClaim ? "pvc" : "pv")-protection")
            let others = FakeAPIServer.finalizers(object).filter { $0 != protection }
            object[path: ["metadata", "finalizers"]] = .array(others + [protection])
        case "Job":
            object["status"] = nil
            self.selectPods(of: &object)
        case "PodGroup" where kind == .podGroups:
            object["status"] = nil
            let protection: JSONTree = "scheduling.k8s.io/podgroup-protection"
            let others = FakeAPIServer.finalizers(object).filter { $0 != protection }
            object[path: ["metadata", "finalizers"]] = .array(others + [protection])
        case "CustomResourceDefinition": return
        default: if kind.hasStatus { object["status"] = nil }
        }
    }

    /// Resets the fields that this request may not change, and updates the generation.
    static func prepareUpdate(
        _ kind: ResourceKind, _ object: inout JSONTree, old: JSONTree, subresource: String?, servesPodGroups: Bool
    ) {
        for field in ["generation", "creationTimestamp", "deletionTimestamp", "deletionGracePeriodSeconds"] {
            if let value = old["metadata"]?[field] { object[path: ["metadata", field]] = value }
        }
        if kind.hasGeneration { object[path: ["metadata", "generation"]] = old["metadata"]?["generation"] }
        if object["metadata"]?["uid"] ?? "" == "" { object[path: ["metadata", "uid"]] = old["metadata"]?["uid"] }
        self.dropGated(kind, &object, servesPodGroups)
        if subresource == "status" { return self.prepareStatus(kind, &object, old) }
        if kind.hasStatus { object["status"] = old["status"] }
        if kind == .namespaces, subresource != "finalize" { object["spec"] = old["spec"] }
        let isCounted =
            !Validation.isSame(object["spec"], old["spec"])
            // For Deployments, changes to annotations count too.
            || kind.kind == "Deployment" && object["metadata"]?["annotations"] != old["metadata"]?["annotations"]
            || kind.isCustom && !Validation.isSame(self.content(object), self.content(old))
            || kind.isCustom && !Validation.isSame(object["status"], old["status"])
        if kind.hasGeneration, isCounted {
            let generation = old["metadata"]?["generation"]?.integer ?? 0
            object[path: ["metadata", "generation"]] = .integer(generation + 1)
        }
    }

    private static func prepareStatus(_ kind: ResourceKind, _ object: inout JSONTree, _ old: JSONTree) {
        let status = object["status"]
        var metadata = object["metadata"] ?? [:]
        switch kind.builtInKind {
        case "Deployment": metadata["labels"] = old["metadata"]?["labels"]
        case "Pod": metadata["ownerReferences"] = old["metadata"]?["ownerReferences"]
        case "ResourceClaim", "VolumeAttachment", "CustomResourceDefinition":
            for field in ["labels", "annotations", "finalizers", "ownerReferences"] {
                metadata[field] = old["metadata"]?[field]
            }
        default: if kind.isCustom { metadata = old["metadata"] ?? [:] }
        }
        metadata["resourceVersion"] = object["metadata"]?["resourceVersion"]
        metadata["managedFields"] = object["metadata"]?["managedFields"]
        object = old
        object["status"] = status
        object["metadata"] = metadata
        if kind == .pods, object[path: ["status", "qosClass"]] == nil {
            object[path: ["status", "qosClass"]] = old[path: ["status", "qosClass"]]
        }
    }

    private static func content(_ object: JSONTree) -> JSONTree {
        .object(object.members.filter { !["metadata", "status"].contains($0.key) })
    }

    private static func dropGated(_ kind: ResourceKind, _ object: inout JSONTree, _ servesPodGroups: Bool) {
        if kind == .pods, servesPodGroups { return }
        for path in self.gated[kind.builtInKind] ?? [] where object[path: path] != nil { object[path: path] = nil }
    }

    // MARK: Pods and workloads

    private static func preparePod(_ pod: inout JSONTree) {
        let spec = pod["spec"] ?? [:]
        var status: JSONTree = ["phase": "Pending", "qosClass": .string(PodResources.qualityClass(of: spec))]
        if spec["schedulingGates"] != nil {
            status["conditions"] = [
                [
                    "type": "PodScheduled", "status": "False", "reason": "SchedulingGated",
                    "message": "Scheduling is blocked due to non-empty scheduling gates",
                ]
            ]
        }
        pod["status"] = status
        let labels = pod["metadata"]?["labels"]
        Defaults.eachElement(&pod, ["spec", "topologySpreadConstraints"]) {
            self.selectLike(labels, &$0, "matchLabelKeys", "In")
        }
        for kind in ["podAffinity", "podAntiAffinity"] {
            let path = ["spec", "affinity", kind]
            Defaults.eachElement(&pod, path + ["requiredDuringSchedulingIgnoredDuringExecution"]) { term in
                self.selectLike(labels, &term, "matchLabelKeys", "In")
                self.selectLike(labels, &term, "mismatchLabelKeys", "NotIn")
            }
        }
    }

    /// Adds requirements for label keys whose values must match the pod's own labels.
    private static func selectLike(_ labels: JSONTree?, _ holder: inout JSONTree, _ keys: String, _ sign: JSONTree) {
        guard holder["labelSelector"] != nil else { return }
        let path = ["labelSelector", "matchExpressions"]
        let expressions = (holder[keys]?.elements ?? []).compactMap { key -> JSONTree? in
            labels?[key.string ?? ""].map { ["key": key, "operator": sign, "values": [$0]] }
        }
        if !expressions.isEmpty { holder[path: path] = .array((holder[path: path]?.elements ?? []) + expressions) }
    }

    /// Adds the Job's UID to its selector, and its UID and name to the labels of its pod template.
    private static func selectPods(of job: inout JSONTree) {
        guard job[path: ["spec", "manualSelector"]] != .boolean(true) else { return }
        let (uid, name) = (job["metadata"]?["uid"] ?? "", job["metadata"]?["name"] ?? "")
        for prefix in ["batch.kubernetes.io/", ""] {
            for (label, value) in [("controller-uid", uid), ("job-name", name)] {
                let path = ["spec", "template", "metadata", "labels", prefix + label]
                if job[path: path] == nil { job[path: path] = value }
            }
        }
        // As in the real server, a job without labels gets those of its template.
        if job["metadata"]?["labels"] == nil {
            job[path: ["metadata", "labels"]] = job[path: ["spec", "template", "metadata", "labels"]]
        }
        job[path: ["spec", "selector", "matchLabels", "batch.kubernetes.io/controller-uid"]] = uid
    }
}
