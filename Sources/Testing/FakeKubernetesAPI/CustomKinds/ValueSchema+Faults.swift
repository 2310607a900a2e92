import CEL
import KubernetesAPI

/// Checks whether a schema itself is valid.
extension ValueSchema {
    private typealias Cause = APIFailure.Cause

    private static let types = ["array", "boolean", "integer", "number", "object", "string"]

    /// The errors in the schema of a whole object.
    func rootFaults(at path: String) -> [APIFailure.Cause] {
        var causes: [Cause] = []
        if self.isNullable { causes.append(.forbidden("\(path).nullable", "nullable cannot be true at the root")) }
        if let type, !type.isEmpty, type != "object" {
            causes.append(.invalid("\(path).type", "\"\(type)\": must be object at the root"))
        }
        if self.tree["additionalProperties"] != nil {
            causes.append(.forbidden("\(path).additionalProperties", "must not be used at the root"))
        }
        return causes + self.faults(at: path, as: "the root", isRoot: true)
    }

    /// - Parameter role: What the schema describes, for messages.
    private func faults(at path: String, as role: String, isRoot: Bool = false) -> [Cause] {
        var causes: [Cause] = []
        let type = self.type ?? ""
        if type.isEmpty, !self.isNumberOrText, !self.isOpen, self.tree["$ref"] == nil {
            let text = isRoot ? "must not be empty at the root" : "must not be empty for specified \(role)"
            causes.append(.required("\(path).type", text))
        } else if !type.isEmpty, !Self.types.contains(type) {
            causes.append(.notSupported("\(path).type", type, Self.types))
        }
        if type == "array", self.items == nil { causes.append(.required("\(path).items", "must be specified")) }
        causes += self.unsupported(at: path) + self.listFaults(at: path) + self.ruleFaults(at: path)
        causes += self.defaultFaults(at: path)
        for (key, schema) in self.properties where !(isRoot && key == "metadata") {
            causes += schema.faults(at: "\(path).properties[\(key)]", as: "object fields")
        }
        causes += self.items?.faults(at: "\(path).items", as: "array items") ?? []
        if !isRoot {
            let others = self.part("additionalProperties")
            causes += others?.faults(at: "\(path).additionalProperties", as: "object fields") ?? []
        }
        for key in ["allOf", "anyOf", "oneOf"] {
            let parts = self.parts(key)
            guard !self.isNumberOrText || parts.map(\.type) != ["integer", "string"] else { continue }
            for (index, part) in parts.enumerated() { causes += part.conditionFaults(at: "\(path).\(key)[\(index)]") }
        }
        return causes + (self.part("not")?.conditionFaults(at: "\(path).not") ?? [])
    }

    /// Schemas inside `allOf`, `anyOf`, `oneOf` and `not` must not set structural keys such as `type` and `default`.
    private func conditionFaults(at path: String) -> [Cause] {
        var causes: [Cause] = []
        for key in ["type", "default", "additionalProperties", "nullable", "description"] where self.tree[key] != nil {
            causes.append(.forbidden("\(path).\(key)", "must be undefined to be structural"))
        }
        for (key, schema) in self.properties { causes += schema.conditionFaults(at: "\(path).properties[\(key)]") }
        return causes + (self.items?.conditionFaults(at: "\(path).items") ?? [])
    }

    private func unsupported(at path: String) -> [Cause] {
        var causes: [Cause] = []
        for key in ["$ref", "id", "additionalItems", "patternProperties", "definitions", "dependencies"]
        where self.tree[key] != nil {
            causes.append(.forbidden("\(path).\(key)", "\(key) is not supported"))
        }
        if self.tree["uniqueItems"] == .boolean(true) {
            let text = "uniqueItems cannot be set to true since the runtime complexity becomes quadratic"
            causes.append(.forbidden("\(path).uniqueItems", text))
        }
        if !self.properties.isEmpty, self.part("additionalProperties") != nil {
            let text = "additionalProperties and properties are mutual exclusive"
            causes.append(.forbidden("\(path).additionalProperties", text))
        }
        let open = "x-kubernetes-preserve-unknown-fields"
        if self.tree[open] == .boolean(false) {
            causes.append(.invalid("\(path).\(open)", "false: must be true or undefined"))
        }
        if let pattern = self.tree["pattern"]?.string, Self.isInvalid(pattern) {
            causes.append(.invalid("\(path).pattern", "\"\(pattern)\": must be a valid regular expression"))
        }
        return causes
    }

