import ClusterHistory
import ClusterImport
import CommandIO
import ControlLoop
import Controller
import FakeKubernetesAPI
import Foundation
import KubernetesAPI
import KubernetesClient
import SchedulingModel
import TestSupport
import Testing

@testable import ControllerServices

@Suite("The history in ConfigMaps")
final class StoredHistoryTests: Sendable {
    private static let root: URL = URL(filePath: #filePath).deletingLastPathComponent().appending(path: "../..")
    private static let now: Int64 = Int64(Date().timeIntervalSince1970)

    private let folder: String = FileManager.default.temporaryDirectory.appending(path: UUID().uuidString).path
    private let transport: FaultyTransport = FaultyTransport(InProcessTransport(FakeAPIServer(now: { 0 })))
    private var client: KubernetesClient { KubernetesClient(transport: self.transport) }

    deinit { try? FileManager.default.removeItem(atPath: self.folder) }

    private func store(partBytes: Int = 1_000_000) -> StoredHistory {
        StoredHistory(self.client, namespace: "default", partBytes: partBytes)
    }

    private func stored() async -> History? {
        let store: StoredHistory = self.store()
        await store.refresh()
        return store.known
    }

    private static func cluster(_ node: String) -> [Event] {
        [.observed(ObservedCluster(nodes: [.gpu(node, count: 8, rack: "r")], topology: Topology()))]
    }

    /// A minute with one node.
    private static func history(_ node: String, minutesAgo: Int64) throws -> History {
        var recorder: HistoryRecorder = HistoryRecorder(queue: BerthConfiguration().queue) { _ in 8 }
        recorder.take(Self.cluster(node), atSeconds: Self.now - 60 * minutesAgo)
        let history: History? = recorder.history(atSeconds: Self.now - 60 * (minutesAgo - 1))
        return try #require(history)
    }

    /// A replica that has listed one node.
    private func keeper(_ node: String, _ store: StoredHistory? = nil) async throws -> HistoryKeeper {
        let keeper: HistoryKeeper = try await HistoryKeeper(
            folder: nil, stored: store ?? self.store(), settings: BerthConfiguration(), journal: .silent)
        keeper.take(Self.cluster(node))
        return keeper
    }

    private func stop(_ keeper: HistoryKeeper) async {
        let running: Task<Void, Never> = Task { await keeper.run() }
        running.cancel()
        await running.value
    }

    @Test("a replica serves what its predecessor saves only after the replica has started")
    func rollout() async throws {
        let old: HistoryKeeper = try await self.keeper("old")
        try await Task.sleep(for: .milliseconds(1100))
        let new: HistoryKeeper = try await self.keeper("new")
        await new.refresh()
        await self.stop(old)
        let served: History = try History(bytes: try #require(await new.bytes()), path: "/history")
        #expect(served.nodes.map(\.name) == ["old", "new"] && served.warning == nil)
    }

    @Test("two writers at once lose nothing", arguments: [100, 1_000_000])
    func twoWriters(partBytes: Int) async throws {
        let first: History = try Self.history("first", minutesAgo: 30)
        let second: History = try Self.history("second", minutesAgo: 20)
        let stores: [StoredHistory] = [self.store(partBytes: partBytes), self.store(partBytes: partBytes)]
        try await stores[0].save { _ in first }
        await stores[1].refresh()
        try await withThrowingDiscardingTaskGroup { group in
            for store in stores { group.addTask { try await store.save { $0?.followed(by: second) ?? second } } }
        }
        #expect(await self.stored() == first.followed(by: second))
        #expect((stores[0].partCount > 1) == (partBytes == 100))
    }

    @Test("a write that fails after its further parts leaves the last version whole")
    func brokenWrite() async throws {
        let (first, second) = (try Self.history("first", minutesAgo: 30), try Self.history("second", minutesAgo: 20))
        let store: StoredHistory = self.store(partBytes: 100)
        try await store.save { _ in first }
        self.transport.add(.answer(500), to: "PATCH", "/\(StoredHistory.name)?")
        await #expect(throws: KubernetesError.self) { try await store.save { _ in second } }
        #expect(await self.stored() == first)
    }

    @Test("a history that cannot be read is not overwritten, and the comparison warns")
    func unreadable() async throws {
        let first: History = try Self.history("first", minutesAgo: 30)
        try await self.store().save { _ in first }
        let keeper: HistoryKeeper = try await self.keeper("new")
        for _ in 0..<2 { self.transport.add(.answer(500), to: "GET", StoredHistory.name) }
        await self.stop(keeper)
        #expect(keeper.history?.warning?.contains("cannot be saved") == true)
        #expect(await [self.stored(), self.stored()].last == first)
    }

    @Test("an invalid history is replaced, and a replica that knew it brings it back")
    func invalid() async throws {
        let (first, store) = (try Self.history("first", minutesAgo: 30), self.store())
        try await store.save { _ in first }
        try await self.client.patch(
            ResourcePath(apiVersion: "v1", plural: "configmaps", namespace: "default", name: StoredHistory.name),
            .merge, ["binaryData": ["history.json.gz": "AAAA"]])
        let fresh: HistoryKeeper = try await self.keeper("new")
        await self.stop(fresh)
        #expect(fresh.history?.warning?.contains("was invalid") == true)
        await self.stop(try await self.keeper("new", store))
        #expect(await self.stored()?.nodes.map(\.name) == ["first", "new"])
    }

    @Test("a history with too many parts is refused")
    func tooLarge() async throws {
        let first: History = try Self.history("first", minutesAgo: 30)
        await #expect(throws: StoredHistory.TooLarge.self) { try await self.store(partBytes: 5).save { _ in first } }
    }

    @Test("a folder's history is imported whole, before or after a replica has saved", arguments: [true, false])
    func imported(isFirst: Bool) async throws {
        let file: String = Self.root.appending(path: "examples/made-up-week.json.gz").standardized.path
        let bytes: [UInt8] = try GzipReader.unpack(
            Array(Data(contentsOf: URL(filePath: file))), file: file, limit: .max)
        let week: History = try History(bytes: bytes, path: file)
        try FileManager.default.createDirectory(atPath: self.folder, withIntermediateDirectories: true)
        try Data(bytes).write(to: URL(filePath: self.folder + "/history.json"))
        var recorder: HistoryRecorder = HistoryRecorder(places: true, queue: BerthConfiguration().queue) { _ in 8 }
        recorder.take(Self.cluster("new"), atSeconds: week.endSeconds)
        let recorded: History? = recorder.history(atSeconds: week.endSeconds + 60)
        let (own, replica) = (try #require(recorded), self.store())
        let run: ImportHistoryRun = ImportHistoryRun(folder: self.folder, namespace: "default")
        if isFirst { _ = try await run.run(into: self.store()) }
        for _ in 0..<2 {
            try await replica.save { $0?.followed(by: own) ?? own }
            _ = try await run.run(into: self.store())
        }
        await replica.refresh()
        #expect(replica.known?.dryRun == week && replica.known?.nodes == own.nodes)
    }

    @Test("the chart and the manifests have the same role, which names every part")
    func role() throws {
        func text(_ path: String) throws -> String {
            try String(contentsOf: Self.root.appending(path: path).standardized, encoding: .utf8)
        }
        let manifest: String = try text("manifests/base/history.yaml")
        let chart: String = try text("charts/berth/templates/history.yaml")
        #expect(chart.replacing("{{ .Release.Namespace }}", with: "berth-system") == manifest)
        let names: [String] = manifest.matches(of: /berth-controller-history[-0-9]*/).map { String($0.output) }
        #expect(names == [StoredHistory.name] + StoredHistory.partNumbers.map { "\(StoredHistory.name)-\($0)" })
    }
}
