package import KubernetesAPI
package import SchedulingModel

/// Something that the owner of a pod should know, for an event on the pod.
package struct PodNotice: Sendable {
    package let pod: PodKey
    package let uid: String
    package let reason: String
    package let note: String
}

/// A field or key that Berth does not understand.
struct UnreadPart: Equatable {
    fileprivate let reason: String
    /// The same for a pod and for its template.
    fileprivate let text: String
    fileprivate let place: String

    static func all(in object: ManifestObject) -> [UnreadPart] {
        let fields: [UnreadPart] = object.newFields.map {
            UnreadPart(
                reason: InputDoubt.Code.unknownField.rawValue, text: InputDoubt.message(ofField: $0, in: object.kind),
                place: object.title)
        }
        return fields + KeyReview.problems(in: object).map { UnreadPart($0, in: object) }
    }
}

extension UnreadPart {
    fileprivate init(_ problem: Problem, in object: ManifestObject) {
        self.init(
            reason: "IneffectiveKey", text: "found \(problem.found), expected \(problem.expected)", place: object.title)
    }
}

extension InputDoubt {
    /// One notice for each kind and field that Berth does not know, sorted.
    package static func unknownFields(in objects: [ManifestObject]) -> [InputDoubt] {
        var titles: [String: [String]] = [:]
        for object in objects where object.kind != "Pod" && object.kind != "Node" {
            guard ObjectKind.of(object)?.workload != nil || FoundPool.isSource(object) else { continue }
            for field in object.newFields {
                titles[self.message(ofField: field, in: object.kind), default: []].append(object.title)
            }
        }
        return titles.sorted { $0.key < $1.key }.map { message, titles in
            let objects: [String] = Set(titles).sorted()
            return InputDoubt(.unknownField, "\(message) (\(self.list(objects)))", objects: objects)
        }
    }

    fileprivate static func message(ofField field: String, in kind: String) -> String {
        "Berth does not know the field \(field) of the kind \(kind), and plans as if it were not there"
    }
}

extension IncrementalImporter {
    /// The notices since the last call. A pod gets each only once.
    package func takeNotices() -> [PodNotice] { exchange(&self.notices, with: []) }

    /// An earlier process has probably told the pods that run at the first import.
    func tell(_ pod: TrackedPod, reason: String, _ text: String, about place: String? = nil) {
        guard let object = pod.object, !pod.knownNotices.contains(text.hashValue) else { return }
        pod.knownNotices.append(text.hashValue)
        if self.waits.isFirst, pod.state?.node != nil { return }
        let note: String = place.map { "\($0): \(text)" } ?? text
        self.notices.append(PodNotice(pod: pod.key, uid: object.uid, reason: reason, note: note))
    }

    /// In a running cluster, tells the pod what Berth does not understand in it and in its workloads.
    ///
    /// - Returns: The findings about the pod's own keys.
    func reviewUnreadParts(of pod: TrackedPod, isGangMember: Bool) -> [Finding] {
        guard let wire = pod.wire else { return [] }
        var problems: [Problem] = isGangMember ? [] : KeyReview.problems(ofSingle: wire)
        if let object = pod.object, KeyReview.mayHaveProblems(wire) { problems += KeyReview.problems(in: object) }
        if let object = pod.object, self.waits.nowSeconds != nil {
            var parts: [UnreadPart] = problems.map { UnreadPart($0, in: object) }
            if isGangMember || pod.state?.usesDevices == true { parts += self.unreadParts(above: object) }
            for part in parts { self.tell(pod, reason: part.reason, part.text, about: part.place) }
        }
        return problems.map { $0.finding(at: self.place(of: pod)) }
    }

    private func unreadParts(above pod: ManifestObject) -> [UnreadPart] {
        var open: [WorkloadID] = WorkloadRule.podLabels.compactMap { kind, label in
            pod.label(label).map { WorkloadID(namespace: pod.planNamespace, kind: kind.name, name: $0) }
        }
        open += [pod.controller].compactMap(\.self)
        var (seen, parts) = (Set<WorkloadID>(), [UnreadPart]())
        while let id = open.popLast() {
            for kind in seen.insert(id).inserted ? WorkloadObject.kindsByName[id.kind] ?? [] : [] {
                guard let traits = self.objects.traits(of: ObjectKey(kind, id.namespace, id.name)) else { continue }
                parts += traits.unread
                open += [traits.controller].compactMap(\.self)
            }
        }
        return parts
    }
}
