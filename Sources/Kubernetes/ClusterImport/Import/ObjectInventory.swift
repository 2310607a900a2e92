import KubernetesAPI

/// Prepares the objects of an input for import: removes duplicates, and sets aside objects that plans do not need.
struct ObjectInventory {
    /// The objects to import, each once.
    private(set) var objects: [ManifestObject] = []
    /// Objects without a name. Nothing can refer to them, but decoding them reports what is wrong.
    private(set) var nameless: [ManifestObject] = []
    /// The number of objects of each kind that plans do not need.
    private(set) var ignoredKinds: [String: Int] = [:]
    /// Objects of unknown kinds.
    private(set) var others: [ManifestObject] = []
    /// Findings about objects that are ignored because their kind is invalid or not meant as input, such as a
    /// kubeconfig.
    private(set) var lost: [Finding] = []
    private(set) var findings: [Finding] = []
    /// Warnings about manifests that have no effect on the plan, sorted.
    private(set) var doubts: [InputDoubt] = []
    /// Names for which there are several different manifests and no existing object.
    private(set) var conflicts: [String] = []
    /// Workloads that have a manifest, each with the exported object that the manifest changes, if there is one.
    private(set) var declaredWorkloads: [ObjectKey: ManifestObject?] = [:]
    /// Manifests of a Helm chart that are not applied at installation, such as hooks for tests.
    private(set) var laterHooks: [ManifestObject] = []
    /// Cluster-wide objects with the same name and different UIDs.
    private(set) var namesakes: [String] = []

    init(_ input: [ManifestObject]) {
        var places: [ObjectKey: Int] = [:]
        var doubles: [Int: [ManifestObject]] = [:]
        self.objects.reserveCapacity(input.count)
        for read in input {
            if read.isLaterHook {
                self.laterHooks.append(read)
                continue
            }
            guard let object = self.known(read), let key = ObjectKey(object) else { continue }
            if key.name.isEmpty {
                self.nameless.append(object)
            } else if let place = places[key] {
                doubles[place, default: [self.objects[place]]].append(object)
            } else {
                places[key] = self.objects.count
                self.objects.append(object)
            }
        }
        for (place, objects) in doubles { self.objects[place] = self.chosen(objects) }
        self.doubts.sort { $0.message < $1.message }
        let copies = CopiedObjects(self.objects)
        self.objects = copies.objects
        self.findings += copies.findings
        for object in self.objects where object.isWorkload && object.uid.isEmpty {
            if let key = ObjectKey(object) { self.declaredWorkloads[key] = .some(nil) }
        }
        self.nameGenerated(besides: Set(places.keys))
    }

    /// The object if plans need it; otherwise nil.
    private mutating func known(_ object: ManifestObject) -> ManifestObject? {
        if ObjectKind.of(object) != nil { return object }
        switch KindSpelling.read(object) {
        case .corrected(let corrected, let problem):
            self.findings.append(problem.finding(at: (object.origin, object.title)))
            return corrected
        case .unknown(let problem):
            self.lost.append(problem.finding(at: (object.origin, object.title)))
        case .foreign:
            self.ignoredKinds[ObjectKind.title(object), default: 0] += 1
            self.others.append(object)
        }
        return nil
    }

    // MARK: Names

    /// Gives a name to each manifest that has only `generateName`: the prefix and a number. The manifests are numbered
    /// in the order of their content, so that the order of the files does not matter.
    private mutating func nameGenerated(besides names: Set<ObjectKey>) {
        let generated = self.nameless.filter { $0.namePrefix != nil }
        guard !generated.isEmpty else { return }
        self.nameless.removeAll { $0.namePrefix != nil }
        var taken = names
        var next: [String: Int] = [:]
        for candidate in generated.map(Candidate.init).sorted(by: <) {
            guard let prefix = candidate.object.namePrefix else { continue }
            while let object = candidate.object.named(prefix, next[prefix, default: 1]), let key = ObjectKey(object) {
                next[prefix, default: 1] += 1
                guard taken.insert(key).inserted else { continue }
                self.objects.append(object)
                break
            }
        }
    }

    // MARK: Duplicates

