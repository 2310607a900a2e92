/// A type of the Kubernetes API, or a part of one, with the properties of the real server's Go type.
///
/// The server decodes each object into its type and encodes it again from that type. This removes unknown fields,
/// rejects values of the wrong type with a 400 response, and adds or removes empty fields. The types also determine how
/// lists are merged and how fields are owned. Only the kinds that Berth writes, or whose defaults it relies on, have a
/// type. Others are stored as they are sent.
///
/// The types are defined in tables. `[v1]` starts the types of an API version. Each further line contains a type and
/// its fields, each with its own type: `s` is a string, `b` a boolean, `i` and `l` an integer of 32 and 64 bits, `q` a
/// quantity, `t` and `m` a time with seconds and microseconds, `y` bytes, `x` an integer or a string, `a` any value,
/// `[…]` a list, `{…}` a map. Other words are names of types. The prefix `*` marks a pointer, which distinguishes a
/// missing value from zero. These suffixes are possible:
///
/// - `/`: a list without a fixed order. Its elements are identified by the fields that follow, or by their value;
/// - `+`: a list that a strategic merge patch merges, by the field that follows, or by the first field after `/`;
/// - `~`: a map that is owned as a whole. After the name of a type, the suffix applies to the whole type;
/// - `!`: written even if empty; `?`: a structure that is left out if empty.
///
/// `^` marks a nested type whose fields JSON shows as fields of the outer type.
final class BuiltInType: Sendable {
    indirect enum Shape: Sendable {
        case any, string, boolean, integer32, integer64, quantity, time, microTime, bytes, integerOrString
        case list(Shape, ListTraits)
        case map(Shape, isAtomic: Bool)
        case structure(BuiltInType)
    }

    struct ListTraits: Sendable, Equatable {
        var kind = FieldStructure.ListKind.atomic
        /// The field by which a strategic merge patch identifies elements. Empty if elements are identified by their
        /// value; nil if a patch replaces the whole list.
        var mergeKey: String?
    }

    struct Field: Sendable {
        let name: String
        let shape: Shape
        let isPointer: Bool
        let isAlwaysWritten: Bool
        let isLeftOutIfZero: Bool
    }

    /// The API version and name, such as `apps/v1.Deployment`.
    let name: String
    let fields: [Field]
    /// Whether server-side apply treats a value of this type as atomic, so that a manager owns all of it.
    let isAtomic: Bool
    private let positions: [String: Int]

    private init(_ name: String, _ fields: [Field], isAtomic: Bool) {
        self.name = name
        self.fields = fields
        self.isAtomic = isAtomic
        self.positions = Dictionary(fields.enumerated().map { ($1.name, $0) }) { first, _ in first }
    }

    func position(of field: String) -> Int? { self.positions[field] }

    func field(_ name: String) -> Field? { self.positions[name].map { self.fields[$0] } }

    /// The type of a kind. Nil for custom kinds, and for built-in kinds that are stored as they are sent.
    static func of(_ kind: ResourceKind) -> BuiltInType? {
        kind.isCustom ? nil : Self.all["\(kind.apiVersion).\(kind.kind)"]
    }

    /// By name.
    static let all: [String: BuiltInType] = {
        var reader = TableReader([BuiltInType.coreTable, BuiltInType.groupsTable])
        return reader.types()
    }()

    /// The type of `metadata`, also for custom kinds.
    static let metadata = BuiltInType.common("ObjectMeta")
    static let deleteOptions = BuiltInType.common("DeleteOptions")

    private static func common(_ name: String) -> BuiltInType {
        Self.all["meta.k8s.io/v1.\(name)"] ?? BuiltInType(name, [], isAtomic: false)
    }

    // MARK: Reading the tables

    /// Reads the tables. Each type is created after those that it refers to. No type refers to itself.
    private struct TableReader {
        private var lines: [String: [Substring]] = [:]
        private var made: [String: BuiltInType] = [:]

