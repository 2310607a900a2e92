/// A type that is decoded field by field from a JSON object.
public protocol ObjectReadable: Sendable {
    /// - Returns: Nil if a required field is missing or invalid. The initializer has then reported the field through
    ///   the reader.
    init?(reading fields: ObjectReader)
}

/// Reads the fields of one JSON object and reports unusable ones.
///
/// A type uses it like this:
///
///     init?(reading fields: ObjectReader) {
///         guard let name = fields.requiredString("name") else { return nil }
///         self.name = name
///         self.replicas = fields.integer("replicas")
///         self.template = fields.object("template", as: PodTemplateSpec.self)
///     }
///
/// These rules apply to all accessors:
/// - An absent or null field gives nil, or an empty array or map. Nothing is reported.
/// - A field of the wrong type is reported as an error with its path, and then treated as absent.
/// - `required…` also reports absent fields.
/// - Fields that are not read are not checked.
/// - If a key occurs twice, reading it reports a warning. The last one counts, as in Kubernetes.
///
/// Paths are only computed when something is reported.
public struct ObjectReader {
    public let value: JSONValue
    let session: ReadingSession

    /// The number of errors reported so far for the whole object. Compare it before and after reading a part, to find
    /// out whether the part was read completely.
    public var errorCount: Int { self.session.errorCount }

    // MARK: Scalars

    public func string(_ key: String) -> String? {
        self.field(key).flatMap { field in
            field.string ?? self.refuse(field, expected: "a string")
        }
    }

    /// Reports a field that is absent, null or empty.
    public func requiredString(_ key: String) -> String? {
        let errorsBefore = self.errorCount
        guard let text = self.string(key), !text.isEmpty else {
            if self.errorCount == errorsBefore { self.report(key, expected: "a string that is not empty") }
            return nil
        }
        return text
    }

    /// A whole number within `range`. `1.0` is accepted; `"1"` only in configuration files.
    public func integer(_ key: String, in range: ClosedRange<Int64> = .min ... .max) -> Int64? {
        guard let field = self.field(key) else { return nil }
        let written = field.integer ?? self.writtenNumber(field, key).flatMap { Int64(exactly: $0) }
        guard let number = written, range.contains(number) else {
            return self.refuse(field, expected: Self.wholeNumber(in: range))
        }
        return number
    }

    public func requiredInteger(_ key: String, in range: ClosedRange<Int64> = .min ... .max) -> Int64? {
        let errorsBefore = self.errorCount
        guard let number = self.integer(key, in: range) else {
            if self.errorCount == errorsBefore { self.report(key, expected: Self.wholeNumber(in: range)) }
            return nil
        }
        return number
    }

    private static func wholeNumber(in range: ClosedRange<Int64>) -> String {
        switch (range.lowerBound, range.upperBound) {
        case (.min, .max): "a whole number"
        case (let lower, .max): "a whole number of at least \(lower)"
        case (let lower, let upper): "a whole number from \(lower) to \(upper)"
        }
    }

    public func number(_ key: String) -> Double? {
        self.field(key).flatMap { field in
            field.number ?? self.writtenNumber(field, key) ?? self.refuse(field, expected: "a number")
        }
    }

    public func boolean(_ key: String) -> Bool? {
        self.field(key).flatMap { field in
            let written = self.session.takesText ? field.string.flatMap(WrittenScalar.boolean) : nil
            return field.boolean ?? written ?? self.refuse(field, expected: "true or false")
        }
    }

    private func writtenNumber(_ field: JSONValue, _ key: String) -> Double? {
        self.session.takesText ? field.string.flatMap { WrittenScalar.number($0, for: key) } : nil
    }

    /// A value of the enum `type`. An empty string counts as absent, as in the API. Other texts are reported, with the
    /// possible values.
    public func choice<Choice>(_ key: String, as type: Choice.Type) -> Choice?
    where Choice: RawRepresentable<String> & CaseIterable {
        guard let field = self.field(key), field.string != "" else { return nil }
        if let choice = field.string.flatMap(Choice.init(rawValue:)) { return choice }
        if self.session.takesText, let text = field.string?.lowercased(),
            let choice = type.allCases.first(where: { $0.rawValue.lowercased() == text })
        {
            return choice
        }
        return self.refuse(field, expected: Self.choices(of: type))
    }

    public func requiredChoice<Choice>(_ key: String, as type: Choice.Type) -> Choice?
    where Choice: RawRepresentable<String> & CaseIterable {
        let errorsBefore = self.errorCount
        guard let choice = self.choice(key, as: type) else {
            if self.errorCount == errorsBefore { self.report(key, expected: Self.choices(of: type)) }
            return nil
        }
        return choice
    }

    private static func choices<Choice>(of type: Choice.Type) -> String
    where Choice: RawRepresentable<String> & CaseIterable {
        type.allCases.map(\.rawValue).joined(separator: " or ")
    }

    /// An RFC 3339 time in seconds since 1970, without fractions.
    public func timestamp(_ key: String) -> Int64? {
        guard let field = self.field(key) else { return nil }
        return field.string.flatMap(RFC3339.seconds)
            ?? self.refuse(field, expected: "a time such as 2026-01-02T03:04:05Z")
    }

