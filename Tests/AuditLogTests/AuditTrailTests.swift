import KubernetesAPI
import Testing

@testable import AuditLog

@Suite("The audit log")
struct AuditTrailTests {
    private static func line(_ second: Int, _ fields: JSONTree) -> JSONTree {
        var line: JSONTree = ["time": .string("2026-12-01T08:00:\(second + 10).000000Z"), "level": "audit"]
        for member in fields.members { line[member.key] = member.value }
        return line
    }

    /// The log of a pod that is released, runs and is evicted.
    private static func log(_ chain: AuditChain) -> [JSONTree] {
        [
            line(0, ["action": "lead", "replica": "berth-0"]),
            line(
                1,
                [
                    "action": "release", "namespace": "ml", "pod": "train-0", "uid": "u1", "node": "n1", "cycle": 7,
                    "devices": [],
                ]),
            line(
                2,
                [
                    "action": "pod_started", "namespace": "ml", "pod": "train-0", "uid": "u1", "node": "n1",
                    "zone": "a", "devices": [0, 1], "gang": "ml/train",
                ]),
            line(3, ["action": "evict", "namespace": "ml", "pod": "train-0", "uid": "u1", "preemptor": "ml/big-0"]),
            line(4, ["action": "pod_ended", "namespace": "ml", "pod": "train-0", "uid": "u1", "node": "n1"]),
        ].map(chain.sealed)
    }

    @Test("a run has its node, zone, GPUs and times, who chose the node and why it ended")
    func run() {
        let runs = PodRun.all(in: AuditTrail(Self.log(AuditChain(name: "c1"))))
        var expected = PodRun(namespace: "ml", pod: "train-0", uid: "u1", gang: "ml/train", node: "n1", zone: "a")
        expected.devices = [0, 1]
        expected.start = "2026-12-01T08:00:12.000000Z"
        expected.end = "2026-12-01T08:00:14.000000Z"
        expected.decidedBy = "c1"
        expected.cycle = 7
        expected.endedFor = "higher priority of ml/big-0"
        #expect(runs == [expected])
    }

    @Test("an eviction that the API server refused ended nothing")
    func refusedEviction() {
        var lines = Self.log(AuditChain(name: "c1"))
        let refused: JSONTree = [
            "action": "evict_refused", "pod": "train-0", "uid": "u1", "time": "2026-12-01T08:00:13.500000Z",
        ]
        lines.insert(Self.line(3, refused), at: 4)
        #expect(PodRun.all(in: AuditTrail(lines)).map(\.endedFor) == [nil])
    }

    @Test("missing and changed lines are named, in whatever order and however often the lines come")
    func faults() {
        let lines = Self.log(AuditChain(name: "c1"))
        #expect(AuditTrail((lines + lines).reversed()).isWhole)
        #expect(AuditTrail(lines.filter { $0["line"] != 3 }).chains[0].missing == [3...3])
        var changed = lines
        changed[1]["node"] = "n2"
        #expect(AuditTrail(changed).chains[0].changed == [2])
        #expect(AuditTrail(lines + [changed[1]]).chains[0].changed == [2], "the same number twice")
        #expect(AuditTrail(Array(lines[2...])).chains[0].missing == [1...2])
    }

    @Test("lines missing at the end of a log are named by the next leader")
    func handover() throws {
        let first = AuditChain(name: "c1")
        let lines = Self.log(first)
        let second = AuditChain(name: "c2")
        second.follow(AuditChain.Link(try #require(first.head).text))
        let predecessor = try #require(second.takePredecessor())
        #expect(second.takePredecessor() == nil)
        let next = second.sealed(Self.line(20, ["action": "lead", "follows": .string(predecessor.text)]))
        #expect(AuditTrail(lines + [next]).isWhole)
        #expect(AuditTrail(lines[..<3] + [next]).chains.map(\.missing) == [[4...5], []])
        #expect(AuditTrail([next]).chains.map(\.missing) == [[1...5], []])
    }

    @Test(
        "lines are found as kubectl, container runtimes and log stores print them",
        arguments: [
            { $0 }, { "[pod/berth-0/controller] \($0)" }, { "2026-12-01T08:00:00.1Z stderr F \($0)" },
            { JSONTree.object([.init("log", .string($0 + "\n")), .init("stream", "stderr")]).text },
            { #"{"resource":{"type":"k8s_container"},"jsonPayload":"# + $0 + "}" },
            { "1764576000,\"" + $0.replacing("\"", with: "\"\"") + "\",berth\r" },
        ] as [@Sendable (String) -> String])
    func wrapped(wrap: @Sendable (String) -> String) throws {
        let lines = Self.log(AuditChain(name: "c1"))
        let text = "starting\n" + lines.map { wrap($0.text) + "\n" }.joined()
        let trail = try AuditTrail(AuditLogReader.lines(in: Array(text.utf8)))
        #expect(trail.isWhole)
        #expect(trail.lines == lines)
        let utf16: [UInt8] =
            [0xff, 0xfe] + text.utf16.flatMap { unit -> [UInt8] in [UInt8(unit & 255), UInt8(unit >> 8)] }
        #expect(try AuditTrail(AuditLogReader.lines(in: utf16)).lines == lines)
        for mixed in [Array(text.utf8) + utf16, utf16 + Array(text.utf8)] {
            #expect(throws: InputText.Problem.self) { try AuditLogReader.lines(in: mixed) }
        }
    }

    @Test("an export as a single document is read too, with members in any order")
    func document() throws {
        let lines = Self.log(AuditChain(name: "c1"))
        let reordered = lines.map { line in JSONTree.object(line.members.reversed()) }
        let text = JSONTree.object([.init("events", .array(reordered.map { ["message": .string($0.text)] }))]).text
        let trail = try AuditTrail(AuditLogReader.lines(in: Array(text.utf8)))
        #expect(trail.isWhole && trail.chains[0].lineCount == 5)
    }

    @Test("lines of earlier releases are shown, and marked as unchecked")
    func unnumbered() {
        let old = Self.line(1, ["action": "bind", "namespace": "ml", "pod": "a", "uid": "u", "node": "n1"])
        let trail = AuditTrail([old, old])
        #expect(trail.isWhole && trail.unchainedCount == 1)
        #expect(PodRun.all(in: trail).map(\.node) == ["n1"])
    }
}
