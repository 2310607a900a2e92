/// Splits a line of a table or a log into fields. They are valid until the next line is split.
struct RowSplitter {
    enum Form: Hashable {
        case separated(UInt8)
        /// One JSON object per line.
        case json
        /// `key=value` pairs.
        case pairs

        var hasNames: Bool { self == .json || self == .pairs }
    }

    /// A member's name, and the position of the object that contains it; -1 for the outermost object.
    struct Key {
        var name: Bytes
        var parent: Int
    }

    let form: Form
    /// The keys of the last line, if it is JSON or `key=value` pairs.
    private(set) var keys: [Key] = []
    private(set) var fields: [Bytes] = []
    /// The keys of the nested JSON objects in the most recently split line. `Key.parent` is an index into this array.
    private var objects: [Key] = []

    private static let quote = UInt8(ascii: "\"")
    private static let space = UInt8(ascii: " ")
    private static let equals = UInt8(ascii: "=")

    init(form: Form) { self.form = form }

    /// Detects a line's form. The character next to a quoted field is the separator. Otherwise tab, semicolon, comma
    /// and vertical bar are tried in this order, outside quotes and braces. If none occurs, the separator is a space.
    static func form(of line: Bytes) -> Form {
        if line.first == UInt8(ascii: "{") { return .json }
        if let sign = line.position(of: self.equals, from: 0), sign > 0,
            line.part(0, sign).allSatisfy({ $0 | 0x20 >= 0x61 && $0 | 0x20 <= 0x7A || $0 == 0x5F }),
            line.position(of: self.space, from: sign) != nil
        {
            return .pairs
        }
        if let start = line.position(of: self.quote, from: 0) {
            var end = start + 1
            while end < line.count, line[end] != self.quote || (end + 1 < line.count && line[end + 1] == self.quote) {
                end += line[end] == self.quote ? 2 : 1
            }
            let after = end + 1 < line.count ? line[end + 1] : start > 0 ? line[start - 1] : 0
            let isAlone = start == 0 || line[start - 1] == after
            if isAlone, "\t;,| ".utf8.contains(after) { return .separated(after) }
        }
        for separator in "\t;,|".utf8 {
            var (isQuoted, depth) = (false, 0)
            for byte in line {
                if byte == self.quote { isQuoted.toggle() }
                if byte == UInt8(ascii: "{") { depth += 1 }
                if byte == UInt8(ascii: "}") { depth -= 1 }
                if byte == separator, !isQuoted, depth <= 0 { return .separated(separator) }
            }
        }
        return .separated(self.space)
    }

    mutating func split(_ line: Bytes, tables: any CellSplitter) {
        self.fields.removeAll(keepingCapacity: true)
        self.keys.removeAll(keepingCapacity: true)
        switch self.form {
        case .json: self.splitObject(line)
        case .pairs: self.splitPairs(line)
        case .separated(Self.space): self.splitWords(line)
        case .separated(let separator): tables.split(line, at: separator, into: &self.fields)
        }
    }

    /// The text from the first to the last field, for a date and a time in separate columns.
    func span(_ first: Int, _ last: Int) -> Bytes {
        guard last > first, let start = self.fields[first].baseAddress, let end = self.fields[last].baseAddress else {
            return self.fields[first]
        }
        return Bytes(start: start, count: end - start + self.fields[last].count)
    }

    // MARK: Access logs

    /// Splits at runs of spaces. Brackets count as quotes, because web servers put them around time stamps.
    private mutating func splitWords(_ line: Bytes) {
        var start = 0
        while start < line.count {
            var end = start
            if line[start] == Self.quote || line[start] == UInt8(ascii: "[") {
                let closing: UInt8 = line[start] == Self.quote ? Self.quote : UInt8(ascii: "]")
                end += 1
                // A doubled quote is part of the field, and needs no unescaping here.
                while end < line.count, line[end] != closing || (end + 1 < line.count && line[end + 1] == closing) {
                    end += line[end] == closing ? 2 : 1
                }
                self.fields.append(line.part(start + 1, end))
            }
            let next: Int = line.position(of: Self.space, from: end) ?? line.count
            if end == start { self.fields.append(line.part(start, next).trimmed) }
            start = next
            while start < line.count, line[start] == Self.space { start += 1 }
        }
    }

