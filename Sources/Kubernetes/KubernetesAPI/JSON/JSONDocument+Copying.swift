import CJSONDocument

extension JSONDocument {
    /// Copies a value of another document into a new one of minimal size, without the members that `kept` leaves out.
    ///
    /// - Parameter shared: The table of values that several documents have in common. The copy refers to such a value
    ///   instead of storing it. Nil copies everything.
    /// - Complexity: O(*v*) for *v* values under `value`. Nothing is parsed again.
    convenience init(copying value: JSONValue, keeping kept: KeptMembers, sharing shared: SharedValues? = nil) {
        var copy = TapeCopy()
        let source = TapeSource(value.document)
        if let shared {
            shared.withTable { copy.copy(source, value.position, kept, &$0) }
        } else {
            var none: SharedValues.Table?
            copy.copy(source, value.position, kept, &none)
        }
        let (tape, strings) = copy.finish()
        self.init(tape: tape, strings: strings, refersToOthers: copy.refersToOthers)
    }
}

/// The tape (the flat array of parsed elements) and strings of a document to copy from. Valid as long as that document
/// exists.
struct TapeSource {
    let tape: UnsafePointer<UInt64>
    let strings: UnsafePointer<UInt8>

    init(_ document: JSONDocument) {
        self.tape = document.tape
        self.strings = document.strings
    }

    func type(at position: Int) -> UInt8 { cjson_type(self.tape, position) }

    func next(_ position: Int) -> Int { cjson_next(self.tape, position) }

    /// The member of the object at `position`; nil unless it is a whole number.
    func integer(_ key: UnsafeBufferPointer<UInt8>, of position: Int) -> Int64? {
        var member = position + 1
        while self.type(at: member) != UInt8(ascii: "}") {
            if self.type(at: member + 1) == UInt8(ascii: "l"), self.bytes(at: member).elementsEqualBytes(key) {
                return Int64(bitPattern: self.tape[member + 2])
            }
            member = self.next(member + 1)
        }
        return nil
    }

    /// The bytes of a string; only call it for a string.
    func bytes(at position: Int) -> UnsafeBufferPointer<UInt8> {
        UnsafeBufferPointer(
            start: cjson_string_bytes(self.tape, self.strings, position),
            count: Int(cjson_string_length(self.tape, self.strings, position)))
    }
}

extension TapeSource {
    /// The text of an object's member; nil if it is missing or not a string. Of duplicate keys the last one counts.
    fileprivate func text(
        _ name: UnsafeBufferPointer<UInt8>, of position: Int
    ) -> UnsafeBufferPointer<UInt8>? {
        var text: UnsafeBufferPointer<UInt8>?
        var member = position + 1
        while self.type(at: member) != UInt8(ascii: "}") {
            if self.bytes(at: member).elementsEqualBytes(name) {
                text = self.type(at: member + 1) == UInt8(ascii: "\"") ? self.bytes(at: member + 1) : nil
            }
            member = self.next(member + 1)
        }
        return text
    }
}

extension KeptMembers.Picked {
    /// The rule for this element of the array; nil if it is not kept.
    fileprivate func rule(forElementAt position: Int, of source: TapeSource) -> KeptMembers? {
        if let least { return source.integer(self.member.elements, of: position) ?? 0 >= least ? self.rule : nil }
        guard let text = source.text(self.member.elements, of: position), !text.isEmpty else { return self.rule }
        if !self.otherTexts.elements.isEmpty, let other = source.text(self.otherMember.elements, of: position),
            self.otherTexts.elements.contains(where: { other.elementsEqualBytes($0.elements) })
        {
            return .everything
        }
        if self.texts.elements.contains(where: { text.elementsEqualBytes($0.elements) }) { return self.rule }
        if self.wholeTexts.elements.contains(where: { text.elementsEqualBytes($0.elements) }) { return .everything }
        return nil
    }
}

/// Writes values of other documents to a new tape.
///
/// Invariants: `words` is a tape as described in `CJSONDocument.h`, except for containers that are still open. The
/// payloads of its strings are offsets into `strings`. Each reference to another document is retained once. It is
/// released by `clear`, or by the document that takes over the tape.
struct TapeCopy {
    /// The tape. Its first word is the root element.
    private(set) var words: [UInt64] = []
    private(set) var strings: [UInt8] = []
    private(set) var refersToOthers = false

