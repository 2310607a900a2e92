import SchedulingModel

/// Creates a fill problem from a solver state and a demand mix.
struct FillProblemBuilder {
    private let state: SolverState
    private let configuration: FillConfiguration
    private let partRow: Int?
    /// The value of one free unit of each pool row, in devices.
    private let unitValues: [Double]
    private let amountPerDevice: [Double]
    let shapes: [FillShape]
    private let resourceRows: [Int]
    private let unitRows: [Int]

    /// The demand consists of every pending pod, and as much of the mix as fits into the remaining free capacity.
    ///
    /// Nil if no pod requests devices or no device is free.
    init?(_ state: SolverState, pending: DemandMix, expecting mix: DemandMix, _ configuration: FillConfiguration) {
        self.state = state
        self.configuration = configuration
        let shapeCount = max(pending.countByShape.count, mix.countByShape.count)
        let seen = (0..<shapeCount).filter { pending.count(ofShape: $0) > 0 || mix.count(ofShape: $0) > 0 }
        self.partRow = Self.partRow(state, seen) { pending.count(ofShape: $0) + mix.count(ofShape: $0) }
        self.unitValues = Self.unitValues(state)
        self.amountPerDevice = Self.amountPerDevice(state)
        var shapes: [FillShape] = []
        for shape in seen {
            guard let device = Self.device(of: shape, in: state, partRow: self.partRow) else { continue }
            let value =
                device == .none
                ? Self.valueWithoutDevices(of: shape, in: state, perDevice: self.amountPerDevice)
                : Self.deviceValue(
                    of: shape, in: state, unitValues: self.unitValues, roundsDown: configuration.roundsPartsDown)
            shapes.append(FillShape(shape: shape, device: device, value: value, demand: 0))
        }
        let free = Self.freeDevices(state, partRow: self.partRow, unitValues: self.unitValues)
        let asked = shapes.reduce(0) { $1.device == .none ? $0 : $0 + $1.value * pending.count(ofShape: $1.shape) }
        let inMix = shapes.reduce(0) { $1.device == .none ? $0 : $0 + $1.value * mix.count(ofShape: $1.shape) }
        guard asked + inMix > 0, free > 0 else { return nil }
        let scale = inMix > 0 ? max(0, free - asked) / inMix : 0
        for (index, shape) in shapes.enumerated() {
            shapes[index].demand = pending.count(ofShape: shape.shape) + scale * mix.count(ofShape: shape.shape)
        }
        shapes.removeAll { $0.demand <= 0 }
        if shapes.count > configuration.shapeLimit {
            shapes.sort { ($1.value * $1.demand, $0.shape) < ($0.value * $0.demand, $1.shape) }
            shapes = shapes.prefix(configuration.shapeLimit).sorted { $0.shape < $1.shape }
        }
        self.shapes = shapes
        self.resourceRows = Set(shapes.flatMap { state.classes.shapes[$0.shape].requests.map(\.row) }).sorted()
        var unitRows: Set<Int> = []
        for case .units(let row, _) in shapes.map(\.device) where row != self.partRow { unitRows.insert(row) }
        self.unitRows = unitRows.sorted()
    }

    // MARK: Shapes

    /// The pool row with the most requests for parts of devices.
    private static func partRow(_ state: SolverState, _ seen: [Int], count: (Int) -> Double) -> Int? {
        var weights = [Double](repeating: 0, count: state.occupancy.indexes.units.count)
        for shape in seen {
            guard let request = state.classes.shapes[shape].deviceRequests.first, request.kind == .fraction,
                let row = state.classes.shapes[shape].poolRow
            else { continue }
            weights[row] += count(shape)
        }
        guard let most = weights.max(), most > 0 else { return nil }
        return weights.firstIndex(of: most)
    }

    /// Nil for shapes that the planner ignores: for example shapes with several device requests, fractions of several
    /// devices, or host ports.
    static func device(of shape: Int, in state: SolverState, partRow: Int?) -> FillShape.Device? {
        let constraints = state.classes.shapes[shape].constraints
        guard constraints.hostPorts.isEmpty, constraints.deviceChoices.isEmpty else { return nil }
        let shape = state.classes.shapes[shape]
        return Self.device(of: shape.deviceRequests, poolRow: shape.poolRow, partRow: partRow)
    }

