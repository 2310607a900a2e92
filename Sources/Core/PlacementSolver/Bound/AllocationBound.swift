import SchedulingModel

/// A proven upper bound on the devices that a demand can get from the free capacity, however its pods are placed. It
/// does not produce a plan.
///
/// The bound comes from the dual of a relaxed problem. The relaxation merges nodes of equal hardware, so that amounts
/// are limited only in total; devices stay separate, each with the parts that really fit on it. For any prices of
/// demand and capacity, *demand at its prices + capacity at its prices + the largest gain on each device* is at least
/// the value of any placement. Column generation only searches for good prices; the reported bound is computed from
/// them directly.
///
/// - SeeAlso: Gilmore and Gomory (1961) for patterns by pricing; Farley (1990) for bounds from any prices.
struct AllocationBound {
    private let problem: FillProblem
    private let pools: [HardwarePool]
    /// Each shape's request of each resource, divided by the cluster's amount per device:
    /// `needs[shape * rowCount + row]`.
    private let needs: [Double]
    private let rowCount: Int
    /// For each pool, the rows in which demand exceeds capacity. Other rows have price 0.
    private let shortRowsByPool: [[Int]]
    /// The first row of each pool in the linear program. A pool has rows for its `amounts`, `units` and `parts`, in
    /// that order.
    private var firstRowByPool: [Int] = []
    private var program = LinearProgram()
    private var known: Set<[Int]> = []
    private var generator = SeededGenerator(seed: 1)

    private static let roundLimit = 60
    private static let iterationsPerRound = 4_000
    private static let tolerance: Float = 1e-5
    /// The number of additional columns tried per device group and round, each with randomly changed gains. The
    /// additional columns reduce the number of rounds.
    private static let blurredFillings = 6
    /// The search ends when the bound is within this fraction of the linear program's value, or has not improved for
    /// `idleRoundLimit` rounds.
    private static let gap = 2e-4
    private static let idleRoundLimit = 8

    init(_ problem: FillProblem, _ pools: [HardwarePool]) {
        self.problem = problem
        self.pools = pools
        self.rowCount = problem.resourceRows.count
        self.needs = problem.needs.enumerated().map {
            Double($0.element) / problem.amountPerDevice[$0.offset % max(1, problem.resourceRows.count)]
        }
        let needs = self.needs
        let taken = problem.resourceRows.indices.map { row in
            problem.shapes.indices.reduce(0) { sum, shape in
                sum + problem.shapes[shape].demand * needs[shape * problem.resourceRows.count + row]
            }
        }
        self.shortRowsByPool = pools.map { pool in pool.amounts.indices.filter { pool.amounts[$0] < taken[$0] } }
        for shape in problem.shapes { self.program.addRow(limit: shape.device == .none ? 0 : shape.demand) }
        for pool in pools {
            self.firstRowByPool.append(self.program.rowCount)
            for limit in zip(pool.amounts, taken).map(min) + pool.units + pool.parts.map(\.count) {
                self.program.addRow(limit: limit)
            }
        }
    }

    /// The bound, in devices.
    mutating func devices() -> Double {
        let asked = self.problem.shapes.reduce(0) { $1.device == .none ? $0 : $0 + $1.value * $1.demand }
        var best = asked
        var bestPrices = [Double](repeating: 0, count: self.program.rowCount)
        for shape in self.problem.shapes.indices { bestPrices[shape] = self.problem.shapes[shape].value }
        self.addColumns(prices: [Double](repeating: 0, count: self.program.rowCount))
        var idleRounds = 0
        for _ in 0..<Self.roundLimit {
            self.program.solve(iterationLimit: Self.iterationsPerRound, tolerance: Self.tolerance)
            let prices = self.program.prices.map { max(0, $0) }
            let smoothed = zip(prices, bestPrices).map { 0.5 * ($0 + $1) }
            let before = best
            for candidate in [prices, smoothed] {
                let bound = self.value(prices: candidate)
                if bound < best { (best, bestPrices) = (bound, candidate) }
            }
            idleRounds = best < before * (1 - 1e-5) || best == asked ? 0 : idleRounds + 1
            if best - self.program.objective < Self.gap * best || idleRounds >= Self.idleRoundLimit { break }
            self.addColumns(prices: prices)
        }
        // A margin for rounding errors, which are far smaller in sums of this many terms.
        return min(asked, best * (1 + 1e-9))
    }

    // MARK: The dual

