import KubernetesAPI
import SchedulingModel

extension Integration {
    /// Grove, which Dynamo uses. In a running cluster its PodGangs are enough, so the other kinds are only read from files.
    static let grove = Integration(
        kinds: [.podGang, .podCliqueSet, .clusterTopologyBinding],
        stops: ["PodClique.grove.io": { _ in .replica }, "PodCliqueSet.grove.io": { _ in .replica }],
        gangs: [
            GangRule(
                .grove, isInferred: true, hasFixedSize: true, serves: { _ in true }, markers: [.label(GroveKeys.gang)],
                claim: { $0.groveClaim($1) }, declaration: { $0.grove($1) })
        ],
        members: MemberRule(.groupIndex, indexLabel: GroveKeys.podIndex))
}

extension ObjectKind {
    static let podGang = ObjectKind("PodGang.scheduler.grove.io", plural: "podgangs", readAs: PodGang.self)
    static let podCliqueSet = ObjectKind(
        "PodCliqueSet.grove.io", plural: "podcliquesets", isWatched: false,
        workload: WorkloadRule(
            scaleField: "replicas", podOwners: { $0[GroveKeys.clique] == nil ? [] : [$0[GroveKeys.set]] }
        ) {
            $0.expandPodCliqueSet($1)
        })
    static let clusterTopologyBinding = ObjectKind(
        "ClusterTopologyBinding.grove.io", plural: "clustertopologybindings", isClusterWide: true, isWatched: false,
        readAs: ClusterTopologyBinding.self)
}

enum GroveKeys {
    static let gang = "grove.io/podgang"
    static let clique = "grove.io/podclique"
    static let podIndex = "grove.io/podclique-pod-index"
    static let set = "app.kubernetes.io/part-of"
    static let scalingGroup = "grove.io/podcliquescalinggroup"
    static let scalingGroupIndex = "grove.io/podcliquescalinggroup-replica-index"
}
