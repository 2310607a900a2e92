import CommandIO
import PlanReport
import TraceReplay

/// The output of a replay of jobs: the waits of all jobs, by size and by owner.
struct JobsReport {
    private typealias Row = (name: String, figures: JobFigures)

    /// The table shows this many owners. The JSON has all.
    private static let shownOwners = 10

    private let cluster: JobCluster
    private let total: JobFigures?
    /// Nil if nodes are bought.
    private let use: ClusterUse?
    private let bill: BillReport?
    /// Nil if nodes are bought or listed.
    private let baseline: BaselineReport?
    var delays: DelayFigures?
    private let estimates: EstimateFigures?
    private let failures: FailuresReport?
    private let sizes: [Row]
    private let owners: [Row]

    init(_ outcomes: [JobOutcome], on cluster: JobCluster, bill: BillReport?, seed: UInt64) {
        self.baseline = bill == nil && cluster.nodeList == nil ? BaselineReport(outcomes, on: cluster, seed: seed) : nil
        self.bill = bill
        self.cluster = cluster
        self.total = JobFigures(outcomes)
        self.use = bill == nil ? ClusterUse(outcomes, gpuCount: cluster.gpuCount) : nil
        self.estimates = EstimateFigures(outcomes)
        self.failures = FailuresReport(outcomes)
        self.sizes = JobFigures.bySize(outcomes)
        self.owners = JobFigures.byOwner(outcomes)
    }

    // MARK: Text

    var table: String {
        var lines = self.total.map { [self.verdict($0)] } ?? []
        if let failures { lines.append(failures.line) }
        if let delays { lines += Self.lines(of: delays) }
        if let overall = self.use?.overall {
            let waiting = self.use?.whileJobsWait.map { ", and \(NumberText.percent($0)) while jobs waited" } ?? ""
            lines.append("GPUs in use until the last submission: \(NumberText.percent(overall))\(waiting).")
        }
        if let estimates {
            lines.append(
                "Estimated starts (\(NumberText.number(Double(estimates.jobCount), 0))): "
                    + "\(NumberText.percent(estimates.shareWithin)) were right, "
                    + "with a median range of \(NumberText.number(estimates.medianWidthHours, 2)) h. "
                    + "The likely start was off by a median of \(NumberText.number(estimates.medianErrorHours, 2)) h.")
        }
        lines += self.bill?.lines ?? []
        lines += self.baseline?.lines ?? []
        lines += ["", "Waits by size, in hours"] + Self.lines("GPUS", self.sizes)
        lines += ["", "Waits by owner, in hours"] + Self.lines("OWNER", self.owners.prefix(Self.shownOwners))
        if self.owners.count > Self.shownOwners {
            lines.append("  and \(self.owners.count - Self.shownOwners) more with shorter waits; -o json has all")
        }
        return lines.joined(separator: "\n") + "\n"
    }

    private static func lines(of delays: DelayFigures) -> [String] {
        let large = delays.ofLargeGangsHours.map {
            ", and \(NumberText.number($0, 2)) h for gangs of \(DelayFigures.largeGangNodeCount) nodes or more"
        }
        return [
            "Delay per GPU: \(NumberText.number(delays.perGPUHours, 2)) h\(large ?? ""). Restarts in 100 jobs: \(NumberText.number(delays.restartsPer100Jobs, 1)).",
            delays.closeShare.map {
                "GPU time of gangs in the fewest racks, or within their segments: \(NumberText.percent($0))."
            },
        ].compactMap(\.self)
    }

    private func verdict(_ total: JobFigures) -> String {
        let jobs = total.jobCount == 1 ? "1 job" : "\(NumberText.number(Double(total.jobCount), 0)) jobs"
        let own = self.cluster.nodeCount > 0 ? ["\(self.cluster.nodeCount) × \(self.cluster.gpusPerNode) GPUs"] : []
        return "\(jobs) on \((own + (self.bill == nil ? [] : ["bought nodes"])).joined(separator: " and ")): "
            + "mean wait \(NumberText.number(total.meanWaitHours, 2)) h, "
            + "longest wait \(NumberText.number(total.longestWaitHours, 2)) h, "
            + "mean slowdown \(NumberText.number(total.meanSlowdown, 2))."
    }

    private static func lines(_ title: String, _ rows: some Sequence<Row>) -> [String] {
        let cells = rows.map { name, figures in
            let numbers = [figures.meanWaitHours, figures.p95WaitHours, figures.longestWaitHours, figures.meanSlowdown]
            return [name, NumberText.number(Double(figures.jobCount), 0)] + numbers.map { NumberText.number($0, 2) }
        }
        return TextTable.lines([title, "JOBS", "MEAN", "P95", "LONGEST", "SLOWDOWN"], cells)
    }

    // MARK: JSON

    var json: String {
        let members: [ReportValue.Member] = [
            .init("nodes", .integer(self.cluster.nodeCount)), .init("gpusPerNode", .integer(self.cluster.gpusPerNode)),
            .init("total", self.total.map { .object($0.reportedWaits) } ?? .null),
            .init("gpusInUsePercent", Self.percent(self.use?.overall)),
            .init("gpusInUseWhileJobsWaitPercent", Self.percent(self.use?.whileJobsWait)),
            .init("estimates", self.estimates.map(Self.value) ?? .null),
            .init("sizes", .object(self.sizes.map { .init($0.name, .object($0.figures.reportedWaits)) })),
            .init("owners", .object(self.owners.map { .init($0.name, .object($0.figures.reportedWaits)) })),
        ]
        var more = self.bill?.members ?? self.baseline.map { [$0.member] } ?? []
        if let delays { more.append(.init("delays", Self.value(of: delays))) }
        return ReportValue.object(members + more + (self.failures.map { [$0.member] } ?? [])).text(lineDepth: 2) + "\n"
    }

    private static func value(of delays: DelayFigures) -> ReportValue {
        .object([
            .init("perGPUHours", .rounded(delays.perGPUHours)),
            .init("largeGangHours", delays.ofLargeGangsHours.map(ReportValue.rounded) ?? .null),
            .init("closePercent", Self.percent(delays.closeShare)),
            .init("restartsPer100Jobs", .rounded(delays.restartsPer100Jobs)),
        ])
    }

    private static func value(of estimates: EstimateFigures) -> ReportValue {
        .object([
            .init("jobs", .integer(estimates.jobCount)), .init("withinPercent", Self.percent(estimates.shareWithin)),
            .init("medianWidthHours", .rounded(estimates.medianWidthHours)),
            .init("medianErrorHours", .rounded(estimates.medianErrorHours)),
            .init("medianErrorOfMiddleHours", .rounded(estimates.medianErrorOfMiddleHours)),
        ])
    }

    private static func percent(_ share: Double?) -> ReportValue { share.map { .rounded($0 * 100) } ?? .null }
}
