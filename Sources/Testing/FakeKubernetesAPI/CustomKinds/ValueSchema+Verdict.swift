import CEL
import KubernetesAPI

/// The result of checking a value against a schema.
struct SchemaVerdict {
    var causes: [APIFailure.Cause] = []
    /// The number of checks that were made. If all alternatives fail, the one with the most checks is reported.
    var checkCount = 0

    static func += (verdict: inout Self, other: Self) {
        verdict.causes += other.causes
        verdict.checkCount += other.checkCount
    }
}

extension ValueSchema {
    private typealias Cause = APIFailure.Cause

    /// - Parameters:
    ///   - path: The path of the value in its object. Empty for the object itself.
    ///   - old: The previous value. Unchanged values are not checked.
    func verdict(on value: JSONTree, at path: String, old: JSONTree? = nil) -> SchemaVerdict {
        if let old, ObjectForm.canonical(old) == ObjectForm.canonical(value) { return SchemaVerdict() }
        // Counts one check each for the alternatives, the enumeration and the whole schema.
        var verdict = SchemaVerdict(causes: self.typeCauses(value, path), checkCount: 3)
        if verdict.causes.isEmpty { verdict.checkCount += 1 }
        if value != .null { verdict += self.alternatives(value, path) }
        if let choices = self.tree["enum"]?.elements, !choices.contains(value) {
            verdict.causes.append(.notSupported(path, value.string ?? value.text, choices.map { $0.string ?? $0.text }))
        }
        switch value {
        case .object: verdict += self.fields(value, path, old)
        case .array(let elements): verdict += self.elements(elements, path)
        case .string(let text): verdict.causes += self.textCauses(text, path)
        case .integer(let number): verdict.causes += self.numberCauses(Double(number), value, path)
        case .number(let number): verdict.causes += self.numberCauses(number, value, path)
        case .null, .boolean: break
        }
        return verdict
    }

    // MARK: Types

    /// The path of the first value with the wrong type, or nil. Null is valid for every type.
    func mistyped(_ value: JSONTree, at path: String = "") -> String? {
        if value == .null { return nil }
        guard self.typeCauses(value, path).isEmpty else { return path }
        for member in value.members {
            if let place = self.field(member.key)?.mistyped(member.value, at: "\(path).\(member.key)") { return place }
        }
        for (index, element) in value.elements.enumerated() {
            if let place = self.items?.mistyped(element, at: "\(path)[\(index)]") { return place }
        }
        return nil
    }

    private func typeCauses(_ value: JSONTree, _ path: String) -> [Cause] {
        let allowed = self.isNumberOrText ? ["integer", "string"] : self.type.map { [$0] } ?? []
        guard !allowed.isEmpty, !(value == .null && self.isNullable) else { return [] }
        let found = Self.type(of: value)
        let isAllowed =
            allowed.contains(found) || found == "integer" && allowed.contains("number")
            || allowed.contains("integer") && Self.isWhole(value)
        guard !isAllowed else { return [] }
        let wanted = allowed.joined(separator: ",")
        return [.invalidType(path, "\"\(found)\": \(path) in body must be of type \(wanted): \"\(found)\"")]
    }

    static func type(of value: JSONTree) -> String {
        switch value {
        case .null: "null"
        case .boolean: "boolean"
        case .integer: "integer"
        case .number: "number"
        case .string: "string"
        case .array: "array"
        case .object: "object"
        }
    }

    private static func isWhole(_ value: JSONTree) -> Bool {
        guard case .number(let number) = value else { return false }
        return number == number.rounded()
    }

    // MARK: Alternatives

    private func alternatives(_ value: JSONTree, _ path: String) -> SchemaVerdict {
        var verdict = SchemaVerdict()
        func add(_ rule: String) { verdict.causes.append(.invalid("<nil>", "\"\": \"\(path)\" \(rule)")) }
        func furthest(_ verdicts: [SchemaVerdict]) -> SchemaVerdict {
            verdicts.reduce(SchemaVerdict()) { $1.checkCount > $0.checkCount ? $1 : $0 }
        }
        let any = self.parts("anyOf").map { $0.verdict(on: value, at: path) }
        if !any.isEmpty, !any.contains(where: \.causes.isEmpty) {
            add("must validate at least one schema (anyOf)")
            verdict += furthest(any)
        }
        let one = self.parts("oneOf").map { $0.verdict(on: value, at: path) }
        let count = one.count(where: \.causes.isEmpty)
        if !one.isEmpty, count != 1 {
            let found = count == 0 ? "none valid" : "\(count) valid alternatives"
            add("must validate one and only one schema (oneOf). Found \(found)")
            if count == 0 { verdict += furthest(one) }
        }
        let all = self.parts("allOf").map { $0.verdict(on: value, at: path) }
        for part in all { verdict += part }
        if !all.allSatisfy(\.causes.isEmpty) { add("must validate all the schemas (allOf)") }
        if let not = self.part("not"), not.verdict(on: value, at: path).causes.isEmpty {
            add("must not validate the schema (not)")
        }
        return verdict
    }

    // MARK: Parts

    private func fields(_ value: JSONTree, _ path: String, _ old: JSONTree?) -> SchemaVerdict {
        var verdict = SchemaVerdict()
        let members = value.members
        if let least = self.tree["minProperties"]?.integer, members.count < least {
            verdict.causes.append(.invalid(path, "\(members.count): \(path) should have at least \(least) properties"))
        }
        if let most = self.tree["maxProperties"]?.integer, members.count > most {
            verdict.causes.append(.tooMany(path, members.count, most))
        }
        for member in members {
            guard let schema = self.field(member.key) else { continue }
            let inner = path.isEmpty ? member.key : "\(path).\(member.key)"
            verdict += schema.verdict(on: member.value, at: inner, old: old?[member.key])
        }
        for name in self.tree["required"]?.elements.compactMap(\.string) ?? [] where value[name] == nil {
            verdict.causes.append(.required(path.isEmpty ? name : "\(path).\(name)", ""))
        }
        return verdict
    }

