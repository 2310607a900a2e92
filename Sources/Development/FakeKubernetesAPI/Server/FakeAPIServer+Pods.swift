import HTTPTransport
import KubernetesAPI

extension FakeAPIServer {
    /// Deletes the object. An object with finalizers, or a bound pod with a grace period, only gets a
    /// `deletionTimestamp`.
    mutating func delete(_ target: RequestTarget, _ name: String, _ request: HTTPRequest) throws(APIFailure) -> JSONTree
    {
        let kind = target.kind
        let sent = try Self.deleteOptions(request, target)
        var target = target
        if sent["dryRun"]?.elements.contains("All") ?? false { target.options["dryRun"] = "All" }
        let isOrphaning = sent["orphanDependents"].map { $0 == .boolean(true) ? "Orphan" : "Background" }
        let asked = sent["propagationPolicy"]?.string ?? target.options["propagationPolicy"] ?? isOrphaning
        let policy = asked ?? (kind.orphansByDefault ? "Orphan" : nil)
        if asked == nil, kind.builtInKind == "Job" { self.warnOfOrphans() }
        var old = try self.existing(target, name)
        for field in ["uid", "resourceVersion"] {
            if let wanted = sent["preconditions"]?[field], wanted != old["metadata"]?[field] {
                var failure = APIFailure.conflict(
                    kind, name, "the \(field) in the precondition is not the \(field) of the object")
                failure.details = APIFailure.details(name, kind.group, kind == .namespaces ? kind.plural : kind.kind)
                throw failure
            }
        }
        if kind == .namespaces { return try self.terminate(target, name) }
        if kind == .priorityClasses, Validation.systemPriorities[name] != nil {
            throw .forbidden(kind, name, "this is a system priority class and cannot be deleted")
        }
        if let policy {
            // The propagation policy of this request replaces that of an earlier delete request.
            let own: [String: JSONTree] = ["Foreground": "foregroundDeletion", "Orphan": "orphan"]
            let others = Self.finalizers(old).filter { !own.values.contains($0) }
            let finalizers = others + (own[policy].map { [$0] } ?? [])
            old[path: ["metadata", "finalizers"]] = finalizers.isEmpty ? nil : .array(finalizers)
        }
        if kind == .definitions, !target.isDryRun { return self.abolish(old, at: target.key(name)) }
        let isRunningPod =
            kind.kind == "Pod" && old[path: ["spec", "nodeName"]]?.string ?? "" != ""
            && !["Succeeded", "Failed"].contains(old[path: ["status", "phase"]]?.string ?? "")
        var grace: Int64 = 0
        if isRunningPod {
            let asked = sent["gracePeriodSeconds"]?.integer ?? target.options["gracePeriodSeconds"].flatMap(Int64.init)
            grace = asked ?? old[path: ["spec", "terminationGracePeriodSeconds"]]?.integer ?? 30
            if grace < 0 { grace = 1 }
        }
        if target.isDryRun { return kind.returnsDeleted ? old : Self.success(kind, name, old) }
        let isMarked = old["metadata"]?["deletionTimestamp"] != nil
        let oldGrace = old["metadata"]?["deletionGracePeriodSeconds"]?.integer ?? 0
        guard grace > 0 || !Self.finalizers(old).isEmpty else {
            guard kind.kind == "Pod" else {
                self.store.write(nil, at: target.key(name))
                return kind.returnsDeleted ? old : Self.success(kind, name, old)
            }
            // A pod always gets a `deletionTimestamp` before it is removed, even without a grace period. Watches see
            // both steps.
            var last = old
            if !isMarked { Self.countDeletion(&last) }
            last[path: ["metadata", "deletionTimestamp"]] = self.timestamp
            last[path: ["metadata", "deletionGracePeriodSeconds"]] = 0
            self.store.write(last, at: target.key(name))
            self.store.write(nil, at: target.key(name))
            return last
        }
        // A repeated delete request can only shorten a pod's grace period.
        guard !isMarked || isRunningPod && grace < oldGrace else { return old }
        var marked = old
        if !isMarked, kind.hasGeneration { Self.countDeletion(&marked) }
        let (deadline, overflow) = self.now().addingReportingOverflow(min(grace, Int64(Int32.max)))
        marked[path: ["metadata", "deletionTimestamp"]] = .string(Self.timestamp(overflow ? self.now() : deadline))
        marked[path: ["metadata", "deletionGracePeriodSeconds"]] = .integer(grace)
        return self.store.write(marked, at: target.key(name)) ?? .null
    }

