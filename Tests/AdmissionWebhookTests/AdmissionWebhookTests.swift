import FoundationEssentials
import HTTPServing
import HTTPTransport
import KubernetesAPI
import KubernetesClient
import Services
import Synchronization
import Testing

@testable import AdmissionWebhook

/// An API server that has only a MutatingWebhookConfiguration with two webhooks, which `FakeAPIServer` does not store.
private final class StoredWebhooks: HTTPTransport {
    private let webhooks = Mutex<[JSONTree]>([["name": "hold-gangs.berth.dev"], ["name": "pack-gpus.berth.dev"]])

    /// The PEM text of each webhook's authorities.
    var bundles: [String] {
        self.webhooks.withLock { $0 }.map { webhook in
            let text = webhook[path: ["clientConfig", "caBundle"]]?.string ?? ""
            return String(decoding: Data(base64Encoded: text) ?? Data(), as: UTF8.self)
        }
    }

    func send(_ request: HTTPRequest) async throws(HTTPTransportError) -> HTTPResponse {
        let patch = JSONTree(parsing: String(decoding: request.body, as: UTF8.self))
        // Without this precondition, one replica could drop the authority of another.
        if let patch { #expect(patch[path: ["metadata", "resourceVersion"]] == "1") }
        let webhooks = self.webhooks.withLock { webhooks in
            for change in patch?["webhooks"]?.elements ?? [] {
                for index in webhooks.indices where webhooks[index]["name"] == change["name"] {
                    webhooks[index].merge(change)
                }
            }
            return webhooks
        }
        let object: JSONTree = ["metadata": ["resourceVersion": "1"], "webhooks": .array(webhooks)]
        let unread = Mutex<[UInt8]?>(object.bytes)
        return HTTPResponse(status: 200, body: HTTPBody { unread.withLock { exchange(&$0, with: nil) } })
    }
}

@Suite("The admission webhook", .timeLimit(.minutes(5)))
struct AdmissionWebhookTests {
    private static let webhook = AdmissionWebhook(gate: "berth.dev/placement")

    private static func review(_ spec: String, operation: String = "CREATE") -> [UInt8] {
        Array(
            #"{"request":{"uid":"u1","operation":"\#(operation)","kind":{"kind":"Pod"},"object":{"spec":\#(spec)}}}"#
                .utf8)
    }

    /// The names of the gates that the response sets; nil if it has no patch.
    private static func gates(in body: [UInt8]) throws -> [String]? {
        let response = try #require(JSONTree(parsing: String(decoding: body, as: UTF8.self))?["response"])
        #expect(response["uid"] == "u1")
        #expect(response["allowed"] == .boolean(true))
        guard let patch = response["patch"]?.string.flatMap({ Data(base64Encoded: $0) }) else { return nil }
        let operation = try #require(JSONTree(parsing: String(decoding: patch, as: UTF8.self))?.elements.first)
        #expect(operation["path"] == "/spec/schedulingGates")
        return operation["value"]?.elements.compactMap { $0["name"]?.string }
    }

    @Test(
        "a new pod without a node gets the gate once, and keeps other gates",
        arguments: [
            ("{}", "CREATE", ["berth.dev/placement"]),
            (#"{"schedulingGates":null}"#, "CREATE", ["berth.dev/placement"]),
            (#"{"schedulingGates":[{"name":"queue"}]}"#, "CREATE", ["queue", "berth.dev/placement"]),
            (#"{"schedulingGates":[{"name":"berth.dev/placement"}]}"#, "CREATE", nil),
            (#"{"nodeName":"n1"}"#, "CREATE", nil), ("{}", "UPDATE", nil),
        ] as [(String, String, [String]?)])
    func gating(spec: String, operation: String, expected: [String]?) throws {
        let request = ServedRequest(method: "POST", target: "/", body: Self.review(spec, operation: operation))
        guard case .bytes(let body) = Self.webhook.answer(request).body else { return #expect(Bool(false)) }
        #expect(try Self.gates(in: body) == expected)
    }

    @Test("an answer closes its connection, so that no call reaches a replica that the Service has dropped")
    func closesConnection() {
        let answer = Self.webhook.answer(ServedRequest(method: "POST", target: "/", body: Self.review("{}")))
        let values = answer.headers.filter { $0.name == "Connection" }.map { $0.value }
        #expect(values == ["close"])
    }

    @Test("a body that is no review is refused", arguments: ["", "{", "[]", #"{"request":{"uid":1}}"#])
    func badInput(body: String) {
        #expect(Self.webhook.answer(ServedRequest(method: "POST", target: "/", body: Array(body.utf8))).status == 400)
    }

    // MARK: Certificates

    private static func authority(_ number: Int) -> String {
        "-----BEGIN CERTIFICATE-----\n\(number)\n-----END CERTIFICATE-----\n"
    }

    @Test("each replica adds its authority once, the oldest are dropped, and a dropped one is added again")
    func bundle() async throws {
        let stored = StoredWebhooks()
        let client = KubernetesClient(transport: stored)
        let limit = AuthorityPublisher.bundleLimit
        for number in [0, 1, 0] + Array(2...limit) + [0] {
            try await AuthorityPublisher(authority: Array(Self.authority(number).utf8), client: client) { _ in }
                .publish()
        }
        let expected = (Array(2...limit) + [0]).map(Self.authority).joined()
        #expect(stored.bundles == [expected, expected])
    }

    @Test("a running replica stays trusted while others come and go")
    func staysTrusted() async throws {
        let stored = StoredWebhooks()
        let client = KubernetesClient(transport: stored)
        for number in (1...2 * AuthorityPublisher.bundleLimit).flatMap({ [0, $0] }) {
            try await AuthorityPublisher(authority: Array(Self.authority(number).utf8), client: client) { _ in }
                .publish()
            #expect(stored.bundles[0].contains(Self.authority(0)))
        }
    }

    @Test("a client that trusts only the published authorities gets its answer")
    func trusted() async throws {
        let stored = StoredWebhooks()
        let client = KubernetesClient(transport: stored)
        let ports = AsyncStream<Int>.makeStream()
        let services = try Self.webhook.services(
            host: "127.0.0.1", port: 0, namespace: "berth-system", client: client,
            onReady: { ports.continuation.yield($0) }, onProblem: { Issue.record("\($0)") })
        try await withThrowingTaskGroup(of: Void.self) { group in
            for service in services { group.addTask { try await service.run() } }
            defer { group.cancelAll() }
            let port = try #require(await ports.stream.first { _ in true })
            while stored.bundles[0].isEmpty { try await Task.sleep(for: .milliseconds(10)) }
            let tls = CurlTLS(authorities: Array(stored.bundles[0].utf8))
            let transport = try CurlTransport(
                configuration: CurlConfiguration(server: "https://127.0.0.1:\(port)", tls: tls, proxy: .none))
            let answer = try await transport.send(HTTPRequest(method: "POST", target: "/", body: Self.review("{}")))
            #expect(try Self.gates(in: try await answer.body.collect(upTo: 1000)) == ["berth.dev/placement"])
        }
    }
}
