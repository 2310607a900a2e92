public import KubernetesAPI
import SchedulingModel

/// Turns Kubernetes objects into the planner's model.
///
///     let cluster = ClusterImporter(configuration: configuration).importCluster(objects)
///
/// An unusable object becomes a finding, and all others are still imported. The result does not depend on the order of
/// the objects.
public struct ClusterImporter: Sendable {
    public let configuration: BerthConfiguration

    public init(configuration: BerthConfiguration = BerthConfiguration()) { self.configuration = configuration }

    /// - Parameters:
    ///   - listed: The collections that were listed, if the objects come from a running cluster; nil for files. See
    ///     `IncrementalImporter.setListed`.
    ///   - offers: How the cluster's nodes share devices, if the nodes are not in the input.
    /// - Complexity: O(*n* log *n*) in the number of objects.
    public func importCluster(
        _ input: [ManifestObject], listed: Set<String>? = nil, besides offers: DeviceOffers? = nil
    ) -> ImportedCluster {
        let inventory = ObjectInventory(input)
        let importer = IncrementalImporter(configuration: self.configuration, besides: offers)
        if let listed { importer.setListed(listed) }
        let update = AppliedChanges(inventory.objects, declared: inventory.declaredWorkloads)
        var (objects, standInDoubts) = (update.objects, [InputDoubt]())
        for integration in Integration.all { standInDoubts += integration.removeStandIns(&objects) }
        var jobs = QueuedJobs(inventory)
        jobs.prepare(&objects)
        importer.load(objects)
        let queued = jobs.admit(in: importer)
        var cluster = importer.cluster
        cluster.queued = queued
        cluster.snapshot = NamedNodeReview.reviewed(cluster.snapshot, inventory.objects)
        if !update.rollouts.isEmpty {
            let before = IncrementalImporter(configuration: self.configuration, besides: offers)
            before.load(
                inventory.objects.map { object in
                    ObjectKey(object).flatMap { inventory.declaredWorkloads[$0] ?? nil } ?? object
                })
            cluster.rollouts = update.declaredRollouts(importer, cluster.snapshot, before: before.cluster.snapshot)
        }
        cluster.orderedSets = OrderedStatefulSet.all(in: objects, exported: inventory.objects, cluster.snapshot)
        var further = inventory.findings + inventory.lost + (jobs.kueue?.findings ?? [])
        var nameless: [Finding] = []
        for object in inventory.nameless {
            let found = ObjectDirectory.findings(about: object)
            // Workloads are not decoded until they are expanded, so a missing name may not have a finding yet.
            nameless +=
                found.isEmpty
                ? [
                    Finding(
                        .error, origin: object.origin, object: object.title, field: "metadata.name", found: "nothing",
                        expected: "a name, or generateName")
                ] : found
        }
        further += nameless
        if !further.isEmpty { cluster.findings = (cluster.findings + further).sorted(by: isOrdered) }
        cluster.ignoredKinds = inventory.ignoredKinds
        cluster.doubts =
            inventory.doubts + update.doubts + standInDoubts
            + self.doubts(
                inventory, importer, jobs, running: update.running,
                lost: nameless + importer.lostObjects(cluster.findings))
        return cluster
    }

    private func doubts(
        _ inventory: ObjectInventory, _ importer: IncrementalImporter, _ jobs: QueuedJobs, running: Set<WorkloadID>,
        lost: [Finding]
    ) -> [InputDoubt] {
        var doubts = jobs.doubts
        if let lost = InputDoubt.unreadable(inventory.lost + lost) { doubts.append(lost) }
        if !inventory.namesakes.isEmpty {
            let names = Set(inventory.namesakes).sorted()
            doubts.append(
                InputDoubt(
                    .severalClusters,
                    "the input has different objects with the same name and different UIDs (\(InputDoubt.list(names))): they "
                        + "are from two clusters, or were replaced between two exports; plan each cluster separately",
                    objects: names, isLoss: true))
        }
        if !inventory.conflicts.isEmpty {
            let names = Set(inventory.conflicts).sorted()
            doubts.append(
                InputDoubt(
                    .conflictingObjects,
                    "different manifests have the same name (\(InputDoubt.list(names))), and only one of each is planned; rename "
                        + "or remove the others", objects: names, isLoss: true))
        }
        doubts +=
            UnplannedWorkloads(
                known: jobs.explained(inventory.objects), others: jobs.explained(inventory.others),
                hooks: inventory.laterHooks, running: running
            ).doubts
        if self.configuration.queue.guarantees.isEmpty { doubts += importer.matchingGuarantees(for: inventory.others) }
        return doubts + importer.unplannedPods() + importer.unmetExpectations(besides: inventory.others)
    }
}

