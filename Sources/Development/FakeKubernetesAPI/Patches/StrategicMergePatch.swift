import KubernetesAPI

/// Kubernetes' strategic merge patch. Unlike in a plain merge patch, lists are merged by a key that the type defines.
/// Directives request other operations: `$patch` (`replace`, `delete`), `$retainKeys`, `$setElementOrder/LIST` and
/// `$deleteFromPrimitiveList/LIST`.
enum StrategicMergePatch {
    private static let directive = "$patch"
    private static let order = "$setElementOrder/"
    private static let removal = "$deleteFromPrimitiveList/"

    /// - Parameter type: The object's type.
    static func apply(
        _ patch: JSONTree, to object: JSONTree, _ type: BuiltInType
    ) throws(PatchFailure) -> JSONTree {
        try self.mergedMap(object, patch, .structure(type))
    }

    // MARK: Maps

    private static func mergedMap(
        _ object: JSONTree, _ patch: JSONTree, _ shape: BuiltInType.Shape
    ) throws(PatchFailure) -> JSONTree {
        switch patch[self.directive] {
        case nil: break
        case "replace": return .object(patch.members.filter { $0.key != self.directive })
        case "delete": return [:]
        case let other?: throw PatchFailure(message: "unknown patch type: \(other.text)")
        }
        var result = object
        var rest = patch
        if let kept = patch["$retainKeys"] {
            rest["$retainKeys"] = nil
            let isComplete = rest.members.allSatisfy { member in
                member.value == .null || member.key.hasPrefix("$") || kept.elements.contains(.string(member.key))
            }
            guard case .array = kept, isComplete else { throw self.malformed("$retainKeys") }
            result = .object(result.members.filter { kept.elements.contains(.string($0.key)) })
        }
        for member in patch.members where member.key.hasPrefix(self.order) {
            rest[member.key] = nil
            let list = String(member.key.dropFirst(self.order.count))
            try self.orderList(list, by: member.value, &result, &rest, shape)
        }
        for member in rest.members { try self.merge(member, into: &result, shape) }
        return result
    }

    private static func merge(
        _ member: JSONTree.Member, into object: inout JSONTree, _ shape: BuiltInType.Shape
    ) throws(PatchFailure) {
        if member.key.hasPrefix(self.removal) {
            let list = String(member.key.dropFirst(self.removal.count))
            guard case .array(let elements)? = object[list] else { return }
            return object[list] = .array(elements.filter { !member.value.elements.contains($0) })
        }
        switch (object[member.key], member.value) {
        case (_, .null): object[member.key] = nil
        case (.object(let old)?, .object):
            object[member.key] = try self.mergedMap(.object(old), member.value, self.field(member.key, shape).shape)
        case (.array(let old)?, .array(let patches)):
            let field = self.field(member.key, shape)
            object[member.key] = .array(try self.mergedList(old, patches, field.shape, by: field.mergeKey))
        default: object[member.key] = self.withoutDirectives(member.value)
        }
    }

    /// - Returns: The field's type, and the merge key of a list. The key is empty for lists of plain values.
    private static func field(
        _ name: String, _ shape: BuiltInType.Shape
    ) -> (shape: BuiltInType.Shape, mergeKey: String?) {
        let found: BuiltInType.Shape =
            switch shape {
            case .structure(let type): type.field(name)?.shape ?? .any
            case .map(let element, _): element
            default: .any
            }
        if case .list(let element, let traits) = found { return (element, traits.mergeKey) }
        return (found, nil)
    }

    /// Prepares a value that is new to the object: removes nulls and parts with directives.
    private static func withoutDirectives(_ value: JSONTree) -> JSONTree? {
        switch value {
        case .object(let members):
            if value[self.directive] != nil { return nil }
            return .object(
                members.compactMap { member in
                    member.value == .null ? nil : self.withoutDirectives(member.value).map { .init(member.key, $0) }
                })
        case .array(let elements): return .array(elements.compactMap(self.withoutDirectives))
        default: return value
        }
    }