    /// The upper bound that these prices prove.
    private func value(prices: [Double]) -> Double {
        var sum = 0.0
        for (shape, limit) in self.program.limits.prefix(self.problem.shapes.count).enumerated() {
            sum += prices[shape] * limit
        }
        for pool in self.pools.indices {
            let first = self.firstRowByPool[pool]
            for row in self.shortRowsByPool[pool] { sum += prices[first + row] * self.pools[pool].amounts[row] }
            let gains = self.gains(pool: pool, prices: prices)
            for (position, count) in self.pools[pool].units.enumerated() {
                sum += count * self.bestGainPerUnit(ofRow: self.problem.unitRows[position], gains)
            }
            guard let partRow = self.problem.partRow else { continue }
            let knapsack = self.knapsack(pool: pool, gains)
            let whole = self.bestGainPerUnit(ofRow: partRow, gains)
            for group in self.pools[pool].parts {
                let parts = knapsack.gain(left: group.left)
                sum += group.count * (group.left == 1000 ? max(parts, whole) : parts)
            }
        }
        return sum
    }

    /// The gain of each pod shape in the pool: the shape's value, minus the prices of its demand and of the resources
    /// that it requests. Negative if the shape is not allowed in the pool or requests no devices.
    private func gains(pool: Int, prices: [Double]) -> [Double] {
        let first = self.firstRowByPool[pool]
        let isAllowed = self.problem.classes[self.pools[pool].nodeClass].isAllowed
        return self.problem.shapes.indices.map { shape in
            guard isAllowed[shape], self.problem.shapes[shape].device != .none else { return -1 }
            var gain = self.problem.shapes[shape].value - prices[shape]
            for row in self.shortRowsByPool[pool] {
                gain -= prices[first + row] * self.needs[shape * self.rowCount + row]
            }
            return gain
        }
    }

    private func bestGainPerUnit(ofRow wanted: Int, _ gains: [Double]) -> Double {
        var best = 0.0
        for (shape, gain) in gains.enumerated() where gain > 0 {
            guard case .units(let row, let count) = self.problem.shapes[shape].device, row == wanted else { continue }
            best = max(best, gain / Double(count))
        }
        return best
    }

    private func knapsack(pool: Int, _ gains: [Double]) -> PartKnapsack {
        let sizes = self.problem.classes[self.pools[pool].nodeClass].partSizes
        return PartKnapsack(
            gains.indices.compactMap { shape in
                self.problem.shapes[shape].device == .part && gains[shape] > 0
                    ? PartKnapsack.Part(shape: shape, size: sizes[shape], gain: gains[shape]) : nil
            })
    }

    // MARK: Columns

    /// Adds columns with a positive gain at these prices, and some at slightly different prices.
    private mutating func addColumns(prices: [Double]) {
        for pool in self.pools.indices {
            let gains = self.gains(pool: pool, prices: prices)
            for (shape, gain) in gains.enumerated() where gain > 0 {
                guard case .units(let row, let count) = self.problem.shapes[shape].device,
                    let deviceRow = self.deviceRow(ofUnits: row, pool: pool)
                else { continue }
                self.addColumn(pool: pool, items: [shape], deviceRow: deviceRow, devices: count)
            }
            guard self.problem.partRow != nil else { continue }
            self.addPartColumns(pool: pool, gains)
            for _ in 0..<Self.blurredFillings {
                self.addPartColumns(pool: pool, gains.map { $0 * (0.6 + 0.8 * self.generator.unit()) })
            }
        }
    }

    private mutating func addPartColumns(pool: Int, _ gains: [Double]) {
        let knapsack = self.knapsack(pool: pool, gains)
        let first = self.firstRowByPool[pool] + self.rowCount + self.problem.unitRows.count
        for (position, group) in self.pools[pool].parts.enumerated() {
            let items = knapsack.items(left: group.left).sorted()
            if !items.isEmpty { self.addColumn(pool: pool, items: items, deviceRow: first + position, devices: 1) }
        }
    }

    /// The program's row for the devices that whole-device requests of a solver row use.
    private func deviceRow(ofUnits row: Int, pool: Int) -> Int? {
        let first = self.firstRowByPool[pool] + self.rowCount
        if row == self.problem.partRow {
            guard let idle = self.pools[pool].parts.firstIndex(where: { $0.left == 1000 }) else { return nil }
            return first + self.problem.unitRows.count + idle
        }
        return self.problem.unitRows.firstIndex(of: row).map { first + $0 }
    }

    private mutating func addColumn(pool: Int, items: [Int], deviceRow: Int, devices: Int) {
        guard self.known.insert([deviceRow] + items).inserted else { return }
        var uses: [Int: Double] = [deviceRow: Double(devices)]
        var value = 0.0
        let first = self.firstRowByPool[pool]
        for shape in items {
            uses[shape, default: 0] += 1
            value += self.problem.shapes[shape].value
            for row in self.shortRowsByPool[pool] where self.needs[shape * self.rowCount + row] > 0 {
                uses[first + row, default: 0] += self.needs[shape * self.rowCount + row]
            }
        }
        let entries = uses.sorted { $0.key < $1.key }.map { (row: $0.key, coefficient: Float($0.value)) }
        self.program.addColumn(value: value, entries: entries)
    }
}
