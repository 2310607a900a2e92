/// Kubernetes' CEL functions for IP addresses and CIDR ranges.
extension CELEvaluation {
    mutating func network(_ function: CELFunction, _ arguments: [CELValue]) throws(CELFault) -> CELValue {
        guard let first = arguments.first, arguments.count <= 2 else { throw .noSuchOverload }
        try self.charge(characters: first.size + (arguments.count > 1 ? arguments[1].size : 0))
        switch (function, first, arguments.count) {
        case (.isIP, .string(let text), 1): return .boolean(NetworkAddress(text) != nil)
        case (.isCIDR, .string(let text), 1): return .boolean(AddressRange(text) != nil)
        case (.ip, .string, 1): return .address(try Self.address(first))
        case (.cidr, .string, 1): return .network(try Self.range(first))
        case (.isCanonical, .string(let text), 1): return .boolean(try Self.address(first).description == text)
        case (_, .address(let address), 1): return try Self.property(function, of: address)
        case (.ip, .network(let range), 1): return .address(range.address)
        case (.prefixLength, .network(let range), 1): return .integer(Int64(range.prefixLength))
        case (.masked, .network(let range), 1): return .network(range.masked)
        case (.containsIP, .network(let range), 2): return .boolean(range.contains(try Self.address(arguments[1])))
        case (.containsCIDR, .network(let range), 2):
            let other = try Self.range(arguments[1])
            return .boolean(range.prefixLength <= other.prefixLength && range.contains(other.address))
        default: throw .noSuchOverload
        }
    }

    private static func property(_ function: CELFunction, of address: NetworkAddress) throws(CELFault) -> CELValue {
        switch function {
        case .family: .integer(address.isVersion4 ? 4 : 6)
        case .isUnspecified: .boolean(address.isUnspecified)
        case .isLoopback: .boolean(address.isLoopback)
        case .isLinkLocalMulticast: .boolean(address.isLinkLocalMulticast)
        case .isLinkLocalUnicast: .boolean(address.isLinkLocalUnicast)
        case .isGlobalUnicast: .boolean(address.isGlobalUnicast)
        default: throw .noSuchOverload
        }
    }

    private static func address(_ value: CELValue) throws(CELFault) -> NetworkAddress {
        if case .address(let address) = value { return address }
        guard case .string(let text) = value else { throw .noSuchOverload }
        guard let address = NetworkAddress(text) else {
            throw .failure("IP Address \"\(text)\" parse error during conversion from string")
        }
        return address
    }

    private static func range(_ value: CELValue) throws(CELFault) -> AddressRange {
        if case .network(let range) = value { return range }
        guard case .string(let text) = value else { throw .noSuchOverload }
        guard let range = AddressRange(text) else {
            throw .failure("network address parse error during conversion from string: \(text)")
        }
        return range
    }
}
