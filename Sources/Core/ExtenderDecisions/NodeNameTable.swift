import SchedulingModel

/// Finds the positions of nodes by the bytes of their names. A request contains thousands of names. Each name is found
/// by hashing it eight bytes at a time and comparing it, without creating a string.
///
/// Uses open addressing, with at most half of the slots occupied. The names are those of the cluster's own nodes, so
/// they are not chosen to collide.
struct NodeNameTable: Sendable {
    /// The position of a name in `words`.
    private struct Entry {
        var start: Int32
        /// In bytes.
        var length: Int32
    }

    private let words: [UInt64]
    private let entries: [Entry]
    /// The position of the node in each slot, or -1 for an empty slot. The count is a power of two.
    private let slots: [Int32]

    /// - Parameter names: Must all be different.
    init(_ names: some Collection<NodeName>) {
        var words: [UInt64] = []
        var entries: [Entry] = []
        var slotCount = 2
        while slotCount < names.count * 2 { slotCount *= 2 }
        var slots = [Int32](repeating: -1, count: slotCount)
        for (position, name) in names.enumerated() {
            Array(name.rawValue.utf8).withUnsafeBytes { bytes in
                var slot = Self.hash(bytes) & (slotCount - 1)
                while slots[slot] >= 0 { slot = (slot + 1) & (slotCount - 1) }
                slots[slot] = Int32(position)
                entries.append(Entry(start: Int32(words.count), length: Int32(bytes.count)))
                for offset in stride(from: 0, to: bytes.count, by: 8) { words.append(Self.word(of: bytes, at: offset)) }
            }
        }
        self.words = words
        self.entries = entries
        self.slots = slots
    }

    func position(of name: UnsafeBufferPointer<UInt8>) -> Int? {
        let bytes = UnsafeRawBufferPointer(name)
        let mask = self.slots.count - 1
        var slot = Self.hash(bytes) & mask
        while self.slots[slot] >= 0 {
            let position = Int(self.slots[slot])
            if self.isName(of: position, bytes) { return position }
            slot = (slot + 1) & mask
        }
        return nil
    }

    func position(of name: NodeName) -> Int? {
        var text = name.rawValue
        return text.withUTF8 { self.position(of: $0) }
    }

    private func isName(of position: Int, _ bytes: UnsafeRawBufferPointer) -> Bool {
        let entry = self.entries[position]
        guard bytes.count == Int(entry.length) else { return false }
        var word = Int(entry.start)
        var offset = 0
        while offset < bytes.count {
            guard self.words[word] == Self.word(of: bytes, at: offset) else { return false }
            word += 1
            offset += 8
        }
        return true
    }

    /// Multiplies and folds word by word, so that the last characters of numbered names affect the low bits.
    private static func hash(_ bytes: UnsafeRawBufferPointer) -> Int {
        var hash = UInt64(truncatingIfNeeded: bytes.count)
        var offset = 0
        while offset < bytes.count {
            let product = (hash ^ self.word(of: bytes, at: offset)).multipliedFullWidth(by: 0x9E37_79B9_7F4A_7C15)
            hash = product.high ^ product.low
            offset += 8
        }
        return Int(truncatingIfNeeded: hash & UInt64(Int.max))
    }

    /// Reads up to eight bytes.
    @inline(__always)
    private static func word(of bytes: UnsafeRawBufferPointer, at offset: Int) -> UInt64 {
        if offset + 8 <= bytes.count { return bytes.loadUnaligned(fromByteOffset: offset, as: UInt64.self) }
        var word: UInt64 = 0
        for index in offset..<bytes.count { word = word << 8 | UInt64(bytes[index]) }
        return word
    }
}
