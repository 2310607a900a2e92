package import CommandIO
import PlanReport
import TraceReplay
import TraceRuns

/// Runs `berth-loop openb`: reads the trace files and returns the text to print.
package struct OpenbRun: Sendable {
    package enum Policy: String, CaseIterable, Sendable {
        case berth
        case firstFit = "first-fit"
        case bestFit = "best-fit"
        case fgd
    }

    package enum Mechanism: String, CaseIterable, Sendable {
        case binding
        case gate
    }

    let nodes: String
    let pods: String
    let arrivals: String?
    let nodeRanks: String?
    let seed: UInt64
    let policy: Policy
    let placements: String?
    let provesBound: Bool
    let mechanism: Mechanism
    let output: OutputFormat

    package init(
        nodes: String, pods: String, arrivals: String?, nodeRanks: String?, seed: UInt64, policy: Policy,
        placements: String?, provesBound: Bool, mechanism: Mechanism = .binding, output: OutputFormat
    ) {
        self.nodes = nodes
        self.pods = pods
        self.arrivals = arrivals
        self.nodeRanks = nodeRanks
        self.seed = seed
        self.policy = policy
        self.placements = placements
        self.provesBound = provesBound
        self.mechanism = mechanism
        self.output = output
    }

    package func respond() -> CommandResponse {
        do {
            let trace = OpenbTrace(
                nodes: try OpenbTrace.nodes(file: self.nodes, text: try TraceFile.text(at: self.nodes)),
                pods: try OpenbTrace.pods(file: self.pods, text: try TraceFile.text(at: self.pods)))
            let sequence = try self.sequence(for: trace)
            var lines: [UInt8] = []
            let keepsPlacements = self.placements != nil
            let figures = try self.replay(trace, sequence) { arrival, pod, placement in
                if keepsPlacements { lines += Self.line(arrival, pod, placement).utf8 }
            }
            if let placements { try TraceFile.write(lines, to: placements) }
            var report = OpenbReport(policy: self.policy.rawValue, seed: self.seed, figures: figures)
            if self.provesBound {
                var bound = ArrivalBound(trace, sequence)
                report.leastUnallocatedPercent = bound.leastUnallocatedPercent(atArrived: OpenbReport.boundPercent)
            }
            let text = self.output == .json ? report.json : report.table
            return CommandResponse(standardOutput: text, status: .success)
        } catch {
            return TraceFile.response(to: error)
        }
    }

    // MARK: Input and output

    private func sequence(for trace: OpenbTrace) throws -> ArrivalSequence {
        var pods: [Int]?
        var ranks: [Int]?
        if let arrivals {
            pods = try ArrivalSequence.numbers(
                file: arrivals, text: try TraceFile.text(at: arrivals), seed: self.seed, below: trace.pods.count)
        }
        if let nodeRanks {
            let read = try ArrivalSequence.numbers(
                file: nodeRanks, text: try TraceFile.text(at: nodeRanks), seed: self.seed, below: trace.nodes.count)
            try ArrivalSequence.checkRanks(read, nodeCount: trace.nodes.count, file: nodeRanks)
            ranks = read
        }
        return ArrivalSequence(
            pods: pods ?? ArrivalSequence.drawPods(trace, seed: self.seed),
            nodeRanks: ranks ?? ArrivalSequence.drawRanks(trace.nodes.count, seed: self.seed))
    }

    /// The format is `arrival, pod row, node row or -1, GPU, GPU …`.
    private static func line(_ arrival: Int, _ pod: Int, _ placement: ReplayPlacement?) -> String {
        let numbers = [arrival, pod, placement?.node ?? -1] + (placement?.gpus ?? [])
        return numbers.map { String($0) }.joined(separator: ",") + "\n"
    }

    // MARK: The replay

    private func replay(
        _ trace: OpenbTrace, _ sequence: ArrivalSequence, onPlacement: (Int, Int, ReplayPlacement?) -> Void
    ) throws(ReplayFault) -> ReplayFigures {
        let replay = Replay(trace, sequence)
        let clock = ContinuousClock()
        let start = clock.now
        let nanoseconds = { () -> Int64 in
            let (seconds, attoseconds) = (clock.now - start).components
            return seconds * 1_000_000_000 + attoseconds / 1_000_000_000
        }
        switch self.policy {
        case .berth:
            var policy = BerthReplayPolicy(trace, sequence, usesGate: self.mechanism == .gate)
            return try replay.run(&policy, nanoseconds: nanoseconds, onPlacement: onPlacement)
        case .firstFit:
            var policy = ScoringPolicy(.firstFit, trace, nodeRanks: sequence.nodeRanks)
            return try replay.run(&policy, nanoseconds: nanoseconds, onPlacement: onPlacement)
        case .bestFit:
            var policy = ScoringPolicy(.bestFit, trace, nodeRanks: sequence.nodeRanks)
            return try replay.run(&policy, nanoseconds: nanoseconds, onPlacement: onPlacement)
        case .fgd:
            var policy = FragmentationGradientPolicy(trace, nodeRanks: sequence.nodeRanks)
            return try replay.run(&policy, nanoseconds: nanoseconds, onPlacement: onPlacement)
        }
    }
}
