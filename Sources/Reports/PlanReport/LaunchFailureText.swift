/// The sentence with a provider's answers in a pod's condition. Only the leader hears them, so `berth plan` reads them there.
package enum LaunchFailureText {
    private static let start: String = "The last launch failed: "
    private static let startForOthers: String = "A launch for other work failed: "

    /// It is one sentence, so that no answer can pass for another part of the condition.
    ///
    /// - Parameters:
    ///   - answers: The newest first.
    ///   - isOwn: Whether the launch was for the pod.
    package static func sentence(_ answers: [String], isOwn: Bool) -> String {
        (isOwn ? Self.start : Self.startForOthers)
            + answers.joined(separator: "; before that: ").replacing(". ", with: "; ")
    }

    package static func sentence(inCondition message: String) -> String? {
        message.split(separator: ". ").first { $0.hasPrefix(Self.start) || $0.hasPrefix(Self.startForOthers) }.map(
            String.init)
    }
}
