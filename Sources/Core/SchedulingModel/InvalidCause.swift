/// What makes a pod or a group invalid. It stands beside the sentence that says so, which no code has to parse.
package enum InvalidCause: Hashable, Sendable {
    /// A field, label or annotation has a wrong value.
    case field(String)
    /// The manifest as a whole lacks this.
    case expectation(String)
    /// The pods do not fill whole TPU slices.
    case partialSlices
}

extension PodState {
    package mutating func markInvalid(_ sentence: String, cause: InvalidCause) {
        self.schedulingPhase = .invalid(sentence)
        self.origins.invalidCause = cause
    }
}
