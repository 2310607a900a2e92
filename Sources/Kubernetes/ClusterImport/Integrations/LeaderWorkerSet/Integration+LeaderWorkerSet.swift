import KubernetesAPI
import SchedulingModel

extension Integration {
    /// LeaderWorkerSet: replicated groups of a leader and its workers.
    static let leaderWorkerSet = Integration(
        kinds: [.leaderWorkerSet],
        stops: [ObjectKind.leaderWorkerSet.title: { _ in .replica }],
        wantedPods: [
            .leaderWorkerSet: { set in
                // An update may add groups for a while.
                let isUpdating: Bool =
                    set["status"]?["conditions"]?.elements.contains {
                        $0["type"]?.string == "UpdateInProgress" && $0["status"]?.string == "True"
                    } ?? false
                let size: Int64 = set["spec"]?["leaderWorkerTemplate"]?["size"]?.integer ?? 1
                return isUpdating ? nil : set.wantedReplicas?.multipliedSaturated(by: size)
            }
        ],
        gangs: [
            GangRule(
                .leaderWorkerSet, isInferred: true, hasFixedSize: true, serves: { _ in true },
                markers: [.label(LeaderWorkerSetKeys.name)],
                claim: { $0.leaderWorkerSetClaim($1) }, declaration: { $0.leaderWorkerSet($1) })
        ],
        members: MemberRule(
            .groupIndex, indexLabel: LeaderWorkerSetKeys.workerIndex, podSet: { $0.leaderPodSet(of: $1) }),
        rollout: { $1.leaderWorkerSetRollout(of: $0) })
}

extension ObjectKind {
    static let leaderWorkerSet = ObjectKind(
        "LeaderWorkerSet.leaderworkerset.x-k8s.io", plural: "leaderworkersets",
        workload: WorkloadRule(
            order: 5, scaleField: "replicas", podLabel: LeaderWorkerSetKeys.name,
            plansPodsOf: [.statefulSet, .deployment],
            change: { $0.ofLeaderWorkerSet }
        ) { $0.expandLeaderWorkerSet($1) })
}

enum LeaderWorkerSetKeys {
    static let name = "leaderworkerset.sigs.k8s.io/name"
    static let groupIndex = "leaderworkerset.sigs.k8s.io/group-index"
    static let workerIndex = "leaderworkerset.sigs.k8s.io/worker-index"
    static let groupKey = "leaderworkerset.sigs.k8s.io/group-key"
    static let subgroupIndex = "leaderworkerset.sigs.k8s.io/subgroup-index"
    static let subgroupSize = "leaderworkerset.sigs.k8s.io/subgroup-size"
    static let size = "leaderworkerset.sigs.k8s.io/size"
    static let revision = "leaderworkerset.sigs.k8s.io/template-revision-hash"
    static let leaderName = "leaderworkerset.sigs.k8s.io/leader-name"
    static let exclusiveTopology = "leaderworkerset.sigs.k8s.io/exclusive-topology"
    static let subgroupExclusiveTopology = "leaderworkerset.sigs.k8s.io/subgroup-exclusive-topology"
    static let restartCounts = "leaderworkerset.sigs.k8s.io/group-restart-counts"
    static let freeze = "leaderworkerset.sigs.k8s.io/freeze"
    /// Only on planned pods, whose set may not exist yet. No real annotation has a parenthesis.
    static let noRestarts = "(no restarts)"
}
