import Foundation
import ServingAdvisor
import Testing

@testable import Advising
@testable import CommandIO

@Suite("input files")
struct InputFileTests {
    /// Runs `body` with a temporary folder that has files at these paths.
    private func withFolder(_ names: [String], _ body: (String) throws -> Void) throws {
        let folder = FileManager.default.temporaryDirectory.appending(path: "berth-\(UUID().uuidString)")
        defer { try? FileManager.default.removeItem(at: folder) }
        try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: true)
        for name in names {
            let file = folder.appending(path: name)
            try FileManager.default.createDirectory(
                at: file.deletingLastPathComponent(), withIntermediateDirectories: true)
            try Data(name.utf8).write(to: file)
        }
        try body(folder.path)
    }

    @Test("a folder stands for all manifests in it and its subfolders, sorted by path, without hidden files")
    func folder() throws {
        let names = ["b.yaml", "a.json", "deep/er/c.yml", "notes.txt", ".hidden.json", ".git/d.json", "z.txt.gz"]
        try self.withFolder(names) { folder in
            let expected = ["a.json", "b.yaml", "deep/er/c.yml"].map { "\(folder)/\($0)" }
            for path in [folder, folder + "/"] {
                let found = try InputFile.paths(at: path)
                #expect(found == expected)
            }
            let file = try InputFile(readingFrom: expected[2])
            #expect(file.bytes == Array("deep/er/c.yml".utf8))
        }
    }

    @Test("manifests of other names are found by what is in them; backups are not")
    func otherNames() throws {
        let names = [
            "PODS.YAML", "a.yaml.txt", "b.jsonl", "c.yaml.aa", "pods", "d.yaml~", "e.yaml.bak", "#f.yaml#", "notes",
        ]
        try self.withFolder(names) { folder in
            try Data("apiVersion: v1\nkind: List\n".utf8).write(to: URL(filePath: "\(folder)/pods"))
            let expected = ["PODS.YAML", "a.yaml.txt", "b.jsonl", "c.yaml.aa", "pods"].map { "\(folder)/\($0)" }
            #expect(try InputFile.paths(at: folder) == expected)
            // A symbolic link to a parent folder does not cause an endless loop.
            try FileManager.default.createSymbolicLink(atPath: "\(folder)/up", withDestinationPath: folder)
            #expect(try InputFile.paths(at: folder) == expected)
        }
    }

    @Test("gzip files are unpacked, also in folders; a truncated or too large one is named")
    func gzip() throws {
        // {"kind":"List"}, compressed with gzip.
        let packed: [UInt8] = [
            0x1F, 0x8B, 0x08, 0x00, 0x00, 0x00, 0x00, 0x00, 0x02, 0x03, 0xAB, 0x56, 0xCA, 0xCE, 0xCC, 0x4B,
            0x51, 0xB2, 0x52, 0xF2, 0xC9, 0x2C, 0x2E, 0x51, 0xAA, 0x05, 0x00, 0xC1, 0x7F, 0xFA, 0x0A, 0x0F,
            0x00, 0x00, 0x00,
        ]
        try self.withFolder(["a.json.gz"]) { folder in
            let path = "\(folder)/a.json.gz"
            try Data(packed).write(to: URL(filePath: path))
            #expect(try InputFile.paths(at: folder) == [path])
            #expect(try InputFile(readingFrom: path).bytes == Array(#"{"kind":"List"}"#.utf8))
            #expect(try GzipReader.unpack(packed + packed, file: path, limit: 30).count == 30)
            let error = #expect(throws: InputError.self) {
                try GzipReader.unpack(packed + packed, file: path, limit: 29)
            }
            #expect(error?.description.contains("more than 29 bytes unpacked") == true)
            try Data(packed.dropLast(4)).write(to: URL(filePath: path))
            #expect(throws: InputError.self) { _ = try InputFile(readingFrom: path) }
        }
    }

    @Test("a folder without manifests is an error, not an empty plan")
    func emptyFolder() throws {
        try self.withFolder(["notes.txt"]) { folder in
            #expect(throws: InputError.self) { _ = try InputFile.paths(at: folder) }
        }
    }

    @Test("a file with any name is accepted, and - means standard input")
    func single() throws {
        try self.withFolder(["dump"]) { folder in
            for path in ["\(folder)/dump", "-"] {
                let found = try InputFile.paths(at: path)
                #expect(found == [path])
            }
        }
    }

    @Test("traffic in one JSON document is read the same when compressed, in UTF-16 or with a byte order mark")
    func trafficDocument() throws {
        let text = "{\n\"data\": [{\"ts\": 1700000000}, {\"ts\": 1700000090}]\n}\n"
        let packed: [UInt8] = [
            0x1F, 0x8B, 0x08, 0x00, 0x00, 0x00, 0x00, 0x00, 0x02, 0x03, 0xAB, 0xE6, 0x52, 0x4A, 0x49, 0x2C, 0x49, 0x54,
            0xB2, 0x52, 0x88, 0xAE, 0x56, 0x2A, 0x29, 0x06, 0xD2, 0x86, 0xE6, 0x06, 0x50, 0x50, 0xAB, 0xA3, 0x80, 0x26,
            0x66, 0x69, 0x50, 0x1B, 0xCB, 0x55, 0xCB, 0x05, 0x00, 0x90, 0x05, 0xC5, 0x22, 0x35, 0x00, 0x00, 0x00,
        ]
        let utf16: [UInt8] = [0xFF, 0xFE] + text.utf8.flatMap { [$0, 0] }
        try self.withFolder([]) { folder in
            for bytes in [Array(text.utf8), packed, utf16, [0xEF, 0xBB, 0xBF] + text.utf8] {
                try Data(bytes).write(to: URL(filePath: "\(folder)/traffic"))
                #expect(try TrafficFile.load("\(folder)/traffic").traffic.requestCount == 2)
            }
        }
    }

    @Test(
        "traffic may have an array over several lines, and thousands separators in its tokens",
        arguments: [
            "[\n{\"time\": \"2026-03-02T00:00:00Z\"},\n{\"time\": \"2026-03-02T00:02:07Z\"}\n]\n",
            "time,output_tokens\n2026-03-02T00:00:00Z,\"1,150\"\n2026-03-02T00:02:07Z,1 150\n",
        ])
    func savedTraffic(text: String) throws {
        try self.withFolder([]) { folder in
            try Data(text.utf8).write(to: URL(filePath: "\(folder)/traffic"))
            let loaded = try TrafficFile.load("\(folder)/traffic")
            #expect(loaded.traffic.requestCount == 2 && loaded.badRowCount == 0)
        }
    }
}
