import KubernetesAPI

/// For controllers that create other workloads and leave the pods to theirs.
extension WorkloadExpander {
    /// Adds the pods of a workload that `creator` would create, unless the input has that workload.
    ///
    /// - Parameter own: Metadata that it has in addition to the creator's.
    mutating func expand(
        _ kind: ObjectKind, version: String, named name: String, metadata own: JSONTree? = nil, spec: JSONTree,
        createdBy creator: WorkloadObject
    ) {
        guard !self.workloads.contains(WorkloadID(namespace: creator.namespace, kind: kind.name, name: name)) else {
            return
        }
        var metadata = (JSONTree(creator.object.value)["metadata"] ?? [:]).mergedByName(own)
        metadata["name"] = .string(name)
        metadata["ownerReferences"] = nil
        let tree: JSONTree = ["metadata": metadata, "spec": spec]
        guard let document = try? JSONDocument.parse(tree.text),
            let created = WorkloadObject(
                ManifestObject(
                    apiVersion: "\(kind.group)/\(version)", kind: kind.name, value: document.root,
                    origin: creator.object.origin))
        else { return }
        created.rule.expand(&self, created)
    }

    /// Whether the input has pods of the workload, according to `WorkloadRule.podOwners`.
    func hasPods(_ workload: WorkloadObject) -> Bool { self.existing.hasPods(ownedBy: workload.id) }

    mutating func report(
        _ severity: Finding.Severity, _ workload: WorkloadObject, field: String?, found: String, expected: String
    ) {
        self.findings.append(
            Finding(
                severity, origin: workload.object.origin, object: workload.object.title, field: field, found: found,
                expected: expected))
    }
}

/// An object whose spec is merged into other objects before anything is decoded, such as a runtime.
struct TemplateObject: ObjectReadable {
    let metadata: ObjectMeta
    let spec: JSONTree

    init?(reading fields: ObjectReader) {
        guard let metadata = fields.namedMetadata() else { return nil }
        self.metadata = metadata
        self.spec = fields.object("spec").map { JSONTree($0.value) } ?? [:]
    }
}

extension JSONTree {
    /// Applies a patch as Kubernetes' strategic merge does for pod specs: elements of a list that have names are merged by
    /// name, and other lists are replaced.
    mutating func mergeByName(_ patch: JSONTree?) {
        switch patch {
        case nil, .null?: return
        case .object(let members)?:
            if case .object = self {} else { self = [:] }
            for member in members where member.value != .null {
                var child = self[member.key] ?? .null
                child.mergeByName(member.value)
                self[member.key] = child
            }
        case .array(let patches)? where !patches.isEmpty && patches.allSatisfy({ $0["name"] != nil }):
            var elements = self.elements
            for patch in patches {
                if let index = elements.firstIndex(where: { $0["name"] == patch["name"] }) {
                    elements[index].mergeByName(patch)
                } else {
                    elements.append(patch)
                }
            }
            self = .array(elements)
        case let value?: self = value
        }
    }

    func mergedByName(_ patch: JSONTree?) -> JSONTree {
        var tree = self
        tree.mergeByName(patch)
        return tree
    }

    /// The value as a count, which the API limits to 32 bits; nil if it is none.
    var countValue: Int? { self.integer.flatMap { (0...Int64(Int32.max)).contains($0) ? Int($0) : nil } }

    init(count: Int) { self = .integer(Int64(count)) }
}
