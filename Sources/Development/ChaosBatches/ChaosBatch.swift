import ArgumentParser
import FoundationEssentials
import SchedulingModel
import Simulation

/// A range of seeds with the options of their worlds, for `berth-loop seeds`.
package struct ChaosBatch: ParsableArguments {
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

    @Flag(help: "Let work arrive together at a cloud without faults in every cluster, not only in every seventh.")
    var rush: Bool = false

    @Flag(help: "Fill every cluster, and aim drains, notices, preemptions and take-backs at the same gangs.")
    var crowded: Bool = false

    @Option(
        help: "Keep the work and the disturbances, and change the delays. This shows the noise in the sums of waste.")
    var variant: UInt64 = 0

    package init() {}

    package func validate() throws {
        guard self.seeds > 0 else { throw ValidationError("--seeds must be at least 1") }
        guard !self.from.addingReportingOverflow(self.seeds).overflow else {
            throw ValidationError("--from and --seeds together are too large")
        }
        guard !self.crowded || !(self.rush || self.everything || self.nodesFallShort) else {
            throw ValidationError("--crowded cannot be combined with --rush, --everything or --nodes-fall-short")
        }
    }

    /// Runs the seeds in order, and returns whether all have passed. `BERTH_CHECKS=1` or `0` sets `StateChecks`.
    ///
    /// - Parameters:
    ///   - command: The start of the command that replays a failed seed.
    ///   - requiresAllKinds: Whether the batch also fails if a kind of eviction, move or purchase never occurs.
    ///   - write: Gets the traces, the failures and the summary, in whole lines.
    package func run(as command: String, requiresAllKinds: Bool = false, write: (String) -> Void) -> Bool {
        var options = ChaosOptions()
        options.keepsTrace = self.trace
        options.nodesFallShort = self.nodesFallShort ? true : nil
        (options.hasEverything, options.isRush, options.isCrowded) = (self.everything, self.rush, self.crowded)
        options.variant = self.variant
        let given: KeyValuePairs<String, Bool> = [
            "--nodes-fall-short": self.nodesFallShort, "--everything": self.everything, "--rush": self.rush,
            "--crowded": self.crowded, "--variant \(self.variant)": self.variant != 0, "--trace": true,
        ]
        let flags: String = given.filter(\.value).map(\.key).joined(separator: " ")
        let setting: String? = ProcessInfo.processInfo.environment["BERTH_CHECKS"]
        let checksState: Bool = setting == "1" || (StateChecks.areEnabled && setting != "0")
        var summary = ChaosSummary()
        for seed in self.from..<self.from + self.seeds {
            // A failed check traps, so its seed cannot be named afterwards.
            if setting == "1" { write("checking seed \(seed)\n") }
            let outcome = StateChecks.run(enabled: checksState) {
                ChaosRun.run(seed: seed, options: options.inBatch(seed: seed))
            }
            summary.add(outcome)
            if self.trace { write("trace of seed \(seed); each line begins with the time in milliseconds\n") }
            for line in outcome.trace { write(line + "\n") }
            if let finding = outcome.finding {
                write("seed \(seed): \(finding)\n  \(command) --seeds 1 --from \(seed) \(flags)\n")
            }
        }
        write(summary.text)
        let missing: [String] = requiresAllKinds ? summary.census.missingKinds : []
        for kind in missing { write("never occurred, and so was not tested: \(kind)\n") }
        return summary.failures == 0 && missing.isEmpty
    }
}
