import KubernetesAPI
import KubernetesClient
import PlanReport
import SchedulingModel

/// The events that report broken nodes and troubled workloads.
enum HealthEvents {
    /// At most one for each object and reason.
    static func all(in report: PlanReport, _ cache: ClusterCache) -> [ClusterEvent] {
        var seen: Set<[String]> = []
        return (Self.nodeEvents(report, cache) + Self.refusalEvents(report, cache) + Self.workloadEvents(report, cache))
            .filter { seen.insert([$0.uid, $0.reason]).inserted }
    }

    /// Kubernetes itself reports nodes that are down. Planned maintenance and doubted signals would only cause noise.
    private static func nodeEvents(_ report: PlanReport, _ cache: ClusterCache) -> [ClusterEvent] {
        report.unhealthyNodes.compactMap { name, health in
            guard !health.state.isDown, let found = health.report, found.kind.isFailure, !found.isDoubted else {
                return nil
            }
            let effect = found.closesNode ? "places no new accelerator pod there" : "uses it as the last choice"
            return Self.event(
                on: name, ReasonCode.nodeUnhealthy.rawValue, "node \(name) \(health.predicate); Berth \(effect)", cache)
        }
    }

    /// One for each node: its newest pause that is active, or else its newest. A pause may be over when Berth learns of it.
    private static func refusalEvents(_ report: PlanReport, _ cache: ClusterCache) -> [ClusterEvent] {
        let pauses = report.refusalPauses.reversed()
        return (pauses.filter(\.isActive) + pauses.filter { !$0.isActive }).compactMap {
            Self.event(on: $0.last.node, "KubeletRefusedPod", PlanReport.message(for: $0, to: .ofNodeEvents), cache)
        }
    }

    private static func event(
        on name: NodeName, _ reason: String, _ note: String, _ cache: ClusterCache
    ) -> ClusterEvent? {
        cache.object(.nodes, ManifestObject.Key(namespace: "", name: name.rawValue)).map { node in
            ClusterEvent(
                apiVersion: "v1", kind: "Node", namespace: "", name: name.rawValue, uid: node.uid, reason: reason,
                note: note, isWarning: true, action: "Watching")
        }
    }

    /// For each workload an event on its affected pod, or else on a running one, and on that pod's owner, such as a Job.
    private static func workloadEvents(_ report: PlanReport, _ cache: ClusterCache) -> [ClusterEvent] {
        report.troubles.flatMap { trouble -> [ClusterEvent] in
            guard let pod = trouble.pods.lazy.compactMap(cache.pod).first else { return [] }
            func event(_ apiVersion: String?, _ kind: String?, _ name: String?, _ uid: String?) -> ClusterEvent? {
                guard let apiVersion, let kind, let name, let uid else { return nil }
                return ClusterEvent(
                    apiVersion: apiVersion, kind: kind, namespace: pod.key.namespace, name: name, uid: uid,
                    reason: trouble.reason, note: trouble.note, isWarning: true, action: "Watching")
            }
            let owner = pod.value["metadata"]?["ownerReferences"]?.elements.first { $0["controller"]?.boolean == true }
            return [
                event("v1", "Pod", pod.key.name, pod.uid),
                event(
                    owner?["apiVersion"]?.string, owner?["kind"]?.string, owner?["name"]?.string, owner?["uid"]?.string),
            ].compactMap(\.self)
        }
    }
}
