package import SchedulingModel

extension PlanWarning {
    /// The warning about empty nodes in a pool that Berth has no record of buying, if there are any.
    package static func ofUnownedNodes(_ nodes: [NodeName]) -> [PlanWarning] {
        guard !nodes.isEmpty else { return [] }
        let message: String =
            "Berth removes only the nodes that it bought, so it leaves \(AmountText.list(nodes.map(\.rawValue))) "
            + "running without work; remove such a node from its node group, or keep it with the annotation "
            + "karpenter.sh/do-not-disrupt: \"true\""
        return [PlanWarning(code: "UnownedEmptyNodes", message: message, objects: nodes.map { "Node \($0)" })]
    }
}
