/// Annotations that forbid autoscalers to evict a pod or to scale down a node.
package enum DisruptionMarks {
    /// Karpenter also accepts a duration as the value, after which the pod may be evicted. To be safe, Berth treats a
    /// duration as `true`.
    private static let doNotDisrupt = "karpenter.sh/do-not-disrupt"
    static let safeToEvict = "cluster-autoscaler.kubernetes.io/safe-to-evict"
    private static let scaleDownDisabled = "cluster-autoscaler.kubernetes.io/scale-down-disabled"

    /// The annotations with which Berth keeps other autoscalers from removing a node that it bought.
    package static let ofOwnedNode = [DisruptionOwner.annotation, Self.doNotDisrupt, Self.scaleDownDisabled]

    static func protectPod(_ annotations: [String: String]) -> Bool {
        self.says(annotations[self.doNotDisrupt]) || annotations[self.safeToEvict].flatMap(self.boolean) == false
    }

    static func isSafeToEvict(_ annotations: [String: String], problems: inout [Problem]) -> Bool {
        guard let text = annotations[self.safeToEvict] else { return false }
        if let value = self.boolean(text) { return value }
        problems.append(
            .warning(
                Problem.annotation(self.safeToEvict), found: "\"\(text.prefix(80))\"",
                expected: "\"true\" or \"false\"; the annotation is ignored"))
        return false
    }

    /// With `on-completion`, cluster-autoscaler waits for the pod to end.
    static func boolean(_ text: String) -> Bool? {
        text == "on-completion" ? false : Bool(text.lowercased().filter { !$0.isWhitespace })
    }

    static func protectNode(_ annotations: [String: String]) -> Bool {
        guard annotations[DisruptionOwner.annotation] != "true" else { return false }
        return self.says(annotations[self.doNotDisrupt]) || annotations[self.scaleDownDisabled] == "true"
    }

    private static func says(_ value: String?) -> Bool { value.map { !$0.isEmpty && $0 != "false" } ?? false }
}
