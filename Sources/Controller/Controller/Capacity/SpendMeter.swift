import ControlLoop
package import PlanReport
import SchedulingModel

/// Adds up the cost of bought machines as price multiplied by time. A machine counts from the provider's response to
/// its launch request until the machine is known to be gone.
///
/// This is an estimate. It uses the prices on which purchases were based, and ignores discounts and minimum charges. It
/// covers only the time in which this process was the leader.
struct SpendMeter {
    private var held: [HeldMachines] = []
    private var sinceMillis: Int64 = 0
    /// The price of the unused part of the machines at the last analysis.
    var idlePerHourMicroUSD: Int64 = 0
    /// The pods whose eviction has been counted, until they are gone. An eviction may be tried several times.
    var evicted: Set<PodTarget> = []
    var savings = Savings()

    struct Spent {
        var machines: HeldMachines
        /// The running time, summed over the machines.
        var seconds: Double
        var usd: Double
        var onDemandUSD: Double
    }

    /// The cost of idle capacity since the last `settle`.
    func idleUSD(until now: Int64) -> Double {
        self.held.isEmpty
            ? 0 : Double(self.idlePerHourMicroUSD) / 1e6 * Double(max(0, now - self.sinceMillis)) / 3_600_000
    }

    /// - Returns: The cost since the last call, for the machines that were held at that call.
    mutating func settle(_ now: Int64, holding held: [HeldMachines]) -> [Spent] {
        let seconds = Double(max(0, now - self.sinceMillis)) / 1000
        let spent = self.held.map { machines in
            Spent(
                machines: machines, seconds: Double(machines.count) * seconds,
                usd: Double(machines.pricePerHourMicroUSD) / 1e6 * seconds / 3600,
                onDemandUSD: Double(machines.onDemandPerHourMicroUSD) / 1e6 * seconds / 3600)
        }
        self.held = held
        self.sinceMillis = now
        return spent
    }
}

extension Controller {
    /// Updates the cost counters. Called after every event, and before the metrics or the savings are read.
    public func settleSpending() {
        guard self.buysNodes else { return }
        let held = self.loop.heldMachines
        let idle = self.spending.idleUSD(until: self.nowMillis)
        self.metrics.add(.spentIdle, by: idle)
        self.spending.savings.idleUSD += idle
        for spent in self.spending.settle(self.nowMillis, holding: held) {
            self.spending.savings.spentUSD += spent.usd
            self.spending.savings.onDemandUSD += spent.onDemandUSD
            self.metrics.add(.spent, Self.labels(spent.machines), by: spent.usd)
            self.metrics.add(.spentOnDemand, Self.labels(spent.machines), by: spent.onDemandUSD)
            self.metrics.add(.machineTime, Self.labels(spent.machines), by: spent.seconds)
        }
        self.metrics.replace(.heldNodes, by: Self.values(held) { Double($0.count) })
        self.metrics.replace(.spending, by: Self.values(held) { Double($0.pricePerHourMicroUSD) / 1e6 })
        for machines in held {
            self.metrics.add(.machineEvents, Self.labels(machines) + [MachineEvent.Kind.lost.title], by: 0)
        }
    }

    /// What the machines have cost until now; nil if there were none.
    package func savings() -> Savings? {
        self.settleSpending()
        return self.spending.savings.spentUSD > 0 ? self.spending.savings : nil
    }

    /// Adds the work that pods lose when they leave bought nodes for a lower price, or because of an interruption.
    func countRepeatedWork(_ actions: [Action]) {
        guard self.buysNodes else { return }
        for action in actions {
            guard case .evict(var target, let reason) = action.kind,
                let cost = self.loop.restartCostMicroUSD(of: target.key, because: reason)
            else { continue }
            target.version = 0
            if self.spending.evicted.insert(target).inserted {
                self.metrics.add(.spentRepeated, by: Double(cost) / 1e6)
                self.spending.savings.repeatedUSD += Double(cost) / 1e6
            }
        }
    }

    /// Call it after each analysis.
    func noteIdleCost() {
        guard self.buysNodes else { return }
        self.settleSpending()
        self.spending.idlePerHourMicroUSD = self.loop.idlePerHourMicroUSD
        self.spending.evicted = self.spending.evicted.filter { self.loop.pod($0.key)?.uid == $0.uid }
        self.metrics.add(.spentRepeated, by: 0)
    }

    func count(_ events: [MachineEvent]) {
        for event in events where self.buysNodes {
            self.metrics.add(
                .machineEvents, [event.pool, event.offering.capacityType.rawValue, event.kind.title],
                by: Double(event.count))
            if case .joined(let millis) = event.kind {
                self.metrics.observe(.bootTime, [event.pool], Double(millis) / 1000)
            }
        }
    }

    private static func labels(_ machines: HeldMachines) -> [String] {
        [machines.pool, machines.capacityType.rawValue]
    }

    private static func values(
        _ held: [HeldMachines], _ value: (HeldMachines) -> Double
    ) -> [[String]: Double] {
        Dictionary(held.map { (Self.labels($0), value($0)) }) { $1 }
    }
}

extension MachineEvent.Kind {
    fileprivate var title: String {
        switch self {
        case .launched: "launched"
        case .joined: "joined"
        case .interrupted: "interrupted"
        case .givenBack: "given_back"
        case .lost: "lost"
        }
    }
}

extension Metrics.Family {
    static let heldNodes = Self(
        "berth_bought_machines", .gauge, labels: ["pool", "capacity_type"], "Bought machines that still exist")
    static let spending = Self(
        "berth_spend_usd_per_hour", .gauge, labels: ["pool", "capacity_type"],
        "Estimated price of all bought machines in dollars per hour")
    static let spent = Self(
        "berth_spend_usd_total", .counter, labels: ["pool", "capacity_type"],
        "Estimated cost of all bought machines so far, in dollars")
    static let spentOnDemand = Self(
        "berth_spend_if_on_demand_usd_total", .counter, labels: ["pool", "capacity_type"],
        "What the same machines would have cost on demand, in dollars")
    static let spentIdle = Self(
        "berth_spend_idle_usd_total", .counter, "The part of the cost that paid for unused accelerators and for booting"
    )
    static let spentRepeated = Self(
        "berth_spend_repeated_usd_total", .counter,
        "Estimated cost of the work that pods repeat after interruptions and after moves to cheaper nodes")
    static let machineTime = Self(
        "berth_machine_seconds_total", .counter, labels: ["pool", "capacity_type"],
        "Total running time of all bought machines in seconds")
    static let machineEvents = Self(
        "berth_machine_events_total", .counter, labels: ["pool", "capacity_type", "event"],
        "Bought machines: launched, joined as usable nodes, interrupted, given_back (scaled down), lost, left_over from a failed request"
    )
    static let bootTime = Self(
        "berth_node_boot_seconds", .histogram, labels: ["pool"], bounds: Metrics.waitBounds,
        "Time from a machine's launch until its node is usable")
}
