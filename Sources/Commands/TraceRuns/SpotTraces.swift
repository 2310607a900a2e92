import CommandIO
import KubernetesAPI
import TraceReplay

/// Reads a folder of spot traces: `{"metadata": {"gap_seconds": S}, "data": [n0, n1, …]}`, with one file for each zone.
struct SpotTraceFolder: Sendable {
    let path: String

    private struct File {
        var gapSeconds: Int64
        var capacity: [Int]
    }

    /// The traces of these zones, each from the file that is named after it.
    func capacities(of zones: Set<String>) throws(InputError) -> [String: SpotCapacity] {
        let files = try InputFile.paths(at: self.path)
        var capacities: [String: SpotCapacity] = [:]
        for zone in zones.sorted() {
            let name = "\(zone).json".lowercased()
            guard let file = files.first(where: { $0.split(separator: "/").last?.lowercased() == name }) else {
                throw InputError(
                    path: self.path, found: "no file \(zone).json", expected: "a trace for each zone with spot machines"
                )
            }
            let trace = try Self.read(file)
            capacities[zone] = SpotCapacity(trace.capacity, secondsPerTick: trace.gapSeconds)
        }
        return capacities
    }

    /// Reads one zone's trace: `{"metadata": {"gap_seconds": S}, "data": [n0, n1, …]}`.
    private static func read(_ path: String) throws(InputError) -> File {
        let root = try TraceFile.json(TraceFile.text(at: path), of: path)
        let gap = root["metadata"]?["gap_seconds"]
        guard let seconds = gap?.integer, (1...86_400).contains(seconds) else {
            throw InputError(
                path: path, found: "metadata.gap_seconds \(TraceFile.text(of: gap))",
                expected: "a whole number from 1 to 86400")
        }
        var capacity: [Int] = []
        for value in root["data"].map({ Array($0.elements) }) ?? [] {
            guard let count = value.integer, (0...100_000).contains(count) else {
                throw InputError(
                    path: path, found: "data[\(capacity.count)] \(TraceFile.text(of: value))",
                    expected: "a whole number of nodes up to 100000")
            }
            capacity.append(Int(count))
        }
        guard !capacity.isEmpty else {
            throw InputError(path: path, found: "no data", expected: "the number of nodes at each tick")
        }
        return File(gapSeconds: seconds, capacity: capacity)
    }
}
