public import KubernetesAPI
package import SchedulingModel

/// A pool that Berth derived from the cluster's own objects, without settings in `berth.yaml`.
public struct FoundPool: Hashable, Sendable {
    public var settings: PoolSettings
    /// The origin of the pool, as text for users: `NodePool gpus`, `AKS node pool gpus`.
    public var source: String
    /// Assumptions about the pool, as text for users.
    public var notes: [String] = []
    /// Why the pool cannot add nodes; nil if it can. If set, `maxNodes` is 0.
    public var closure: String?
    /// The date of the list prices; nil if none are used.
    public var priceDate: String?

    /// The maximum size of a node group that was derived from node labels alone; nil for other pools.
    var mostNodes: Int?
    /// The machine types that the NodePool allows and that are not bought, with the reasons, as text for users.
    var exclusions: [String] = []

    init(_ settings: PoolSettings, source: String) {
        self.settings = settings
        self.source = source
    }

    /// All pools with accelerators, sorted by name: Karpenter NodePools, Cluster API groups, and node groups of EKS,
    /// AKS and GKE.
    ///
    /// - Parameters:
    ///   - objects: All objects of one cluster.
    ///   - isRepeated: True if the caller repeats this search and buys nodes in between. Machine types that currently
    ///     exceed a pool's limits are then kept, because nodes of these types may be starting.
    public static func all(in objects: [ManifestObject], isRepeated: Bool = false) -> [FoundPool] {
        Self.all(in: objects, BerthConfiguration(), isRepeated: isRepeated)
    }

    /// - Parameter configuration: Its catalogue takes precedence over the built-in one.
    package static func all(
        in objects: [ManifestObject], _ configuration: BerthConfiguration, isRepeated: Bool = false
    ) -> [FoundPool] {
        let cluster = FoundObjects(objects, catalog: configuration.catalog)
        let karpenter = objects.filter(Self.isNodePool)
        var pools = karpenter.flatMap { KarpenterNodePool($0, in: cluster, keepsTypes: isRepeated).pools }
        pools += objects.filter(Self.isSource).compactMap { ClusterAPIGroup.pool($0, besides: cluster.nodes) }
        let known = Set(karpenter.map(\.key.name))
        pools += FoundNodeGroup.pools(in: cluster, besides: known, knowsNodePools: isRepeated || !known.isEmpty)
        pools.sort { ($0.settings.name, $0.source) < ($1.settings.name, $1.source) }
        var names: Set<String> = []
        for index in pools.indices {
            let name = pools[index].settings.name
            var number = 2
            while !names.insert(pools[index].settings.name).inserted {
                pools[index].settings.name = "\(name.prefix(60))-\(number)"
                number += 1
            }
            pools[index].settings.catalog = configuration.catalog
            pools[index].completePrices()
            PriceOverlay.apply(cluster.priceOverlays, to: &pools[index])
        }
        return pools
    }

    /// The NodePools and node groups that have accelerators but cannot be bought from, each with its reason.
    package static func omissions(in objects: [ManifestObject], _ configuration: BerthConfiguration) -> [String] {
        self.omittedNodePools(in: objects, configuration) + self.omittedNodeGroups(in: objects)
    }

    /// The node groups that offer only MIG slices. Their machine type says nothing about the slices of a new node.
    package static func omittedNodeGroups(in objects: [ManifestObject]) -> [String] {
        FoundNodeGroup.slicedGroups(among: objects.filter { $0.kind == "Node" })
    }

    /// The NodePools that seem to be for accelerators but cannot be bought from, as sorted text.
    package static func omittedNodePools(in objects: [ManifestObject], _ configuration: BerthConfiguration) -> [String]
    {
        let karpenter = objects.filter(Self.isNodePool)
        guard !karpenter.isEmpty else { return [] }
        let cluster = FoundObjects(objects, catalog: configuration.catalog)
        return karpenter.compactMap { KarpenterNodePool($0, in: cluster, keepsTypes: true).omission }.sorted()
    }

    private static func isNodePool(_ object: ManifestObject) -> Bool {
        object.kind == "NodePool" && object.group == "karpenter.sh"
    }

    /// Whether the object is only needed for finding pools.
    public static func isSource(_ object: ManifestObject) -> Bool {
        Self.isNodePool(object) || FoundObjects.isNodeClass(object) || FoundObjects.isOverlay(object)
            || ["MachineDeployment", "MachinePool"].contains(object.kind) && object.group == "cluster.x-k8s.io"
    }

    /// A notice for the plan's output: which derived pools the plan buys from, and what was assumed about them.
    ///
    /// - Parameter names: The pools that the plan buys from.
    /// - Returns: Nil if the plan buys from none of `pools`.
    public static func doubt(_ pools: [FoundPool], _ names: Set<String>) -> InputDoubt? {
        let used = pools.filter { names.contains($0.settings.name) }
        guard !used.isEmpty else { return nil }
        let dates = Set(used.compactMap(\.priceDate)).sorted()
        let prices = dates.isEmpty ? "" : " at list prices of \(dates.joined(separator: " and "))"
        let notes = Set(used.flatMap(\.notes)).sorted().map { "; \($0)" }.prefix(2).joined()
        return InputDoubt(
            .foundPools,
            "the new nodes in this plan are from \(InputDoubt.list(Set(used.map(\.source)).sorted()))\(prices)\(notes); to change this, edit the berth.yaml that berth pools prints"
        )
    }

    /// Reports why found pools cannot add nodes, although pending pods would fit their machine types.
    ///
    /// - Parameter names: The pools whose machine types fit pending pods.
    public static func closureDoubt(_ pools: [FoundPool], _ names: Set<String>) -> InputDoubt? {
        let closed = pools.filter { names.contains($0.settings.name) }.compactMap { pool in
            pool.closure.map { "\(pool.source) adds no nodes: \($0)" }
        }
        guard !closed.isEmpty else { return nil }
        return InputDoubt(.foundPools, Set(closed).sorted().joined(separator: "; "))
    }

