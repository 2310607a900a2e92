/// The 64-bit FNV-1a hash. Unlike `Hasher`, it gives the same value in every process. It does not resist attacks.
@usableFromInline
package enum FNV1a {
    @inlinable
    package static func hash(_ bytes: some Sequence<UInt8>) -> UInt64 {
        bytes.reduce(0xCBF2_9CE4_8422_2325) { ($0 ^ UInt64($1)) &* 0x100_0000_01B3 }
    }
}
