import SchedulingModel

/// What it costs the cluster to put one pod on one node. A single pod takes the node with the lowest `total`.
///
/// The weights were chosen on the openb traces. `docs/designs/solver.md` has the reasons and the results.
struct PackingCost {
    /// The devices that future pods can no longer use. Negative if the pod takes capacity that was as good as lost.
    ///
    /// - SeeAlso: Weng et al., ATC 2023, whose measure of fragmentation looks one pod ahead. This one fills the node.
    var waste: Double = 0
    /// The devices that the pod takes from pods which can use no other model.
    private(set) var scarcity: Double = 0
    /// Up to 1 for the share of the node that stays free, and several times that for opening an empty node. The search adds the
    /// `ReplicaPenalty`.
    var looseness: Double = 0
    /// Whether the pod would start to use an empty node, and leave a part of it free.
    private(set) var opensNode: Bool = false

    /// The looseness of opening a node: a fixed part, and a part for each device that stays free.
    private static let opening: (fixed: Double, perDevice: Double) = (3, 0.5)
    /// Free devices need this share of the average CPU and memory. It is below 1, because lighter pods can be sent there.
    private static let neededShare: Double = 0.8
    /// The share of a gap on a device that counts as waste although pods fit there, so that the tighter gap wins.
    private static let gapWeight: Double = 0.02
    /// The cost of each device of a scarce model, as a multiple of its scarcity.
    private static let scarcityWeight: Double = 2
    /// The share of time-sliced cards that is lost if all pods on them differ in size from the new one. See `SlotBudget`.
    private static let mixedSizesLoss: Double = 0.5

    /// - Parameter idleShare: See `NodeIndexes.idleShare`. While the nodes in use are full, another node is needed soon
    ///   anyway, and waste decides. The more of them is idle, the more looseness counts.
    func total(idleShare: Double) -> Double { self.waste + self.scarcity + idleShare * self.looseness }

    /// - Complexity: O(*d*) for *d* devices of the node.
    init(of rule: ShapeRule, at place: Candidate, _ forecast: DemandForecast, _ state: borrowing SolverState) {
        let before: FreeCapacity = FreeCapacity(of: place.node, forecast, state)
        guard before.deviceCount > 0 else { return }
        var after: FreeCapacity = before
        after.free.cpuMillis -= Double(rule.traits.cpuMillis)
        after.free.memoryMiB -= Double(rule.traits.memoryMiB)
        if place.held.pool >= 0 {
            self.take(rule.device, place.held, from: &after, forecast, state.occupancy.devices)
        } else {
            after.add(
                devices: -min(Double(max(place.deviceCount, Int(rule.claimedUnits))), before.free.thousandths / 1000),
                forecast)
        }
        // Rounding keeps errors of floating point from breaking ties.
        self.waste = ((self.waste + after.lostDevices - before.lostDevices) * 1e6).rounded() / 1e6
        let left: Double = after.free.thousandths / 1000
        self.opensNode = before.isEmpty && left > 0
        self.looseness = left / Double(before.deviceCount)
        if self.opensNode { self.looseness += Self.opening.fixed + Self.opening.perDevice * left }
    }

    private mutating func take(
        _ request: DeviceDemandRule, _ held: HeldDevices, from capacity: inout FreeCapacity, _ forecast: DemandForecast,
        _ devices: borrowing DeviceTable
    ) {
        let pool: Int = Int(held.pool)
        let rule: DeviceRule = devices.rule(of: pool)
        let share: Int32 = rule.thousandths(of: request)
        let taken: Double = Double(request.count) * Double(share) / 1000
        self.scarcity = Self.scarcityWeight * forecast.scarcity(ofKind: Int(devices.kindByPool[pool])) * taken
        if rule.isPickedByPlugin, let dissimilarity = devices.budget(of: pool)?.dissimilarity(to: request) {
            self.waste += Self.mixedSizesLoss * dissimilarity * Double(devices.devices(of: pool).count)
        }
        guard share < 1000, !rule.isPickedByPlugin else { return capacity.add(devices: -taken, forecast) }
        for device in 0..<min(devices.devices(of: pool).count, DeviceSet.capacity) where held.devices.contains(device) {
            let gap: Int32 = devices.partLeft(in: pool, at: device)
            let rest: Int32 = max(0, gap - share)
            capacity.add(gap: gap, sign: -1, forecast)
            capacity.add(gap: rest, sign: 1, forecast)
            self.waste += Self.gapWeight * Double(rest) / 1000
        }
    }

    /// What is free on one node, and what future pods would request to fill its devices.
    private struct FreeCapacity {
        var free: Footprint = Footprint()
        private var expected: Footprint = Footprint()
        private(set) var deviceCount: Int = 0

        var isEmpty: Bool { self.free.thousandths >= 1000 * Double(self.deviceCount) }

        /// The gaps that no pods fill, and the devices that lack CPU or memory.
        var lostDevices: Double {
            func supplied(_ free: Double, of expected: Double) -> Double {
                expected < 1 ? 1 : min(1, max(0, free) / (PackingCost.neededShare * expected))
            }
            let share: Double = min(
                supplied(self.free.cpuMillis, of: self.expected.cpuMillis),
                supplied(self.free.memoryMiB, of: self.expected.memoryMiB))
            return (self.free.thousandths - share * self.expected.thousandths) / 1000
        }

        @inline(__always)
        init(of node: Int, _ forecast: DemandForecast, _ state: borrowing SolverState) {
            let start: Int = node * state.cluster.rowCount
            self.free.cpuMillis = Double(state.occupancy.free[start + state.cluster.levelRow])
            self.free.memoryMiB = Double(state.occupancy.free[start + state.cluster.memoryRow] >> 20)
            let use: NodeIndexes.DeviceUse = state.occupancy.indexes.useByNode[node]
            self.deviceCount = Int(use.deviceCount)
            self.add(devices: Double(use.idleThousandths) / 1000, forecast)
            for pool in state.occupancy.devices.pools(of: node)
            where !state.occupancy.devices.rule(of: pool).isPickedByPlugin {
                for device in 0..<state.occupancy.devices.devices(of: pool).count {
                    let gap: Int32 = state.occupancy.devices.partLeft(in: pool, at: device)
                    if gap > 0, gap < 1000 { self.add(gap: gap, sign: 1, forecast) }
                }
            }
        }

        mutating func add(devices count: Double, _ forecast: DemandForecast) {
            self.free.thousandths += 1000 * count
            self.expected += forecast.wholeDevice * count
        }

        mutating func add(gap thousandths: Int32, sign: Double, _ forecast: DemandForecast) {
            self.free.thousandths += sign * Double(thousandths)
            self.expected += forecast.use(ofFree: thousandths) * sign
        }
    }
}
