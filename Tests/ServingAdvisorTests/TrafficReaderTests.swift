import CSV
import Testing

@testable import ServingAdvisor

@Suite("Traffic files")
struct TrafficReaderTests {
    /// Reads the text in parts of 7 bytes, so that every line is split.
    private func read(
        _ text: String, _ options: TrafficOptions = TrafficOptions()
    ) throws -> (traffic: Traffic, bad: [TrafficProblem]) {
        var reader = TrafficReader(options: options, tables: CSVSplitter())
        let bytes = Array(text.utf8)
        for start in stride(from: 0, to: bytes.count, by: 7) {
            try bytes[start..<min(start + 7, bytes.count)].withUnsafeBufferPointer { try reader.append($0) }
        }
        return (try reader.finish(), reader.badRows)
    }

    /// The same three requests in all formats: two in the first second, one two seconds later.
    static let forms: [String] = [
        "TIMESTAMP,ContextLength\n2023-11-16 18:15:46.6805900,1\n2023-11-16 18:15:46.9,2\n2023-11-16 18:15:48.0000000,3\n",
        "\u{FEFF}\"time\";\"path\"\r\n\"2023-11-16T18:15:46Z\";\"/a;b\"\r\n\"2023-11-16T18:15:46Z\";\"/\"\"b\"\r\n"
            + "\"2023-11-16T18:15:48Z\";\"/\"",
        "2023-11-16T19:15:46+01:00\n2023-11-16T19:15:46+01:00\n2023-11-16T19:15:48+0100\n",
        "2023-11-16 18:15:46\n2023-11-16 18:15:46\n2023-11-16 18:15:48\n",
        "ts\tstatus\n1700158546\t200\n1700158546.9\t200\n1700158548\t500\n",
        "1700158546123\n1700158546923\n1700158548000\n",
        "When|Who\n16.11.2023 18:15:46|a\n16.11.2023 18:15:46|b\n16.11.2023 18:15:48|c\n",
        "Date,user\n11/16/2023 6:15:46 PM,a\n11/16/2023 6:15:46 PM,b\n11/16/2023 6:15:48 PM,c\n",
        #"{"timestamp":"2023-11-16T18:15:46.1Z","httpRequest":{"status":200,"a":"}"}}"# + "\n"
            + #"{"httpRequest":{}, "timestamp": "2023-11-16T18:15:46.2Z"}"# + "\n"
            + #"{"timestamp":"2023-11-16T18:15:48Z","httpRequest":{}}"#,
        "[\n{\"ts\": 1700158546},\n{\"ts\": 1700158546},\n{\"ts\": 1700158548}\n]\n",
        // Log lines of an Application Load Balancer, nginx and CloudFront.
        (["46.186641", "46.2", "48.0"].map {
            "http 2023-11-16T18:15:\($0)Z app/lb/50dc 192.168.131.39:2817 10.0.0.1:80 0.000 0.001 0.000 200 200 34 366 "
                + "\"GET http://www.example.com:80/ HTTP/1.1\" \"curl/7.46, x; y\" - -\n"
        }).joined(),
        (["46", "46", "48"].map {
            "10.0.0.1 - - [16/Nov/2023:18:15:\($0) +0000] \"GET /a,b HTTP/1.1\" 200 612 \"-\" \"Mozilla/5.0 (X; Y)\"\n"
        }).joined(),
        "#Version: 1.0\n#Fields: date\ttime\tx-edge-location\tsc-bytes\n"
            + (["46", "46", "48"].map { "2023-11-16\t18:15:\($0)\tLAX1\t392\n" }).joined(),
        // Counts of one-second intervals.
        "Time,Requests\n2023-11-16 18:15:46,2\n2023-11-16 18:15:47,0\n2023-11-16 18:15:48,1\n",
        "\"Time\",\"req/s\"\n1700158546000,2\n1700158547000,\n1700158548000,1\n",
        "sep=;\nSeries;Time;count\na;1700158546;1\na;1700158547;0\na;1700158548;1\nb;1700158546;1\n",
    ]

    @Test("the same traffic in every format gives the same result", arguments: Self.forms)
    func sameTraffic(text: String) throws {
        let (traffic, bad) = try self.read(text)
        #expect(bad.isEmpty)
        #expect(traffic.startSeconds == 1_700_158_546)
        #expect(traffic.requests == [2, 0, 1])
        #expect(traffic.intervalSeconds == 1)
    }

    @Test("a counter is read by its differences, in either order, and begins again after a restart")
    func counter() throws {
        var options = TrafficOptions()
        options.rowMeaning = .counter
        let rows = ["1700158500,100", "1700158560,160", "1700158620,30", "1700158680,90"]
        for rows in [rows, rows.reversed()] {
            let (traffic, bad) = try self.read("time,http_requests_total\n" + rows.joined(separator: "\n"), options)
            #expect(bad.isEmpty)
            #expect(traffic.startSeconds == 1_700_158_500)
            #expect(traffic.requestCount.rounded() == 150)
        }
    }

    @Test(
        "series that begin later are counted, and measured times count by their requests",
        arguments: [
            "Time,pod-a,pod-b\n1700158500000,2 req/s,\n1700158560000,2 req/s,4 req/s\n",
            "Time,pod-a,pod-b\n1700158500000,2 req/s,null\n1700158560000,2 req/s,4 req/s\n",
        ])
    func laterSeries(text: String) throws {
        #expect(try self.read(text).traffic.requestCount.rounded() == 480)
    }

