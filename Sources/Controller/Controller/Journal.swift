package import AuditLog
import ControlLoop
import FoundationEssentials
import KubernetesAPI
import KubernetesClient
import Primitives
import SchedulingModel
import Synchronization

/// Writes JSON lines: the log for people, and the audit record of every decision.
public struct Journal: Sendable {
    public enum Level: String, Sendable {
        case info
        case warning
        case error
    }

    private let write: @Sendable (String) -> Void
    /// Numbers and hashes the audit lines, so that missing or changed lines can be detected.
    package let chain: AuditChain

    /// - Parameter write: Gets one line without the line break.
    public init(_ write: @escaping @Sendable (String) -> Void) {
        self.write = write
        self.chain = AuditChain(name: String(UInt64.random(in: 0...UInt64.max), radix: 16))
    }

    public static let silent = Journal { _ in }

    public func log(_ level: Level, _ message: String, _ fields: [(String, String)] = []) {
        var line: JSONTree = [
            "time": .string(Timestamp.now()), "level": .string(level.rawValue), "message": .string(message),
        ]
        for (key, value) in fields { line[key] = .string(SafeText.withoutURLSecrets(value)) }
        self.write(Self.escaped(line).text)
    }

    private func write(audit line: JSONTree) { self.write(self.chain.sealed(Self.escaped(line)).text) }

    /// JSON escapes only some control characters, and tools such as `jq -r` print even those again.
    private static func escaped(_ value: JSONTree) -> JSONTree {
        switch value {
        case .string(let text): .string(SafeText.line(text))
        case .array(let elements): .array(elements.map(self.escaped))
        case .object(let members): .object(members.map { .init($0.key, self.escaped($0.value)) })
        case .null, .boolean, .integer, .number: value
        }
    }

    /// Writes a decision: the action, its object, its reason, and the digest of the cluster state that it was based on.
    func audit(_ record: DecisionRecord) {
        let target = record.action.target
        var line: JSONTree = [
            "time": .string(Timestamp.now()), "level": "audit", "cycle": .integer(Int64(clamping: record.cycle)),
            "snapshot": .string(record.snapshotDigest), "verdict": "accepted",
            "action": .string(record.action.kind.title), "namespace": .string(target.key.namespace),
            "pod": .string(target.key.name), "uid": .string(target.uid),
        ]
        switch record.action.kind {
        case .release(_, let assignment), .bind(_, let assignment):
            line["node"] = .string(assignment.node.rawValue)
            line["devices"] = .array(assignment.devices.map { .integer(Int64($0.index)) })
        case .evict(_, .pinnedToLostNode(let node)): line["lostNode"] = .string(node.rawValue)
        case .evict(_, .pinnedWithoutRoom(let node)): line["fullNode"] = .string(node.rawValue)
        case .evict(_, .gangIncomplete(let group)): line["incompleteGang"] = .string(group.description)
        case .evict(_, .gangBroken(let group)): line["brokenGang"] = .string(group.description)
        case .evict(_, .notStarted(let group)): line["unstartedGang"] = .string(group.description)
        case .evict(_, .preempted(let preemptor)): line["preemptor"] = .string("\(preemptor)")
        case .evict(_, .overran(let holder)), .evict(_, .aboveGuarantee(let holder)):
            line["lender"] = .string("\(holder)")
        case .evict(_, .interrupted(let node)): line["interruptedNode"] = .string(node.rawValue)
        case .evict(_, .consolidated(let node)): line["emptiedNode"] = .string(node.rawValue)
        case .evict(_, .replaced(let node)):
            line["emptiedNode"] = .string(node.rawValue)
            line["replacedNode"] = .string(node.rawValue)
        case .evict(_, .leavesSpot(let node)): line["spotNode"] = .string(node.rawValue)
        case .evict(_, .moved(let gang)): line["waitingGang"] = .string(gang.description)
        case .evict(_, .gangMoves(let gang, let node)):
            line["interruptedNode"] = .string(node.rawValue)
            line["movedGang"] = .string(gang.description)
        case .nominate(_, let node): line["node"] = node.map { .string($0.rawValue) } ?? .null
        case .read: break
        }
        self.write(audit: line)
    }
}

extension Journal {
    /// Writes an action on bought or interrupted nodes. Listing a provider's machines is not a decision and is left
    /// out.
    func audit(_ action: PoolAction) {
        if case .list = action.kind { return }
        var line: JSONTree = [
            "time": .string(Timestamp.now()), "level": "audit", "action": .string(action.kind.title),
        ]
        for (key, value) in action.kind.fields { line[key] = .string(value) }
        if !action.deletions.isEmpty {
            line["proofs"] = .array(
                action.deletions.map { deletion in
                    let node: JSONTree = deletion.node.map { .string($0.rawValue) } ?? .null
                    return [
                        "machine": .string(deletion.machine.rawValue), "node": node,
                        "proof": .string(deletion.proof.rawValue),
                    ]
                })
        }
        self.write(audit: line)
    }

    func audit(_ record: NoticeRecord) {
        var line: JSONTree = [
            "time": .string(Timestamp.now()), "level": "audit", "action": .string("notice_\(record.kind.title)"),
            "decided": .string(Timestamp.text(record.atMillis)), "node": .string(record.node.rawValue),
            "source": .string(record.source), "gangs": .array(record.gangs.map { .string($0.description) }),
        ]
        if case .noticed(let taken, let evict) = record.kind {
            line["taken"] = .string(Timestamp.text(taken))
            line["evict"] = .string(Timestamp.text(evict))
        }
        if case .announced(let taken) = record.kind { line["taken"] = .string(Timestamp.text(taken)) }
        if case .answered(let answer) = record.kind { line["answer"] = .string(answer.rawValue) }
        self.write(audit: line)
    }
}