        init(_ tables: [String]) {
            var (version, name) = ("", "")
            for line in tables.joined(separator: "\n").split(separator: "\n") {
                var words = line.split(separator: " ")
                if line.hasPrefix("[") {
                    version = String(line.dropFirst().dropLast())
                    continue
                }
                if !line.hasPrefix(" ") {
                    name = "\(version).\(words.removeFirst())"
                    self.lines[name] = []
                }
                self.lines[name]? += words
            }
        }

        mutating func types() -> [String: BuiltInType] {
            for title in self.lines.keys { _ = self.type(title) }
            return self.made
        }

        private mutating func type(_ title: String) -> BuiltInType? {
            let name = title.hasSuffix("~") ? String(title.dropLast()) : title
            if let made = self.made[name] { return made }
            guard let words = self.lines[name] ?? self.lines["\(name)~"] else { return nil }
            let version = String(name.prefix(through: name.lastIndex(of: ".") ?? name.startIndex).dropLast())
            let fields: [Field] = words.flatMap { word in
                word.hasPrefix("^")
                    ? self.type(String(word.dropFirst()), in: version)?.fields ?? [] : [self.field(word, in: version)]
            }
            let made = BuiltInType(name, fields, isAtomic: self.lines[name] == nil)
            self.made[name] = made
            return made
        }

        /// Searches the type's own API version, then the core group, then the types common to all objects.
        private mutating func type(_ name: String, in version: String) -> BuiltInType? {
            for place in [version, "v1", "meta.k8s.io/v1"] {
                if let found = self.type("\(place).\(name)") { return found }
            }
            return nil
        }

        private mutating func field(_ word: Substring, in version: String) -> Field {
            let colon = word.firstIndex(of: ":") ?? word.startIndex
            var text = word[word.index(after: colon)...]
            func drop(_ mark: Character) -> Bool {
                guard text.last == mark else { return false }
                text.removeLast()
                return true
            }
            let (isAlwaysWritten, isLeftOutIfZero) = (drop("!"), drop("?"))
            let isPointer = text.first == "*"
            return Field(
                name: String(word[..<colon]), shape: self.shape(isPointer ? text.dropFirst() : text, in: version),
                isPointer: isPointer, isAlwaysWritten: isAlwaysWritten, isLeftOutIfZero: isLeftOutIfZero)
        }

        private mutating func shape(_ text: Substring, in version: String) -> Shape {
            switch text {
            case "a": return .any
            case "s": return .string
            case "b": return .boolean
            case "i": return .integer32
            case "l": return .integer64
            case "q": return .quantity
            case "t": return .time
            case "m": return .microTime
            case "y": return .bytes
            case "x": return .integerOrString
            default: break
            }
            if text.hasPrefix("{") {
                let isAtomic = text.hasSuffix("~")
                return .map(self.shape(text.dropFirst().dropLast(isAtomic ? 2 : 1), in: version), isAtomic: isAtomic)
            }
            guard text.hasPrefix("["), let end = text.lastIndex(of: "]") else {
                guard let type = self.type(String(text), in: version) else {
                    preconditionFailure("the tables have no type \(text) for \(version)")
                }
                return .structure(type)
            }
            let element = self.shape(text[text.index(after: text.startIndex)..<end], in: version)
            return .list(element, Self.traits(text[text.index(after: end)...]))
        }

        private static func traits(_ text: Substring) -> ListTraits {
            var traits = ListTraits()
            let halves = text.split(separator: "+", omittingEmptySubsequences: false)
            let keys = halves[0].dropFirst().split(separator: ",").map(String.init)
            if halves[0].hasPrefix("/") { traits.kind = keys.isEmpty ? .set : .map(keys: keys) }
            if halves.count == 2 { traits.mergeKey = halves[1].isEmpty ? keys.first ?? "" : String(halves[1]) }
            return traits
        }
    }
}
