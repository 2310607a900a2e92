import KubernetesAPI
import SchedulingModel

/// Finds workloads for which no pods are planned although they may need some.
struct UnplannedWorkloads {
    private(set) var doubts: [InputDoubt] = []

    /// - Parameters:
    ///   - known: Objects of kinds that plans support.
    ///   - others: Objects of all other kinds.
    ///   - hooks: Manifests that are not planned because they are applied later.
    ///   - running: Workloads whose manifest changes running pods. Stopping them is what such a manifest asks for.
    init(known: [ManifestObject], others: [ManifestObject], hooks: [ManifestObject] = [], running: Set<WorkloadID> = [])
    {
        let makers = Makers(known)
        let suspended = known.filter { Self.isSuspended($0) && !makers.isMade($0) && !running.contains($0.workloadID) }
        self.add(suspended, "(suspended); they start with suspend: false; to plan them, set that in a copy")
        let paused = known.filter(\.isPausedBeforeItsStart)
        self.add(paused, "(paused); to include them, set paused: false in a copy of the manifest")
        let workloads = known.filter { Self.isWorkload($0) && !Self.isFinished($0) && !makers.isMade($0) }
        self.add(workloads.filter(\.isBeingDeleted), "(being deleted)")
        for (manager, managed) in Dictionary(grouping: workloads, by: \.foreignManager).sorted(by: {
            $0.key ?? "" < $1.key ?? ""
        }) {
            guard let manager else { continue }
            self.add(
                managed.filter { !$0.isBeingDeleted },
                "(managedBy: \(manager), so no controller in this cluster creates their pods)")
        }
        let timed = known.filter {
            ObjectKind.of($0) == .cronJob && !Self.isSuspended($0) && Self.requestsAccelerator($0.value)
        }
        self.add(timed, "(run on a schedule); to include them, create a Job from the jobTemplate")
        let empty = known.filter { Self.wantsNoPods($0) && ($0.uid.isEmpty || Self.requestsAccelerator($0.value)) }
            .filter { !makers.isMade($0) && !running.contains($0.workloadID) }
        self.add(empty, "(0 replicas); to include them, set more replicas in a copy of the manifest")
        let sets = known.filter { ObjectKind.of($0) == .daemonSet && $0.uid.isEmpty }
        self.add(sets, "(new DaemonSets), although they will use resources on each node")
        let templates = Set(others.filter { Self.isTemplate($0) && Self.requestsAccelerator($0.value) }.map(\.key.name))
        let exported = Dictionary(others.filter { !$0.uid.isEmpty }.map { ($0.workloadID, $0) }) { first, _ in first }
        let unknown = others.filter { object in
            guard !Self.isDeclaration(object), !makers.isMade(object),
                Self.runsOnAccelerators(object) || Self.refers(object, to: templates)
            else { return false }
            // A manifest that differs from the exported object changes pods that run.
            let before = exported[object.workloadID]
            let runs = before.map { TemplateComparison.isSame(object.value["spec"], as: $0.value["spec"]) } ?? false
            return !makers.hasPods(object, countsRunningPods: runs)
        }
        self.add(
            unknown, "(unknown kinds that request GPUs); to include them, add the pods that their controllers create")
        let later = hooks.filter { $0.kind == "Pod" || Self.isWorkload($0) }
        self.add(later, "(hooks for tests, failures or removal, which an installation does not start)", isLoss: false)
        if let doubt = KustomizationReview.doubt(others, besides: known) { self.doubts.append(doubt) }
    }

    /// - Parameter reason: Text that follows the names in the message.
    private mutating func add(_ objects: [ManifestObject], _ reason: String, isLoss: Bool = true) {
        guard !objects.isEmpty else { return }
        let names = objects.map(\.title).sorted()
        self.doubts.append(
            InputDoubt(
                .unplannedWorkloads, "no pods are planned for \(InputDoubt.list(names)) \(reason)", objects: names,
                isLoss: isLoss && objects.contains { $0.uid.isEmpty }))
    }

    // MARK: Object properties

    private static func isWorkload(_ object: ManifestObject) -> Bool {
        ObjectKind.of(object).map { WorkloadObject.kindsByName[$0.name] != nil } ?? false
    }

