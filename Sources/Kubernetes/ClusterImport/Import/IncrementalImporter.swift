public import KubernetesAPI
import SchedulingModel

/// Imports a cluster, and keeps the result up to date as objects change.
///
///     let importer = IncrementalImporter(configuration: configuration)
///     let all = importer.take(objects)                       // first call: everything is new
///     let changes = importer.take(changed, removed: gone)    // later calls: only what changed
///
/// The result after any changes equals a fresh import of the same objects. `ClusterImporter` uses this class too, so
/// there is only one import path. A node, pod, workload or gang is imported again only if its object changed, or an object that
/// it depends on (`DependencyTracker`). So the cost of a change does not grow with the cluster.
///
/// Not safe for concurrent use.
public final class IncrementalImporter {
    private(set) var configuration: BerthConfiguration
    let objects = ObjectDirectory()
    let devices: DeviceCatalog
    private(set) var topology = Topology()
    var resolver: TopologyResolver
    private let health: HealthImport
    private(set) var declaredTopology = DeclaredTopology()
    private var mustReadDeclaredTopology = true
    /// See `NodeImport.requiredDrivers`.
    private var requiredDrivers: [String] = []
    private var mustReadDrivers: Bool = false
    private var offers: DeviceOffers
    /// Sorted.
    private(set) var budgets: [DisruptionBudget] = []
    /// By namespace and name.
    private(set) var pods: [String: [String: TrackedPod]] = [:]
    private(set) var podsByDaemonSet: [PodKey: Set<String>] = [:]
    var gangs: [GangIdentity: TrackedGang] = [:]
    /// Gangs by `plainKey`, the key that a gang gets if no other gang has the same name.
    var namesakes: [PodGroupKey: [TrackedGang]] = [:]

    private var podDependencies = DependencyTracker<TrackedPod>()
    var gangDependencies = DependencyTracker<TrackedGang>()
    private var staleNodes: Set<String> = []
    private var stalePods: [TrackedPod] = []
    var staleGangs: [TrackedGang] = []
    private var changedPods: [TrackedPod] = []
    /// UIDs of the pods that were removed since the last call.
    private var removedUIDs: [PodKey: String] = [:]

    /// By namespace. Namespaces without workloads are left out.
    var expansions: [String: WorkloadExpansion] = [:]
    var workloadDependencies = DependencyTracker<WorkloadExpansion.Entry>()
    var staleNamespaces: Set<String> = []
    /// The budgets whose pods were told, without what they allow.
    var reviewedBudgets: Set<DisruptionBudget> = []
    var lateQuotas: LateMemberQuotas = LateMemberQuotas()
    /// Namespaces whose new pods were checked against quotas.
    var reviewedNamespaces: Set<String> = []
    /// The maximum number of pods to generate for all workloads together. It limits memory use.
    var maximumExpandedPods: Int = WorkloadExpansion.maximumPods
    /// Whether pods that do not exist yet are needed only as members of gangs. Set it before the first import.
    package var expandsOnlyGangs = false

    /// The number of nodes that GPU feature discovery has labelled.
    private(set) var gpuFeatureNodeCount = 0
    /// The number of nodes that declare each feature, without zeros.
    private(set) var nodeCountByFeature: [String: Int] = [:]
    /// Nil if it has to be computed again.
    private(set) var surroundings: NodeSurroundings?
    private var reportedSurroundings: NodeSurroundings?

    private(set) var findings: [ObjectKey: [Finding]] = [:]
    private(set) var gangFindings: [GangIdentity: [Finding]] = [:]
    /// The findings about the objects and gangs that the last import has read.
    package private(set) var recentFindings: [Finding] = []
    var computeDomainUse = ComputeDomainUse()
    var waits: MemberWaits = MemberWaits()
    /// See `takeNotices`.
    var notices: [PodNotice] = []

