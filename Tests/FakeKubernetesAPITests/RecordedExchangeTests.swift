import Foundation
import Testing

private let here: URL = URL(fileURLWithPath: #filePath).deletingLastPathComponent()

@Suite("Recorded exchanges")
struct RecordedExchangeTests {
    /// Paths relative to this folder.
    static let files: [String] = ["Recordings", "../Fixtures/kube-api"].flatMap { folder in
        ((try? FileManager.default.contentsOfDirectory(atPath: here.appendingPathComponent(folder).path)) ?? [])
            .filter { $0.hasSuffix(".jsonl") }.sorted().map { "\(folder)/\($0)" }
    }

    @Test("are found")
    func found() { #expect(Self.files.count > 20) }

    @Test("get the same response as from the real server", arguments: RecordedExchangeTests.files)
    func alike(file: String) throws {
        let lines: String = try String(contentsOf: here.appendingPathComponent(file), encoding: .utf8)
        let replay: ExchangeReplay = try #require(ExchangeReplay(lines))
        #expect(replay.count > 5)
        // The recorded server is OpenShift's, which mounts one more certificate into a pod.
        let known: [String] = file.hasSuffix("/pods-defaulting.jsonl") ? ["minimal, everything defaulted:"] : []
        for difference in replay.differences where !known.contains(where: difference.hasPrefix) {
            Issue.record("\(file): \(difference)")
        }
    }
}
