import KubernetesAPI

/// The label selector and field selector of a list or watch. Both are already validated.
struct ObjectSelector: Sendable {
    private enum Labels: Sendable {
        case isIn(String, [String])
        case isNotIn(String, [String])
        case exists(String)
        case isAbsent(String)
        case isOver(String, Int64)
        case isUnder(String, Int64)

        /// Whether its key and values are valid for labels.
        var isSound: Bool {
            switch self {
            case .isIn(let key, let values), .isNotIn(let key, let values):
                NameRule.qualified.allows(key) && values.allSatisfy(NameRule.labelValue.allows)
            case .exists(let key), .isAbsent(let key), .isOver(let key, _), .isUnder(let key, _):
                NameRule.qualified.allows(key)
            }
        }
    }

    private var labels: [Labels] = []
    private var fields: [(path: [String], value: String, isEqual: Bool)] = []

    var isEverything: Bool { self.labels.isEmpty && self.fields.isEmpty }

    init(kind: ResourceKind, labels: String, fields: String) throws(APIFailure) {
        for part in Self.split(labels) {
            let requirement = try Self.label(part)
            guard requirement.isSound else {
                throw .badRequest("unable to parse requirement: \"\(part)\" is no label selector")
            }
            self.labels.append(requirement)
        }
        for part in fields.split(separator: ",").map(String.init) {
            self.fields.append(try Self.field(part, kind: kind))
        }
    }

    /// Creates a selector from a `LabelSelector` field of an object. The field must already be validated.
    init(selector: JSONTree) {
        self.labels = (selector["matchLabels"]?.members ?? []).map { .isIn($0.key, [$0.value.string ?? ""]) }
        for requirement in selector["matchExpressions"]?.elements ?? [] {
            let key = requirement["key"]?.string ?? ""
            let values = requirement["values"]?.elements.compactMap(\.string) ?? []
            switch requirement["operator"]?.string {
            case "In": self.labels.append(.isIn(key, values))
            case "NotIn": self.labels.append(.isNotIn(key, values))
            case "Exists": self.labels.append(.exists(key))
            default: self.labels.append(.isAbsent(key))
            }
        }
    }

    func matches(_ object: JSONTree) -> Bool {
        let labels = object["metadata"]?["labels"]
        return self.labels.allSatisfy { requirement in
            switch requirement {
            case .isIn(let key, let values): labels?[key]?.string.map(values.contains) ?? false
            case .isNotIn(let key, let values): !(labels?[key]?.string.map(values.contains) ?? false)
            case .exists(let key): labels?[key] != nil
            case .isAbsent(let key): labels?[key] == nil
            case .isOver(let key, let limit): labels?[key]?.string.flatMap(Int64.init).map { $0 > limit } ?? false
            case .isUnder(let key, let limit): labels?[key]?.string.flatMap(Int64.init).map { $0 < limit } ?? false
            }
        }
            && self.fields.allSatisfy { field in
                (Self.text(object[path: field.path]) == field.value) == field.isEqual
            }
    }

    /// A field's value as a field selector compares it. A missing field gives an empty string. For `unschedulable` and
    /// `hostNetwork`, `field(_:kind:)` makes a missing field match `false`.
    private static func text(_ value: JSONTree?) -> String {
        switch value {
        case .string(let string): string
        case .boolean(let flag): flag ? "true" : "false"
        case .integer(let integer): String(integer)
        case .null, .number, .array, .object, nil: ""
        }
    }

    /// The fields that can be selected in addition to the name, by kind.
    private static let fields: [String: [String]] = [
        "Pod": [
            "spec.nodeName", "spec.restartPolicy", "spec.schedulerName", "spec.serviceAccountName", "spec.hostNetwork",
            "status.phase", "status.podIP", "status.podIPs", "status.nominatedNodeName",
        ],
        "Node": ["spec.unschedulable"], "Namespace": ["status.phase"], "Secret": ["type"],
        "Service": ["spec.clusterIP", "spec.type"], "Job": ["status.successful"],
        "ReplicationController": ["status.replicas"], "ResourceSlice": ["spec.nodeName", "spec.driver"],
        "CertificateSigningRequest": ["spec.signerName"],
        "Event": [
            "reason", "type", "reportingController", "deprecatedSource.component", "regarding.kind",
            "regarding.namespace",
            "regarding.name", "regarding.uid", "regarding.apiVersion", "regarding.resourceVersion",
            "regarding.fieldPath",
        ],
    ]