    /// Warns that deleting a Job orphans its pods. The warning is added once per request, however many Jobs are
    /// deleted.
    private mutating func warnOfOrphans() {
        let text =
            "child pods are preserved by default when jobs are deleted; set propagationPolicy=Background to remove them "
            + "or set propagationPolicy=Orphan to suppress this warning"
        if !self.warnings.contains(text) { self.warnings.append(text) }
    }

    /// The deletion options in the body. They are validated together with the options in the query.
    static func deleteOptions(_ request: HTTPRequest, _ target: RequestTarget) throws(APIFailure) -> JSONTree {
        let sent = request.body.isEmpty ? [:] : try Self.object(request)
        if let found = sent["kind"]?.string, found != "DeleteOptions" {
            throw .badRequest("no kind \"\(found)\" is registered for deletion: DeleteOptions is expected")
        }
        if let mismatch = BuiltInType.deleteOptions.mismatch(sent) { throw .badRequest(mismatch.message) }
        if let grace = target.options["gracePeriodSeconds"], Int64(grace) == nil {
            throw .badRequest("strconv.ParseInt: parsing \"\(grace)\": invalid syntax")
        }
        var causes: [APIFailure.Cause] = []
        let policy = sent["propagationPolicy"]?.string ?? target.options["propagationPolicy"]
        if let policy, sent["orphanDependents"] ?? .null != .null {
            causes.append(
                .invalid(
                    "propagationPolicy", "\"\(policy)\": orphanDependents and deletionPropagation cannot be both set"))
        }
        if let policy, !["Foreground", "Background", "Orphan"].contains(policy) {
            causes.append(.notSupported("propagationPolicy", policy, ["Foreground", "Background", "Orphan", "nil"]))
        }
        for stage in sent["dryRun"]?.elements ?? [] where stage != "All" {
            causes.append(.notSupported("dryRun", stage.string ?? "", ["All"]))
        }
        guard causes.isEmpty else { throw .invalid(group: "meta.k8s.io", kind: "DeleteOptions", "", causes) }
        return sent
    }

    /// Increments `metadata.generation`, because the start of a deletion counts as a change of the spec.
    private static func countDeletion(_ object: inout JSONTree) {
        let generation = object["metadata"]?["generation"]?.integer ?? 0
        object[path: ["metadata", "generation"]] = .integer(generation + 1)
    }

    private static func success(_ kind: ResourceKind, _ name: String, _ object: JSONTree) -> JSONTree {
        var details = APIFailure.details(name, kind.group, kind.plural)
        details["uid"] = object["metadata"]?["uid"]
        return ["kind": "Status", "apiVersion": "v1", "metadata": [:], "status": "Success", "details": details]
    }

