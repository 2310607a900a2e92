import CSV
import Testing

@testable import ServingAdvisor

/// Reads a complete text.
private func read(
    _ text: String, _ options: TrafficOptions = TrafficOptions()
) throws -> (traffic: Traffic, reader: TrafficReader) {
    var reader = TrafficReader(options: options, tables: CSVSplitter())
    try Array(text.utf8).withUnsafeBufferPointer { try reader.append($0) }
    return (try reader.finish(), reader)
}

@Suite("Logs of gateways and model servers")
struct LogFormTests {
    @Test("what a program writes at its start is no request, and joined files have their header twice")
    func otherLines() throws {
        let start =
            "2023-11-16T18:15:00.1Z\tinfo\tFLAG: --concurrency=2\n2023-11-16T18:15:00.2Z\tinfo\tStarting proxy\n"
        let row = #"[2023-11-16T18:15:46.100Z] "GET /a HTTP/1.1" 200 - 12 340 250 248 "10.0.0.1" "curl/8" "id" "shop""#
        let log = try read(start + String(repeating: row + "\n", count: 20))
        #expect(log.traffic.requestCount == 20)
        #expect(log.reader.requestTime?.perRequest == 0.25)
        let counts = "time,requests,latency_ms\n1700158500,10,100\n1700158560,30,500\n"
        let joined = try read(counts + counts.replacing("17001585", with: "17001586"))
        #expect(joined.reader.badRowCount == 0)
        #expect(joined.reader.requestTime?.perRequest == 0.4)
    }

    /// Two requests that take 0.25 s each, two seconds apart. `TIME` is replaced by the second.
    static let logs: [(program: String, header: String, row: String)] = [
        (
            "Envoy", "",
            #"[2023-11-16T18:15:TIME.100Z] "GET /a HTTP/1.1" 200 - 12 340 250 248 "10.0.0.1" "curl/8" "id" "shop" "10.1.0.2:80""#
        ),
        (
            "Istio", "",
            #"[2023-11-16T18:15:TIME.100Z] "GET /a HTTP/1.1" 200 - via_upstream - "-" 12 340 250 248 "-" "curl/8" "id" "#
                + #""shop" "10.1.0.2:80" inbound|80|| 127.0.0.6:3 10.1.0.2:80 10.0.0.1:5 - default"#
        ),
        (
            "ingress-nginx", "",
            #"10.0.0.1 - - [16/Nov/2023:18:15:TIME +0000] "GET /a HTTP/1.1" 200 612 "-" "curl/8" 620 0.250 [ml-a-80] [] "#
                + "10.1.0.2:80 612 0.249 200 5d1e"
        ),
        (
            "nginx with keys", "",
            #"10.0.0.1 - - [16/Nov/2023:18:15:TIME +0000] "GET /a HTTP/1.1" 200 612 "-" "curl/8" rt=0.250 urt="0.249""#
        ),
        (
            "CloudFront", "#Version: 1.0\n#Fields: date time x-edge-location sc-bytes time-taken\n",
            "2023-11-16\t18:15:TIME\tFRA53\t512\t0.250"
        ),
        (
            "IIS", "#Fields: date time s-ip cs-method sc-status sc-substatus sc-win32-status time-taken\n",
            "2023-11-16 18:15:TIME 10.0.0.1 GET 200 0 0 250"
        ),
        (
            "HAProxy", "",
            "Nov 16 18:15:50 lb haproxy[1]: 10.0.0.1:5 [16/Nov/2023:18:15:TIME.100] fe be/s1 0/0/1/248/250 200 512 - - "
                + #"---- 1/1/1/1/0 0/0 "GET /a HTTP/1.1""#
        ),
        (
            "Traefik", "",
            #"{"ClientAddr":"10.0.0.1:5","DownstreamStatus":200,"Duration":250000000,"OriginDuration":249000000,"#
                + #""RequestCount":70TIME,"RequestMethod":"GET","time":"2023-11-16T18:15:TIMEZ"}"#
        ),
        (
            "Kong", "",
            #"{"latencies":{"kong":1,"request":250},"request":{"method":"GET"},"service":{"created_at":1614232642},"started_at":17001585TIME100}"#
        ),
        (
            "Google's load balancer", "",
            #"{"httpRequest":{"status":200,"latency":"0.250s"},"timestamp":"2023-11-16T18:15:TIME.1Z"}"#
        ),
        (
            "Elastic Common Schema", "",
            #"{"@timestamp":"2023-11-16T18:15:TIME.1Z","event":{"duration":250000000},"http":{"response":{"status_code":200}}}"#
        ),
        ("logfmt", "", "time=2023-11-16T18:15:TIMEZ level=info method=GET duration=250ms"),
        ("start and end", "startTime,endTime,model\n", "2023-11-16 18:15:TIME.100,2023-11-16 18:15:TIME.350,m"),
    ]

