import Foundation
import Testing

private let folder = URL(fileURLWithPath: #filePath).deletingLastPathComponent().appendingPathComponent("Recordings")

/// Recordings, all of whose exchanges must match.
@Suite("Recorded exchanges")
struct RecordedExchangeTests {
    @Test(
        "get the same response as from the real server",
        arguments: ["crds", "patches", "pods-gates", "pods-validation", "server-side-apply"])
    func alike(topic: String) throws {
        let lines = try String(contentsOf: folder.appendingPathComponent("\(topic).jsonl"), encoding: .utf8)
        let replay = try #require(ExchangeReplay(lines))
        #expect(replay.count > 40)
        #expect(replay.differences.isEmpty)
    }
}

private let others = URL(fileURLWithPath: #filePath).deletingLastPathComponent()
    .appendingPathComponent("../Fixtures/kube-api").standardizedFileURL

/// A larger set of recordings, of which most exchanges must match.
@Suite(
    "Further recorded exchanges")
struct FurtherRecordedExchangeTests {
    /// The minimum percentage of matching exchanges for each file. Raise it when the fake server improves, and never
    /// lower it.
    static let floors: [(file: String, percent: Int)] = [
        ("auth", 98), ("binding", 100), ("concurrency", 100), ("crds", 94), ("discovery", 96), ("errors", 100),
        ("events", 100), ("eviction", 100), ("leases", 100), ("lists", 100), ("namespaces", 100), ("negotiation", 100),
        ("nodes", 100), ("patches", 100), ("podgroups-alpha", 100), ("pods-defaulting", 94), ("pods-gates", 100),
        ("pods-validation", 100), ("server-side-apply", 100), ("tables", 100), ("watch", 100),
    ]

    @Test("match at least as often as before", arguments: FurtherRecordedExchangeTests.floors.map(\.file))
    func alike(file: String) throws {
        let lines = try String(contentsOf: others.appendingPathComponent("\(file).jsonl"), encoding: .utf8)
        let replay = try #require(ExchangeReplay(lines))
        let percent = replay.alikeCount * 100 / max(1, replay.count)
        let floor = Self.floors.first { $0.file == file }?.percent ?? 0
        if ProcessInfo.processInfo.environment["BERTH_SHOW_EXCHANGES"] != nil {
            print("EXCHANGES \(file): \(replay.alikeCount) of \(replay.count) (\(percent) %)")
            for difference in replay.differences { print("EXCHANGES   \(difference)") }
        }
        #expect(percent >= floor, "\(file): \(replay.differences.prefix(5))")
    }
}
