import KubernetesAPI
import SchedulingModel

/// The devices that DRA drivers publish, and which claims hold them, by node.
///
/// Call `note` and `noteUses` for changed objects. Then call `refresh`, which returns the nodes to import again.
final class DeviceCatalog {
    private let objects: ObjectDirectory
    private var poolBySlice: [String: PublishedPool.ID] = [:]
    private var slicesByPool: [PublishedPool.ID: Set<String>] = [:]
    private var pools: [PublishedPool.ID: PublishedPool] = [:]
    private var poolsByNode: [String: Set<PublishedPool.ID>] = [:]
    /// Pools with devices that several nodes can use.
    private var widePools: Set<PublishedPool.ID> = []
    /// The pools that have devices.
    private var poolsByDriver: [String: Set<PublishedPool.ID>] = [:]
    private var interests = ClaimInterests()
    private var builder: InventoryBuilder?
    /// The pods in each claim's `status.reservedFor`.
    private var usersByClaim: [ObjectKey: [PodKey]] = [:]
    private var claimsByUser: [PodKey: Set<ObjectKey>] = [:]
    /// The nodes whose devices each allocated claim holds; a nil node stands for devices that several nodes can use.
    private var nodesByClaim: [ObjectKey: Set<String?>] = [:]
    private var claimsByNode: [String?: Set<ObjectKey>] = [:]

    /// Incremented whenever the devices predicted for new nodes may have changed.
    private(set) var revision = 0

    private var changedSlices: Set<String> = []
    private var changedClaims: Set<ObjectKey> = []
    /// Whether device classes or DeviceTaintRules changed.
    private var changedClasses = false
    /// Claims whose pods changed.
    private var changedUses: Set<ObjectKey> = []

    init(_ objects: ObjectDirectory) { self.objects = objects }

    // MARK: Changes

    func note(_ key: ObjectKey) {
        switch key.kind {
        case .resourceSlice: self.changedSlices.insert(key.name)
        case .deviceClass, .deviceTaintRule: self.changedClasses = true
        case .resourceClaim, .resourceClaimTemplate: self.changedClaims.insert(key)
        default: break
        }
    }

    /// Marks the claims of a changed pod as changed. A claim's devices are counted for the bound pod that uses the
    /// claim, or for the claim itself if there is no such pod, so a change of the pod can affect its claims.
    func noteUses(of pod: Pod?) {
        guard let pod else { return }
        let namespace = pod.metadata.planNamespace
        if !self.claimsByUser.isEmpty {
            self.changedUses.formUnion(self.claimsByUser[PodKey(namespace: namespace, name: pod.metadata.name)] ?? [])
        }
        guard !pod.spec.resourceClaims.isEmpty || pod.claimStatus != nil else { return }
        for name in pod.claimNames { self.changedUses.insert(ObjectKey(.resourceClaim, namespace, name)) }
    }

    /// Applies all changes noted since the last call.
    ///
    /// - Returns: Nodes whose devices may have changed; nil for all nodes.
    func refresh() -> Set<String>? {
        let hasChanged =
            self.changedClasses || !self.changedSlices.isEmpty || !self.changedClaims.isEmpty
            || !self.changedUses.isEmpty
        guard hasChanged else { return [] }
        let drivers = self.publishingDrivers
        var nodes = self.refreshPools()
        // The changed pools may now have their devices on other nodes.
        for key in Set(nodes.flatMap { self.claimsByNode[$0] ?? [] }) { nodes.formUnion(self.noteAllocation(of: key)) }
        var isInterestNew = self.changedClasses
        for key in self.changedClaims {
            if self.interests.put(self.interest(of: key), of: key) { isInterestNew = true }
            nodes.formUnion(self.noteAllocation(of: key))
        }
        for key in self.changedUses { nodes.formUnion(self.nodesByClaim[key] ?? []) }
        self.changedClaims = []
        self.changedUses = []
        self.changedClasses = false
        if isInterestNew { self.builder = nil }
        if isInterestNew || drivers != self.publishingDrivers { self.revision += 1 }
        let isForAll = isInterestNew && !self.pools.isEmpty || nodes.contains(nil)
        return isForAll ? nil : Set(nodes.compactMap(\.self))
    }

    /// - Returns: Nodes for which the changed pools have or had devices.
    private func refreshPools() -> Set<String?> {
        var stale: Set<PublishedPool.ID> = []
        for name in self.changedSlices {
            let slice: ResourceSlice? = self.objects.stored(.resourceSlice, "", name)
            let pool = slice.map { PublishedPool.ID(driver: $0.driver, name: $0.pool.name) }
            if let old = self.poolBySlice[name] {
                stale.insert(old)
                self.slicesByPool[old]?.remove(name)
            }
            self.poolBySlice[name] = pool
            guard let pool else { continue }
            stale.insert(pool)
            self.slicesByPool[pool, default: []].insert(name)
        }
        self.changedSlices = []
        return stale.reduce(into: []) { $0.formUnion(self.rebuild($1)) }
    }

