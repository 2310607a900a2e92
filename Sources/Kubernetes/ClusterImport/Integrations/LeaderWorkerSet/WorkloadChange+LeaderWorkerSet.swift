import KubernetesAPI
import SchedulingModel

extension WorkloadChange {
    /// A LeaderWorkerSet removes and replaces whole groups, starting with the highest index.
    var ofLeaderWorkerSet: ChangeEffect {
        let groups = Dictionary(grouping: self.pods) {
            $0.label(LeaderWorkerSetKeys.groupIndex).flatMap(Int.init(index:)) ?? 0
        }
        guard let replicas = self.replicas(running: groups.count) else { return ChangeEffect() }
        let strategy = ["rolloutStrategy", "rollingUpdateConfiguration"]
        let partition = self.spec?[path: strategy + ["partition"]]?.countValue ?? 0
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
        effect.rollout = Rollout(of: self.workload, replicas: replicas, at: strategy, defaults: ("0", "1"))
        effect.rollout?.replacesGangs = true
        return effect
    }

    private func isUpToDate(member pod: ManifestObject) -> Bool {
        let group = self.spec?["leaderWorkerTemplate"]
        let size = pod.value["metadata"]?["annotations"]?[LeaderWorkerSetKeys.size]?.string.flatMap(Int.init(index:))
        if let size, size != group?["size"]?.countValue ?? 1 { return false }
        let leader = pod.label(LeaderWorkerSetKeys.workerIndex) == "0" ? group?["leaderTemplate"] : nil
        return (leader ?? group?["workerTemplate"]).map { TemplateComparison.isMade(pod, from: $0) } ?? true
    }
}
