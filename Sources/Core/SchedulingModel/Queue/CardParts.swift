/// Shares and guarantees count physical cards, in thousandths. A time-slice or a MIG slice counts as its part of a card.
extension DeviceRequest {
    /// - Parameter pool: The devices that serve the request; nil if they are unknown.
    package func cardThousandths(on pool: DevicePool?) -> Int {
        var device: Int = pool?.cardThousandthsPerDevice ?? 1000
        if pool == nil, case .mig(let profile) = self.kind { device = DevicePool.cardThousandths(ofSlice: profile) }
        return self.count * max(1, device * self.thousandthsOfDevice(in: pool) / 1000)
    }

    /// The larger of the pod's slot and of what it declares.
    private func thousandthsOfDevice(in pool: DevicePool?) -> Int {
        guard let pool else { return self.thousandthsPerDevice ?? 1000 }
        var declared: Int = self.thousandthsPerDevice ?? 0
        if let memory = self.memoryMiBPerDevice, let whole = pool.memoryMiBPerDevice, whole > 0 {
            declared = max(declared, Int(min(memory, whole).multipliedSaturated(by: 1000) / whole))
        }
        switch pool.kind {
        case .exclusive: return self.kind == .fraction && declared > 0 ? declared : 1000
        case .shared(let slots, _): return max(declared, 1000 / max(1, slots))
        }
    }
}

extension DevicePool {
    fileprivate var cardThousandthsPerDevice: Int {
        self.migProfile.map { Self.cardThousandths(ofSlice: $0, of: self.product) } ?? 1000
    }

    /// A profile such as `3g.40gb` has three of a card's seven compute slices. An A30 has only four.
    fileprivate static func cardThousandths(ofSlice profile: String, of product: String? = nil) -> Int {
        let sliceCount: Int = product?.split { $0 == "-" || $0 == " " }.contains("A30") == true ? 4 : 7
        return 1000 * min(sliceCount, Int(profile.prefix(while: \.isNumber)) ?? sliceCount) / sliceCount
    }
}

extension NodeState {
    /// The cards that the node's device plugins offer, used or not.
    package var cardCount: Int {
        let thousandths: Int = self.devicePools.reduce(0) { $0 + $1.deviceCount * $1.cardThousandthsPerDevice }
        return (thousandths + 500) / 1000
    }
}

extension PodState {
    /// What the pod counts for in its owner's share. The import sets it for a pod with parts of cards.
    package var cardThousandths: Int {
        get { self.storage.fields.cardThousandths.map(Int.init) ?? self.deviceThousandths }
        set { self.ownStorage().fields.cardThousandths = Int32(clamping: newValue) }
    }
}
