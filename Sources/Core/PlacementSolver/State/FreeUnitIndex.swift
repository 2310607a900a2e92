/// An index of nodes by free units (idle devices or free slots), then by free CPU. It quickly finds the fullest node
/// that fits.
///
/// Free CPU is grouped into levels, four per doubling, so that a search skips nodes with free devices but too little
/// CPU.
///
/// - Complexity: Moving a node is O(1). Finding one costs a step per non-empty bucket, *n*/4096 per bucket searched,
///   and the nodes tried.
struct FreeUnitIndex: Sendable {
    /// Nodes with more free units than this share the last bucket.
    static let largestUnits = 128
    static let levelCount = 64

    private let wordCount: Int
    private let summaryCount: Int
    /// The storage position of each bucket: its words start at this value times `wordCount`. -1 if the bucket has never
    /// contained a node. The bucket number is `units * levelCount + level`.
    private var storage: [Int32] = []
    private var words: [UInt64] = []
    /// Bit *w* is set if word *w* of the bucket is not zero.
    private var summaries: [UInt64] = []
    /// For each number of units the levels that contain nodes, as bits.
    private var levels: [UInt64] = []
    private var bucketByNode: [Int32]
    private var countByBucket: [Int32] = []

    /// - Parameter nodeCount: The number of nodes in the cluster. The index starts empty; `update` adds the nodes.
    init(nodeCount: Int) {
        self.wordCount = (nodeCount + 63) / 64
        self.summaryCount = (self.wordCount + 63) / 64
        self.bucketByNode = Array(repeating: -1, count: nodeCount)
    }

    /// The level of an amount on a logarithmic scale, with four levels per doubling. Amounts of a higher level are
    /// larger, and amounts of the same level differ by less than a quarter.
    @inline(__always)
    static func level(of amount: Int64) -> Int {
        guard amount > 0 else { return 0 }
        // Levels start at the amount 64; smaller amounts are negligible and get level 0.
        let shifted = max(UInt64(amount) >> 4, 4)
        let exponent = 63 - shifted.leadingZeroBitCount
        let mantissa = Int(shifted >> UInt64(exponent - 2)) & 3
        return min(Self.levelCount - 1, (exponent - 2) * 4 + mantissa)
    }

    @inline(__always)
    mutating func update(node: Int, freeUnits: Int, level: Int) {
        let units = max(0, min(freeUnits, Self.largestUnits))
        let new = Int32(units * Self.levelCount + level)
        let old = self.bucketByNode[node]
        guard new != old else { return }
        if old >= 0 { self.remove(node, from: Int(old)) }
        self.insert(node, into: Int(new))
        self.bucketByNode[node] = new
    }

    /// An inserted node is in no bucket until `update`.
    mutating func apply(_ shift: IndexShift) {
        if !shift.isInsertion, case let bucket = Int(self.bucketByNode[shift.index]), bucket >= 0 {
            self.remove(shift.index, from: bucket)
        }
        shift.apply(to: &self.bucketByNode, inserting: -1)
        guard (self.bucketByNode.count + 63) / 64 == self.wordCount else { return self.resizeBuckets() }
        for bucket in self.storage.indices where self.countByBucket[bucket] > 0 {
            let place = Int(self.storage[bucket])
            let (firstWord, firstSummary) = (place * self.wordCount, place * self.summaryCount)
            shift.apply(toBits: &self.words, in: firstWord..<firstWord + self.wordCount)
            for summary in 0..<self.summaryCount { self.summaries[firstSummary + summary] = 0 }
            for word in 0..<self.wordCount where self.words[firstWord + word] != 0 {
                self.summaries[firstSummary + word >> 6] |= 1 << UInt64(word & 63)
            }
        }
    }

    private mutating func resizeBuckets() {
        let buckets = self.bucketByNode
        self = FreeUnitIndex(nodeCount: buckets.count)
        self.bucketByNode = buckets
        for (node, bucket) in buckets.enumerated() where bucket >= 0 { self.insert(node, into: Int(bucket)) }
    }

    private mutating func remove(_ node: Int, from bucket: Int) {
        let place = Int(self.storage[bucket])
        let word = place * self.wordCount + node >> 6
        self.words[word] &= ~(1 << UInt64(node & 63))
        if self.words[word] == 0 {
            self.summaries[place * self.summaryCount + node >> 12] &= ~(1 << UInt64(node >> 6 & 63))
        }
        self.countByBucket[bucket] -= 1
        if self.countByBucket[bucket] == 0 {
            self.levels[bucket / Self.levelCount] &= ~(1 << UInt64(bucket % Self.levelCount))
        }
    }

    private mutating func insert(_ node: Int, into bucket: Int) {
        if bucket >= self.storage.count { self.grow(toHold: bucket) }
        if self.storage[bucket] < 0 { self.allocate(bucket) }
        let place = Int(self.storage[bucket])
        self.words[place * self.wordCount + node >> 6] |= 1 << UInt64(node & 63)
        self.summaries[place * self.summaryCount + node >> 12] |= 1 << UInt64(node >> 6 & 63)
        if self.countByBucket[bucket] == 0 {
            self.levels[bucket / Self.levelCount] |= 1 << UInt64(bucket % Self.levelCount)
        }
        self.countByBucket[bucket] += 1
    }

