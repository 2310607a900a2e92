import KubernetesAPI

/// Logs the problems that the import finds in objects. All pods of a Job have the same problem, and are imported again
/// and again, so each problem is logged once an hour, with its first object.
struct FindingLog {
    private struct Kind: Hashable {
        let field: String?
        let expected: String
    }

    private static let repeatMillis: Int64 = 3_600_000
    /// These limit the lines of an hour. Many values of one kind cannot hide another kind.
    private static let kindLimit = 100
    private static let valueLimit = 10

    private var loggedValues: [Kind: Set<String>] = [:]
    private var sinceMillis: Int64 = 0

    mutating func write(_ findings: [Finding], to journal: Journal, atMillis now: Int64) {
        if now >= self.sinceMillis + Self.repeatMillis { (self.loggedValues, self.sinceMillis) = ([:], now) }
        for finding in findings where self.admit(finding) {
            let place = [("object", finding.object), ("field", finding.field)].compactMap { key, text in
                text.map { (key, $0) }
            }
            journal.log(
                .warning, "problem in an object", place + [("found", finding.found), ("expected", finding.expected)])
        }
    }

    private mutating func admit(_ finding: Finding) -> Bool {
        let kind = Kind(field: finding.field, expected: finding.expected)
        let hasRoom = self.loggedValues[kind].map { $0.count < Self.valueLimit }
        guard hasRoom ?? (self.loggedValues.count < Self.kindLimit) else { return false }
        return self.loggedValues[kind, default: []].insert(finding.found).inserted
    }
}
