/// Converts YAML documents to JSON, as kubectl does.
///
/// Aliases are replaced by copies, merge keys (`<<`) are applied, and keys become strings. Open mappings and sequences
/// are kept in a list instead of using recursion, so deep nesting cannot overflow the call stack.
struct YAMLToJSON {
    struct Document {
        /// One JSON value.
        let json: [UInt8]
        /// Values that JSON cannot express. They were written as strings.
        let findings: [YAMLError]
        /// The line of the text at which the value begins, from 1.
        let line: Int
    }

    /// The largest number of bytes that aliases may add to the documents of one file. Otherwise a few lines could fill
    /// the memory.
    static let aliasBudget = 128 << 20

    private var writer = JSONWriter()
    private var frames: [YAMLFrame] = []
    private var anchors: [String: YAMLAnchor] = [:]
    private var findings: [YAMLError] = []
    /// How many bytes anchors, aliases and merge keys may still copy.
    private var budget: Int

    private init(budget: Int) { self.budget = budget }

    /// - Parameter budget: The unused part of `aliasBudget` for this file. It is reduced by the bytes used.
    /// - Returns: All documents up to the end or the first error, and the error.
    static func convert(
        _ bytes: UnsafeRawBufferPointer, budget: inout Int
    ) -> (documents: [Document], error: YAMLError?) {
        var documents: [Document] = []
        var document = YAMLToJSON(budget: budget)
        defer { budget = document.budget }
        do throws(YAMLError) {
            var events = try YAMLEvents(bytes)
            var line: Int = 1
            while true {
                let event = try events.next()
                switch event.kind {
                case .streamEnd: return (documents, nil)
                case .documentStart: document = YAMLToJSON(budget: document.budget)
                case .documentEnd:
                    documents.append(Document(json: document.writer.bytes, findings: document.findings, line: line))
                default:
                    if document.frames.isEmpty { line = event.line }
                    try document.take(event)
                }
            }
        } catch {
            return (documents, error)
        }
    }

    private mutating func take(_ event: YAMLEvent) throws(YAMLError) {
        switch event.kind {
        case .scalar(let text, let isPlain, let tag, let anchor):
            try self.scalar(text, isPlain: isPlain, tag: tag, anchor: anchor, line: event.line)
        case .alias(let name): try self.alias(name, line: event.line)
        case .sequenceStart(let anchor): try self.open(.sequence, anchor: anchor, line: event.line)
        case .mappingStart(let anchor): try self.open(.mapping, anchor: anchor, line: event.line)
        case .sequenceEnd, .mappingEnd: try self.close(line: event.line)
        case .documentStart, .documentEnd, .streamEnd: break
        }
    }

    // MARK: Nodes

    private var expectsKey: Bool { self.frames.last?.expectsKey ?? false }

    private mutating func scalar(
        _ text: String, isPlain: Bool, tag: String?, anchor: String?, line: Int
    ) throws(YAMLError) {
        let isMergeTag = tag == "tag:yaml.org,2002:merge"
        if self.expectsKey, text == "<<", isMergeTag || (isPlain && tag == nil) {
            return self.frames[self.frames.count - 1].startMerge()
        }
        guard let scalar = YAMLScalar(text, isPlain: isPlain, tag: tag) else {
            throw YAMLError(
                line: line, found: "\"\(text.prefix(80))\"", expected: "a value that fits its tag \(tag ?? "")")
        }
        if case .notFinite(let word) = scalar {
            self.findings.append(YAMLError(line: line, found: word, expected: "a finite number"))
        }
        if self.expectsKey { return try self.key(scalar, anchor: anchor, line: line) }
        let start = self.startValue()
        self.writer.write(scalar)
        try self.endValue(from: start, anchor: anchor, scalar: scalar, line: line)
    }

    private mutating func key(_ scalar: YAMLScalar, anchor: String?, line: Int) throws(YAMLError) {
        guard let key = scalar.keyText else {
            throw YAMLError(line: line, found: "null", expected: "a key")
        }
        if let anchor {
            var remembered = JSONWriter()
            remembered.write(scalar)
            try self.remember(YAMLAnchor(json: remembered.bytes, scalar: scalar), as: anchor, line: line)
        }
        let position = self.frames.count - 1
        if self.frames[position].memberCount > 0 { self.writer.write(UInt8(ascii: ",")) }
        self.frames[position].startMember()
        self.writer.write(string: key)
        self.writer.write(UInt8(ascii: ":"))
    }

    private mutating func alias(_ name: String, line: Int) throws(YAMLError) {
        guard let anchor = self.anchors[name] else {
            throw YAMLError(line: line, found: "*\(name)", expected: "an anchor &\(name) before it")
        }
        if self.expectsKey {
            guard let scalar = anchor.scalar else {
                throw YAMLError(line: line, found: "a collection as key", expected: "a plain key")
            }
            return try self.key(scalar, anchor: nil, line: line)
        }
        try self.spend(anchor.json.count, line: line)
        let start = self.startValue()
        self.writer.write(raw: anchor.json)
        try self.endValue(from: start, anchor: nil, scalar: nil, line: line)
    }

