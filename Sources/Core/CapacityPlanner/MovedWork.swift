import SchedulingModel

/// What pods lose if they are moved together, and for how long the move can save money.
struct MovedWork {
    let pods: [PodState]
    /// Seconds since 1970.
    let nowSeconds: Int64

    /// The work that the pods lose. A move is optional, so it does not count on its notice. Infinite unless all resume or
    /// serve: to save money, Berth neither ends work nor has it repeated.
    func lostHours(_ prices: StopPrices) -> Double {
        guard self.pods.allSatisfy({ $0.stopCost.kind <= .resumes }) else { return .infinity }
        return Double(prices.lostSeconds(of: self.pods, withNotice: false, atSeconds: self.nowSeconds)) / 3600
    }

    /// The most that a later interruption loses.
    func laterLossHours(_ prices: StopPrices) -> Double {
        Double(prices.lostSeconds(of: self.pods, withNotice: false, atSeconds: 0)) / 3600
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

    private func hoursRun(by pod: PodState) -> Double {
        pod.runningSinceSeconds > 0 ? Double(max(0, self.nowSeconds - pod.runningSinceSeconds)) / 3600 : .infinity
    }
}
