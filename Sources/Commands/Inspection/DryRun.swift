import ClusterImport
import ControlLoop
import KubernetesAPI
import KueueAdmission
import LoopImport
import SchedulingCycle
import SchedulingModel

/// Runs the controller's loop as a leader, without performing its actions, until its next cycle would decide the same.
/// It gives up on that after `Progress.passesLeft` cycles.
struct DryRun {
    /// How much a plan finds out beside its decisions.
    enum Depth: Equatable {
        case decisions
        /// Why running pods cannot move.
        case moves
        /// Why each pod waits.
        case reasons
        /// Why the pods of one namespace wait, and what would help each of them.
        case fixes(namespace: String)
        /// All reasons, the fixes of the first workloads, and the savings.
        case everything
    }

    /// A cluster, and what the cycles so far have found out about its waiting pods.
    struct Progress {
        fileprivate(set) var snapshot: ClusterSnapshot
        fileprivate var findings: PurchaseWaits
        fileprivate var passesLeft: Int = 8
        /// The settings of the last cycle, with its findings.
        fileprivate var planner: PlannerConfiguration = PlannerConfiguration()

        init(_ snapshot: ClusterSnapshot, findings: PurchaseWaits) {
            (self.snapshot, self.findings) = (snapshot, findings)
        }
    }

    /// Seconds since 1970.
    private let atSeconds: Int64
    var isPaused: Bool = false
    private let settings: BerthConfiguration
    private let pools: [NodePool]
    private let claims: [LaunchClaim]
    private let records: ExportedRecords
    private let quotas: QuotaRoom
    private let refusals: [KubeletRefusal]
    /// See `strandedPods`.
    private let stranded: [PodKey: ManifestObject]
    private let moved: Set<PodKey>
    /// The pods that are terminating, or whose grace period is not Kubernetes' default.
    private let graces: [PodKey: (seconds: UInt16, endSeconds: Int64?)]
    /// See `ControlLoopConfiguration.foreignPods`.
    private let foreign: [ObservedPod]

    init(
        _ snapshot: ClusterSnapshot, from objects: [ManifestObject], _ settings: BerthConfiguration, pools: [NodePool],
        claims: [LaunchClaim], records: ExportedRecords, atSeconds: Int64
    ) {
        (self.settings, self.pools, self.claims) = (settings, pools, claims)
        (self.records, self.atSeconds) = (records, atSeconds)
        self.quotas = QuotaRoom(objects)
        self.refusals = objects.compactMap(KubeletRefusal.init)
        self.stranded = Self.strandedPods(objects, snapshot)
        self.moved = Self.movedPods(objects)
        let reader: ObservedPodReader = ObservedPodReader(configuration: settings)
        self.graces = Self.podsWithOwnGrace(objects).reduce(into: [:]) { graces, entry in
            guard let index = snapshot.podIndex(of: entry.key) else { return }
            let seen: ObservedPod = reader.observed(entry.value, snapshot.pods[index])
            graces[entry.key] = (seen.graceSeconds, seen.terminatesBySeconds)
        }
        self.foreign = snapshot.foreignPods(among: objects, settings)
    }

    /// Purchases change the next cycle's decisions, so the first cycle explains nothing if there are pools. The second is
    /// usually the last.
    func plan(_ progress: inout Progress, _ depth: Depth) throws(RefusedPlan) -> PublishedPlan {
        var next: Depth = self.pools.isEmpty ? depth : .decisions
        while true {
            let (published, loop): (PublishedPlan, ControlLoop) = try self.cycle(progress, next)
            if let findings = loop.newFindings, progress.passesLeft > 0 {
                (progress.findings, progress.passesLeft) = (findings, progress.passesLeft - 1)
            } else if let changes = Self.endingReservations(of: published, in: progress.snapshot) {
                progress.snapshot.apply(changes)
            } else if next == depth {
                progress.planner = loop.informedPlanner
                return published
            }
            next = depth
        }
    }

    /// What the planner would decide for the same cluster at a later time, if nothing else can be bought by then.
    static func decisions(after published: PublishedPlan, _ progress: Progress, atSeconds later: Int64) -> Plan? {
        var configuration: PlannerConfiguration = progress.planner
        configuration.detail = .pending
        configuration.skipReports()
        return try? Planner(configuration: configuration).plan(published.snapshot, atSeconds: later)
    }

    /// The controller would reserve no nodes in its next cycle for the pods that it buys nodes for. Nil if none has any.
    private static func endingReservations(
        of published: PublishedPlan, in snapshot: ClusterSnapshot
    ) -> SnapshotChanges? {
        var changes: SnapshotChanges = SnapshotChanges()
        changes.pods = snapshot.pods.filter { $0.queueStanding != .awaitsNewNode && published.newNodes[$0.key] != nil }
        let holders: Set<PodKey> = Set(published.plan.queueReservations.flatMap(\.places).map(\.pod))
        guard changes.pods.contains(where: { holders.contains($0.key) }) else { return nil }
        for index in changes.pods.indices {
            changes.pods[index].creationSeconds = changes.pods[index].waitingSinceSeconds ?? 0
            changes.pods[index].queueStanding = .awaitsNewNode
        }
        return changes
    }

