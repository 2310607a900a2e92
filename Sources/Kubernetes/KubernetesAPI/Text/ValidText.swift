/// Recognizes a file that is valid as it is. No clean-up of pasted text may change such a file.
///
/// Valid YAML is not enough: YAML reads `Warning: …` as a field, and curly quotes as a part of the value. So each
/// document must also be an object, without typographic characters in places where the API server refuses them.
struct ValidText {
    /// False if objects may omit `apiVersion` and `kind`.
    let needsKind: Bool

    /// - Complexity: O(*n*); parses the whole text.
    func accepts(_ bytes: UnsafeRawBufferPointer) -> Bool {
        let bytes = bytes.slice(from: bytes.starts(with: [0xef, 0xbb, 0xbf]) ? 3 : 0)
        var budget = YAMLToJSON.aliasBudget
        var (isValid, hasObjects) = (true, false)
        DocumentSplitter.forEachDocument(in: bytes) { range in
            guard isValid else { return }
            let documents = Self.json(in: bytes, range) ?? Self.yaml(bytes.slice(range), budget: &budget)
            let filled = documents?.filter { !$0.root.isNull }
            isValid = filled?.allSatisfy { self.isObject($0.root) } ?? false
            hasObjects = hasObjects || filled?.isEmpty == false
        }
        return isValid && hasObjects
    }

    /// Nil unless the range consists of JSON values.
    private static func json(in bytes: UnsafeRawBufferPointer, _ range: Range<Int>) -> [JSONDocument]? {
        guard var start = DocumentSplitter.contentStart(of: range, in: bytes), bytes[start] == UInt8(ascii: "{") else {
            return nil
        }
        var documents: [JSONDocument] = []
        while let value = DocumentSplitter.nextJSONValue(in: bytes, range: start..<range.upperBound) {
            guard let document = try? JSONDocument(parsing: bytes.slice(value)) else { return nil }
            documents.append(document)
            start = value.upperBound
        }
        return documents
    }

    private static func yaml(_ bytes: UnsafeRawBufferPointer, budget: inout Int) -> [JSONDocument]? {
        let (converted, error) = YAMLToJSON.convert(bytes, budget: &budget)
        let documents = converted.compactMap { document in
            document.json.withUnsafeBytes { try? JSONDocument(parsing: $0) }
        }
        return error == nil && documents.count == converted.count ? documents : nil
    }

    private func isObject(_ value: JSONValue) -> Bool {
        guard value.isObject, !self.needsKind || value["apiVersion"]?.string != nil && value["kind"]?.string != nil
        else { return false }
        let hasMessage = value.members.contains { member in
            member.key == "error" || member.key.contains(" ") || member.key.first?.isUppercase == true
        }
        return !hasMessage && !Self.hasMisplacedTypography(value)
    }

    /// Fields that take no free text.
    private static let strictFields: Set<String> = [
        "apiVersion", "kind", "metadata", "spec", "containers", "resources", "image", "replicas", "parallelism",
        "completions", "restartPolicy", "nodeName", "schedulerName", "priorityClassName", "claimName",
        "storageClassName", "topologyKey", "nodeSelector", "matchLabels", "matchExpressions", "tolerations",
        "allocatable", "matchFields", "hostPort", "containerPort", "priority",
    ]

    /// Fields that take no free text below one parent, as `parent.field`.
    private static let strictPaths: Set<String> = [
        "metadata.name", "metadata.namespace", "metadata.labels", "containers.name", "resources.limits",
        "resources.requests", "status.capacity",
    ]

    /// Fields whose members take no free text either.
    private static let strictParents: Set<String> = [
        "labels", "limits", "requests", "capacity", "allocatable", "nodeSelector", "matchLabels", "matchExpressions",
        "matchFields", "tolerations",
    ]

    /// Fields whose members have names that the user chose.
    private static let freeParents: Set<String> = ["data", "stringData", "annotations"]

    /// Whether a key or a strict field has a character that `PastedText.readTypography` corrects.
    private static func hasMisplacedTypography(_ root: JSONValue) -> Bool {
        var open: [(value: JSONValue, key: String, isStrict: Bool)] = [(root, "", false)]
        while let (value, key, isStrict) = open.popLast() {
            if isStrict, value.string?.hasTypography == true { return true }
            for element in value.elements { open.append((element, key, isStrict)) }
            for member in value.members {
                if member.key.hasTypography { return true }
                let isMemberStrict =
                    self.freeParents.contains(key)
                    ? member.key.hasPrefix("berth.dev/") && member.value.string?.first?.isASCII == false
                    : isStrict && self.strictParents.contains(key) || self.strictFields.contains(member.key)
                        || self.strictPaths.contains("\(key).\(member.key)")
                open.append((member.value, member.key, isMemberStrict))
            }
        }
        return false
    }
}