    /// - Parameter poolRow: The pool row of the first request.
    static func device(of requests: [DeviceRequest], poolRow: Int?, partRow: Int?) -> FillShape.Device? {
        guard let request = requests.first else { return FillShape.Device.none }
        guard requests.count == 1, let row = poolRow else { return nil }
        switch request.kind {
        case .whole, .slot, .mig: return .units(row: row, count: request.count)
        case .fraction: return request.count == 1 && row == partRow ? .part : nil
        }
    }

    /// The value of a pod that requests no devices: at most 0.1 devices, so that such pods have a small but positive
    /// weight in the plan.
    private static func valueWithoutDevices(of shape: Int, in state: SolverState, perDevice: [Double]) -> Double {
        let shares = state.classes.shapes[shape].requests.map { Double($0.amount) / perDevice[$0.row] }
        return 0.1 * min(1, shares.max() ?? 0)
    }

    /// The number of devices that one pod of the shape requests. The size of a fractional request is measured on the
    /// first node that allows the shape.
    ///
    /// - Parameter unitValues: The value of one unit of each pool row, in devices; see `unitValues(_:)`.
    static func deviceValue(of shape: Int, in state: SolverState, unitValues: [Double], roundsDown: Bool) -> Double {
        let node = state.classes.shapes[shape].allowedNodes.first
        return state.classes.shapes[shape].deviceRequests.reduce(0) { sum, request in
            guard let row = state.cluster.poolRowByResource[request.resource] else {
                return sum + Double(request.count)
            }
            if request.kind == .whole { return sum + Double(request.count) }
            guard request.kind == .fraction else { return sum + unitValues[row] * Double(request.count) }
            let pool = node.flatMap { state.occupancy.devices.pool(on: $0, row: row) }.map {
                state.occupancy.devices.kind(of: $0)
            }
            let size = Self.partSize(request, pool, roundsDown: roundsDown)
            return sum + Double(size) * Double(request.count) / 1000
        }
    }

    /// The size of a fractional request in thousandths of a device, at least 1: the larger of its declared share and
    /// its share of the device's memory.
    ///
    /// - Parameter roundsDown: If true, only the share of memory counts if it is known, and the result is rounded down.
    static func partSize(_ request: DeviceRequest, _ pool: DevicePool?, roundsDown: Bool) -> Int32 {
        let declared = Int64(request.thousandthsPerDevice ?? 0)
        guard let pool, let memory = pool.memoryMiBPerDevice, memory > 0, let asked = request.memoryMiB(on: pool) else {
            return Int32(clamping: max(1, declared))
        }
        let scaled = min(asked, memory) * 1000
        if roundsDown { return Int32(clamping: max(1, scaled / memory)) }
        return Int32(clamping: max(1, declared, (scaled + memory - 1) / memory))
    }

    // MARK: Amounts

    /// The value of one unit of each pool row, in devices. A whole device counts as 1, a slot as its share of a card,
    /// and a MIG slice as its sevenths of a card (`3g` is 3/7).
    static func unitValues(_ state: SolverState) -> [Double] {
        var values = [Double](repeating: 1, count: state.occupancy.indexes.units.count)
        for (kind, row) in zip(state.occupancy.devices.kinds, state.occupancy.devices.rowByKind).reversed() {
            let slices = kind.migProfile.flatMap { $0.split(separator: "g").first }.flatMap { Double($0) }
            values[Int(row)] = (slices.map { $0 / 7 } ?? 1) / Double(max(1, kind.slotsPerDevice))
        }
        return values
    }

    /// The cluster's allocatable amount of each solver row per device.
    private static func amountPerDevice(_ state: SolverState) -> [Double] {
        var sums = [Double](repeating: 0, count: state.cluster.rowCount)
        for node in 0..<state.nodeCount {
            for row in sums.indices {
                sums[row] += Double(state.cluster.allocatable[node * state.cluster.rowCount + row])
            }
        }
        return sums.map { max(1, $0 / Double(max(1, state.occupancy.devices.loads.count))) }
    }

