import ClusterImport
import KubernetesAPI
import KubernetesClient
import PlanReport
import SchedulingModel

/// Decides which status updates a plan causes on pods and on the objects that declare gangs, such as PodGroups.
///
/// A pending object gets the reason (`StatusPace` decides when), and later a report that it is no longer pending. An
/// object that was never reported as pending gets no report.
struct StatusUpdates {
    private var pace = StatusPace()
    /// The UIDs of objects that were reported as placed, but whose cached condition still says pending. They are not
    /// reported again.
    private var released: Set<String> = []

    /// When the next delayed status update is due; nil if none is waiting.
    var nextMillis: Int64? { self.pace.nextMillis }

    /// The updates to write now. The call records them as written; call `forget` if a write fails.
    ///
    /// - Parameter reportedAsPending: Pods whose condition says that they are pending.
    mutating func due(
        _ report: PlanReport, reportedAsPending: Set<PodKey>, _ cache: ClusterCache, _ paths: [ResourcePath],
        at now: Int64
    ) -> [StatusUpdate] {
        self.pace.begin()
        var updates: [StatusUpdate] = []
        var stillSaying: Set<String> = []
        self.pace.reportsLeft = Self.roundLimit
        let pending = report.plan.pending
        for index in Self.newestFirst(report) {
            guard let subject = StatusSubject(pending[index].pod, cache) else { continue }
            self.reportWaiting(subject, pending[index], report, &updates, at: now)
        }
        let indexByGang = Dictionary(
            pending.indices.compactMap { index in pending[index].group.map { ($0, index) } },
            uniquingKeysWith: { first, next in pending[next].reason == .pinnedNodeUnavailable ? next : first })
        let placements = Self.placements(in: report)
        self.pace.reportsLeft = Self.roundLimit
        for group in report.snapshot.groups where group.parent == nil {
            guard let subject = StatusSubject(group, cache, paths) else { continue }
            let waiting = indexByGang[group.key].map { pending[$0] }
            if let waiting, waiting.reason == .pinnedNodeUnavailable {
                self.reportWaiting(subject, waiting, report, &updates, at: now)
            } else if let placement = placements[group.key], placement.isStarted {
                let counts = "\(placement.placedCount) of \(placement.memberCount) members have nodes"
                self.reportPlaced(subject, "\(counts) (min \(placement.minPods))", &updates, &stillSaying)
            } else if let waiting {
                self.reportWaiting(subject, waiting, report, &updates, at: now)
            }
        }
        let bound: [PodState] = report.snapshot.pods.filter { $0.node != nil && reportedAsPending.contains($0.key) }
        for pod in bound where !report.unbound.contains(pod.key) {
            guard let node = pod.node, let subject = StatusSubject(pod.key, cache) else { continue }
            self.reportPlaced(subject, "on node \(node)", &updates, &stillSaying)
        }
        self.released = stillSaying
        self.pace.end()
        Self.markOnePerJob(&updates)
        return updates
    }

    /// A Job's own status says `Running` while its pods wait, so it gets the event of one of them. That is, if
    /// possible, a pending pod with a reason of its own.
    private static func markOnePerJob(_ updates: inout [StatusUpdate]) {
        func rank(_ index: Int) -> Int {
            updates[index].isPlaced ? 2 : updates[index].reason == ReasonCode.siblingsUnplaced.rawValue ? 1 : 0
        }
        let pods = updates.indices.compactMap { index in updates[index].job?["uid"]?.string.map { ($0, index) } }
        let chosen = Dictionary(pods) { rank($1) < rank($0) ? $1 : $0 }
        for index in chosen.values { updates[index].isForJob = true }
    }

    /// The plan's gangs, and those whose members all had nodes before the plan. A cycle usually places a gang before an
    /// analysis sees it.
    private static func placements(in report: PlanReport) -> [PodGroupKey: GroupPlacement] {
        let hierarchy = GroupHierarchy(report.snapshot.groups)
        var counts: [PodGroupKey: Int] = [:]
        for pod in report.snapshot.pods where pod.node != nil {
            if let gang = hierarchy.gang(of: pod) { counts[gang, default: 0] += 1 }
        }
        var placements: [PodGroupKey: GroupPlacement] = [:]
        for (position, group) in hierarchy.groups.enumerated() {
            guard let count = counts[group.key] else { continue }
            placements[group.key] = GroupPlacement(
                group: group.key, memberCount: count, minMember: group.minMember, placedCount: count)
            placements[group.key]?.minPods = hierarchy.podMinimum(of: position)
        }
        for placement in report.plan.groups { placements[placement.group] = placement }
        return placements
    }

