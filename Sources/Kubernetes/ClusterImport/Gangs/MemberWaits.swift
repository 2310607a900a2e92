package import KubernetesAPI
import SchedulingModel

/// The gangs of a running cluster whose pods wait for members that Berth has only inferred.
///
/// Such a guess must not hold pods for ever. If the owner has created no member for five minutes, and no quota keeps it from
/// doing so, the gang consists of the pods that exist.
struct MemberWaits {
    struct Wait {
        /// Nil while a quota refuses the missing members.
        let sinceSeconds: Int64?
        let isOver: Bool

        fileprivate var endSeconds: Int64? {
            self.isOver ? nil : self.sinceSeconds?.addingSaturated(MemberWaits.patienceSeconds)
        }
    }

    fileprivate static let patienceSeconds: Int64 = 300

    /// Nil for a one-time import, which plans the missing members too.
    fileprivate(set) var nowSeconds: Int64?
    /// Whether this is the first import, so that nothing is known about the time before.
    fileprivate(set) var isFirst: Bool = true
    fileprivate var gangs: [GangIdentity: TrackedGang] = [:]
    /// By namespace and name.
    fileprivate(set) var quotas: [String: [String: ResourceQuota]] = [:]
}

extension IncrementalImporter {
    /// When an import is due although no object has changed, in seconds since 1970.
    package var nextReviewSeconds: Int64? { self.waits.gangs.values.lazy.compactMap(\.wait?.endSeconds).min() }

    /// Tells the importer of a running cluster the time and the changed ResourceQuotas. Call it before each `take`.
    package func advance(toSeconds now: Int64, quotas: [ManifestObject], removed: [ManifestObject]) {
        (self.waits.isFirst, self.waits.nowSeconds) = (self.waits.nowSeconds == nil, now)
        var findings: [Finding] = []
        for quota in removed { self.waits.quotas[quota.planNamespace]?[quota.key.name] = nil }
        for quota in quotas {
            self.waits.quotas[quota.planNamespace, default: [:]][quota.key.name] =
                quota.read(ResourceQuota.self, into: &findings)
        }
        let namespaces: Set<String> = Set((quotas + removed).map(\.planNamespace))
        self.lateQuotas.staleNamespaces.formUnion(namespaces)
        for (identity, gang) in self.waits.gangs
        where gang.wait?.endSeconds ?? .max <= now || gang.hasDemand && namespaces.contains(identity.namespace) {
            self.markStale(gang)
        }
    }

    /// Begins, continues or ends the gang's wait. After the wait, `gang.root` has only the pods that exist.
    func reviewWait(of gang: TrackedGang, isMinimumStated: Bool) {
        guard let now = self.waits.nowSeconds else { return }
        let before: MemberWaits.Wait? = exchange(&gang.wait, with: nil)
        defer { self.waits.gangs[gang.identity] = gang.wait == nil ? nil : gang }
        let pending: [TrackedPod] = gang.members.filter { $0.object != nil && $0.state?.schedulingPhase == .pending }
        guard !isMinimumStated, !pending.isEmpty || before?.isOver == true, let whole = gang.root else { return }
        let missing: [TrackedPod] = gang.missingMembers
        let keys: Set<PodKey> = Set(missing.map(\.key))
        var present: GangNode = whole
        guard present.keepOnly({ !keys.contains($0.key) }), !present.isFinished else { return }
        let lackingCount: Int = max(1, missing.count, whole.podMinimum - present.podMinimum)
        let quotas: [ResourceQuota] = Array(self.waits.quotas[gang.identity.namespace, default: [:]].values)
        // An existing member shows the defaults that admission adds to the template.
        let models: [[Pod]] = [missing.compactMap(\.wire), pending.suffix(1).compactMap(\.wire)]
        guard !quotas.contains(where: \.hasUsedUpObjects),
            !models.contains(where: { quotas.refuse(lackingCount, like: $0) })
        else {
            return gang.wait = MemberWaits.Wait(sinceSeconds: nil, isOver: false)
        }
        let newest: Int64? = gang.members.compactMap { $0.object == nil ? nil : $0.state?.creationSeconds }.max()
        // A quota may have refused the members until just now.
        let since: Int64 = max(newest ?? 0, before?.sinceSeconds ?? (self.waits.isFirst && quotas.isEmpty ? 0 : now))
        // A member that comes after all joins those that run.
        let hasStarted: Bool =
            before?.isOver == true
            && gang.members.contains { $0.state?.node != nil && $0.state?.isTerminating == false }
        let isOver: Bool = hasStarted || now - since >= MemberWaits.patienceSeconds
        gang.wait = MemberWaits.Wait(sinceSeconds: since, isOver: isOver)
        guard isOver else { return }
        gang.root = present
        let note: String =
            "Berth expected \(InputDoubt.count(lackingCount, "more pod")) in gang \(gang.identity.name), but none was created for "
            + "\(MemberWaits.patienceSeconds / 60) minutes, so it places the pods that exist. To make them wait, set \(BerthKeys.minMember)"
        for pod in pending { self.tell(pod, reason: "MembersNotCreated", note) }
    }
}

extension [ResourceQuota] {
    /// Whether the quotas leave no room for this many pods. The last model stands for all further ones.
    fileprivate func refuse(_ count: Int, like models: [Pod]) -> Bool {
        guard !self.isEmpty, !models.isEmpty else { return false }
        var review = QuotaReview(self, existing: [])
        // The controller does not know the defaults of LimitRanges.
        review.requiresAmounts = false
        return (0..<Swift.min(count, 1000)).contains { review.admit(models[Swift.min($0, models.count - 1)]) != nil }
    }
}

extension ResourceQuota {
    /// Whether a limit is reached on other objects that a workload may need for further members.
    fileprivate var hasUsedUpObjects: Bool {
        let kinds: [String] = ["jobs.batch", "statefulsets.apps", "persistentvolumeclaims", "requests.storage"]
        return self.hard.contains { name, most in
            !most.isZero && kinds.contains(where: name.hasSuffix) && self.used[name].map { !($0 < most) } == true
        }
    }
}

extension TrackedGang {
    /// The members that do not exist, except those that are only waiting for their leader to start.
    fileprivate var missingMembers: [TrackedPod] {
        let planned: [TrackedPod] = self.members.filter { $0.object == nil && $0.request == nil }
        let leaderless: Set<[String?]> = Set(planned.filter { $0.wire?.isGroupLeader == true }.map(\.leaderWorkerGroup))
        return planned.filter { !$0.isLateMember || leaderless.contains($0.leaderWorkerGroup) }
    }
}