    /// Names the NodePools that were left out; nil if there are none, or if every pending pod gets a node.
    package static func doubt(omitting omissions: [String], _ plan: Plan, _ purchases: PurchasePlan?) -> InputDoubt? {
        guard !omissions.isEmpty, !(purchases?.unserved.isEmpty ?? plan.pending.isEmpty) else { return nil }
        return InputDoubt(
            .foundPools,
            "nothing is bought from \(omissions.joined(separator: "; ")); describe such a pool in berth.yaml")
    }

    /// Names the machine types that the pools leave out; nil unless no offering fits some pod.
    package static func doubt(excludedBy pools: [FoundPool], _ purchases: PurchasePlan?) -> InputDoubt? {
        let texts = Set(pools.flatMap { pool in pool.exclusions.map { "\(pool.source) does not buy \($0)" } })
        guard !texts.isEmpty, purchases?.unserved.contains(where: { $0.reason == .noOfferingFits }) == true else {
            return nil
        }
        return InputDoubt(.foundPools, texts.sorted().joined(separator: "; "))
    }

    /// Names the accelerators of the pools; nil unless a pod that gets no node requests one that no pool or node has.
    package static func doubt(
        offeredBy pools: [FoundPool], _ purchases: PurchasePlan?, _ snapshot: ClusterSnapshot
    ) -> InputDoubt? {
        let offered = Set(
            pools.flatMap { $0.settings.instanceTypes.compactMap($0.settings.machine) }.map(\.deviceResource))
        guard !offered.isEmpty, let unserved = purchases?.unserved else { return nil }
        let requested = unserved.compactMap { snapshot.podIndex(of: $0.pod) }.flatMap {
            snapshot.pods[$0].requests.entries
        }
        let missing = Set(requested.map(\.name).filter(\.isAccelerator)).subtracting(offered).sorted().first { name in
            snapshot.nodes.allSatisfy { $0.allocatable[name] == 0 }
        }
        return missing.map {
            InputDoubt(
                .foundPools,
                "the machines of \(InputDoubt.list(Set(pools.map(\.source)).sorted())) have \(InputDoubt.list(offered.map(\.rawValue).sorted())), not \($0)"
            )
        }
    }

    private static let priceNote: String = "the price of"

    /// Drops what the pool says about the catalogue's prices, because current ones replace them.
    package mutating func dropPriceNotes() {
        self.priceDate = nil
        self.notes.removeAll { $0.hasPrefix(Self.priceNote) }
    }

    /// For each offering without a known price, adds a deliberately high estimate and a note.
    private mutating func completePrices() {
        for type in self.settings.instanceTypes {
            let known = self.settings.catalog[type]
            if let date = known?.priceDate, known?.prices.isEmpty == false { self.priceDate = date }
            let devices = Int64(max(1, self.settings.machine(type)?.deviceCount ?? 1))
            let assumed = known?.prices[.onDemand] ?? Self.dearestPerDevice * devices
            for capacityType in self.settings.capacityTypes where known?.prices[capacityType] == nil {
                guard capacityType != .reserved || self.settings.reservations.isEmpty else { continue }
                var price = PoolSettings.PriceSetting(
                    instanceType: type, capacityType: capacityType,
                    microUSDPerHour: capacityType == .spot ? MachinePrices.guessedSpotPrice(assumed) : assumed)
                price.isEstimate = true
                self.settings.prices.append(price)
                self.notes.append(
                    "\(Self.priceNote) \(type) \(capacityType.rawValue) is unknown, so an estimate is used")
            }
        }
    }

    /// The highest on-demand price per device in the catalogue, in micro-dollars per hour.
    private static let dearestPerDevice: Int64 =
        InstanceCatalog.machines.values.compactMap { machine in
            machine.prices[.onDemand].map { $0 / Int64(max(1, machine.deviceCount)) }
        }.max() ?? 0
}

extension [FoundPool] {
    /// Returns these pools, plus the node groups, zones and machine types in `before` that no longer have any node. A
    /// node group that has scaled to zero therefore stays known.
    public func keeping(_ before: [FoundPool]) -> [FoundPool] {
        let groups = Dictionary(before.filter { $0.mostNodes != nil }.map { ($0.settings.name, $0) }) { first, _ in
            first
        }
        let found = self.map { pool in
            groups[pool.settings.name].map { $0.source == pool.source ? pool.including($0) : pool } ?? pool
        }
        let names = Set(self.map(\.settings.name))
        let empty = groups.values.filter { !names.contains($0.settings.name) }.map { pool in
            var pool = pool
            pool.settings.maxNodes = pool.mostNodes ?? 0
            return pool
        }
        return (found + empty).sorted { ($0.settings.name, $0.source) < ($1.settings.name, $1.source) }
    }
}

extension FoundPool {
    fileprivate func including(_ earlier: FoundPool) -> FoundPool {
        var pool = self
        let old = earlier.settings
        pool.settings.zones = Set(pool.settings.zones + old.zones).sorted()
        let types = old.instanceTypes.filter { !pool.settings.instanceTypes.contains($0) }
        pool.settings.instanceTypes = (pool.settings.instanceTypes + types).sorted()
        pool.settings.machineTypes += old.machineTypes.filter { types.contains($0.name) }
        pool.settings.reservations += old.reservations.filter { !pool.settings.reservations.contains($0) }
        pool.settings.prices += old.prices.filter { types.contains($0.instanceType) }
        return pool
    }
}
