import SchedulingModel

/// The GPUs of each model that new work could get. It names no team, pod or node, so every user may see it.
package struct FreeGPUs: Hashable, Sendable {
    /// A MIG slice counts as one GPU of a model of its own. A shared GPU is free while no pod uses it.
    package struct Model: Hashable, Sendable {
        package let name: String
        package var count: Int = 0
        package var freeCount: Int = 0
        /// Unused, but kept for a waiting workload.
        package var reservedCount: Int = 0
        /// Unused, but on a node that is cordoned, drained, broken, starting or leaving.
        package var unavailableCount: Int = 0
        /// The most free GPUs on one node.
        package var largestFreeCount: Int = 0

        package init(name: String) { self.name = name }
    }

    /// Sorted by name.
    package let models: [Model]

    package init(_ models: [Model]) { self.models = models.sorted { $0.name < $1.name } }

    /// Empty for a cluster without GPUs.
    ///
    /// - Parameter seconds: The time of the count; nil if it is current.
    package func section(_ style: TableStyle = TableStyle(), countedAt seconds: Int64? = nil) -> [String] {
        guard !self.models.isEmpty else { return [] }
        var columns: AlignedColumns = AlignedColumns()
        for model in self.models {
            let notes: [String?] = [
                "\(model.freeCount) of \(model.count) free",
                model.largestFreeCount < model.freeCount ? "at most \(model.largestFreeCount) on one node" : nil,
                model.reservedCount > 0 ? "\(model.reservedCount) reserved" : nil,
                model.unavailableCount > 0 ? "\(model.unavailableCount) on unavailable nodes" : nil,
            ]
            columns.add(model.name, notes.compactMap(\.self).joined(separator: ", "))
        }
        let title: String = "Free GPUs" + (seconds.map { " at \(WaitText.time($0))" } ?? "")
        return [style.heading(title)] + columns.lines(indentation: 2)
    }

    package var value: ReportValue {
        .array(
            self.models.map { model -> ReportValue in
                let counts: [(key: String, count: Int)] = [
                    ("gpus", model.count), ("free", model.freeCount), ("reserved", model.reservedCount),
                    ("unavailable", model.unavailableCount), ("mostFreeOnOneNode", model.largestFreeCount),
                ]
                return .object(
                    [ReportValue.Member("model", .string(model.name))]
                        + counts.map { ReportValue.Member($0.key, .integer($0.count)) })
            })
    }
}

extension PlanReport {
    /// The devices of one pool of a node, once the plan's pods have started.
    struct PoolUse {
        let model: String
        let count: Int
        /// The devices that no pod uses and no reservation needs.
        var freeCount: Int
        /// The unused devices that the plan reserves.
        var reservedCount: Int = 0
        /// The devices that only stand-ins hold.
        var promisedCount: Int = 0
    }

    /// - Complexity: O(*n* log *n*) for *n* nodes and pods.
    package func freeGPUs() -> FreeGPUs {
        let (uses, machines) = (self.poolUses(), self.paidMachines())
        var models: [String: FreeGPUs.Model] = [:]
        for node in self.snapshot.nodes {
            let isAvailable: Bool =
                !node.isClosed && machines[node.name]?.transition == nil
                && !node.departure.isDraining(atSeconds: self.atSeconds)
            for use in uses[node.name] ?? [] where use.count > 0 {
                var model: FreeGPUs.Model = models[use.model] ?? FreeGPUs.Model(name: use.model)
                model.count += use.count
                if isAvailable {
                    model.reservedCount += use.reservedCount + use.promisedCount
                    model.freeCount += use.freeCount
                    model.largestFreeCount = max(model.largestFreeCount, use.freeCount)
                } else {
                    model.unavailableCount += use.freeCount + use.reservedCount + use.promisedCount
                }
                models[use.model] = model
            }
        }
        return FreeGPUs(Array(models.values))
    }

    /// The pools of device plugins come first, and then the cards that pods claim.
    func poolUses() -> [NodeName: [PoolUse]] {
        var (used, promised): ([NodeName: [Assignment]], [NodeName: [Assignment]]) = ([:], [:])
        let held: [Int: [DeviceAssignment]] = self.snapshot.heldDevices()
        for (index, pod) in self.snapshot.pods.enumerated() where held[index] != nil || !pod.claimedDevices.isEmpty {
            guard let node = pod.node else { continue }
            var place: Assignment = Assignment(pod: pod.key, node: node, devices: held[index] ?? [], rank: nil)
            place.claimedDevices = pod.claimedDevices
            if pod.standIn == nil { used[node, default: []].append(place) }
            promised[node, default: []].append(place)
        }
        for place in self.plan.assignments {
            used[place.node, default: []].append(place)
            promised[place.node, default: []].append(place)
        }
        var waiting: [NodeName: [PodState]] = [:]
        for place in self.plan.reservations.flatMap(\.places) {
            if let pod = self.pod(place.pod), pod.node == nil { waiting[place.node, default: []].append(pod) }
        }
        var uses: [NodeName: [PoolUse]] = [:]
        for node in self.snapshot.nodes where node.hasAccelerators {
            uses[node.name] = Self.uses(
                of: node, by: used[node.name] ?? [], withStandIns: promised[node.name] ?? [],
                reservedFor: waiting[node.name] ?? [])
        }
        return uses
    }

    private static func uses(
        of node: NodeState, by used: [Assignment], withStandIns all: [Assignment], reservedFor waiting: [PodState]
    ) -> [PoolUse] {
        func use(_ model: String, count: Int, wanted: Int, taken: (Assignment) -> [Int]) -> PoolUse {
            let (usedCount, takenCount): (Int, Int) = (Set(used.flatMap(taken)).count, Set(all.flatMap(taken)).count)
            let idleCount: Int = max(0, count - takenCount)
            let reservedCount: Int = min(idleCount, wanted)
            return PoolUse(
                model: model, count: count, freeCount: idleCount - reservedCount, reservedCount: reservedCount,
                promisedCount: takenCount - usedCount)
        }
        var uses: [PoolUse] = node.devicePools.map { pool in
            let name: String = pool.product.map(GPUModels.name(ofProduct:)) ?? pool.resource.rawValue
            let requests: [DeviceRequest] = waiting.flatMap(\.deviceRequests).filter {
                node.pool(for: $0.resource)?.resource == pool.resource
            }
            return use(
                name + (pool.migProfile.map { " MIG \($0)" } ?? ""), count: pool.deviceCount,
                wanted: requests.reduce(0) { $0 + $1.count }
            ) { place in place.devices.filter { $0.resource == pool.resource }.map(\.index) }
        }
        if let cards = ClaimedCards(node) {
            let wanted: Int = waiting.filter(\.claimsDevices).reduce(0) { $0 + $1.deviceCount }
            let name: String = cards.product.map(GPUModels.name(ofProduct:)) ?? cards.driver
            uses.append(use(name, count: cards.count, wanted: wanted) { cards.cards(of: $0.claimedDevices) })
        }
        return uses
    }
}
