import SchedulingModel

/// For how long some pods are likely to keep a machine.
///
/// A job that states no run time has an even chance to run twice as long again as it has so far, or for an hour if
/// that is more: the jobs of production traces that last, last long. Workloads end independently of each other.
struct Lifetime {
    /// The expected time until the last pod ends.
    let hours: Double
    /// Whether the pods' stated ends, or a service among them, decide that time.
    let isCertain: Bool

    private static let stepCount: Int = 16

    /// - Parameters:
    ///   - hours: The period. Later times do not count.
    ///   - now: Seconds since 1970.
    init(of pods: [PodState], within hours: Double, atSeconds now: Int64) {
        let stepHours: Double = hours / Double(Self.stepCount)
        // Pods without devices can usually be moved off a machine with devices.
        let users: [PodState] = pods.contains(where: \.usesDevices) ? pods.filter(\.usesDevices) : pods
        var gangs: Set<PodGroupKey> = []
        let workloads: [PodState] = users.filter { $0.group.map { gangs.insert($0).inserted } ?? true }
        let chances: [Double] = (0..<Self.stepCount).map { step in
            let time: Double = (Double(step) + 0.5) * stepHours
            return 1 - workloads.reduce(1) { $0 * (1 - Self.chance(that: $1, runsFor: time, atSeconds: now)) }
        }
        self.hours = chances.reduce(0, +) * stepHours
        self.isCertain = chances.allSatisfy { $0 == 0 || $0 == 1 }
    }

    private static func chance(that pod: PodState, runsFor hours: Double, atSeconds now: Int64) -> Double {
        let remaining: Double = MovedWork(pods: [pod], nowSeconds: now).remainingHours
        if pod.runTime.expectedEnd(atSeconds: now) != nil { return hours < remaining ? 1 : 0 }
        return 1 / (1 + hours / max(1, remaining))
    }
}