    /// - Parameter offers: How the cluster's nodes share devices, if the nodes are not among the objects, as when a
    ///   single pod is imported.
    public init(
        configuration: BerthConfiguration = BerthConfiguration(), besides offers: DeviceOffers? = nil
    ) {
        self.configuration = configuration
        self.health = HealthImport(configuration.health.signals)
        self.devices = DeviceCatalog(self.objects)
        self.resolver = TopologyResolver(configuration.topology)
        self.offers = offers ?? DeviceOffers(configuration)
    }

    /// Sets which collections of a running cluster were listed, for example `persistentvolumeclaims`. If a listed
    /// collection is empty, the cluster has no such object. Without this call the objects are assumed to come from
    /// files, which may omit whole kinds.
    public func setListed(_ plurals: Set<String>) {
        let kinds = ObjectKind.provenEmptyByList.filter { plurals.contains($0.plural) }
        self.objects.put(listedKinds: Set(kinds)).forEach(self.markDependentsStale)
    }

    /// - Parameters:
    ///   - changed: New objects, and new versions of known ones; each object once.
    ///   - removed: Deleted objects, in their last version.
    /// - Complexity: O(*k* log *k*) for *k* changed objects and their dependents.
    public func take(_ changed: [ManifestObject], removed: [ManifestObject] = []) -> ClusterChanges {
        var changes = ClusterChanges()
        self.update(changed, removed: removed, &changes)
        self.reportPods(&changes)
        return changes
    }

    /// Imports without collecting changes, for callers that read the whole `cluster` afterwards.
    func load(_ objects: [ManifestObject]) {
        var changes = ClusterChanges()
        self.update(objects, removed: [], &changes)
    }

    private func update(_ changed: [ManifestObject], removed: [ManifestObject], _ changes: inout ClusterChanges) {
        self.recentFindings = []
        for object in removed {
            guard let key = ObjectKey(object) else { continue }
            if key.kind == .pod { self.removedUIDs[PodKey(namespace: key.namespace, name: key.name)] = object.uid }
            if key.kind == .pod { self.noteFailure(of: object, key, isGone: true) }
            self.put(nil, key, &changes)
        }
        for object in changed {
            if let key = ObjectKey(object) { self.put(object, key, &changes) }
        }
        self.objects.countFailures().forEach(self.markDependentsStale)
        self.importNodes(&changes)
        self.expandWorkloads()
        self.countPods()
        if !self.objects.isEmpty(.resourceQuota) || !self.reviewedNamespaces.isEmpty { self.reviewQuotas() }
        self.importPods()
        self.importGangs(&changes)
        self.reviewLateMembers()
        if changes.budgets != nil { changes.budgets = self.budgets }
        if let budgets = changes.budgets { self.reviewLateBudgets(budgets) }
        self.updateSurroundings(&changes)
    }

    /// Replaces the configured pools, for pools that were discovered or updated after startup.
    ///
    /// - Returns: What the cluster adds to new nodes of these pools.
    package func use(_ pools: [PoolSettings]) -> NodeSurroundings {
        self.configuration.pools = pools
        let surroundings = self.makeSurroundings()
        self.reportedSurroundings = surroundings
        return surroundings
    }

    private func updateSurroundings(_ changes: inout ClusterChanges) {
        guard self.surroundings == nil else { return }
        let surroundings = self.makeSurroundings()
        self.surroundings = surroundings
        guard surroundings != self.reportedSurroundings else { return }
        self.reportedSurroundings = surroundings
        changes.surroundings = surroundings
    }

    private func countFeatures(_ declared: Set<String>, labels: [String: String], by delta: Int) {
        for feature in declared {
            let before = self.nodeCountByFeature[feature] ?? 0
            self.nodeCountByFeature[feature] = before + delta > 0 ? before + delta : nil
            if before == 0 || before + delta == 0 { self.surroundings = nil }
        }
        guard labels[Self.gpuFeatureLabel] != nil else { return }
        let hadSome = self.gpuFeatureNodeCount > 0
        self.gpuFeatureNodeCount += delta
        if hadSome != (self.gpuFeatureNodeCount > 0) { self.surroundings = nil }
    }

