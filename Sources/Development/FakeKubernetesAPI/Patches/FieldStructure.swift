import KubernetesAPI

/// How server-side apply tracks the ownership of a value: field by field, element by element, or as a whole.
///
/// Built-in kinds define this by their types, custom kinds by their schemas.
enum FieldStructure: Sendable {
    case builtIn(BuiltInType.Shape)
    /// Nil if there is no schema. Maps are then owned field by field, and lists as a whole.
    case schema(ValueSchema?)

    enum ListKind: Sendable, Equatable {
        case atomic
        case set
        case map(keys: [String])
    }

    func field(_ name: String) -> FieldStructure {
        switch self {
        case .builtIn(.structure(let type)): .builtIn(type.field(name)?.shape ?? .any)
        case .builtIn(.map(let element, _)): .builtIn(element)
        case .builtIn: .builtIn(.any)
        // `metadata` has the same structure for all kinds.
        case .schema where name == "metadata": .builtIn(.structure(.metadata))
        case .schema(let schema): .schema(schema?.field(name))
        }
    }

    var element: FieldStructure {
        switch self {
        case .builtIn(.list(let element, _)): .builtIn(element)
        case .builtIn: .builtIn(.any)
        case .schema(let schema): .schema(schema?.items)
        }
    }

    var listKind: ListKind {
        switch self {
        case .builtIn(.list(_, let traits)): return traits.kind
        case .builtIn: return .atomic
        case .schema(let schema):
            switch schema?.tree["x-kubernetes-list-type"]?.string {
            case "map":
                return .map(keys: schema?.tree["x-kubernetes-list-map-keys"]?.elements.compactMap(\.string) ?? [])
            case "set": return .set
            default: return .atomic
            }
        }
    }

    /// Whether server-side apply treats an object at this place as atomic, so that a manager owns all of it.
    var isAtomic: Bool {
        switch self {
        case .builtIn(.structure(let type)): type.isAtomic
        case .builtIn(.map(_, let isAtomic)): isAtomic
        case .builtIn: true
        case .schema(let schema): schema?.tree["x-kubernetes-map-type"] == "atomic"
        }
    }

    /// The default value of a list map key that an element omits: `TCP` for `protocol`, otherwise null.
    static func presetKey(_ key: String) -> JSONTree { key == "protocol" ? "TCP" : .null }

    /// Whether an element of a merged list lacks a key that has no default.
    func lacksKey(_ key: String, _ element: JSONTree) -> Bool {
        guard element[key] == nil else { return false }
        switch self {
        // A `LocalObjectReference`, such as an image pull secret, may omit its name.
        case .builtIn(.structure(let type)):
            return Self.presetKey(key) == .null && type.name != "v1.LocalObjectReference"
        case .builtIn: return true
        case .schema(let schema): return schema?.field(key)?.preset == nil
        }
    }
}

/// The differences between two versions of an object, path by path.
struct FieldComparison: Sendable {
    var added: Set<FieldPath> = []
    var modified: Set<FieldPath> = []
    var removed: Set<FieldPath> = []

    /// Compares two versions of an object. Records changed leaf values, and all paths that exist in only one of the
    /// versions.
    init(old: JSONTree, new: JSONTree, _ structure: FieldStructure) {
        self.compare(old, new, [], structure)
        self.added.subtract(JSONTree.unowned)
        self.modified.subtract(JSONTree.unowned)
        self.removed.subtract(JSONTree.unowned)
    }

    /// Replaces the names of top-level fields.
    mutating func rename(_ names: [String: String]) {
        func renamed(_ paths: Set<FieldPath>) -> Set<FieldPath> {
            Set(
                paths.map { path in
                    path.first.map {
                        ["f:" + (names[String($0.dropFirst(2))] ?? String($0.dropFirst(2)))] + path.dropFirst()
                    } ?? path
                })
        }
        (self.added, self.modified, self.removed) = (renamed(self.added), renamed(self.modified), renamed(self.removed))
    }

    private mutating func compare(_ old: JSONTree?, _ new: JSONTree?, _ path: FieldPath, _ structure: FieldStructure) {
        if path.count == 2, path[0] == "f:metadata", JSONTree.unowned.contains(path) { return }
        if old == nil, new != nil { self.added.insert(path) }
        if old != nil, new == nil { self.removed.insert(path) }
        switch (old ?? .null, new ?? .null) {
        case (.object, .object) where !structure.isAtomic, (.object, .null) where !structure.isAtomic,
            (.null, .object) where !structure.isAtomic:
            let (left, right) = (old?.members ?? [], new?.members ?? [])
            guard !left.isEmpty || !right.isEmpty else { return self.compareLeaf(old, new, path) }
            for member in right {
                self.compare(old?[member.key], member.value, path + ["f:\(member.key)"], structure.field(member.key))
            }
            for member in left where new?[member.key] == nil {
                self.compare(member.value, nil, path + ["f:\(member.key)"], structure.field(member.key))
            }
        case (.array, .array) where structure.listKind != .atomic, (.array, .null) where structure.listKind != .atomic,
            (.null, .array) where structure.listKind != .atomic:
            let (left, right) = (old?.elements ?? [], new?.elements ?? [])
            guard !left.isEmpty || !right.isEmpty else { return self.compareLeaf(old, new, path) }
            self.compareElements(left, right, path, structure)
        default: self.compareLeaf(old, new, path)
        }
    }

