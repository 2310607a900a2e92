import SchedulingModel

/// What pods lose if they are moved together, and for how long the move can save money.
struct MovedWork {
    let pods: [PodState]
    /// Seconds since 1970.
    let nowSeconds: Int64

    /// The most work that one of the pods loses. Infinite unless all resume or serve: to save money, Berth neither ends
    /// work nor has it repeated.
    ///
    /// - Parameter usual: For pods that state no time between checkpoints.
    func lostHours(usually usual: Double) -> Double {
        self.pods.map { pod -> Double in
            let run = self.hoursRun(by: pod)
            switch pod.stopCost.kind {
            case .ends, .repeats: return .infinity
            case .serves, .resumes:
                guard let interval = Self.checkpointHours(of: pod.stopCost) else { return usual }
                return max(interval / 2, run < interval ? run : 0)
            }
        }.max() ?? usual
    }

    /// How long the pods' Jobs wait before they create new pods.
    var backOffHours: Double { Double(JobLosses(self.pods).waitSeconds(afterEvicting: self.pods)) / 3600 }

    /// How long the last pod is expected to run. A job that states no run time is expected to run twice as long again
    /// as it has so far: the jobs of production traces that last, last long.
    var remainingHours: Double {
        let users = self.pods.filter(\.usesDevices)
        return (users.isEmpty ? self.pods : users).map { pod -> Double in
            if let end = pod.runTime.expectedEnd(atSeconds: self.nowSeconds) {
                return Double(end - self.nowSeconds) / 3600
            }
            return pod.runTime.isService ? .infinity : 2 * self.hoursRun(by: pod)
        }.max() ?? 0
    }

    /// The optimiser of Swift 6.3.1 crashes if this is inlined.
    @inline(never)
    private static func checkpointHours(of cost: StopCost) -> Double? {
        cost.checkpointSeconds.map { Double($0) / 3600 }
    }

    private func hoursRun(by pod: PodState) -> Double {
        pod.runningSinceSeconds > 0 ? Double(max(0, self.nowSeconds - pod.runningSinceSeconds)) / 3600 : .infinity
    }
}
