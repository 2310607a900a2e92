import SchedulingModel
import Testing

@testable import CapacityPlanner

@Suite("The fractional cover")
struct CoverProgramTests {
    /// By duality, a feasible solution is optimal if feasible prices have the same total.
    @Test("finds a solution that its prices prove optimal", arguments: 1...20 as ClosedRange<UInt64>)
    func optimal(seed: UInt64) {
        var random = SeededGenerator(seed: seed)
        let demand = (0..<4).map { _ in random.int(in: 1...50) }
        let costs = (0..<12).map { _ in Double(random.int(in: 1...20)) }
        let patterns = costs.indices.map { offering in
            let shapes = offering < demand.count ? [offering] : demand.indices.filter { _ in !random.once(in: 3) }
            return CoverProblem.Pattern(
                offering: offering, counts: shapes.map { .init(shape: $0, pods: random.int(in: 1...6)) })
        }
        var program = CoverProgram(demand: demand, costs: costs, first: Array(patterns.prefix(demand.count)))
        for pattern in patterns.dropFirst(demand.count) { program.add(pattern) }
        program.solve(pivotLimit: 100)
        var (covered, cost) = (demand.map { _ in 0.0 }, 0.0)
        for (pattern, nodes) in program.solution {
            for count in pattern.counts { covered[count.shape] += Double(count.pods) * nodes }
            cost += costs[pattern.offering] * nodes
        }
        for shape in demand.indices { #expect(covered[shape] > Double(demand[shape]) - 1e-6) }
        #expect(program.prices.allSatisfy { $0 > -1e-6 })
        for pattern in patterns {
            let worth = pattern.counts.reduce(0) { $0 + program.prices[$1.shape] * Double($1.pods) }
            #expect(worth < costs[pattern.offering] + 1e-6)
        }
        let bound = zip(demand, program.prices).reduce(0) { $0 + Double($1.0) * $1.1 }
        #expect(abs(bound - cost) < 1e-6)
    }
}