    private mutating func grow(toHold bucket: Int) {
        let missing = (bucket / Self.levelCount + 1) * Self.levelCount - self.storage.count
        self.storage += Array(repeating: -1, count: missing)
        self.countByBucket += Array(repeating: 0, count: missing)
        self.levels += Array(repeating: 0, count: missing / Self.levelCount)
    }

    private mutating func allocate(_ bucket: Int) {
        self.storage[bucket] = Int32(self.summaryCount == 0 ? 0 : self.summaries.count / self.summaryCount)
        self.words += Array(repeating: 0, count: self.wordCount)
        self.summaries += Array(repeating: 0, count: self.summaryCount)
    }

    // MARK: Finding

    func level(ofNode node: Int) -> Int { Int(max(0, self.bucketByNode[node])) % Self.levelCount }

    /// The first node for which `fits` holds, among `allowed` nodes with at least `units` free units and at least the
    /// CPU level `level`. The order is: fewest free units, then lowest CPU level, then lowest index.
    @inline(__always)
    func firstFit(units: Int, level: Int, allowed: NodeBitset, fits: (Int) -> Bool) -> Int? {
        var last: Int?
        let isFound = self.visit(units: units, level: level, allowed: allowed) { node, _ in
            last = node
            return fits(node) ? .stop : .nextNode
        }
        return isFound ? last : nil
    }

    /// Passes the nodes of `firstFit` to `body`, which also learns whether a node is the first of its bucket.
    ///
    /// - Returns: Whether `body` has stopped the search.
    @inline(__always)
    func visit(units: Int, level: Int, allowed: NodeBitset, _ body: (Int, Bool) -> SearchStep) -> Bool {
        var current = min(units, Self.largestUnits)
        while current < self.levels.count {
            var open = self.levels[current] & (~0 << UInt64(level))
            while open != 0 {
                let bucket = current * Self.levelCount + open.trailingZeroBitCount
                var step: SearchStep?
                _ = self.first(in: bucket, allowed: allowed) { node in
                    step = body(node, step == nil)
                    return step != .nextNode
                }
                if step == .stop { return true }
                open &= open - 1
            }
            current += 1
        }
        return false
    }

    @inline(__always)
    private func first(in bucket: Int, allowed: NodeBitset, fits: (Int) -> Bool) -> Int? {
        let place = Int(self.storage[bucket])
        let firstWord = place * self.wordCount
        for position in 0..<self.summaryCount {
            var open = self.summaries[place * self.summaryCount + position] & allowed.summaryWord(position)
            while open != 0 {
                let word = position << 6 | open.trailingZeroBitCount
                open &= open - 1
                var bits = self.words[firstWord + word] & allowed.word(word)
                while bits != 0 {
                    let node = word << 6 | bits.trailingZeroBitCount
                    bits &= bits - 1
                    if fits(node) { return node }
                }
            }
        }
        return nil
    }

    // MARK: Invariants

    /// Nodes by bucket, in the order in which a search finds them through levels, summaries and words.
    var contents: [IndexBucket] {
        var found: [IndexBucket] = []
        for units in self.levels.indices {
            for level in 0..<Self.levelCount where self.levels[units] & (1 << UInt64(level)) != 0 {
                let bucket = units * Self.levelCount + level
                var nodes: [Int] = []
                let everyNode = NodeBitset(capacity: self.bucketByNode.count) { _ in true }
                _ = self.first(in: bucket, allowed: everyNode) { node in
                    nodes.append(node)
                    return false
                }
                found.append(IndexBucket(number: bucket, nodes: nodes))
            }
        }
        return found
    }

    /// Compares the nodes that a search finds with those of a new index.
    func checkInvariants(holds: (Int) -> Bool, freeUnits: (Int) -> Int, level: (Int) -> Int) {
        var fresh = FreeUnitIndex(nodeCount: self.bucketByNode.count)
        for node in self.bucketByNode.indices where holds(node) {
            fresh.update(node: node, freeUnits: freeUnits(node), level: level(node))
        }
        precondition(self.bucketByNode == fresh.bucketByNode, "node buckets differ from a fresh index")
        let (kept, made) = (self.contents, fresh.contents)
        precondition(kept == made, "a search finds \(kept) by bucket, in a fresh index \(made)")
        let counts = Dictionary(uniqueKeysWithValues: kept.map { ($0.number, $0.nodes.count) })
        for (bucket, count) in self.countByBucket.enumerated() {
            precondition(Int(count) == counts[bucket, default: 0], "bucket \(bucket) counts \(count) nodes")
        }
    }
}

/// How a search of an index goes on after a node.
enum SearchStep {
    case nextNode
    case nextBucket
    case stop
}

/// One non-empty bucket of an index, for comparing indexes.
struct IndexBucket: Equatable {
    let number: Int
    /// In search order.
    let nodes: [Int]
}
