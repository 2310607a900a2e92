import SchedulingModel

/// Finds patterns for nodes that together fill the most devices with the demand. It solves a configuration linear
/// program by column generation, then rounds the solution.
///
/// Columns are patterns. Rows are the demand for each shape and the number of nodes of each `ResidualCapacity`. The
/// first columns result from pods in random order. Then the prices show which shapes are scarce, and new patterns are
/// built from pods worth more than their price. Equal input gives equal plans, because the random numbers have a fixed
/// seed.
///
/// - SeeAlso: Gilmore and Gomory (1961) for columns by pricing; Weng et al. (ATC 2023) for measuring fragmentation
///   against the workload.
struct FillPlanner {
    let problem: FillProblem
    let configuration: FillConfiguration
    private(set) var program = LinearProgram()
    private(set) var patterns: [FillPattern] = []
    private var known: Set<UInt64> = []
    private var packer: NodePacker
    private var generator: SeededGenerator
    /// For each shape (class of equal pods), the maximum number of its pods that are planned on one node.
    private let limits: [Int32]
    private var isWanted: [Bool]
    private var drawsByClass: [[Int16]]

    /// The length of the random list of pod shapes for each node class and round. Each fill starts at a random position
    /// in it.
    private static let drawCount = 4_096

    /// - Parameter prices: The prices of each shape's demand from an earlier plan; empty if there is none.
    init(_ problem: FillProblem, _ configuration: FillConfiguration, prices: [Double] = [], seed: UInt64) {
        self.problem = problem
        self.configuration = configuration
        self.packer = NodePacker(problem)
        self.generator = SeededGenerator(seed: seed)
        self.limits = problem.shapes.map { Int32(clamping: Int($0.demand.rounded(.up))) }
        self.isWanted = problem.shapes.map { $0.demand > 0 }
        self.drawsByClass = Array(repeating: [], count: problem.classes.count)
        for (index, shape) in problem.shapes.enumerated() {
            self.program.addRow(limit: shape.demand, price: index < prices.count ? prices[index] : 0)
        }
        for nodes in problem.nodesByResidual { self.program.addRow(limit: Double(nodes.count)) }
    }

    /// The value of one more expected pod of each shape.
    var prices: [Double] { Array(self.program.prices.prefix(self.problem.shapes.count)) }

    mutating func run() {
        guard !self.problem.residuals.isEmpty, !self.problem.shapes.isEmpty else { return }
        self.addFirstPatterns()
        let wanted = self.configuration.residualRounds / self.problem.residuals.count
        let rounds = max(self.configuration.fewestRounds, min(self.configuration.mostRounds, wanted))
        var best = 0.0
        var idleRounds = 0
        for round in 0..<rounds {
            self.program.solve(
                iterationLimit: self.configuration.iterationsPerRound, tolerance: self.configuration.tolerance)
            let objective = self.program.objective
            idleRounds = round > 2 && objective < best * (1 + self.configuration.leastGain) ? idleRounds + 1 : 0
            best = max(best, objective)
            if idleRounds >= 3 || round == rounds - 1 || !self.addPricedPatterns() { return }
        }
    }

    // MARK: Columns

    private mutating func addFirstPatterns() {
        self.draw(weights: self.problem.shapes.map(\.demand))
        let areMany = self.problem.residuals.count > self.configuration.manyResiduals
        for residual in self.problem.residuals.indices {
            for kept in self.problem.keptByResidual[residual] {
                let value = kept.reduce(0) { $0 + self.problem.shapes[Int($1.shape)].value }
                _ = self.add(FillPattern(residual: residual, items: kept, value: value))
            }
            let nodeCount = self.problem.nodesByResidual[residual].count
            let fills =
                areMany && nodeCount == 1
                ? self.configuration.firstFillsOfSingleResidual
                : min(self.configuration.firstFillLimit, max(self.configuration.firstFills, nodeCount / 2))
            for _ in 0..<fills {
                self.fillByDraws(residual)
                _ = self.add(FillPattern(residual: residual, items: self.packer.items, value: self.packer.value))
            }
        }
    }

