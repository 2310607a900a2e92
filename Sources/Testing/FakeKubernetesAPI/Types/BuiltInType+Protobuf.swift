import KubernetesAPI

extension BuiltInType {
    // MARK: Writing

    func protobuf(_ object: JSONTree) -> [UInt8] { Self.protobuf(object, self.fields, depth: 0) }

    /// - Parameter fields: The fields of one message, including those of nested messages that JSON inlines.
    private static func protobuf(_ object: JSONTree, _ fields: [Field], depth: Int) -> [UInt8] {
        var writer = ProtobufWriter()
        let groups = Dictionary(grouping: fields) { $0.holders.count > depth ? $0.holders[depth] : $0.number ?? 0 }
        for (number, group) in groups.sorted(by: { $0.key < $1.key }) where number > 0 {
            if group[0].holders.count > depth {
                writer.write(number, Self.protobuf(object, group, depth: depth + 1))
            } else if let value = object[group[0].name], value != .null {
                group[0].shape.write(value, number, to: &writer)
            } else if !group[0].isPointer {
                group[0].shape.writeZero(number, to: &writer)
            }
        }
        return writer.bytes
    }

    // MARK: Reading

    /// Decodes a protobuf message of this type. Empty values are left out. Nil if the bytes are not such a message.
    func read(protobuf bytes: ArraySlice<UInt8>, into object: JSONTree = [:]) -> JSONTree? {
        var object = object
        return Self.read(bytes, self.fields, depth: 0, &object) ? object : nil
    }

    private static func read(
        _ bytes: ArraySlice<UInt8>, _ fields: [Field], depth: Int, _ object: inout JSONTree
    ) -> Bool {
        var reader = ProtobufReader(bytes)
        while !reader.isAtEnd {
            guard let (number, value) = reader.next() else { return false }
            if let field = fields.first(where: { $0.holders.count == depth && $0.number == number }) {
                guard let read = field.shape.read(value) else { return false }
                Self.put(read, field, &object)
            } else if case .bytes(let inner) = value {
                let held = fields.filter { $0.holders.count > depth && $0.holders[depth] == number }
                guard held.isEmpty || Self.read(inner, held, depth: depth + 1, &object) else { return false }
            }
        }
        return true
    }

    private static func put(_ value: JSONTree, _ field: Field, _ object: inout JSONTree) {
        switch field.shape {
        case .list: object[field.name] = .array((object[field.name]?.elements ?? []) + [value])
        case .map: for member in value.members { object[path: [field.name, member.key]] = member.value }
        default:
            let isZero = [.null, "", 0, .boolean(false)].contains(value)
            if !isZero || field.isPointer { object[field.name] = value }
        }
    }
}

extension BuiltInType.Shape {
    fileprivate func write(_ value: JSONTree, _ number: UInt64, to writer: inout ProtobufWriter) {
        switch self {
        case .boolean: writer.write(number, varint: value == .boolean(true) ? 1 : 0)
        case .integer32, .integer64: writer.write(number, varint: value.integer ?? 0)
        case .list(let element, _): for one in value.elements { element.write(one, number, to: &writer) }
        case .map(let element, _):
            for member in value.members.sorted(by: { $0.key < $1.key }) {
                var entry = ProtobufWriter()
                entry.write(1, Array(member.key.utf8))
                if case .list = element {
                    // Protobuf maps cannot contain lists, so each list is wrapped in a message.
                    var holder = ProtobufWriter()
                    element.write(member.value, 1, to: &holder)
                    entry.write(2, holder.bytes)
                } else {
                    element.write(member.value, 2, to: &entry)
                }
                writer.write(number, entry.bytes)
            }
        case .string: writer.write(number, Array((value.string ?? "").utf8))
        case .bytes: writer.write(number, Base64.bytes(value.string ?? "") ?? [])
        case .structure(let type): writer.write(number, type.protobuf(value))
        case .any, .quantity, .time, .microTime, .integerOrString: writer.write(number, self.message(value))
        }
    }

    /// A value that is a message in protobuf, but a plain value in JSON.
    private func message(_ value: JSONTree) -> [UInt8] {
        var inner = ProtobufWriter()
        switch self {
        case .any: inner.write(1, value.bytes)
        case .quantity: inner.write(1, Array((value.string ?? "").utf8))
        case .integerOrString:
            inner.write(1, varint: value.integer == nil ? 1 : 0)
            inner.write(2, varint: value.integer ?? 0)
            inner.write(3, Array((value.string ?? "").utf8))
        default:
            let text = value.string ?? ""
            guard let seconds = RFC3339.seconds(text) else { return [] }
            let micros = text.split(separator: ".").dropFirst().first.flatMap { Int64($0.dropLast()) } ?? 0
            inner.write(1, varint: seconds)
            inner.write(2, varint: micros * 1_000)
        }
        return inner.bytes
    }

    fileprivate func writeZero(_ number: UInt64, to writer: inout ProtobufWriter) {
        switch self {
        case .list, .map, .bytes: return
        case .boolean, .integer32, .integer64: writer.write(number, varint: 0)
        case .structure(let type): writer.write(number, type.protobuf([:]))
        case .integerOrString: writer.write(number, self.message(0))
        default: writer.write(number, [])
        }
    }

    /// Reads a field, one element of a list, or one entry of a map. Nil if the wire type is wrong.
    fileprivate func read(_ value: ProtobufReader.Value) -> JSONTree? {
        switch (self, value) {
        case (.list(let element, _), _): return element.read(value)
        case (.boolean, .varint(let number)): return .boolean(number != 0)
        case (.integer32, .varint(let number)), (.integer64, .varint(let number)): return .integer(number)
        case (.string, .bytes(let bytes)): return .string(String(decoding: bytes, as: UTF8.self))
        case (.bytes, .bytes(let bytes)): return .string(Base64.text(Array(bytes)))
        case (.structure(let type), .bytes(let bytes)): return type.read(protobuf: bytes)
        case (_, .bytes(let bytes)): return self.read(message: bytes)
        default: return nil
        }
    }

    private func read(message: ArraySlice<UInt8>) -> JSONTree? {
        var (reader, parts) = (ProtobufReader(message), [UInt64: ProtobufReader.Value]())
        while let (number, value) = reader.next() { parts[number] = value }
        func text(_ number: UInt64) -> String {
            guard case .bytes(let bytes)? = parts[number] else { return "" }
            return String(decoding: bytes, as: UTF8.self)
        }
        func integer(_ number: UInt64) -> Int64 {
            guard case .varint(let integer)? = parts[number] else { return 0 }
            return integer
        }
        switch self {
        case .any: return JSONTree(parsing: text(1)) ?? .null
        case .quantity: return .string(text(1))
        case .integerOrString: return integer(1) == 0 ? .integer(integer(2)) : .string(text(3))
        case .map(.list(let element, _), _):
            guard case .bytes(let holder)? = parts[2] else { return .object([.init(text(1), [])]) }
            var (reader, elements) = (ProtobufReader(holder), [JSONTree]())
            while let (_, value) = reader.next() { elements.append(element.read(value) ?? .null) }
            return .object([.init(text(1), .array(elements))])
        case .map(let element, _): return .object([.init(text(1), parts[2].flatMap(element.read) ?? .null)])
        case .time: return message.isEmpty ? .null : .string(FakeAPIServer.timestamp(integer(1)))
        case .microTime:
            if message.isEmpty { return .null }
            let micros = String(1_000_000 + integer(2) / 1_000).dropFirst()
            return .string("\(FakeAPIServer.timestamp(integer(1)).dropLast()).\(micros)Z")
        default: return nil
        }
    }
}
