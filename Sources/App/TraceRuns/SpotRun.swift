package import CommandIO
import FoundationEssentials
import PlanReport
package import TraceReplay

/// Runs `berth simulate spot`: reads the trace files and returns the text to print.
package struct SpotRun: Sendable {
    package enum Policy: String, CaseIterable, Sendable {
        case berth, greedy
        case perGroupBackoff = "per-group-backoff"
        case offeringCache = "offering-cache"
    }

    let folder: String
    let policy: Policy
    let seed: UInt64
    let terms: SpotTerms
    let output: OutputFormat

    package init(folder: String, policy: Policy, seed: UInt64, terms: SpotTerms, output: OutputFormat) {
        self.folder = folder
        self.policy = policy
        self.seed = seed
        self.terms = terms
        self.output = output
    }

    package func respond() -> CommandResponse {
        do {
            let markets = try SpotTraceFolder(path: self.folder).markets()
            let replays: [BackgroundReplay<SpotFigures, JobReplayFault>] = markets.map { market in
                BackgroundReplay { () throws(JobReplayFault) in try self.figures(of: market) }
            }
            let figures = try zip(markets, replays).map { ($0.name, try $1.wait()) }
            let report = SpotReport(policy: self.policy.rawValue, seed: self.seed, figures: figures)
            let isEmpty = figures.contains { $0.1.jobs == 0 }
            let warning =
                "warning: a market has no jobs: its traces have no machines, or are too short for a deadline\n"
            return CommandResponse(
                standardOutput: self.output == .json ? report.json : report.table,
                standardError: isEmpty ? warning : "", status: .success)
        } catch {
            return TraceFile.response(to: error)
        }
    }

    private func figures(of market: SpotMarket) throws(JobReplayFault) -> SpotFigures {
        let jobs = SpotJob.drawn(for: market, seed: self.seed)
        let zones = market.zones.count
        switch self.policy {
        case .berth: return try ControllerSpotReplay(market: market, jobs: jobs, terms: self.terms).run()
        case .greedy: return Self.run(market, jobs, self.terms, GreedySpotPolicy(zoneCount: zones))
        case .perGroupBackoff: return Self.run(market, jobs, self.terms, GroupBackoffSpotPolicy(zoneCount: zones))
        case .offeringCache: return Self.run(market, jobs, self.terms, OfferingCacheSpotPolicy(zoneCount: zones))
        }
    }

    private static func run(
        _ market: SpotMarket, _ jobs: [SpotJob], _ terms: SpotTerms, _ policy: some SpotPolicy
    ) -> SpotFigures {
        var replay = SpotReplay(market: market, jobs: jobs, terms: terms, policy: policy)
        return replay.run()
    }
}