    private func put(_ object: ManifestObject?, _ key: ObjectKey, _ changes: inout ClusterChanges) {
        if key.kind == .pod { return self.putPod(object, key) }
        if key.kind.subject == .queues { return }
        if key.kind.subject == .topology { self.mustReadDeclaredTopology = true }
        if key.kind == .csiDriver || key.kind == .csiNode { self.mustReadDrivers = true }
        let formerNode: String? = self.objects.node(ofClaim: key)
        let dependencies = self.objects.put(object, key)
        self.staleNodes.formUnion([formerNode, self.objects.node(ofClaim: key)].compactMap(\.self))
        var found = self.objects.findings(about: key)
        if let object, key.kind.workload != nil {
            found += DeadlineAnnotations.findings(ofWorkload: object) + StopCostReader.findings(ofWorkload: object)
        }
        if let object, key.kind == .cronJob { found += StopCostReader.findings(ofCronJob: object) }
        if let object { found += KeyReview.findings(in: object) }
        self.setFindings(found, about: key)
        if key.kind == .node || key.kind == .csiNode || key.kind == .nodeResourceTopology {
            // Most node updates do not affect the node's pods. `importNodes` marks the pods stale if the imported node
            // has really changed.
            self.staleNodes.insert(key.name)
        } else {
            dependencies.forEach(self.markDependentsStale)
            if key.kind.subject == .devices {
                self.devices.note(key)
            } else if !key.kind.isClusterWide {
                self.noteDeclaration(object, key)
            }
            dependencies.forEach(self.markWorkloadsStale)
        }
        // The empty list only marks the budgets as changed. `update` fills them in after all objects are stored.
        if key.kind == .budget, self.importBudget(key) { changes.budgets = [] }
        if key.kind == .daemonSet { self.surroundings = nil }
    }

    /// Marks all pods and gangs that have this dependency to be imported again.
    private func markDependentsStale(of dependency: Dependency) {
        for pod in self.podDependencies.dependents(of: dependency) { self.markStale(pod) }
        for gang in self.gangDependencies.dependents(of: dependency) { self.markStale(gang) }
    }

    private func setFindings(_ found: [Finding], about key: ObjectKey) {
        if !found.isEmpty { self.findings[key] = found } else if !self.findings.isEmpty { self.findings[key] = nil }
        self.recentFindings += found
    }

    func setFindings(_ found: [Finding], about gang: GangIdentity) {
        if !found.isEmpty || !self.gangFindings.isEmpty { self.gangFindings[gang] = found.isEmpty ? nil : found }
        self.recentFindings += found
    }

    func markStale(_ gang: TrackedGang) {
        if gang.isStale { return }
        gang.isStale = true
        self.staleGangs.append(gang)
    }

    func markStale(_ pod: TrackedPod) {
        if pod.isStale { return }
        pod.isStale = true
        self.stalePods.append(pod)
    }

    /// The number of findings about objects that could not be used as they are.
    public var findingCount: Int {
        self.findings.values.reduce(self.expansionFindings.count) { $0 + $1.count }
            + self.gangFindings.values.reduce(self.computeDomainFindings.count) { $0 + $1.count }
    }

    /// - Returns: Whether the budget has changed. Most of its status does not matter here.
    private func importBudget(_ key: ObjectKey) -> Bool {
        let wire: PodDisruptionBudget? = self.objects.stored(.budget, key.namespace, key.name)
        let (new, count) = (wire.map { [DisruptionBudget($0)] } ?? [], self.budgets.count)
        let start = ClusterSnapshot.position(in: count) { self.budgets[$0].key < (key.namespace, key.name) } ?? count
        let end = start < count && self.budgets[start].key == (key.namespace, key.name) ? start + 1 : start
        guard self.budgets[start..<end] != new[...] else { return false }
        self.budgets.replaceSubrange(start..<end, with: new)
        return true
    }

    // MARK: Nodes