    private func rebuild(_ id: PublishedPool.ID) -> Set<String?> {
        let before = self.pools[id]
        for node in before?.nodeNames ?? [] { self.poolsByNode[node]?.remove(id) }
        self.widePools.remove(id)
        let slices: [ResourceSlice] = (self.slicesByPool[id] ?? []).sorted()
            .compactMap { self.objects.stored(.resourceSlice, "", $0) }
        let pool = slices.isEmpty ? nil : PublishedPool(id, slices)
        self.pools[id] = pool
        let (had, has) = (before?.devices.isEmpty == false, pool?.devices.isEmpty == false)
        self.poolsByDriver.move(id, from: had ? id.driver : nil, to: has ? id.driver : nil)
        for node in pool?.nodeNames ?? [] { self.poolsByNode[node, default: []].insert(id) }
        if pool?.reachesSeveralNodes ?? false { self.widePools.insert(id) }
        return [before, pool].compactMap(\.self).reduce(into: []) { nodes, pool in
            nodes.formUnion(pool.nodeNames.map(Optional.some))
            if pool.reachesSeveralNodes { nodes.insert(nil) }
        }
    }

    private func interest(of key: ObjectKey) -> ClaimInterest? {
        if key.kind == .resourceClaim {
            let claim: ResourceClaim? = self.objects.stored(key.kind, key.namespace, key.name)
            return claim.map { ClaimInterest($0.spec) }
        }
        let template: ResourceClaimTemplate? = self.objects.stored(key.kind, key.namespace, key.name)
        return template.map { ClaimInterest($0.spec) }
    }

    // MARK: Nodes

    func inventory(of node: NodeName, _ labels: [String: String]) -> DeviceInventory? {
        let pools = (self.poolsByNode[node.rawValue] ?? []).union(self.widePools)
        let allocated = self.sharedDevices(on: node)
        if pools.isEmpty, allocated.isEmpty { return nil }
        return self.withBuilder {
            $0.inventory(of: node, labels, pools.compactMap { self.pools[$0] }, allocated: allocated)
        }
    }

    /// The node's devices that are allocated to shared claims that are in use. Further pods that use such a claim have
    /// to run on this node, even if the driver no longer publishes the devices.
    private func sharedDevices(on node: NodeName) -> [DeviceAllocation.Result] {
        (self.claimsByNode[node.rawValue] ?? []).flatMap { key -> [DeviceAllocation.Result] in
            guard let claim: ResourceClaim = self.objects.stored(.resourceClaim, key.namespace, key.name),
                claim.metadata.controller?.kind != "Pod", !claim.reservedFor.isEmpty, let allocation = claim.allocation,
                allocation.onlyNode == node
            else { return [] }
            return allocation.results
        }
        .sorted { ($0.driver, $0.pool, $0.device) < ($1.driver, $1.pool, $1.device) }
    }

    /// The accelerator vendors' DRA drivers that publish devices in this cluster.
    private var publishingDrivers: Set<String> {
        Set(AcceleratorVendor.all.compactMap(\.driver)).filter { self.poolsByDriver[$0] != nil }
    }

    /// Predicts the devices that a new node of this machine type will publish; nil if it will publish none.
    ///
    /// - Parameters:
    ///   - hasPlugin: Whether a device plugin serves the machine's kind of accelerator on some existing node.
    ///   - sharesNVLink: Whether such machines are bought in NVLink domains. Only then is a ComputeDomain channel
    ///     predicted, because its driver may not run on other machines.
    func expectedDevices(of machine: MachineType, hasPlugin: Bool, sharesNVLink: Bool) -> DeviceInventory? {
        guard let driver = machine.expectedDriver else { return nil }
        let isServed =
            machine.deviceDriver != nil || self.publishingDrivers.contains(driver)
            || !hasPlugin && self.objects.hasClass(driver)
        let hasChannel = sharesNVLink && self.objects.hasClass(ComputeDomain.channelClass)
        let node = NodeName("template")
        let pools = [
            hasChannel ? MachineType.channelPool(on: node) : nil,
            isServed ? machine.publishedPool(on: node, self.versions) : nil,
        ].compactMap(\.self)
        return pools.isEmpty ? nil : self.withBuilder { $0.inventory(of: node, [:], pools) }
    }

    /// The version attributes that NVIDIA's DRA driver publishes, taken from any node.
    private var versions: [String: DeviceAttribute] {
        let pool = self.pools.filter { $0.key.driver == MachineType.nvidiaDriver }.min { $0.key < $1.key }?.value
        return pool?.devices.first?.published.attributes.filter { $0.key.hasSuffix("riverVersion") } ?? [:]
    }

