import KubernetesAPI
import SchedulingModel

extension Integration {
    /// Kubernetes' workloads that keep a number of replicas running. They imply no gangs.
    static let apps = Integration(
        kinds: [.autoscaler, .replicationController, .deployment, .replicaSet, .statefulSet, .daemonSet],
        stops: [
            "ReplicaSet.apps": { _ in .replica }, "ReplicationController": { _ in .replica },
            "Deployment.apps": { _ in .replica }, "DaemonSet.apps": { _ in .replica }, "Node": { _ in .replica },
            "StatefulSet.apps": { $0.pod.metadata.labels[AppsKeys.notebook] == nil ? .replica : .session },
        ],
        wantedPods: [
            .replicaSet: \.wantedReplicas, .statefulSet: \.wantedReplicas,
            // During a rollout the old pods count too, and the number is unknown.
            .deployment: {
                $0["status"]?["updatedReplicas"]?.integer ?? 0 < $0["status"]?["replicas"]?.integer ?? 0
                    ? nil : $0.wantedReplicas
            },
        ],
        members: MemberRule(.ordinal, indexLabel: AppsKeys.podIndex),
        serviceKinds: [.replicationController, .deployment, .replicaSet, .statefulSet],
        rollout: { $1.deploymentRollout(of: $0) })
}

extension ObjectKind {
    static let autoscaler = ObjectKind(
        "HorizontalPodAutoscaler.autoscaling", plural: "horizontalpodautoscalers", isWatched: false,
        readAs: Autoscaler.self)
    static let replicationController = ObjectKind(
        "ReplicationController", plural: "replicationcontrollers", isWatched: false,
        workload: WorkloadRule(order: 2, scaleField: "replicas", change: { $0.ofReplicaSet }) {
            $0.expandReplicaSet($1)
        })
    static let replicaSet = ObjectKind(
        "ReplicaSet.apps", plural: "replicasets",
        workload: WorkloadRule(order: 2, scaleField: "replicas", change: { $0.ofReplicaSet }) {
            $0.expandReplicaSet($1)
        })
    static let deployment = ObjectKind(
        "Deployment.apps", plural: "deployments",
        workload: WorkloadRule(
            order: 3, scaleField: "replicas", plansPodsOf: [.replicaSet, .replicationController],
            change: { $0.ofDeployment }
        ) {
            $0.expandDeployment($1)
        })
    static let statefulSet = ObjectKind(
        "StatefulSet.apps", plural: "statefulsets",
        workload: WorkloadRule(order: 4, scaleField: "replicas", change: { $0.ofStatefulSet }) {
            $0.expandStatefulSet($1)
        })
    static let daemonSet = ObjectKind("DaemonSet.apps", plural: "daemonsets")
}

/// A HorizontalPodAutoscaler.
struct Autoscaler: ObjectReadable {
    let minReplicas: Int

    init?(reading fields: ObjectReader) { self.minReplicas = fields.object("spec")?.count("minReplicas") ?? 1 }
}

extension JSONValue {
    var wantedReplicas: Int64? { self["spec"]?["replicas"]?.integer ?? 1 }
}

enum AppsKeys {
    static let podIndex = "apps.kubernetes.io/pod-index"
    static let templateHash = "pod-template-hash"
    /// On the pod of a Kubeflow notebook.
    static let notebook = "notebook-name"
}