    /// Reads the body of a request to a pod's subresource, such as an Eviction or a Binding. The body must name the
    /// pod.
    mutating func readAction(
        _ type: String, _ target: RequestTarget, _ name: String, _ request: HTTPRequest
    ) throws(APIFailure) -> JSONTree {
        let sent = try Self.object(request)
        let (version, kind) = (sent["apiVersion"]?.string ?? "", sent["kind"]?.string ?? "")
        let isOld = version == "policy/v1beta1" && type == "policy/v1.Eviction"
        guard version.isEmpty && kind.isEmpty || "\(version).\(kind)" == type || isOld else {
            throw .badRequest("the body is a \(kind) of \(version), the path wants a \(type)")
        }
        guard let shape = BuiltInType.all[type] else { return sent }
        if let mismatch = shape.mismatch(sent) { throw .badRequest(mismatch.message) }
        self.warnings += shape.unknownFields(sent).map { "unknown field \"\($0)\"" }
        let read = shape.written(sent)
        guard read["metadata"]?["name"]?.string == name else {
            throw .badRequest("name in URL does not match name in \(kind) object")
        }
        if let namespace = read["metadata"]?["namespace"]?.string, namespace != target.namespace {
            throw .badRequest("the namespace of the object does not match the namespace on the request")
        }
        return read
    }

    /// Binds a pod to a node. The node need not exist.
    mutating func bind(_ target: RequestTarget, _ name: String, _ binding: JSONTree) throws(APIFailure) -> JSONTree {
        let done: JSONTree = ["kind": "Status", "apiVersion": "v1", "metadata": [:], "status": "Success", "code": 201]
        let (kind, node) = (
            binding[path: ["target", "kind"]]?.string ?? "", binding[path: ["target", "name"]]?.string ?? ""
        )
        guard ["", "Node"].contains(kind) else {
            throw .failed("target.kind: Unsupported value: \"\(kind)\": supported values: \"Node\"")
        }
        guard !node.isEmpty else { throw .failed("target.name: Required value") }
        var pod = try self.existing(target, name)
        for field in ["uid", "resourceVersion"] {
            if let wanted = binding["metadata"]?[field], wanted != pod["metadata"]?[field] {
                throw .conflict(target.kind, name, "the \(field) in the precondition is not the \(field) of the pod")
            }
        }
        if pod["metadata"]?["deletionTimestamp"] != nil {
            throw Self.bindingConflict(name, "pod \(name) is being deleted, cannot be assigned to a host")
        }
        if let current = pod[path: ["spec", "nodeName"]]?.string {
            throw Self.bindingConflict(name, "pod \(name) is already assigned to node \"\(current)\"")
        }
        if pod[path: ["spec", "schedulingGates"]] != nil {
            throw Self.bindingConflict(name, "pod \(name) has non-empty .spec.schedulingGates")
        }
        if target.isDryRun { return done }
        pod[path: ["spec", "nodeName"]] = .string(node)
        for field in ["annotations", "labels"] {
            for member in binding["metadata"]?[field]?.members ?? [] {
                pod[path: ["metadata", field, member.key]] = member.value
            }
        }
        self.copyZone(of: node, to: &pod)
        pod[path: ["status", "nominatedNodeName"]] = nil
        let others = (pod[path: ["status", "conditions"]]?.elements ?? []).filter { $0["type"] != "PodScheduled" }
        let scheduled: JSONTree = [
            "type": "PodScheduled", "status": "True", "lastProbeTime": .null, "lastTransitionTime": self.timestamp,
        ]
        pod[path: ["status", "conditions"]] = .array(others + [scheduled])
        self.store.write(pod, at: target.key(name))
        return done
    }

    /// Copies the node's zone and region labels to the pod.
    func copyZone(of node: String, to pod: inout JSONTree) {
        let state = self.store.objects[ObjectStore.Key(kind: .nodes, namespace: "", name: node)]
        for label in ["topology.kubernetes.io/region", "topology.kubernetes.io/zone"] {
            if let value = state?[path: ["metadata", "labels", label]], pod[path: ["metadata", "labels", label]] == nil
            {
                pod[path: ["metadata", "labels", label]] = value
            }
        }
    }

    private static func bindingConflict(_ name: String, _ why: String) -> APIFailure {
        APIFailure(
            code: 409, reason: "Conflict",
            message: "Operation cannot be fulfilled on pods/binding \"\(name)\": \(why)",
            details: APIFailure.details(name, "", "pods/binding"))
    }
}