    /// The most pods, and the most gangs, whose reasons one call returns.
    static let roundLimit = 400

    /// The indexes of the pending pods. If one call cannot report all, new pods need not wait for a long backlog.
    private static func newestFirst(_ report: PlanReport) -> [Int] {
        let (pending, snapshot) = (report.plan.pending, report.snapshot)
        guard pending.count > Self.roundLimit else { return Array(pending.indices) }
        let created = snapshot.podIndexes(of: pending.map(\.pod)).map {
            $0.map { snapshot.pods[$0].creationSeconds } ?? 0
        }
        return pending.indices.sorted { (created[$1], $0) < (created[$0], $1) }
    }

    /// Marks an update as not written, so that it is reported again.
    mutating func forget(_ update: StatusUpdate) {
        self.pace.forget(update.object.uid)
        self.released.remove(update.object.uid)
    }

    private mutating func reportWaiting(
        _ subject: StatusSubject, _ pending: PendingPod, _ report: PlanReport, _ updates: inout [StatusUpdate],
        at now: Int64
    ) {
        let entry: QueueEntry? = report.queueEntry(of: pending.pod)
        let isDue = self.pace.isDue(
            subject.object.uid, pending, newNode: report.newNodes[pending.pod],
            startingNode: report.startingNodes[pending.pod], unserved: report.purchases?.unserved(pending.pod),
            position: entry?.position, reservedNode: report.reservedNode(of: pending.pod),
            idleHolder: report.idleHolders(inTheWayOf: pending).first?.pod,
            launchFailure: report.launchFailures[pending.pod], otherAutoscaler: report.hiddenPods[pending.pod],
            start: entry.map { (expected: $0.start, atSeconds: report.atSeconds) },
            at: now)
        guard isDue else { return }
        let text = report.confined(to: pending.pod.namespace).conditionMessage(for: pending)
        var update = StatusUpdate(subject, reason: pending.reason.rawValue, text: text)
        update.isForOtherPools = report.isForOtherPools(pending.pod)
        updates.append(update)
    }

    /// - Parameter stillSaying: Collects the objects whose condition still says that they are pending although they are
    ///   placed.
    private func reportPlaced(
        _ subject: StatusSubject, _ text: String, _ updates: inout [StatusUpdate], _ stillSaying: inout Set<String>
    ) {
        let uid = subject.object.uid
        if subject.isReportedAsPending { stillSaying.insert(uid) } else if !self.pace.hasReported(uid) { return }
        guard !self.released.contains(uid) else { return }
        updates.append(StatusUpdate(subject, isPlaced: true, reason: "Placed", text: text))
    }
}

extension GroupPlacement {
    fileprivate var isStarted: Bool { self.placedCount > 0 && self.placedCount >= self.minPods }
}

extension StatusSubject {
    fileprivate init?(_ pod: PodKey, _ cache: ClusterCache) {
        let key = ManifestObject.Key(namespace: pod.namespace, name: pod.name)
        guard let object = cache.object(.pods, key) else { return nil }
        self.init(path: .pod(pod.namespace, pod.name), object: object)
    }

    /// The object that declares the gang; nil if there is none, as with a Job.
    fileprivate init?(_ group: PodGroup, _ cache: ClusterCache, _ paths: [ResourcePath]) {
        guard let kinds = WatchedCollections.reporting(on: group.source) else { return nil }
        let key = ManifestObject.Key(namespace: group.key.namespace, name: group.key.name)
        for path in paths where kinds.plurals.contains(path.plural) && path.apiVersion.hasPrefix(kinds.group + "/") {
            guard let object = cache.object(path, key) else { continue }
            var own = path
            own.namespace = group.key.namespace
            own.name = group.key.name
            self.init(path: own, object: object)
            return
        }
        return nil
    }
}

extension PlanReport {
    /// Whether the pod is left to other autoscalers. True if no offering of the configured pools fits it. Also true for
    /// a pod without devices whose suitable offerings are exhausted, because Berth's pools are meant for devices.
    fileprivate func isForOtherPools(_ key: PodKey) -> Bool {
        guard let reason = self.purchases?.unserved(key)?.reason else { return false }
        let needsDevices = self.snapshot.podIndex(of: key).map { index in
            let pod = self.snapshot.pods[index]
            return !pod.deviceRequests.isEmpty || !pod.constraints.deviceClaims.isEmpty
        }
        return [.noOfferingFits, .needsNoAccelerator].contains(reason)
            || [.offeringsExhausted, .leftToAutoscaler].contains(reason) && needsDevices == false
    }
}
