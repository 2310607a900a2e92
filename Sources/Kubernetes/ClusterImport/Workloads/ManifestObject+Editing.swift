import KubernetesAPI

extension ManifestObject {
    /// The object after `edit`; unchanged if the result is too deep to be read again.
    func edited(_ edit: (inout JSONTree) -> Void) -> ManifestObject {
        var tree = JSONTree(self.value)
        edit(&tree)
        guard let document = try? JSONDocument.parse(tree.text) else { return self }
        return ManifestObject(apiVersion: self.apiVersion, kind: self.kind, value: document.root, origin: self.origin)
    }

    var planNamespace: String { self.key.namespace.nonEmpty ?? "default" }

    /// Nil if the label is missing or empty.
    func label(_ key: String) -> String? { self.value["metadata"]?["labels"]?[key]?.string?.nonEmpty }

    var labels: [String: String] {
        let members = self.value["metadata"]?["labels"]?.members.map { ($0.key, $0.value.string ?? "") } ?? []
        return Dictionary(members) { $1 }
    }

    var workloadID: WorkloadID { WorkloadID(namespace: self.planNamespace, kind: self.kind, name: self.key.name) }

    /// The object that created this one, according to its owner references.
    var controller: WorkloadID? {
        let owners = self.value["metadata"]?["ownerReferences"]?.elements
        guard let owner = owners?.first(where: { $0["controller"]?.boolean == true }),
            let kind = owner["kind"]?.string, let name = owner["name"]?.string
        else { return nil }
        return WorkloadID(namespace: self.planNamespace, kind: kind, name: name)
    }

    /// Whether the object is a pod with a node.
    var hasNode: Bool { self.value["spec"]?["nodeName"]?.string?.nonEmpty != nil }
}

extension JSONValue {
    subscript(path path: [String]) -> JSONValue? { path.reduce(Optional(self)) { $0?[$1] } }

    /// Whether an object at any depth has such a member.
    func hasMember(where matches: (_ key: String, _ value: JSONValue) -> Bool) -> Bool {
        var open = [self]
        while let value = open.popLast() {
            if value.members.contains(where: { matches($0.key, $0.value) }) { return true }
            open += value.members.map(\.value) + value.elements.map(\.self)
        }
        return false
    }

    /// The value as a count, which the API limits to 32 bits; nil if it is none.
    var countValue: Int? { self.integer.flatMap { (0...Int64(Int32.max)).contains($0) ? Int($0) : nil } }
}