    private func importNodes(_ changes: inout ClusterChanges) {
        var names = self.staleNodes
        self.staleNodes = []
        let hasNewDeclarations: Bool = self.mustReadDeclaredTopology
        let mustCountAllNodes = self.readDeclaredTopology()
        if self.readRequiredDrivers() || mustCountAllNodes { names.formUnion(self.objects.nodeNames) }
        let deviceRevision = self.devices.revision
        names.formUnion(self.devices.refresh() ?? Set(self.objects.nodeNames))
        if self.devices.revision != deviceRevision { self.surroundings = nil }
        for name in names {
            if let known = self.objects.node(name) {
                if !mustCountAllNodes { self.resolver.count(known.state.labels, by: -1) }
                self.countFeatures(known.state.declaredFeatures, labels: known.state.labels, by: -1)
            }
            if let node: Node = self.objects.read(.node, "", name) {
                self.resolver.count(self.declaredTopology.labels(of: node), by: 1)
                self.countFeatures(Set(node.declaredFeatures), labels: node.metadata.labels, by: 1)
            }
        }
        let topology = names.isEmpty && !hasNewDeclarations ? self.topology : self.resolver.topology
        if mustCountAllNodes { for gang in self.gangs.values { self.markStale(gang) } }
        if topology != self.topology {
            self.topology = topology
            changes.topology = topology
            names = names.union(self.objects.nodeNames)
            for gang in self.gangs.values { self.markStale(gang) }
        }
        let nodeImport = NodeImport(
            topology: topology, declared: self.declaredTopology, rules: DeviceRules(self.configuration),
            health: self.health, objects: self.objects, devices: self.devices, requiredDrivers: self.requiredDrivers,
            pod: self.existingPod)
        for name in names {
            let wire: Node? = self.objects.read(.node, "", name)
            let (known, node) = (self.objects.node(name), wire.map(nodeImport.node))
            guard node != known else { continue }
            if let known { self.offers.count(known.state, by: -1) }
            if let node { self.offers.count(node.state, by: 1) }
            self.objects.put(node, named: name).forEach(self.markDependentsStale)
            let key = ObjectKey(.node, "", name)
            self.markDependentsStale(of: Dependency(key))
            if let node { changes.nodes.append(node.state) } else { changes.removedNodes.append(NodeName(name)) }
            guard let entry = self.objects.entry(.node, "", name) else { continue }
            let place = (entry.object.origin, entry.object.title)
            let found: [Finding] = entry.findings + KeyReview.findings(in: entry.object)
            self.setFindings(found + (node?.problems ?? []).map { $0.finding(at: place) }, about: key)
        }
        if let dependency = self.objects.put(self.offers.summary) {
            self.markDependentsStale(of: dependency)
        }
    }

    /// An export without CSINodes does not show where the drivers run, so none is required then.
    ///
    /// - Returns: Whether the required drivers changed.
    private func readRequiredDrivers() -> Bool {
        guard exchange(&self.mustReadDrivers, with: false) else { return false }
        let drivers: [CSIDriver] = self.objects.saysNothing(about: .csiNode) ? [] : self.objects.all(.csiDriver)
        let names = drivers.filter(\.isRequiredOnNode).map(\.metadata.name)
        return exchange(&self.requiredDrivers, with: names) != names
    }

    /// - Returns: Whether the declared topology changed. The nodes' labels then have to be counted again.
    private func readDeclaredTopology() -> Bool {
        guard self.mustReadDeclaredTopology else { return false }
        self.mustReadDeclaredTopology = false
        let declared = DeclaredTopology(self.objects)
        guard declared != self.declaredTopology else { return false }
        self.declaredTopology = declared
        self.resolver = TopologyResolver(self.configuration.topology, declared: declared)
        return true
    }

    // MARK: Pods

