import SchedulingCycle
import SchedulingModel

/// What is left of each guarantee for work that another autoscaler buys for. Pods that have lost their gate count as placed.
struct GuaranteeRoom {
    private let policy: QueuePolicy
    private var left: [String: (forJobs: Int, forFirst: Int)]

    init(_ view: ClusterView) {
        self.policy = view.configuration.planner.queue
        self.left = self.policy.guarantees.mapValues { (1000 * $0, 1000 * $0) }
        guard !self.left.isEmpty else { return }
        for pod in view.pods.values where !pod.state.isTerminating && (pod.isRival || view.place(of: pod) != nil) {
            self.count(pod.state)
        }
    }

    /// Counts the pods of one workload. Returns false, and counts none, if they exceed their owner's guarantee.
    mutating func take(_ pods: [PodState]) -> Bool {
        guard !self.left.isEmpty, let pod = pods.first(where: \.usesDevices) else { return true }
        let rest: Int = self.left[self.policy.owner(of: pod)].map { Self.isFirst(pod) ? $0.forFirst : $0.forJobs } ?? 0
        guard pods.reduce(0, { $0 + $1.cardThousandths }) <= rest else { return false }
        for pod in pods { self.count(pod) }
        return true
    }

    private mutating func count(_ pod: PodState) {
        let owner: String = self.policy.owner(of: pod)
        self.left[owner]?.forJobs -= pod.cardThousandths
        if Self.isFirst(pod) { self.left[owner]?.forFirst -= pod.cardThousandths }
    }

    /// Services and work that cannot be stopped fill a guarantee first, so their team's jobs do not count for them.
    private static func isFirst(_ pod: PodState) -> Bool { pod.replica != nil || !pod.yieldsToGuarantees }
}
