/// A set of pod indexes that grows as needed.
package struct PodBitset: Sendable {
    private var words: [UInt64] = []

    package init(_ pods: [Int] = []) {
        for pod in pods { self.insert(pod) }
    }

    package func contains(_ pod: Int) -> Bool {
        pod >> 6 < self.words.count && self.words[pod >> 6] & (1 << (pod & 63)) != 0
    }

    @inline(__always)
    mutating func insert(_ pod: Int) {
        if pod >> 6 >= self.words.count { self.words.resize(to: pod >> 6 + 1, with: 0) }
        self.words[pod >> 6] |= 1 << (pod & 63)
    }

    @inline(__always)
    mutating func remove(_ pod: Int) {
        if pod >> 6 < self.words.count { self.words[pod >> 6] &= ~(1 << (pod & 63)) }
    }

    /// Ascending.
    var members: [Int] {
        var members: [Int] = []
        members.reserveCapacity(self.words.reduce(0) { $0 + $1.nonzeroBitCount })
        for index in self.words.indices {
            var word = self.words[index]
            while word != 0 {
                members.append(index << 6 + word.trailingZeroBitCount)
                word &= word - 1
            }
        }
        return members
    }
}