    static let sharedType = UInt8(ascii: "S")
    private static let sharedKeyType = UInt8(ascii: "K")
    private static let rootWord = UInt64(UInt8(ascii: "r")) << 56

    var byteCount: Int { self.words.count * MemoryLayout<UInt64>.stride + self.strings.count }

    /// The finished tape and its strings. The tape's first word holds the number of words, and its last word holds the
    /// number of string bytes.
    mutating func finish() -> (tape: [UInt64], strings: [UInt8]) {
        self.words.append(Self.rootWord | UInt64(self.strings.count))
        self.words[0] = Self.rootWord | UInt64(self.words.count)
        return (self.words, self.strings)
    }

    /// Empties the tape for the next value, and keeps its memory.
    mutating func clear() {
        if self.refersToOthers { self.words.withUnsafeBufferPointer(Self.releaseOthers) }
        self.refersToOthers = false
        self.words.removeAll(keepingCapacity: true)
        self.strings.removeAll(keepingCapacity: true)
    }

    // MARK: Values

    /// Recurses only for members that a rule names, so the depth is limited by the rules.
    mutating func copy(
        _ source: TapeSource, _ position: Int, _ kept: KeptMembers, _ table: inout SharedValues.Table?
    ) {
        if self.words.isEmpty { self.words.append(Self.rootWord) }
        if source.type(at: position) == Self.sharedType {
            // The source element retains the referenced document, so an unretained reference is safe here.
            let other = Self.other(source.tape[position]).takeUnretainedValue()
            return self.copy(TapeSource(other), Int(cjson_root_position), kept, &table)
        }
        switch (source.type(at: position), kept) {
        case (UInt8(ascii: "{"), .only), (UInt8(ascii: "{"), .except):
            self.copyMembers(source, of: position, kept, &table)
        case (UInt8(ascii: "["), .only), (UInt8(ascii: "["), .except):
            self.copyElements(source, of: position, kept, nil, &table)
        case (UInt8(ascii: "["), .picked(let picked)):
            self.copyElements(source, of: position, picked.elements[0].rule, picked.elements[0], &table)
        case (_, .shared(let field, let inner)):
            let rule = inner.elements[0]
            if let shared = table?.document(of: source, position, rule, field: field) {
                self.refer(to: shared)
            } else {
                self.copy(source, position, rule, &table)
            }
        default: self.copyWhole(source, position)
        }
    }

    private mutating func copyMembers(
        _ source: TapeSource, of position: Int, _ kept: KeptMembers, _ table: inout SharedValues.Table?
    ) {
        let start = self.open()
        var member = position + 1
        while source.type(at: member) != UInt8(ascii: "}") {
            let rule = kept.rule(for: source.bytes(at: member))
            if case .nothing = rule {
            } else {
                self.copyKey(source, member)
                self.copy(source, member + 1, rule, &table)
            }
            member = source.next(member + 1)
        }
        self.close(start, UInt8(ascii: "{"), UInt8(ascii: "}"))
    }

    /// - Parameter picked: Selects the elements to keep; nil keeps all.
    private mutating func copyElements(
        _ source: TapeSource, of position: Int, _ rule: KeptMembers, _ picked: KeptMembers.Picked?,
        _ table: inout SharedValues.Table?
    ) {
        let start = self.open()
        var element = position + 1
        while source.type(at: element) != UInt8(ascii: "]") {
            if source.type(at: element) == UInt8(ascii: "{") {
                if let rule = picked.map({ $0.rule(forElementAt: element, of: source) }) ?? rule {
                    self.copyMembers(source, of: element, rule, &table)
                }
            } else {
                self.copyWhole(source, element)
            }
            element = source.next(element)
        }
        self.close(start, UInt8(ascii: "["), UInt8(ascii: "]"))
    }