    private static func isSuspended(_ object: ManifestObject) -> Bool {
        guard self.isWorkload(object), !object.isBeingDeleted, object.foreignManager == nil else { return false }
        return object.isSuspended && !self.isFinished(object)
    }

    /// Whether the workload is scaled to 0.
    private static func wantsNoPods(_ object: ManifestObject) -> Bool {
        guard !object.isBeingDeleted, let field = ObjectKind.of(object)?.workload?.scaleField else { return false }
        return object.value["spec"]?[field]?.integer == 0 && !self.isFinished(object)
    }

    static func isFinished(_ object: ManifestObject) -> Bool {
        let status = object.value["status"]
        // A pod, a Volcano Job and a RayJob have no such condition.
        let states = [status?["phase"], status?["state"]?["phase"], status?["jobDeploymentStatus"]]
        let ends = ["Complete", "Completed", "Failed", "Succeeded"]
        if states.contains(where: { $0?.string.map(ends.contains) ?? false }) { return true }
        return status?["conditions"]?.elements.contains { condition in
            ends.contains(condition["type"]?.string ?? "")
                && condition["status"]?.string == "True"
        } ?? false
    }

    /// Whether the object is only a template, a copy or a limit, so that it creates no pods itself.
    private static func isDeclaration(_ object: ManifestObject) -> Bool {
        // An OpenShift Template looks like a declaration, but contains objects to apply.
        // Knative runs the pods of a Configuration.
        if ["template.openshift.io", "serving.knative.dev"].contains(object.group), object.kind != "Revision" {
            return false
        }
        let endings = [
            "Template", "TrainingRuntime", "ServingRuntime", "Revision", "Class", "Quota", "Policy", "Queue", "Flavor",
            "Definition",
            "Configuration",
        ]
        return endings.contains(where: object.kind.hasSuffix)
            || ["ConfigMap", "Secret", "Event", "LimitRange", "NodePool", "NodeClaim", "MachineSet"].contains(
                object.kind)
    }

    private static func isTemplate(_ object: ManifestObject) -> Bool {
        ["Template", "Runtime"].contains(where: object.kind.hasSuffix)
    }

    /// Whether a manifest names one of the templates, as a Workflow names its WorkflowTemplate.
    private static func refers(_ object: ManifestObject, to templates: Set<String>) -> Bool {
        guard !templates.isEmpty, object.uid.isEmpty, object.group.contains("."), !object.group.hasSuffix(".k8s.io"),
            let spec = object.value["spec"]
        else { return false }
        var open = [spec]
        while let value = open.popLast() {
            if let text = value.string, templates.contains(text) { return true }
            open += value.members.map(\.value) + value.elements.map(\.self)
        }
        return false
    }

    /// Whether the object needs accelerators. Some kinds always do, but may name a machine type, a model or a profile
    /// instead of a GPU resource.
    private static func runsOnAccelerators(_ object: ManifestObject) -> Bool {
        let kinds = ["NIMService", "NIMPipeline", "DynamoGraphDeploymentRequest", "InferenceService", "ModelService"]
        return object.group == "kaito.sh" || kinds.contains(object.kind) || self.requestsAccelerator(object.value)
    }

    /// Fields whose text may name an accelerator: KubeAI's resource profiles, KubeVirt's devices, and the manifests or chart
    /// values that Fleet, Argo and k3s embed.
    private static let textKeys: Set = [
        "resourceProfile", "deviceName", "content", "podSpecPatch", "manifest", "values", "valuesContent",
    ]

    private static let claimKeys: Set = ["resourceClaims", "draResources"]

    /// Whether the field gives a number of GPUs, as `gpuCount`, `requestGPU` and `spark.executor.resource.gpu.amount` do.
    /// Run:ai writes `gpu: {value: 2}`.
    private static func countsAccelerators(_ key: String, _ member: JSONValue) -> Bool {
        let amount = member["value"] ?? member
        guard amount.number ?? amount.string.flatMap({ Double($0) }) ?? 0 > 0 else { return false }
        // Keys with a domain are labels or annotations, which describe machines.
        let name = key.lowercased()
        return name.contains("gpu") && !name.contains("/") || name == "acceleratorcount"
    }