    // MARK: Reading

    /// Splits at commas outside parentheses.
    private static func split(_ text: String) -> [String] {
        var parts = [""]
        var depth = 0
        for character in text {
            if character == "(" { depth += 1 }
            if character == ")" { depth -= 1 }
            if character == ",", depth == 0 { parts.append("") } else { parts[parts.count - 1].append(character) }
        }
        return text.isEmpty ? [] : parts.map(Self.trimmed)
    }

    private static func trimmed(_ text: some StringProtocol) -> String {
        String(text.drop { $0 == " " }.reversed().drop { $0 == " " }.reversed())
    }

    private static func label(_ part: String) throws(APIFailure) -> Labels {
        let words = part.split(separator: " ", maxSplits: 1).map(String.init)
        if words.count == 2, let set = Self.set(words[1], after: "in") { return .isIn(words[0], set) }
        if words.count == 2, let set = Self.set(words[1], after: "notin") { return .isNotIn(words[0], set) }
        if part.hasPrefix("!") { return .isAbsent(Self.trimmed(part.dropFirst())) }
        if let sign = part.firstIndex(where: { "<>".contains($0) }) {
            let key = Self.trimmed(part[..<sign])
            guard let limit = Int64(Self.trimmed(part[part.index(after: sign)...])) else {
                throw .badRequest("for 'Gt', 'Lt' operators, the value must be an integer")
            }
            return part[sign] == ">" ? .isOver(key, limit) : .isUnder(key, limit)
        }
        if let (key, value, isEqual) = Self.equation(part) {
            return isEqual ? .isIn(key, [value]) : .isNotIn(key, [value])
        }
        guard !part.isEmpty, !part.contains(where: { " ()".contains($0) }) else {
            throw .badRequest("unable to parse requirement: found \"\(part)\", expected a label selector")
        }
        return .exists(part)
    }

    private static func set(_ text: String, after word: String) -> [String]? {
        guard text.hasPrefix(word) else { return nil }
        let list = Self.trimmed(text.dropFirst(word.count))
        guard list.hasPrefix("("), list.hasSuffix(")") else { return nil }
        return list.dropFirst().dropLast().split(separator: ",", omittingEmptySubsequences: false).map(Self.trimmed)
    }

    private static func equation(_ part: String) -> (key: String, value: String, isEqual: Bool)? {
        guard let sign = part.firstIndex(where: { $0 == "=" || $0 == "!" }) else { return nil }
        let rest = part[sign...]
        for (spelling, isEqual) in [("!=", false), ("==", true), ("=", true)] where rest.hasPrefix(spelling) {
            return (Self.trimmed(part[..<sign]), Self.trimmed(rest.dropFirst(spelling.count)), isEqual)
        }
        return nil
    }

    private static func field(
        _ part: String, kind: ResourceKind
    ) throws(APIFailure) -> (path: [String], value: String, isEqual: Bool) {
        guard let (written, value, isEqual) = Self.equation(part) else {
            throw .badRequest("invalid selector: '\(part)'; can't understand '\(part)'")
        }
        // `spec.host` is a legacy name for `spec.nodeName`.
        let key = kind == .pods && written == "spec.host" ? "spec.nodeName" : written
        let known =
            ["metadata.name"] + (kind.isNamespaced ? ["metadata.namespace"] : [])
            + (Self.fields[kind.builtInKind] ?? [])
        guard known.contains(key) else { throw .badRequest("field label not supported: \(key)") }
        let isFlag = key == "spec.unschedulable" || key == "spec.hostNetwork"
        // A missing count means zero.
        if key == "status.successful" { return (["status", "succeeded"], value == "0" ? "" : value, isEqual) }
        let path = key.split(separator: ".").map(String.init)
        if isFlag, value == "false" { return (path, "true", !isEqual) }
        return (path, value, isEqual)
    }
}
