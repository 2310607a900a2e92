import CSV
import Testing

@testable import ServingAdvisor

@Suite("Traffic tables as people save them")
struct SavedTableTests {
    private static let header = "time,requests,latency_ms,note"
    private static let rows = [
        "2023-11-16 18:15:00,60,200,a", "2023-11-16 18:16:00,120,200,b", "2023-11-16 18:17:00,6,200,c",
    ]

    private static func read(_ lines: [String], ending: String = "\n") throws -> (Traffic, TrafficReader) {
        var reader = TrafficReader(tables: CSVSplitter())
        let bytes = Array(lines.map { $0 + ending }.joined().utf8)
        for start in stride(from: 0, to: bytes.count, by: 7) {
            try bytes[start..<min(start + 7, bytes.count)].withUnsafeBufferPointer { try reader.append($0) }
        }
        return (try reader.finish(), reader)
    }

    private static let variants: [[String]] = [
        [header, "UTC,count,ms,"] + rows,
        [header, "datetime,[1],[ms],text"] + rows,
        ["time,requests,latency,note", "(local),Stück,ms,"] + rows,
        ([header, ",count,ms,"] + rows).map {
            $0.split(separator: ",", omittingEmptySubsequences: false).joined(separator: "\t")
        },
        ["time,requests,request_time,note", "UTC,count,ms,"] + rows.map { $0.replacing(",200,", with: ",200.0,") },
        ["Traffic report", header] + rows,
        ["Traffic report,", "", header.uppercased()] + rows,
        ["Requests; all regions", "From,2023-11-16", "Exported,03/04/2024", header] + rows,
        ["Traffic over time, by minute"] + ([header] + rows).map { $0.replacing(",", with: ";") },
        ["note,time,requests,latency_ms"] + rows.map { "a\rb," + $0.dropLast(2) },
        [header, rows[0], "\u{feff}" + header, rows[1], rows[2]],
        [header, rows[0], header, rows[1], rows[2]],
        [header, rows[0] + #" 5" disk"#, rows[1], rows[2]],
        [",,,", header, ",,,", rows[0], #""","","","""#, "", rows[1], rows[2], ",,,"],
        [header, #"2023-11-16 18:15:00,60,200,"one"#, "", "# two,", #"""three"" four""#, rows[1], rows[2]],
        [#"time,requests,latency_ms,"a long"#, #"name""#] + rows,
    ]

    @Test("give the same traffic as a clean one", arguments: variants, ["\n", "\r\n"])
    func same(lines: [String], ending: String) throws {
        let (clean, _) = try Self.read([Self.header] + Self.rows)
        let (traffic, reader) = try Self.read(lines, ending: ending)
        #expect(traffic == clean && reader.badRows.isEmpty)
        #expect(abs((reader.requestTime?.perRequest ?? 0) - 0.2) < 1e-9)
    }

    @Test("a comma in a name does not win over the separator", arguments: [";", "\t"])
    func commaInName(separator: String) throws {
        let rows = Self.rows.map { $0.split(separator: ",").prefix(2).joined(separator: separator) }
        #expect(
            try Self.read(["Time, UTC\(separator)requests"] + rows).0
                == Self.read(["time\(separator)requests"] + rows).0)
    }

    @Test("a rate in the row of units is used")
    func rate() throws {
        let (traffic, _) = try Self.read([Self.header, ",req/s,ms,"] + Self.rows)
        #expect(traffic.requestCount == 186 * 60)
    }

    @Test(
        "a quote that is never closed swallows no rows, and later lines keep their numbers", arguments: ["c", #""c""#])
    func unclosed(note: String) throws {
        let lines = [
            Self.header, #"2023-11-16 18:14:00,1,200,"a"#, #"b""#, #"2023-11-16 18:15:00,60,200,"cut"#, Self.rows[1],
            "2023-11-16 18:17:00,6,200,\(note)", "soon,1,1,d",
        ]
        let (traffic, reader) = try Self.read(lines)
        #expect(traffic.requestCount == 187 && reader.badRows.map(\.line) == [7])
    }
}
