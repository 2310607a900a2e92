import KubernetesAPI
import SchedulingModel

/// All objects except pods, by kind and name, for looking up what other objects refer to.
///
/// Look-ups within `recordingDependencies` are recorded as dependencies.
final class ObjectDirectory {
    /// An object, decoded on first use.
    final class Entry {
        let object: ManifestObject
        private var decoded: (any Sendable)?
        private var isRead = false
        private var knownTraits: WorkloadTraits?
        private(set) var findings: [Finding] = []

        init(_ object: ManifestObject) { self.object = object }

        /// The decoded object; nil if it cannot be decoded. Each object is always decoded as the same type.
        func read<Object: ObjectReadable>(_ type: Object.Type = Object.self) -> Object? {
            if !self.isRead {
                self.isRead = true
                self.decoded = self.object.read(type, into: &self.findings)
            }
            return self.decoded as? Object
        }

        fileprivate func traits(as kind: ObjectKind) -> WorkloadTraits {
            let traits = self.knownTraits ?? WorkloadTraits(self, of: kind)
            self.knownTraits = traits
            return traits
        }
    }

    /// By namespace and name. Empty dictionaries are removed.
    private var entries: [ObjectKind: [String: [String: Entry]]] = [:]
    private var nodes: [String: ImportedNode] = [:]
    private var nodeCountByResource: [ResourceName: Int] = [:]
    private var ungatedLaunchersByJob: [PodGroupKey: Set<String>] = [:]
    private var cardsByNode: [String: [RegisteredDevice]] = [:]
    private var cordonedCardsByNode: [String: [RegisteredDevice]] = [:]
    private var slicesByListAttribute: [String: Set<String>] = [:]
    private var claimsByNode: [String: Set<String>] = [:]
    private var knownOffers = DeviceOffers.Summary()
    /// The kinds that were listed from a running cluster; nil for files.
    private(set) var listedKinds: Set<ObjectKind>?
    /// The number of unfinished pods that use each claim.
    private var userCountByClaim: [ObjectKey: Int] = [:]
    /// The look-ups since `recordingDependencies` was called; nil outside of it.
    private var noted: [Dependency]?
    /// Computed on first use.
    private var knownPriorities: PriorityIndex?
    private var knownNamespaces: NamespaceIndex?
    private var knownFreeVolumes: FreeVolumeIndex?
    private var knownCapacities: [String: [CSIStorageCapacity]]?
    var knownExtendedResources: [ResourceName: String]?
    private var knownSelectors: [String: DeviceClaim.Problem?] = [:]
    private var podCountByNamespace: [String: Int] = [:]
    private var jobs = JobEvictionIndex()
    private var runTimes = RunTimeIndex()
    private var computeDomains = ComputeDomainIndex()
    private var interconnects = InterconnectIndex()

    // MARK: Look-ups

    /// Runs `body`, and also returns everything that it looked up.
    func recordingDependencies<Result>(_ body: () -> Result) -> (result: Result, dependencies: [Dependency]) {
        let before = self.noted
        self.noted = []
        defer { self.noted = before }
        let result = body()
        return (result, self.noted ?? [])
    }

    func note(_ dependency: Dependency) {
        // A long list may repeat a dependency, because a search of all of it would take too long.
        if !(self.noted?.suffix(32).contains(dependency) ?? true) { self.noted?.append(dependency) }
    }

    func node(_ name: String) -> ImportedNode? {
        self.note(Dependency(ObjectKey(.node, "", name)))
        return self.nodes[name]
    }

    func entry(_ kind: ObjectKind, _ namespace: String, _ name: String) -> Entry? {
        self.note(Dependency(ObjectKey(kind, namespace, name)))
        return self.entries[kind]?[namespace]?[name]
    }

    func read<Object: ObjectReadable>(_ kind: ObjectKind, _ namespace: String, _ name: String) -> Object? {
        self.entry(kind, namespace, name)?.read()
    }