    @Test(
        "ambiguous input is refused, with the option that resolves it",
        arguments: [
            ("date,user\n02/03/2026 10:00,a\n", "line 2: found 02/03/2026 10:00", "--dates"),
            ("ts\n12.5\n13.5\n", "line 2: found 12.5", "--time-unit"),
            ("Time,Value\n1700158546000,3\n", "line 2: found the value 3 of column Value", "--rows"),
            ("Time,http_requests_total\n1700158546000,3\n", "found the value 3", "--rows"),
            (
                "Time,pod-a,pod-b\n1700158546000,1.5,\n1700158606000,1,2\n", "found the value 1.5 of column pod-a",
                "--rows"
            ),
            ("Zeit;Wert\n02.03.2026 12:00;1.234,5\n", "found the value 1.234,5", "--rows"),
            (
                "at,shop\n" + (0..<6).map { "2026-03-02 0\($0):00,x\($0)\n" }.joined(), "rows exactly 3600 s apart",
                "--rows"
            ),
            ("user,path\na,b\n", "no time stamp", "--time-column"),
        ])
    func ambiguous(text: String, found: String, option: String) {
        let error = #expect(throws: TrafficProblem.self) { try self.read(text) }
        #expect(error?.description.contains(found) ?? false)
        #expect(error?.expected.contains(option) ?? false)
    }

    @Test(
        "numbers are read as written by people and dashboards",
        arguments: [
            ("time,requests\n2026-03-02 10:00,\"1,234\"\n2026-03-02 11:00,\"2,000\"\n", 3234.0),
            ("time;requests\n2026-03-02 10:00;1.234\n2026-03-02 11:00;2.000\n", 3234),
            ("Time,shop\n2026-03-02 10:00:00,1.5 req/s\n2026-03-02 10:01:00,2K req/s\n", 120_090),
            ("date,hour,requests\n2026-03-02,10,7\n2026-03-02,11,8\n", 15),
            ("Timestamp,Sum\n2026-03-02T10:00:00Z,7.0\n2026-03-02T11:00:00Z,8.0\n", 15),
        ])
    func amounts(text: String, count: Double) throws {
        let (traffic, bad) = try self.read(text)
        #expect(bad.isEmpty && traffic.requestCount == count && traffic.intervalSeconds <= 3600)
    }

    @Test("a series that starts later than the others is added too")
    func lateSeries() throws {
        var options = TrafficOptions()
        options.rowMeaning = .count
        let text = "Time,a,b\n1700158546000,1,\n1700158606000,1,5\n"
        #expect(try self.read(text, options).traffic.requestCount == 7)
    }

    @Test(
        "the request time is read from a column with a clear unit",
        arguments: [
            ("latency_ms,250", 0.25), ("duration_seconds,0.25", 0.25), ("request_time,0.25", 0.25),
            ("latency,250ms", 0.25),
            ("latency,250", nil), ("bytes,250", nil),
        ] as [(String, Double?)])
    func durations(column: String, seconds: Double?) throws {
        let parts = column.split(separator: ",")
        var reader = TrafficReader(tables: CSVSplitter())
        let text = "time,path,\(parts[0])\n2026-03-02T10:00:00Z,/a,\(parts[1])\n2026-03-02T10:00:09Z,/a,\(parts[1])\n"
        try Array(text.utf8).withUnsafeBufferPointer { try reader.append($0) }
        _ = try reader.finish()
        #expect(reader.requestTime?.perRequest == seconds)
    }

    @Test("options resolve ambiguities")
    func settled() throws {
        var options = TrafficOptions()
        options.dateOrder = .dayFirst
        #expect(try self.read("date,user\n02/03/2026 10:00,a\n", options).traffic.startSeconds == 1_772_445_600)
        options = TrafficOptions()
        options.rowMeaning = .rate
        let rates = "Time,Value\n1700158560000,3\n1700158620000,1.5\n"
        #expect(try self.read(rates, options).traffic.requestCount == 270)
        options.rowMeaning = .count
        #expect(try self.read(rates, options).traffic.requestCount == 4.5)
        options = TrafficOptions()
        options.timeUnit = .seconds
        #expect(try self.read("ts\n12.5\n13.5\n", options).traffic.requests == [1, 1])
    }

    @Test("an invalid row is counted and named, and the others are used")
    func badRows() throws {
        let (traffic, bad) = try self.read(
            "time,user\n2023-11-16 18:15:46,a\nyesterday,b\n2023-13-45 18:15:48,c\n2023-11-16 18:15:47,d\n")
        #expect(traffic.requestCount == 2)
        #expect(bad.map(\.line) == [3, 4])
        #expect(bad.first?.found == "yesterday")
    }

    @Test("one wrong year is refused with its line")
    func wrongYear() {
        let error = #expect(throws: TrafficProblem.self) {
            try self.read("time,a\n1971-01-01 00:00:00,x\n2023-11-16 18:15:46,x\n")
        }
        #expect(error?.line == 2)
    }

    @Test("output tokens are kept by second and as quantiles")
    func tokens() throws {
        let text =
            "TIMESTAMP,ContextTokens,GeneratedTokens\n2023-11-16 18:15:46.68,374,44\n2023-11-16 18:15:47.9,396,109\n"
        let traffic = try self.read(text).traffic
        #expect(traffic.tokens == [44, 109])
        #expect(traffic.tokenQuantiles.count == 1024)
        #expect(traffic.tokenQuantiles.first == 44 && traffic.tokenQuantiles.last == 109)
    }

    @Test("a damaged first count is a bad row, and the others stay counts", arguments: ["n/a", "#REF!"])
    func damagedFirstCount(value: String) throws {
        let rows = ["1700000000,\(value)"] + [1, 2, 4, 5].map { "\(1_700_000_000 + $0 * 60),120" }
        let (traffic, bad) = try self.read("time,requests\n" + rows.joined(separator: "\n"))
        #expect(traffic.requests.reduce(0, +) > 479)
        #expect(bad.map(\.line) == [2])
    }
}