    /// Chooses one of several objects with the same name. Among exported objects, the highest resourceVersion wins.
    /// Ties go to the largest canonical JSON, so that the order of the files does not matter. Equal objects are not a
    /// conflict. Neither is a manifest that adds nothing to the existing object, such as a Namespace in a job's file.
    ///
    /// A manifest that differs from the existing object is a change to plan, so it is merged into that object. Pods and
    /// nodes are the exception: the existing object is used unchanged.
    private mutating func chosen(_ all: [ManifestObject]) -> ManifestObject {
        let typed = all.filter { $0.uid.isEmpty && $0.resourceVersion.isEmpty }
        let live = all.filter { !$0.uid.isEmpty }
        if !live.isEmpty, !typed.isEmpty {
            let existing = self.newest(live)
            self.doubts += typed.compactMap { InputDoubt.ignored($0, for: existing) }.prefix(1)
            if [.pod, .node].contains(ObjectKind.of(existing)) {
                self.noteUnchangeable(typed, existing)
                return existing
            }
            let wanted = self.newest(typed)
            if ObjectKind.of(existing) == .job { self.noteChangedTemplate(of: wanted, existing) }
            if let field = Self.changedForGood(by: wanted, existing) {
                self.findings.append(
                    Finding(
                        .error, origin: wanted.origin, object: wanted.title, field: field,
                        found: "a change to an immutable field",
                        expected: "the current value; the existing \(existing.kind) is planned unchanged"))
                return existing
            }
            if existing.isWorkload, let key = ObjectKey(existing) { self.declaredWorkloads[key] = existing }
            return existing.applying(wanted) ?? existing
        }
        return self.newest(all)
    }

    /// Reports manifests that differ from an existing pod, because a pod's requests cannot be changed.
    private mutating func noteUnchangeable(_ manifests: [ManifestObject], _ existing: ManifestObject) {
        for manifest in manifests where !manifest.value.isContained(in: existing.value) {
            self.findings.append(
                Finding(
                    .warning, origin: manifest.origin, object: manifest.title,
                    found: "a duplicate with different content",
                    expected:
                        "one object; the existing one in \(existing.origin) is used, because pods cannot be changed"))
        }
    }

    /// The first immutable field that a manifest changes.
    private static func changedForGood(by manifest: ManifestObject, _ existing: ManifestObject) -> String? {
        guard [.deployment, .replicaSet, .statefulSet, .daemonSet].contains(ObjectKind.of(existing)) else { return nil }
        let (wanted, present) = (manifest.value["spec"], existing.value["spec"])
        if let selector = wanted?["selector"], let other = present?["selector"], !selector.isContained(in: other) {
            return "spec.selector"
        }
        return self.claims(wanted) == self.claims(present) ? nil : "spec.volumeClaimTemplates"
    }

    /// The sizes of a StatefulSet's volume claim templates, by name. Other fields are not compared, because the API
    /// server adds defaults to them.
    private static func claims(_ spec: JSONValue?) -> [String: Quantity] {
        let templates = spec?["volumeClaimTemplates"]?.elements.map(\.self) ?? []
        let claims = templates.compactMap { template -> (String, Quantity)? in
            let size = template["spec"]?["resources"]?["requests"]?["storage"]
            return template["metadata"]?["name"]?.string.map { name in
                (name, (size?.string).flatMap { try? Quantity(parsing: $0) } ?? .zero)
            }
        }
        return Dictionary(claims) { $1 }
    }

    private mutating func noteChangedTemplate(of manifest: ManifestObject, _ existing: ManifestObject) {
        guard let wanted = manifest.value["spec"]?["template"]?["spec"],
            let present = existing.value["spec"]?["template"]?["spec"], !wanted.isContained(in: present)
        else { return }
        self.findings.append(
            Finding(
                .error, origin: manifest.origin, object: manifest.title, field: "spec.template",
                found: "a change to the existing Job's immutable template",
                expected: "the same template; delete the Job first, or rename the new one"))
    }

    private mutating func newest(_ objects: [ManifestObject]) -> ManifestObject {
        let candidates = objects.map(Candidate.init)
        guard let kept = candidates.max(by: <) else { preconditionFailure("nothing to choose from") }
        let different = candidates.filter { $0.text != kept.text }
        self.doubts += different.compactMap { InputDoubt.editedExport($0.object, kept.object) }.prefix(1)
        for left in different {
            if left.object.value.isContained(in: kept.object.value) { continue }
            if self.areNamesakes(left.object, kept.object) { continue }
            if left.version == 0, kept.version == 0 { self.conflicts.append(left.object.title) }
            let why =
                left.version != kept.version
                ? "which has the higher resourceVersion" : "the last one in alphabetical order of their content"
            self.findings.append(
                Finding(
                    .warning, origin: left.object.origin, object: left.object.title,
                    found: "a duplicate with different content",
                    expected: "one object; the one in \(kept.object.origin) is used, \(why)"))
        }
        return kept.object
    }

