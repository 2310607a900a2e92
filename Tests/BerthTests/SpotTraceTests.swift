import Foundation
import Testing

@testable import CommandIO
@testable import TraceRuns

@Suite("Traces of spot capacity")
struct SpotTraceTests {
    private func respond(_ files: [String: String]) throws -> CommandResponse {
        let folder = FileManager.default.temporaryDirectory.appendingPathComponent("spot-\(UUID().uuidString)")
        try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: true)
        defer { try? FileManager.default.removeItem(at: folder) }
        for (name, text) in files { try Data(text.utf8).write(to: folder.appendingPathComponent(name)) }
        let error: InputError = try #require(throws: InputError.self) {
            try SpotTraceFolder(path: folder.path).capacities(of: ["a"])
        }
        return TraceFile.response(to: error)
    }

    @Test(
        "unusable rows are reported with their position",
        arguments: [
            ("", "found nothing, expected a JSON value"),
            (#"{"metadata": {"gap_seconds": 600}, "data": [1, 2"#, "expected , or ]"),
            (#"{"data": [1]}"#, "found metadata.gap_seconds missing, expected a whole number from 1 to 86400"),
            (#"{"metadata": {"gap_seconds": 0}, "data": [1]}"#, "found metadata.gap_seconds 0, expected"),
            (
                #"{"metadata": {"gap_seconds": 600}, "data": [1, null]}"#,
                "found data[1] null, expected a whole number of nodes"
            ),
            (#"{"metadata": {"gap_seconds": 600}, "data": []}"#, "found no data"),
        ])
    func badTraces(text: String, message: String) throws {
        let response = try self.respond(["a.json": text])
        #expect(response.status == .badInput)
        #expect(response.standardError.contains("a.json: found"))
        #expect(response.standardError.contains(message))
    }

    @Test("a folder without traces is refused")
    func noTraces() throws { #expect(try self.respond(["README.yaml": ""]).status == .badInput) }
}
