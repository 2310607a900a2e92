import CSV
import CommandIO
import FoundationEssentials
import KubernetesAPI
import ServingAdvisor

#if canImport(Glibc)
import Glibc
#elseif canImport(Musl)
import Musl
#elseif canImport(Darwin)
import Darwin
#endif

/// Traffic, with further information from its source.
struct LoadedTraffic {
    var traffic: Traffic
    /// The number of rows that were skipped.
    var badRowCount = 0
    /// Whether part of the traffic is unknown or estimated.
    var isIncomplete = false
    /// Warnings and notes, each a line that is ready to print.
    var warnings: [String] = []
    /// Measured values of the service, such as its request time.
    var measured: [(value: Workload.Value, amount: Double)] = []
    /// Nil unless Prometheus shows the replicas.
    var running: RunningService?
    var measuredBy = "its metrics"
    /// The Prometheus metric and server that the traffic was read from. Nil for a file.
    var source: String?
}

/// Reads a traffic file in chunks, because it may not fit in memory.
enum TrafficFile {
    private static let partSize = 1 << 18
    private static let partsPerReport = 1024

    /// - Parameter path: A file or pipe, which may be gzip data; `-` for standard input.
    static func load(
        _ path: String, options: TrafficOptions = TrafficOptions(), progress: (String) -> Void = { _ in }
    ) throws(InputError) -> LoadedTraffic {
        let descriptor = path == "-" ? STDIN_FILENO : open(path, O_RDONLY | O_CLOEXEC)
        guard descriptor >= 0 else { throw Self.unreadable(path) }
        defer { if descriptor != STDIN_FILENO { close(descriptor) } }
        var reader = TrafficReader(options: options, tables: CSVSplitter())
        var inflater: GzipInflater?
        var lines = TrafficLines(path: path)
        var part = [UInt8](repeating: 0, count: Self.partSize)
        var partCount = 0
        do {
            while true {
                if partCount % Self.partsPerReport == 0 { progress("reading \(path): \(reader.rowCount) rows") }
                let count = part.withUnsafeMutableBytes { Self.fill($0, from: descriptor) }
                guard count >= 0 else { throw Self.unreadable(path) }
                guard count > 0 else { break }
                if partCount == 0, GzipReader.isGzip(Array(part.prefix(2))) { inflater = try GzipInflater(path: path) }
                partCount += 1
                try part.withUnsafeBufferPointer { bytes in
                    let bytes = UnsafeBufferPointer(rebasing: bytes[..<count])
                    if let inflater {
                        try inflater.inflate(bytes) { try lines.pass($0, to: &reader) }
                    } else {
                        try lines.pass(bytes, to: &reader)
                    }
                }
            }
            try inflater?.finish()
            try lines.finish(&reader)
            let traffic = try reader.finish()
            var loaded = LoadedTraffic(
                traffic: traffic, badRowCount: reader.badRowCount, isIncomplete: reader.badRowCount > 0,
                warnings: Self.warnings(reader, path) + reader.notes.map { Self.text($0, path) })
            if reader.notes.contains(where: { if case .missing = $0 { true } else { false } }) {
                loaded.isIncomplete = true
            }
            if let time = reader.requestTime {
                loaded.measured = [(.secondsPerRequest, time.perRequest)]
                if !traffic.tokens.isEmpty { loaded.measured.append((.secondsPerToken, time.perToken)) }
            }
            loaded.measuredBy = path
            return loaded
        } catch let problem as TrafficProblem {
            let place = problem.line > 0 ? "\(path):\(problem.line)" : path
            throw InputError(path: place, found: problem.found, expected: problem.expected)
        } catch let problem as InputText.Problem {
            throw InputError(path: path, found: problem.found, expected: problem.expected)
        } catch let error as InputError {
            throw error
        } catch {
            throw InputError(path: path, found: "\(error)", expected: "a readable file")
        }
    }

    private static func warnings(_ reader: TrafficReader, _ path: String) -> [String] {
        guard reader.badRowCount > 0 else { return [] }
        let total = reader.rowCount + reader.badRowCount
        let examples = reader.badRows.map { "  \(path):\($0.line): found \($0.found), expected \($0.expected)" }
        return ["warning: \(path): \(reader.badRowCount) of \(total) rows left out, such as"] + examples
    }

    private static func text(_ note: TrafficNote, _ path: String) -> String {
        switch note {
        case .clocksPutBack(let rows):
            "warning: \(path): found repeated timestamps (\(rows)), probably because daylight saving time ended; "
                + "their rows were summed. Export the timestamps with a time zone"
        case .repeated(let rows):
            "warning: \(path): found \(rows) duplicate rows, as in overlapping exports, and counted them once"
        case .missing(let seconds):
            "warning: \(path): no rows for \(NumberText.duration(Double(seconds))); assumed the traffic of the same time on "
                + "the nearest day, or of the time around the gap"
        case .silent(let seconds):
            "note: \(path): no rows for \(NumberText.duration(Double(seconds))), which counts as no requests"
        case .unclearUnit(let column):
            "note: \(path): column \(column) has the time of requests without its unit, and was not used; --duration-unit "
                + "s, ms, us or ns sets the unit"
        }
    }

    /// Fills the buffer, unless the input ends before. Returns a negative number after an error.
    private static func fill(_ buffer: UnsafeMutableRawBufferPointer, from descriptor: Int32) -> Int {
        var filled = 0
        while filled < buffer.count {
            let count = read(descriptor, buffer.baseAddress.map { $0 + filled }, buffer.count - filled)
            if count < 0, errno == EINTR { continue }
            if count < 0 { return -1 }
            if count == 0 { break }
            filled += count
        }
        return filled
    }

    private static func unreadable(_ path: String) -> InputError {
        InputError(path: path, found: String(cString: strerror(errno)), expected: "a readable file")
    }
}
