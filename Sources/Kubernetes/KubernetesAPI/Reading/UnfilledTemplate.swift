/// Finds placeholders that were not replaced: `{{ .Values.gpus }}`, `${GPUS}`, `<your-namespace>`.
enum UnfilledTemplate {
    /// Reports at most one problem: an extended resource without an amount, or else the first placeholder. Kinds that
    /// are not in `KnownFields` are not searched for placeholders, because they often contain them on purpose.
    static func problems(in object: ManifestObject) -> [UnknownFields.Problem] {
        if let field = self.emptyAmount(in: object.value, at: "", depth: 0) {
            return [
                UnknownFields.Problem(
                    field: field, found: "no amount", expected: "a number; the API server reads a missing amount as 0")
            ]
        }
        guard KnownFields.all.fields(of: object.kind) != nil,
            let (field, text) = self.firstMark(in: object.value, at: "", depth: 0)
        else { return [] }
        return [
            UnknownFields.Problem(
                field: field, found: "\"\(text.prefix(80))\", a template whose placeholders are not filled in",
                expected: "a value: write the manifest with helm template or envsubst, or fill it in by hand")
        ]
    }

    /// The path of the first extended resource without an amount. The amount may have been deleted, or a ytt template
    /// may have it in a comment.
    private static func emptyAmount(in value: JSONValue, at path: String, depth: Int) -> String? {
        guard depth < self.maximumDepth else { return nil }
        for (key, member) in value.members where !self.passedOver.contains(key) {
            let place = path.isEmpty ? key : "\(path).\(key)"
            if key == "limits" || key == "requests" {
                if let name = member.members.first(where: { $0.key.contains("/") && $0.value.isNull })?.key {
                    return "\(place).\(name)"
                }
            } else if let found = self.emptyAmount(in: member, at: place, depth: depth + 1) {
                return found
            }
        }
        for (index, element) in value.elements.enumerated() {
            if let found = self.emptyAmount(in: element, at: "\(path)[\(index)]", depth: depth + 1) { return found }
        }
        return nil
    }

    /// Fields that are not checked, because they may contain placeholders that another program fills in.
    private static let passedOver: Set<String> = [
        "annotations", "args", "command", "env", "lifecycle", "livenessProbe", "readinessProbe", "startupProbe",
        "status",
        "image",
    ]

    /// The nesting limit of the search, which is deeper than any Kubernetes field.
    private static let maximumDepth = 20

    private static func firstMark(
        in value: JSONValue, at path: String, depth: Int
    ) -> (field: String, text: String)? {
        guard depth < self.maximumDepth else { return nil }
        if value.kind == .string, let text = value.string { return self.isMark(text) ? (path, text) : nil }
        for (key, member) in value.members where !self.passedOver.contains(key) {
            if let found = self.firstMark(in: member, at: path.isEmpty ? key : "\(path).\(key)", depth: depth + 1) {
                return found
            }
        }
        for (index, element) in value.elements.enumerated() {
            if let found = self.firstMark(in: element, at: "\(path)[\(index)]", depth: depth + 1) { return found }
        }
        return nil
    }

    private static func isMark(_ text: String) -> Bool {
        guard text.utf8.contains(where: { "{<".utf8.contains($0) }) else { return false }
        if text.contains("{{"), text.contains("}}") { return true }
        if text.contains("${"), text.contains("}") { return true }
        return text.first == "<" && text.last == ">"
    }
}