    private func putPod(_ object: ManifestObject?, _ key: ObjectKey) {
        let pod = self.pod(PodKey(namespace: key.namespace, name: key.name))
        if let object { self.noteFailure(of: object, key, isGone: false) }
        let before = pod.object == nil ? nil : pod.wire
        let isNewOrGone = pod.object == nil || object == nil
        if !pod.knownNotices.isEmpty, pod.object?.uid != object?.uid { pod.knownNotices = [] }
        pod.object = object
        pod.readFindings = []
        pod.wire = object.flatMap { $0.read(Pod.self, into: &pod.readFindings) }
        self.markStale(pod)
        self.devices.noteUses(of: before)
        self.devices.noteUses(of: pod.wire)
        if isNewOrGone || before?.metadata != pod.wire?.metadata || before?.phase != pod.wire?.phase {
            self.notePod(at: pod.key, replacing: before, by: pod.wire)
            self.podsByDaemonSet.move(key.name, from: before?.daemonSet, to: pod.wire?.daemonSet)
        }
    }

    private func noteFailure(of pod: ManifestObject, _ key: ObjectKey, isGone: Bool) {
        self.objects.noteFailure(of: pod, replacing: self.pods[key.namespace]?[key.name]?.object, isGone: isGone)
    }

    /// The pod as it exists in the cluster; nil for a pod that its controller has yet to create.
    func existingPod(_ namespace: String, _ name: String) -> Pod? {
        self.pods[namespace]?[name].flatMap { $0.object == nil ? nil : $0.wire }
    }

    func pod(_ key: PodKey) -> TrackedPod {
        if let known = self.pods[key.namespace]?[key.name] { return known }
        let pod = TrackedPod(key)
        self.pods[key.namespace, default: [:]][key.name] = pod
        return pod
    }

    private func countPods() {
        for pod in self.stalePods {
            self.countClaims(of: pod)
            self.countLauncher(pod)
            guard pod.isPresent != pod.isCounted else { continue }
            pod.isCounted = pod.isPresent
            if self.objects.countPod(in: pod.key.namespace, by: pod.isPresent ? 1 : -1) {
                self.markDependentsStale(of: Dependency(ObjectKind.namespace))
            }
        }
    }

    private func countLauncher(_ pod: TrackedPod) {
        let job =
            pod.wire?.isUngatedLauncher(gate: self.configuration.placementGate) == true ? pod.wire?.launchedJob : nil
        guard job != pod.countedLaunch else { return }
        self.objects.moveUngatedLauncher(pod.key.name, from: exchange(&pod.countedLaunch, with: job), to: job)
            .forEach(self.markDependentsStale)
    }

    /// Updates the number of pods that use each of this pod's PersistentVolumeClaims. A volume is counted differently
    /// if several pods use its claim.
    private func countClaims(of pod: TrackedPod) {
        let claims = pod.wire.map { $0.isTerminal ? [] : Set(VolumeIndex.claims(of: $0)).sorted() } ?? []
        guard claims != pod.countedClaims else { return }
        let changes = pod.countedClaims.map { ($0, -1) } + claims.map { ($0, 1) }
        pod.countedClaims = claims
        for (claim, delta) in changes {
            let dependency = self.objects.countUser(ofClaim: claim, in: pod.key.namespace, by: delta)
            if let dependency { self.markDependentsStale(of: dependency) }
        }
    }

    private func importPods() {
        let podImport = PodImport(self.configuration, self.objects)
        let conventions = self.conventions
        // Sorted, because neighbouring pods often have the same template, which is faster to import.
        let stale = self.stalePods.sorted { $0.key < $1.key }
        self.stalePods = []
        for pod in stale { self.importPod(pod, podImport, conventions) }
    }