    /// Whether the two are different objects with the same name, and not two versions of one object.
    private mutating func areNamesakes(_ left: ManifestObject, _ kept: ManifestObject) -> Bool {
        guard !left.uid.isEmpty, !kept.uid.isEmpty, left.uid != kept.uid else { return false }
        if ObjectKind.of(left)?.isClusterWide ?? false { self.namesakes.append(left.title) }
        self.findings.append(
            Finding(
                .warning, origin: left.origin, object: left.title, field: "metadata.uid",
                found: "a different UID than the object with the same name in \(kept.origin), which is used",
                expected: "objects of one cluster, exported at the same time"))
        return true
    }

    private struct Candidate: Comparable {
        let object: ManifestObject
        let text: String
        let version: UInt64

        init(_ object: ManifestObject) {
            self.object = object
            self.version = UInt64(object.resourceVersion) ?? 0
            var text = "\(object.apiVersion) "
            object.value.appendCanonicalText(to: &text)
            self.text = text
        }

        static func == (lhs: Self, rhs: Self) -> Bool {
            lhs.text == rhs.text && lhs.object.origin == rhs.object.origin
        }

        /// Of equal candidates, the first in the input is preferred.
        static func < (lhs: Self, rhs: Self) -> Bool {
            if lhs.text == rhs.text { return lhs.object.origin > rhs.object.origin }
            return lhs.version != rhs.version ? lhs.version < rhs.version : lhs.text < rhs.text
        }
    }
}

extension ManifestObject {
    fileprivate var isWorkload: Bool { ObjectKind.of(self)?.workload != nil }

    fileprivate var namePrefix: String? {
        self.value["metadata"]?["generateName"]?.string.flatMap { $0.isEmpty ? nil : $0 }
    }

    /// The object with a generated name. The API server appends five random letters; this appends five digits.
    fileprivate func named(_ prefix: String, _ number: Int) -> ManifestObject? {
        var tree = JSONTree(self.value)
        let digits = String(number)
        tree["metadata"]?["name"] = .string(prefix + String(repeating: "0", count: max(0, 5 - digits.count)) + digits)
        guard let document = try? JSONDocument.parse(tree.text) else { return nil }
        return ManifestObject(
            apiVersion: self.apiVersion, kind: self.kind, value: document.root, origin: self.origin)
    }
}

extension JSONValue {
    /// Whether `other` contains everything in this value. Objects may have additional members; everything else has to
    /// be equal.
    func isContained(in other: JSONValue) -> Bool {
        guard self.isObject, other.isObject else { return self.canonicalText == other.canonicalText }
        return self.members.allSatisfy { key, value in
            value.isNull || (other[key].map { value.isContained(in: $0) } ?? false)
        }
    }

    private var canonicalText: String {
        var text = ""
        self.appendCanonicalText(to: &text)
        return text
    }

    /// Appends JSON with sorted keys and without white space. Values with the same meaning give the same text.
    ///
    /// Not valid as output, because control characters in strings are not escaped.
    func appendCanonicalText(to text: inout String) {
        switch self.kind {
        case .null: text += "null"
        case .boolean: text += self.boolean == true ? "true" : "false"
        case .integer: text += self.integer.map(String.init) ?? self.number.map { "\($0)" } ?? "number"
        case .number: text += self.integer.map(String.init) ?? self.number.map { "\($0)" } ?? "number"
        case .string: text += "\"\(self.string ?? "")\""
        case .array:
            text += "["
            for element in self.elements {
                element.appendCanonicalText(to: &text)
                text += ","
            }
            text += "]"
        case .object:
            text += "{"
            // Of duplicate keys the last one counts, as in all JSON that is read here.
            let members = Dictionary(self.members.map { ($0.key, $0.value) }) { _, last in last }
            for (key, value) in members.sorted(by: { $0.key < $1.key }) where !value.isNull {
                text += "\"\(key)\":"
                value.appendCanonicalText(to: &text)
                text += ","
            }
            text += "}"
        }
    }
}
