import KubernetesAPI

/// Validates workloads: objects from which controllers create pods.
extension Validation {
    static func deployment(_ deployment: JSONTree, old: JSONTree?) -> [Cause] {
        let (status, spec) = (deployment["status"] ?? [:], deployment["spec"] ?? [:])
        let deadline = spec["progressDeadlineSeconds"]?.integer ?? .max
        let isEarly = deadline <= spec["minReadySeconds"]?.integer ?? 0
        let counted = ["updatedReplicas", "readyReplicas", "availableReplicas"]
        return self.size(deployment) + self.template(deployment, runsForever: true)
            + self.isFixed(deployment, old, ["spec", "selector"]) + self.strategy(deployment)
            + (isEarly ? [.invalid("spec.progressDeadlineSeconds", "must be greater than minReadySeconds")] : [])
            + self.counts(status, ["replicas"] + counted, upTo: "replicas")
    }

    static func workload(_ object: JSONTree, _ old: JSONTree?) -> [Cause] {
        var causes = self.size(object) + self.template(object, runsForever: true)
        if object["kind"] == "ReplicaSet" {
            let counted = ["fullyLabeledReplicas", "readyReplicas", "availableReplicas"]
            causes += self.counts(object["status"] ?? [:], ["replicas"] + counted, upTo: "replicas")
        }
        let rolling = object[path: ["spec", "updateStrategy", "rollingUpdate"]] ?? [:]
        if object["kind"] == "DaemonSet", ![nil, 0, "0%"].contains(rolling["maxSurge"]),
            ![nil, 0, "0%"].contains(rolling["maxUnavailable"])
        {
            let path = "spec.updateStrategy.rollingUpdate.maxSurge"
            causes.append(.invalid(path, "may not be set when maxUnavailable is non-zero"))
        }
        if object["kind"] == "StatefulSet", let policy = object[path: ["spec", "podManagementPolicy"]]?.string,
            !["OrderedReady", "Parallel"].contains(policy)
        {
            causes.append(.invalid("spec.podManagementPolicy", "\"\(policy)\": must be 'OrderedReady' or 'Parallel'"))
        }
        guard let old else { return causes }
        guard object["kind"] == "StatefulSet" else { return causes + self.isFixed(object, old, ["spec", "selector"]) }
        let free = [
            "replicas", "ordinals", "template", "updateStrategy", "persistentVolumeClaimRetentionPolicy",
            "minReadySeconds", "revisionHistoryLimit",
        ]
        let fixed = [object, old].map { side in
            JSONTree.object((side["spec"]?.members ?? []).filter { !free.contains($0.key) })
        }
        if !self.isSame(fixed[0], fixed[1]) {
            causes.append(
                .forbidden("spec", "updates to statefulset spec for fields other than the mutable ones are forbidden"))
        }
        return causes
    }

    static func job(_ job: JSONTree, _ old: JSONTree?) -> [Cause] {
        var causes: [Cause] = []
        let policy = job[path: ["spec", "template", "spec", "restartPolicy"]]?.string ?? ""
        let place = "spec.template.spec.restartPolicy"
        if policy == "Always" {
            causes.append(.required(place, "valid values: \"OnFailure\", \"Never\""))
        } else if !["Never", "OnFailure"].contains(policy) {
            causes.append(.notSupported(place, policy, ["OnFailure", "Never"]))
        }
        for (index, rule) in (job[path: ["spec", "podFailurePolicy", "rules"]]?.elements ?? []).enumerated()
        where rule["onExitCodes"] == nil && rule["onPodConditions"] == nil {
            let text = "specifying one of OnExitCodes and OnPodConditions is required"
            causes.append(.invalid("spec.podFailurePolicy.rules[\(index)]", text))
        }
        let chosen = job[path: ["spec", "selector", "matchLabels"]]?.members ?? []
        if job[path: ["spec", "manualSelector"]] != .boolean(true), chosen.count > 1 {
            causes.append(.invalid("spec.selector", "`selector` not auto-generated"))
            causes += self.unmatched(job)
        }
        let (completions, parallelism) = (job[path: ["spec", "completions"]], job[path: ["spec", "parallelism"]])
        let isIndexed = job[path: ["spec", "completionMode"]] == "Indexed"
        if isIndexed, completions == nil {
            causes.append(.required("spec.completions", "when completion mode is Indexed"))
        }
        guard let old else { return causes }
        let isSuspended = old[path: ["spec", "suspend"]] == .boolean(true)
        // An Indexed Job can be resized by setting `completions` and `parallelism` to the same value.
        let isResized = isIndexed && completions == parallelism
        return causes + (isResized ? [] : self.isFixed(job, old, ["spec", "completions"]))
            + self.isFixed(job, old, ["spec", "selector"]) + self.isFixed(job, old, ["spec", "completionMode"])
            + (isSuspended ? [] : self.isFixed(job, old, ["spec", "template"]))
    }

    // MARK: Parts

    private static func size(_ object: JSONTree) -> [Cause] {
        guard let replicas = object[path: ["spec", "replicas"]]?.integer, replicas < 0 else { return [] }
        return [.invalid("spec.replicas", "\(replicas): must be greater than or equal to 0")]
    }

