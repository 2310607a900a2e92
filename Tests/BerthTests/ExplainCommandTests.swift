import Controller
import FakeKubernetesAPI
import HTTPServing
import HTTPTransport
import KubernetesAPI
import KubernetesClient
import Synchronization
import Testing

@testable import CommandIO
@testable import ControllerServices
@testable import Inspection

@Suite("berth explain")
struct ExplainCommandTests {
    /// Gives the same answer to every request, and records the requests.
    private final class OneAnswer: HTTPTransport {
        private let status: Int
        private let text: String
        private let pending: Int
        private let targets = Mutex<[String]>([])

        init(_ status: Int, _ text: String, pending: Int) {
            self.status = status
            self.text = text
            self.pending = pending
        }

        var asked: [String] { self.targets.withLock { $0 } }

        func send(_ request: HTTPRequest) async throws(HTTPTransportError) -> HTTPResponse {
            self.targets.withLock { $0.append("\(request.method) \(request.target)") }
            if self.status == 0 { throw HTTPTransportError(.connectFailed) }
            let chunk = Mutex<[UInt8]?>(Array(self.text.utf8))
            return HTTPResponse(
                status: self.status, headers: ["Berth-Pending-Pods": "\(self.pending)"],
                body: HTTPBody { () throws(HTTPTransportError) in
                    chunk.withLock { chunk in
                        defer { chunk = nil }
                        return chunk
                    }
                })
        }
    }

    @Test(
        "prints the controller's answer, and ends with the right code if there is none",
        arguments: [
            (200, "ml/p waits: 3 GPUs short\n", 1, 3), (200, "ml/p runs\n", 0, 0),
            (404, "no pod or group ml/p\n", 0, 65),
            (503, "no plan yet\n", 0, 69), (0, "", 0, 69),
        ] as [(Int, String, Int, Int32)])
    func controller(status: Int, text: String, pending: Int, expected: Int32) async {
        let transport = OneAnswer(status, text, pending: pending)
        let response = await RemoteExplanation.ask(transport, "ml/p", at: "http://c")
        #expect(transport.asked == ["GET /explain/ml/p"])
        #expect(response.status.rawValue == expected)
        #expect(response.standardOutput == (status == 200 ? text : ""))
        #expect(response.standardError.isEmpty == (status == 200))
    }

    @Test(
        "the controller gets the kind, the namespace and the whole name",
        arguments: [
            ("x", "ml", "ml/x"), ("podgroup/x", "ml", "podgroup/x?namespace=ml"), ("pod/x", nil, "pod/x"),
            ("a?b c", "ml", "ml/a%3Fb%20c"), ("gang/run:7", "m&l", "gang/run:7?namespace=m%26l"),
        ] as [(String, String?, String)])
    func target(subject: String, namespace: String?, expected: String) async {
        let transport = OneAnswer(200, "", pending: 0)
        _ = await RemoteExplanation.ask(transport, subject, in: namespace, at: "http://c")
        #expect(transport.asked == ["GET /explain/\(expected)"])
    }

    @Test("the controller decodes the name, and looks only in the namespace of the query")
    func namespaceOfQuery() async throws {
        let client = KubernetesClient(transport: InProcessTransport(FakeAPIServer(now: { 1_764_000_000 })))
        try await client.create(["metadata": ["name": "ml"]], in: ResourcePath(apiVersion: "v1", plural: "namespaces"))
        let pod = try #require(JSONTree(parsing: Manifest.pod("x", gpus: "\"1\"")))
        try await client.create(pod, in: ResourcePath(apiVersion: "v1", plural: "pods", namespace: "ml"))
        var options = ControllerOptions()
        options.isDryRun = true
        let controller = Controller(client, options: options)
        let running = Task { try await controller.run() }
        defer { running.cancel() }
        for _ in 0..<6000 where await !controller.isReady { try await Task.sleep(for: .milliseconds(10)) }
        let pages = ControllerPages(controller: controller, extender: nil)
        for (name, status) in [
            ("ml/%78", 200), ("ml/%", 404), ("pod/x?namespace=ml", 200), ("pod/x?namespace=web", 404),
            ("gang/x?namespace=ml", 404),
        ] {
            #expect(await pages.answer(ServedRequest(method: "GET", target: "/explain/\(name)")).status == status)
        }
        running.cancel()
        _ = await running.result
    }
}
