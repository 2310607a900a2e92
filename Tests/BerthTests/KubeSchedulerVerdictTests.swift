import FoundationEssentials
import Testing

@testable import CommandIO
@testable import Inspection

/// Full clusters with the messages of a real kube-scheduler about each pod that it could not place.
/// `KubeScheduler/README.md` describes the files.
@Suite("kube-scheduler's own verdicts")
struct KubeSchedulerVerdictTests {
    private static let folder = URL(filePath: #filePath).deletingLastPathComponent().appending(path: "KubeScheduler")

    @Test(
        "if it finds no node for a pod, Berth finds none either, for the same reasons on equally many nodes",
        arguments: 1...8)
    func verdicts(world: Int) throws {
        let file = Self.folder.appending(path: "world-\(world).json.gz").path
        let response = PlanRun(request: Manifest.json).respond(toFilesAt: [file], configurationFile: nil)
        let plan = try JSONDecoder().decode(PrintedPlan.self, from: Data(response.standardOutput.utf8))
        let verdicts = try Self.verdicts(file)
        #expect(plan.placements.isEmpty)
        #expect(Set(plan.pending.map(\.pod)) == Set(verdicts.keys))
        for pending in plan.pending {
            let message = try #require(verdicts[pending.pod])
            // For a pod with `nodeName`, only that node is checked, so there are no reasons to compare.
            if message.contains("didn't satisfy plugin(s)") { continue }
            #expect(Reasons(pending.evidence.nodesByReason) == Reasons(message), "\(pending.pod): \(message)")
        }
    }

    /// Waiting pods' messages by name, such as `0/12 nodes are available: 5 Insufficient cpu, 7 node(s) were
    /// unschedulable`.
    private static func verdicts(_ file: String) throws -> [String: String] {
        let packed = [UInt8](try Data(contentsOf: URL(filePath: file)))
        let lines = try GzipReader.unpack(packed, file: file, limit: 1 << 20).split(separator: UInt8(ascii: "\n"))
        var verdicts: [String: String] = [:]
        for line in lines {
            let object = try JSONDecoder().decode(WatchedObject.self, from: Data(line))
            if let condition = object.status?.conditions?.first {
                verdicts[object.metadata.name] = condition.message
            }
        }
        return verdicts
    }
}

/// The number of nodes that rejected a pod, by reason. All missing resources count as one reason, because
/// kube-scheduler counts a node once for each of them.
private struct Reasons: Equatable {
    private var nodesByReason: [String: Int] = [:]
    private var isShortOfResources = false

    init(_ nodesByReason: [String: Int]) {
        for (reason, count) in nodesByReason {
            if reason.hasPrefix("Insufficient") || reason == "TooManyPods" {
                self.isShortOfResources = true
            } else {
                self.nodesByReason[reason, default: 0] += count
            }
        }
    }

    init(_ message: String) {
        for part in message.split(separator: ": ", maxSplits: 1)[1].split(separator: ", ") {
            let words = part.split(separator: " ", maxSplits: 1)
            let (count, text) = (Int(words[0]) ?? 0, words[1])
            if text.hasPrefix("Insufficient") || text.hasPrefix("Too many pods") {
                self.isShortOfResources = true
            } else {
                let reason = Self.reasons.first { text.hasPrefix($0.key) }?.value ?? String(text)
                self.nodesByReason[reason, default: 0] += count
            }
        }
    }

    private static let reasons = [
        "node(s) were unschedulable": "NodeUnschedulable",
        "node(s) had untolerated taint": "UntoleratedTaint",
        "node(s) didn't match Pod's node affinity/selector": "NodeAffinityMismatch",
        "node(s) didn't have free ports": "HostPortConflict",
        "node(s) didn't match pod topology spread constraints": "TopologySpreadViolated",
        "node(s) didn't match pod affinity rules": "PodAffinityUnsatisfied",
        "node(s) didn't match pod anti-affinity rules": "PodAntiAffinityViolated",
        "node(s) didn't satisfy existing pods anti-affinity rules": "PodAntiAffinityViolated",
    ]
}

private struct PrintedPlan: Decodable {
    struct Placement: Decodable {}
    struct Pending: Decodable {
        struct Evidence: Decodable { var nodesByReason: [String: Int] }
        var pod: String
        var evidence: Evidence
    }
    var placements: [Placement]
    var pending: [Pending]
}

private struct WatchedObject: Decodable {
    struct Metadata: Decodable { var name: String }
    struct Status: Decodable { var conditions: [Condition]? }
    struct Condition: Decodable { var message: String }
    var metadata: Metadata
    var status: Status?
}
