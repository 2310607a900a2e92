/// A version according to semver.org. The part after a plus sign is ignored.
public struct SemanticVersion: Hashable, Comparable, Sendable {
    enum Identifier: Hashable, Sendable {
        case number(UInt64)
        case text(String)
    }

    let major: UInt64
    let minor: UInt64
    let patch: UInt64
    /// The identifiers after the hyphen; empty for a release.
    let preRelease: [Identifier]

    /// Nil if the text is not such a version.
    ///
    /// - Parameter isNormalizing: Whether `v1.02` is accepted as 1.2.0.
    public init?(_ text: String, isNormalizing: Bool = false) {
        var text = text[...]
        if isNormalizing {
            guard let normal = Self.normalized(text) else { return nil }
            text = normal[...]
        }
        let parts = text.split(separator: ".", maxSplits: 2, omittingEmptySubsequences: false)
        guard parts.count == 3, let major = Self.number(parts[0]), let minor = Self.number(parts[1]) else { return nil }
        let withoutBuild = parts[2].split(separator: "+", maxSplits: 1, omittingEmptySubsequences: false)
        if withoutBuild.count > 1 {
            let identifiers = withoutBuild[1].split(separator: ".", omittingEmptySubsequences: false)
            guard identifiers.allSatisfy(Self.isIdentifier) else { return nil }
        }
        let release = withoutBuild[0].split(separator: "-", maxSplits: 1, omittingEmptySubsequences: false)
        guard let patch = Self.number(release[0]) else { return nil }
        var identifiers: [Identifier] = []
        for part in release.count > 1 ? release[1].split(separator: ".", omittingEmptySubsequences: false) : [] {
            guard Self.isIdentifier(part) else { return nil }
            if part.utf8.allSatisfy({ (48...57).contains($0) }) {
                guard let number = Self.number(part) else { return nil }
                identifiers.append(.number(number))
            } else {
                identifiers.append(.text(String(part)))
            }
        }
        (self.major, self.minor, self.patch, self.preRelease) = (major, minor, patch, identifiers)
    }

    /// Parses a number without leading zeros.
    private static func number(_ text: Substring) -> UInt64? {
        guard text.utf8.allSatisfy({ (48...57).contains($0) }), text.count == 1 || text.first != "0" else { return nil }
        return UInt64(text)
    }

    private static func isIdentifier(_ text: Substring) -> Bool {
        !text.isEmpty
            && text.unicodeScalars.allSatisfy { $0 == "-" || $0 != "_" && $0.isInWord }
    }

    private static func normalized(_ text: Substring) -> String? {
        let bare = text.first == "v" ? text.dropFirst() : text
        var parts = bare.split(separator: ".", maxSplits: 2, omittingEmptySubsequences: false).map(String.init)
        for (index, part) in parts.enumerated() where part.utf8.count > 1 {
            let rest = part.drop { $0 == "0" }
            let hasDigit = rest.utf8.first.map { (48...57).contains($0) } ?? false
            parts[index] = hasDigit ? String(rest) : "0" + rest
        }
        if parts.count < 3, parts.last?.contains(where: { $0 == "+" || $0 == "-" }) ?? false { return nil }
        while parts.count < 3 { parts.append("0") }
        return parts.joined(separator: ".")
    }

    public static func < (left: Self, right: Self) -> Bool {
        let numbers = (left.major, left.minor, left.patch)
        guard numbers == (right.major, right.minor, right.patch) else {
            return numbers < (right.major, right.minor, right.patch)
        }
        // A release is higher than its pre-releases.
        if left.preRelease.isEmpty { return false }
        if right.preRelease.isEmpty { return true }
        return left.preRelease.lexicographicallyPrecedes(right.preRelease) { left, right in
            switch (left, right) {
            case (.number(let left), .number(let right)): left < right
            case (.text(let left), .text(let right)): left.utf8.lexicographicallyPrecedes(right.utf8)
            case (.number, .text): true
            case (.text, .number): false
            }
        }
    }
}
