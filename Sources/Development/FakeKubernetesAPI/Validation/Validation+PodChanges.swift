import KubernetesAPI

/// Validates changes to an existing pod.
extension Validation {
    /// Scheduling gates can only be removed. While a pod has a gate, its node selectors may become stricter, and its
    /// preferred node affinity may change. Tolerations may be added, images may change, and `activeDeadlineSeconds` may
    /// decrease. Everything else is immutable.
    static func podChange(_ pod: JSONTree, old: JSONTree) -> [Cause] {
        let (before, after) = (old["spec"] ?? [:], pod["spec"] ?? [:])
        for list in ["containers", "initContainers"]
        where before[list]?.elements.count ?? 0 != after[list]?.elements.count ?? 0 {
            return [.forbidden("spec.\(list)", "pod updates may not add or remove containers")]
        }
        var causes = ["containers", "initContainers"].flatMap { list in
            (after[list]?.elements ?? []).enumerated().filter { $1["image"]?.string ?? "" == "" }
                .map { Cause.required("spec.\(list)[\($0.offset)].image", "") }
        }
        let deadline = self.deadline(after, before)
        causes += deadline
        // As in the real server, no further rules are checked after an invalid deadline.
        if !deadline.isEmpty, after["activeDeadlineSeconds"] != nil { return causes }
        causes += self.tolerations(after, before) + self.addedGates(after, before)
        var rest = after
        for field in ["activeDeadlineSeconds", "schedulingGates", "tolerations"] { rest[field] = before[field] }
        for list in ["containers", "initContainers"] {
            let images = before[list]?.elements ?? []
            var index = 0
            Defaults.eachElement(&rest, [list]) { container in
                container["image"] = images[index]["image"]
                index += 1
            }
        }
        if before["schedulingGates"] != nil {
            causes += self.narrowing(after, before)
            rest["nodeSelector"] = before["nodeSelector"]
            rest[path: ["affinity", "nodeAffinity"]] = before[path: ["affinity", "nodeAffinity"]]
            if before["affinity"] == nil, rest["affinity"] == [:] { rest["affinity"] = nil }
        }
        if !self.isSame(rest, before) {
            causes.append(.forbidden("spec", "pod updates may not change fields other than the mutable ones"))
        }
        return causes
    }

    private static func deadline(_ after: JSONTree, _ before: JSONTree) -> [Cause] {
        guard let old = before["activeDeadlineSeconds"]?.integer else { return [] }
        let path = "spec.activeDeadlineSeconds"
        guard let new = after["activeDeadlineSeconds"]?.integer else {
            return [.invalid(path, "must not update from a positive integer to nil value")]
        }
        return new > old ? [.invalid(path, "\(new): must be less than or equal to previous value")] : []
    }

    private static func tolerations(_ after: JSONTree, _ before: JSONTree) -> [Cause] {
        func plain(_ toleration: JSONTree) -> JSONTree {
            var toleration = toleration
            toleration["tolerationSeconds"] = nil
            return ObjectForm.canonical(toleration)
        }
        let new = (after["tolerations"]?.elements ?? []).map(plain)
        guard (before["tolerations"]?.elements ?? []).allSatisfy({ new.contains(plain($0)) }) else {
            let text = "existing toleration can not be modified except its tolerationSeconds"
            return [.forbidden("spec.tolerations", text)]
        }
        // As in the real server, tolerations are validated again here.
        guard let type = BuiltInType.all["v1.Toleration"] else { return [] }
        return (after["tolerations"]?.elements ?? []).enumerated()
            .flatMap { self.values(type, $1, at: "spec.tolerations[\($0)]") }
    }

    private static func addedGates(_ after: JSONTree, _ before: JSONTree) -> [Cause] {
        let old = before["schedulingGates"]?.elements.map { $0["name"] } ?? []
        return (after["schedulingGates"]?.elements ?? []).enumerated().filter { !old.contains($1["name"]) }.map {
            .forbidden(
                "spec.schedulingGates[\($0)].name",
                "only deletion is allowed, but found new scheduling gate '\($1["name"]?.string ?? "")'")
        }
    }

