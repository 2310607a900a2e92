import ControlLoop
import KubernetesAPI
import KubernetesClient
import PlanReport
import SchedulingModel

extension Controller {
    /// Reports why idle nodes are not scaled down: in the log, in the metrics and in events on the nodes.
    func reportKeptNodes(_ nodes: [KeptNode]) {
        var counts: [[String]: Double] = [:]
        for node in nodes {
            for rule in Set(node.reasons.map(\.rule)) { counts[[node.pool, rule.rawValue], default: 0] += 1 }
        }
        self.metrics.replace(.keptNodes, by: counts)
        for node in self.keptNodes.due(nodes, atMillis: self.nowMillis) {
            self.journal.log(
                .info, "idle node is not scaled down",
                [("node", "\(node.node)"), ("pool", node.pool), ("why", node.sentence)])
            let key = ManifestObject.Key(namespace: "", name: node.node.rawValue)
            self.reporting.events.append(
                ClusterEvent(
                    apiVersion: "v1", kind: "Node", namespace: "", name: node.node.rawValue,
                    uid: self.cache.object(.nodes, key)?.uid ?? "", reason: "DisruptionBlocked",
                    note: node.sentence(for: .ofNodeEvents),
                    isWarning: false, action: "ScalingDown"))
        }
    }
}

extension Metrics.Family {
    static let keptInOutage: Self = Self(
        "berth_kept_down_nodes", .gauge, "Bought nodes that are down, and are not deleted because many nodes are")
    static let keptNodes = Self(
        "berth_kept_idle_nodes", .gauge, labels: ["pool", "rule"],
        "Idle bought nodes that are not scaled down, by the rule that keeps them")
}
