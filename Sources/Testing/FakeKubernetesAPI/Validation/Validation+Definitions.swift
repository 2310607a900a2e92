import KubernetesAPI

/// Validates CustomResourceDefinitions.
extension Validation {
    /// - Parameter old: Nil for a new definition.
    static func definition(_ definition: JSONTree, old: JSONTree?) -> [Cause] {
        let spec = definition["spec"] ?? [:]
        let names = spec["names"] ?? [:]
        let (group, plural) = (spec["group"]?.string ?? "", names["plural"]?.string ?? "")
        var causes: [Cause] = []
        let name = definition["metadata"]?["name"]?.string ?? ""
        if old == nil, name != "\(plural).\(group)" {
            causes.append(.invalid("metadata.name", "\"\(name)\": must be spec.names.plural+\".\"+spec.group"))
        }
        causes += self.definedGroup(group, definition) + self.definedNames(names)
        if spec["scope"]?.string ?? "" == "" {
            causes.append(.required("spec.scope", ""))
        } else if let scope = spec["scope"]?.string, !["Cluster", "Namespaced"].contains(scope) {
            causes.append(.notSupported("spec.scope", scope, ["Cluster", "Namespaced"]))
        }
        causes += self.definedVersions(definition) + self.conversion(spec["conversion"] ?? [:], at: "spec.conversion")
        if spec["preserveUnknownFields"] == .boolean(true),
            old?[path: ["spec", "preserveUnknownFields"]] != .boolean(true)
        {
            let text = "true: set x-kubernetes-preserve-unknown-fields in the schema instead"
            causes.append(.invalid("spec.preserveUnknownFields", text))
        }
        guard let old else { return causes }
        for path in [["spec", "scope"], ["spec", "names", "kind"], ["spec", "group"], ["spec", "names", "plural"]] {
            causes += self.isFixed(definition, old, path)
        }
        return causes
    }

    private static func definedGroup(_ group: String, _ definition: JSONTree) -> [Cause] {
        if group.isEmpty { return [.required("spec.group", "")] }
        let problems = NameRule.subdomain.problems(group)
        if !problems.isEmpty {
            return [.invalid("spec.group", "\"\(group)\": \(problems.joined(separator: ","))")]
        }
        if !group.contains(".") {
            return [.invalid("spec.group", "\"\(group)\": should be a domain with at least one dot")]
        }
        let approval = "api-approved.kubernetes.io"
        let isProtected = ["k8s.io", "kubernetes.io"].contains { group == $0 || group.hasSuffix(".\($0)") }
        guard isProtected else { return [] }
        switch definition[path: ["metadata", "annotations", approval]]?.string ?? "" {
        case "":
            return [.required("metadata.annotations[\(approval)]", "protected groups must have approval annotation")]
        case let text where text.hasPrefix("unapproved") || text.contains("://"): return []
        case let text: return [.invalid("metadata.annotations[\(approval)]", "\"\(text)\": must be a URL")]
        }
    }

    private static func definedNames(_ names: JSONTree) -> [Cause] {
        var causes: [Cause] = []
        for field in ["plural", "singular", "kind", "listKind"] {
            let name = names[field]?.string ?? ""
            if name.isEmpty {
                causes.append(.required("spec.names.\(field)", ""))
            } else {
                let text = field.lowercased().hasSuffix("kind") ? name.lowercased() : name
                causes += self.definedName(text, at: "spec.names.\(field)")
            }
        }
        for field in ["shortNames", "categories"] {
            for (index, name) in (names[field]?.elements ?? []).enumerated() {
                causes += self.definedName(name.string ?? "", at: "spec.names.\(field)[\(index)]")
            }
        }
        if let kind = names["kind"]?.string, !kind.isEmpty, names["listKind"]?.string == kind {
            causes.append(.invalid("spec.names.listKind", "\"\(kind)\": kind and listKind may not be the same"))
        }
        return causes
    }

    /// All problems of a name are combined into one error.
    private static func definedName(_ name: String, at path: String) -> [Cause] {
        let problems = NameRule.serviceName.problems(name)
        return problems.isEmpty ? [] : [.invalid(path, "\"\(name)\": \(problems.joined(separator: ","))")]
    }

    /// Validates `spec.conversion`. Errors contain the server's internal field names, which differ from those in the
    /// object.
    private static func conversion(_ conversion: JSONTree, at path: String) -> [Cause] {
        let (strategy, known) = (conversion["strategy"]?.string ?? "", ["None", "Webhook"])
        let client = conversion[path: ["webhook", "clientConfig"]]
        let versions = conversion[path: ["webhook", "conversionReviewVersions"]]?.elements ?? []
        let (clientPath, versionsPath) = ("\(path).webhookClientConfig", "\(path).conversionReviewVersions")
        guard strategy == "Webhook" else {
            let text = "should not be set when strategy is not set to Webhook"
            return (known.contains(strategy) ? [] : [.notSupported("\(path).strategy", strategy, known)])
                + (client == nil ? [] : [.forbidden(clientPath, text)])
                + (versions.isEmpty ? [] : [.forbidden(versionsPath, text)])
        }
        var causes: [Cause] = []
        if (client?["url"] == nil) == (client?["service"] == nil) {
            causes.append(.required(clientPath, "exactly one of url or service is required"))
        }
        if versions.isEmpty { return causes + [.required(versionsPath, "")] }
        let isUnderstood = versions.contains("v1") || versions.contains("v1beta1")
        return causes + (isUnderstood ? [] : [.invalid(versionsPath, "must include at least one of v1, v1beta1")])
    }

