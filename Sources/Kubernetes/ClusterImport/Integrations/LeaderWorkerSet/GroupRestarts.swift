import KubernetesAPI
import SchedulingModel

/// The restarts of a LeaderWorkerSet with `maxGroupRestarts`. Each lost worker uses one, and after the last its group stays
/// down until a person recovers it.
struct GroupRestarts: Equatable {
    private let limit: Int
    /// By `REVISION/INDEX`.
    private var counts: [String: Int] = [:]

    init?(_ set: LeaderWorkerSet) {
        guard let limit = set.restartLimit else { return nil }
        self.limit = limit
        guard let text = set.metadata.annotations[LeaderWorkerSetKeys.restartCounts],
            let document = try? JSONDocument.parse(text)
        else { return }
        for (group, count) in document.root.members { self.counts[group] = count.countValue }
    }

    fileprivate func areUsedUp(forGroupOf pod: Pod) -> Bool {
        let revision: String = pod.metadata.labels[LeaderWorkerSetKeys.revision] ?? ""
        return self.counts["\(revision)/\(pod.leaderWorkerGroupIndex ?? "")", default: 0] >= self.limit
    }
}

extension OwnedPod {
    /// Nil unless the pod is in a group of a LeaderWorkerSet that has no restart left.
    var inExhaustedGroup: StopCost.Cause? {
        let metadata: ObjectMeta = self.pod.metadata
        guard let name = metadata.labels[LeaderWorkerSetKeys.name] else { return nil }
        let restarts = self.objects.traits(of: ObjectKey(.leaderWorkerSet, metadata.planNamespace, name))?.groupRestarts
        let isExhausted: Bool =
            restarts?.areUsedUp(forGroupOf: self.pod) ?? (metadata.annotations[LeaderWorkerSetKeys.noRestarts] != nil)
        return isExhausted ? .ownerFails(kind: "LeaderWorkerSet", remedy: "a higher maxGroupRestarts") : nil
    }
}

extension TrackedGang {
    /// The members of the groups that a user has frozen for inspection, by an annotation on the leader.
    var frozenMembers: Set<PodKey> {
        let leaders: [TrackedPod] = self.members.filter {
            $0.wire?.metadata.annotations[LeaderWorkerSetKeys.freeze] == "true" && $0.wire?.isGroupLeader == true
        }
        guard !leaders.isEmpty else { return [] }
        let frozen: Set<[String?]> = Set(leaders.map(\.leaderWorkerGroup))
        return Set(self.members.filter { frozen.contains($0.leaderWorkerGroup) }.map(\.key))
    }
}

extension TrackedPod {
    /// The set's name and the group's index.
    var leaderWorkerGroup: [String?] {
        [self.wire?.metadata.labels[LeaderWorkerSetKeys.name], self.wire?.leaderWorkerGroupIndex]
    }
}