    private func cycle(_ progress: Progress, _ depth: Depth) throws(RefusedPlan) -> (PublishedPlan, ControlLoop) {
        var loop: ControlLoop = ControlLoop(configuration: self.configuration(depth, for: progress.snapshot))
        _ = loop.step([.leadershipGained], atMillis: 0)
        loop.use(findings: progress.findings)
        loop.use(quotaRoom: self.quotas.byNamespace)
        loop.use(isPaused: self.isPaused, atMillis: 0)
        loop.receive(self.records.owners, atMillis: 0)
        for record in self.records.results { loop.receive(record, atMillis: 0) }
        _ = loop.step(self.refusals.map(Event.podRefused) + [.observed(self.observed(progress.snapshot))], atMillis: 0)
        guard let published = loop.published else { preconditionFailure("the control loop published no plan") }
        if case .refused(let violations) = published.verdict {
            throw RefusedPlan(plan: published.plan, violations: violations)
        }
        guard published.purchaseViolations.isEmpty else {
            throw RefusedPlan(plan: published.plan, violations: published.purchaseViolations)
        }
        return (published, loop)
    }

    private func configuration(_ depth: Depth, for snapshot: ClusterSnapshot) -> ControlLoopConfiguration {
        var configuration: ControlLoopConfiguration = ControlLoopConfiguration(self.settings)
        configuration.epochMillis = self.atSeconds * 1000
        configuration.debounceMillis = 0
        configuration.purchaseDelayMillis = 0
        configuration.pinMillis = 0
        configuration.trustsClaims = true
        if self.records.hasSpending { configuration.spendingIntervalMillis = 30_000 }
        configuration.foreignPods = Set(self.foreign.map(\.state.key))
        configuration.extenderPods = Set(self.foreign.filter(\.asksExtender).map(\.state.key))
        configuration.leavesPodsToAutoscaler = false
        configuration.searchesSavings = depth == .everything
        switch depth {
        case .decisions:
            configuration.planner.skipReports()
        case .moves: (configuration.planner.diagnosedPods, configuration.planner.provesBound) = ([], false)
        case .reasons: (configuration.planner.searchesFixes, configuration.planner.provesBound) = (false, false)
        case .fixes(let namespace):
            (configuration.planner.fixStepLimit, configuration.planner.provesBound) = (.max, false)
            configuration.planner.diagnosedPods = Set(
                snapshot.pods.lazy.filter { $0.node == nil && $0.key.namespace == namespace }.map(\.key))
        case .everything: break
        }
        return configuration
    }

    private func observed(_ snapshot: ClusterSnapshot) -> ObservedCluster {
        let reader: ObservedPodReader = ObservedPodReader(configuration: self.settings)
        let pods: [ObservedPod] = snapshot.pods.map { state in
            var pod: ObservedPod =
                self.stranded[state.key].map { reader.observed($0, state) }
                ?? ObservedPod(state: state, uid: "", version: 0, mechanism: .scheduler)
            pod.followsMove = self.moved.contains(state.key)
            if let grace = self.graces[state.key] { (pod.graceSeconds, pod.terminatesBySeconds) = grace }
            return pod
        }
        return ObservedCluster(
            nodes: snapshot.nodes, pods: pods, groups: snapshot.groups, topology: snapshot.topology,
            budgets: snapshot.budgets, pools: self.pools, claims: self.claims)
    }

    /// Pods that Berth pinned to a node that no longer exists. Berth wrote their node affinity, so the plan reports the
    /// lost node, as the controller does, and not an affinity mismatch. Also the pods whose condition names a lost member,
    /// and the released pods whose binding has failed.
    private static func strandedPods(
        _ objects: [ManifestObject], _ snapshot: ClusterSnapshot
    ) -> [PodKey: ManifestObject] {
        let pods = objects.filter { object in
            guard object.kind == "Pod" else { return false }
            let pin = object.value["metadata"]?["annotations"]?[PlacementMarks.pinnedNode]?.string
            return pin.map { snapshot.nodeIndex(of: NodeName($0)) == nil } ?? false
                || ObservedPodReader.lostMember(namedBy: object) != nil
                || pin != nil && ObservedPodReader.schedulerVerdict(on: object)?.isError == true
        }
        return Dictionary(pods.map { (Self.key(ofPod: $0), $0) }) { $1 }
    }

    private static func key(ofPod object: ManifestObject) -> PodKey {
        PodKey(namespace: object.key.namespace.isEmpty ? "default" : object.key.namespace, name: object.key.name)
    }

    /// The successors of pods that Berth has moved.
    private static func movedPods(_ objects: [ManifestObject]) -> Set<PodKey> {
        let pods = objects.lazy.filter {
            $0.kind == "Pod" && $0.value["metadata"]?["annotations"]?[PlacementMarks.followsMove] != nil
        }
        return Set(pods.map(Self.key))
    }

    /// The pods that are terminating, or whose grace period is not Kubernetes' default.
    private static func podsWithOwnGrace(_ objects: [ManifestObject]) -> [PodKey: ManifestObject] {
        let pods: [ManifestObject] = objects.filter {
            $0.kind == "Pod"
                && ($0.value["metadata"]?["deletionTimestamp"] != nil
                    || $0.value["spec"]?["terminationGracePeriodSeconds"]?.integer ?? 30 != 30)
        }
        return Dictionary(pods.map { (Self.key(ofPod: $0), $0) }) { $1 }
    }
}
