/// Annotations that forbid autoscalers to evict a pod or to scale down a node.
package enum DisruptionMarks {
    /// Karpenter also accepts a duration as the value, after which the pod may be evicted. To be safe, Berth treats a
    /// duration as `true`.
    package static let doNotDisrupt = "karpenter.sh/do-not-disrupt"
    static let safeToEvict = "cluster-autoscaler.kubernetes.io/safe-to-evict"
    private static let scaleDownDisabled = "cluster-autoscaler.kubernetes.io/scale-down-disabled"

    /// The annotations with which Berth keeps another autoscaler from removing a node that it bought.
    ///
    /// - Parameter hasNodePool: Whether the node belongs to a NodePool of Karpenter. That tells whose mark is Berth's, if there are two.
    package static func ofOwnedNode(hasNodePool: Bool, hasAnnotation: (String) -> Bool) -> [String] {
        let marks = [Self.doNotDisrupt, Self.scaleDownDisabled].filter(hasAnnotation)
        return [DisruptionOwner.annotation] + (hasNodePool ? marks.prefix(1) : marks.suffix(1))
    }

    /// The annotations with which Berth keeps Karpenter from evicting a pod. Berth itself may still move it.
    package static let ofOwnedPod: [String] = [Self.doNotDisrupt, DisruptionOwner.annotation]

    static func protectPod(_ annotations: [String: String]) -> Bool {
        self.says(annotations[self.doNotDisrupt]) && annotations[DisruptionOwner.annotation] != "true"
            || annotations[self.safeToEvict].flatMap(self.boolean) == false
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

    /// Berth writes one of the two annotations on a node that it owns, so a second one is a user's.
    static func protectNode(_ annotations: [String: String]) -> Bool {
        let marks = [self.says(annotations[self.doNotDisrupt]), annotations[self.scaleDownDisabled] == "true"]
        return marks.count { $0 } > (annotations[DisruptionOwner.annotation] == "true" ? 1 : 0)
    }

    private static func says(_ value: String?) -> Bool { value.map { !$0.isEmpty && $0 != "false" } ?? false }
}
