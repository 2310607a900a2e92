import KubernetesAPI
import SchedulingModel

extension Integration {
    /// DisaggregatedSet, which creates a LeaderWorkerSet for each role of each slice. In a running cluster the pods'
    /// labels and affinities say all that a plan needs, so the object itself is only read from files.
    static let disaggregatedSet = Integration(
        kinds: [.disaggregatedSet],
        gangs: [
            GangRule(
                .disaggregatedSet, isInferred: true, hasFixedSize: true, serves: { _ in true },
                markers: [.label(LeaderWorkerSetKeys.name)], claim: { $0.sliceClaim($1) }, declaration: { $0.slice($1) }
            )
        ])
}

extension ObjectKind {
    static let disaggregatedSet = ObjectKind(
        "DisaggregatedSet.disaggregatedset.x-k8s.io", plural: "disaggregatedsets", isWatched: false,
        workload: WorkloadRule(scaleField: "slices", podOwners: { [$0[DisaggregatedSetKeys.name]] }) {
            $0.expandDisaggregatedSet($1)
        })
}

enum DisaggregatedSetKeys {
    static let name = "disaggregatedset.x-k8s.io/name"
    static let role = "disaggregatedset.x-k8s.io/role"
    static let slice = "disaggregatedset.x-k8s.io/slice"
    static let revision = "disaggregatedset.x-k8s.io/revision"
}

/// One revision of a slice is a gang. Its subgroups are the roles, and theirs are the groups of a LeaderWorkerSet.
extension GangConventions {
    fileprivate func sliceClaim(_ pod: Pod) -> GangClaim? {
        let labels = pod.metadata.labels
        guard let name = labels[DisaggregatedSetKeys.name]?.nonEmpty,
            let role = labels[DisaggregatedSetKeys.role]?.nonEmpty, let replica = self.leaderWorkerSetClaim(pod)
        else { return nil }
        let slice = "\(name)-\(labels[DisaggregatedSetKeys.slice]?.nonEmpty ?? "0")"
        return GangClaim(
            identity: pod.identity(.disaggregatedSet, slice, labels[DisaggregatedSetKeys.revision] ?? ""),
            path: [role, replica.identity.name] + replica.path)
    }

    fileprivate func slice(_ group: GangGroup) -> GangDeclaration {
        guard let first = group.members.first else { return GangDeclaration() }
        switch group.path.count {
        case 0:
            // A placement policy is a pod affinity, with which the first pod would fix the domain for all roles.
            let terms = first.spec.affinity?.requiredPods ?? []
            let keys = terms.filter { $0.labelSelector?.selects(by: DisaggregatedSetKeys.name) ?? false }.map(
                \.topologyKey)
            return GangDeclaration(
                topology: Set(keys).sorted().map {
                    TopologyConstraint(axis: self.topology.axis(ofLabel: $0), isRequired: true)
                })
        case 1:
            // A role starts whole. Once it runs, its replicas come and go one by one.
            let runs = group.members.contains { $0.spec.nodeName != nil && !$0.isTerminal }
            return GangDeclaration(minMember: runs ? 1 : nil)
        default:
            guard let replica = self.leaderWorkerSetClaim(first)?.identity else { return GangDeclaration() }
            return self.leaderWorkerSet(
                GangGroup(
                    identity: replica, path: Array(group.path.dropFirst(2)), members: group.members,
                    childCount: group.childCount))
        }
    }
}

extension WireLabelSelector {
    fileprivate func selects(by key: String) -> Bool {
        self.matchLabels[key] != nil || self.matchExpressions.contains { $0.key == key }
    }
}
