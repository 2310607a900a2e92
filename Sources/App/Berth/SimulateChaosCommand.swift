import ArgumentParser
import ChaosBatches
import CommandIO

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

    @OptionGroup var batch: ChaosBatch

    func run() throws {
        let hasPassed: Bool = self.batch.run(as: "berth simulate chaos") { _ = Terminal.writeOutput($0) }
        if !hasPassed { throw ExitCode(ExitStatus.somethingPending.rawValue) }
    }
}
