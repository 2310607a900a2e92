/// The bandwidths that are used to predict the time of a ring all-reduce. The configuration can override them.
///
/// The values are approximate, in bytes per second per GPU and direction. Sources: NVIDIA's NVLink generation tables
/// (NVLink 5: 900 GB/s, 4: 450, 3: 300 per direction), 400 Gb/s NDR InfiniBand or EFA (50 GB/s), PCIe Gen 4 × 16.
public struct AllReduceModel: Hashable, Sendable {
    /// The bandwidth of the GPUs or network resources whose name matches a pattern.
    public struct Rate: Hashable, Sendable {
        /// A part of a GPU product's name, or a prefix of a resource name.
        public var pattern: String
        public var bytesPerSecond: Double

        public init(_ pattern: String, bytesPerSecond: Double) {
            self.pattern = pattern
            self.bytesPerSecond = bytesPerSecond
        }
    }

    public var payloadBytes: Int64 = 1 << 30
    /// NVLink bandwidths. The first pattern that occurs in the GPU's product name applies.
    public var nvlinkRates: [Rate] = [
        // Bridges join at most pairs of PCIe cards, and a MIG slice has no NVLink.
        Rate("H100-PCIe", bytesPerSecond: 64e9), Rate("H800-PCIe", bytesPerSecond: 64e9),
        Rate("H100-NVL", bytesPerSecond: 64e9), Rate("H200-NVL", bytesPerSecond: 64e9),
        Rate("V100-PCIE", bytesPerSecond: 16e9), Rate("V100S", bytesPerSecond: 16e9),
        Rate("PCIe", bytesPerSecond: 32e9),
        Rate("PCIE", bytesPerSecond: 32e9), Rate("RTX", bytesPerSecond: 32e9), Rate("-MIG-", bytesPerSecond: 32e9),
        Rate("B200", bytesPerSecond: 900e9), Rate("B300", bytesPerSecond: 900e9), Rate("H100", bytesPerSecond: 450e9),
        Rate("H200", bytesPerSecond: 450e9), Rate("H800", bytesPerSecond: 200e9), Rate("H20", bytesPerSecond: 450e9),
        Rate("A100", bytesPerSecond: 300e9),
        Rate("A800", bytesPerSecond: 200e9), Rate("V100-SXM", bytesPerSecond: 150e9),
        Rate("V100", bytesPerSecond: 16e9),
    ]
    /// Cards without NVLink reach their neighbours in the node over PCIe.
    public var pcieBytesPerSecond = 32e9
    /// The bandwidth between nodes, per unit of an RDMA network resource that a gang member requests.
    public var networkRates: [Rate] = [
        Rate("vpc.amazonaws.com/efa", bytesPerSecond: 12.5e9), Rate("rdma/", bytesPerSecond: 50e9),
        Rate("nvidia.com/rdma", bytesPerSecond: 50e9),
    ]
    /// Each node's bandwidth to other nodes if no gang member requests an RDMA resource.
    public var tcpBytesPerSecondPerNode = 12.5e9

    public init() {}

    public func nvlink(product: String?) -> Double {
        guard let product else { return self.pcieBytesPerSecond }
        return self.nvlinkRates.first { product.contains($0.pattern) }?.bytesPerSecond
            ?? self.pcieBytesPerSecond
    }

    /// Bytes per second between nodes for one member with these requests. Nil if it requests no RDMA network.
    public func network(requests: ResourceAmounts) -> Double? {
        var total = 0.0
        for entry in requests.entries {
            let rate = self.networkRates.first { entry.name.rawValue.hasPrefix($0.pattern) }
            total += (rate?.bytesPerSecond ?? 0) * Double(entry.amount)
        }
        return total > 0 ? total : nil
    }

    /// The time of one ring all-reduce over `gpuCount` GPUs, whose slowest link moves `bytesPerSecond`.
    public func ringSeconds(gpuCount: Int, bytesPerSecond: Double) -> Double {
        guard gpuCount > 1, bytesPerSecond > 0 else { return 0 }
        return 2 * Double(gpuCount - 1) / Double(gpuCount) * Double(self.payloadBytes) / bytesPerSecond
    }
}