    /// Copies a value with everything inside it, without applying rules. The positions stored in its containers all
    /// shift by the same amount.
    private mutating func copyWhole(_ source: TapeSource, _ position: Int) {
        let end = source.next(position)
        let shift = UInt64(bitPattern: Int64(self.words.count - position))
        var next = position
        var keys = KeyFinder()
        while next < end {
            let word = source.tape[next]
            let isKey = keys.isKey(source.type(at: next))
            switch source.type(at: next) {
            case UInt8(ascii: "\"") where isKey: self.copyKey(source, next)
            case UInt8(ascii: "\""): self.copyString(source, next)
            case UInt8(ascii: "l"), UInt8(ascii: "u"), UInt8(ascii: "d"):
                self.words.append(word)
                next += 1
                self.words.append(source.tape[next])
            case UInt8(ascii: "{"), UInt8(ascii: "["), UInt8(ascii: "}"), UInt8(ascii: "]"):
                let low = (word &+ shift) & 0xffff_ffff
                self.words.append(word & ~0xffff_ffff | low)
            case Self.sharedType: self.refer(to: Self.other(word).takeUnretainedValue())
            default: self.words.append(word)
            }
            next += 1
        }
    }

    private mutating func copyKey(_ source: TapeSource, _ position: Int) {
        if source.type(at: position) == Self.sharedKeyType {
            self.words.append(source.tape[position])
        } else if let address = SharedKeys.address(of: source.bytes(at: position)) {
            self.words.append(UInt64(Self.sharedKeyType) << 56 | UInt64(address))
        } else {
            self.copyString(source, position)
        }
    }

    private mutating func copyString(_ source: TapeSource, _ position: Int) {
        let bytes = source.bytes(at: position)
        self.words.append(UInt64(UInt8(ascii: "\"")) << 56 | UInt64(self.strings.count))
        let length = UInt32(bytes.count)
        withUnsafeBytes(of: length) { self.strings.append(contentsOf: $0) }
        self.strings.append(contentsOf: bytes)
    }

    private mutating func open() -> Int {
        self.words.append(0)
        return self.words.count - 1
    }

    private mutating func close(_ start: Int, _ opening: UInt8, _ closing: UInt8) {
        self.words.append(UInt64(closing) << 56 | UInt64(start))
        self.words[start] = UInt64(opening) << 56 | UInt64(self.words.count)
    }

    // MARK: Other documents

    private mutating func refer(to document: JSONDocument) {
        let address = UInt64(UInt(bitPattern: Unmanaged.passRetained(document).toOpaque()))
        self.words.append(UInt64(Self.sharedType) << 56 | address)
        self.refersToOthers = true
    }

    /// The document that an element's payload refers to.
    static func other(_ word: UInt64) -> Unmanaged<JSONDocument> {
        // `refer(to:)` wrote the address: it has at most 56 bits and is not 0.
        guard let address = UnsafeRawPointer(bitPattern: UInt(word & 0x00ff_ffff_ffff_ffff)) else {
            preconditionFailure("an element refers to no document")
        }
        return Unmanaged.fromOpaque(address)
    }

    /// Releases all documents that the tape refers to.
    static func releaseOthers(_ tape: UnsafeBufferPointer<UInt64>) {
        var position = 0
        while position < tape.count {
            let type = UInt8(truncatingIfNeeded: tape[position] >> 56)
            if type == Self.sharedType { Self.other(tape[position]).release() }
            position += Self.width(ofType: type)
        }
    }

    /// The number of tape words that an element takes. For an object or array, counts only the opening word.
    static func width(ofType type: UInt8) -> Int {
        type == UInt8(ascii: "l") || type == UInt8(ascii: "u") || type == UInt8(ascii: "d") ? 2 : 1
    }
}

/// Walks through the elements of a value and determines which strings are keys.
private struct KeyFinder {
    /// One bit for each open container, the innermost in the lowest bit: 1 for an object. Beyond a depth of 64, keys of
    /// the outer objects are treated as values.
    private var objects: UInt64 = 0
    private var expectsKey = false

    /// - Parameter type: The type of the next element.
    mutating func isKey(_ type: UInt8) -> Bool {
        let isKey = self.expectsKey
        switch type {
        case UInt8(ascii: "{"): self.objects = self.objects << 1 | 1
        case UInt8(ascii: "["): self.objects <<= 1
        case UInt8(ascii: "}"), UInt8(ascii: "]"): self.objects >>= 1
        default: break
        }
        // In an object, keys and values alternate, starting with a key.
        self.expectsKey = self.objects & 1 == 1 && (!isKey || type == UInt8(ascii: "}"))
        return isKey
    }
}
