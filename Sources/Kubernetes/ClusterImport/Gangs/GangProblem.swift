import SchedulingModel

/// Why a gang cannot start as it is declared.
struct GangProblem: Hashable, Sendable {
    let sentence: String
    let cause: InvalidCause?

    init(_ sentence: String, cause: InvalidCause? = nil) { (self.sentence, self.cause) = (sentence, cause) }

    /// A wrong value in an annotation of the members.
    init(annotation: String, found: String, expected: String) {
        self.init("\(annotation): found \(found), expected \(expected)", cause: .field(annotation))
    }
}
