/// The insertion or removal of one element of a sorted list, such as a node. All later elements move by one.
///
/// Tables follow by moving memory and adding to numbers, which is far quicker than reading the elements.
struct IndexShift {
    let index: Int
    let isInsertion: Bool

    init(inserting index: Int) { (self.index, self.isInsertion) = (index, true) }

    init(removing index: Int) { (self.index, self.isInsertion) = (index, false) }

    /// By how much the list grows.
    var growth: Int { self.isInsertion ? 1 : -1 }

    /// The new index of an element; nil for the removed one.
    func moved(_ old: Int) -> Int? {
        if old == self.index, !self.isInsertion { return nil }
        return old < self.index ? old : old + self.growth
    }

    /// Updates a table with `width` values for each element.
    ///
    /// - Parameter start: The position of the first element's values.
    func apply<Value>(to table: inout [Value], from start: Int = 0, width: Int = 1, inserting value: Value) {
        let first = start + self.index * width
        if self.isInsertion {
            table.insert(contentsOf: repeatElement(value, count: width), at: first)
        } else {
            table.removeSubrange(first..<first + width)
        }
    }

    /// Updates a table of indexes, none of which is the removed one. Negative values stay.
    func renumber(_ indexes: inout [Int32]) {
        let (first, growth) = (Int32(self.index), Int32(self.growth))
        // Without checks of bounds and overflow, the compiler uses vector instructions.
        indexes.withUnsafeMutableBufferPointer { indexes in
            for position in indexes.indices { indexes[position] &+= indexes[position] >= first ? growth : 0 }
        }
    }

    /// Updates the words in `range`, which have one bit for each element. An inserted bit is 0.
    func apply(toBits words: inout [UInt64], in range: Range<Int>) {
        let first = range.lowerBound + self.index >> 6
        let earlier: UInt64 = 1 << UInt64(self.index & 63) - 1
        let kept = words[first] & earlier
        words[first] &= ~earlier
        var carry: UInt64 = 0
        if self.isInsertion {
            for word in first..<range.upperBound {
                (words[word], carry) = (words[word] << 1 | carry, words[word] >> 63)
            }
        } else {
            for word in (first..<range.upperBound).reversed() {
                (words[word], carry) = (words[word] >> 1 | carry, words[word] << 63)
            }
        }
        words[first] = words[first] & ~earlier | kept
    }
}