    // MARK: Containers

    public func object(_ key: String) -> ObjectReader? {
        self.field(key).flatMap { field in
            field.isObject
                ? ObjectReader(value: field, session: self.session) : self.refuse(field, expected: "an object")
        }
    }

    public func requiredObject(_ key: String) -> ObjectReader? {
        let errorsBefore = self.errorCount
        let object = self.object(key)
        if object == nil, self.errorCount == errorsBefore { self.report(key, expected: "an object") }
        return object
    }

    public func object<Object: ObjectReadable>(_ key: String, as type: Object.Type) -> Object? {
        self.object(key).flatMap { object in
            self.once(object.value) { Object(reading: object) }
        }
    }

    /// The objects in an array. Other elements are reported and left out.
    public func objects(_ key: String) -> [ObjectReader] {
        self.array(key)?.elements.compactMap { element in
            element.isObject
                ? ObjectReader(value: element, session: self.session) : self.refuse(element, expected: "an object")
        } ?? []
    }

    /// The decoded objects of an array. Elements that cannot be decoded are reported and left out.
    public func objects<Object: ObjectReadable>(_ key: String, as type: Object.Type) -> [Object] {
        self.elements(key) { element in
            element.isObject
                ? Object(reading: ObjectReader(value: element, session: self.session))
                : self.refuse(element, expected: "an object")
        }
    }

    /// The strings in an array. Other elements are reported and left out.
    public func strings(_ key: String) -> [String] {
        self.elements(key) { $0.string ?? self.refuse($0, expected: "a string") }
    }

    /// A map of strings, such as labels, annotations and node selectors. Other values are reported and left out. As in
    /// the API server, null counts as an empty string.
    public func stringMap(_ key: String) -> [String: String] {
        self.map(key) { $0.isNull ? "" : $0.string ?? self.refuse($0, expected: "a string") }
    }

    /// The decoded objects of a map, by key. Values that cannot be decoded are reported and left out.
    func objects<Element: Sendable>(
        below key: String, _ decode: (ObjectReader) -> Element?
    ) -> [String: Element] {
        self.map(key) { value in
            value.isObject
                ? decode(ObjectReader(value: value, session: self.session)) : self.refuse(value, expected: "an object")
        }
    }

    private func elements<Element: Sendable>(_ key: String, _ transform: (JSONValue) -> Element?) -> [Element] {
        self.array(key).flatMap { array in
            self.once(array) { array.elements.compactMap(transform) }
        } ?? []
    }

    private func array(_ key: String) -> JSONValue? {
        self.field(key).flatMap { $0.kind == .array ? $0 : self.refuse($0, expected: "an array") }
    }

    func map<Element: Sendable>(_ key: String, _ transform: (JSONValue) -> Element?) -> [String: Element] {
        guard let field = self.field(key) else { return [:] }
        guard field.isObject else { return self.refuse(field, expected: "an object") ?? [:] }
        return self.once(field) { self.members(of: field, transform) } ?? [:]
    }

    private func members<Element>(of field: JSONValue, _ transform: (JSONValue) -> Element?) -> [String: Element] {
        var result = [String: Element](minimumCapacity: field.memberCount)
        for (key, value) in field.members {
            guard let element = transform(value) else { continue }
            if result.updateValue(element, forKey: key) != nil { self.warnOfDuplicate(value) }
        }
        return result
    }

    /// Decodes a value that several objects share, and caches the result. A value that produces findings is not cached,
    /// so that its findings are reported for each object.
    ///
    /// The same field always has to be decoded in the same way.
    private func once<Result: Sendable>(_ value: JSONValue, _ decode: () -> Result?) -> Result? {
        guard let decoded = value.decoded else { return decode() }
        if let known = decoded.known(as: Result.self) { return known }
        let reportsBefore = self.session.reportCount
        let result = decode()
        if let result, self.session.reportCount == reportsBefore { decoded.keep(result) }
        return result
    }

    // MARK: Anything

    /// The value of `key`; nil if it is absent or null.
    public func field(_ key: String) -> JSONValue? {
        let (value, count) = self.value.lookUp(key)
        guard let value else { return nil }
        if count > 1 { self.warnOfDuplicate(value) }
        return value.isNull ? nil : value
    }

    public func has(_ key: String) -> Bool { self.field(key) != nil }

    // MARK: Reporting

    /// Reports a problem with the field `key`, or with this object if `key` is nil. The message describes the value
    /// that was found.
    public func report(_ key: String?, severity: Finding.Severity = .error, expected: String) {
        self.session.report(self.value, key: key, severity: severity, expected: expected)
    }

    private func warnOfDuplicate(_ value: JSONValue) {
        self.session.report(
            value, severity: .warning, found: "a duplicate key", expected: "unique keys; the last value counts")
    }

    /// Reports `value`, which has to be inside this object. Always returns nil, so that it can be used in a return
    /// statement.
    func refuse<Result>(_ value: JSONValue, expected: String) -> Result? {
        self.session.report(value, key: nil, severity: .error, expected: expected)
        return nil
    }
}