extension IncrementalImporter {
    /// The whole cluster in its current state.
    ///
    /// - Complexity: O(*n* log *n*) in the number of objects.
    public var cluster: ImportedCluster {
        let pods = self.pods.values.flatMap(\.values).filter { $0.state != nil }.sorted { $0.key < $1.key }
        let snapshot = ClusterSnapshot(
            nodes: self.objects.nodeStates, pods: pods.compactMap(\.state), groups: self.gangs.values.flatMap(\.groups),
            topology: self.topology, budgets: self.budgets)
        var cluster = ImportedCluster(snapshot: snapshot, findings: self.allFindings(pods))
        cluster.surroundings = self.surroundings ?? self.makeSurroundings()
        return cluster
    }

    private func allFindings(_ pods: [TrackedPod]) -> [Finding] {
        let found =
            self.findings.values.flatMap(\.self) + self.gangFindings.values.flatMap(\.self)
            + self.computeDomainFindings
        return (found + self.expansionFindings + self.unusedLevels + self.unjudgedClaims(pods)).sorted(by: isOrdered)
    }

    private var unusedLevels: [Finding] {
        (self.configuration.topology.levels ?? []).filter { !self.resolver.isOnSomeNode($0.labelKey) }.map { level in
            Finding(
                .warning, origin: ManifestOrigin(file: "configuration"), field: "topology.levels",
                found: "level \(level.name) by label \(level.labelKey), which no node has",
                expected: "labels that nodes have")
        }
    }

    /// One warning for all pods whose volume claims cannot be checked, because the input has no PersistentVolumeClaim.
    private func unjudgedClaims(_ pods: [TrackedPod]) -> [Finding] {
        let index = VolumeIndex(objects: self.objects)
        if index.knowsClaims { return self.unjudgedVolumes(pods, index) + self.unjudgedClasses(pods, index) }
        let waiting = pods.filter { pod in
            pod.state?.node == nil && pod.wire?.spec.volumes.contains(where: \.needsClaim) ?? false
        }
        guard let first = waiting.first, let claim = first.wire.flatMap({ VolumeIndex.claims(of: $0).first }) else {
            return []
        }
        return [
            self.warning(
                about: first,
                found: "claim \(claim), and no PersistentVolumeClaim in the input (\(waiting.count) such pods)",
                expected: "claims and volumes too; without them, volumes are ignored")
        ]
    }

    /// One warning for all pods that need existing volumes, if the input has no PersistentVolume.
    private func unjudgedVolumes(_ pods: [TrackedPod], _ index: VolumeIndex) -> [Finding] {
        guard self.objects.saysNothing(about: .volume) else { return [] }
        let waiting = pods.filter { $0.state?.node == nil }
        let found = waiting.lazy.compactMap { pod in
            pod.wire.flatMap { index.claimOnExistingVolume(of: $0, namespace: pod.key.namespace) }.map { (pod, $0) }
        }.first
        guard let (pod, claim) = found else { return [] }
        return [
            self.warning(
                about: pod,
                found: "claim \(claim), which needs an existing volume, but no PersistentVolume in the input",
                expected: "volumes too; without them, one is assumed to be available on each node")
        ]
    }

    /// One warning for all pods with an unbound claim, if the input has no StorageClass.
    private func unjudgedClasses(_ pods: [TrackedPod], _ index: VolumeIndex) -> [Finding] {
        guard self.objects.saysNothing(about: .storageClass) else { return [] }
        for pod in pods where pod.state?.node == nil {
            guard let claim = pod.wire.flatMap({ index.unboundClaim(of: $0, namespace: pod.key.namespace) }) else {
                continue
            }
            return [
                self.warning(
                    about: pod, found: "claim \(claim), which is not bound, and no StorageClass in the input",
                    expected: "storage classes too; without them, the claim is assumed to get a volume")
            ]
        }
        return []
    }

    private func warning(about pod: TrackedPod, found: String, expected: String) -> Finding {
        let place = self.place(of: pod)
        return Finding(
            .warning, origin: place.origin, object: place.title, field: "spec.volumes", found: found, expected: expected
        )
    }
}

extension Volume {
    /// Whether the pod uses a claim that is not created together with it.
    fileprivate var needsClaim: Bool {
        if case .persistentVolumeClaim = self.source { self.claimTemplate == nil } else { false }
    }
}