    /// Adds patterns that are worth more than the current prices of their node and pods. Returns whether any pattern
    /// was added.
    private mutating func addPricedPatterns() -> Bool {
        let shapes = self.problem.shapes
        let prices = self.program.prices
        let gains = shapes.indices.map { shapes[$0].demand > 0.01 ? shapes[$0].value - prices[$0] : 0 }
        self.isWanted = gains.map { $0 > 1e-6 }
        self.draw(weights: shapes.indices.map { self.isWanted[$0] ? shapes[$0].demand : 0 })
        let orders = self.pricedOrders(gains)
        var foundAny = false
        for residual in self.problem.residuals.indices {
            let residualPrice = prices[shapes.count + residual] + self.configuration.leastReducedValue
            var candidates: [(gain: Double, items: [FillItem], value: Double)] = []
            for attempt in 0..<self.configuration.pricedDraws + self.configuration.pricedOrders {
                if attempt < self.configuration.pricedDraws {
                    self.fillByDraws(residual)
                } else {
                    self.packer.open(self.problem.residuals[residual])
                    let orders = orders[self.problem.residuals[residual].nodeClass]
                    self.packer.fill(
                        inOrder: orders[attempt - self.configuration.pricedDraws], limits: self.limits)
                }
                let gain = self.packer.items.reduce(0) { $0 + gains[Int($1.shape)] }
                if gain > residualPrice { candidates.append((gain, self.packer.items, self.packer.value)) }
            }
            candidates.sort { $0.gain > $1.gain }
            var added = 0
            for candidate in candidates where added < self.configuration.columnsPerRound {
                if self.add(FillPattern(residual: residual, items: candidate.items, value: candidate.value)) {
                    added += 1
                }
            }
            foundAny = foundAny || added > 0
        }
        return foundAny
    }

    private mutating func fillByDraws(_ residual: Int) {
        let draws = self.drawsByClass[self.problem.residuals[residual].nodeClass]
        self.packer.open(self.problem.residuals[residual])
        guard !draws.isEmpty else { return }
        self.packer.fill(
            draws: draws, from: Int(self.generator.next() % UInt64(draws.count)), count: self.configuration.offerCount,
            isWanted: self.isWanted, limits: self.limits)
    }

    private mutating func add(_ pattern: FillPattern) -> Bool {
        guard !pattern.items.isEmpty,
            self.known.insert(FillPattern.identity(residual: pattern.residual, items: pattern.items)).inserted
        else { return false }
        var counts: [(row: Int, coefficient: Float)] = []
        pattern.forEachShape { counts.append(($0, Float($1))) }
        counts.append((self.problem.shapes.count + pattern.residual, 1))
        self.program.addColumn(value: pattern.value, entries: counts)
        self.patterns.append(pattern)
        return true
    }

    // MARK: Draws and orders

    /// Draws a new random list of pod shapes for each node class. Shapes occur in proportion to `weights`.
    private mutating func draw(weights: [Double]) {
        for nodeClass in self.problem.classes.indices {
            let isAllowed = self.problem.classes[nodeClass].isAllowed
            var sums: [Double] = []
            var sum = 0.0
            for (shape, weight) in weights.enumerated() {
                sum += isAllowed[shape] ? weight : 0
                sums.append(sum)
            }
            guard sum > 0 else {
                self.drawsByClass[nodeClass] = []
                continue
            }
            self.drawsByClass[nodeClass] = (0..<Self.drawCount).map { _ in
                let aim = self.generator.unit() * sum
                var (low, high) = (0, sums.count - 1)
                while low < high {
                    let middle = (low + high) / 2
                    if sums[middle] > aim { high = middle } else { low = middle + 1 }
                }
                return Int16(low)
            }
        }
    }

    /// For each node class, several orders of the shapes that have a positive gain, highest gain per device first. Each
    /// order uses a different random price for resources other than devices. Most orders also add random noise.
    private mutating func pricedOrders(_ gains: [Double]) -> [[[Int16]]] {
        let sizes = self.problem.dominantShares
        return self.problem.classes.indices.map { nodeClass in
            (0..<self.configuration.pricedOrders).map { attempt in
                let price = 2 * self.generator.unit() * self.generator.unit()
                var scored: [(score: Double, shape: Int16)] = []
                for (shape, gain) in gains.enumerated()
                where self.isWanted[shape] && self.problem.classes[nodeClass].isAllowed[shape] {
                    let net = gain - price * sizes[shape]
                    guard net > 0 else { continue }
                    let noise = attempt < 2 ? 1 : 0.6 + self.generator.unit()
                    scored.append((net / max(0.3, self.problem.shapes[shape].value) * noise, Int16(shape)))
                }
                scored.sort { ($1.score, $0.shape) < ($0.score, $1.shape) }
                return scored.map(\.shape)
            }
        }
    }
}