    // MARK: Lists

    /// - Parameter key: Nil if the patch replaces the list.
    private static func mergedList(
        _ old: [JSONTree], _ patches: [JSONTree], _ element: BuiltInType.Shape, by key: String?
    ) throws(PatchFailure) -> [JSONTree] {
        guard let key else { return patches.compactMap(self.withoutDirectives) }
        if key.isEmpty {
            let merged = old + patches.filter { !old.contains($0) }
            return self.ordered(merged, patched: patches, before: old, by: key)
        }
        if patches.contains(where: { $0[self.directive] == "replace" }) {
            return patches.filter { $0[self.directive] == nil }
        }
        var merged = old
        for patch in patches {
            guard let name = patch[key] else {
                throw PatchFailure(message: "map: \(patch.text) does not contain declared merge key: \(key)")
            }
            switch patch[self.directive] {
            case nil:
                if let index = merged.firstIndex(where: { $0[key] == name }) {
                    merged[index] = try self.mergedMap(merged[index], patch, element)
                } else {
                    merged.append(patch)
                }
            case "delete": merged.removeAll { $0[key] == name }
            case let other?: throw PatchFailure(message: "unknown patch type: \(other.text)")
            }
        }
        return self.ordered(merged, patched: patches, before: old, by: key)
    }

    private static func orderList(
        _ name: String, by order: JSONTree, _ object: inout JSONTree, _ patch: inout JSONTree,
        _ shape: BuiltInType.Shape
    ) throws(PatchFailure) {
        guard case .array(let order) = order else { throw self.malformed(self.order + name) }
        let (element, mergeKey) = self.field(name, shape)
        let key = mergeKey ?? ""
        let patches = patch[name]?.elements ?? []
        // The patch's elements must be in the order that the directive requests.
        var rest = order[...]
        for patch in patches where patch[self.directive] == nil {
            guard let place = rest.firstIndex(where: { self.isSame($0, patch, key) }) else {
                if order.isEmpty { break }
                throw PatchFailure(message: "The order in patch list doesn't match \(self.order) list")
            }
            rest = rest[(place + 1)...]
        }
        patch[name] = nil
        let before = object[name]?.elements ?? []
        let merged =
            object[name] == nil
            ? patches.compactMap(self.withoutDirectives)
            : try self.mergedList(before, patches, element, by: mergeKey ?? "")
        if object[name] != nil || !patches.isEmpty {
            object[name] = .array(self.ordered(merged, patched: order, before: before, by: key))
        }
    }

    private static func isSame(_ left: JSONTree, _ right: JSONTree, _ key: String) -> Bool {
        key.isEmpty ? left == right : left[key] == right[key]
    }

    /// Orders a merged list. The patched elements keep the order of the patch, and the other elements keep their own
    /// order. An unpatched element that came before a patched element stays before it; otherwise the patched element
    /// comes first.
    private static func ordered(
        _ list: [JSONTree], patched: [JSONTree], before: [JSONTree], by key: String
    ) -> [JSONTree] {
        func position(_ element: JSONTree, in order: [JSONTree]) -> Int? {
            order.firstIndex { self.isSame($0, element, key) }
        }
        var ours = list.filter { position($0, in: patched) != nil }
            .sorted { position($0, in: patched) ?? 0 < position($1, in: patched) ?? 0 }[...]
        var others = list.filter { position($0, in: patched) == nil }[...]
        var result: [JSONTree] = []
        while let own = ours.first, let other = others.first {
            if let left = position(other, in: before), let right = position(own, in: before), left < right {
                result.append(other)
                others.removeFirst()
            } else {
                result.append(own)
                ours.removeFirst()
            }
        }
        return result + ours + others
    }

    private static func malformed(_ directive: String) -> PatchFailure {
        PatchFailure(message: "invalid patch format of \(directive)", isMalformed: true)
    }
}