    @Test("the number and time of requests are read from each program's log", arguments: Self.logs.indices)
    func log(index: Int) throws {
        let (program, header, row) = Self.logs[index]
        let rows = [46, 48].map { second in
            row.split(separator: "TIME", omittingEmptySubsequences: false).joined(separator: "\(second)") + "\n"
        }
        let (traffic, reader) = try read(header + rows.joined())
        #expect(traffic.requests == [1, 0, 1], "\(program)")
        let time = try #require(reader.requestTime?.perRequest, "\(program)")
        #expect(abs(time - 0.25) < 1e-6, "\(program)")
    }

    @Test(
        "output tokens are found by their column's name",
        arguments: [
            ("output_length", true), ("gen_tokens", true), ("usage.completion_tokens", true),
            ("num_decode_tokens", true),
            ("Response tokens", true), ("prompt_tokens", false), ("response_length", false),
            ("max_output_tokens", false),
            ("gen_ai.usage.input_tokens", false),
        ])
    func tokens(name: String, isFound: Bool) {
        #expect((OutputTokens.column([ColumnName("time"), ColumnName(name)]) == 1) == isFound)
    }

    @Test("the measured time is split between requests and their tokens, and its mean stays")
    func fitted() throws {
        let rows = (0..<50).map { "2026-03-02T10:00:\($0 + 10)Z,\(100 + 20 * ($0 % 7)),\($0 % 7)\n" }
        let (traffic, reader) = try read("time,latency_ms,output_tokens\n" + rows.joined())
        let time = try #require(reader.requestTime)
        #expect(abs(time.perRequest - 0.1) < 1e-6 && abs(time.perToken - 0.02) < 1e-6)
        #expect(traffic.requestCount == 50)
    }

    @Test("an incomplete last line is ignored")
    func cutOff() throws {
        let text = "requests,time\n60,2026-03-17T09:00:00Z\n60,2026-03-17T09:01:00Z\n60,2026-03-1"
        let (traffic, reader) = try read(text)
        #expect(traffic.durationSeconds == 120 && traffic.requestCount == 120)
        #expect(reader.badRows.map(\.found) == ["a last line that is cut off"])
        // An editor may have added a line end to the incomplete line.
        let ended = try read(text + "\n")
        #expect(ended.traffic.requestCount == 120)
        #expect(ended.reader.badRows.map(\.found) == ["the time stamp 2026-03-1, which is cut off"])
    }

    @Test("a later row shows the order of day and month for earlier rows")
    func laterDates() throws {
        let text = "time,requests\n" + (10...14).map { "\($0 < 10 ? "0" : "")\($0)/03/2026,5\n" }.joined()
        #expect(try read(text).traffic.startSeconds == 1_773_100_800)
        let american = "time,requests\n" + (10...14).map { "03/\($0)/2026,5\n" }.joined()
        #expect(try read(american).traffic.startSeconds == 1_773_100_800)
    }