    /// Whether any `resources` field, at any depth, requests an accelerator.
    static func requestsAccelerator(_ root: JSONValue) -> Bool {
        // A list instead of recursion, so that deep nesting cannot overflow the stack.
        var open = [root]
        while let value = open.popLast() {
            if let name = value["name"]?.string, value["quantity"] != nil, ResourceName(name).isAccelerator {
                return true
            }
            for (key, member) in value.members where key != "status" {
                // Also matches `computeResources` and `resourcesPerNode`, which some projects use.
                if key.lowercased().contains("resource"), self.namesAccelerator(member) { return true }
                if Self.countsAccelerators(key, member) { return true }
                if key == "gpus", member.elements.contains(where: \.isObject) { return true }
                if Self.claimKeys.contains(key), member.elements.contains(where: \.isObject) { return true }
                if key == "resources", member["claims"] != nil { return true }
                if key == "annotations", DeclaredShare.kaiAnnotations.contains(where: { member[$0] != nil }) {
                    return true
                }
                if Self.textKeys.contains(key), Self.mentionsAccelerator(member.string) { return true }
                if member.isObject || member.kind == .array { open.append(member) }
            }
            open += value.elements.filter { $0.isObject || $0.kind == .array }
        }
        return false
    }

    /// Whether a field named `resources`, at any depth, names an accelerator.
    static func hasAcceleratorResources(_ value: JSONValue) -> Bool {
        value.hasMember { $0 == "resources" && self.namesAccelerator($1) }
    }

    private static func mentionsAccelerator(_ text: String?) -> Bool {
        guard let text else { return false }
        return text.contains("-gpu-") || text.contains("nvidia.com/gpu") || text.contains("amd.com/gpu")
            || text.hasPrefix("nvidia.com/")
    }

    /// Whether `resources` asks for an accelerator: directly, in `limits` or `requests`, or in the `custom` map that
    /// BentoML puts inside these two.
    private static func namesAccelerator(_ resources: JSONValue) -> Bool {
        let limits = ["limits", "requests"].compactMap { resources[$0] }
        return ([resources] + limits + limits.compactMap { $0["custom"] }).contains { amounts in
            amounts.members.contains { name, amount in
                (name == "gpu" || name == "volcano.sh/vgpu-number" || ResourceName(name).isAccelerator)
                    && !amount.isObject && amount.string != "0"
                    && amount.integer != 0
            }
        }
    }
}

/// Which objects created others, according to owner references and generated names.
private struct Makers {
    private var names: Set<String> = []
    private var owners: Set<WorkloadID> = []
    private var pods: [String: [ManifestObject]] = [:]

    init(_ objects: [ManifestObject]) {
        for object in objects {
            self.names.insert(Self.id(object.kind, object.key.namespace, object.key.name))
            if let controller = object.controller { self.owners.insert(controller) }
            if object.kind == "Pod" { self.pods[object.planNamespace, default: []].append(object) }
        }
    }

    /// Whether one of the object's owners is in the input. The owner is then planned or reported instead.
    func isMade(_ object: ManifestObject) -> Bool {
        object.value["metadata"]?["ownerReferences"]?.elements.contains { owner in
            self.names.contains(Self.id(owner["kind"]?.string ?? "", object.key.namespace, owner["name"]?.string ?? ""))
        } ?? false
    }

    /// Whether the input has pods of this object. A pod counts if its name starts with the object's, and it has no
    /// controller or a label with the object's name.
    ///
    /// - Parameter countsRunningPods: False if only manifests of pods with accelerators count.
    func hasPods(_ object: ManifestObject, countsRunningPods: Bool) -> Bool {
        if countsRunningPods, self.owners.contains(object.workloadID) { return true }
        let name = object.key.name
        return self.pods[object.planNamespace]?.contains { pod in
            pod.key.name.hasPrefix("\(name)-")
                && (countsRunningPods || pod.uid.isEmpty && UnplannedWorkloads.requestsAccelerator(pod.value))
                && (pod.controller.map { $0.name == name } ?? true || pod.labels.values.contains(name))
        } ?? false
    }

    private static func id(_ kind: String, _ namespace: String, _ name: String) -> String {
        "\(kind) \(namespace)/\(name)"
    }
}