    private func importPod(_ pod: TrackedPod, _ podImport: PodImport, _ conventions: GangConventions) {
        var found = pod.readFindings
        let (claim, dependencies) = self.objects.recordingDependencies { () -> GangClaim? in
            pod.state = nil
            guard var wire = pod.wire else { return nil }
            if let object = pod.object, wire.isManifest { wire.refusal = self.refusal(of: object) }
            switch podImport.pod(wire, isExpanded: pod.object == nil, refusal: pod.refusal) {
            case .nothing: return wire.phase == .succeeded ? conventions.claim(of: wire) : nil
            case .unknownNode(let problem):
                found.append(problem.finding(at: self.place(of: pod)))
                return nil
            case .pod(let imported):
                if !imported.problems.isEmpty {
                    let place = self.place(of: pod)
                    found += imported.problems.map { $0.finding(at: place) }
                }
                pod.state = imported.state
                pod.causeOfJob = imported.state.stopCost.sharedCause
                pod.hasOwnRefusal = imported.state.refusesDisruption
                self.reviewLateMarks(of: pod)
                let claim = conventions.claim(of: wire)
                found += self.reviewUnreadParts(of: pod, isGangMember: claim != nil)
                pod.peerAnswer = claim == nil ? nil : PeerAnswer(of: wire, self.objects)
                pod.isLateMember =
                    pod.object == nil && pod.request == nil && claim != nil && conventions.isCreatedAfterLeader(wire)
                // The start of any other pod should not cost a scheduling cycle.
                if let object = pod.object, imported.state.node != nil,
                    imported.state.usesDevices || claim != nil || wire.launchedGang != nil,
                    var stall = Stall(of: wire, status: object.value["status"], self.objects)
                {
                    if claim == nil { stall.launchedGang = wire.launchedGang }
                    pod.state?.stall = stall
                } else if pod.object != nil, imported.state.node == nil, claim == nil, let gang = wire.launchedGang,
                    let created = wire.metadata.creationSeconds
                {
                    var stall = Stall(.launcherPending, sinceSeconds: created)
                    stall.launchedGang = gang
                    pod.state?.stall = stall
                }
                return claim
            }
        }
        self.podDependencies.record(dependencies, of: pod, before: pod.dependencies)
        pod.dependencies = dependencies
        pod.isStale = false
        self.setFindings(found, about: ObjectKey(.pod, pod.key.namespace, pod.key.name))
        self.join(pod, claim)
        self.markChanged(pod)
        if !pod.isPresent { self.pods[pod.key.namespace]?[pod.key.name] = nil }
    }

    /// Why the API server would refuse the manifest of a pod; nil if it would not.
    private func refusal(of object: ManifestObject) -> Pod.Refusal? {
        let namespace = object.key.namespace.nonEmpty ?? "default"
        return object.refusal
            ?? PodSecurity(self.objects.read(.namespace, "", namespace))?.refusal(of: object)
    }

    /// Where findings about the pod are reported. For a pod that does not exist yet, this is the object that creates
    /// it.
    func place(of pod: TrackedPod) -> (origin: ManifestOrigin, title: String) {
        if let object = pod.object { return (object.origin, object.title) }
        let origin = self.workload(controlling: pod)?.origin
        return (origin ?? ManifestOrigin(file: "pods that controllers would create"), "Pod \(pod.key)")
    }

    /// Nil if the pod has no controller, or if that is not in the input.
    func workload(controlling pod: TrackedPod) -> ManifestObject? {
        pod.wire?.metadata.controller.flatMap { owner in
            (WorkloadObject.kindsByName[owner.kind] ?? []).lazy
                .compactMap { self.objects.entry($0, pod.key.namespace, owner.name)?.object }.first
        }
    }

    func markChanged(_ pod: TrackedPod) {
        if pod.isChanged { return }
        pod.isChanged = true
        self.changedPods.append(pod)
    }

    private func reportPods(_ changes: inout ClusterChanges) {
        changes.pods.reserveCapacity(self.changedPods.count)
        for pod in self.changedPods {
            pod.isChanged = false
            if pod.isReported, pod.state == nil || pod.object == nil {
                changes.removedPods.append((pod.key, self.removedUIDs[pod.key] ?? pod.object?.uid ?? ""))
            }
            if let state = pod.state {
                changes.pods.append(
                    ClusterChanges.Pod(
                        state: state, object: pod.object, isLateMember: pod.isLateMember && !pod.isBeyondQuota))
            }
            pod.isReported = pod.state != nil
        }
        self.changedPods = []
        self.removedUIDs = [:]
    }
}
