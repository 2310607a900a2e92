package import KubernetesAPI

/// Finds labels and annotations that are meant for Berth and have no effect, because they are misspelled or in the wrong place.
package enum KeyReview {
    private enum Place {
        case pod, node, podGroup
        /// A workload whose pods end.
        case job
        /// A workload that keeps its pods running, and that Berth finds from a pod.
        case service
        /// An object whose marks Berth does not read.
        case other
        /// Metadata that a controller may copy to pods.
        case unknown
    }

    /// One label or annotation.
    private struct Mark {
        let key: String
        let isLabel: Bool
        let place: Place
        /// That of the object with the metadata, with a final dot.
        let path: String

        var hasEffect: Bool {
            guard let rule = KeyReview.rules[self.key] else { return KeyReview.written.contains(self.key) }
            return (self.place == .unknown || rule.places.contains(self.place)) && rule.isLabel != !self.isLabel
        }
    }

    /// The keys that users write. `isLabel` is nil if a label and an annotation both work.
    private static let rules: [String: (places: Set<Place>, isLabel: Bool?)] = {
        var rules: [String: (places: Set<Place>, isLabel: Bool?)] = [
            BerthKeys.podGroup: ([.pod], nil), "berth.dev/drain": ([.node], false),
            "berth.dev/placement": ([], nil), "berth.dev/fault": ([], nil),
        ]
        for name in ["drifted", "pool", "launch"] { rules[KeyReview.prefix + name] = ([.node], true) }
        for name in [
            "min-member", "group-size", "spare-nodes", "gpu-memory-mib", "gpu-fraction", "gpu-sharing", "finish-by",
            "may-be-stopped", "on-interruption", "interruption",
        ] {
            rules[KeyReview.prefix + name] = ([.pod], false)
        }
        for key in [StopCostReader.checkpointEvery, DeadlineAnnotations.runTime] { rules[key] = ([.pod, .job], false) }
        for key in [BerthKeys.topologyRequired, BerthKeys.topologyPreferred, BerthKeys.topologyWait] {
            rules[key] = ([.pod, .job, .service, .podGroup], false)
        }
        return rules
    }()

    /// The keys that Berth writes on such objects.
    private static let written: Set<String> = Set(
        [
            "pinned-node", "lost-member", "pinned-cards", "allowed-cards", "follows-move", "deletion-cost", "devices",
            "borrowed-until", "provisioning-request", "nominated-at", "suspended", "checkpoint-by", "owns-disruption",
            "placeholder", "placeholder-zone", "placeholder-host", "placeholder-for", "queued-as",
        ].map { KeyReview.prefix + $0 })

    private static let prefix: String = "berth.dev/"

    // MARK: Objects

    /// The collections to review, besides the nodes.
    package static let plurals: Set<String> = Set(
        ObjectKind.allCases.filter {
            $0.workload != nil || $0.name == "PodGroup" || [.pod, .namespace, .cronJob].contains($0)
        }
        .map(\.plural))

    /// Warnings about the object's own metadata, and about that of its templates.
    package static func findings(in object: ManifestObject) -> [Finding] {
        self.problems(in: object).map { $0.finding(at: (object.origin, object.title)) }
    }

    static func problems(in object: ManifestObject) -> [Problem] {
        guard let kind = ObjectKind.of(object), let place = self.place(of: object, kind) else { return [] }
        var marks: [Mark] = self.marks(in: object.value, place, at: "")
        if kind.workload != nil || kind == .cronJob, let spec = object.value["spec"] {
            self.addMarks(below: spec, at: ["spec."], to: &marks)
        }
        let effective: Set<String> = Set(marks.filter(\.hasEffect).map(\.key))
        return marks.filter { !effective.contains($0.key) }.map { self.problem(with: $0, on: kind) }
    }

    /// A quick test for `problems(in:)`, because most pods have no key for Berth, or only those that it has written.
    static func mayHaveProblems(_ pod: Pod) -> Bool {
        func isDoubtful(_ key: String) -> Bool { !self.written.contains(key) && self.isMeantForBerth(key) }
        return pod.metadata.annotations.keys.contains(where: isDoubtful)
            || pod.metadata.labels.keys.contains(where: isDoubtful)
    }

    /// Warnings about the keys that only the members of a gang can use.
    static func problems(ofSingle pod: Pod) -> [Problem] {
        guard !pod.metadata.annotations.isEmpty, !pod.isLauncher else { return [] }
        return [BerthKeys.minMember, BerthKeys.groupSize, BerthKeys.spareNodes].filter {
            pod.metadata.annotations[$0] != nil
        }.map {
            .warning(
                Problem.annotation($0), found: "\($0) on a pod that is in no gang, where it has no effect",
                expected: "\(BerthKeys.podGroup) too")
        }
    }

    /// Nil for objects that are not reviewed, because they may only have copies of their owner's marks.
    private static func place(of object: ManifestObject, _ kind: ObjectKind) -> Place? {
        if kind == .pod || kind == .node { return kind == .pod ? .pod : .node }
        if kind.name == "PodGroup" { return object.value["metadata"]?["ownerReferences"] == nil ? .podGroup : nil }
        if kind == .namespace || kind == .cronJob { return .other }
        guard kind.workload != nil, object.controller.flatMap({ WorkloadObject.kindsByName[$0.kind] }) == nil else {
            return nil
        }
        if ["serving.kserve.io", "grove.io"].contains(kind.group) { return .unknown }
        return RunTimeIndex.serviceKinds.contains(kind) || [.leaderWorkerSet, .disaggregatedSet].contains(kind)
            ? .service : .job
    }

    private static func addMarks(below value: JSONValue, at path: [String], to marks: inout [Mark]) {
        guard path.count < 12 else { return }
        for (index, element) in value.elements.enumerated() where element.isObject {
            self.addMarks(
                below: element, at: path.dropLast() + ["\(path[path.count - 1].dropLast())[\(index)]."], to: &marks)
        }
        let spec: JSONValue? = value["spec"]
        let place: Place =
            spec?["containers"] != nil ? .pod : spec?["template"]?["spec"]?["containers"] != nil ? .job : .unknown
        if value["metadata"] != nil { marks += self.marks(in: value, place, at: path.joined()) }
        guard place != .pod else { return }
        for (key, member) in value.members where key != "metadata" && (member.isObject || member.kind == .array) {
            self.addMarks(below: member, at: path + ["\(key)."], to: &marks)
        }
    }

    private static func marks(in object: JSONValue, _ place: Place, at path: String) -> [Mark] {
        [("annotations", false), ("labels", true)].flatMap { field, isLabel -> [Mark] in
            let keys: [String] = object["metadata"]?[field]?.members.map(\.key).filter(self.isMeantForBerth) ?? []
            return keys.sorted().map { Mark(key: $0, isLabel: isLabel, place: place, path: path) }
        }
    }

    // MARK: Keys

    private static func isMeantForBerth(_ key: String) -> Bool {
        guard key.utf8.first.map({ $0 | 0x20 }) == UInt8(ascii: "b") else { return key == "checkpoint-every" }
        return key.lowercased().hasPrefix(self.prefix) || self.nearestKey(to: key, within: 5) != nil
    }

    /// - Parameter limit: The most letters to add and remove.
    private static func nearestKey(to key: String, within limit: Int) -> String? {
        let letters: [UInt8] = Array(key.lowercased().utf8)
        guard letters.count < 64, Array("berth".utf8).difference(from: letters.prefix(5)).count <= 2 else { return nil }
        let distances: [(Int, String)] = self.rules.keys.map { (Array($0.utf8).difference(from: letters).count, $0) }
        return distances.filter { $0.0 <= limit }.min { $0 < $1 }?.1
    }

    private static func problem(with mark: Mark, on kind: ObjectKind) -> Problem {
        let key: String = String(mark.key.prefix(80))
        let field: String = mark.path + (mark.isLabel ? Problem.label(key) : Problem.annotation(key))
        guard let rule = self.rules[key] else {
            let limit: Int = key.hasPrefix(self.prefix) ? max(2, (key.count - self.prefix.count) / 2) : 5
            let meant: String? = self.nearestKey(to: key.contains("/") ? key : self.prefix + key, within: limit)
            return .warning(
                field, found: "the unknown key \(key), which has no effect",
                expected: meant ?? "a key in docs/reference/names.md")
        }
        let form: String = rule.isLabel == true ? "labels" : "annotations"
        let expected: String =
            switch (key, mark.place) {
            case ("berth.dev/placement", _): "it in the pod's spec.schedulingGates"
            case ("berth.dev/fault", _): "it in the pod's spec.tolerations"
            case (_, .unknown): "it in the \(form)"
            case (_, let place) where rule.places.contains(place): "it in the \(form)"
            case _ where rule.places == [.node]: "it in the \(form) of a node"
            case _ where kind == .cronJob && rule.places.contains(.job): "it in spec.jobTemplate.metadata.annotations"
            default: "it in the annotations of the pod template"
            }
        return .warning(field, found: "\(key) in a place where it has no effect", expected: expected)
    }
}
