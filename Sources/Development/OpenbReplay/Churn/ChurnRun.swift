package import CommandIO
import PlanReport
import TraceReplay
import TraceRuns

/// Runs `berth-loop openb --load`: every policy packs the same pods, which come and go.
package struct ChurnRun: Sendable {
    private typealias Row = (policy: String, figures: ChurnFigures)

    private let nodes: String
    private let pods: String
    private let loadPercent: Int
    private let seed: UInt64
    private let mechanism: OpenbRun.Mechanism
    private let output: OutputFormat

    package init(
        nodes: String, pods: String, loadPercent: Int, seed: UInt64, mechanism: OpenbRun.Mechanism, output: OutputFormat
    ) {
        self.nodes = nodes
        self.pods = pods
        self.loadPercent = loadPercent
        self.seed = seed
        self.mechanism = mechanism
        self.output = output
    }

    package func respond() -> CommandResponse {
        do {
            let rows: [Row] = try self.replay()
            return CommandResponse(
                standardOutput: self.output == .json ? self.json(rows) : self.table(rows), status: .success)
        } catch {
            return TraceFile.response(to: error)
        }
    }

    private func replay() throws -> [Row] {
        let text: String = try TraceFile.text(at: self.pods)
        let trace: OpenbTrace = OpenbTrace(
            nodes: try OpenbTrace.nodes(file: self.nodes, text: try TraceFile.text(at: self.nodes)),
            pods: try OpenbTrace.pods(file: self.pods, text: text).filter { $0.gpuCount > 0 })
        let stream: ChurnStream = try ChurnStream(
            trace, file: self.pods, lifetimes: try ChurnStream.lifetimes(file: self.pods, text: text),
            loadPercent: self.loadPercent, seed: self.seed)
        let ranks: [Int] = ArrivalSequence.drawRanks(trace.nodes.count, seed: self.seed)
        let sequence: ArrivalSequence = ArrivalSequence(pods: stream.pods, nodeRanks: ranks)
        let replay: ChurnReplay = ChurnReplay(trace, stream)
        let scoring: BackgroundReplay<[Row], ReplayFault> = BackgroundReplay { () throws(ReplayFault) in
            try [
                ("best-fit", replay.run(ScoringPolicy(.bestFit, trace, nodeRanks: ranks))),
                ("fewest-gpus", replay.run(ScoringPolicy(.fewestGPUs, trace, nodeRanks: ranks))),
                ("most-allocated", replay.run(ScoringPolicy(.mostAllocated, trace, nodeRanks: ranks))),
            ]
        }
        let gradient: BackgroundReplay<ChurnFigures, ReplayFault> = BackgroundReplay { () throws(ReplayFault) in
            try replay.run(FragmentationGradientPolicy(trace, nodeRanks: ranks))
        }
        let own: ChurnFigures = try replay.run(BerthReplayPolicy(trace, sequence, usesGate: self.mechanism == .gate))
        return try [("berth", own)] + scoring.wait() + [("fgd", gradient.wait())]
    }

    private func json(_ rows: [Row]) -> String {
        let policies: [ReportValue.Member] = rows.map { policy, figures in
            .init(
                policy,
                .object([
                    .init("allocatedGPUs", .rounded(figures.allocatedGPUs)),
                    .init("occupiedGPUs", .rounded(figures.occupiedGPUs)),
                    .init("occupiedPerAllocated", .rounded(figures.occupiedPerAllocated)),
                    .init("refusedGPUs", .rounded(figures.refusedGPUs)),
                    .init("refusedPercent", .rounded(figures.refusedPercent)),
                ]))
        }
        return ReportValue.object([
            .init("loadPercent", .integer(self.loadPercent)), .init("seed", .integer(Int64(clamping: self.seed))),
            .init("policies", .object(policies)),
        ]).text(lineDepth: 2) + "\n"
    }

    private func table(_ rows: [Row]) -> String {
        let titles: [String] = ["ALLOCATED GPUS", "OCCUPIED GPUS", "IDLE PER 100 ALLOCATED", "REFUSED %"]
        let lines: [String] = rows.map { policy, figures in
            let values: [Double] = [
                figures.allocatedGPUs, figures.occupiedGPUs, max(0, 100 * figures.occupiedPerAllocated - 100),
                figures.refusedPercent,
            ]
            return OpenbReport.right(policy, 16)
                + zip(values, titles).map { OpenbReport.right(OpenbReport.hundredths($0), $1.count + 2) }.joined()
        }
        return """
            pods come and go at \(self.loadPercent) % load, seed \(self.seed)

            \(OpenbReport.right("POLICY", 16))  \(titles.joined(separator: "  "))
            \(lines.joined(separator: "\n"))

            occupied: all GPUs of the nodes in use, as a mean over time; idle: occupied, but not allocated
            refused: the requested GPUs of the pods that fitted no node

            """
    }
}