    private mutating func compareElements(
        _ old: [JSONTree], _ new: [JSONTree], _ path: FieldPath, _ structure: FieldStructure
    ) {
        let (before, after) = (old.map { $0.step(structure.listKind) }, new.map { $0.step(structure.listKind) })
        for (step, element) in zip(after, new) {
            let partner = before.firstIndex(of: step).map { old[$0] }
            self.compare(partner, element, path + [step], structure.element)
        }
        for (step, element) in zip(before, old) where !after.contains(step) {
            self.compare(element, nil, path + [step], structure.element)
        }
    }

    private mutating func compareLeaf(_ old: JSONTree?, _ new: JSONTree?, _ path: FieldPath) {
        guard let old, let new else { return }
        if ObjectForm.canonical(old) != ObjectForm.canonical(new) { self.modified.insert(path) }
    }
}

extension JSONTree {
    static let unowned: Set<FieldPath> = Set(
        [["f:apiVersion"], ["f:kind"]]
            + [
                "name", "namespace", "uid", "resourceVersion", "generation", "creationTimestamp", "managedFields",
                "deletionTimestamp", "deletionGracePeriodSeconds", "selfLink",
            ].map { ["f:metadata", "f:\($0)"] })

    /// The `fieldsV1` path component that identifies a list element: `k:{"name":"main"}`, or `v:"a"` in a set.
    func step(_ list: FieldStructure.ListKind) -> String {
        guard case .map(let keys) = list else { return "v:\(self.text)" }
        let members = keys.sorted().compactMap { key -> JSONTree.Member? in
            let value = self[key] ?? FieldStructure.presetKey(key)
            return value == .null ? nil : .init(key, value)
        }
        return "k:\(JSONTree.object(members).text)"
    }

    /// The fields that an applied configuration contains: leaf values, list elements and empty values.
    func fieldSet(_ structure: FieldStructure) -> Set<FieldPath> {
        var found: Set<FieldPath> = []
        self.collect([], &found, structure)
        return found.subtracting(Self.unowned)
    }

    private func collect(_ path: FieldPath, _ found: inout Set<FieldPath>, _ structure: FieldStructure) {
        switch self {
        case .object(let members) where !members.isEmpty && !structure.isAtomic:
            for member in members {
                member.value.collect(path + ["f:\(member.key)"], &found, structure.field(member.key))
            }
        case .array(let elements) where structure.listKind != .atomic:
            for element in elements {
                let inner = path + [element.step(structure.listKind)]
                found.insert(inner)
                element.collect(inner, &found, structure.element)
            }
        default: if !path.isEmpty { found.insert(path) }
        }
    }

    func field(at path: FieldPath) -> JSONTree? {
        path.reduce(Optional(self)) { tree, step in
            if step.hasPrefix("f:") { return tree?[String(step.dropFirst(2))] }
            return tree?.position(of: step).flatMap { tree?.elements[$0] }
        }
    }

    /// The position of the list element that a `fieldsV1` path component identifies.
    private func position(of step: String) -> Int? {
        guard let wanted = JSONTree(parsing: String(step.dropFirst(2))) else { return nil }
        if step.hasPrefix("v:") { return self.elements.firstIndex(of: wanted) }
        return self.elements.firstIndex { element in
            wanted.members.allSatisfy { (element[$0.key] ?? FieldStructure.presetKey($0.key)) == $0.value }
        }
    }

    mutating func removeField(at path: FieldPath) {
        guard let step = path.first else { return }
        if step.hasPrefix("f:") {
            let key = String(step.dropFirst(2))
            guard path.count > 1 else { return self[key] = nil }
            guard var child = self[key] else { return }
            child.removeField(at: Array(path.dropFirst()))
            self[key] = child
        } else if let position = self.position(of: step), case .array(var elements) = self {
            if path.count == 1 {
                elements.remove(at: position)
            } else {
                elements[position].removeField(at: Array(path.dropFirst()))
            }
            self = .array(elements)
        }
    }

    /// Merges an applied configuration into the object. Maps are merged, and so are lists that are owned element by
    /// element. Other values are replaced.
    mutating func lay(_ applied: JSONTree, _ structure: FieldStructure) {
        switch (self, applied) {
        case (.object, .object(let members)) where !structure.isAtomic:
            for member in members {
                var child = self[member.key] ?? .null
                child.lay(member.value, structure.field(member.key))
                self[member.key] = child
            }
        case (.array(var elements), .array(let added)) where structure.listKind != .atomic:
            for element in added {
                let step = element.step(structure.listKind)
                if let index = elements.firstIndex(where: { $0.step(structure.listKind) == step }) {
                    elements[index].lay(element, structure.element)
                } else {
                    elements.append(element)
                }
            }
            self = .array(elements)
        default: self = applied
        }
    }
}
