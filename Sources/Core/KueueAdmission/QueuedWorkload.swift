package import SchedulingModel

/// One of Kueue's Workloads, or the Workload that Kueue would create for a manifest.
package struct QueuedWorkload: Sendable {
    package enum State: Sendable {
        /// Kueue has not decided yet, or the workload does not exist yet.
        case undecided
        /// Kueue has tried the workload and keeps it waiting.
        case refused
        /// The workload is not in its queue, whatever quota is free.
        case blocked(AdmissionObstacle)
        case holding(Holding)
    }

    /// The quota of a workload that Kueue has admitted, or reserved quota for.
    package struct Holding: Sendable {
        package var clusterQueue: String
        package var usage: QuotaUsage
        /// Seconds since 1970.
        package var sinceSeconds: Int64
        /// Whether the workload is evicted, and keeps its quota only until its pods have stopped.
        package var isEvicted = false
        /// When its pods are expected to have ended.
        package var endSeconds: Int64?

        package init(clusterQueue: String, usage: QuotaUsage, sinceSeconds: Int64) {
            self.clusterQueue = clusterQueue
            self.usage = usage
            self.sinceSeconds = sinceSeconds
        }
    }

    package var name: WorkloadName
    package var localQueue: String
    package var podSets: [PodSet]
    package var priority: Int32 = 0
    /// When the workload entered its queue, in seconds since 1970; the largest number if it does not exist yet.
    package var queuedSeconds = Int64.max
    /// How long the workload states that it runs.
    package var runSeconds: Int64?
    /// Breaks ties between victims.
    package var uid = ""
    package var state = State.undecided

    package init(name: WorkloadName, localQueue: String, podSets: [PodSet]) {
        self.name = name
        self.localQueue = localQueue
        self.podSets = podSets
    }

    /// The order within a queue: priority, then age, then name.
    func precedes(_ other: QueuedWorkload) -> Bool {
        (other.priority, self.queuedSeconds, self.name) < (self.priority, other.queuedSeconds, other.name)
    }
}

/// The object that users know a workload by, such as its Job.
package struct WorkloadName: Hashable, Comparable, Sendable, CustomStringConvertible {
    package var kind: String
    package var namespace: String
    package var name: String

    package init(kind: String, namespace: String, name: String) {
        self.kind = kind
        self.namespace = namespace
        self.name = name
    }

    /// Stands for a workload whose name the reader may not see.
    static let hidden = WorkloadName(kind: "", namespace: "", name: "")

    package var description: String {
        self == .hidden ? "a workload of another namespace" : "\(self.kind) \(self.namespace)/\(self.name)"
    }

    package static func < (lhs: Self, rhs: Self) -> Bool {
        (lhs.namespace, lhs.name, lhs.kind) < (rhs.namespace, rhs.name, rhs.kind)
    }
}

/// The pods of a workload that come from one template.
package struct PodSet: Hashable, Sendable {
    package var name: String
    package var count: Int
    /// The fewest pods with which the workload accepts admission; nil if it needs all.
    package var minCount: Int?
    /// The requests of one pod of the set.
    package var requests: ResourceAmounts
    package var nodeSelector: [String: String] = [:]
    package var requiredNodeAffinity: NodeSelector?
    package var tolerations: [Toleration] = []
    /// The label keys that the pod set's topology request names; nil if it has no such request.
    package var topologyLevels: [String]?
    /// Pod sets of one group get the same flavors.
    package var group: String?

    package init(name: String, count: Int, requests: ResourceAmounts) {
        self.name = name
        self.count = count
        self.requests = requests
    }

    /// Whether the selector and affinity accept a flavor's labels. Conditions on other keys are ignored.
    func accepts(_ labels: [String: String]) -> Bool {
        guard self.nodeSelector.allSatisfy({ key, value in labels[key].map { $0 == value } ?? true }) else {
            return false
        }
        guard let terms = self.requiredNodeAffinity?.terms, !terms.isEmpty else { return true }
        return terms.contains { term in term.labels.allSatisfy { labels[$0.key] == nil || $0.matches(labels) } }
    }
}
