import Glibc

/// An IP address.
public struct NetworkAddress: Hashable, Sendable, CustomStringConvertible {
    public let isVersion4: Bool
    /// An IPv4 address uses the lowest 32 bits.
    fileprivate let bits: UInt128

    fileprivate var width: Int { self.isVersion4 ? 32 : 128 }

    fileprivate init(isVersion4: Bool, bits: UInt128) {
        self.isVersion4 = isVersion4
        self.bits = bits
    }

    /// Parses an IPv4 or IPv6 address. Nil for invalid text, addresses with a zone and IPv4-mapped IPv6 addresses,
    /// which Kubernetes also refuses.
    public init?(_ text: String) {
        let isVersion4: Bool = !text.utf8.contains(UInt8(ascii: ":"))
        var bytes: UInt128 = 0
        guard !text.utf8.contains(0), inet_pton(isVersion4 ? AF_INET : AF_INET6, text, &bytes) == 1 else { return nil }
        let bits: UInt128 = UInt128(bigEndian: bytes) >> (isVersion4 ? 96 : 0)
        guard bits >> 32 != 0xFFFF else { return nil }
        self.init(isVersion4: isVersion4, bits: bits)
    }

    /// Parses a decimal number of at most three digits, without leading zeros.
    fileprivate static func number(_ text: Substring) -> Int? {
        guard (1...3).contains(text.utf8.count), text.utf8.allSatisfy({ (48...57).contains($0) }),
            text.utf8.count == 1 || text.utf8.first != UInt8(ascii: "0")
        else { return nil }
        return Int(text)
    }

    /// The address as text. For IPv6, the longest run of zero groups is written as `::` (RFC 5952). Unlike
    /// `inet_ntop`, Go never writes the last two groups with dots.
    public var description: String {
        if self.isVersion4 { return [24, 16, 8, 0].map { "\(self.bits >> $0 & 0xFF)" }.joined(separator: ".") }
        let groups = (0..<8).map { UInt16(truncatingIfNeeded: self.bits >> ((7 - $0) * 16)) }
        var longest = 0..<0
        var start = 0
        for (position, group) in groups.enumerated() {
            if group != 0 { start = position + 1 }
            if position + 1 - start > max(1, longest.count) { longest = start..<position + 1 }
        }
        let texts = groups.map { String($0, radix: 16) }
        if longest.isEmpty { return texts.joined(separator: ":") }
        return texts[..<longest.lowerBound].joined(separator: ":") + "::"
            + texts[longest.upperBound...].joined(separator: ":")
    }

    // MARK: Kinds

    var isUnspecified: Bool { self.bits == 0 }
    var isLoopback: Bool { self.isVersion4 ? self.bits >> 24 == 127 : self.bits == 1 }
    var isLinkLocalMulticast: Bool {
        self.isVersion4 ? self.bits >> 8 == 0xE00000 : self.bits >> 112 & 0xFF0F == 0xFF02
    }
    var isLinkLocalUnicast: Bool { self.isVersion4 ? self.bits >> 16 == 0xA9FE : self.bits >> 118 == 0xFE80 >> 6 }
    var isGlobalUnicast: Bool {
        let isMulticast = self.isVersion4 ? self.bits >> 28 == 0xE : self.bits >> 120 == 0xFF
        let isBroadcast = self.isVersion4 && self.bits == 0xFFFF_FFFF
        return !self.isUnspecified && !isBroadcast && !self.isLoopback && !isMulticast && !self.isLinkLocalUnicast
    }
}

/// An IP address with the length of its network's prefix: `10.0.0.0/8`.
public struct AddressRange: Hashable, Sendable, CustomStringConvertible {
    public let address: NetworkAddress
    public let prefixLength: Int

    private init(_ address: NetworkAddress, _ prefixLength: Int) {
        self.address = address
        self.prefixLength = prefixLength
    }

    public init?(_ text: String) {
        guard let slash = text.lastIndex(of: "/"), let address = NetworkAddress(String(text[..<slash])),
            let length = NetworkAddress.number(text[text.index(after: slash)...]), length <= address.width
        else { return nil }
        self.init(address, length)
    }

    public var description: String { "\(self.address)/\(self.prefixLength)" }

    var masked: AddressRange {
        let rest = self.address.width - self.prefixLength
        let bits = rest == 128 ? 0 : (self.address.bits >> rest) << rest
        return AddressRange(NetworkAddress(isVersion4: self.address.isVersion4, bits: bits), self.prefixLength)
    }

    func contains(_ other: NetworkAddress) -> Bool {
        other.isVersion4 == self.address.isVersion4 && AddressRange(other, self.prefixLength).masked == self.masked
    }
}