    /// The object, without recording the look-up as a dependency.
    func stored<Object: ObjectReadable>(_ kind: ObjectKind, _ namespace: String, _ name: String) -> Object? {
        self.entries[kind]?[namespace]?[name]?.read()
    }

    /// Nil unless the key is that of a NodeClaim with a node.
    func node(ofClaim key: ObjectKey) -> String? {
        key.kind == .nodeClaim ? (self.stored(key.kind, "", key.name) as NodeClaimExpiry?)?.nodeName : nil
    }

    func expirySeconds(ofNode name: String) -> Int64? {
        self.claimsByNode[name]?.compactMap { (self.stored(.nodeClaim, "", $0) as NodeClaimExpiry?)?.seconds }.min()
    }

    func storedObject(_ kind: ObjectKind, _ namespace: String, _ name: String) -> ManifestObject? {
        self.entries[kind]?[namespace]?[name]?.object
    }

    func traits(of workload: ObjectKey) -> WorkloadTraits? {
        self.note(WorkloadTraits.dependency(workload))
        return self.entries[workload.kind]?[workload.namespace]?[workload.name]?.traits(as: workload.kind)
    }

    /// Nil if the Job is not in the input, or if another controller manages it.
    func evictionRules(ofJob key: PodGroupKey) -> JobEvictionRules? {
        self.note(JobEvictionIndex.dependency(key))
        return self.jobs.rules(of: key, self)
    }

    /// The full names of the attributes that some device publishes as a list.
    var listAttributes: Set<String> {
        self.note(Self.listAttributesDependency)
        return Set(self.slicesByListAttribute.keys)
    }

    private static let listAttributesDependency: Dependency = Dependency("the list attributes")

    private func updateListAttributes(_ key: ObjectKey) -> [Dependency] {
        guard key.kind == .resourceSlice else { return [] }
        let before: Set<String> = Set(self.slicesByListAttribute.keys)
        for name in before { self.slicesByListAttribute.move(key.name, from: name, to: nil) }
        if let slice: ResourceSlice = self.stored(key.kind, key.namespace, key.name) {
            for case (let name, .list) in slice.devices.lazy.flatMap(\.attributes) {
                self.slicesByListAttribute[InventoryBuilder.fullName(name, driver: slice.driver), default: []].insert(
                    key.name)
            }
        }
        return Set(self.slicesByListAttribute.keys) == before ? [] : [Self.listAttributesDependency]
    }

    func hasUngatedLauncher(_ job: PodGroupKey) -> Bool {
        self.note(Self.launcher(of: job))
        return self.ungatedLaunchersByJob[job] != nil
    }

    /// - Returns: The dependencies that may have changed.
    func moveUngatedLauncher(_ name: String, from old: PodGroupKey?, to new: PodGroupKey?) -> [Dependency] {
        self.ungatedLaunchersByJob.move(name, from: old, to: new)
        return [old, new].compactMap { $0.map(Self.launcher) }
    }

    private static func launcher(of job: PodGroupKey) -> Dependency { Dependency("the launcher of \(job)") }

    func runTime(ofControllersOf pod: Pod) -> RunTime { self.runTimes.runTime(ofControllersOf: pod, note: self.note) }

    func jobState(of pod: Pod) -> RunTimeIndex.JobState { self.runTimes.jobState(of: pod, note: self.note) }

    /// The ComputeDomain for which NVIDIA's driver creates this ResourceClaimTemplate.
    func computeDomain(ofTemplate name: String, in namespace: String) -> ComputeDomain? {
        let template = ObjectKey(.resourceClaimTemplate, namespace, name)
        self.note(ComputeDomainIndex.dependency(template))
        return self.computeDomains.domain(of: template).flatMap { self.read(.computeDomain, namespace, $0) }
    }

