import ArgumentParser
import CommandIO
import TraceReplay
import TraceRuns

/// `berth simulate spot`: parses the arguments. `SpotRun` does the work.
struct SimulateSpotCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "spot",
        abstract: "Runs jobs with checkpoints on recorded spot capacity, and reports what they cost.",
        discussion: """
            The seed determines the jobs, which are the same for every policy. docs/designs/capacity.md has the rules.

              berth simulate spot --traces traces/spot --policy berth -o json

            Exit codes: 0 done, 64 usage, 65 bad input.
            """, shouldDisplay: false)

    @Option(help: "Folder with traces, one JSON file per zone.")
    var traces: String

    @Option(help: "The policy that chooses the capacity.")
    var policy: SpotRun.Policy = .berth

    @Option(help: "Random seed of the jobs.")
    var seed: UInt64 = 1

    @Option(
        help: "Dollars per hour of a spot node. Default: the price of p3.2xlarge, on which the traces were recorded.")
    var spotPrice: Double?

    @Option(help: "Dollars per hour of an on-demand node.")
    var onDemandPrice: Double?

    @Flag(help: "The cloud reclaims nodes without notice.")
    var withoutNotices = false

    @Option(name: .shortAndLong, help: "What to print.")
    var output: OutputFormat = .table

    func validate() throws {
        for price in [self.spotPrice, self.onDemandPrice].compactMap(\.self) where !(price >= 0 && price < 1e6) {
            throw ValidationError("a price must be from 0 to 1000000 dollars per hour, found \(price)")
        }
    }

    func run() throws {
        var terms = SpotTerms()
        if let spotPrice { terms.spotMicroUSDPerHour = Int64(spotPrice * 1e6) }
        if let onDemandPrice { terms.onDemandMicroUSDPerHour = Int64(onDemandPrice * 1e6) }
        terms.givesNotice = !self.withoutNotices
        let response = SpotRun(
            folder: self.traces, policy: self.policy, seed: self.seed, terms: terms, output: self.output
        ).respond()
        throw Terminal.write(response)
    }
}

extension SpotRun.Policy: ExpressibleByArgument {}
