import FakeKubernetesAPI
import Foundation
import HTTPTransport
import KubernetesAPI
import Synchronization
import Testing

@testable import FakeAPIServerCommand

private enum Recordings {
    private static let folders = [
        "Scripts", "../FakeKubernetesAPITests/Recordings", "../Fixtures/kube-api",
    ]
    static let here = URL(fileURLWithPath: #filePath).deletingLastPathComponent()
    /// Paths relative to `here`.
    static let files = Self.folders.flatMap { folder in
        ((try? FileManager.default.contentsOfDirectory(atPath: Self.here.appendingPathComponent(folder).path)) ?? [])
            .filter { $0.hasSuffix(".jsonl") }.sorted().map { "\(folder)/\($0)" }
    }
}

/// Sends recorded requests to two fake servers with the same seed and clock, one over a socket and one in process, and
/// compares the answers. `RecordedExchangeTests` compares them with a real server's.
@Suite("Recorded exchanges over a socket", .serialized)
struct RecordedOverASocketTests {
    private static let limits = HTTPTimeLimits.patient

    final class Clock: Sendable {
        private let time = Mutex<Int64>(1_764_000_000)
        var seconds: Int64 { self.time.withLock { $0 } }
        func advance() { self.time.withLock { $0 += 1 } }
    }

    final class Flag: Sendable {
        private let value = Mutex(false)
        var isSet: Bool { self.value.withLock { $0 } }
        func set() { self.value.withLock { $0 = true } }
    }

    /// The two servers, and the values from earlier answers that later requests need.
    private final class Pair {
        let clock: Clock
        var twin: FakeAPIServer
        let served: InProcessTransport
        let client: CurlTransport
        var variables: [String: String] = [:]

        init(_ clock: Clock, _ served: InProcessTransport, _ client: CurlTransport) {
            self.clock = clock
            self.twin = served.withServer { $0 }
            self.served = served
            self.client = client
        }
    }

    @Test("get the same response as in process, byte for byte", arguments: Recordings.files)
    func sameAsInProcess(file: String) async throws {
        let text = try String(contentsOf: Recordings.here.appendingPathComponent(file), encoding: .utf8)
        let clock = Clock()
        let served = InProcessTransport(FakeAPIServer(now: { clock.seconds }))
        let faulty = RuledFaultTransport(served)
        try await Serving.run(
            handler: { await FakeAPIServerCommand.answer($0, faulty, asksForCredentials: false) }
        ) { client, _ in
            let pair = Pair(clock, served, client)
            for line in text.split(separator: "\n") {
                let entry = try #require(JSONTree(parsing: String(line)))
                if entry["compact"] != nil {
                    pair.twin.compact()
                    served.withServer { $0.compact() }
                }
                if entry["request"] != nil { try await Self.exchange(entry, pair) }
            }
            served.endWatches()
        }
    }

    private static func exchange(_ entry: JSONTree, _ pair: Pair) async throws {
        let name = entry["name"]?.string ?? ""
        let isAnonymous = entry["request"]?["auth"] == "none"
        pair.twin.requiresCredentials = isAnonymous
        pair.served.withServer { $0.requiresCredentials = isAnonymous }
        let request = Self.request(entry["request"] ?? [:], pair.variables)
        let expected = pair.twin.respond(to: request)
        switch expected.body {
        case .bytes(let bytes):
            let answer = try await pair.client.send(request)
            #expect(answer.status == expected.status, "\(name)")
            #expect(answer.headers["Content-Type"] == expected.headers["Content-Type"], "\(name)")
            let body = try await answer.body.collect(upTo: 16 << 20)
            #expect(body == (request.method == "HEAD" ? [] : bytes), "\(name)")
            let read = JSONTree(parsing: String(decoding: bytes, as: UTF8.self)) ?? .null
            for variable in entry["save"]?.members ?? [] {
                let path = variable.value.string?.split(separator: "/").map(String.init) ?? []
                pair.variables[variable.key] = read[path: path]?.string ?? ""
            }
        case .watch(var watch):
            try await Self.follow(&watch, request, entry, pair)
        }
    }

    /// Opens a watch on both servers, makes the recorded changes, and waits for the watch's timeout.
    private static func follow(
        _ watch: inout WatchSubscription, _ request: HTTPRequest, _ entry: JSONTree, _ pair: Pair
    ) async throws {
        // Wait for the previous watch to close.
        while pair.served.openWatchCount != 0 { try await Task.sleep(for: .milliseconds(2)) }
        let (client, isReceived) = (pair.client, Flag())
        async let received = {
            defer { isReceived.set() }
            return try await client.send(request).body.collect(upTo: 16 << 20)
        }()
        while pair.served.openWatchCount == 0, !isReceived.isSet { try await Task.sleep(for: .milliseconds(2)) }
        var events = pair.twin.events(for: &watch)
        for during in entry["during"]?.elements ?? [] { try await Self.exchange(during, pair) }
        for _ in 0..<120 where !watch.isEnded {
            events += pair.twin.events(for: &watch)
            pair.clock.advance()
            pair.served.clockMoved()
        }
        let bytes = try await received
        let lines = String(decoding: bytes, as: UTF8.self).split(separator: "\n")
        let ours = lines.compactMap { JSONTree(parsing: String($0)) }
        #expect(ours.count == lines.count)
        #expect(Self.withoutProgress(ours) == Self.withoutProgress(events), "\(entry["name"]?.string ?? "")")
    }

    /// Removes progress bookmarks, because they depend on when a watch is read.
    private static func withoutProgress(_ events: [JSONTree]) -> [JSONTree] {
        events.filter { $0["type"] != "BOOKMARK" || $0["object"]?["metadata"]?["annotations"] != nil }
    }

    private static func request(_ request: JSONTree, _ variables: [String: String]) -> HTTPRequest {
        var text = request.text
        while let start = text.range(of: "{{repeat:x:"), let end = text[start.upperBound...].range(of: "}}") {
            let count = Int(text[start.upperBound..<end.lowerBound]) ?? 0
            text.replaceSubrange(start.lowerBound..<end.upperBound, with: String(repeating: "x", count: count))
        }
        for (name, value) in variables { text = text.replacing("{{\(name)}}", with: value) }
        let filled = JSONTree(parsing: text) ?? request
        // Sets the same user agent for both, because it becomes the name of the field manager.
        var headers: HTTPHeaders = ["User-Agent": "tester/1"]
        // Some lists and watches were recorded as metadata only, which the fake server does not offer.
        for header in filled["headers"]?.members ?? [] where !header.value.text.contains("as=PartialObjectMetadata") {
            headers.add(header.key, header.value.string ?? "")
        }
        let body = filled["body"]?["text"]?.string.map { Array($0.utf8) } ?? filled["body"]?.bytes ?? []
        return HTTPRequest(
            method: filled["method"]?.string ?? "", target: filled["path"]?.string ?? "", headers: headers, body: body,
            limits: Self.limits)
    }
}
