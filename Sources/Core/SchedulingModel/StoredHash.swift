/// The hash of a name, computed once. Like any `hashValue`, it differs between processes.
///
/// `Set` and `Dictionary` call a key's `_rawHashValue(seed:)`. A name answers that from this number, without a `Hasher`.
@usableFromInline
struct StoredHash: Sendable {
    @usableFromInline let value: Int

    init(_ text: String) { self.value = text.hashValue }

    init(_ first: String, _ second: String) {
        var hasher: Hasher = Hasher()
        hasher.combine(first)
        hasher.combine(second)
        self.value = hasher.finalize()
    }

    /// Each table has its own seed. If all had one order, copying a table into another would take quadratic time.
    @inlinable
    func mixed(with seed: Int) -> Int {
        let product: (high: UInt64, low: UInt64) = UInt64(truncatingIfNeeded: self.value ^ seed)
            .multipliedFullWidth(by: 0x9E37_79B9_7F4A_7C15)
        return Int(truncatingIfNeeded: product.high ^ product.low)
    }
}
