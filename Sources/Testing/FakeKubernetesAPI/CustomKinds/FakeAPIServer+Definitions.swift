import KubernetesAPI

/// CustomResourceDefinitions: the server adds and removes their kinds.
extension FakeAPIServer {
    /// Sets the defaults of a CustomResourceDefinition, such as `singular` and `listKind`, and its initial status.
    static func completeDefinition(_ definition: inout JSONTree) {
        let kind = definition[path: ["spec", "names", "kind"]]?.string ?? ""
        if !kind.isEmpty, definition[path: ["spec", "names", "singular"]] == nil {
            definition[path: ["spec", "names", "singular"]] = .string(kind.lowercased())
        }
        if !kind.isEmpty, definition[path: ["spec", "names", "listKind"]] == nil {
            definition[path: ["spec", "names", "listKind"]] = .string("\(kind)List")
        }
        if definition[path: ["spec", "conversion"]] == nil {
            definition[path: ["spec", "conversion"]] = ["strategy": "None"]
        }
        let versions = definition[path: ["spec", "versions"]]?.elements ?? []
        if !versions.isEmpty { definition[path: ["spec", "versions"]] = .array(versions.map(Self.writtenVersion)) }
        let stored = versions.first { $0["storage"] == .boolean(true) }?["name"].map { [$0] } ?? []
        if definition[path: ["status", "storedVersions"]] ?? .null == .null {
            definition["status"] = [
                "conditions": .null, "acceptedNames": ["plural": "", "kind": ""], "storedVersions": .array(stored),
            ]
        }
    }

    private static func writtenVersion(_ version: JSONTree) -> JSONTree {
        let path = ["schema", "openAPIV3Schema"]
        guard let schema = version[path: path], schema != .null else { return version }
        var written = version
        written[path: path] = ValueSchema(tree: schema).written.tree
        return written
    }

    /// The custom resource of a kind. Nil for built-in kinds.
    func customResource(_ kind: ResourceKind) -> CustomResource? {
        kind.isCustom ? self.customResources["\(kind.apiVersion)/\(kind.plural)"] : nil
    }

    /// Warns about validation rules that this server cannot evaluate. They are ignored.
    mutating func warnOfRules(_ definition: JSONTree) {
        for version in definition[path: ["spec", "versions"]]?.elements ?? [] {
            let schema = ValueSchema(tree: version[path: ["schema", "openAPIV3Schema"]] ?? [:])
            self.warnings += schema.unknownRules.map { "this fake API server does not evaluate the rule \($0)" }
        }
    }

    /// Serves the kinds of a definition, unless another definition already uses their names. Records the result in the
    /// definition's conditions.
    mutating func establish(_ definition: JSONTree, at key: ObjectStore.Key) {
        let (names, conflict) = self.acceptedNames(of: definition, at: key)
        if conflict == nil { self.serve(definition) }
        func condition(_ type: JSONTree, _ reason: String, _ message: JSONTree) -> JSONTree {
            [
                "type": type, "status": conflict == nil ? "True" : "False", "lastTransitionTime": self.timestamp,
                "reason": .string(reason), "message": message,
            ]
        }
        var established = definition
        established[path: ["status", "acceptedNames"]] = names
        established[path: ["status", "conditions"]] = [
            condition(
                "NamesAccepted", conflict ?? "NoConflicts",
                conflict == nil ? "no conflicts found" : "a name is already in use"),
            condition(
                "Established", conflict == nil ? "InitialNamesAccepted" : "NotAccepted",
                conflict == nil ? "the initial names have been accepted" : "not all names are accepted"),
        ]
        self.noteServerOwnership(.definitions, old: definition, &established)
        self.store.write(established, at: key)
    }

