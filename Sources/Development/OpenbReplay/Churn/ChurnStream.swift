import SchedulingModel
package import TraceReplay

/// GPU pods that come and go. Their requests and lifetimes are drawn independently from a trace.
package struct ChurnStream: Sendable {
    struct Arrival: Sendable {
        /// Position in the pod list.
        let pod: Int
        let seconds: Double
        let endSeconds: Double
    }

    /// In the order of time. Those at time 0 are the pods of a steady state, with their remaining lifetimes.
    let arrivals: [Arrival]

    package var pods: [Int] { self.arrivals.map(\.pod) }

    /// How many times the running pods are replaced on average.
    private static let turnoverCount: Int = 8
    private static let populationLimit: Int = 100_000
    /// Without these limits a few pods that run for months would hold the whole cluster.
    private static let lifetimeSeconds: ClosedRange<Int> = 600...14_400

    /// The lifetimes from the columns `creation_time` and `deletion_time`. Without them, all lifetimes are equally likely.
    package static func lifetimes(file: String, text: String) throws(TraceError) -> [Int] {
        let table: TraceTable = try TraceTable(file: file, text: text)
        var lifetimes: [Int] = []
        if table.hasColumn("creation_time") || table.hasColumn("deletion_time") {
            for row in 0..<table.rowCount where try !table.text("deletion_time", row: row).isEmpty {
                let start: Int = try table.number("creation_time", row: row, in: 0...1 << 40)
                let end: Int = try table.number("deletion_time", row: row, in: start...1 << 40)
                lifetimes.append(
                    min(max(end - start, Self.lifetimeSeconds.lowerBound), Self.lifetimeSeconds.upperBound))
            }
        }
        return lifetimes.isEmpty ? Array(Self.lifetimeSeconds) : lifetimes
    }

    /// - Parameters:
    ///   - file: The name of the pod list, for errors.
    ///   - lifetimes: In seconds. Must not be empty.
    ///   - loadPercent: The share of the cluster's GPUs that the pods request on average.
    package init(_ trace: OpenbTrace, file: String, lifetimes: [Int], loadPercent: Int, seed: UInt64) throws(TraceError)
    {
        let cluster: ReplayCluster = ReplayCluster(trace)
        let pods: [Int] = trace.pods.indices.filter { pod in
            trace.pods[pod].gpuCount > 0
                && cluster.nodes.indices.contains { cluster.fits(cluster.requests[pod], on: $0) }
        }
        guard !pods.isEmpty else {
            throw TraceError(
                file: file, line: 2, field: nil, found: "no GPU pod that fits a node", expected: "at least one")
        }
        let meanMillis: Double = Double(pods.reduce(0) { $0 + trace.pods[$1].totalGPUMillis }) / Double(pods.count)
        let population: Double = Double(trace.gpuMillisOfCluster * loadPercent) / 100 / meanMillis
        guard population <= Double(Self.populationLimit) else {
            throw TraceError(
                file: file, line: 2, field: nil,
                found: "requests that need \(Int(population)) pods at once for this load",
                expected: "at most \(Self.populationLimit); use fewer nodes")
        }
        var generator: SeededGenerator = SeededGenerator(seed: seed)
        var arrivals: [Arrival] = []
        while Double(arrivals.count) < population {
            // A pod is the more likely to run at a given time, the longer it lives.
            let age: Int = generator.int(in: 0...Self.lifetimeSeconds.upperBound - 1)
            let left: Int = generator.pick(lifetimes) - age
            if left > 0 { arrivals.append(Arrival(pod: generator.pick(pods), seconds: 0, endSeconds: Double(left))) }
        }
        let meanPause: Double = Double(lifetimes.reduce(0, +)) / Double(lifetimes.count) / population
        var now: Double = 0
        for _ in 0..<Self.turnoverCount * arrivals.count {
            now += meanPause * generator.exponential()
            arrivals.append(
                Arrival(pod: generator.pick(pods), seconds: now, endSeconds: now + Double(generator.pick(lifetimes))))
        }
        self.arrivals = arrivals
    }
}
