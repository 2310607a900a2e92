import ClusterHistory
import ClusterImport
import CommandIO
import Comparing
import Controller
import FakeKubernetesAPI
import Foundation
import HTTPServing
import KubernetesAPI
import KubernetesClient
import Testing

@testable import ControllerServices

@Suite("A dry run's history and comparison")
final class ComparisonPagesTests {
    private let folder = FileManager.default.temporaryDirectory.appending(path: UUID().uuidString).path
    private let client = KubernetesClient(transport: InProcessTransport(FakeAPIServer(now: { 1_764_000_000 })))

    deinit { try? FileManager.default.removeItem(atPath: self.folder) }

    /// Starts a controller, reads its comparison, and stops it.
    private func comparison(places: Bool = false) async throws -> JSONTree? {
        let keeper = try await HistoryKeeper(
            folder: self.folder, places: places, settings: BerthConfiguration(), journal: .silent)
        var options = ControllerOptions()
        options.isDryRun = true
        options.onChanges = { keeper.take($0) }
        let controller = Controller(self.client, options: options)
        let (running, saving) = (Task { try await controller.run() }, Task { await keeper.run() })
        defer { running.cancel() }
        for _ in 0..<60_000 where keeper.history == nil { try await Task.sleep(for: .milliseconds(10)) }
        let routes = ComparisonPages(keeper, settings: BerthConfiguration(), compare: CompareRun.texts)
        let pages = ControllerPages(controller: controller, extender: nil, comparison: routes)
        var answer: ServedAnswer
        repeat {
            answer = await pages.answer(ServedRequest(method: "GET", target: "/compare.json"))
        } while answer.status == 202
        saving.cancel()
        await saving.value
        guard case .bytes(let bytes) = answer.body else { return nil }
        return JSONTree(parsing: String(decoding: bytes, as: UTF8.self))
    }

    @Test("a job that is gone is still compared after a restart, and from the file")
    func restart() async throws {
        try await self.client.create(try #require(JSONTree(parsing: Manifest.node("n"))), in: .nodes)
        var pod = try #require(JSONTree(parsing: Manifest.pod("p", gpus: "1")))
        pod[path: ["metadata", "namespace"]] = "default"
        try await self.client.create(pod, in: ResourcePath(apiVersion: "v1", plural: "pods", namespace: "default"))
        #expect(try await self.comparison()?["jobs"] == 1)
        _ = try await self.client.send("DELETE", "/api/v1/namespaces/default/pods/p", body: [:])
        #expect(try await self.comparison()?["jobs"] == 1)
        let response = CompareRun.respond(toFileAt: self.folder + "/history.json", configurationFile: nil, as: .table) {
            _ in
        }
        #expect(response.standardOutput.contains("1 job, including 0 gangs, on 1 GPU node"))
    }

    @Test("the folder's history goes on after the switch")
    func afterTheSwitch() async throws {
        try await self.client.create(try #require(JSONTree(parsing: Manifest.node("n"))), in: .nodes)
        #expect(try await self.comparison()?["result"]?["note"] == nil)
        let result = try await self.comparison(places: true)?["result"]
        #expect(result?["note"]?.string?.hasPrefix("The prediction is the replay of the dry run") == true)
    }

    @Test("an invalid file is kept beside the new history")
    func invalidFile() async throws {
        try FileManager.default.createDirectory(atPath: self.folder, withIntermediateDirectories: true)
        try Data("{".utf8).write(to: URL(filePath: self.folder + "/history.json"))
        #expect(try await self.comparison()?["warning"]?.string?.contains("was invalid") == true)
        let names = try FileManager.default.contentsOfDirectory(atPath: self.folder).sorted()
        #expect(names.map { $0.prefix(20) } == ["history.json", "history.json.invalid"])
    }
}