    /// The TPU hosts that the pod selects and that are large enough for it, in no particular order.
    func tpuHosts(for pod: Pod, chipCount: Int) -> [TPUHost] {
        self.note(InterconnectIndex.tpuDependency)
        let affinity = pod.spec.affinity?.requiredNodes.map(NodeSelector.init)
        return self.interconnects.tpuHosts.values.filter {
            ($0.chipCount == 0 || $0.chipCount >= chipCount) && $0.isSelected(by: pod, affinity: affinity)
        }
    }

    /// The number of nodes in the largest NVLink domain; 0 if no node names its domain.
    var largestNVLinkNodeCount: Int {
        self.note(InterconnectIndex.nvlinkDependency)
        return self.interconnects.largestNVLinkNodeCount
    }

    /// The zone label that every node with EFA has, preferably that of a level. Without such nodes, only that of a level.
    func efaZoneLabelKey(in topology: Topology) -> String? {
        self.note(InterconnectIndex.efaDependency)
        let keys: [String]? = self.interconnects.efaZoneLabelKeys
        return topology.levels.map(\.labelKey).first(where: (keys ?? TopologyPreset.zone.labelKeys).contains)
            ?? keys?.first
    }

    /// The syntax error in a CEL device selector; nil if the selector can be parsed. The result is cached.
    func problem(ofSelector text: String) -> DeviceClaim.Problem? {
        if let known = self.knownSelectors[text] { return known }
        let problem = SelectorJudge.problem(of: text)
        self.knownSelectors[text] = .some(problem)
        return problem
    }

    /// Whether there is no object of this kind.
    func isEmpty(_ kind: ObjectKind) -> Bool {
        self.note(Self.presence(of: kind))
        return self.entries[kind] == nil
    }

    /// Sorted by namespace and name.
    func all<Object: ObjectReadable>(_ kind: ObjectKind) -> [Object] {
        self.note(Dependency(kind))
        return (self.entries[kind] ?? [:]).sorted { $0.key < $1.key }
            .flatMap { $0.value.sorted { $0.key < $1.key } }.compactMap { $0.value.read() }
    }

    var priorities: PriorityIndex {
        self.note(Dependency(ObjectKind.priorityClass))
        if let known = self.knownPriorities { return known }
        let priorities = PriorityIndex(self.all(.priorityClass))
        self.knownPriorities = priorities
        return priorities
    }

    var namespaces: NamespaceIndex {
        self.note(Dependency(ObjectKind.namespace))
        if let known = self.knownNamespaces { return known }
        let namespaces = NamespaceIndex(self.all(.namespace), podNamespaces: self.podCountByNamespace.keys)
        self.knownNamespaces = namespaces
        return namespaces
    }

    var freeVolumes: FreeVolumeIndex {
        self.note(Dependency(ObjectKind.volume))
        if let known = self.knownFreeVolumes { return known }
        let volumes = FreeVolumeIndex(self.all(.volume))
        self.knownFreeVolumes = volumes
        return volumes
    }

    func storageCapacities(of storageClass: String) -> [CSIStorageCapacity] {
        self.note(Dependency(ObjectKind.storageCapacity))
        if let known = self.knownCapacities { return known[storageClass] ?? [] }
        let capacities: [CSIStorageCapacity] = self.all(.storageCapacity)
        let byClass = Dictionary(grouping: capacities, by: \.storageClassName)
        self.knownCapacities = byClass
        return byClass[storageClass] ?? []
    }

    var offers: DeviceOffers.Summary {
        self.note(Self.offersDependency)
        return self.knownOffers
    }

    /// The GPUs that node agents registered, by node.
    var registeredCards: [String: [RegisteredDevice]] {
        self.note(Self.cardsDependency)
        return self.cardsByNode
    }

    /// The same as `registeredCards`, but only for nodes that have a cordoned GPU.
    var cordonedCards: [String: [RegisteredDevice]] {
        self.note(Self.cardsDependency)
        return self.cordonedCardsByNode
    }

