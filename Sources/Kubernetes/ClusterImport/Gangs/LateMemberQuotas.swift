import KubernetesAPI
import SchedulingModel

/// The gangs of a running cluster whose controllers create members only after the leader has a node.
///
/// Berth buys, reserves and evicts for such members before they exist, so it must apply the ResourceQuotas itself.
struct LateMemberQuotas {
    /// By namespace.
    fileprivate var gangs: [String: [GangIdentity: TrackedGang]] = [:]
    /// The namespaces whose quotas or gangs have changed.
    var staleNamespaces: Set<String> = []

    mutating func note(_ gang: TrackedGang) {
        let (namespace, isLate) = (gang.identity.namespace, gang.members.contains(where: \.isLateMember))
        guard isLate || self.gangs[namespace]?[gang.identity] != nil else { return }
        self.gangs[namespace, default: [:]][gang.identity] = isLate ? gang : nil
        if self.gangs[namespace]?.isEmpty == true { self.gangs[namespace] = nil }
        self.staleNamespaces.insert(namespace)
    }
}

extension IncrementalImporter {
    /// Sets `TrackedPod.isBeyondQuota`. A gang gets all its late members or none: those with a node first, then the oldest.
    ///
    /// - Complexity: Linear in the pods of each changed namespace that has both quotas and late members.
    func reviewLateMembers() {
        for namespace in exchange(&self.lateQuotas.staleNamespaces, with: []).sorted() {
            guard let gangs = self.lateQuotas.gangs[namespace]?.values else { continue }
            var reviews: [QuotaReview] = self.quotaReviews(in: namespace)
            for gang in gangs.sorted(by: { $0.quotaOrder < $1.quotaOrder }) {
                let late: [TrackedPod] = gang.members.filter(\.isLateMember)
                let existing: [TrackedPod] = gang.members.filter {
                    $0.object != nil && $0.state?.isTerminating == false
                }
                var after: [QuotaReview] = reviews
                let admittingCount: Int = after.indices.count { index in
                    late.compactMap(\.wire).count { after[index].admit($0) != nil } == 0
                }
                let isRefused: Bool = !after.isEmpty && admittingCount == 0
                if !isRefused, !existing.isEmpty { reviews = after }
                for pod in late where pod.isBeyondQuota != isRefused {
                    pod.isBeyondQuota.toggle()
                    self.markChanged(pod)
                }
                guard isRefused else { continue }
                let note: String =
                    "a ResourceQuota would refuse the other pods of gang \(gang.identity.name), so Berth keeps and buys no "
                    + "capacity for them; raise the quota, or make the gang smaller"
                for pod in existing { self.tell(pod, reason: "MembersExceedQuota", note) }
            }
        }
    }

    /// Two counts of the usage: by the quotas' status, and by the pods. Either watch may be ahead, so only both together
    /// refuse a pod. The second leaves out terminating pods, because their successors inherit their quota.
    private func quotaReviews(in namespace: String) -> [QuotaReview] {
        guard let quotas = self.waits.quotas[namespace].map({ Array($0.values) }), !quotas.isEmpty else { return [] }
        let staying: [Pod] = (self.pods[namespace] ?? [:]).values.filter { $0.object != nil }.compactMap(\.wire).filter
        {
            !$0.isTerminal && !$0.metadata.isTerminating
        }
        return [[], staying].map { existing in
            var review: QuotaReview = QuotaReview(quotas, existing: existing)
            // The controller does not know the defaults of LimitRanges.
            review.requiresAmounts = false
            return review
        }
    }
}

extension TrackedGang {
    fileprivate var quotaOrder: (Int, Int64, String) {
        let existing: [PodState] = self.members.filter { $0.object != nil }.compactMap(\.state)
        return (
            existing.contains { $0.node != nil } ? 0 : 1, existing.map(\.creationSeconds).min() ?? .max,
            self.identity.name
        )
    }
}
