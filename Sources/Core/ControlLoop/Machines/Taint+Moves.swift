public import SchedulingModel

extension Taint {
    /// Like `scaleDown`, for a node whose pods are moved away first.
    public static let emptying = Taint(key: Taint.scaleDown.key, value: "emptying", effect: .noSchedule)

    /// From the decision to the time in the taint of a replaced node. It is the notice for which programs on spot are made.
    static let replacementMillis: Int64 = 120_000
    static let replacementPrefix: String = "replaced-"

    /// The taint of a node that Berth replaces. Its value lets the next leader know the reason.
    static func replacement(atSeconds seconds: Int64) -> Taint {
        Taint(key: Self.interruptionKey, value: "\(Self.replacementPrefix)\(seconds)", effect: .noSchedule)
    }
}

extension NodeState {
    var replacementTaint: Taint? {
        self.taints.first { $0.key == Taint.interruptionKey && $0.value.hasPrefix(Taint.replacementPrefix) }
    }
}