    /// Whether the objects come from a running cluster. An empty list from a cluster proves that no such object exists,
    /// while files may simply omit the kind.
    var isLive: Bool { self.listedKinds != nil }

    /// Whether nothing is known about a kind: the files have no object of it, or the cluster did not permit listing it.
    func saysNothing(about kind: ObjectKind) -> Bool {
        let isEmpty = self.isEmpty(kind)
        return self.listedKinds.map { !$0.contains(kind) } ?? isEmpty
    }

    /// Whether several pods use the claim.
    func hasSeveralUsers(claim: String, in namespace: String) -> Bool {
        let key = ObjectKey(.volumeClaim, namespace, claim)
        self.note(Self.users(of: key))
        return self.userCountByClaim[key, default: 0] > 1
    }

    /// The resources of which some node has an allocatable amount.
    var offeredResources: Set<ResourceName> { Set(self.nodeCountByResource.filter { $0.value > 0 }.keys) }

    /// All nodes that could be read.
    var nodeStates: [NodeState] { self.nodes.values.map(\.state) }

    var nodeNames: [String] { self.entries[.node]?[""].map { Array($0.keys) } ?? [] }

    /// All objects of the namespace except pods, in no particular order.
    func declarations(in namespace: String) -> [ManifestObject] {
        self.entries.values.flatMap { $0[namespace].map { $0.values.map(\.object) } ?? [] }
    }

    func declarations(of kind: ObjectKind, in namespace: String) -> [ManifestObject] {
        self.entries[kind]?[namespace]?.values.map(\.object) ?? []
    }

    // MARK: Changing

    /// - Parameter object: Nil if it was deleted.
    /// - Returns: The dependencies that changed.
    func put(_ object: ManifestObject?, _ key: ObjectKey) -> [Dependency] {
        let formerNode: String? = self.node(ofClaim: key)
        defer { self.claimsByNode.move(key.name, from: formerNode, to: self.node(ofClaim: key)) }
        let wasEmpty = self.entries[key.kind] == nil
        let traits = key.kind.workload == nil ? nil : self.traits(of: key)
        if let object {
            self.entries[key.kind, default: [:]][key.namespace, default: [:]][key.name] = Entry(object)
        } else if self.entries[key.kind]?[key.namespace]?.removeValue(forKey: key.name) != nil {
            if self.entries[key.kind]?[key.namespace]?.isEmpty ?? false { self.entries[key.kind]?[key.namespace] = nil }
            if self.entries[key.kind]?.isEmpty ?? false { self.entries[key.kind] = nil }
        }
        let isEmpty = self.entries[key.kind] == nil
        if key.kind == .priorityClass { self.knownPriorities = nil }
        if key.kind == .namespace { self.knownNamespaces = nil }
        if key.kind == .volume { self.knownFreeVolumes = nil }
        if key.kind == .storageCapacity { self.knownCapacities = nil }
        if key.kind == .deviceClass { self.knownExtendedResources = nil }
        var changed = [Dependency(key), Dependency(key.kind)]
        if wasEmpty != isEmpty { changed.append(Self.presence(of: key.kind)) }
        if key.kind.workload != nil, traits == nil || traits != self.traits(of: key) {
            changed.append(WorkloadTraits.dependency(key))
        }
        return changed
            + self.jobs.update(key, self) + self.runTimes.put(object, key) + self.updateComputeDomains(key)
            + self.updateListAttributes(key)
    }

    /// Notes a pod that may have failed before its Job has counted it.
    ///
    /// - Parameter old: The pod's last version.
    func noteFailure(of pod: ManifestObject, replacing old: ManifestObject?, isGone: Bool) {
        guard let job = UncountedFailures.job(ofStopped: pod, isGone: isGone) else { return }
        self.jobs.note(pod, of: job, isGone: isGone, wasTracked: old?.isTrackedByJob == true)
    }

