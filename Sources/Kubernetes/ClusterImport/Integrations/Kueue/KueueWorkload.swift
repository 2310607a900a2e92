import KubernetesAPI
import KueueAdmission
import SchedulingModel

/// Kueue's `Workload`: the pod sets of one job of any kind, and the quota that it holds.
struct KueueWorkload: ObjectReadable {
    let metadata: ObjectMeta
    /// In the order of `queued.podSets`.
    private(set) var templates: [PodTemplateSpec] = []
    private(set) var queued: QueuedWorkload
    /// Nil unless the workload holds quota.
    private(set) var assignment: [AdmissionAnswer.AssignedPodSet]?
    /// Kueue's own words for why the workload has not started.
    private(set) var reason: (code: String?, message: String?)
    /// Whether the pods run in another cluster.
    let isDelegated: Bool
    private let conditions: [String: (condition: Condition, seconds: Int64?)]

    init?(reading fields: ObjectReader) {
        guard let metadata = fields.namedMetadata(), let spec = fields.requiredObject("spec") else { return nil }
        let status = fields.object("status")
        self.metadata = metadata
        self.isDelegated = status?.has("clusterName") ?? false
        let conditions = status?.objects("conditions").compactMap { fields in
            Condition(reading: fields).map { ($0.type, ($0, fields.timestamp("lastTransitionTime"))) }
        }
        self.conditions = Dictionary(conditions ?? []) { $1 }
        let owner = metadata.controller ?? (metadata.ownerReferences.count == 1 ? metadata.ownerReferences[0] : nil)
        let name = WorkloadName(
            kind: owner?.kind ?? "Workload", namespace: metadata.planNamespace, name: owner?.name ?? metadata.name)
        self.queued = QueuedWorkload(name: name, localQueue: spec.string("queueName") ?? "", podSets: [])
        self.queued.priority = Int32(clamping: spec.integer("priority") ?? 0)
        self.queued.uid = metadata.uid ?? ""
        self.queued.queuedSeconds = self.requeuedSeconds ?? metadata.creationSeconds ?? .max
        for set in spec.objects("podSets") {
            guard let template = set.requiredObject("template").flatMap(PodTemplateSpec.init) else { return nil }
            self.templates.append(template)
            self.queued.podSets.append(Self.podSet(set, template, status))
        }
        let times = self.templates.map {
            RunTime(
                limitSeconds: $0.spec.activeDeadlineSeconds,
                estimateSeconds: $0.metadata.annotations[DeadlineAnnotations.runTime].flatMap(
                    DeadlineAnnotations.seconds)
            ).statedSeconds ?? .max
        }
        let longest = min(times.max() ?? .max, spec.integer("maximumExecutionTimeSeconds") ?? .max)
        self.queued.runSeconds = longest < .max ? longest : nil
        if let status, let admission = status.object("admission") {
            self.readAdmission(admission, status)
        } else if spec.boolean("active") == false {
            self.queued.state = .blocked(.deactivated)
            self.reason = (self.conditions["Evicted"]?.condition.reason, self.conditions["Evicted"]?.condition.message)
        } else if let refusal = self.conditions["QuotaReserved"]?.condition {
            self.queued.state = .refused
            self.reason = (refusal.reason, refusal.message)
        }
    }

    /// Whether the condition is true.
    func has(_ type: String) -> Bool { self.conditions[type]?.condition.status == "True" }

    /// After these evictions a workload goes to the end of its queue.
    private var requeuedSeconds: Int64? {
        guard self.has("Evicted"), let (condition, seconds) = self.conditions["Evicted"] else { return nil }
        return ["PodsReadyTimeout", "AdmissionCheck"].contains(condition.reason) ? seconds : nil
    }

