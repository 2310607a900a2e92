import SchedulingModel

extension InterruptedNodes.Notice {
    /// The source of the notice for a node that Berth replaces by a cheaper one.
    static let replacementSource = "replacement"
    /// The length of that notice. Programs that run on spot are made for it.
    static let replacementMillis: Int64 = 120_000

    /// Whether a cheaper node is the only reason for the notice.
    var isForReplacement: Bool { self.sources == [Self.replacementSource] }
}

extension Taint {
    static let replacementPrefix = "replaced-"

    /// The interruption taint of a node that Berth replaces. Its value lets the next leader know the reason.
    static func replacement(atSeconds seconds: Int64) -> Taint {
        Taint(key: Self.interruptionKey, value: "\(Self.replacementPrefix)\(seconds)", effect: .noSchedule)
    }

    var isOfReplacement: Bool { self.key == Self.interruptionKey && self.value.hasPrefix(Self.replacementPrefix) }
}
