import Foundation
import Testing

@Suite(
    "the demo and other acts on a fake cluster", .serialized,
    .enabled(if: BuiltProgram.path != nil, "berth is not built beside the tests"))
struct LiveDemoTests {
    /// Runs a script that starts the fake API server and the controller as processes.
    private func play(_ script: String, _ arguments: String = "") throws -> BuiltProgram.Ending {
        let binaries = URL(filePath: try #require(BuiltProgram.path)).deletingLastPathComponent().path
        let path = URL(filePath: #filePath).deletingLastPathComponent().appending(path: "../../\(script)").standardized
            .path
        return try BuiltProgram.shell("python3 '\(path)' '\(binaries)' \(arguments)")
    }

    @Test("the demo's story holds, is short, and leaves a page")
    func story() throws {
        let page = FileManager.default.temporaryDirectory.appending(path: "berth-\(UUID().uuidString).html")
        defer { try? FileManager.default.removeItem(at: page) }
        let ending = try self.play("Scripts/demo/demo.py", "'\(page.path)'")
        #expect(ending.status == 0 && ending.errors.isEmpty, "\(ending.output)\(ending.errors)")
        #expect(ending.output.count(where: \.isNewline) <= 60)
        #expect(try String(contentsOf: page, encoding: .utf8).contains("llm-0"))
    }

    @Test(
        "a gang is bought as a whole, told of an interruption, completed again, and its nodes are scaled down; on existing nodes a gang waits until all of it fits, a pair gets different cards, an elastic gang is shrunk instead of evicted"
    )
    func acts() throws {
        let ending = try self.play("e2e/fake/acts/run.py")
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