    private mutating func open(_ kind: YAMLFrame.Kind, anchor: String?, line: Int) throws(YAMLError) {
        guard !self.expectsKey else {
            // This is how YAML reads `{{ .Values.name }}`.
            throw YAMLError(line: line, found: "a collection as key", expected: "a plain key, and no template code")
        }
        // libyaml has no limit, and its time per token grows with the depth.
        guard self.frames.count < 1000 else {
            throw YAMLError(line: line, found: "deeper nesting", expected: "at most 1000 levels of nesting")
        }
        let start = self.startValue()
        self.writer.write(kind == .mapping ? UInt8(ascii: "{") : UInt8(ascii: "["))
        self.frames.append(YAMLFrame(kind: kind, start: start, anchor: anchor))
    }

    private mutating func close(line: Int) throws(YAMLError) {
        guard var frame = self.frames.popLast() else { return }
        if !frame.merged.isEmpty { try self.writeMerged(&frame, line: line) }
        self.writer.write(frame.kind == .mapping ? UInt8(ascii: "}") : UInt8(ascii: "]"))
        try self.endValue(from: frame.start, anchor: frame.anchor, scalar: nil, line: line)
    }

    // MARK: Values

    /// Writes the comma before an element of a sequence.
    ///
    /// - Returns: The position where the value starts.
    private mutating func startValue() -> Int {
        if let frame = self.frames.last, frame.kind == .sequence, frame.memberCount > 0 {
            self.writer.write(UInt8(ascii: ","))
        }
        return self.writer.bytes.count
    }

    private mutating func endValue(from start: Int, anchor: String?, scalar: YAMLScalar?, line: Int) throws(YAMLError) {
        if let anchor {
            let json = Array(self.writer.bytes[start...])
            try self.remember(YAMLAnchor(json: json, scalar: scalar), as: anchor, line: line)
        }
        guard !self.frames.isEmpty else { return }
        let position = self.frames.count - 1
        if self.frames[position].isMergeValue {
            let json = self.writer.removeSuffix(from: start)
            try self.frames[position].endMerge(json, line: line)
        } else {
            self.frames[position].endValue()
        }
    }

    private mutating func remember(_ anchor: YAMLAnchor, as name: String, line: Int) throws(YAMLError) {
        try self.spend(anchor.json.count, line: line)
        self.anchors[name] = anchor
    }

    private mutating func spend(_ count: Int, line: Int) throws(YAMLError) {
        guard count <= self.budget else {
            let limit = "anchors and aliases that expand to at most \(Self.aliasBudget >> 20) MiB per file"
            throw YAMLError(line: line, found: "aliases that expand beyond the limit", expected: limit)
        }
        self.budget -= count
    }

    /// Adds the members of merged mappings, except for keys that the mapping has itself. Earlier mappings take
    /// precedence.
    private mutating func writeMerged(_ frame: inout YAMLFrame, line: Int) throws(YAMLError) {
        let written = Array(self.writer.bytes[frame.start...]) + [UInt8(ascii: "}")]
        var keys = Set(WrittenJSON.members(of: written).map(\.key))
        for mapping in frame.merged {
            for (key, member) in WrittenJSON.members(of: mapping) where keys.insert(key).inserted {
                try self.spend(member.count, line: line)
                if frame.memberCount > 0 { self.writer.write(UInt8(ascii: ",")) }
                frame.startMember()
                self.writer.write(raw: member)
            }
        }
    }
}

/// The value that an anchor refers to.
struct YAMLAnchor {
    let json: [UInt8]
    /// Set if the value can also be used as a key.
    let scalar: YAMLScalar?
}

extension JSONWriter {
    mutating func write(_ scalar: YAMLScalar) {
        switch scalar {
        case .null: self.write(raw: "null".utf8)
        case .boolean(let boolean): self.write(raw: (boolean ? "true" : "false").utf8)
        case .integer(let integer): self.write(integer: integer)
        case .unsigned(let integer): self.write(raw: String(integer).utf8)
        case .number(let number): self.write(raw: YAMLScalar.text(of: number).utf8)
        case .string(let text), .notFinite(let text): self.write(string: text)
        }
    }
}

extension YAMLScalar {
    /// The scalar as a JSON key; nil for null, which kubectl refuses as well.
    var keyText: String? {
        switch self {
        case .null: nil
        case .boolean(let boolean): boolean ? "true" : "false"
        case .integer(let integer): String(integer)
        case .unsigned(let integer): String(integer)
        case .number(let number): Self.text(of: number)
        case .string(let text), .notFinite(let text): text
        }
    }

    /// Whole numbers are written without a fraction, as in Go.
    static func text(of number: Double) -> String { Int64(exactly: number).map(String.init) ?? number.description }
}