    private func elements(_ elements: [JSONTree], _ path: String) -> SchemaVerdict {
        var verdict = SchemaVerdict(checkCount: 1)
        for (index, element) in elements.enumerated() {
            if let items { verdict += items.verdict(on: element, at: "\(path)[\(index)]") }
        }
        if let least = self.tree["minItems"]?.integer, elements.count < least {
            let text = "\(elements.count): \(path) in body should have at least \(least) items"
            verdict.causes.append(.invalid(path, text))
        }
        if let most = self.tree["maxItems"]?.integer, elements.count > most {
            verdict.causes.append(.tooMany(path, elements.count, most))
        }
        return verdict
    }

    private func numberCauses(_ number: Double, _ value: JSONTree, _ path: String) -> [Cause] {
        func limit(_ key: String) -> Double? { self.tree[key]?.double }
        func isExclusive(_ key: String) -> Bool { self.tree[key] == .boolean(true) }
        var causes: [Cause] = []
        func add(_ rule: String) { causes.append(.invalid(path, "\(value.text): \(path) in body should be \(rule)")) }
        if self.type == "integer", self.tree["format"] == "int32", Int32(exactly: number) == nil {
            let text = "\"\": Checked value must be of type integer with format int32 in \(path)"
            causes.append(.invalid("<nil>", text))
        }
        if let factor = limit("multipleOf"), factor > 0 {
            let quotient = number / factor
            if abs(quotient - quotient.rounded()) > 1e-9 { add("a multiple of \(factor)") }
        }
        if let most = limit("maximum") {
            let isOut = isExclusive("exclusiveMaximum") ? number >= most : number > most
            if isOut { add("less than \(isExclusive("exclusiveMaximum") ? "" : "or equal to ")\(most)") }
        }
        if let least = limit("minimum") {
            let isOut = isExclusive("exclusiveMinimum") ? number <= least : number < least
            if isOut { add("greater than \(isExclusive("exclusiveMinimum") ? "" : "or equal to ")\(least)") }
        }
        return causes
    }

    private func textCauses(_ text: String, _ path: String) -> [Cause] {
        let length = text.unicodeScalars.count
        if let most = self.tree["maxLength"]?.integer, length > most { return [.tooLong(path, Int(most))] }
        if let least = self.tree["minLength"]?.integer, length < least {
            return [.invalid(path, "\"\(text)\": \(path) in body should be at least \(least) chars long")]
        }
        if let pattern = self.tree["pattern"]?.string, (try? Pattern(pattern))?.occurs(in: text) == false {
            return [.invalid(path, "\"\(text)\": \(path) in body should match '\(pattern)'")]
        }
        guard let format = self.tree["format"]?.string, [nil, "string"].contains(self.type) else { return [] }
        let isGood = TextFormat.allows(text, as: format)
        return isGood ? [] : [.invalidType(path, "\"\(text)\": \(path) in body must be of type \(format): \"\(text)\"")]
    }
}

extension JSONTree {
    /// The value of any JSON number.
    var double: Double? {
        if case .number(let number) = self { return number }
        return self.integer.map(Double.init)
    }
}

/// The text formats that a schema can name.
enum TextFormat {
    private static let patterns: [String: String] = [
        "date": #"\d{4}-\d{2}-\d{2}"#,
        "duration": #"-?(\d+(\.\d+)? ?(ns|us|µs|ms|s|m|h|d|w|[a-z]+)\s*)+|0"#,
        "email": #"[^@\s]+@[^@\s]+"#,
        "hexcolor": "#?([0-9a-fA-F]{3}|[0-9a-fA-F]{6})",
        "hostname": #"[a-zA-Z0-9]([a-zA-Z0-9-]{0,62})(\.[a-zA-Z0-9-]{1,63})*"#,
        "mac": "[0-9a-fA-F]{2}([:-][0-9a-fA-F]{2}){5,7}",
        "uri": #"([a-zA-Z][a-zA-Z0-9+.-]*:.+|/.*)"#,
        "uuid": "[0-9a-fA-F]{8}-?[0-9a-fA-F]{4}-?[0-9a-fA-F]{4}-?[0-9a-fA-F]{4}-?[0-9a-fA-F]{12}",
    ]

    /// Returns true for unknown formats.
    static func allows(_ text: String, as format: String) -> Bool {
        let name = format.replacing("-", with: "")
        switch name {
        case "datetime": return RFC3339.seconds(text) != nil
        case "byte": return Base64.bytes(text) != nil
        case "ipv4": return NameRule.address.allows(text) && !text.contains(":")
        case "ipv6": return NameRule.address.allows(text) && text.contains(":")
        case "cidr":
            let parts = text.split(separator: "/")
            return parts.count == 2 && NameRule.address.allows(String(parts[0])) && (Int(parts[1]) ?? 129) <= 128
        case "k8sshortname": return NameRule.label.allows(text)
        case "k8slongname": return NameRule.subdomain.allows(text)
        default:
            return self.patterns[name].flatMap { try? Pattern("^(?:\($0))$") }?.occurs(in: text) ?? true
        }
    }
}
