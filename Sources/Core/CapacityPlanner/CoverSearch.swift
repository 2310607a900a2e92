/// Finds cheap nodes that hold all pods, and a lower bound for their cost.
struct CoverSearch {
    var problem: CoverProblem
    /// The maximum number of rounds of column generation.
    var roundLimit = 40
    /// The step limit for the exact searches (`CoverPricing.ceiling`) of one round, shared evenly between the
    /// offerings.
    var proofStepLimit = 200_000
    /// The maximum number of rounds that use the exact search.
    var proofRoundLimit = 6

    struct Result {
        /// The content of the bought nodes, and how many nodes have the same content. Each pod is counted once.
        var nodes: [(pattern: CoverProblem.Pattern, count: Int)]
        var cost: Double
        /// No set of nodes that holds all pods costs less than this.
        var lowerBound: Double
        /// The number of pods of each shape for which no node could be bought.
        var left: [Int]
    }

    /// - Precondition: Every shape runs on some offering.
    func run() -> Result {
        var program = CoverProgram(
            demand: self.problem.demand, costs: self.problem.costs, first: self.firstPatterns())
        program.solve(pivotLimit: 2_000)
        let lowerBound = self.improve(&program)
        let rounding = CoverRounding(problem: self.problem, prices: program.prices)
        let result = rounding.best(of: program.solution)
        return Result(
            nodes: result.nodes, cost: result.cost, lowerBound: min(lowerBound, result.cost), left: result.left)
    }

    /// For each shape, the offering that holds it most cheaply when used for this shape alone.
    private func firstPatterns() -> [CoverProblem.Pattern] {
        (0..<self.problem.shapeCount).map { shape in
            var best: (offering: Int, pods: Int, cost: Double)?
            for offering in 0..<self.problem.offeringCount {
                let pods = min(self.problem.demand[shape], self.problem.mostAlone(shape, on: offering))
                guard pods > 0 else { continue }
                let cost = self.problem.costs[offering] / Double(pods)
                if cost < best?.cost ?? .infinity { best = (offering, pods, cost) }
            }
            let counts = [CoverProblem.Pattern.Count(shape: shape, pods: best?.pods ?? 1)]
            return CoverProblem.Pattern(offering: best?.offering ?? 0, counts: counts)
        }
    }

    /// Column generation: adds patterns to the program as long as the pods on some node are worth more than that node
    /// costs.
    ///
    /// - Returns: The best lower bound. Pod prices solve the dual program if no node's pods are worth more than the
    ///   node costs. Other prices are scaled down until that holds (Farley 1990).
    private func improve(_ program: inout CoverProgram) -> Double {
        var (bound, proofs) = (0.0, 0)
        for round in 0..<self.roundLimit {
            let pricing = CoverPricing(problem: self.problem, prices: program.prices)
            var added = self.addGreedyColumns(pricing, &program)
            if added == 0 || round == self.roundLimit - 1 {
                let proof = self.prove(pricing, &program)
                bound = max(bound, proof.bound)
                added = proof.added
                proofs += 1
                if proofs == self.proofRoundLimit { break }
            }
            if added == 0 { break }
            program.solve(pivotLimit: 2_000)
        }
        return bound
    }

    private func addGreedyColumns(_ pricing: CoverPricing, _ program: inout CoverProgram) -> Int {
        var gains: [(pattern: CoverProblem.Pattern, gain: Double)] = []
        for offering in 0..<self.problem.offeringCount {
            let (pattern, worth) = pricing.greedy(offering, left: self.problem.demand)
            let gain = worth / self.problem.costs[offering] - 1
            if gain > 1e-7 { gains.append((pattern, gain)) }
        }
        let best = gains.sorted { ($1.gain, $0.pattern.offering) < ($0.gain, $1.pattern.offering) }.prefix(24)
        for column in best { program.add(column.pattern) }
        return best.count
    }

    private func prove(_ pricing: CoverPricing, _ program: inout CoverProgram) -> (bound: Double, added: Int) {
        var (scale, added) = (1.0, 0)
        for offering in 0..<self.problem.offeringCount {
            let ceiling = pricing.ceiling(
                offering, stepLimit: max(50, self.proofStepLimit / self.problem.offeringCount))
            guard ceiling.value > self.problem.costs[offering] else { continue }
            scale = min(scale, self.problem.costs[offering] / ceiling.value)
            if let pattern = ceiling.pattern, ceiling.value > self.problem.costs[offering] * (1 + 1e-7) {
                program.add(pattern)
                added += 1
            }
        }
        let worth = zip(pricing.prices, self.problem.demand).reduce(0) { $0 + max(0, $1.0) * Double($1.1) }
        return (worth * scale, added)
    }
}