    private static func freeDevices(_ state: SolverState, partRow: Int?, unitValues: [Double]) -> Double {
        var sum = 0.0
        for node in 0..<state.nodeCount {
            for pool in state.occupancy.devices.pools(of: node) {
                let row = state.occupancy.devices.row(of: pool)
                if row == partRow {
                    for device in 0..<state.occupancy.devices.devices(of: pool).count {
                        sum += Double(state.occupancy.devices.partLeft(in: pool, at: device)) / 1000
                    }
                } else {
                    sum += unitValues[row] * Double(state.occupancy.indexes.freeUnits[row * state.nodeCount + node])
                }
            }
        }
        return sum
    }

    // MARK: Free capacity

    /// The problem, and the nodes that have no devices left for any pod.
    func problem() -> (problem: FillProblem, nodesWithoutRoom: [Int32]) {
        let (classes, classByNode) = self.classes()
        let rowCount = self.resourceRows.count
        var needs = [Int64](repeating: 0, count: self.shapes.count * rowCount)
        for (position, shape) in self.shapes.enumerated() {
            for request in self.state.classes.shapes[shape.shape].requests {
                guard let row = self.resourceRows.firstIndex(of: request.row) else { continue }
                needs[position * rowCount + row] = request.amount
            }
        }
        let perDevice = self.resourceRows.map { self.amountPerDevice[$0] }
        let dominant = self.shapes.indices.map { shape in
            (0..<rowCount).map { Double(needs[shape * rowCount + $0]) / perDevice[$0] }.max() ?? 0
        }
        var problem = FillProblem(
            shapes: self.shapes, resourceRows: self.resourceRows, needs: needs, amountPerDevice: perDevice,
            dominantShares: dominant, unitRows: self.unitRows, partRow: self.partRow, classes: classes,
            classByNode: classByNode, residuals: [], nodesByResidual: [], keptByResidual: [])
        // Nil for nodes where no pod with devices fits.
        var residualIndexes: [ResidualCapacity: Int?] = [:]
        var nodesWithoutRoom: [Int32] = []
        var packer = NodePacker(problem)
        var last: (node: Int, residual: Int?)?
        for node in 0..<self.state.nodeCount {
            guard classByNode[node] >= 0 else { continue }
            guard self.hasFreeDevices(node) else {
                nodesWithoutRoom.append(Int32(node))
                continue
            }
            let index: Int?
            if let last, classByNode[last.node] == classByNode[node], self.hasSameResidual(last.node, node) {
                index = last.residual
            } else {
                let residual = self.residual(node, nodeClass: Int(classByNode[node]))
                if let known = residualIndexes[residual] {
                    index = known
                } else {
                    index = self.takesDevices(residual, &packer) ? problem.residuals.count : nil
                    residualIndexes[residual] = .some(index)
                    if index != nil {
                        problem.residuals.append(residual)
                        problem.nodesByResidual.append([])
                    }
                }
            }
            last = (node, index)
            if let index {
                problem.nodesByResidual[index].append(Int32(node))
            } else {
                nodesWithoutRoom.append(Int32(node))
            }
        }
        problem.keptByResidual = Array(repeating: [], count: problem.residuals.count)
        return (problem, nodesWithoutRoom)
    }

    private func takesDevices(_ residual: ResidualCapacity, _ packer: inout NodePacker) -> Bool {
        packer.open(residual)
        return self.shapes.indices.contains { self.shapes[$0].device != .none && packer.add($0, limit: 1) }
    }

    /// Whether any requested device has free capacity.
    private func hasFreeDevices(_ node: Int) -> Bool {
        for row in self.unitRows where self.state.occupancy.indexes.freeUnits[row * self.state.nodeCount + node] > 0 {
            return true
        }
        guard let row = self.partRow, let pool = self.state.occupancy.devices.pool(on: node, row: row) else {
            return false
        }
        return (0..<self.state.occupancy.devices.devices(of: pool).count).contains {
            self.state.occupancy.devices.mostLeft(in: pool, at: $0) > 0
        }
    }

    /// Whether two nodes have the same free capacity. With the same class they then share a `ResidualCapacity`. False
    /// if parts of devices would have to be compared.
    private func hasSameResidual(_ node: Int, _ other: Int) -> Bool {
        guard self.partRow == nil else { return false }
        let (start, otherStart) = (node * self.state.cluster.rowCount, other * self.state.cluster.rowCount)
        for row in self.resourceRows
        where self.state.occupancy.free[start + row] != self.state.occupancy.free[otherStart + row] {
            return false
        }
        for row in self.unitRows {
            let first = row * self.state.nodeCount
            if self.state.occupancy.indexes.freeUnits[first + node]
                != self.state.occupancy.indexes.freeUnits[first + other]
            {
                return false
            }
        }
        return true
    }

