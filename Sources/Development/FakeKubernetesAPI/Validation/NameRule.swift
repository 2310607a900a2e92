import KubernetesAPI

/// The rules for names and other short texts. Each rule returns one entry per violation, because the real server lists
/// all of them.
enum NameRule: Sendable {
    /// RFC 1123: lower-case letters, digits and dashes, at most 63 characters.
    case label
    /// Labels separated by dots, at most 253 characters.
    case subdomain
    /// Label keys and similar names: `example.com/name`.
    case qualified
    case labelValue
    /// A key in a ConfigMap or Secret.
    case dataKey
    /// A name that can be part of a URL path.
    case pathSegment
    case address

    func problems(_ text: String) -> [String] {
        let bytes = Array(text.utf8)
        switch self {
        case .label: return Self.limit(bytes, 63) + Self.form(Self.isLabel(bytes), "a lowercase RFC 1123 label")
        case .subdomain:
            let isForm = bytes.split(separator: UInt8(ascii: "."), omittingEmptySubsequences: false)
                .allSatisfy { Self.isLabel(Array($0)) }
            return Self.limit(bytes, 253) + Self.form(isForm, "a lowercase RFC 1123 subdomain")
        case .qualified: return Self.qualified(text)
        case .labelValue:
            return Self.limit(bytes, 63) + Self.form(bytes.isEmpty || Self.isNamePart(bytes), "a valid label")
        case .dataKey:
            let isForm = !bytes.isEmpty && bytes.allSatisfy { Self.isAlphanumeric($0) || "-_.".utf8.contains($0) }
            let isStep = text == "." || text.hasPrefix("..")
            return Self.limit(bytes, 253) + Self.form(isForm, "a valid config key")
                + Self.form(!isStep, "no step of a path")
        case .pathSegment:
            return Self.form(text != "." && text != "..", "no step of a path")
                + Self.form(!text.contains("/"), "a name without '/'")
                + Self.form(!text.contains("%"), "a name without '%'")
        case .address: return Self.form(Self.isAddress(text), "a valid IP address, (e.g. 10.9.8.7 or 2001:db8::ffff)")
        }
    }

    func allows(_ text: String) -> Bool { self.problems(text).isEmpty }

    // MARK: Parts

    private static func form(_ isGood: Bool, _ wanted: String) -> [String] { isGood ? [] : ["must be \(wanted)"] }

    private static func limit(_ bytes: [UInt8], _ count: Int) -> [String] {
        bytes.count > count ? ["must be no more than \(count) bytes"] : []
    }

    private static func qualified(_ text: String) -> [String] {
        let parts = text.split(separator: "/", omittingEmptySubsequences: false).map(String.init)
        guard parts.count <= 2, let name = parts.last else { return ["must be a name with an optional prefix"] }
        var problems: [String] = []
        if parts.count == 2 {
            problems += (parts[0].isEmpty ? ["must be non-empty"] : Self.subdomain.problems(parts[0]))
                .map { "prefix part \($0)" }
        }
        let bytes = Array(name.utf8)
        problems += bytes.isEmpty ? ["name part must be non-empty"] : Self.limit(bytes, 63).map { "name part \($0)" }
        return problems
            + Self.form(Self.isNamePart(bytes), "a name that starts and ends with an alphanumeric character")
    }

    private static func isLabel(_ bytes: [UInt8]) -> Bool {
        func isEnd(_ byte: UInt8?) -> Bool { byte.map { Self.isLowercase($0) || Self.isDigit($0) } ?? false }
        return isEnd(bytes.first) && isEnd(bytes.last) && bytes.allSatisfy { isEnd($0) || $0 == UInt8(ascii: "-") }
    }

    private static func isNamePart(_ bytes: [UInt8]) -> Bool {
        guard let first = bytes.first, let last = bytes.last else { return false }
        return Self.isAlphanumeric(first) && Self.isAlphanumeric(last)
            && bytes.allSatisfy { Self.isAlphanumeric($0) || "-_.".utf8.contains($0) }
    }

    static func isAddress(_ text: String) -> Bool {
        if text.contains(":") {
            let groups = text.split(separator: ":", omittingEmptySubsequences: false)
            let isShort = text.contains("::")
            return groups.count <= 9 && (isShort || groups.count == 8)
                && groups.allSatisfy {
                    $0.isEmpty && isShort || (1...4).contains($0.count) && UInt16($0, radix: 16) != nil
                }
        }
        let parts = text.split(separator: ".", omittingEmptySubsequences: false)
        return parts.count == 4 && parts.allSatisfy { UInt8($0) != nil && $0.utf8.allSatisfy(Self.isDigit) }
    }

    private static func isLowercase(_ byte: UInt8) -> Bool { (UInt8(ascii: "a")...UInt8(ascii: "z")).contains(byte) }
    private static func isDigit(_ byte: UInt8) -> Bool { (UInt8(ascii: "0")...UInt8(ascii: "9")).contains(byte) }
    static func isAlphanumeric(_ byte: UInt8) -> Bool {
        Self.isLowercase(byte | 0x20) || Self.isDigit(byte)
    }
}
