import KubernetesAPI
import SchedulingModel

extension Integration {
    /// KubeRay's clusters, and the jobs and services that create them.
    static let ray = Integration(
        kinds: [.rayCluster, .rayJob, .rayService],
        stops: [
            "RayCluster.ray.io": { $0.ofRayCluster }, "RayJob.ray.io": { $0.ofRayCluster },
            "RayService.ray.io": { _ in .replica },
        ],
        peers: { $0.pod.metadata.labels[RayKeys.nodeType] == "worker" ? .goesOn : nil },
        wantedPods: [
            .rayCluster: { cluster in
                (cluster["spec"]?["workerGroupSpecs"].map { Array($0.elements) } ?? []).reduce(Int64(1)) { sum, group in
                    let replicas: Int64 = max(group["replicas"]?.integer ?? 0, group["minReplicas"]?.integer ?? 0)
                    let hosts: Int64 = group["suspend"]?.boolean == true ? 0 : group["numOfHosts"]?.integer ?? 1
                    return sum.addingSaturated(replicas.multipliedSaturated(by: hosts))
                }
            }
        ],
        gangs: [
            GangRule(
                .ray, isInferred: true, serves: { $0.metadata.labels[RayKeys.serve] != nil },
                markers: [.label(RayKeys.cluster)], claim: { $0.rayClaim($1) },
                declaration: { $0.ray($1) })
        ],
        members: MemberRule(
            .groupIndex, indexLabel: RayKeys.hostIndex, podSet: { $1.metadata.labels[RayKeys.group]?.nonEmpty }),
        runTimes: [
            .rayJob: { RunTime(activeDeadline: $0["spec"], since: $0["status"]) },
            .rayCluster: { RunTime(isService: $0["metadata"]?["ownerReferences"] == nil) },
        ], serviceKinds: [.rayService],
        controllerNames: ["ray.io/kuberay-operator"],
        rollout: { $1.rayServiceRollout(of: $0) })
}

extension ObjectKind {
    static let rayCluster = ObjectKind(
        "RayCluster.ray.io", plural: "rayclusters",
        workload: WorkloadRule(order: 8, podLabel: RayKeys.cluster, change: { $0.ofRayCluster }) {
            $0.expandRayCluster($1)
        })
    static let rayJob = ObjectKind(
        "RayJob.ray.io", plural: "rayjobs", workload: WorkloadRule(order: 9) { $0.expandRayClusterOwner($1) })
    static let rayService = ObjectKind(
        "RayService.ray.io", plural: "rayservices",
        workload: WorkloadRule(
            order: 9,
            podOwners: { $0[RayKeys.serve] == nil ? [] : RayKeys.services(ofCluster: $0[RayKeys.cluster] ?? "") },
            change: { $0.ofRayService }
        ) { $0.expandRayClusterOwner($1) })
}

enum RayKeys {
    static let cluster = "ray.io/cluster"
    static let nodeType = "ray.io/node-type"
    static let group = "ray.io/group"
    static let isRayNode = "ray.io/is-ray-node"
    static let replicaIndex = "ray.io/worker-group-replica-index"
    static let hostIndex = "ray.io/replica-host-index"
    /// On the pods of a RayService.
    static let serve = "ray.io/serve"
    static let headGroup = "headgroup"

    /// KubeRay names a service's cluster `<service>-<five letters>`, formerly `<service>-raycluster-<five letters>`.
    static func services(ofCluster cluster: String) -> [String] {
        let prefix = cluster.dropLast(5)
        return ["-", "-raycluster-"].filter { prefix.hasSuffix($0) }.map { String(prefix.dropLast($0.count)) }
    }
}