    /// Whether Go refuses the pattern. One that only `Pattern` does not support is accepted, and checks nothing.
    private static func isInvalid(_ pattern: String) -> Bool {
        do throws(Pattern.Problem) {
            _ = try Pattern(pattern)
        } catch {
            if case .invalid = error { return true }
        }
        return false
    }

    private func listFaults(at path: String) -> [Cause] {
        var causes: [Cause] = []
        let (list, keys) = (self.tree["x-kubernetes-list-type"]?.string, "x-kubernetes-list-map-keys")
        for (key, type, kinds) in [
            ("list", "array", ["atomic", "set", "map"]), ("map", "object", ["atomic", "granular"]),
        ] {
            let name = "x-kubernetes-\(key)-type"
            guard let kind = self.tree[name]?.string else { continue }
            let text = "must be \(type) if \(name) is specified"
            if self.type ?? "" == "" {
                causes.append(.required("\(path).type", text))
            } else if let found = self.type, found != type {
                causes.append(.invalid("\(path).type", "\"\(found)\": \(text)"))
            }
            if !kinds.contains(kind) { causes.append(.notSupported("\(path).\(name)", kind, kinds)) }
        }
        let names = self.tree[keys]?.elements.compactMap(\.string) ?? []
        if !names.isEmpty, list != "map" {
            let (field, text) = ("\(path).x-kubernetes-list-type", "must be map if \(keys) is non-empty")
            causes.append(list.map { .invalid(field, "\"\($0)\": \(text)") } ?? .required(field, text))
        }
        guard list == "map" else { return causes }
        if names.isEmpty {
            causes.append(.required("\(path).\(keys)", "must not be empty if x-kubernetes-list-type is map"))
        }
        guard let items, items.type == "object" else {
            let text = "must be object if parent array's x-kubernetes-list-type is map"
            return causes + [.invalid("\(path).items.type", "\"\(self.items?.type ?? "")\": \(text)")]
        }
        let required = items.tree["required"]?.elements ?? []
        for name in names {
            guard let key = items.tree[path: ["properties", name]] else {
                causes.append(.invalid("\(path).\(keys)", "entries must all be names of item properties"))
                continue
            }
            if key["default"] == nil, !required.contains(.string(name)) {
                let text = "this property is in \(keys), so it must have a default or be a required property"
                causes.append(.required("\(path).items.properties[\(name)].default", text))
            }
        }
        return causes
    }

    private func ruleFaults(at path: String) -> [Cause] {
        (self.tree["x-kubernetes-validations"]?.elements ?? []).enumerated().compactMap { index, rule in
            guard rule["rule"]?.string ?? "" == "" else { return nil }
            return .required("\(path).x-kubernetes-validations[\(index)].rule", "rule is not specified")
        }
    }

    /// A default must be valid according to the schema.
    private func defaultFaults(at path: String) -> [Cause] {
        guard let preset else { return [] }
        var pruned = preset
        if !self.prune(&pruned).isEmpty {
            return [.invalid("\(path).default", "\(preset.text): must not have unknown fields")]
        }
        self.fill(&pruned)
        return self.verdict(on: pruned, at: "").causes
            .map {
                .init(
                    field: "\(path).default\($0.field.isEmpty ? "" : ".\($0.field)")", reason: $0.reason,
                    message: $0.message)
            }
    }
}
