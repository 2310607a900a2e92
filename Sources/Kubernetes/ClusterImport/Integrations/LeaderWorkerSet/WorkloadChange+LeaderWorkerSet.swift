import KubernetesAPI
import SchedulingModel

extension WorkloadChange {
    /// A LeaderWorkerSet removes and replaces whole groups, starting with the highest index.
    var ofLeaderWorkerSet: ChangeEffect {
        let groups: [(key: Int, value: [ManifestObject])] = self.groupsByIndex
        guard let replicas = self.replicas(running: groups.count) else { return ChangeEffect() }
        let partition = self.spec?[path: Rollout.leaderWorkerSetStrategy + ["partition"]]?.countValue ?? 0
        let keepsTemplate = self.keeps("leaderWorkerTemplate")
        let isNew = self.changes("leaderWorkerTemplate")
        var effect = ChangeEffect(workload: self.scaled(to: replicas))
        for (index, pods) in groups.sorted(by: { $0.key > $1.key }) {
            if index >= replicas {
                effect.removed += pods
            } else if index >= partition, !keepsTemplate, isNew || !pods.allSatisfy(self.isUpToDate(member:)) {
                effect.replaced += pods
            }
        }
        effect.rollout = Rollout(ofLeaderWorkerSet: self.workload, replicas: replicas)
        return effect
    }

    /// Hashed groups have no ordinals. Of these, the ones without a node go first.
    private var groupsByIndex: [(key: Int, value: [ManifestObject])] {
        let groups = Dictionary(grouping: self.pods) { $0.label(LeaderWorkerSetKeys.groupIndex) ?? "" }
        guard self.spec?["groupIdentity"]?.string == "Hash" else {
            return groups.map { (Int(index: $0.key) ?? 0, $0.value) }
        }
        func order(_ group: (key: String, value: [ManifestObject])) -> (Int, String) {
            (group.value.allSatisfy(\.hasNode) ? 0 : 1, group.key)
        }
        return groups.sorted { order($0) < order($1) }.enumerated().map { ($0, $1.value) }
    }

    private func isUpToDate(member pod: ManifestObject) -> Bool {
        let group = self.spec?["leaderWorkerTemplate"]
        let size = pod.value["metadata"]?["annotations"]?[LeaderWorkerSetKeys.size]?.string.flatMap(Int.init(index:))
        if let size, size != group?["size"]?.countValue ?? 1 { return false }
        let leader = pod.label(LeaderWorkerSetKeys.workerIndex) == "0" ? group?["leaderTemplate"] : nil
        return (leader ?? group?["workerTemplate"]).map { TemplateComparison.isMade(pod, from: $0) } ?? true
    }
}

extension Rollout {
    fileprivate static let leaderWorkerSetStrategy = ["rolloutStrategy", "rollingUpdateConfiguration"]

    fileprivate init(ofLeaderWorkerSet set: ManifestObject, replicas: Int) {
        self.init(of: set, replicas: replicas, at: Self.leaderWorkerSetStrategy, defaults: ("0", "1"))
        self.replacesGangs = true
    }
}

extension ObjectDirectory {
    /// The rollout of the pod's LeaderWorkerSet, if the pod is in a surge group that must be ready before an old group
    /// stops. With any other strategy the controller stops an old group first.
    func leaderWorkerSetRollout(of pod: Pod) -> Rollout? {
        let labels = pod.metadata.labels
        guard let name = labels[LeaderWorkerSetKeys.name], let revision = labels[LeaderWorkerSetKeys.revision],
            let index = pod.index(inLabel: LeaderWorkerSetKeys.groupIndex),
            let set = self.entry(.leaderWorkerSet, pod.metadata.planNamespace, name)?.object
        else { return nil }
        var rollout = Rollout(ofLeaderWorkerSet: set, replicas: set.value["spec"]?["replicas"]?.countValue ?? 1)
        guard rollout.maxUnavailable == 0, index >= rollout.replicas else { return nil }
        let own = LabelRequirement(key: LeaderWorkerSetKeys.name, .isIn([name]))
        rollout.newPods = LabelSelector([own, LabelRequirement(key: LeaderWorkerSetKeys.revision, .isIn([revision]))])
        rollout.oldPods = LabelSelector([
            own, LabelRequirement(key: LeaderWorkerSetKeys.revision, .isNotIn([revision])),
        ])
        return rollout
    }
}
