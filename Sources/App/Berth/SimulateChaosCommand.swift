import ArgumentParser
import CommandIO
import Simulation

/// `berth simulate chaos`: runs the control loop in simulated clusters with faults, one for each seed.
struct SimulateChaosCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "chaos",
        abstract:
            "Runs the control loop in small simulated clusters with injected faults, and checks its guarantees.",
        discussion: """
            Each seed is a separate cluster with a virtual clock. For a seed that breaks a rule, the command that
            replays it is printed. docs/designs/simulation.md lists the faults and the rules.

              berth simulate chaos --seeds 1000 --from 1

            Exit codes: 0 all seeds passed, 3 a seed failed, 64 usage.
            """, shouldDisplay: false)

    @Option(help: "Number of seeds.")
    var seeds: UInt64 = 100

    @Option(help: "The first seed.")
    var from: UInt64 = 1

    @Flag(help: "Print each step.")
    var trace = false

    @Flag(help: "Give bought nodes less than their pools promise in every cluster, not only in every third.")
    var nodesFallShort = false

    @Flag(help: "Give every cluster a queue, broken hardware, a pool, Kueue, moves, and pods that are created late.")
    var everything = false

    func validate() throws {
        guard self.seeds > 0 else { throw ValidationError("--seeds must be at least 1") }
        guard !self.from.addingReportingOverflow(self.seeds).overflow else {
            throw ValidationError("--from and --seeds together are too large")
        }
    }

    func run() throws {
        var options = ChaosOptions()
        options.keepsTrace = self.trace
        options.nodesFallShort = self.nodesFallShort ? true : nil
        options.hasEverything = self.everything
        let flags =
            (self.nodesFallShort ? "--nodes-fall-short " : "") + (self.everything ? "--everything " : "") + "--trace"
        var summary = ChaosSummary()
        for seed in self.from..<self.from + self.seeds {
            let outcome = ChaosRun.run(seed: seed, options: options)
            summary.add(outcome)
            for line in outcome.trace { _ = Terminal.writeOutput(line + "\n") }
            if let finding = outcome.finding {
                _ = Terminal.writeOutput(
                    "seed \(seed): \(finding)\n  berth simulate chaos --seeds 1 --from \(seed) \(flags)\n")
            }
        }
        _ = Terminal.writeOutput(summary.text)
        if summary.failures > 0 { throw ExitCode(ExitStatus.somethingPending.rawValue) }
    }
}

/// The results of many seeds, added up.
struct ChaosSummary {
    private var seeds = 0
    private(set) var failures = 0
    private var millis: Int64 = 0
    private var faults: [String: Int] = [:]
    private var evictions = 0
    private var launches = 0
    private var emptied = 0
    private var questions = 0

    mutating func add(_ outcome: ChaosOutcome) {
        self.seeds += 1
        self.millis += outcome.simulatedMillis
        if outcome.finding != nil { self.failures += 1 }
        self.evictions += outcome.evictionCount
        self.launches += outcome.launchCount
        self.emptied += outcome.emptiedCount
        self.questions += outcome.questionCount
        self.faults.merge(outcome.faults, uniquingKeysWith: +)
    }

    var text: String {
        let minutes = self.millis / 60_000
        let total = self.faults.values.reduce(0, +)
        var text =
            "\(self.seeds) seeds, \(self.failures) failed; \(minutes / 60) h \(minutes % 60) min simulated, \(total) faults, "
            + "\(self.evictions) evictions for higher priority, \(self.launches) launches, "
            + "\(self.emptied) nodes emptied, \(self.questions) calls to the extender\n"
        for fault in self.faults.sorted(by: { ($1.value, $0.key) < ($0.value, $1.key) }) {
            text += "  \(fault.key): \(fault.value)\n"
        }
        return text
    }
}
