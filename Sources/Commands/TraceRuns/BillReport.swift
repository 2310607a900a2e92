import CommandIO
import PlanReport
import SchedulingModel
import TraceReplay

/// The cost of a replay that buys nodes, beside that of the same jobs without spot.
struct BillReport {
    let bill: Bill
    /// Nil if the pools have no spot offering, or cannot run the jobs without one.
    let onDemand: Bill?

    var lines: [String] {
        var verdict = "The bought machines cost \(Self.usd(self.bill.usd)) USD"
        if let onDemand, onDemand.usd > 0 {
            let change = NumberText.percent(abs(1 - self.bill.usd / onDemand.usd))
            verdict += ", \(change) \(self.bill.usd <= onDemand.usd ? "less" : "more") than without spot"
        } else if self.onDemand == nil, self.bill.shares.spot > 0 {
            verdict += ". The pools cannot run these jobs without spot, so there is no comparison"
        }
        let rows = [("as configured", self.bill)] + (self.onDemand.map { [("without spot", $0)] } ?? [])
        let cells = rows.map { name, bill in
            [name, Self.usd(bill.usd), NumberText.percent(bill.shares.spot), Self.usd(bill.idleUSD)]
                + [Self.usd(bill.repeatedUSD), NumberText.number(bill.meanDelayMinutes, 1)]
                + [bill.restartCount, bill.machineCount].map { NumberText.number(Double($0), 0) }
        }
        let titles = ["POOLS", "USD", "ON SPOT", "IDLE, USD", "REPEATED, USD", "DELAY, MIN", "RESTARTS", "MACHINES"]
        return [verdict + ".", "", "The bill"] + TextTable.lines(titles, cells)
    }

    private static func usd(_ amount: Double) -> String { NumberText.number(max(0, amount), 0) }

    var members: [ReportValue.Member] {
        [.init("bill", Self.value(of: self.bill)), .init("billWithoutSpot", self.onDemand.map(Self.value) ?? .null)]
    }

    private static func value(of bill: Bill) -> ReportValue {
        .object([
            .init("usd", .rounded(bill.usd)), .init("idleUSD", .rounded(bill.idleUSD)),
            .init("repeatedUSD", .rounded(bill.repeatedUSD)), .init("onSpotPercent", .rounded(bill.shares.spot * 100)),
            .init("idlePercent", .rounded(bill.shares.idle * 100)),
            .init("repeatedPercent", .rounded(bill.shares.repeated * 100)),
            .init("meanDelayMinutes", .rounded(bill.meanDelayMinutes)), .init("restarts", .integer(bill.restartCount)),
            .init("machines", .integer(bill.machineCount)),
        ])
    }

    /// A table of every machine, and of every run of a job.
    static func ledger(of outcomes: [JobOutcome], _ machines: [BoughtMachine]) -> String {
        let runs = outcomes.flatMap { outcome in
            outcome.runs.map { run in
                ["run", outcome.job.name, String(run.startSeconds), String(run.endSeconds)]
                    + [run.nodes.map { String($0) }.joined(separator: " ")]
            }
        }
        return Self.ledger(of: machines, followedBy: runs)
    }

    static func ledger(of machines: [BoughtMachine], followedBy rows: [[String]]) -> String {
        let bought = machines.map { machine in
            let key = machine.offering.key
            return ["machine", String(machine.number), String(machine.launchSeconds), String(machine.endSeconds)]
                + ["\(key.zone) \(key.capacityType.rawValue)"]
        }
        return ([["kind", "name", "start", "end", "where"]] + bought + rows).map(CSVText.line).joined()
    }
}
