import FakeKubernetesAPI
import Foundation
import HTTPTransport
import KubernetesAPI
import Synchronization

/// Sends recorded requests to a new fake server, and compares its answers with the recorded ones.
///
/// A recording has one line of JSON for each exchange, in order. `Recordings/README.md` describes the format.
struct ExchangeReplay {
    private(set) var count = 0
    /// The name of each exchange that was answered differently, with the differences.
    private(set) var differences: [String] = []
    private let clock = Clock()
    private var server: FakeAPIServer
    private var variables: [String: String] = [:]
    /// Whether the recording includes `managedFields`.
    private let hasOwnership: Bool

    private final class Clock: Sendable {
        private let time = Mutex<Int64>(1_764_000_000)
        var seconds: Int64 { self.time.withLock { $0 } }
        func advance(_ seconds: Int64) { self.time.withLock { $0 += seconds } }
    }

    /// Nil if the text is not a recording.
    init?(_ text: String) {
        let clock = self.clock
        self.server = FakeAPIServer(now: { clock.seconds })
        let lines = text.split(separator: "\n").map { JSONTree(parsing: String($0)) }
        guard let topic = lines.first??["topic"]?.string else { return nil }
        self.hasOwnership = lines.first??["ownership"] != .boolean(false)
        if topic == "podgroups-alpha" { self.server.servePodGroups() }
        for case let line? in lines {
            if line["compact"] != nil { self.server.compact() }
            self.exchange(line)
        }
        if lines.contains(nil) { self.differences.append("a line is no JSON") }
    }

    private mutating func exchange(_ entry: JSONTree) {
        guard let request = entry["request"], let response = entry["response"] else { return }
        self.server.requiresCredentials = request["auth"] == "none"
        let answer = self.server.respond(to: Self.call(self.filled(request)))
        var body = JSONTree.null
        let why: String?
        switch answer.body {
        case .bytes(let bytes):
            body = Self.tree(bytes)
            if Self.asksForMetadata(request["headers"]?["accept"]) { body = Self.metadataOnly(body) }
            if !self.hasOwnership { body = Self.withoutOwnership(body) }
            why = Self.difference(answer, body, response)
        case .watch(var watch): why = self.stream(&watch, entry)
        }
        self.count += 1
        if let why { self.differences.append("\(entry["name"]?.string ?? ""): \(why)") }
        for variable in entry["save"]?.members ?? [] {
            let path = variable.value.string?.split(separator: "/").map(String.init) ?? []
            self.variables[variable.key] = body[pointer: path]?.string ?? ""
        }
    }

    // MARK: Requests

    private func filled(_ request: JSONTree) -> JSONTree {
        var text = request.text
        while let start = text.range(of: "{{repeat:x:"), let end = text[start.upperBound...].range(of: "}}") {
            let count = Int(text[start.upperBound..<end.lowerBound]) ?? 0
            text.replaceSubrange(start.lowerBound..<end.upperBound, with: String(repeating: "x", count: count))
        }
        for (name, value) in self.variables { text = text.replacing("{{\(name)}}", with: value) }
        return JSONTree(parsing: text) ?? request
    }

    private static func call(_ request: JSONTree) -> HTTPRequest {
        var headers = HTTPHeaders()
        for header in request["headers"]?.members ?? [] where !Self.asksForMetadata(header.value) {
            headers.add(header.key, header.value.string ?? "")
        }
        let text = request["body"]?["text"]?.string.map { Array($0.utf8) }
        let body = text ?? request["body"]?.bytes ?? []
        return HTTPRequest(
            method: request["method"]?.string ?? "", target: request["path"]?.string ?? "", headers: headers, body: body
        )
    }

    // MARK: Answers

    /// Many lists and watches were recorded as metadata only. The fake server is asked for whole objects instead, and
    /// their metadata is compared.
    private static func asksForMetadata(_ accept: JSONTree?) -> Bool {
        accept?.string?.hasPrefix("application/json;as=PartialObjectMetadata") ?? false
    }

