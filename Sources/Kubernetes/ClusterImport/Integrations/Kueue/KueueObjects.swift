import KubernetesAPI
import KueueAdmission
import SchedulingModel

// Kueue's configuration objects, in the versions `v1beta2` and `v1beta1`.

struct WireClusterQueue: ObjectReadable {
    var rules = ClusterQueue()
    /// The admission checks, each with the flavors that it is limited to.
    var checks: [(name: String, flavors: [String])] = []
    var stopPolicy: String?
    var ordersByUsage: Bool
    /// Kueue's condition `Active`; nil if Kueue has not seen the queue.
    var activity: Condition?
    /// Kueue reports a share only if fair sharing is on.
    var reportsShare: Bool
    var reservedUsage: QuotaUsage = [:]
    var reservingCount: Int

    init?(reading fields: ObjectReader) {
        guard let spec = fields.requiredObject("spec") else { return nil }
        self.rules.cohort = (spec.string("cohortName") ?? spec.string("cohort"))?.nonEmpty
        self.rules.quotas = spec.quotas
        self.rules.weight = spec.fairWeight
        self.rules.resourceGroups = spec.objects("resourceGroups").map { group in
            .init(
                resources: group.strings("coveredResources").map { ResourceName($0) },
                flavors: group.objects("flavors").compactMap { $0.string("name") })
        }
        self.rules.namespaceSelector = spec.object("namespaceSelector", as: WireLabelSelector.self)
            .map { LabelSelector($0) }
        self.rules.isStrictFIFO = spec.string("queueingStrategy") == "StrictFIFO"
        Self.readPolicies(spec, into: &self.rules)
        self.checks = spec.strings("admissionChecks").map { ($0, []) }
        for check in spec.object("admissionChecksStrategy")?.objects("admissionChecks") ?? [] {
            if let name = check.string("name") { self.checks.append((name, check.strings("onFlavors"))) }
        }
        self.stopPolicy = spec.stopPolicy
        self.ordersByUsage = spec.object("admissionScope")?.string("admissionMode") == "UsageBasedAdmissionFairSharing"
        let status = fields.object("status")
        self.activity = status?.objects("conditions", as: Condition.self).first { $0.type == "Active" }
        self.reportsShare = status?.has("fairSharing") ?? false
        self.reservingCount = status?.count("reservingWorkloads") ?? 0
        for (key, resource) in status?.flavorResources("flavorsReservation") ?? [] {
            self.reservedUsage[key] = resource.amount("total", of: key.resource)
        }
    }

    private static func readPolicies(_ spec: ObjectReader, into rules: inout ClusterQueue) {
        let preemption = spec.object("preemption")
        let policy = ClusterQueue.PreemptionPolicy.self
        rules.withinClusterQueue = preemption?.choice("withinClusterQueue", as: policy) ?? .never
        rules.reclaimWithinCohort = preemption?.choice("reclaimWithinCohort", as: policy) ?? .never
        if let borrow = preemption?.object("borrowWithinCohort"), borrow.string("policy") == "LowerPriority" {
            rules.borrowWithinCohortThreshold = Int32(clamping: borrow.integer("maxPriorityThreshold") ?? .max)
        }
        let fungibility = spec.object("flavorFungibility")
        rules.triesNextFlavorBeforeBorrowing = fungibility?.string("whenCanBorrow") == "TryNextFlavor"
        rules.triesNextFlavorBeforePreempting =
            fungibility?.string("whenCanPreempt") ?? "TryNextFlavor" == "TryNextFlavor"
        rules.prefersPreemptionToBorrowing = fungibility?.string("preference") == "PreemptionOverBorrowing"
    }
}

struct WireCohort: ObjectReadable {
    var cohort = Cohort()

    init(reading fields: ObjectReader) {
        guard let spec = fields.object("spec") else { return }
        self.cohort.parent = (spec.string("parentName") ?? spec.string("parent"))?.nonEmpty
        self.cohort.quotas = spec.quotas
        self.cohort.weight = spec.fairWeight
    }
}

struct WireLocalQueue: ObjectReadable {
    var queue: LocalQueue

    init?(reading fields: ObjectReader) {
        guard let spec = fields.requiredObject("spec"), let name = spec.requiredString("clusterQueue") else {
            return nil
        }
        self.queue = LocalQueue(clusterQueue: name)
        self.queue.isStopped = spec.stopPolicy != nil
    }
}

struct WireFlavor: ObjectReadable {
    var nodeLabels: [String: String]
    var nodeTaints: [Node.Taint]
    var tolerations: [PodSpec.Toleration]
    var topologyName: String?

    init(reading fields: ObjectReader) {
        let spec = fields.object("spec")
        self.nodeLabels = spec?.stringMap("nodeLabels") ?? [:]
        self.nodeTaints = spec?.objects("nodeTaints", as: Node.Taint.self) ?? []
        self.tolerations = spec?.objects("tolerations", as: PodSpec.Toleration.self) ?? []
        self.topologyName = spec?.string("topologyName")?.nonEmpty
    }
}

extension ObjectReader {
    /// Nil if the queue is not stopped.
    fileprivate var stopPolicy: String? { self.string("stopPolicy").flatMap { $0 == "None" ? nil : $0.nonEmpty } }

    fileprivate var fairWeight: Double { max(0, self.object("fairSharing")?.quantity("weight")?.approximateUnits ?? 1) }

    fileprivate var quotas: [FlavorResource: Quota] {
        var quotas: [FlavorResource: Quota] = [:]
        for (key, resource) in self.objects("resourceGroups").flatMap({ $0.flavorResources("flavors") }) {
            quotas[key] = Quota(
                nominal: resource.amount("nominalQuota", of: key.resource) ?? 0,
                borrowingLimit: resource.amount("borrowingLimit", of: key.resource),
                lendingLimit: resource.amount("lendingLimit", of: key.resource))
        }
        return quotas
    }

    /// The resources in a list of flavors.
    fileprivate func flavorResources(_ key: String) -> [(key: FlavorResource, fields: ObjectReader)] {
        self.objects(key).flatMap { flavor in
            flavor.objects("resources").compactMap { resource in
                guard let name = flavor.requiredString("name"), let own = resource.requiredString("name") else {
                    return nil
                }
                return (FlavorResource(name, ResourceName(own)), resource)
            }
        }
    }

    fileprivate func amount(_ key: String, of resource: ResourceName) -> Int128? {
        self.quantity(key).map { Int128(max(0, ResourceAmounts(asked: [resource.rawValue: $0])[resource])) }
    }
}
