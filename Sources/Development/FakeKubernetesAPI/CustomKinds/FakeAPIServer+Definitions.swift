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
        let stored = versions.first { $0["storage"] == .boolean(true) }?["name"].map { [$0] } ?? []
        if definition[path: ["status", "storedVersions"]] ?? .null == .null {
            definition["status"] = [
                "conditions": .null, "acceptedNames": ["plural": "", "kind": ""], "storedVersions": .array(stored),
            ]
        }
    }

    /// The custom resource of a kind. Nil for built-in kinds.
    func customResource(_ kind: ResourceKind) -> CustomResource? {
        kind.isCustom ? self.customResources["\(kind.apiVersion)/\(kind.plural)"] : nil
    }

    /// Serves the kinds of a new definition, and records that in its status.
    mutating func establish(_ definition: JSONTree, at key: ObjectStore.Key) {
        self.serve(definition)
        func condition(_ type: JSONTree, _ reason: JSONTree, _ message: JSONTree) -> JSONTree {
            [
                "type": type, "status": "True", "lastTransitionTime": self.timestamp, "reason": reason,
                "message": message,
            ]
        }
        var established: JSONTree = definition
        established[path: ["status", "acceptedNames"]] = definition[path: ["spec", "names"]]
        established[path: ["status", "conditions"]] = [
            condition("NamesAccepted", "NoConflicts", "no conflicts found"),
            condition("Established", "InitialNamesAccepted", "the initial names have been accepted"),
        ]
        self.noteServerOwnership(.definitions, old: definition, &established)
        self.store.write(established, at: key)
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
