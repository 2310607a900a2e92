import BerthSettings
import SchedulingModel

extension MachineType {
    /// The compute units of a card with MIG. The few models with four are limited by their memory first.
    private static let unitsPerCard: Double = 7
    /// A profile's name rounds its memory up: two of `3g.71gb` fit on a card of 141 GB.
    private static let memoryRounding: Double = 1.05

    /// How many cards are still offered as `nvidia.com/gpu` if a pool declares these resources.
    ///
    /// Renamed time-slices stand for all cards. MIG slices take the fewest cards that can hold them, and the others stay
    /// whole. The first real node corrects that.
    func wholeCardCount(besides declared: ResourceAmounts) -> Int64 {
        let cardGB: Double = self.memoryMiBPerDevice.map { Double($0) / 1024 * Self.memoryRounding } ?? .infinity
        var (ofUnits, ofMemory, ofOneProfile): (Double, Double, Double) = (0, 0, 0)
        for entry in declared.entries
        where entry.name != .nvidiaGPU && entry.name.isAccelerator && entry.name.hasVendor(of: .nvidiaGPU) {
            // Such as `3g.20gb`.
            let sizes: [Double] = (DevicePoolReader.migProfile(resource: entry.name) ?? "").split(separator: ".")
                .prefix(2).compactMap { Double($0.prefix(while: \.isNumber)) }
            guard sizes.count == 2, sizes.allSatisfy({ $0 > 0 }) else { return 0 }
            let (count, units, memory) = (Double(entry.amount), sizes[0] / Self.unitsPerCard, sizes[1] / cardGB)
            ofUnits += count * sizes[0]
            ofMemory += count * memory
            ofOneProfile = max(ofOneProfile, count / max(1, (1 / max(units, memory) + 1e-9).rounded(.down)))
        }
        let sliced: Double = max(ofUnits / Self.unitsPerCard, ofMemory, ofOneProfile).rounded(.up)
        return sliced < Double(self.deviceCount) ? Int64(self.deviceCount) - Int64(max(0, sliced)) : 0
    }
}