    /// Validates the selector, and the template that it must match.
    private static func template(_ object: JSONTree, runsForever: Bool) -> [Cause] {
        var causes: [Cause] = []
        let selector = object[path: ["spec", "selector"]] ?? .null
        if selector == .null {
            causes.append(.required("spec.selector", ""))
        } else if selector.members.allSatisfy({ $0.value.members.isEmpty && $0.value.elements.isEmpty }) {
            let kind = object["kind"]?.string?.lowercased() ?? ""
            causes.append(.invalid("spec.selector", "{}: empty selector is invalid for \(kind)"))
        }
        causes += self.unmatched(object)
        if runsForever, let policy = object[path: ["spec", "template", "spec", "restartPolicy"]]?.string,
            policy != "Always"
        {
            causes.append(.notSupported("spec.template.spec.restartPolicy", policy, ["Always"]))
        }
        return causes
    }

    /// An error if the selector does not match the labels of the template.
    private static func unmatched(_ object: JSONTree) -> [Cause] {
        let labels = object[path: ["spec", "template", "metadata", "labels"]]
        let selector = object[path: ["spec", "selector"]] ?? .null
        let isMatched =
            selector != .null
            && ObjectSelector(selector: selector).matches(["metadata": ["labels": labels ?? [:]]])
        let text = "\(labels?.text ?? "null"): `selector` does not match template `labels`"
        return isMatched ? [] : [.invalid("spec.template.metadata.labels", text)]
    }

    /// Validates the status of a job that is reported as finished.
    static func finishedJob(_ status: JSONTree) -> [Cause] {
        func has(_ type: JSONTree) -> Bool {
            (status["conditions"]?.elements ?? []).contains { $0["type"] == type && $0["status"] == "True" }
        }
        let (isComplete, isFailed) = (has("Complete"), has("Failed"))
        guard isComplete || isFailed else { return [] }
        var causes: [Cause] = []
        if status["startTime"] == nil {
            causes.append(.required("status.startTime", "startTime is required for finished job"))
        }
        if isComplete, status["completionTime"] == nil {
            causes.append(.required("status.completionTime", "completionTime is required for Complete jobs"))
        }
        if isComplete, !has("SuccessCriteriaMet") {
            let text = "cannot set Complete=True condition without the SuccessCriteriaMet=true condition"
            causes.append(.invalid("status.conditions", text))
        }
        if isFailed, !has("FailureTarget") {
            let text = "cannot set Failed=True condition without the FailureTarget=true condition"
            causes.append(.invalid("status.conditions", text))
        }
        if let active = status["active"]?.integer, active > 0 {
            causes.append(.invalid("status.active", "\(active): active>0 is invalid for finished job"))
        }
        return causes
    }

    static func cronJob(_ job: JSONTree) -> [Cause] {
        var causes: [Cause] = []
        let schedule = job[path: ["spec", "schedule"]]?.string ?? ""
        if !schedule.isEmpty, !schedule.hasPrefix("@"), schedule.split(separator: " ").count != 5 {
            causes.append(.invalid("spec.schedule", "\"\(schedule)\": expected exactly 5 fields"))
        }
        if job["metadata"]?["name"]?.string?.utf8.count ?? 0 > 52 {
            causes.append(.invalid("metadata.name", "must be no more than 52 characters"))
        }
        return causes
    }

    static func autoscaler(_ autoscaler: JSONTree) -> [Cause] {
        let (most, least) = (
            autoscaler[path: ["spec", "maxReplicas"]]?.integer ?? 0,
            autoscaler[path: ["spec", "minReplicas"]]?.integer ?? 1
        )
        var causes: [Cause] = []
        if least < 1 { causes.append(.invalid("spec.minReplicas", "\(least): must be greater than or equal to 1")) }
        if most < 1 { causes.append(.required("spec.maxReplicas", "must be set and greater than 0")) }
        if most < least {
            causes.append(.invalid("spec.maxReplicas", "\(most): must be greater than or equal to `minReplicas`"))
        }
        return causes
    }

    private static func strategy(_ deployment: JSONTree) -> [Cause] {
        let strategy = deployment[path: ["spec", "strategy"]] ?? [:]
        let (type, known) = (strategy["type"]?.string ?? "", ["Recreate", "RollingUpdate"])
        if !known.contains(type) { return [.notSupported("spec.strategy", type, known)] }
        let rolling = strategy["rollingUpdate"] ?? .null
        if type == "Recreate" {
            let why = "may not be specified when strategy `type` is 'Recreate'"
            return rolling == .null ? [] : [.forbidden("spec.strategy.rollingUpdate", why)]
        }
        let isNothing = { (value: JSONTree?) in value == 0 || value == "0%" }
        guard isNothing(rolling["maxUnavailable"]), isNothing(rolling["maxSurge"]) else { return [] }
        let field = "spec.strategy.rollingUpdate.maxUnavailable"
        return [.invalid(field, "\(rolling["maxUnavailable"]?.text ?? ""): may not be 0 when `maxSurge` is 0")]
    }

    /// The counts must not be negative, and none may be larger than the field `limit`.
    private static func counts(_ status: JSONTree, _ fields: [String], upTo limit: String) -> [Cause] {
        var causes = fields.compactMap { field -> Cause? in
            guard let count = status[field]?.integer, count < 0 else { return nil }
            return .invalid("status.\(field)", "\(count): must be greater than or equal to 0")
        }
        let most = status[limit]?.integer ?? 0
        for field in fields where status[limit] != nil && status[field]?.integer ?? 0 > most {
            causes.append(.invalid("status.\(field)", "cannot be greater than status.\(limit)"))
        }
        return causes
    }
}
