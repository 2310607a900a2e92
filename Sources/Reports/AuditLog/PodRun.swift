import KubernetesAPI

/// One pod's run on a node: its time and devices, the deciding controller, and the reason for its end.
package struct PodRun: Hashable, Sendable {
    package var namespace: String
    package var pod: String
    package var uid: String
    /// `namespace/name`; nil for a pod without a gang.
    package var gang: String?
    package var node: String
    package var zone: String?
    /// The indexes of the pod's GPUs on the node. Empty if unknown.
    package var devices: [Int64] = []
    /// The number of accelerators that the pod requests. Nil if the log does not say.
    package var gpus: Int64?
    /// When the pod was created, in seconds since 1970. Nil if the log does not say.
    package var creationSeconds: Int64?
    /// When the pod started on the node. Nil if the log does not contain the start.
    package var start: String?
    package var end: String?
    /// The name of the audit chain of the controller that chose the node. Nil if the log has no such decision, for
    /// example because another scheduler chose the node.
    package var decidedBy: String?
    /// The planning cycle that chose the node.
    package var cycle: Int64?
    /// The rules by which Berth chose the node.
    package var chosenFor: String?
    /// Why Berth evicted the pod. Nil if Berth did not evict it.
    package var endedFor: String?
    /// A time at which the pod was already running. Nil if `start` is known.
    package var startedBefore: String?

    /// All runs recorded in the audit lines, sorted by start.
    package static func all(in trail: AuditTrail) -> [PodRun] {
        var runs: [PodRun] = []
        var indexes: [String: Int] = [:]
        for line in trail.lines {
            guard let uid = line["uid"]?.string, let pod = line["pod"]?.string else { continue }
            switch line["action"]?.string {
            case "release", "bind", "pod_started", "pod_present":
                guard let node = line["node"]?.string else { continue }
                if indexes[uid].map({ runs[$0].node != node }) ?? true {
                    indexes[uid] = runs.count
                    runs.append(
                        PodRun(namespace: line["namespace"]?.string ?? "", pod: pod, uid: uid, node: node))
                }
            case "pod_ended" where indexes[uid] == nil:
                // The pod started before the first line of the log.
                guard let node = line["node"]?.string else { continue }
                indexes[uid] = runs.count
                runs.append(PodRun(namespace: line["namespace"]?.string ?? "", pod: pod, uid: uid, node: node))
            default: break
            }
            if let index = indexes[uid] { runs[index].take(line) }
        }
        return runs
    }

    private mutating func take(_ line: JSONTree) {
        self.zone = line["zone"]?.string ?? self.zone
        self.gang = line["gang"]?.string ?? self.gang
        self.chosenFor = line["chosenFor"]?.string ?? self.chosenFor
        self.gpus = line["gpus"]?.integer ?? self.gpus
        self.creationSeconds = line["created"]?.string.flatMap(RFC3339.seconds) ?? self.creationSeconds
        let devices = line["devices"]?.elements.compactMap(\.integer) ?? []
        if !devices.isEmpty { self.devices = devices }
        switch line["action"]?.string {
        case "release", "bind":
            self.decidedBy = line["chain"]?.string ?? ""
            self.cycle = line["cycle"]?.integer
        case "pod_started": self.start = line["time"]?.string
        case "pod_ended": self.end = line["time"]?.string
        case "pod_present" where self.start == nil && self.startedBefore == nil:
            self.startedBefore = line["time"]?.string
        case "evict": self.endedFor = Self.reason(of: line)
        case "evict_refused": self.endedFor = nil
        default: break
        }
    }

    private static func reason(of eviction: JSONTree) -> String {
        let reasons = [
            ("preemptor", "higher priority of"), ("movedGang", "the move of gang"),
            ("interruptedNode", "the interruption of"), ("emptiedNode", "the consolidation of"),
            ("incompleteGang", "the incomplete gang"), ("brokenGang", "the broken gang"),
            ("lostNode", "the loss of"), ("fullNode", "lack of capacity on"),
        ]
        for (key, text) in reasons {
            if let value = eviction[key]?.string { return "\(text) \(value)" }
        }
        return "an eviction"
    }
}