    /// The names that no other definition in the group uses, and the reason for a name conflict, if any. If there are
    /// several conflicts, only the last one is reported.
    private func acceptedNames(
        of definition: JSONTree, at key: ObjectStore.Key
    ) -> (names: JSONTree, conflict: String?) {
        let group = ["spec", "group"]
        let others = self.store.objects(of: .definitions).filter { other, object in
            other != key && object[path: group] == definition[path: group]
        }.compactMap { $0.value[path: ["status", "acceptedNames"]] }
        func taken(_ fields: [String]) -> [JSONTree] {
            others.flatMap { names in fields.flatMap { names[$0].map(Self.each) ?? [] } }
        }
        let (resources, kinds) = (taken(["plural", "singular", "shortNames"]), taken(["kind", "listKind"]))
        var names = definition[path: ["spec", "names"]] ?? [:]
        var conflict: String?
        for (field, taken, reason) in [
            ("plural", resources, "PluralConflict"), ("singular", resources, "SingularConflict"),
            ("shortNames", resources, "ShortNamesConflict"), ("kind", kinds, "KindConflict"),
            ("listKind", kinds, "ListKindConflict"),
        ] where names[field].map(Self.each)?.contains(where: taken.contains) ?? false {
            names[field] = ["plural", "kind"].contains(field) ? "" : nil
            conflict = reason
        }
        return (names, conflict)
    }

    /// A single name, or all names of a list.
    private static func each(_ names: JSONTree) -> [JSONTree] {
        if case .array(let elements) = names { return elements }
        return names == "" ? [] : [names]
    }

    /// Whether the kinds of a definition are served.
    static func isEstablished(_ definition: JSONTree) -> Bool {
        (definition[path: ["status", "conditions"]]?.elements ?? [])
            .contains { $0["type"] == "Established" && $0["status"] == "True" }
    }

    mutating func serve(_ definition: JSONTree) {
        self.withdraw(definition)
        for resource in CustomResource.all(of: definition) {
            self.kinds.append(resource.kind)
            self.customResources["\(resource.kind.apiVersion)/\(resource.kind.plural)"] = resource
        }
    }

    /// Stops serving all versions of the definition's kind.
    private mutating func withdraw(_ definition: JSONTree) {
        let group = definition[path: ["spec", "group"]]
        let plural = definition[path: ["spec", "names", "plural"]]
        for kind in self.kinds where kind.isCustom && kind.group == group?.string && kind.plural == plural?.string {
            self.customResources["\(kind.apiVersion)/\(kind.plural)"] = nil
        }
        self.kinds.removeAll { $0.isCustom && $0.group == group?.string && $0.plural == plural?.string }
    }

    /// Removes the kinds of a definition and all their objects.
    mutating func abolish(_ definition: JSONTree, at key: ObjectStore.Key) -> JSONTree {
        let kinds = CustomResource.all(of: definition).map(\.kind)
        for object in self.store.objects.keys.filter({ kinds.contains($0.kind) }).sorted() {
            self.store.write(nil, at: object)
        }
        self.withdraw(definition)
        self.store.write(nil, at: key)
        // The deleted definition's names are free now. Retry the definitions that had a name conflict.
        let waiting = self.store.objects(of: .definitions).filter { !Self.isEstablished($0.value) }
        for (other, object) in waiting.sorted(by: { $0.key < $1.key }) { self.establish(object, at: other) }
        var last = definition
        last[path: ["metadata", "deletionTimestamp"]] = self.timestamp
        let terminating: JSONTree = [
            "type": "Terminating", "status": "True", "lastTransitionTime": self.timestamp,
            "reason": "InstanceDeletionPending", "message": "CustomResourceDefinition marked for deletion",
        ]
        last[path: ["status", "conditions"]] = .array(
            (definition[path: ["status", "conditions"]]?.elements ?? []) + [terminating])
        last[path: ["metadata", "finalizers"]] = ["customresourcecleanup.apiextensions.k8s.io"]
        return last
    }

    /// Checks that an object of a custom kind has the `kind` and `apiVersion` of the request path.
    mutating func checkCustom(_ sent: JSONTree, is target: RequestTarget) throws(APIFailure) {
        guard let kind = sent["kind"]?.string, !kind.isEmpty, let version = sent["apiVersion"]?.string, !version.isEmpty
        else { throw .badRequest("Object 'Kind' is missing in the body") }
        guard version == target.kind.apiVersion else {
            // Without a schema for that version, all of these fields are unknown.
            let fields = sent.members.map(\.key).filter { !["apiVersion", "kind", "metadata"].contains($0) }
            self.warn(ofUnknown: fields, target)
            throw .badRequest("the API version in the data (\(version)) does not match the expected API version")
        }
        guard kind == target.kind.kind else {
            let name = sent["metadata"]?["name"]?.string ?? ""
            throw .invalid(
                group: target.kind.group, kind: kind, name,
                [.invalid("kind", "\"\(kind)\": must be \(target.kind.kind)")])
        }
    }
}
