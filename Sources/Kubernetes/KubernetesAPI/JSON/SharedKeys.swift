import CJSONDocument
import Synchronization

/// The keys of all copied documents, each stored once. A pod's field names would take more memory than its values.
///
/// Keys are never removed. Whether a key is shared is decided when it first occurs, so equal objects always give equal
/// copies. A cluster has some hundreds of keys. If the table has no free slot for a key, each document stores its own
/// copy of that key.
enum SharedKeys {
    private static let size = 1 << 13
    private static let longest = 512
    /// The number of consecutive slots that are probed for a key, starting at its hash.
    private static let reach = 8
    /// Addresses of stored keys: the length, followed by the bytes. 0 marks a free slot.
    private static let places = {
        let places = UnsafeMutablePointer<Atomic<UInt>>.allocate(capacity: Self.size)
        for place in 0..<Self.size { (places + place).initialize(to: Atomic(0)) }
        return Places(start: places)
    }()

    /// `@unchecked Sendable` is safe, because the pointer never changes and points to atomics that are never freed.
    private struct Places: @unchecked Sendable { let start: UnsafeMutablePointer<Atomic<UInt>> }

    /// The address of the stored key, for use in a tape element; nil if the key is too long or no slot is free.
    static func address(of key: UnsafeBufferPointer<UInt8>) -> UInt? {
        guard let start = key.baseAddress, key.count <= Self.longest else { return nil }
        let first = Int(truncatingIfNeeded: cjson_hash(start, key.count, 0)) & (Self.size - 1)
        for place in first..<first + Self.reach {
            let address = Self.fill(place & (Self.size - 1), with: key)
            if Self.isSame(address, key) { return address }
        }
        return nil
    }

    /// - Returns: The address in the slot: that of this key if the slot was free, otherwise that of the key already
    ///   there.
    private static func fill(_ place: Int, with key: UnsafeBufferPointer<UInt8>) -> UInt {
        let known = Self.places.start[place].load(ordering: .acquiring)
        guard known == 0 else { return known }
        let length = UInt32(key.count)
        let copy = UnsafeMutableRawBufferPointer.allocate(
            byteCount: MemoryLayout<UInt32>.size + key.count, alignment: MemoryLayout<UInt32>.alignment)
        copy.storeBytes(of: length, as: UInt32.self)
        UnsafeMutableRawBufferPointer(rebasing: copy[MemoryLayout<UInt32>.size...])
            .copyMemory(from: UnsafeRawBufferPointer(key))
        let mine = UInt(bitPattern: copy.baseAddress)
        let (isMine, other) = Self.places.start[place].compareExchange(
            expected: 0, desired: mine, ordering: .acquiringAndReleasing)
        if !isMine { copy.deallocate() }
        return isMine ? mine : other
    }

    private static func isSame(_ address: UInt, _ key: UnsafeBufferPointer<UInt8>) -> Bool {
        // `fill` stored the length, followed by that many bytes.
        guard let start = UnsafeRawPointer(bitPattern: address) else { return false }
        let count = Int(start.loadUnaligned(as: UInt32.self))
        let bytes = UnsafeRawBufferPointer(start: start + MemoryLayout<UInt32>.size, count: count)
        return bytes.bindMemory(to: UInt8.self).elementsEqualBytes(key)
    }
}
