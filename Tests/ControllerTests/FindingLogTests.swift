import KubernetesAPI
import Synchronization
import Testing

@testable import Controller

@Suite("Problems in objects, in the controller's log")
struct FindingLogTests {
    private static func finding(_ found: String, field: String = "spec", expected: String = "a number") -> Finding {
        Finding(.warning, origin: ManifestOrigin(file: "watch"), field: field, found: found, expected: expected)
    }

    /// The number of lines that each import writes.
    private static func lineCounts(_ imports: [(millis: Int64, findings: [Finding])]) -> [Int] {
        var log = FindingLog()
        return imports.map { millis, findings in
            let count = Mutex(0)
            log.write(findings, to: Journal { _ in count.withLock { $0 += 1 } }, atMillis: millis)
            return count.withLock { $0 }
        }
    }

    @Test("the running controller names an unreadable wait once, although the gang starts at once")
    func unreadableWait() async throws {
        let cluster = Cluster()
        for name in ["n1", "n2"] { try await cluster.addNode(name) }
        try await cluster.addGroup("g", minMember: 2)
        try await cluster.withController(cluster.controller()) {
            for name in ["a", "b"] {
                try await cluster.addPod(name, group: "g", scheduler: "berth") { pod in
                    pod[path: ["metadata", "annotations"]] = [
                        "berth.dev/topology-preferred": "rack", "berth.dev/topology-wait": "soon",
                    ]
                }
            }
            try await eventually("both are bound") { cluster.lines.withLock { $0.count { $0.contains("bind") } } >= 2 }
        }
        let told = cluster.lines.withLock { $0.filter { $0.contains("topology-wait") } }
        #expect(told.count == 1 && told.allSatisfy { $0.contains("Pod default/a") && $0.contains("soon") }, "\(told)")
    }

    @Test("a problem is repeated after an hour")
    func repeats() {
        let same = [Self.finding("x"), Self.finding("x")]
        #expect(Self.lineCounts([(0, same), (3_599_999, same), (3_600_000, same)]) == [1, 0, 1])
    }

    @Test("the lines are limited, and many values of one field do not hide another field")
    func limits() {
        let values = (0..<50).map { Self.finding("\($0)", expected: "at most \($0) pods") }
        let fields = (0..<500).map { Self.finding("x", field: "field\($0)") }
        #expect(Self.lineCounts([(0, values), (1, fields)]) == [10, 99])
    }

    @Test("a long value is cut")
    func longValue() {
        var log = FindingLog()
        let size = Mutex(0)
        let journal = Journal { line in size.withLock { $0 += line.utf8.count } }
        log.write([Self.finding(String(repeating: "x", count: 250_000))], to: journal, atMillis: 0)
        #expect((300..<600).contains(size.withLock { $0 }))
    }
}
