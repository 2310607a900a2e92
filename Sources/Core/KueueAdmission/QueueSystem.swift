package import SchedulingModel

/// Kueue's queues, cohorts and flavors. The fields have the meaning that Kueue's API gives them.
package struct QueueSystem: Sendable {
    package var flavors: [String: ResourceFlavor] = [:]
    package var clusterQueues: [String: ClusterQueue] = [:]
    /// A cohort that is only named has no entry.
    package var cohorts: [String: Cohort] = [:]
    package var localQueues: [LocalQueue.Key: LocalQueue] = [:]
    /// The labels of the namespaces that are known.
    package var namespaces: [String: [String: String]] = [:]
    package var settings = KueueSettings()

    package init() {}
}

/// The parts of Kueue's configuration file that change which workloads it admits.
package struct KueueSettings: Sendable {
    package enum Strategy: String, Sendable {
        case finalShare = "LessThanOrEqualToFinalShare"
        case initialShare = "LessThanInitialShare"
    }

    /// Whether the file was read. If not, the other fields are Kueue's defaults.
    package var isKnown = false
    /// Nil if nothing shows whether fair sharing is on.
    package var sharesFairly: Bool?
    package var strategies: [Strategy] = [.finalShare, .initialShare]
    package var excludedResourcePrefixes: [String] = []
    package var ignoresUndeclaredResources = false

    package init() {}
}

/// One resource of one flavor: the unit in which Kueue counts quota.
package struct FlavorResource: Hashable, Comparable, Sendable {
    package let flavor: String
    package let resource: ResourceName

    package init(_ flavor: String, _ resource: ResourceName) {
        self.flavor = flavor
        self.resource = resource
    }

    package static func < (lhs: Self, rhs: Self) -> Bool { (lhs.flavor, lhs.resource) < (rhs.flavor, rhs.resource) }
}

/// Amounts in the units of `ResourceAmounts`. 128 bits hold every sum and product of the input without overflow.
package typealias QuotaUsage = [FlavorResource: Int128]

package struct Quota: Sendable {
    package var nominal: Int128
    package var borrowingLimit: Int128?
    package var lendingLimit: Int128?

    package init(nominal: Int128, borrowingLimit: Int128? = nil, lendingLimit: Int128? = nil) {
        self.nominal = nominal
        self.borrowingLimit = borrowingLimit
        self.lendingLimit = lendingLimit
    }
}

package struct ResourceFlavor: Sendable {
    package var nodeLabels: [String: String] = [:]
    package var nodeTaints: [Taint] = []
    package var tolerations: [Toleration] = []
    /// The label keys of the flavor's topology; empty if these are unknown. Nil if the flavor is not topology-aware.
    package var topologyLevels: [String]?

    package init() {}
}

package struct Cohort: Sendable {
    package var parent: String?
    package var quotas: [FlavorResource: Quota] = [:]
    package var weight = 1.0

    package init() {}
}

package struct LocalQueue: Sendable {
    package typealias Key = NamespacedName<LocalQueue>

    package var clusterQueue: String
    package var isStopped = false

    package init(clusterQueue: String) { self.clusterQueue = clusterQueue }
}

package struct ClusterQueue: Sendable {
    /// Resources that a pod set gets from one flavor, and the flavors in the order in which Kueue tries them.
    package struct ResourceGroup: Sendable {
        package var resources: [ResourceName]
        package var flavors: [String]

        package init(resources: [ResourceName], flavors: [String]) {
            self.resources = resources
            self.flavors = flavors
        }
    }

    package enum PreemptionPolicy: String, Sendable, CaseIterable {
        case never = "Never"
        case lowerPriority = "LowerPriority"
        case lowerOrNewerEqualPriority = "LowerOrNewerEqualPriority"
        case any = "Any"
    }

    package var cohort: String?
    package var resourceGroups: [ResourceGroup] = []
    package var quotas: [FlavorResource: Quota] = [:]
    package var weight = 1.0
    /// Nil selects no namespace.
    package var namespaceSelector: LabelSelector?
    package var isStrictFIFO = false
    /// Why the queue admits nothing; nil if it is active.
    package var inactivity: String?
    /// Quota that is held by workloads which the input lacks.
    package var unlistedUsage: QuotaUsage = [:]

    package var withinClusterQueue = PreemptionPolicy.never
    package var reclaimWithinCohort = PreemptionPolicy.never
    /// The highest priority that a borrowing workload may preempt in other queues; nil if it may preempt none.
    package var borrowWithinCohortThreshold: Int32?

    package var triesNextFlavorBeforeBorrowing = false
    package var triesNextFlavorBeforePreempting = true
    package var prefersPreemptionToBorrowing = false

    package init() {}

    func groupIndex(of resource: ResourceName) -> Int? {
        self.resourceGroups.firstIndex { $0.resources.contains(resource) }
    }
}
