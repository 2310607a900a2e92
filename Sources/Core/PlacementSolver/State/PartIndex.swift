/// An index of nodes by the free share of their devices in use. It finds the fullest device on which a fractional
/// request fits.
///
/// A node is in one bucket for each distinct free share of its devices in the row. Idle devices, and those that are taken whole, are left out.
/// Buckets are 16 thousandths wide. The first 64 are for free memory, and the others for free compute, because either can run out.
struct PartIndex: Sendable {
    private static let width: Int32 = 16
    static let bucketCount = 128

    private var buckets: [NodeBitset]
    private var occupied: UInt128 = 0
    private var countByBucket: [Int32]
    /// The buckets that contain each node, as bits.
    private var bucketsByNode: [UInt128]
    /// The nodes by their idle devices. The free slots of shared devices say little about their free memory.
    private(set) var idleDevices: FreeUnitIndex

    init(nodeCount: Int) {
        self.idleDevices = FreeUnitIndex(nodeCount: nodeCount)
        self.buckets = Array(repeating: NodeBitset(capacity: nodeCount), count: Self.bucketCount)
        self.countByBucket = Array(repeating: 0, count: Self.bucketCount)
        self.bucketsByNode = Array(repeating: 0, count: nodeCount)
    }

    /// The bit of the bucket for a device in use with this free share.
    @inline(__always)
    static func bit(left: Int32, isCompute: Bool) -> UInt128 {
        1 << (max(0, min(left, 999)) / Self.width + (isCompute ? 64 : 0))
    }

    /// - Parameter level: The level of the node's free CPU.
    mutating func update(node: Int, pool: Int, of devices: DeviceTable, level: Int) {
        self.update(node: node, bits: devices.partBits(of: pool))
        self.idleDevices.update(node: node, freeUnits: devices.idleCount(of: pool), level: level)
    }

    /// - Parameter bits: The union of `bit(left:isCompute:)` over the node's devices in use.
    private mutating func update(node: Int, bits: UInt128) {
        let old = self.bucketsByNode[node]
        var changed = old ^ bits
        while changed != 0 {
            let bucket = changed.trailingZeroBitCount
            changed &= changed - 1
            if bits & (1 << bucket) != 0 {
                self.buckets[bucket].insert(node)
                self.countByBucket[bucket] += 1
                self.occupied |= 1 << bucket
            } else {
                self.buckets[bucket].remove(node)
                self.countByBucket[bucket] -= 1
                if self.countByBucket[bucket] == 0 { self.occupied &= ~(1 << bucket) }
            }
        }
        self.bucketsByNode[node] = bits
    }

    mutating func apply(_ shift: IndexShift) {
        if !shift.isInsertion { self.update(node: shift.index, bits: 0) }
        self.idleDevices.apply(shift)
        shift.apply(to: &self.bucketsByNode, inserting: 0)
        for bucket in self.buckets.indices { self.buckets[bucket].apply(shift) }
    }

    /// Visits the `allowed` nodes with a device in use that has about `size` or more left, fullest first, and then those
    /// with an idle device. A node may be visited more than once. See `FreeUnitIndex.visit`.
    @inline(__always)
    func visit(size: Int32, isCompute: Bool, level: Int, allowed: NodeBitset, _ body: (Int, Bool) -> SearchStep) -> Bool
    {
        // A share of memory is rounded down, so the gap may be a thousandth smaller.
        var open = self.occupied & ~(Self.bit(left: size - 1, isCompute: isCompute) - 1)
        if !isCompute { open &= UInt128(UInt64.max) }
        while open != 0 {
            var step: SearchStep?
            _ = self.buckets[open.trailingZeroBitCount].first(in: allowed) { node in
                step = body(node, step == nil)
                return step != .nextNode
            }
            if step == .stop { return true }
            open &= open - 1
        }
        return self.idleDevices.visit(units: 1, level: level, allowed: allowed, body)
    }

    /// Nodes by bucket, in search order.
    var contents: [IndexBucket] {
        (0..<Self.bucketCount).filter { self.occupied & (1 << $0) != 0 }.map { bucket in
            var nodes: [Int] = []
            self.buckets[bucket].forEach { nodes.append($0) }
            return IndexBucket(number: bucket, nodes: nodes)
        }
    }

    /// Compares the nodes that a search finds with those of a new index.
    func checkInvariants(bits: (Int) -> UInt128) {
        var fresh = PartIndex(nodeCount: self.bucketsByNode.count)
        for node in self.bucketsByNode.indices { fresh.update(node: node, bits: bits(node)) }
        precondition(
            self.bucketsByNode == fresh.bucketsByNode, "part buckets of nodes differ from a fresh index")
        let (kept, made) = (self.contents, fresh.contents)
        precondition(kept == made, "a search finds \(kept) by part bucket, in a fresh index \(made)")
        let counts = Dictionary(uniqueKeysWithValues: kept.map { ($0.number, $0.nodes.count) })
        for (bucket, count) in self.countByBucket.enumerated() {
            precondition(Int(count) == counts[bucket, default: 0], "part bucket \(bucket) counts \(count) nodes")
        }
    }
}
