import Foundation
import Testing

@Suite("the demo on a fake cluster", .enabled(if: BuiltProgram.path != nil, "berth is not built beside the tests"))
struct LiveDemoTests {
    /// Runs API server, kubelets, scheduler, extender and controller as separate processes that communicate over
    /// sockets.
    @Test(
        "a gang is bought as a whole, told of an interruption, completed again, and its nodes are scaled down; on existing nodes a gang waits until all of it fits, a pair gets different cards, an elastic gang is shrunk instead of evicted"
    )
    func story() throws {
        let binaries = URL(filePath: try #require(BuiltProgram.path)).deletingLastPathComponent().path
        let script = URL(fileURLWithPath: #filePath).deletingLastPathComponent()
            .appendingPathComponent("../../Scripts/demo_live.py").standardizedFileURL.path
        let ending = try BuiltProgram.shell("python3 '\(script)' '\(binaries)'")
        #expect(ending.status == 0, "\(ending.output)\(ending.errors)")
        #expect(ending.output.contains("launch of 2 x box spot in north: refused_noCapacity"))
        #expect(ending.output.contains("llm-1   berth.dev/checkpoint-by: 2"))
        #expect(ending.output.contains("rank 1 never left"))
        #expect(ending.output.contains("0 machines in north, 0 in south, and no claim left"))
        #expect(ending.output.contains("3 of 4 members fit"))
        #expect(ending.output.contains("all four run"))
        #expect(ending.output.contains("distinct cards, for the job's own sake"))
        #expect(ending.output.contains("the sweep kept its 2 members"))
        // On a slow machine `berth plan` shows its steps.
        let step = #/^berth: (connecting|reading|importing|planning|writing) /#
        #expect(ending.errors.split(separator: "\n").filter { !$0.contains(step) } == [])
    }
}