    /// - Returns: The dependencies that the noted failures have changed.
    func countFailures() -> [Dependency] { self.jobs.countFailures(self) }

    private func updateComputeDomains(_ key: ObjectKey) -> [Dependency] {
        guard key.kind == .computeDomain else { return [] }
        return self.computeDomains.put(self.stored(key.kind, key.namespace, key.name), key)
    }

    /// The findings from decoding the object. Workloads have none here: their findings are reported when their pods are
    /// generated.
    func findings(about key: ObjectKey) -> [Finding] {
        if key.kind.workload != nil, key.kind.wireType == nil { return [] }
        return self.entries[key.kind]?[key.namespace]?[key.name].map { Self.findings(in: $0) } ?? []
    }

    static func findings(about object: ManifestObject) -> [Finding] { self.findings(in: Entry(object)) }

    private static func findings(in entry: Entry) -> [Finding] {
        if let type = ObjectKind.of(entry.object)?.wireType { _ = entry.read(type) }
        return entry.findings
    }

    /// Counts the pods of a namespace, because a namespace may be known only by its pods.
    ///
    /// - Parameter delta: 1 for an added pod, -1 for a removed one.
    /// - Returns: Whether the set of known namespaces changed.
    func countPod(in namespace: String, by delta: Int) -> Bool {
        let before = self.podCountByNamespace[namespace, default: 0]
        self.podCountByNamespace[namespace] = before + delta == 0 ? nil : before + delta
        guard before == 0 || before + delta == 0 else { return false }
        self.knownNamespaces = nil
        return true
    }

    /// - Returns: The dependencies on all nodes together that changed.
    func put(_ node: ImportedNode?, named name: String) -> [Dependency] {
        let changed = self.interconnects.replace(self.nodes[name]?.state, by: node?.state, named: name)
        let cards = self.cardsByNode[name]
        for (counted, sign) in [(self.nodes[name], -1), (node, 1)] {
            for entry in counted?.state.allocatable.entries ?? [] where entry.amount > 0 {
                self.nodeCountByResource[entry.name, default: 0] += sign
            }
        }
        self.nodes[name] = node
        self.cardsByNode[name] = node.flatMap { $0.cards.isEmpty ? nil : $0.cards }
        self.cordonedCardsByNode[name] = self.cardsByNode[name].flatMap { $0.contains(where: \.isCordoned) ? $0 : nil }
        return cards == self.cardsByNode[name] ? changed : changed + [Self.cardsDependency]
    }

    /// - Returns: The dependency that changed; nil if none did.
    func put(_ offers: DeviceOffers.Summary) -> Dependency? {
        defer { self.knownOffers = offers }
        return offers == self.knownOffers ? nil : Self.offersDependency
    }

    /// - Returns: The dependencies that changed.
    func put(listedKinds kinds: Set<ObjectKind>) -> [Dependency] {
        defer { self.listedKinds = kinds }
        return (self.listedKinds ?? []).symmetricDifference(kinds).map(Self.presence)
    }

    /// - Parameter delta: 1 for a pod that uses the claim, -1 for one that no longer does.
    /// - Returns: The dependency that changed; nil if none did.
    func countUser(ofClaim claim: String, in namespace: String, by delta: Int) -> Dependency? {
        let key = ObjectKey(.volumeClaim, namespace, claim)
        let before = self.userCountByClaim[key, default: 0]
        self.userCountByClaim[key] = before + delta == 0 ? nil : before + delta
        return (before > 1) == (before + delta > 1) ? nil : Self.users(of: key)
    }

    private static func users(of claim: ObjectKey) -> Dependency {
        Dependency([AnyHashable("users"), AnyHashable(claim)])
    }

    private static let cardsDependency = Dependency("cards that agents have registered")

    private static let offersDependency = Dependency("how device resources are handed out")

    private static func presence(of kind: ObjectKind) -> Dependency { Dependency(ObjectKey(kind, "", "")) }
}
