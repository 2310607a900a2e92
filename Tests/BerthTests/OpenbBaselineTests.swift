import Foundation
import TestSupport
import Testing
import TraceRuns

@testable import OpenbReplay

/// The published traces are not in the repository. `BERTH_OPENB` names their folder.
private let openbFolder: String = ProcessInfo.processInfo.environment["BERTH_OPENB"] ?? ""

/// Runs two traces of the benchmark, each with another seed: the baselines reproduce the published figures, and Berth's
/// policy is better.
@Suite("openb baselines", .enabled(if: !openbFolder.isEmpty, "set BERTH_OPENB"))
struct OpenbBaselineTests {
    struct Published: Sendable, CustomTestStringConvertible {
        let trace: String
        let seed: UInt64
        /// Unallocated GPU share in percent when the requested GPUs have reached the cluster's total.
        let bestFit: Double
        let fragmentationGradient: Double

        var testDescription: String { "\(self.trace), seed \(self.seed)" }
    }

    static let published = [
        Published(trace: "default", seed: 42, bestFit: 7.06, fragmentationGradient: 4.86),
        Published(trace: "gpuspec33", seed: 43, bestFit: 19.96, fragmentationGradient: 12.11),
    ]

    private func text(_ name: String) throws -> String {
        try TraceFile.text(at: "\(openbFolder)/\(name)")
    }

    private func trace(_ name: String) throws -> OpenbTrace {
        let pods = "openb_pod_list_\(name).csv"
        return OpenbTrace(
            nodes: try OpenbTrace.nodes(file: "nodes", text: try self.text("openb_node_list_gpu_node.csv")),
            pods: try OpenbTrace.pods(file: pods, text: try self.text(pods)))
    }

    private func sequence(_ trace: OpenbTrace, _ published: Published) throws -> ArrivalSequence {
        let numbers = { (name: String, bound: Int) in
            try ArrivalSequence.numbers(file: name, text: try self.text(name), seed: published.seed, below: bound)
        }
        return ArrivalSequence(
            pods: try numbers("arrivals/\(published.trace)_pods.csv.gz", trace.pods.count),
            nodeRanks: try numbers("arrivals/\(published.trace)_noderank.csv.gz", trace.nodes.count))
    }

    private func unallocated(
        _ trace: OpenbTrace, _ sequence: ArrivalSequence, _ policy: some ReplayPolicy
    ) throws -> Double {
        var policy = policy
        let figures = try Replay(trace, sequence).run(&policy, nanoseconds: { 0 })
        return try #require(figures.unallocatedPercent(atArrived: 100))
    }

    @Test(
        "best fit reproduces the published figure to 0.01 points", .longCalculation, .allSeedsOnly, arguments: published
    )
    func bestFit(_ published: Published) throws {
        let trace = try self.trace(published.trace)
        let sequence = try self.sequence(trace, published)
        let found = try self.unallocated(trace, sequence, ScoringPolicy(.bestFit, trace, nodeRanks: sequence.nodeRanks))
        #expect(abs(found - published.bestFit) <= 0.01)
    }

    @Test(
        "fragmentation gradient descent reproduces the published figure to 0.3 points", .longCalculation, .allSeedsOnly,
        arguments: published)
    func fragmentationGradient(_ published: Published) throws {
        let trace = try self.trace(published.trace)
        let sequence = try self.sequence(trace, published)
        let policy = FragmentationGradientPolicy(trace, nodeRanks: sequence.nodeRanks)
        let found = try self.unallocated(trace, sequence, policy)
        #expect(abs(found - published.fragmentationGradient) <= 0.3)
    }

    /// Every twentieth node of the trace, with pods for that size, so that a debug build is fast enough.
    private func twentieth(of trace: OpenbTrace) -> OpenbTrace {
        OpenbTrace(
            nodes: trace.nodes.indices.filter { $0 % 20 == 0 }.map { trace.nodes[$0] }, pods: trace.pods)
    }

    @Test(
        "on a twentieth of the cluster, Berth is between first fit and the bound", .longCalculation)
    func berth() throws {
        let trace = self.twentieth(of: try self.trace("default"))
        let sequence = ArrivalSequence(drawnFor: trace, seed: 42)
        let firstFit = try self.unallocated(
            trace, sequence, ScoringPolicy(.firstFit, trace, nodeRanks: sequence.nodeRanks))
        var bound = ArrivalBound(trace, sequence)
        let proven = bound.leastUnallocatedPercent(atArrived: 100)
        let least = try #require(proven)
        let found = try self.unallocated(trace, sequence, BerthReplayPolicy(trace, sequence))
        #expect(found >= least - 1e-6)
        #expect(found < firstFit, "\(found), first fit \(firstFit), bound \(least)")
    }
}