    private func residual(_ node: Int, nodeClass: Int) -> ResidualCapacity {
        let start = node * self.state.cluster.rowCount
        return ResidualCapacity(
            nodeClass: nodeClass, amounts: self.resourceRows.map { self.state.occupancy.free[start + $0] },
            units: self.unitRows.map { self.state.occupancy.indexes.freeUnits[$0 * self.state.nodeCount + node] },
            parts: self.partsLeft(on: node).sorted(by: >))
    }

    private func partsLeft(on node: Int) -> [Int32] {
        guard self.configuration.roundsPartsDown else { return self.state.partsLeft(on: node, row: self.partRow) }
        guard let row = self.partRow, let pool = self.state.occupancy.devices.pool(on: node, row: row) else {
            return []
        }
        return (0..<self.state.occupancy.devices.devices(of: pool).count).map {
            self.state.occupancy.devices.mostLeft(in: pool, at: $0)
        }
    }

    /// The indexes of the node's devices that serve fractional requests, in the order of `ResidualCapacity.parts`.
    func devices(ofPartsOn node: Int) -> [Int32] {
        let left = self.state.partsLeft(on: node, row: self.partRow)
        return left.indices.sorted { left[$0] != left[$1] ? left[$0] > left[$1] : $0 < $1 }.map { Int32($0) }
    }

    /// Groups nodes by the shapes that they allow. A class is identified by a sum of random numbers, one per allowed
    /// shape. If two classes collide by chance, some planned places cannot be used.
    private func classes() -> (classes: [NodeClass], classByNode: [Int32]) {
        var generator = SeededGenerator(seed: 1)
        let tokens = self.shapes.map { _ in generator.next() }
        var signatures = [UInt64](repeating: 0, count: self.state.nodeCount)
        for (position, shape) in self.shapes.enumerated() {
            self.state.classes.shapes[shape.shape].allowedNodes.forEach { signatures[$0] &+= tokens[position] }
        }
        struct Identity: Hashable {
            let signature: UInt64
            let partMemoryMiB: Int64
        }
        var indexes: [Identity: Int32] = [:]
        var last: (identity: Identity, nodeClass: Int32)?
        var classes: [NodeClass] = []
        var classByNode = [Int32](repeating: -1, count: self.state.nodeCount)
        for node in classByNode.indices where signatures[node] != 0 {
            let pool = self.partPool(node)
            let identity = Identity(signature: signatures[node], partMemoryMiB: pool?.memoryMiBPerDevice ?? 0)
            // Most nodes are equal to the previous one.
            if let last, last.identity == identity {
                classByNode[node] = last.nodeClass
                continue
            }
            defer { last = (identity, classByNode[node]) }
            if let known = indexes[identity] {
                classByNode[node] = known
                continue
            }
            let isAllowed = self.shapes.map { self.state.classes.shapes[$0.shape].allowedNodes.contains(node) }
            let sizes = self.shapes.map { shape in
                guard shape.device == .part, let pool,
                    let request = self.state.classes.shapes[shape.shape].deviceRequests.first
                else { return Int32(0) }
                return Self.partSize(request, pool, roundsDown: self.configuration.roundsPartsDown)
            }
            indexes[identity] = Int32(classes.count)
            classByNode[node] = Int32(classes.count)
            classes.append(NodeClass(example: node, isAllowed: isAllowed, partSizes: sizes))
        }
        return (classes, classByNode)
    }

    private func partPool(_ node: Int) -> DevicePool? {
        self.partRow.flatMap { self.state.occupancy.devices.pool(on: node, row: $0) }.map {
            self.state.occupancy.devices.kind(of: $0)
        }
    }
}

extension SolverState {
    /// The thousandths that are free for parts on each device of a row on a node. Empty if the node has no such
    /// devices.
    func partsLeft(on node: Int, row: Int?) -> [Int32] {
        guard let row, let pool = self.occupancy.devices.pool(on: node, row: row) else { return [] }
        return (0..<self.occupancy.devices.devices(of: pool).count).map {
            self.occupancy.devices.partLeft(in: pool, at: $0)
        }
    }
}
