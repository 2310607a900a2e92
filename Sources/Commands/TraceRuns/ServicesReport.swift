import CommandIO
import PlanReport
import Primitives
import TraceReplay

/// The result of `berth simulate services`.
struct ServicesReport {
    let names: [String]
    let figures: ServiceFigures
    /// Nil unless the pools offer both spot and other machines.
    let withoutSpot: ServiceFigures?

    private static let readinessTitles: [String] = ["READY", "DARK, MIN/DAY", "BY MOVES", "MOVES"]

    var table: String {
        var cost = "The machines cost \(NumberText.number(self.figures.usd, self.figures.usd < 10 ? 2 : 0)) USD"
        if let usd = self.withoutSpot?.usd, usd > 0 {
            cost += ", \(NumberText.percent(self.figures.usd / usd)) of the bill without spot"
        }
        if let ready = self.withoutSpot?.total.readyShare, abs(ready - self.figures.total.readyShare) > 0.05 {
            let shares = [self.figures.total.readyShare, ready].map { NumberText.percent($0) }
            cost +=
                ". The two serve different loads: \(shares[0]) and \(shares[1]) were ready. Reclaims cause that, or a limit such as maxUSDPerHour"
        }
        let replays = [("as configured", self.figures)] + (self.withoutSpot.map { [("without spot", $0)] } ?? [])
        let bills = replays.map { name, figures in
            [
                name, NumberText.number(figures.usd, 0), NumberText.percent(figures.spotShare),
                String(figures.machineCount),
            ] + Self.cells(figures.total)
        }
        var lines = [
            "A service had no ready replica for \(NumberText.number(self.figures.total.darkMinutes, 1)) minutes a day, on average.",
            cost + ".", "", "The bill",
        ]
        lines +=
            TextTable.lines(["POOLS", "USD", "ON SPOT", "MACHINES"] + Self.readinessTitles, bills) + ["", "Services"]
        lines += TextTable.lines(
            ["SERVICE"] + Self.readinessTitles, zip(self.names, self.figures.byService).map { [$0] + Self.cells($1) })
        lines += [
            "",
            "Times and dollars count from minute \(self.figures.fromSeconds / 60), because the replay begins without machines.",
        ]
        return SafeText.lines(lines)
    }

    private static func cells(_ readiness: ServiceFigures.Readiness) -> [String] {
        [
            NumberText.percent(readiness.readyShare), NumberText.number(readiness.darkMinutes, 1),
            NumberText.number(readiness.darkMinutesByMoves, 1), String(readiness.moveCount),
        ]
    }

    var json: String {
        let services = zip(self.names, self.figures.byService).map { ReportValue.Member($0, .object(Self.members($1))) }
        return ReportValue.object([
            .init("fromSeconds", .integer(Int(self.figures.fromSeconds))), .init("total", Self.value(self.figures)),
            .init("withoutSpot", self.withoutSpot.map(Self.value) ?? .null), .init("services", .object(services)),
        ]).text(lineDepth: 2) + "\n"
    }

    private static func value(_ figures: ServiceFigures) -> ReportValue {
        let bill: [ReportValue.Member] = [
            .init("usd", .rounded(figures.usd)), .init("onSpotPercent", .rounded(figures.spotShare * 100)),
            .init("machines", .integer(figures.machineCount)),
        ]
        return .object(bill + Self.members(figures.total))
    }

    private static func members(_ readiness: ServiceFigures.Readiness) -> [ReportValue.Member] {
        [
            .init("readyPercent", .rounded(readiness.readyShare * 100)),
            .init("darkMinutesPerDay", .rounded(readiness.darkMinutes)),
            .init("darkMinutesPerDayByMoves", .rounded(readiness.darkMinutesByMoves)),
            .init("moves", .integer(readiness.moveCount)),
        ]
    }
}
