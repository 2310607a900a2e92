import Advising
import ArgumentParser
import CommandIO

/// Options for `berth advise --watch`: the interval, and the address of its metrics.
struct AdviseWatchOptions: ParsableArguments {
    @Flag(help: "Keep reading from Prometheus, and print when the recommendation changes.")
    var watch = false

    @Option(help: "Seconds between two analyses.")
    var every = 3600

    @Option(help: "HOST:PORT for /metrics: cost, latency and GPU use of the service by option.")
    var httpListen: String?

    func validate() throws {
        guard self.every >= 1 else { throw ValidationError("--every: found \(self.every), expected 1 or more") }
        if let httpListen, ListenAddress(httpListen) == nil {
            throw ValidationError("--http-listen: found \(httpListen), expected HOST:PORT")
        }
    }

    /// Runs until a signal arrives.
    func run(name: String, _ makeRun: @escaping () -> AdviseRun) async throws {
        try await AdviseWatch.serve(
            name: name, every: .seconds(self.every), metricsAt: self.httpListen.flatMap(ListenAddress.init), makeRun)
    }
}