    private func withBuilder<Result>(_ body: (inout InventoryBuilder) -> Result) -> Result {
        var builder = self.builder ?? self.makeBuilder()
        // Moves the builder out of `self` while it changes, so that its caches are not copied.
        self.builder = nil
        defer { self.builder = builder }
        return body(&builder)
    }

    private func makeBuilder() -> InventoryBuilder {
        let classes: [DeviceClass] = self.objects.all(.deviceClass)
        var interest = self.interests.all
        // Device classes that serve extended resources such as `nvidia.com/gpu` are used without any claim.
        interest.selections.formUnion(classes.map { DeviceSelection(deviceClass: $0.metadata.name) })
        return InventoryBuilder(
            interest, SelectorJudge(classes, interest),
            DeviceTaintRules(self.objects.all(.deviceTaintRule), classes))
    }

    // MARK: Allocated claims

    /// - Returns: Nodes whose devices the claim holds or held before.
    private func noteAllocation(of key: ObjectKey) -> Set<String?> {
        guard key.kind == .resourceClaim else { return [] }
        let claim: ResourceClaim? = self.objects.stored(.resourceClaim, key.namespace, key.name)
        self.noteUsers(of: key, claim)
        let before = self.nodesByClaim[key] ?? []
        var nodes: Set<String?> = []
        if let node = claim?.allocation?.onlyNode { nodes.insert(node.rawValue) }
        for result in claim?.allocation?.results ?? [] {
            let pool = self.pools[PublishedPool.ID(driver: result.driver, name: result.pool)]
            guard let pool, !pool.reachesSeveralNodes else {
                nodes.insert(nil)
                continue
            }
            nodes.formUnion(pool.nodeNames.map(Optional.some))
        }
        for node in before { self.claimsByNode[node]?.remove(key) }
        for node in nodes { self.claimsByNode[node, default: []].insert(key) }
        self.nodesByClaim[key] = nodes.isEmpty ? nil : nodes
        return before.union(nodes)
    }

    /// Records the pods in the claim's `status.reservedFor`. Such pods do not always name the claim themselves.
    private func noteUsers(of key: ObjectKey, _ claim: ResourceClaim?) {
        for user in self.usersByClaim[key] ?? [] {
            self.claimsByUser[user]?.remove(key)
            if self.claimsByUser[user]?.isEmpty ?? false { self.claimsByUser[user] = nil }
        }
        let users = (claim?.reservedFor ?? []).filter { $0.resource == "pods" }
            .map { PodKey(namespace: key.namespace, name: $0.name) }
        for user in users { self.claimsByUser[user, default: []].insert(key) }
        self.usersByClaim[key] = users.isEmpty ? nil : users
    }

    /// The claims that hold devices of the node although no bound pod uses these claims.
    ///
    /// - Parameter pod: Finds any pod by namespace and name.
    func heldClaims(
        on node: NodeName, _ inventory: DeviceInventory, pod: (String, String) -> Pod?
    ) -> [HeldClaim] {
        let keys = (self.claimsByNode[node.rawValue] ?? []).union(self.claimsByNode[nil] ?? [])
        return keys.sorted { ($0.namespace, $0.name) < ($1.namespace, $1.name) }.compactMap { key in
            let claim: ResourceClaim? = self.objects.stored(.resourceClaim, key.namespace, key.name)
            guard let claim, let allocation = claim.allocation, claim.holdsDevicesWithoutPod(pod: pod) else {
                return nil
            }
            let devices = allocation.devices(in: inventory, on: node, of: claim.spec, claim: 0)
            // If a device of the claim is no longer published, the claim still holds its other devices on this node.
            let isLocal = devices.contains { !inventory.devices[$0.device].isReachedByOthers }
            guard isLocal || devices.count == allocation.results.count, !devices.isEmpty else { return nil }
            var held = HeldClaim(name: "\(key.namespace)/\(key.name)", devices: devices)
            held.isAbandoned = claim.reservedFor.allSatisfy { user in
                guard user.resource == "pods", let pod = pod(key.namespace, user.name) else { return false }
                return pod.spec.nodeName == nil && user.mayBe(pod)
            }
            return held
        }
    }
}

extension ResourceClaim {
    /// Whether the claim holds its devices although no bound pod uses it. This includes a claim whose pods are gone:
    /// kube-scheduler gives its devices to no other claim until the claim is deallocated.
    fileprivate func holdsDevicesWithoutPod(pod: (String, String) -> Pod?) -> Bool {
        !self.reservedFor.contains { user in
            guard user.resource == "pods", let pod = pod(self.metadata.planNamespace, user.name), !pod.isTerminal,
                pod.spec.nodeName != nil, pod.claimNames.contains(self.metadata.name)
            else { return false }
            return user.mayBe(pod)
        }
    }
}

extension ResourceClaim.Consumer {
    /// False for a newer pod with the same name.
    fileprivate func mayBe(_ pod: Pod) -> Bool { self.uid.isEmpty || pod.metadata.uid.map { $0 == self.uid } ?? true }
}