    private static func metadataOnly(_ whole: JSONTree) -> JSONTree {
        if whole["kind"] == "Status" { return whole }
        var part: JSONTree = ["kind": "PartialObjectMetadata", "apiVersion": "meta.k8s.io/v1"]
        part["metadata"] = whole["metadata"]
        guard case .array(let items)? = whole["items"] else { return part }
        part["kind"] = "PartialObjectMetadataList"
        part["items"] = items.isEmpty ? .null : .array(items.map(Self.metadataOnly))
        return part
    }

    private static func tree(_ bytes: [UInt8]) -> JSONTree {
        let text = String(decoding: bytes, as: UTF8.self)
        return JSONTree(parsing: text) ?? .string(text)
    }

    private static func difference(
        _ answer: FakeAPIServer.Response, _ body: JSONTree, _ response: JSONTree
    ) -> String? {
        let status = Int(response["status"]?.integer ?? 0)
        guard answer.status == status else { return "status \(answer.status), not \(status): \(body.text.prefix(300))" }
        // A GET of a single object is never a watch, even with `watch=true`: the one recorded line is the object.
        let lines = response["stream"]?.elements ?? []
        guard lines.count <= 1 else { return "one answer, no stream" }
        let expected = lines.first ?? response["body"] ?? .null
        if case .object = expected, let why = ExchangeComparison.difference(body, expected) { return why }
        return Self.difference(of: answer.headers, response["headers"] ?? ["content-type": "application/json"])
    }

    private static func withoutOwnership(_ tree: JSONTree) -> JSONTree {
        switch tree {
        case .object(let members):
            .object(
                members.filter { $0.key != "managedFields" }.map { .init($0.key, Self.withoutOwnership($0.value)) })
        case .array(let elements): .array(elements.map(Self.withoutOwnership))
        default: tree
        }
    }

    private static func difference(of ours: HTTPHeaders, _ theirs: JSONTree) -> String? {
        for name in ["content-type", "retry-after"] where ours[name] != theirs[name]?.string {
            return "header \(name): ours \(ours[name] ?? "none"), theirs \(theirs[name]?.text ?? "none")"
        }
        let warnings = ours.fields.filter { $0.name.lowercased() == "warning" }
            .map(\.value)
        let expected = theirs["warning"].map { $0.string.map { [$0] } ?? $0.elements.compactMap(\.string) } ?? []
        return warnings.sorted() == expected.sorted() ? nil : "warnings: ours \(warnings), theirs \(expected)"
    }

    /// Reads a watch until its timeout, with the changes that were made during it.
    private mutating func stream(_ watch: inout WatchSubscription, _ entry: JSONTree) -> String? {
        // A stream with only one line may be recorded as a body.
        let line = entry["response"]?["body"].map { [$0] }
        guard let expected = entry["response"]?["stream"]?.elements ?? line else { return "a stream" }
        let target = entry["request"]?["path"]?.string ?? ""
        let timeout = Int64(target.split(separator: "timeoutSeconds=").last?.prefix { $0.isNumber } ?? "") ?? 1
        var events = self.server.events(for: &watch)
        for during in entry["during"]?.elements ?? [] { self.exchange(during) }
        for _ in 0..<timeout {
            events += self.server.events(for: &watch)
            self.clock.advance(1)
        }
        events += self.server.events(for: &watch)
        guard watch.isEnded else { return "still open after its time-out" }
        if entry["bookmark"] == "required", !events.contains(where: ExchangeComparison.isProgress) {
            return "no bookmark"
        }
        if Self.asksForMetadata(entry[path: ["request", "headers", "accept"]]) {
            events = events.map { ["type": $0["type"] ?? .null, "object": Self.metadataOnly($0["object"] ?? .null)] }
        }
        if !self.hasOwnership { events = events.map(Self.withoutOwnership) }
        return ExchangeComparison.difference(events: events, expected)
    }
}

extension JSONTree {
    /// The value at the segments of a JSON pointer.
    fileprivate subscript(pointer path: [String]) -> JSONTree? {
        path.reduce(Optional(self)) { tree, step in
            if case .array(let elements)? = tree {
                return Int(step).flatMap { elements.indices.contains($0) ? elements[$0] : nil }
            }
            return tree?[step]
        }
    }
}