    private static func podSet(_ fields: ObjectReader, _ template: PodTemplateSpec, _ status: ObjectReader?) -> PodSet {
        let pod = Pod(metadata: template.metadata, spec: template.spec)
        var set = PodSet(fields.string("name") ?? "main", count: fields.count("count") ?? 1, like: pod, admitted: pod)
        set.count = max(0, set.count - Self.finishedCount(of: set.name, status))
        set.minCount = fields.count("minCount")
        // Kueue's own sum has the defaults of LimitRanges and the transformations of its configuration.
        if set.count > 0, let stated = status?.objects("resourceRequests").first(named: set.name) {
            let total = ResourceAmounts(asked: stated.quantities("resources"))
            set.requests = ResourceAmounts()
            for entry in total.entries where entry.name != .pods {
                set.requests[entry.name] = max(0, entry.amount / Int64(set.count))
            }
        }
        return set
    }

    /// The pods that have succeeded, and whose quota is free again.
    private static func finishedCount(of podSet: String, _ status: ObjectReader?) -> Int {
        status?.objects("reclaimablePods").first(named: podSet)?.count("count") ?? 0
    }

    private mutating func readAdmission(_ admission: ObjectReader, _ status: ObjectReader) {
        var holding = QueuedWorkload.Holding(
            clusterQueue: admission.string("clusterQueue") ?? "", usage: [:],
            sinceSeconds: self.conditions["QuotaReserved"]?.seconds ?? .max)
        holding.isEvicted = self.has("Evicted")
        if self.has("Admitted"), let since = self.conditions["Admitted"]?.seconds {
            holding.endSeconds = self.queued.runSeconds.map(since.addingSaturated)
        }
        let assignments = admission.objects("podSetAssignments")
        self.assignment = self.queued.podSets.map { set in
            let assigned = assignments.first(named: set.name)
            let flavors = assigned?.stringMap("flavors") ?? [:]
            let admitted = assigned?.count("count") ?? set.count
            let count = min(admitted, set.count)
            for entry in ResourceAmounts(asked: assigned?.quantities("resourceUsage") ?? [:]).entries {
                guard let flavor = flavors[entry.name.rawValue], admitted > 0 else { continue }
                holding.usage[FlavorResource(flavor, entry.name), default: 0] +=
                    Int128(max(0, entry.amount)) * Int128(count) / Int128(admitted)
            }
            return .init(count: count, flavors: Set(flavors.values).sorted())
        }
        self.queued.state = .holding(holding)
        guard let check = status.objects("admissionChecks").first(where: { $0.string("state") != "Ready" }) else {
            return
        }
        let message = check.string("message")?.nonEmpty.map { ": \($0)" } ?? ""
        self.reason = (check.string("state"), "admission check \(check.string("name") ?? "without a name")\(message)")
    }
}

extension [ObjectReader] {
    fileprivate func first(named name: String) -> ObjectReader? { self.first { $0.string("name") ?? "main" == name } }
}

extension PodSet {
    /// - Parameters:
    ///   - pod: As its template has it. Kueue chooses flavors by the template's selector and tolerations.
    ///   - admitted: The same pod with the requests that the API server adds.
    init(_ name: String, count: Int, like pod: Pod, admitted: Pod) {
        self.init(name: name, count: count, requests: ReadDemand(admitted).effective)
        self.nodeSelector = pod.spec.nodeSelector
        self.requiredNodeAffinity = pod.spec.affinity?.requiredNodes.map(NodeSelector.init)
        self.tolerations = pod.spec.tolerations.map(Toleration.init)
        let annotations = pod.metadata.annotations
        let levels = [KueueKeys.topologyRequired, KueueKeys.topologyPreferred, KueueKeys.sliceTopology]
            .compactMap { annotations[$0]?.nonEmpty }
        let hasNoLevel = annotations[KueueKeys.unconstrained] != nil || annotations[KueueKeys.sliceConstraints] != nil
        self.topologyLevels = levels.isEmpty && !hasNoLevel ? nil : levels
        self.group = annotations[KueueKeys.podSetGroup]?.nonEmpty
    }
}
