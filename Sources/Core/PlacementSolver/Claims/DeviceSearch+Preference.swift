import SchedulingModel

extension DeviceSearch {
    /// How much taking a device harms later pods. Fields are compared in order; less is better.
    private struct Harm: Comparable {
        /// The total size of devices that could no longer be allocated, because they share hardware with this one, such
        /// as larger MIG slices.
        var spoiled: Int64
        /// The device's size, or what would be left of it. The smallest suitable device is preferred.
        var size: Int64
        /// 0 if the device shares its smallest hardware unit (such as a PCIe root) with a device already chosen for the
        /// pod, 1 if it shares only a NUMA node, 2 otherwise. 0 for the pod's first device.
        var distance: Int
        /// The number of free devices that would remain in the device's NUMA node and in its smallest hardware unit.
        /// Very large if too few are free there, so that the device sorts last.
        var wideRest: Int
        var nearRest: Int

        static func < (lhs: Self, rhs: Self) -> Bool {
            (lhs.spoiled, lhs.size, lhs.distance, lhs.wideRest, lhs.nearRest)
                < (rhs.spoiled, rhs.size, rhs.distance, rhs.wideRest, rhs.nearRest)
        }
    }

    /// The position in `open` of the device to try first: the one that harms later pods least. Ties go to the first
    /// position.
    ///
    /// - Parameter count: The number of devices needed.
    func preferred(among open: [Int], _ count: Int, _ choice: ClaimDemand.Choice) -> Int {
        // Takes the first device if all are needed, if the request has admin access, or to match kube-scheduler's
        // choice.
        if open.count == count || choice.hasAdminAccess || choice.takesFirst { return 0 }
        let near = Self.sizes(of: open, by: self.layout.nearGroup)
        let wide = Self.sizes(of: open, by: self.layout.wideGroup)
        var best = 0
        var least: Harm?
        for (position, device) in open.enumerated() {
            let (nearGroup, wideGroup) = (self.layout.nearGroup[device], self.layout.wideGroup[device])
            let harm = Harm(
                spoiled: self.layout.rivals[device].isEmpty ? 0 : self.spoiled(by: device),
                size: choice.amounts[device] == nil ? self.layout.size[device] : self.left(of: device),
                distance: self.distance(nearGroup, wideGroup), wideRest: Self.rest(wide, wideGroup, count),
                nearRest: Self.rest(near, nearGroup, count))
            if least.map({ harm < $0 }) ?? true { (best, least) = (position, harm) }
        }
        return best
    }

    private static func sizes(of open: [Int], by groups: [Int]) -> [Int] {
        var sizes: [Int] = []
        for device in open where groups[device] >= 0 {
            while sizes.count <= groups[device] { sizes.append(0) }
            sizes[groups[device]] += 1
        }
        return sizes
    }

    /// How well a group fits the number of devices: the smallest group that has enough is best, otherwise the largest.
    private static func rest(_ sizes: [Int], _ group: Int, _ count: Int) -> Int {
        guard group >= 0 else { return 0 }
        return sizes[group] >= count ? sizes[group] - count : Int(Int32.max) - sizes[group]
    }

    private func distance(_ near: Int, _ wide: Int) -> Int {
        if self.chosen.isEmpty { return 0 }
        var distance = 2
        for device in self.chosen {
            if near >= 0, self.layout.nearGroup[device.device] == near { return 0 }
            if wide >= 0, self.layout.wideGroup[device.device] == wide { distance = 1 }
        }
        return distance
    }

    private func left(of device: Int) -> Int64 {
        let capacities = self.layout.firstCapacity[device]..<self.layout.firstCapacity[device + 1]
        return self.remaining.capacities[capacities].reduce(0) { $0.addingSaturated($1) }
    }

    /// The total size of free devices that could no longer be allocated if this one is.
    private func spoiled(by device: Int) -> Int64 {
        var after = self.remaining
        after.book(device, [], sign: 1, self.layout)
        return self.layout.rivals[device].reduce(0) { sum, rival in
            guard self.remaining.holders[rival] == 0, self.remaining.canDraw(rival, self.layout),
                !after.canDraw(rival, self.layout)
            else { return sum }
            return sum.addingSaturated(max(1, self.layout.size[rival]))
        }
    }
}
