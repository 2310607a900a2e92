/// The rules that every allocator of devices must respect.
extension ClaimableDevice {
    /// The amount that a request consumes of each capacity, in the order of `capacities`. Nil if the device lacks a
    /// capacity or has too little of it.
    ///
    /// - Parameter requested: In thousandths. Each name must match the driver's spelling exactly: with a domain only if
    ///   the driver writes one.
    public func amounts(for requested: [String: Int64]) -> [Int64]? {
        if self.capacities.isEmpty { return requested.isEmpty ? [] : nil }
        var found = 0
        var amounts: [Int64] = []
        amounts.reserveCapacity(self.capacities.count)
        for capacity in self.capacities {
            let own = requested.isEmpty ? nil : requested[capacity.name]
            if own != nil { found += 1 }
            guard let amount = capacity.rounding.amount(for: own, of: capacity.amount) else { return nil }
            amounts.append(amount)
        }
        return found == requested.count ? amounts : nil
    }

    /// The first taint of the device that none of these tolerations tolerates.
    public func untoleratedTaint(by tolerations: [Toleration]) -> Taint? {
        self.taints.first { taint in !tolerations.contains { $0.tolerates(taint) } }
    }
}
