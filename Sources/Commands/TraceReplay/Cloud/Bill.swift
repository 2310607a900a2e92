import SchedulingModel

/// What the bought machines of a replay have cost, and how late the jobs have ended.
package struct Bill: Sendable {
    package private(set) var usd = 0.0
    /// The part that paid for GPUs without a running job, also while their machines booted.
    package private(set) var idleUSD = 0.0
    /// The part that paid for loading checkpoints, and for work that was done before.
    package private(set) var repeatedUSD = 0.0
    /// The shares of the paid GPU time: on spot machines, idle, and repeated.
    package private(set) var shares = (spot: 0.0, idle: 0.0, repeated: 0.0)
    /// A job's end, minus its submission and its duration. The mean is weighted by GPUs.
    package let meanDelayMinutes: Double
    package let restartCount: Int
    package let machineCount: Int

    package init(_ outcomes: [JobOutcome], machines: [BoughtMachine], on cluster: JobCluster) {
        let finished = outcomes.filter { $0.failure == nil }
        let delay = finished.reduce(0) { $0 + Double($1.waitSeconds + $1.lostSeconds) * Double($1.job.gpus) }
        self.meanDelayMinutes = delay / 60 / Double(max(1, finished.reduce(0) { $0 + $1.job.gpus }))
        self.restartCount = outcomes.reduce(0) { $0 + max(0, $1.runs.count - 1) }
        self.machineCount = machines.count
        var (paid, spot, used, repeated) = (0.0, 0.0, 0.0, 0.0)
        for machine in machines {
            let seconds = Double(machine.endSeconds - machine.launchSeconds)
            self.usd += seconds * machine.usdPerSecond
            paid += seconds * Double(machine.gpuCount)
            if machine.offering.key.capacityType == .spot { spot += seconds * Double(machine.gpuCount) }
        }
        self.idleUSD = self.usd
        for outcome in outcomes {
            let lost = Double(outcome.lostSeconds) / Double(max(1, outcome.runningSeconds))
            for run in outcome.runs {
                let gpuSeconds = Double(run.endSeconds - run.startSeconds) * Double(cluster.gpusPerPod(of: outcome.job))
                for node in run.nodes where node >= cluster.nodeCount {
                    let machine = machines[node - cluster.nodeCount]
                    let usd = gpuSeconds / Double(max(1, machine.gpuCount)) * machine.usdPerSecond
                    (used, repeated) = (used + gpuSeconds, repeated + gpuSeconds * lost)
                    (self.idleUSD, self.repeatedUSD) = (self.idleUSD - usd, self.repeatedUSD + usd * lost)
                }
            }
        }
        if paid > 0 { self.shares = (spot / paid, (paid - used) / paid, repeated / paid) }
    }
}

extension BoughtMachine {
    var usdPerSecond: Double { Double(self.offering.pricePerHourMicroUSD) / 1e6 / 3600 }
}
