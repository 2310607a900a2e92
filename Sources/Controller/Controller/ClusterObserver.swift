import ClusterImport
import ControlLoop
import KubernetesAPI
import KubernetesClient
import LoopImport
import SchedulingModel

/// Turns the changes in the cache into events for the loop. Not safe for concurrent use.
final class ClusterObserver {
    private var configuration: BerthConfiguration
    /// Whether this controller buys nodes. If so, the loop also gets events about pools and launch claims.
    private var buysNodes: Bool
    /// In a dry run, pools without a provider are included too, because purchases are only shown.
    private let isDryRun: Bool
    private let importer: IncrementalImporter
    private let podReader: ObservedPodReader
    private var requests = RequestImporter()
    private var requestChanges = RequestChanges()
    /// Nil before the first import.
    private var topology: Topology?
    private var surroundings = NodeSurroundings()
    private var poolFindingCount = 0
    private(set) var quotaRoom = QuotaRoom()
    /// The pools that the loop was last given.
    private(set) var declaredPools: [NodePool] = []
    /// Pods whose condition says that they are pending, whether or not that is still true.
    private(set) var reportedAsPending: Set<PodKey> = []
    /// The conditions by which Berth has reported trouble on pods, whether or not that is still true.
    private(set) var falseConditions: Set<HealthCondition.Key> = []

    init(configuration: BerthConfiguration, buysNodes: Bool = false, isDryRun: Bool = false) {
        self.configuration = configuration
        self.buysNodes = buysNodes
        self.isDryRun = isDryRun
        self.importer = IncrementalImporter(configuration: configuration)
        self.importer.expandsOnlyGangs = true
        self.podReader = ObservedPodReader(configuration: configuration)
    }

    /// An observer that has seen nothing, by default with the same settings.
    func restarted(with configuration: BerthConfiguration? = nil) -> ClusterObserver {
        ClusterObserver(
            configuration: configuration ?? self.configuration, buysNodes: self.buysNodes, isDryRun: self.isDryRun)
    }

    /// The number of objects or fields in the cluster that cannot be used.
    var findingCount: Int { self.importer.findingCount + self.poolFindingCount }

    /// The problems of the objects that the last call of `observe` has read.
    var recentFindings: [Finding] { self.importer.recentFindings }

    /// When `observe` is due without a change, in seconds since 1970.
    var nextReviewSeconds: Int64? { self.importer.nextReviewSeconds }

    func takeNotices() -> [PodNotice] { self.importer.takeNotices() }

    var reportSettings: ReportSettings { ReportSettings(self.configuration, pools: self.declaredPools) }

    /// Returns the whole cluster on the first call, and the changes after that.
    ///
    /// Pods that do not exist yet, which a dry run creates from their workloads, are left out because no action on them
    /// is possible. Late members are the exception, because their leader cannot start without them.
    func observe(_ changes: ClusterCache.Changes, atSeconds now: Int64 = 0) -> [Event] {
        self.importer.advance(
            toSeconds: now, quotas: changes.objects.filter(QuotaRoom.isQuota),
            removed: changes.removed.filter(QuotaRoom.isQuota))
        // A StatefulSet deletes a failed pod at once, so a refused pod may already be among the removed objects.
        let refusals = [changes.removed, changes.objects].joined().compactMap(KubeletRefusal.init)
        return refusals.map(Event.podRefused) + self.importChanges(changes)
    }