    @Test("a time without a unit is not used, but named")
    func unclearUnit() throws {
        let text = "time,latency,path\n2026-03-02T10:00:00Z,250,/a\n2026-03-02T10:00:09Z,250,/a\n"
        let (_, reader) = try read(text)
        #expect(reader.requestTime == nil && reader.notes == [.unclearUnit(column: "latency")])
        var options = TrafficOptions()
        options.durationUnit = .milliseconds
        #expect(try read(text, options).reader.requestTime?.perRequest == 0.25)
    }
}

@Suite("Files of counts")
struct IntervalTests {
    private static func counts(_ minutes: [Int], _ count: (Int) -> Int) -> String {
        "time,requests\n" + minutes.map { "\(1_700_000_040 + $0 * 60),\(count($0))\n" }.joined()
    }

    @Test("counts by the minute get no peak that they do not have")
    func step() { #expect(SmoothCounts.spread([0, 0, 42, 42, 42, 0], length: 60).allSatisfy { $0 < 42.001 }) }

    @Test("hourly counts are distributed without jumps, and keep their sums")
    func smooth() {
        let rates = [10.0, 20, 40, 60, 50, 0, 5]
        let requests = SmoothCounts.spread(rates, length: 3600)
        for (hour, rate) in rates.enumerated() {
            let part = requests[hour * 3600..<(hour + 1) * 3600]
            #expect(abs(part.reduce(0, +) - rate * 3600) < 1e-6 && part.allSatisfy { $0 >= 0 })
        }
        // With constant hourly rates, the jump would be 20 requests in one second.
        let jumps = zip(requests, requests.dropFirst()).map { abs($0 - $1) }
        #expect(jumps.max() ?? 0 < 0.1)
        #expect(SmoothCounts.spread([7, 7, 7], length: 60).allSatisfy { abs($0 - 7) < 1e-9 })
    }

    @Test("duplicate rows are counted once, and parallel series are added")
    func repeated() throws {
        let once = Self.counts(Array(0..<60)) { 60 + $0 }
        let twice = Self.counts(Array(0..<60) + Array(30..<60)) { 60 + $0 }
        let (traffic, reader) = try read(twice)
        #expect(traffic.requestCount == (try read(once).traffic.requestCount))
        #expect(reader.notes == [.repeated(rows: 30)])
        let pods = ["a", "b"].flatMap { pod in (0..<30).map { "\(1_700_000_040 + $0 * 60),60,\(pod)\n" } }
        #expect(try read("time,requests,pod\n" + pods.joined()).traffic.requestCount == 3600)
    }

    @Test("duplicate log lines are counted once, and those of two replicas are added")
    func repeatedLog() throws {
        let log = { (replica: Int) in
            (0..<300).map { "\(1_700_000_000 + $0 * (2 + replica)),/\(replica)\n" }.joined()
        }
        let (traffic, reader) = try read("time,path\n" + log(0) + log(0))
        #expect(traffic.requestCount == 300 && reader.notes == [.repeated(rows: 300)])
        #expect(try read("time,path\n" + log(0) + log(1)).traffic.requestCount == 600)
    }

    @Test("a gap in busy traffic is filled and reported; rare requests may pause")
    func gaps() throws {
        let minutes = Array(0..<60) + Array(90..<150)
        let busy = try read(Self.counts(minutes) { _ in 60 })
        #expect(abs(busy.traffic.requestCount - 9000) < 1 && busy.reader.notes == [.missing(seconds: 1800)])
        let quiet = try read(Self.counts(minutes) { _ in 1 })
        #expect(quiet.traffic.requestCount == 120 && quiet.reader.notes == [.silent(seconds: 1800)])
    }

    @Test("row numbers are not counts")
    func runningNumber() {
        let text = "time,RequestCount\n" + (0..<20).map { "\(1_700_000_040 + $0 * $0),\(7000 + $0)\n" }.joined()
        let error = #expect(throws: TrafficProblem.self) { try read(text) }
        #expect(error?.found.contains("row numbers") ?? false)
    }
}
