import SchedulingModel

/// Pods whose devices Berth cannot take back, although the pods themselves would allow that, and what they hold.
struct FirmPods: Sendable {
    private(set) var pods: [PodKey: PodState] = [:]
    /// By owner, and by the rank that the pods would otherwise have.
    private(set) var thousandthsByRank: [String: [FillRank: Int]] = [:]
    private(set) var servingThousandthsByOwner: [String: Int] = [:]

    init() {}

    init(_ pods: [PodState], _ policy: QueuePolicy) {
        for pod in pods { self.insert(pod, policy) }
    }

    /// Leaves out a pod that is firm by itself.
    mutating func insert(_ pod: PodState, _ policy: QueuePolicy) {
        guard pod.yieldsToGuarantees, !pod.isBriefJob, !pod.isTerminating, pod.fillRank != .firm,
            self.pods.updateValue(pod, forKey: pod.key) == nil
        else { return }
        self.count(pod, sign: 1, policy)
    }

    mutating func remove(_ key: PodKey, _ policy: QueuePolicy) {
        if let pod = self.pods.removeValue(forKey: key) { self.count(pod, sign: -1, policy) }
    }

    private mutating func count(_ pod: PodState, sign: Int, _ policy: QueuePolicy) {
        let (size, owner): (Int, String) = (sign * pod.cardThousandths, policy.owner(of: pod))
        self.thousandthsByRank[owner, default: [:]][pod.fillRank, default: 0] += size
        if pod.yieldsAfterJobs { self.servingThousandthsByOwner[owner, default: 0] += size }
    }
}
