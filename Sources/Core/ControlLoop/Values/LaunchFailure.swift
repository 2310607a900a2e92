/// What a provider has answered to the launches that a pod waits for.
package struct LaunchFailure: Hashable, Sendable {
    /// The newest first.
    package let answers: [String]
    /// False if the launches were for other work, and the pod waits for the end of their back-off.
    package let isOwn: Bool

    package init(_ answers: [String], isOwn: Bool) { (self.answers, self.isOwn) = (answers, isOwn) }
}
