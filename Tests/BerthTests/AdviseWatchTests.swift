import Controller
import Foundation
import Synchronization
import Testing

@testable import Advising
@testable import Berth
@testable import CommandIO

@Suite("berth advise --watch")
struct AdviseWatchTests {
    @Test(
        "the whole advice is printed first, then a line whenever the recommendation changes", .timeLimit(.minutes(20)))
    func changes() async throws {
        let folder = FileManager.default.temporaryDirectory.appendingPathComponent("watch-\(UUID().uuidString)")
        try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: true)
        defer { try? FileManager.default.removeItem(at: folder) }
        let traffic = folder.appendingPathComponent("traffic.csv").path
        let text = "time,requests\n" + (0..<6).map { "\(1_700_000_000 + $0 * 600),60\n" }.joined()
        try Data(text.utf8).write(to: URL(filePath: traffic))
        let workload = folder.appendingPathComponent("workload.yaml").path
        try Data("gpuMemory: 16Gi".utf8).write(to: URL(filePath: workload))
        let calls = Mutex(0)
        let printed = Mutex<[String]>([])
        let metrics = Metrics()
        let makeRun = { () -> AdviseRun in
            let call = calls.withLock { count in
                count += 1
                return count
            }
            return AdviseRun(source: .file(traffic), workloadFiles: call == 1 ? [] : [workload])
        }
        let watch = AdviseWatch(
            name: "ml/x", interval: .zero, metrics: metrics, makeRun: makeRun,
            print: { text in printed.withLock { $0.append(text) } })
        let task = Task { try await watch.run() }
        while printed.withLock({ $0.count }) < 2 { try await Task.sleep(for: .milliseconds(20)) }
        task.cancel()
        try? await task.value
        let texts = printed.withLock { $0 }
        #expect(texts[0].hasPrefix("Recommendation") && texts[0].contains("\nTraffic: 360 requests"))
        #expect(texts[1].contains(" ml/x: ") && texts[1].contains(" Before: "))
        #expect(metrics.text().contains("berth_service_recommendation_changes_total{service=\"ml/x\"} 1.0"))
    }
}
