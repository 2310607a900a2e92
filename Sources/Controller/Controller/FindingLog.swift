import KubernetesAPI
import Primitives

/// Logs the problems that the import finds in objects. All pods of a Job have the same problem, and are imported again
/// and again, so a problem is logged at most once an hour, with its first object. `RepeatFilter` would need all
/// problems at each import, and not only the recent ones.
///
/// The level is `info`, because some problems are only races: a pod may arrive before its group, or outlast its node.
struct FindingLog {
    private struct Kind: Hashable {
        let field: String?
        /// Without its numbers, which may change with each import.
        let expected: String
    }

    private static let repeatMillis: Int64 = 3_600_000
    /// These limit the lines of an hour. Many values of one kind cannot hide another kind.
    private static let kindLimit = 100
    private static let valueLimit = 10
    private static let textLimitBytes = 300

    /// The hashes of the values, which may be long.
    private var loggedValues: [Kind: Set<Int>] = [:]
    private var sinceMillis: Int64 = 0

    mutating func write(_ findings: [Finding], to journal: Journal, atMillis now: Int64) {
        if now >= self.sinceMillis + Self.repeatMillis { (self.loggedValues, self.sinceMillis) = ([:], now) }
        for finding in findings where self.admit(finding) {
            let texts = [
                ("object", finding.object), ("field", finding.field), ("found", finding.found),
                ("expected", finding.expected),
            ]
            let fields = texts.compactMap { key, text in
                // Secrets go first, because a URL that is cut may no longer be recognised.
                text.map { (key, SafeText.line(SafeText.withoutURLSecrets($0), limitBytes: Self.textLimitBytes)) }
            }
            journal.log(.info, "problem in an object", fields)
        }
    }

    private mutating func admit(_ finding: Finding) -> Bool {
        let kind = Kind(field: finding.field, expected: finding.expected.filter { !$0.isNumber })
        let isBelowLimit = self.loggedValues[kind].map { $0.count < Self.valueLimit }
        guard isBelowLimit ?? (self.loggedValues.count < Self.kindLimit) else { return false }
        return self.loggedValues[kind, default: []].insert(finding.found.hashValue).inserted
    }
}
