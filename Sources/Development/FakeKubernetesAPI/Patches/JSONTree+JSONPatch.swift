import KubernetesAPI

/// The reason why a patch cannot be applied.
struct PatchFailure: Error {
    var message: String
    /// Whether the patch itself is malformed. If false, the patch is well-formed but does not apply to this object.
    var isMalformed = false
}

extension JSONTree {
    /// Applies all operations in order. If one fails, the value does not change.
    mutating func apply(jsonPatch operations: [JSONTree]) throws(PatchFailure) {
        var result = self
        for operation in operations {
            guard let name = operation["op"]?.string, let path = operation["path"]?.string else {
                throw PatchFailure(message: "an operation without op or path")
            }
            try result.apply(name, try Self.pointer(path), operation)
        }
        self = result
    }

    private mutating func apply(
        _ name: String, _ path: [String], _ operation: JSONTree
    ) throws(PatchFailure) {
        switch name {
        case "add": try self.put(operation["value"] ?? .null, at: path, replaces: false)
        case "replace": try self.put(operation["value"] ?? .null, at: path, replaces: true)
        case "remove": _ = try self.take(at: path)
        case "test":
            guard self.value(at: path) ?? .null == operation["value"] ?? .null else {
                throw PatchFailure(message: "testing value /\(path.joined(separator: "/")) failed")
            }
        case "move", "copy":
            guard let source = operation["from"]?.string else { throw PatchFailure(message: "\(name) without from") }
            let from = try Self.pointer(source)
            guard let value = name == "move" ? try self.take(at: from) : self.value(at: from) else {
                throw PatchFailure(message: "\(name): nothing at \(from)")
            }
            try self.put(value, at: path, replaces: false)
        default: throw PatchFailure(message: "unknown operation \(name)")
        }
    }

    private static func pointer(_ text: String) throws(PatchFailure) -> [String] {
        guard text.isEmpty || text.contains("/") else { throw PatchFailure(message: "missing path: \(text)") }
        return text.split(separator: "/", omittingEmptySubsequences: false).dropFirst().map { part in
            String(part).replacing("~1", with: "/").replacing("~0", with: "~")
        }
    }

    /// The position for a key. Negative numbers count from the end. Nil if the key is not a number, such as `-`.
    private static func index(_ key: String, _ count: Int) -> Int? {
        Int(key).map { $0 < 0 ? $0 + count : $0 }
    }

    func value(at path: [String]) -> JSONTree? {
        path.reduce(Optional(self)) { tree, key in
            if case .array(let elements)? = tree {
                Self.index(key, elements.count).flatMap { elements.indices.contains($0) ? elements[$0] : nil }
            } else {
                tree?[key]
            }
        }
    }

    private mutating func put(
        _ value: JSONTree, at path: [String], replaces: Bool
    ) throws(PatchFailure) {
        guard let key = path.first else { return self = value }
        let missing = PatchFailure(message: "missing path: \(path.joined(separator: "/"))")
        if case .array(var elements) = self {
            let isInside = path.count > 1 || replaces
            let index = Self.index(key, elements.count + (isInside ? 0 : 1)) ?? elements.count
            if isInside {
                guard elements.indices.contains(index) else { throw missing }
                if path.count > 1 {
                    try elements[index].put(value, at: Array(path.dropFirst()), replaces: replaces)
                } else {
                    elements[index] = value
                }
            } else {
                guard (0...elements.count).contains(index) else { throw missing }
                elements.insert(value, at: index)
            }
            self = .array(elements)
        } else {
            guard case .object = self else { throw missing }
            if path.count == 1 {
                guard !replaces || self[key] != nil else { throw missing }
                self[key] = value
            } else {
                guard var child = self[key] else { throw missing }
                try child.put(value, at: Array(path.dropFirst()), replaces: replaces)
                self[key] = child
            }
        }
    }

    private mutating func take(at path: [String]) throws(PatchFailure) -> JSONTree? {
        guard let key = path.first, let found = self.value(at: [key]) else {
            throw PatchFailure(message: "missing path: \(path.joined(separator: "/"))")
        }
        if path.count > 1 {
            var child = found
            let taken = try child.take(at: Array(path.dropFirst()))
            if case .array(var elements) = self, let index = Self.index(key, elements.count) {
                elements[index] = child
                self = .array(elements)
            } else {
                self[key] = child
            }
            return taken
        }
        if case .array(var elements) = self, let index = Self.index(key, elements.count) {
            elements.remove(at: index)
            self = .array(elements)
        } else {
            self[key] = nil
        }
        return found
    }
}
