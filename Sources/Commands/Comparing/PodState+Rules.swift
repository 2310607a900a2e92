import ClusterHistory
import SchedulingModel

// A history lacks the rules about other pods. The replay replaces them by stricter rules that the real placement met.

extension PodShape {
    /// Required or preferred.
    var hasUnrecordedRules: Bool { self.hasOtherRules || self.looksAtOtherPods == true }
}

extension PodState {
    /// The label with the name of the pod's real node.
    static let originLabel: String = "berth.dev/origin"

    /// Allows only a bought machine of the node's type and zone, and there only pods from the same real node.
    mutating func keepCompany(of node: NodeState) {
        var rules = self.constraints
        rules.nodeSelector[ReplayPools.boughtLabel] = "true"
        for key in [NodeState.typeLabel, NodeState.zoneLabel] {
            if let value = node.labels[key] { rules.nodeSelector[key] = value }
        }
        let strangers = LabelSelector([
            LabelRequirement(key: Self.originLabel, .exists),
            LabelRequirement(key: Self.originLabel, .isNotIn([node.name.rawValue])),
        ])
        rules.requiredPodAntiAffinity = [
            PodAffinityTerm(selector: strangers, namespaces: nil, topologyKey: "kubernetes.io/hostname")
        ]
        self.constraints = rules
    }

    /// Prefers a node without the service's replicas from other real nodes.
    mutating func preferToStayApart(service: String, origin: String) {
        let key = "berth.dev/service"
        (self.labels[key], self.labels[Self.originLabel]) = (service, origin)
        let others = LabelSelector([
            LabelRequirement(key: key, .isIn([service])), LabelRequirement(key: Self.originLabel, .isNotIn([origin])),
        ])
        let term = PodAffinityTerm(selector: others, namespaces: nil, topologyKey: "kubernetes.io/hostname")
        self.constraints.preferredPodAntiAffinity = [Weighted(weight: 100, term: term)]
    }

    mutating func stay(on node: NodeName) {
        let name = LabelRequirement(key: "metadata.name", .isIn([node.rawValue]))
        self.constraints.requiredNodeAffinity = NodeSelector([NodeSelectorTerm(fields: [name])])
    }

    func fitsAlone(on node: NodeState) -> Bool {
        let rules = self.constraints
        return rules.selects(node) && rules.untoleratedTaint(of: node) == nil && rules.volumes.allow(node)
            && self.requests.entries.allSatisfy { $0.amount <= node.allocatable[$0.name] }
            && self.deviceRequests.allSatisfy { node.devicePools.contains(where: $0.isServed) }
    }
}
