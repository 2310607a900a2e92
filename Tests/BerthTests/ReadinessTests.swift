import ControlLoop
import Controller
import FakeKubernetesAPI
import Foundation
import HTTPServing
import KubernetesClient
import SchedulerExtender
import SchedulingModel
import Testing

@testable import CommandIO
@testable import ControllerServices

@Suite("Readiness")
struct ReadinessTests {
    @Test("requires an accepted plan, and an extender that uses it")
    func waits() async throws {
        let server = FakeAPIServer(now: { Int64(Date().timeIntervalSince1970) })
        let client = KubernetesClient(transport: InProcessTransport(server))
        var options = ControllerOptions()
        options.isDryRun = true
        let extender = SchedulerExtender()
        let controller = Controller(client, options: options)
        let pages = ControllerPages(controller: controller, extender: extender)
        func status() async -> Int { await pages.answer(ServedRequest(method: "GET", target: "/readyz")).status }
        #expect(await status() == 503)
        let running = Task { try await controller.run() }
        defer { running.cancel() }
        for _ in 0..<6000 where await !controller.isReady { try await Task.sleep(for: .milliseconds(10)) }
        #expect(await controller.isReady)
        // The extender has not received a plan yet.
        #expect(await status() == 503)
        let folder = FileManager.default.temporaryDirectory.appendingPathComponent(UUID().uuidString)
        let ports = PortsFile(path: folder.path, isComplete: ["http"])
        ports.note("http", 1)
        let isReady = await pages.isReady
        #expect(!ports.write(ifReady: isReady))
        extender.publish(try #require(await controller.published), uids: [:])
        #expect(await status() == 200)
        // The page is served, and its document is sent once.
        let page = await pages.answer(ServedRequest(method: "GET", target: "/"))
        #expect(page.status == 200 && page.headers.contains { $0 == ("Content-Type", "text/html; charset=utf-8") })
        let document = await pages.answer(ServedRequest(method: "GET", target: "/page.json"))
        let version = try #require(document.headers.first { $0.name == "ETag" }?.value)
        let known = ServedRequest(method: "GET", target: "/page.json", headers: [("If-None-Match", version)])
        #expect(document.status == 200)
        #expect(await pages.answer(known).status == 304)
        // A browser gets it packed, a script that does not ask for that gets it plain.
        let packed = await pages.answer(
            ServedRequest(method: "GET", target: "/", headers: [("accept-encoding", "br;q=1.0, gzip;q=0.8")]))
        #expect(packed.headers.contains { $0 == ("Content-Encoding", "gzip") })
        guard case .bytes(let short) = packed.body, case .bytes(let plain) = page.body else {
            Issue.record("the page has no body")
            return
        }
        #expect(short.count < plain.count / 2)
        #expect(try GzipReader.unpack(short, file: "page", limit: 1 << 24).starts(with: plain.prefix(1000)))
        let refusing = ServedRequest(method: "GET", target: "/", headers: [("Accept-Encoding", "gzip;q=0, identity")])
        #expect(await !pages.answer(refusing).headers.contains { $0.name == "Content-Encoding" })
        running.cancel()
        _ = await running.result
    }
}
