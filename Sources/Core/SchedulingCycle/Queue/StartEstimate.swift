import SchedulingModel

/// Estimates when running pods free their devices.
///
/// A pod that states its run time ends then. Any other pod is taken to have even odds of running as long again as it
/// has so far, which is roughly what production traces show.
struct StartEstimate {
    private struct Running {
        let devices: Double
        /// Nil if no run time is stated.
        let secondsLeft: Double?
        let ageSeconds: Double

        func chanceOfEnding(within seconds: Double) -> Double {
            self.secondsLeft.map { $0 <= seconds ? 1 : 0 } ?? seconds / (seconds + self.ageSeconds + 600)
        }
    }

    private let pods: [Running]
    private let now: Int64
    /// The devices that are expected to be free after each of `horizons`.
    private let freed: [Double]
    /// Beyond this many devices the present pods say little, and the time grows in proportion.
    private let turnover: Double
    /// When limits have ended all the pods, and how many devices are free then. Nil if a pod has no limit.
    private let limit: (seconds: Int64, devices: Double)?

    /// From 30 seconds to about a year.
    private static let horizons = Array(sequence(first: 30.0) { $0 < 3e7 ? $0 * 1.5 : nil })

    /// Nil if nothing is known about the run time of any pod.
    init?(_ pods: [PodState], idleDeviceCount: Int = 0, atSeconds now: Int64) {
        guard pods.contains(where: { $0.runningSinceSeconds > 0 || $0.runTime.isStated || $0.node == nil }) else {
            return nil
        }
        let running = pods.map { pod in
            let end = pod.isLeaving ? now : pod.runTime.expectedEnd(atSeconds: now)
            let hasRun = pod.node != nil && pod.runningSinceSeconds > 0
            return Running(
                devices: Double(pod.deviceThousandths) / 1000, secondsLeft: end.map { Double($0 - now) },
                ageSeconds: hasRun ? Double(max(0, now - pod.runningSinceSeconds)) : 0)
        }
        self.pods = running
        self.now = now
        self.freed = Self.horizons.map { seconds in
            running.reduce(0) { $0 + $1.devices * $1.chanceOfEnding(within: seconds) }
        }
        self.turnover = running.reduce(0) { $0 + $1.devices * ($1.secondsLeft == nil ? 0.5 : 1) }
        let ends = pods.compactMap { $0.isLeaving ? now : $0.runTime.latestEnd(atSeconds: now) }
        let devices = running.reduce(Double(idleDeviceCount)) { $0 + $1.devices }
        self.limit = ends.count == pods.count ? ends.max().map { ($0, devices) } : nil
    }

    /// The start of a workload that needs this many devices together with those ahead of it.
    ///
    /// Later arrivals overtake it and earlier ones are cancelled, so the real wait spreads widely. On the traces, four
    /// in five waits are less than twice the time in which the devices are expected to be freed.
    func start(needing devices: Double) -> ExpectedStart {
        let needed = min(devices, self.turnover)
        let horizon = Self.horizons[min(self.freed.partitionPoint { $0 < needed }, Self.horizons.count - 1)]
        return self.range(upTo: 2 * horizon * max(1, devices / max(self.turnover, 0.001)), from: 0, needing: devices)
    }

    /// The start of a workload that waits for all of the pods. The range ends when that has happened with a chance of
    /// four in five.
    var startAfterAll: ExpectedStart {
        let stated = self.pods.compactMap(\.secondsLeft).max() ?? 0
        let unstated = self.pods.filter { $0.secondsLeft == nil }
        let horizon = Self.horizons.first { seconds in
            unstated.reduce(1) { $0 * $1.chanceOfEnding(within: seconds) } >= 0.8
        }
        return self.range(upTo: max(1.25 * stated, horizon ?? .infinity), from: stated / 2, needing: 0)
    }

    /// The range ends no later than the limits that free the needed devices.
    private func range(upTo latest: Double, from earliest: Double, needing devices: Double) -> ExpectedStart {
        var longest = 10 * 365 * 86_400.0
        if let limit, devices <= limit.devices { longest = min(longest, max(60, Double(limit.seconds - self.now))) }
        return .estimate(
            earliestSeconds: self.now.addingSaturated(Int64(min(earliest, longest))),
            latestSeconds: self.now.addingSaturated(Int64(min(max(latest, 300), longest))))
    }
}