    /// Node selectors may get additional keys, and required terms additional requirements. None may be removed.
    private static func narrowing(_ after: JSONTree, _ before: JSONTree) -> [Cause] {
        var causes: [Cause] = []
        let kept = (before["nodeSelector"]?.members ?? []).allSatisfy { after["nodeSelector"]?[$0.key] == $0.value }
        if !kept {
            causes.append(
                .invalid(
                    "spec.nodeSelector", "only additions to spec.nodeSelector are allowed (no mutations or deletions)"))
        }
        let required = ["affinity", "nodeAffinity", "requiredDuringSchedulingIgnoredDuringExecution"]
        guard let old = before[path: required] else { return causes }
        let path = "spec." + required.joined(separator: ".")
        let terms = after[path: required + ["nodeSelectorTerms"]]?.elements ?? []
        let oldTerms = old["nodeSelectorTerms"]?.elements ?? []
        guard terms.count == oldTerms.count else {
            return causes + [
                .invalid(
                    "\(path).nodeSelectorTerms",
                    "no additions/deletions to non-empty NodeSelectorTerms list are allowed")
            ]
        }
        for (index, (term, changed)) in zip(oldTerms, terms).enumerated() {
            let isNarrower = ["matchExpressions", "matchFields"].allSatisfy { list in
                let requirements = changed[list]?.elements ?? []
                return (term[list]?.elements ?? []).enumerated().allSatisfy { requirements.dropFirst($0).first == $1 }
            }
            if !isNarrower {
                causes.append(
                    .invalid(
                        "\(path).nodeSelectorTerms[\(index)]", "only additions are allowed (no mutations or deletions)")
                )
            }
        }
        return causes
    }

    // MARK: Status

    static func podStatus(_ pod: JSONTree, old: JSONTree) -> [Cause] {
        let (before, after) = (old["status"] ?? [:], pod["status"] ?? [:])
        var causes = (after["conditions"]?.elements ?? []).enumerated().flatMap { index, condition -> [Cause] in
            let type = condition["type"]?.string ?? ""
            if ["PodScheduled", "Ready", "Initialized"].contains(type) { return [] }
            return self.name(.qualified, type, at: "status.conditions[\(index)].Type")
        }
        if let node = after["nominatedNodeName"]?.string, after["nominatedNodeName"] != before["nominatedNodeName"] {
            causes += self.name(.subdomain, node, at: "status.nominatedNodeName")
            if old[path: ["spec", "nodeName"]] != nil {
                causes.append(
                    .forbidden("status.nominatedNodeName", "may not be set on pods that are already bound to a node"))
            }
        }
        if after["qosClass"] != before["qosClass"] { causes.append(.invalid("status.qosClass", "field is immutable")) }
        for (index, address) in (after["podIPs"]?.elements ?? []).enumerated() {
            causes += self.name(.address, address["ip"]?.string ?? "", at: "status.podIPs[\(index)]")
        }
        if let first = after["hostIPs"]?.elements.first, first["ip"] != after["hostIP"] {
            causes.append(.invalid("status.hostIPs[0].ip", "must be equal to `hostIP`"))
        }
        return causes + self.restarts(after, before, policy: old[path: ["spec", "restartPolicy"]])
    }

    /// A terminated container that the restart policy does not restart must stay terminated.
    private static func restarts(_ after: JSONTree, _ before: JSONTree, policy: JSONTree?) -> [Cause] {
        guard policy != "Always" else { return [] }
        let new = after["containerStatuses"]?.elements ?? []
        return (before["containerStatuses"]?.elements ?? []).enumerated().compactMap { index, status in
            guard let end = status[path: ["state", "terminated"]], policy == "Never" || end["exitCode"] == 0,
                new.contains(where: { $0["name"] == status["name"] && $0[path: ["state", "terminated"]] == nil })
            else { return nil }
            return .forbidden(
                "status.containerStatuses[\(index)].state", "may not be transitioned to non-terminated state")
        }
    }
}