    // MARK: Versions

    private static func definedVersions(_ definition: JSONTree) -> [Cause] {
        let versions = definition[path: ["spec", "versions"]]?.elements ?? []
        var causes: [Cause] = []
        func isShared(_ field: String) -> Bool {
            versions.allSatisfy { $0[field] != nil && self.isSame($0[field], versions.first?[field]) }
        }
        // Parts that are equal in all versions are validated once, and errors use the top-level path of
        // `apiextensions.k8s.io/v1beta1`.
        let places: [(field: String, old: String)] = [
            ("schema", "validation"), ("subresources", "subresources"),
            ("additionalPrinterColumns", "additionalPrinterColumns"),
        ]
        for (index, version) in versions.enumerated() {
            causes += self.definedName(version["name"]?.string ?? "", at: "spec.versions[\(index)].name")
            if version["deprecationWarning"] != nil, version["deprecated"] != .boolean(true) {
                let path = "spec.versions[\(index)].deprecationWarning"
                causes.append(.invalid(path, "can only be set for deprecated versions"))
            }
            if version[path: ["schema", "openAPIV3Schema"]] ?? .null == .null {
                causes.append(.required("spec.versions[\(index)].schema.openAPIV3Schema", ""))
            }
            for (field, old) in places where version[field] != nil && !(isShared(field) && index > 0) {
                let path = isShared(field) ? "spec.\(old)" : "spec.versions[\(index)].\(field)"
                causes += self.definedPart(field, version, at: path)
            }
        }
        let names = versions.compactMap { $0["name"]?.string }
        if Set(names).count < names.count {
            causes.append(.invalid("spec.versions", "must contain unique version names"))
        }
        let stored = versions.filter { $0["storage"] == .boolean(true) }.compactMap { $0["name"]?.string }
        if stored.count != 1 {
            let text = "must have exactly one version marked as storage version"
            causes.append(.invalid("spec.versions", text))
        }
        let told = definition[path: ["status", "storedVersions"]]?.elements.compactMap(\.string) ?? []
        if told.isEmpty {
            causes.append(.invalid("status.storedVersions", "[]: must have at least one stored version"))
        } else {
            causes += stored.filter { !told.contains($0) }
                .map { .invalid("status.storedVersions", "must have the storage version \($0)") }
        }
        for (index, name) in told.enumerated() where !names.contains(name) {
            causes.append(.invalid("status.storedVersions[\(index)]", "\"\(name)\": missing from spec.versions"))
        }
        return causes
    }

    private static func definedPart(_ field: String, _ version: JSONTree, at path: String) -> [Cause] {
        let part = version[field] ?? [:]
        switch field {
        case "schema":
            guard let tree = part["openAPIV3Schema"], tree != .null else { return [] }
            return ValueSchema(tree: tree).rootFaults(at: "\(path).openAPIV3Schema")
        case "subresources": return self.definedScale(part["scale"], at: "\(path).scale")
        default: return part.elements.enumerated().flatMap { self.definedColumn($1, at: "\(path)[\($0)]") }
        }
    }

    private static func definedScale(_ scale: JSONTree?, at path: String) -> [Cause] {
        guard let scale else { return [] }
        var causes: [Cause] = []
        for (field, root) in [("specReplicasPath", ".spec."), ("statusReplicasPath", ".status.")] {
            let place = scale[field]?.string ?? ""
            if place.isEmpty {
                causes.append(.required("\(path).\(field)", ""))
            } else if !place.hasPrefix(root) {
                causes.append(
                    .invalid("\(path).\(field)", "\"\(place)\": should be a json path under \(root.dropLast())"))
            }
        }
        if let place = scale["labelSelectorPath"]?.string, !place.isEmpty, !place.hasPrefix(".spec."),
            !place.hasPrefix(".status.")
        {
            let text = "\"\(place)\": should be a json path under either .spec or .status"
            causes.append(.invalid("\(path).labelSelectorPath", text))
        }
        return causes
    }

    private static func definedColumn(_ column: JSONTree, at path: String) -> [Cause] {
        var causes: [Cause] = []
        if column["name"]?.string ?? "" == "" { causes.append(.required("\(path).name", "")) }
        let types = ["boolean", "date", "integer", "number", "string"]
        let type = column["type"]?.string ?? ""
        let wanted = "must be one of \(types.joined(separator: ","))"
        if type.isEmpty {
            causes.append(.required("\(path).type", wanted))
        } else if !types.contains(type) {
            causes.append(.invalid("\(path).type", "\"\(type)\": \(wanted)"))
        }
        let formats = ["byte", "date", "date-time", "double", "float", "int32", "int64", "password"]
        if let format = column["format"]?.string, !format.isEmpty, !formats.contains(format) {
            let text = "\"\(format)\": must be one of \(formats.joined(separator: ","))"
            causes.append(.invalid("\(path).format", text))
        }
        let place = column["jsonPath"]?.string ?? ""
        if place.isEmpty {
            causes.append(.required("\(path).JSONPath", ""))
        } else if !place.hasPrefix(".") {
            causes.append(.invalid("\(path).JSONPath", "\"\(place)\": must be a simple json path starting with ."))
        }
        return causes
    }
}
