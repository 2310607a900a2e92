import BerthSettings
public import SchedulingModel

/// The price and the pool of running nodes, found by their labels.
public struct NodePrices: Sendable {
    private let prices: [OfferingKey: Int64]

    /// - Parameter pools: Their prices take precedence over list prices.
    public init(_ pools: [NodePool]) {
        self.prices = Dictionary(pools.flatMap(\.offerings).map { ($0.key, $0.pricePerHourMicroUSD) }) { first, _ in
            first
        }
    }

    /// Dollars per hour; nil if neither the pools nor the catalogue know the machine.
    public func dollarsPerHour(of node: NodeState) -> Double? {
        guard let type = node.labels["node.kubernetes.io/instance-type"] else { return nil }
        let terms = NodeState.isSpot(node.labels) ? CapacityType.spot : .onDemand
        let zone = node.labels["topology.kubernetes.io/zone"] ?? ""
        func price(_ terms: CapacityType) -> Int64? {
            self.prices[OfferingKey(instanceType: type, zone: zone, capacityType: terms)]
                ?? self.prices.filter { $0.key.instanceType == type && $0.key.capacityType == terms }.values.max()
        }
        // A reservation without a price of its own costs nothing more to use, but it is not free.
        let reserved: Int64? = node.labels["karpenter.sh/capacity-type"] == "reserved" ? price(.reserved) : nil
        let own: Int64? = reserved.flatMap { $0 > 0 ? $0 : nil } ?? price(terms)
        let listed = InstanceCatalog.machines[type]?.prices
        return (own ?? listed?[terms] ?? listed?[.onDemand]).map { Double($0) / 1e6 }
    }

    /// Dollars per hour for one GPU of this model: the lowest price on demand in the pools, or else in the catalogue.
    ///
    /// - Parameter model: As the driver spells it, such as `NVIDIA A10G`.
    package func dollarsPerCardHour(of model: String) -> Double? {
        func plain(_ name: String) -> String { name.lowercased().filter { $0.isLetter || $0.isNumber } }
        func lowest(_ prices: [(type: String, price: Int64?)]) -> Double? {
            prices.compactMap { type, price -> Double? in
                guard let price, DeviceMemoryTable.product(instanceType: type).map(plain) == plain(model),
                    let count = InstanceCatalog.machines[type]?.deviceCount, count > 0
                else { return nil }
                return Double(price) / 1e6 / Double(count)
            }.min()
        }
        return lowest(self.prices.filter { $0.key.capacityType == .onDemand }.map { ($0.key.instanceType, $0.value) })
            ?? lowest(InstanceCatalog.machines.map { ($0.key, $0.value.prices[.onDemand]) })
    }

    public static func poolName(of node: NodeState) -> String? {
        node.labels[NodePool.label] ?? FoundNodeGroup.name(in: node.labels)
    }
}