    private func importChanges(_ changes: ClusterCache.Changes) -> [Event] {
        let isClaim: (ManifestObject) -> Bool = { self.buysNodes && $0.kind == "ConfigMap" }
        self.importer.setListed(changes.listed)
        self.quotaRoom.take(changes.objects, removed: changes.removed)
        // The importer would check planned pods against the quotas after each change.
        let isImported: (ManifestObject) -> Bool = { !isClaim($0) && !QuotaRoom.isQuota($0) }
        var imported = self.importer.take(
            changes.objects.filter(isImported), removed: changes.removed.filter(isImported))
        self.requestChanges = self.requests.take(changes.objects, removed: changes.removed, self.importer, &imported)
        let claims = changes.objects.filter(isClaim).compactMap(LaunchClaimObject.claim)
        for pod in imported.removedPods {
            self.reportedAsPending.remove(pod.key)
            self.noteConditions(nil, of: pod.key)
        }
        let pods = imported.pods.compactMap { pod in
            pod.isLateMember ? ObservedPod(lateMember: pod.state) : pod.object.map { self.observed($0, pod.state) }
        }
        self.surroundings = imported.surroundings ?? self.surroundings
        let isFirst = self.topology == nil
        let topology = imported.topology ?? self.topology ?? Topology()
        defer { self.topology = topology }
        guard !isFirst else {
            return [
                .observed(
                    ObservedCluster(
                        nodes: imported.nodes, pods: pods, groups: imported.groups, topology: topology,
                        budgets: imported.budgets ?? [], pools: self.pools(topology), claims: claims))
            ]
        }
        var events: [Event] = []
        if imported.topology != nil { events.append(.topologyChanged(topology)) }
        if imported.topology != nil || imported.surroundings != nil {
            events.append(.poolsChanged(self.pools(topology)))
        }
        events += imported.removedGroups.map(Event.groupRemoved) + imported.groups.map(Event.groupChanged)
        events += imported.removedPods.map { .podRemoved($0.key, uid: $0.uid) }
        events += pods.map(Event.podChanged)
        // Nodes come after their pods, because the loop looks for a node's pods when it learns of an interruption.
        events += imported.removedNodes.map(Event.nodeRemoved) + imported.nodes.map(Event.nodeChanged)
        events += imported.budgets.map { [.budgetsChanged($0)] } ?? []
        events += changes.removed.filter(isClaim).map { .claimRemoved(token: $0.key.name) }
        return events + claims.map(Event.claimChanged)
    }

    /// Call it after `observe`, with the same changes.
    func ownerChanges(_ changes: ClusterCache.Changes) -> OwnerChanges {
        self.importer.ownerChanges(changes.objects, removed: changes.removed)
    }

    /// Whether Kueue is configured to send requests to Berth.
    var answersRequests: Bool { self.requests.isConfigured }

    /// What the last call of `observe` found about ProvisioningRequests.
    func takeRequestChanges() -> RequestChanges { exchange(&self.requestChanges, with: RequestChanges()) }

    private func observed(_ object: ManifestObject, _ state: PodState) -> ObservedPod {
        if StatusWriter.isReportedAsPending(object.value) {
            self.reportedAsPending.insert(state.key)
        } else {
            self.reportedAsPending.remove(state.key)
        }
        self.noteConditions(object.value["status"]?["conditions"], of: state.key)
        return self.podReader.observed(object, state)
    }

    private func noteConditions(_ conditions: JSONValue?, of pod: PodKey) {
        for kind in HealthCondition.Kind.allCases {
            let condition = conditions?.elements.first { $0["type"]?.string == kind.type }
            if condition?["status"]?.string == "False" {
                self.falseConditions.insert(HealthCondition.Key(pod: pod, kind: kind))
            } else if !self.falseConditions.isEmpty {
                self.falseConditions.remove(HealthCondition.Key(pod: pod, kind: kind))
            }
        }
    }

    /// Takes new prices and limits, and returns the event for the loop; none before the first import.
    func use(_ pools: [PoolSettings]) -> [Event] {
        self.configuration.pools = pools
        self.surroundings = self.importer.use(pools)
        return self.topology.map { [.poolsChanged(self.pools($0))] } ?? []
    }

    var autoscaledPools: Set<String> { Set(self.declaredPools.filter(\.reusesLeavingNodes).map(\.name)) }

    /// Stops buying: from now on the loop has no pools.
    func stopBuying() -> [Event] {
        self.buysNodes = false
        self.declaredPools = []
        return [.poolsChanged([])]
    }

    /// The pools from which this controller buys nodes. In a dry run, all pools.
    private func pools(_ topology: Topology) -> [NodePool] {
        guard self.buysNodes || self.isDryRun else { return [] }
        let bought = Set(self.configuration.pools.filter { $0.provider != nil }.map(\.name))
        let built = NodePoolBuilder(
            configuration: self.configuration, topology: topology, surroundings: self.surroundings
        ).pools()
        self.poolFindingCount = built.findings.count
        self.declaredPools = self.isDryRun ? built.pools : built.pools.filter { bought.contains($0.name) }
        return self.declaredPools
    }
}
