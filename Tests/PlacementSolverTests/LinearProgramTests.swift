import SchedulingModel
import Testing

@testable import PlacementSolver

@Suite("The packing program")
struct LinearProgramTests {
    /// By duality, a feasible solution is optimal if feasible prices have the same total.
    @Test("finds a solution that its prices prove optimal", arguments: 1...20 as ClosedRange<UInt64>)
    func optimal(seed: UInt64) {
        var random = SeededGenerator(seed: seed)
        let limits = (0..<4).map { _ in Double(random.int(in: 5...50)) }
        let columns = (0..<7).map { _ in limits.map { _ in Double(random.int(in: 1...9)) } }
        var program = LinearProgram()
        for limit in limits { program.addRow(limit: limit) }
        for column in columns {
            program.addColumn(
                value: Double(random.int(in: 1...9)), entries: column.enumerated().map { ($0, Float($1)) })
        }
        program.solve(iterationLimit: 5000, tolerance: 1e-4)
        func dot(_ left: [Double], _ right: [Double]) -> Double { zip(left, right).map(*).reduce(0, +) }
        #expect((program.x + program.prices).allSatisfy { $0 >= 0 })
        for row in limits.indices { #expect(dot(columns.map { $0[row] }, program.x) <= limits[row] * 1.01) }
        for (column, value) in zip(columns, program.values) { #expect(dot(column, program.prices) >= value * 0.99) }
        #expect(abs(dot(limits, program.prices) / program.objective - 1) < 0.01)
    }
}
