import SchedulingModel

/// Simulates a watch that delivers its events up to a minute late. It does not fail, so Berth does not know.
extension ChaosWorld {
    struct SlowWatch {
        /// A `kindIndex`.
        let kind: Int
        let lagMillis: Int64
        /// Later changes arrive in time, but not before the earlier ones.
        let untilMillis: Int64

        func mayLag(atMillis time: Int64) -> Bool { time < self.untilMillis + self.lagMillis }
    }

    mutating func slowDownWatch() {
        guard !self.isHealing else { return }
        self.after(40_000...40_000 + 4 * self.options.longestPauseMillis, .part(.slowWatches), for: .slowWatches)
        guard let index = self.leaseHolder else { return }
        // Pods and nodes most often, but also groups, budgets and launch claims.
        let kind: Int = [0, 0, 1, 1, 1, 2, 3, 4][self.random(in: 0...7, for: .slowWatches)]
        let lag: Int64 = Int64(self.random(in: 5000...55_000, for: .slowWatches))
        self.count("watch that lags")
        self.note("watch \(kind) of replica \(index) lags by \(lag) ms")
        self.replicas[index].slowWatch = SlowWatch(kind: kind, lagMillis: lag, untilMillis: self.now + 40_000)
        if kind == SimulatedStore.Change.podKind { self.replicas[index].slowPodWatch = self.replicas[index].slowWatch }
    }

    func extraLagMillis(of change: SimulatedStore.Change, for index: Int) -> Int64 {
        guard let slow = self.replicas[index].slowWatch, slow.kind == change.kindIndex, self.now < slow.untilMillis
        else { return 0 }
        return slow.lagMillis
    }

    /// Whether a slow watch may have hidden a pod from the replica when it made a call that lands now.
    func seesPodsLate(_ index: Int) -> Bool {
        let called: Int64 = self.now - 3000
        return self.replicas[index].slowPodWatch?.mayLag(atMillis: called) == true
            && self.replicas[index].lastDelivery[SimulatedStore.Change.podKind] > called
    }
}
