import SchedulingModel

/// Orders the nodes by what they have free, so that a search finds the fullest node that fits.
///
/// `update` must follow every change of a node.
struct NodeIndexes: Sendable {
    /// Free whole devices or free slots: `freeUnits[row * nodeCount + node]`.
    private(set) var freeUnits: [Int32]
    /// For each device resource (pool row), the nodes indexed by their free units.
    private(set) var units: [FreeUnitIndex]
    /// For each device resource (pool row), the nodes indexed by the free shares of their devices. An entry is nil if
    /// no pod has requested a fraction of that resource.
    private(set) var parts: [PartIndex?]
    /// Nodes by the free units of all their devices: pods without devices go first to nodes without devices, then to
    /// those with the fewest free units.
    private(set) var bystanders: FreeUnitIndex
    /// Nodes by free claimable devices. Empty if the cluster has none.
    private(set) var claimable: FreeUnitIndex
    /// A cached hash of each node's size and device loads; 0 if the node has changed since the hash was computed.
    private(set) var deviceFingerprintByNode: [UInt64]
    private(set) var useByNode: [DeviceUse]
    /// The sums over the nodes in use.
    private var inUse: (idleThousandths: Int, deviceCount: Int) = (0, 0)
    private var nodeCount: Int
    private let hasClaimableDevices: Bool

    struct DeviceUse: Sendable {
        var deviceCount: Int32 = 0
        /// Idle devices. Where a plugin picks among shared devices, each free slot counts as its part of one.
        var idleThousandths: Int32 = 0

        var isInUse: Bool { Int(self.idleThousandths) < 1000 * Int(self.deviceCount) }
    }

    /// The numbers of free and of all claimable devices of a node.
    typealias ClaimableCounts = (idle: Int, all: Int)

    init(nodeCount: Int, poolRowCount: Int, hasClaimableDevices: Bool) {
        self.nodeCount = nodeCount
        self.useByNode = Array(repeating: DeviceUse(), count: nodeCount)
        self.hasClaimableDevices = hasClaimableDevices
        self.freeUnits = Array(repeating: 0, count: nodeCount * poolRowCount)
        self.units = Array(repeating: FreeUnitIndex(nodeCount: nodeCount), count: poolRowCount)
        self.parts = Array(repeating: nil, count: poolRowCount)
        self.bystanders = FreeUnitIndex(nodeCount: nodeCount)
        self.claimable = FreeUnitIndex(nodeCount: hasClaimableDevices ? nodeCount : 0)
        self.deviceFingerprintByNode = Array(repeating: 0, count: nodeCount)
    }

    /// - Parameters:
    ///   - freeAmount: The free amount that orders nodes with equal free devices.
    ///   - counts: Nil if no node has claimable devices.
    @inline(__always)
    mutating func update(_ node: Int, _ devices: DeviceTable, freeAmount: Int64, claimable counts: ClaimableCounts?) {
        self.deviceFingerprintByNode[node] = 0
        let level = FreeUnitIndex.level(of: freeAmount)
        var total = 0
        var use = DeviceUse()
        let pools = devices.pools(of: node)
        for pool in pools {
            let row = devices.row(of: pool)
            let free = devices.freeUnits(of: pool)
            total += free
            self.freeUnits[row * self.nodeCount + node] = Int32(clamping: free)
            self.units[row].update(node: node, freeUnits: free, level: level)
            if self.parts[row] != nil { self.parts[row]?.update(node: node, pool: pool, of: devices, level: level) }
            let rule = devices.rule(of: pool)
            use.deviceCount += Int32(devices.devices(of: pool).count)
            use.idleThousandths += Int32(
                clamping: rule.isExclusive
                    ? 1000 * free
                    : rule.isPickedByPlugin
                        ? 1000 * free / Int(max(1, rule.slotsPerDevice)) : 1000 * devices.idleCount(of: pool))
        }
        var hasDevices = !pools.isEmpty
        if let counts {
            self.claimable.update(node: node, freeUnits: counts.idle, level: level)
            hasDevices = hasDevices || counts.all > 0
            total += counts.idle
            use.deviceCount += Int32(counts.all)
            use.idleThousandths += Int32(clamping: 1000 * counts.idle)
        }
        self.setUse(use, of: node)
        self.bystanders.update(node: node, freeUnits: hasDevices ? 1 + total : 0, level: level)
    }

    @inline(__always)
    private mutating func setUse(_ new: DeviceUse, of node: Int) {
        let old = exchange(&self.useByNode[node], with: new)
        if old.isInUse {
            self.inUse.idleThousandths -= Int(old.idleThousandths)
            self.inUse.deviceCount -= Int(old.deviceCount)
        }
        if new.isInUse {
            self.inUse.idleThousandths += Int(new.idleThousandths)
            self.inUse.deviceCount += Int(new.deviceCount)
        }
    }

    /// The share of the devices that is idle on the nodes in use. Two more devices count as idle, so that it is never 0.
    var idleShare: Double { Double(self.inUse.idleThousandths + 2000) / Double(1000 * self.inUse.deviceCount + 2000) }

    /// `update` must follow for an inserted node.
    mutating func apply(_ shift: IndexShift) {
        if !shift.isInsertion { self.setUse(DeviceUse(), of: shift.index) }
        shift.apply(to: &self.useByNode, inserting: DeviceUse())
        for row in self.units.indices.reversed() {
            shift.apply(to: &self.freeUnits, from: row * self.nodeCount, inserting: 0)
            self.units[row].apply(shift)
            self.parts[row]?.apply(shift)
        }
        self.bystanders.apply(shift)
        if self.hasClaimableDevices { self.claimable.apply(shift) }
        self.nodeCount += shift.growth
        // The hashes contain the numbers of device layouts, which may have moved too.
        self.deviceFingerprintByNode = Array(repeating: 0, count: self.nodeCount)
    }

    /// Builds the `PartIndex` of a row, unless it already exists.
    mutating func addParts(of row: Int, _ devices: DeviceTable) {
        if self.parts[row] != nil { return }
        var index = PartIndex(nodeCount: self.nodeCount)
        for node in 0..<self.nodeCount {
            if let pool = devices.pool(on: node, row: row) {
                index.update(node: node, pool: pool, of: devices, level: self.units[row].level(ofNode: node))
            }
        }
        self.parts[row] = index
    }

    mutating func keepDeviceFingerprint(_ fingerprint: UInt64, of node: Int) {
        self.deviceFingerprintByNode[node] = fingerprint
    }
}

extension DeviceTable {
    /// The buckets of a pool's devices in a `PartIndex`.
    func partBits(of pool: Int) -> UInt128 {
        let rule = self.rule(of: pool)
        var bits: UInt128 = 0
        for device in 0..<self.devices(of: pool).count {
            let load = self.loads[self.devices(of: pool).lowerBound + device]
            guard !load.isIdle, !load.isTakenWhole, load.thousandths < 1000,
                rule.isExclusive || load.clientCount < rule.slotsPerDevice
            else { continue }
            bits |= PartIndex.bit(left: self.mostLeft(in: pool, at: device), isCompute: false)
            if rule.memoryMiBPerDevice >= 0 { bits |= PartIndex.bit(left: 1000 - load.thousandths, isCompute: true) }
        }
        return bits
    }
}