extension Journal {
    /// Container runtimes split a log line at 16 KiB.
    private static let messageLimitBytes = 8192

    /// Records a status update that Berth writes on a pod or gang.
    func audit(_ update: StatusUpdate, cycle: UInt64, snapshotDigest: String) {
        let line: JSONTree = [
            "time": .string(Timestamp.now()), "level": "audit", "cycle": .integer(Int64(clamping: cycle)),
            "snapshot": .string(snapshotDigest), "verdict": "accepted", "action": "tell",
            "namespace": .string(update.path.namespace ?? ""), "kind": .string(update.object.kind),
            "name": .string(update.path.name ?? ""), "uid": .string(update.object.uid),
            "reason": .string(update.reason),
            "message": .string(SafeText.line(update.text, limitBytes: Self.messageLimitBytes)),
        ]
        self.write(audit: line)
    }
}

extension Journal {
    /// Records that this replica has become the leader.
    func auditLeadership(of replica: String) {
        var line: JSONTree = [
            "time": .string(Timestamp.now()), "level": "audit", "action": "lead", "replica": .string(replica),
        ]
        if let predecessor = self.chain.takePredecessor() { line["follows"] = .string(predecessor.text) }
        self.write(audit: line)
    }

    /// Records that a pod is left to kube-scheduler.
    func auditUngating(of pod: PodKey, uid: String, because reason: String) {
        self.write(audit: [
            "time": .string(Timestamp.now()), "level": "audit", "action": "ungate", "namespace": .string(pod.namespace),
            "pod": .string(pod.name), "uid": .string(uid), "reason": .string(reason),
        ])
    }

    /// Writes the last line of a leader that shuts down gracefully. It carries the hash of the previous line, which
    /// could otherwise be changed unnoticed.
    func auditStop() { self.write(audit: ["time": .string(Timestamp.now()), "level": "audit", "action": "stop"]) }

    /// Records that the API server refused an eviction, so that `berth audit` does not give the eviction as the reason
    /// why the pod ended.
    func auditRefusedEviction(of target: PodTarget) {
        self.write(
            audit: [
                "time": .string(Timestamp.now()), "level": "audit", "action": "evict_refused",
                "namespace": .string(target.key.namespace), "pod": .string(target.key.name), "uid": .string(target.uid),
            ])
    }

    /// Records the start or the end of a pod on a node.
    func audit(_ record: PodRecord) {
        var line: JSONTree = [
            "time": .string(Timestamp.now()), "level": "audit",
            "action": record.hasEnded ? "pod_ended" : record.wasThere ? "pod_present" : "pod_started",
            "namespace": .string(record.pod.state.key.namespace), "pod": .string(record.pod.state.key.name),
            "uid": .string(record.pod.uid), "node": .string(record.node.rawValue),
            "devices": .array(record.pod.state.knownDevices.map { .integer(Int64($0.index)) }),
            "gpus": .integer(Int64(record.pod.state.deviceCount)),
        ]
        if record.pod.state.creationSeconds > 0 {
            line["created"] = .string(UTCCalendar.text(secondsSince1970: record.pod.state.creationSeconds))
        }
        if !record.hasEnded, record.pod.mechanism == .binding || record.pod.isPinnedByUs {
            line["chosenFor"] = .string(record.rules)
        }
        if let zone = record.zone { line["zone"] = .string(zone) }
        if let gang = record.pod.state.group { line["gang"] = .string(gang.description) }
        self.write(audit: line)
    }
}

extension NoticeRecord.Kind {
    var title: String {
        switch self {
        case .noticed: "noticed"
        case .announced: "announced"
        case .answered: "answered"
        case .evicting: "evicting"
        case .lifted: "lifted"
        case .gone: "gone"
        }
    }
}

extension Action.Kind {
    var title: String {
        switch self {
        case .release: "release"
        case .bind: "bind"
        case .evict: "evict"
        case .nominate: "nominate"
        case .read: "read"
        }
    }
}

extension ActionResult {
    var title: String {
        switch self {
        case .succeeded, .found: "success"
        case .conflict: "conflict"
        case .notFound: "not_found"
        case .rejected: "rejected"
        case .unavailable: "unavailable"
        case .unknown: "unknown"
        }
    }
}

enum Timestamp {
    /// The current time as `2026-11-26T10:00:00.000000Z`, the format of leases and events.
    static func now() -> String {
        let now = Date().timeIntervalSince1970
        let seconds = now.rounded(.down)
        let micros = String(1_000_000 + Int((now - seconds) * 1_000_000)).dropFirst()
        return UTCCalendar.text(secondsSince1970: Int64(seconds)).dropLast() + "." + micros + "Z"
    }

    /// Converts a timestamp in the format of `now()` to `2026-11-26T10:00:00Z`, the format of conditions.
    static func wholeSeconds(_ timestamp: String) -> String { String(timestamp.prefix(19)) + "Z" }

    /// `2026-11-26T10:00:00Z` for milliseconds since 1970, limited to the years 1970 to 9999.
    static func text(_ millis: Int64) -> String {
        UTCCalendar.text(secondsSince1970: min(max(0, millis), 253_402_300_799_000) / 1000)
    }

    static var seconds: Int64 { Int64(Date().timeIntervalSince1970) }
}
