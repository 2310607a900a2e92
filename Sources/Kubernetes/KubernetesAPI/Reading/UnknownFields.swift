/// Finds fields of a manifest that Kubernetes does not know: misspelled, or in the wrong place.
///
/// kubectl refuses such a manifest. If the fields were ignored, the plan would be for a different pod: one that
/// requests no GPU, or may run anywhere.
enum UnknownFields {
    struct Problem: Hashable {
        /// For example `spec.template.spec.containers[0].resources.limit`.
        var field: String
        let found: String
        let expected: String
        /// Whether the object's pods are marked as refused by the API server (`Pod.Refusal`).
        var isFatal = false
    }

    /// - Returns: Nothing for objects from a server. For kinds of other projects, only the pod templates are checked.
    static func problems(in object: ManifestObject) -> [Problem] {
        let value = object.value
        guard value["metadata"]?["uid"] == nil else { return [] }
        let type = object.kind
        if self.versions.contains(object.apiVersion), KnownFields.all.fields(of: type) != nil {
            return self.problems(in: value, type, Root(type: type, value: value))
        }
        guard let spec = value["spec"] else { return [] }
        return self.problemsOfTemplates(below: spec, depth: 0).map { $0.at("spec") }
    }

    private static let versions: Set<String> = [
        "v1", "apps/v1", "batch/v1", "policy/v1", "node.k8s.io/v1", "scheduling.k8s.io/v1", "storage.k8s.io/v1",
        "resource.k8s.io/v1", "autoscaling/v2",
    ]

    /// Unknown fields that are not reported, because they are often left over from an exported object. `workloadRef` is
    /// a pod field in Kubernetes 1.35 only.
    static let passedOver: Set<String> = ["status", "managedFields", "workloadRef"]

    /// The maximum depth at which any kind has its pod template.
    private static let maximumDepth = 8

    private static func problemsOfTemplates(below value: JSONValue, depth: Int) -> [Problem] {
        guard depth < self.maximumDepth else { return [] }
        var problems: [Problem] = []
        for (index, element) in value.elements.enumerated() {
            problems += self.problemsOfTemplates(below: element, depth: depth + 1).map { $0.at(index) }
        }
        for (key, member) in value.members where member.isObject || member.kind == .array {
            let isTemplate = key == "template" && member["spec"]?["containers"] != nil
            let inside =
                isTemplate
                ? self.problems(in: member, "PodTemplateSpec", Root(type: "PodTemplateSpec", value: member))
                : self.problemsOfTemplates(below: member, depth: depth + 1)
            problems += inside.map { $0.at(key) }
        }
        return problems
    }

    // MARK: Types

    /// The enclosing object or pod template. Its type is searched for the correct place of a misplaced field.
    private struct Root {
        let type: String
        let value: JSONValue
    }

    private static func problems(in value: JSONValue, _ type: String, _ root: Root) -> [Problem] {
        guard let fields = KnownFields.all.fields(of: type) else { return [] }
        if value.kind == .array {
            return value.elements.enumerated().flatMap { index, element in
                self.problems(in: element, type, root).map { $0.at(index) }
            }
        }
        var problems: [Problem] = []
        for (key, member) in value.members {
            if let known = fields[key] {
                guard let known else { continue }
                problems += self.problems(in: member, known, root).map { $0.at(key) }
            } else if !member.isNull, !self.passedOver.contains(key) {
                problems.append(self.problem(key, in: value, type, fields, root))
            }
        }
        if type == "PodSpec" { problems += self.devicesOfWholePod(value) }
        return problems
    }

    private static func problem(
        _ key: String, in value: JSONValue, _ type: String, _ fields: KnownFields.Fields, _ root: Root
    ) -> Problem {
        let others = fields.keys.filter { value[$0] == nil }.sorted()
        let expected: String
        if let meant = others.first(where: { $0.isSpelled(like: key) }) {
            expected = meant
        } else if type == "ResourceRequirements" {
            expected = "\(key) inside limits"
        } else if let place = KnownFields.all.place(of: key, in: root.type) {
            expected = place
        } else if let meant = others.first(where: { $0.isNear(key) }) {
            expected = meant
        } else {
            expected = "a field that Kubernetes \(KnownFields.release) knows there"
        }
        return Problem(
            field: key, found: "the field \(key), which the API server does not know there", expected: expected)
    }

    /// Pod-level resources may contain CPU and memory, but no devices.
    private static func devicesOfWholePod(_ spec: JSONValue) -> [Problem] {
        let names = spec["resources"]?["limits"]?.members.map(\.key).filter { $0.contains("/") } ?? []
        return names.map { name in
            Problem(
                field: "resources.limits", found: "\(name) for the pod as a whole",
                expected: "\(name) in the resources of a container")
        }
    }
}

extension UnknownFields.Problem {
    func at(_ key: String) -> Self {
        var problem = self
        problem.field = self.field.hasPrefix("[") ? key + self.field : "\(key).\(self.field)"
        return problem
    }

    func at(_ index: Int) -> Self {
        var problem = self
        problem.field = self.field.hasPrefix("[") ? "[\(index)]\(self.field)" : "[\(index)].\(self.field)"
        return problem
    }
}

extension String {
    /// Whether the names differ only in letter case, hyphens and underscores: `node_selector` and `nodeSelector`.
    fileprivate func isSpelled(like other: String) -> Bool {
        func letters(_ text: String) -> String { text.lowercased().filter { $0 != "-" && $0 != "_" } }
        return letters(self) == letters(other)
    }

    /// Whether `written` is probably a typo of this name: one letter is missing, added, replaced or swapped with the
    /// next, or one name is a long prefix of the other.
    fileprivate func isNear(_ written: String) -> Bool {
        let (short, long) = written.utf8.count <= self.utf8.count ? (written, self) : (self, written)
        guard short.utf8.count > 3 else { return false }
        if short.utf8.count > 7, long.hasPrefix(short) { return true }
        guard long.utf8.count - short.utf8.count <= 1 else { return false }
        let common = zip(short.utf8, long.utf8).prefix { $0 == $1 }.count
        let (left, right) = (Array(short.utf8.dropFirst(common)), Array(long.utf8.dropFirst(common)))
        if short.utf8.count < long.utf8.count { return left.elementsEqual(right.dropFirst()) }
        if left.dropFirst().elementsEqual(right.dropFirst()) { return true }
        return left.count > 1 && left[0] == right[1] && left[1] == right[0]
            && left.dropFirst(2).elementsEqual(right.dropFirst(2))
    }
}
