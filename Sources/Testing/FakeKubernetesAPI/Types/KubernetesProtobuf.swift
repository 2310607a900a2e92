import KubernetesAPI

/// Kubernetes' protobuf format for objects of built-in types.
enum KubernetesProtobuf {
    static let mediaType = "application/vnd.kubernetes.protobuf"
    /// The first bytes of every object in this format.
    static let prefix: [UInt8] = Array("k8s\0".utf8)

    /// The object in protobuf. Nil if its type has no protobuf form, as for custom kinds.
    static func encoded(_ tree: JSONTree) -> [UInt8]? {
        let (version, kind) = (tree["apiVersion"]?.string ?? "", tree["kind"]?.string ?? "")
        guard let content = self.content(tree, version, kind) else { return nil }
        var head = ProtobufWriter()
        head.write(1, Array(version.utf8))
        head.write(2, Array(kind.utf8))
        var writer = ProtobufWriter()
        writer.write(1, head.bytes)
        writer.write(2, content)
        // Field 3 is the content encoding and field 4 the content type. Both have their defaults.
        writer.write(3, [])
        writer.write(4, [])
        return Self.prefix + writer.bytes
    }

    private static func content(_ tree: JSONTree, _ version: String, _ kind: String) -> [UInt8]? {
        if let type = self.type(version, kind) { return type.protobuf(tree) }
        guard kind.hasSuffix("List"), let item = self.type(version, String(kind.dropLast(4))) else { return nil }
        var writer = ProtobufWriter()
        writer.write(1, BuiltInType.listMetadata.protobuf(tree["metadata"] ?? [:]))
        for element in tree["items"]?.elements ?? [] { writer.write(2, item.protobuf(element)) }
        return writer.bytes
    }

    /// `Status` and similar types use the version `v1`, as if they belonged to the core group.
    private static func type(_ version: String, _ kind: String) -> BuiltInType? {
        BuiltInType.all["\(version).\(kind)"] ?? (version == "v1" ? BuiltInType.all["meta.k8s.io/v1.\(kind)"] : nil)
    }

    /// Nil if the bytes are not an object of a built-in type in this format.
    static func decoded(_ bytes: [UInt8]) -> JSONTree? {
        guard bytes.starts(with: Self.prefix) else { return nil }
        var reader = ProtobufReader(bytes.dropFirst(Self.prefix.count))
        var (names, content): ([UInt64: String], ArraySlice<UInt8>) = ([:], [])
        while let (number, value) = reader.next() {
            guard case .bytes(let part) = value else { return nil }
            if number == 2 { content = part }
            var head = ProtobufReader(number == 1 ? part : [])
            while case (let place, .bytes(let text))? = head.next() {
                names[place] = String(decoding: text, as: UTF8.self)
            }
        }
        let (version, kind) = (names[1] ?? "", names[2] ?? "")
        let title: JSONTree = ["kind": .string(kind), "apiVersion": .string(version)]
        if let type = self.type(version, kind) { return type.read(protobuf: content, into: title) }
        guard kind.hasSuffix("List"), let item = self.type(version, String(kind.dropLast(4))) else { return nil }
        var (list, items, parts) = (title, [JSONTree](), ProtobufReader(content))
        while case (let number, .bytes(let part))? = parts.next() {
            if number == 1 { list["metadata"] = BuiltInType.listMetadata.read(protobuf: part) }
            if number == 2 { items.append(item.read(protobuf: part) ?? .null) }
        }
        list["items"] = .array(items)
        return list
    }

    /// An event of a watch: its length in four bytes, then the message with its type and object.
    static func frame(_ event: JSONTree) -> [UInt8] {
        var object = ProtobufWriter()
        object.write(1, Self.encoded(event["object"] ?? [:]) ?? [])
        var writer = ProtobufWriter()
        writer.write(1, Array((event["type"]?.string ?? "").utf8))
        writer.write(2, object.bytes)
        let count = UInt32(writer.bytes.count)
        return [24, 16, 8, 0].map { UInt8(truncatingIfNeeded: count >> $0) } + writer.bytes
    }
}
