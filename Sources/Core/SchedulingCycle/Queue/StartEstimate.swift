import SchedulingModel

/// Estimates when running pods free their devices.
///
/// A pod that states its run time ends then. Any other pod is taken to have even odds of running as long again as it
/// has so far, which is roughly what production traces show.
struct StartEstimate {
    struct Running {
        let devices: Double
        /// Nil if no run time is stated.
        let secondsLeft: Double?
        let ageSeconds: Double

        init(_ pod: PodState, atSeconds now: Int64) {
            self.devices = Double(pod.cardThousandths) / 1000
            self.secondsLeft = (pod.isLeaving ? now : pod.runTime.expectedEnd(atSeconds: now)).map { Double($0 - now) }
            self.ageSeconds = Double(pod.secondsRun(atSeconds: now) ?? 0)
        }

        /// The pod has ended by then with a chance of at least one in two.
        var likelySeconds: Double { self.secondsLeft ?? self.ageSeconds + 600 }

        func chanceOfEnding(within seconds: Double) -> Double {
            self.secondsLeft.map { $0 <= seconds ? 1 : 0 } ?? seconds / (seconds + self.likelySeconds)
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
    static let horizons = Array(sequence(first: 30.0) { $0 < 3e7 ? $0 * 1.5 : nil })

    /// Nil if nothing is known about the run time of any pod.
    init?(_ pods: [PodState], idleDeviceCount: Int = 0, atSeconds now: Int64) {
        guard pods.contains(where: { $0.runningSinceSeconds > 0 || $0.runTime.isStated || $0.node == nil }) else {
            return nil
        }
        let running = pods.map { Running($0, atSeconds: now) }
        self.pods = running
        self.now = now
        self.freed = Self.horizons.map { seconds in
            running.reduce(Double(idleDeviceCount)) { $0 + $1.devices * $1.chanceOfEnding(within: seconds) }
        }
        self.turnover = running.reduce(Double(idleDeviceCount)) { $0 + $1.devices } / 2
        let ends = pods.compactMap { $0.isLeaving ? now : $0.runTime.latestEnd(atSeconds: now) }
        let devices = running.reduce(Double(idleDeviceCount)) { $0 + $1.devices }
        self.limit = ends.count == pods.count ? ends.max().map { ($0, devices) } : nil
    }

    /// The start of a workload that needs this many devices together with those ahead of it.
    ///
    /// Smaller workloads pass larger ones, later arrivals overtake and earlier ones are cancelled, so the real wait spreads
    /// widely. The two factors are those of the job lists.
    ///
    /// - Parameter fit: When enough nodes have room for the workload alone.
    func start(needing devices: Double, notBefore fit: Delay) -> Delay {
        let needed = min(devices, self.turnover)
        let horizon = Self.horizons[min(self.freed.partitionPoint { $0 < needed }, Self.horizons.count - 1)]
        let seconds = horizon * max(1, devices / max(self.turnover, 0.001))
        return self.limiting(Delay(likely: seconds / 8, latest: 1.5 * seconds).notBefore(fit), needing: devices)
    }

    /// The start of a workload that waits for all of the pods.
    var startAfterAll: Delay {
        let stated = self.pods.compactMap(\.secondsLeft).max() ?? 0
        let unstated = self.pods.filter { $0.secondsLeft == nil }
        func seconds(withChance chance: Double) -> Double {
            sequence(first: 30.0) { $0 * 1.5 }.first { seconds in
                unstated.reduce(1) { $0 * $1.chanceOfEnding(within: seconds) } >= chance
            } ?? 0
        }
        let others = Delay(likely: seconds(withChance: 0.5), latest: seconds(withChance: 0.8))
        return self.limiting(others.notBefore(Delay(stated: stated)), needing: 0)
    }

    /// The delay ends no later than the limits that free the needed devices.
    private func limiting(_ delay: Delay, needing devices: Double) -> Delay {
        var longest = Double.infinity
        if let limit, devices <= limit.devices { longest = max(60, Double(limit.seconds - self.now)) }
        return Delay(
            earliest: min(delay.earliest, longest), likely: min(delay.likely, longest),
            latest: min(max(delay.latest, 300), longest))
    }
}

/// The seconds from now until something happens.
struct Delay {
    var earliest = 0.0
    /// It has happened by then with a chance of about one in two.
    var likely = 0.0
    /// It has happened by then with a chance of about four in five.
    var latest = 0.0

    func notBefore(_ other: Delay) -> Delay {
        Delay(
            earliest: max(self.earliest, other.earliest), likely: max(self.likely, other.likely),
            latest: max(self.latest, other.latest))
    }

    static func + (lhs: Delay, rhs: Delay) -> Delay {
        Delay(earliest: lhs.earliest + rhs.earliest, likely: lhs.likely + rhs.likely, latest: lhs.latest + rhs.latest)
    }
}

extension Delay {
    /// The end of a stated run time. A pod may end at any time before a limit, and miss an estimate in both directions.
    init(stated seconds: Double, isLimit: Bool = false) {
        self.init(earliest: isLimit ? 0 : seconds / 2, likely: seconds, latest: isLimit ? seconds : 1.25 * seconds)
    }
}