    // MARK: Names beside values

    private mutating func splitPairs(_ line: Bytes) {
        var position = 0
        while let sign = line.position(of: Self.equals, from: position) {
            let name = line.part(position, sign).trimmed
            // A word without `=` belongs to the previous value.
            let start = name.lastIndex(of: Self.space).map { $0 + 1 } ?? 0
            self.keys.append(Key(name: name.part(start, name.count), parent: -1))
            if sign + 1 < line.count, line[sign + 1] == Self.quote {
                let end = min(line.endOfString(from: sign + 2), line.count)
                self.fields.append(line.part(sign + 2, end))
                position = min(end + 1, line.count)
            } else {
                position = line.position(of: Self.space, from: sign) ?? line.count
                self.fields.append(line.part(sign + 1, position))
            }
        }
    }

    /// Reads the members of an object and of nested objects. An array counts as one field. An incomplete object gives
    /// no fields.
    private mutating func splitObject(_ line: Bytes) {
        self.objects.removeAll(keepingCapacity: true)
        var (position, parent) = (1, -1)
        while position < line.count {
            switch line[position] {
            case Self.quote:
                let end = line.endOfString(from: position + 1)
                guard end < line.count, let colon = line.position(of: UInt8(ascii: ":"), from: end) else {
                    return self.forget()
                }
                let key = Key(name: line.part(position + 1, end), parent: parent)
                position = colon + 1
                while position < line.count, line[position] <= Self.space { position += 1 }
                guard position < line.count else { return self.forget() }
                if line[position] == UInt8(ascii: "{") {
                    parent = self.objects.count
                    self.objects.append(key)
                    position += 1
                    continue
                }
                self.keys.append(key)
                if line[position] == Self.quote {
                    let last = line.endOfString(from: position + 1)
                    guard last < line.count else { return self.forget() }
                    self.fields.append(line.part(position + 1, last))
                    position = last + 1
                } else {
                    let last = line.endOfValue(from: position)
                    self.fields.append(line.part(position, last).trimmed)
                    position = last
                }
            case UInt8(ascii: "}"):
                guard parent >= 0 else {
                    if position != line.count - 1 { self.forget() }
                    return
                }
                parent = self.objects[parent].parent
                position += 1
            default: position += 1
            }
        }
        self.forget()
    }

    private mutating func forget() {
        self.keys.removeAll(keepingCapacity: true)
        self.fields.removeAll(keepingCapacity: true)
    }

    /// The key with the names of the objects that contain it: `usage.completion_tokens`.
    func path(of key: Key) -> String {
        key.parent < 0 ? key.name.text : self.path(of: self.objects[key.parent]) + "." + key.name.text
    }

    private func matches(_ key: Key, _ path: [UInt8]) -> Bool {
        var (key, end) = (key, path.count)
        while true {
            let start = end - key.name.count
            guard start >= 0, key.name.elementsEqual(path[start..<end]) else { return false }
            guard key.parent >= 0 else { return start == 0 }
            guard start > 0, path[start - 1] == UInt8(ascii: ".") else { return false }
            (key, end) = (self.objects[key.parent], start - 1)
        }
    }

    /// Sorts the fields into the order of `paths`. Only the paths at the positions in `needed` are looked up.
    ///
    /// - Returns: False if the row has none of the needed keys.
    mutating func reorder(_ paths: [[UInt8]], needed: [Int]) -> Bool {
        var (fields, isFound) = ([Bytes](repeating: Bytes(start: nil, count: 0), count: paths.count), false)
        for index in needed {
            let isInPlace = index < self.keys.count && self.matches(self.keys[index], paths[index])
            guard let place = isInPlace ? index : self.keys.firstIndex(where: { self.matches($0, paths[index]) }) else {
                continue
            }
            fields[index] = self.fields[place]
            isFound = true
        }
        self.fields = fields
        return isFound
    }
}
