import ClusterImport
import ControlLoop
import KubernetesClient
import PlanReport
import SchedulingModel

/// What the teams hold and pay now, from which the leader's counters grow.
struct TeamMeter {
    fileprivate var rates: [CostRate.Payer: CostRate] = [:]
    /// Until when the counters have counted; nil while this replica does not lead.
    fileprivate var countedMillis: Int64?
    /// The plan of `rates`, and the earliest time for the next look at a plan.
    fileprivate var review: (cycle: UInt64, nextMillis: Int64)?
    fileprivate(set) var freeGPUs: FreeGPUs?
    /// The teams that have series.
    fileprivate var teams: Set<String> = []

    /// Users choose the values of `queue.ownerLabel`. Further teams count under their namespaces.
    fileprivate static let teamLimit: Int = 1000
}

/// Counts dollars and evictions by team. Prometheus then answers for any period, also when the nodes are gone.
extension Controller {
    /// Runs until the task is cancelled.
    func keepCounting() async {
        while (try? await Task.sleep(for: .seconds(1))) != nil {
            // A leader that was frozen learns late that it has lost the lease. Another replica has counted meanwhile.
            guard self.loop.read({ $0.isLeader }), self.election.fence.isOpen else {
                (self.meter.countedMillis, self.meter.review, self.meter.freeGPUs) = (nil, nil, nil)
                continue
            }
            self.countCosts()
            await self.reviewRates()
        }
    }

    func count(_ stop: PodStop) {
        let team: String = self.label(of: self.configuration.queue.owner(of: stop.pod), in: stop.pod.key.namespace)
        self.metrics.add(.evictions, [stop.cause.rawValue, team])
    }

    private func countCosts() {
        guard let since = self.meter.countedMillis else { return }
        let now: Int64 = self.nowMillis
        let seconds: Double = Double(now - since) / 1000
        self.meter.countedMillis = now
        self.metrics.add(.countedTime, by: seconds)
        for (payer, rate) in self.meter.rates {
            let team: String = payer.namespace.isEmpty ? "" : self.label(of: payer.team, in: payer.namespace)
            let labels: [String] = [team, payer.namespace, payer.capacityType]
            self.metrics.add(.teamDollars, labels, by: rate.usdPerHour * seconds / 3600)
            self.metrics.add(.teamGPUTime, labels, by: rate.gpus * seconds)
        }
    }

    /// Takes the rates of a new plan. Prices and orders also change without one, so it looks again after a minute.
    private func reviewRates() async {
        guard let cycle = self.accepted?.plan.cycle, var priced = self.accepted?.report else { return }
        if let last = self.meter.review, self.nowMillis < last.nextMillis + (last.cycle == cycle ? 60_000 : 0) {
            return
        }
        // The pause grows with the cluster, as the work does.
        self.meter.review = (cycle, self.nowMillis + Int64(priced.snapshot.pods.count / 2))
        priced.fleet = await self.fleet()
        let (rates, free): ([CostRate.Payer: CostRate], FreeGPUs) = await self.statusThread.run { [priced] in
            (priced.costRates(), priced.freeGPUs())
        }
        (self.meter.rates, self.meter.freeGPUs) = (rates, free)
        self.meter.countedMillis = self.meter.countedMillis ?? self.nowMillis
    }

    /// Starts a new team's counters at zero, because `increase` misses what a series has counted before its first sample.
    private func label(of team: String, in namespace: String) -> String {
        let hasRoom: Bool = self.meter.teams.count < TeamMeter.teamLimit || self.meter.teams.contains(team)
        let label: String = hasRoom && !team.isEmpty ? team : namespace
        if self.meter.teams.insert(label).inserted {
            for cause in PodStop.Cause.allCases { self.metrics.add(.evictions, [cause.rawValue, label], by: 0) }
        }
        return label
    }
}

extension Metrics.Family {
    fileprivate static let evictions: Self = Self(
        "berth_evictions_total", .counter, labels: ["cause", "team"],
        "Stopped pods by cause: priority, guarantee, loan, interruption, fault, move, restart, external")
    fileprivate static let teamDollars: Self = Self(
        "berth_team_usd_total", .counter, labels: ["team", "workload_namespace", "capacity_type"],
        "Estimated cost of the GPUs that a team's pods have held, in dollars; an empty team means unallocated")
    fileprivate static let teamGPUTime: Self = Self(
        "berth_team_gpu_seconds_total", .counter, labels: ["team", "workload_namespace", "capacity_type"],
        "Time for which a team's pods have held GPUs, summed over the GPUs; an empty team means unallocated")
    fileprivate static let countedTime: Self = Self(
        "berth_team_counted_seconds_total", .counter, "Time for which this replica has counted the teams' costs")
}
