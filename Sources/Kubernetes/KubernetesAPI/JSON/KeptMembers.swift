/// A rule for copying an object: which members are kept, and which of their members.
///
/// A rule for an array applies to each element. If a rule expects an object and the value is not one, the value is kept
/// whole.
///
/// Rules are constants and never freed. Reference counting would take a third of a copy's time, because each member of
/// each object is compared with the rules.
enum KeptMembers: Sendable {
    case everything
    case nothing
    /// Only these members.
    case only(Lasting<Entry>)
    /// All members. The listed members are copied by their own rules.
    case except(Lasting<Entry>)
    /// Only the array elements that `Picked` selects.
    case picked(Lasting<Picked>)
    /// Copies the value by the inner rule into a separate document, which all objects with an equal value share
    /// (`SharedValues`). The number identifies the field.
    case shared(UInt8, Lasting<KeptMembers>)

    struct Entry: Sendable {
        let key: Lasting<UInt8>
        let rule: KeptMembers
    }

    /// Keeps an array element if its field `member` equals one of `texts`, or is missing or empty.
    struct Picked: Sendable {
        let member: Lasting<UInt8>
        let texts: Lasting<Lasting<UInt8>>
        let rule: KeptMembers
        /// Elements with one of these texts are kept too, and without applying `rule`.
        let wholeTexts: Lasting<Lasting<UInt8>>
        /// So are elements whose field `otherMember` equals one of `otherTexts`.
        let otherMember: Lasting<UInt8>
        let otherTexts: Lasting<Lasting<UInt8>>
        /// If set, `member` must instead be a whole number of at least this.
        var least: Int64?
    }

    /// Values that are never freed. `@unchecked Sendable` is safe, because the memory is only written in `init`.
    struct Lasting<Element: Sendable>: @unchecked Sendable {
        let elements: UnsafeBufferPointer<Element>

        fileprivate init(_ values: some Collection<Element>) {
            let memory = UnsafeMutableBufferPointer<Element>.allocate(capacity: values.count)
            _ = memory.initialize(fromContentsOf: values)
            self.elements = UnsafeBufferPointer(memory)
        }
    }
}

extension KeptMembers {
    static func only(_ rules: KeyValuePairs<String, KeptMembers>) -> KeptMembers { .only(Self.entries(rules)) }

    static func except(_ rules: KeyValuePairs<String, KeptMembers>) -> KeptMembers { .except(Self.entries(rules)) }

    /// The same as `only`, with the members kept whole.
    static func whole(_ keys: String...) -> KeptMembers {
        .only(Lasting(keys.map { Entry(key: Lasting($0.utf8), rule: .everything) }))
    }

    static func picked(
        by member: String, _ texts: [String] = [], _ rule: KeptMembers = .everything, atLeast least: Int64? = nil,
        whole: [String] = [],
        wholeBy other: (member: String, texts: [String]) = ("", [])
    ) -> KeptMembers {
        let picked = Picked(
            member: Lasting(member.utf8), texts: Lasting(texts.map { Lasting($0.utf8) }), rule: rule,
            wholeTexts: Lasting(whole.map { Lasting($0.utf8) }), otherMember: Lasting(other.member.utf8),
            otherTexts: Lasting(other.texts.map { Lasting($0.utf8) }), least: least)
        return .picked(Lasting(CollectionOfOne(picked)))
    }

    static func shared(_ field: UInt8, _ rule: KeptMembers) -> KeptMembers {
        .shared(field, Lasting(CollectionOfOne(rule)))
    }

    private static func entries(_ rules: KeyValuePairs<String, KeptMembers>) -> Lasting<Entry> {
        Lasting(rules.map { Entry(key: Lasting($0.key.utf8), rule: $0.value) })
    }

    /// The rule for a member of the object.
    func rule(for key: UnsafeBufferPointer<UInt8>) -> KeptMembers {
        switch self {
        case .everything, .shared, .picked: .everything
        case .nothing: .nothing
        case .only(let entries): Self.rule(for: key, in: entries) ?? .nothing
        case .except(let entries): Self.rule(for: key, in: entries) ?? .everything
        }
    }

    private static func rule(for key: UnsafeBufferPointer<UInt8>, in entries: Lasting<Entry>) -> KeptMembers? {
        for entry in entries.elements where entry.key.elements.elementsEqualBytes(key) { return entry.rule }
        return nil
    }
}
