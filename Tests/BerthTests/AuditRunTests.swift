import AuditLog
import KubernetesAPI
import Testing

@testable import CommandIO
@testable import Inspection

@Suite("berth audit")
struct AuditRunTests {
    private static func log() -> [JSONTree] {
        let chain = AuditChain(name: "c1")
        let lines: [JSONTree] = [
            ["action": "lead", "replica": "berth-0"],
            ["action": "bind", "namespace": "ml", "pod": "train-0", "uid": "u1", "node": "n1", "cycle": 7],
            [
                "action": "pod_started", "namespace": "ml", "pod": "train-0", "uid": "u1", "node": "n1", "zone": "a",
                "devices": [0, 1, 2, 5],
            ],
            ["action": "pod_started", "namespace": "web", "pod": "chat-x", "uid": "u2", "node": "n2", "devices": []],
        ]
        return lines.enumerated().map { index, fields in
            var line: JSONTree = ["time": .string("2026-12-01T08:00:0\(index).000000Z"), "level": "audit"]
            for member in fields.members { line[member.key] = member.value }
            return chain.sealed(line)
        }
    }

    @Test("the table has a line for each pod on a node, and tells whether the log is complete")
    func table() {
        let response = AuditRun().respond(to: Self.log(), from: ["berth.log"])
        #expect(response.status == .success)
        #expect(
            response.standardOutput == """
                POD         NODE  ZONE  GPUS   FROM                  TO  NODE CHOSEN BY           CHOSEN FOR  ENDED FOR
                ml/train-0  n1    a     0-2,5  2026-12-01T08:00:02Z  -   berth (berth-0), plan 7
                web/chat-x  n2    -     -      2026-12-01T08:00:03Z  -   another scheduler

                Log: 4 audit lines, none missing or changed
                  berth-0: the end of its log cannot be verified; the controller is still running, it crashed, or the last lines were removed

                """)
    }

    @Test("a subject is a namespace, a pod, or a workload whose name its pods start with")
    func subjects() {
        func pods(_ subject: String) -> Int {
            let text = AuditRun(subject: subject).respond(to: Self.log(), from: []).standardOutput
            return text.split(separator: "\n").count { $0.hasPrefix("ml/") || $0.hasPrefix("web/") }
        }
        #expect([pods("ml"), pods("ml/train"), pods("ml/train-0"), pods("ml/tr"), pods("web")] == [1, 1, 1, 0, 1])
    }

    @Test("a log with a missing line ends with 4 and names the line; a log without audit lines is refused")
    func faults() {
        var lines = Self.log()
        lines.remove(at: 2)
        let response = AuditRun().respond(to: lines, from: [])
        #expect(response.status == .incompleteInput)
        #expect(response.standardOutput.contains("  berth-0: line 3 is missing\n"))
        #expect(AuditRun().respond(to: [], from: ["x.log"]).status == .badInput)
    }
}
