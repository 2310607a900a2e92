import HTTPTransport
import Synchronization
import Testing

@testable import PrometheusClient

/// Answers requests with a function, and records them.
private final class ScriptedTransport: HTTPTransport {
    private let targets = Mutex<[String]>([])
    private let answer: @Sendable (HTTPRequest) -> (status: Int, body: String)

    init(_ answer: @escaping @Sendable (HTTPRequest) -> (status: Int, body: String)) { self.answer = answer }

    var asked: [String] { self.targets.withLock { $0 } }

    func send(_ request: HTTPRequest) async throws(HTTPTransportError) -> HTTPResponse {
        self.targets.withLock { $0.append(request.target) }
        let (status, text) = self.answer(request)
        let parts = Mutex<[[UInt8]]>([Array(text.utf8)])
        return HTTPResponse(
            status: status, body: HTTPBody { () throws(HTTPTransportError) in parts.withLock { $0.popLast() } })
    }

    /// The value of a numeric query parameter.
    static func number(_ name: String, in request: HTTPRequest) -> Int64 {
        let pair = request.target.split { $0 == "?" || $0 == "&" }.first { $0.hasPrefix("\(name)=") }
        return pair.flatMap { Int64($0.dropFirst(name.count + 1)) } ?? -1
    }
}

@Suite("Prometheus' HTTP API")
struct PrometheusClientTests {
    /// A series with a point for each step of the requested range. The value of each point is its time.
    private static func matrix(_ request: HTTPRequest) -> String {
        let (start, end) = (
            ScriptedTransport.number("start", in: request), ScriptedTransport.number("end", in: request)
        )
        let points = stride(from: start, through: end, by: 60).map { #"[\#($0),"\#($0)"]"# }.joined(separator: ",")
        return
            #"{"status":"success","data":{"resultType":"matrix","result":[{"metric":{"a":"b"},"values":[\#(points)]}]}}"#
    }

    @Test("a long range is requested in parts below the limit of points, with every point once")
    func pieces() async throws {
        let transport = ScriptedTransport { request in
            let points =
                (ScriptedTransport.number("end", in: request) - ScriptedTransport.number("start", in: request)) / 60 + 1
            return points <= 11_000 ? (200, Self.matrix(request)) : (400, #"{"status":"error"}"#)
        }
        let series = try await PrometheusClient(transport: transport).range("x", over: 6000...1_806_000, step: 60)
        #expect(series.count == 1)
        #expect(series[0].labels == ["a": "b"])
        #expect(series[0].samples.map(\.seconds) == Array(stride(from: 6000, through: 1_806_000, by: 60)))
        #expect(transport.asked.count == 3)
    }

    @Test("a part with too many samples is halved until the server accepts it")
    func halves() async throws {
        let transport = ScriptedTransport { request in
            let seconds = ScriptedTransport.number("end", in: request) - ScriptedTransport.number("start", in: request)
            guard seconds > 100_000 else { return (200, Self.matrix(request)) }
            return (
                422,
                #"{"status":"error","errorType":"execution","error":"query processing would load too many samples into memory in query execution"}"#
            )
        }
        let series = try await PrometheusClient(transport: transport).range("x", over: 0...600_000, step: 60)
        #expect(series.first?.samples.map(\.seconds) == Array(stride(from: 0, through: 600_000, by: 60)))
    }

    @Test("a query is encoded, and credentials are read each time")
    func request() async throws {
        let transport = ScriptedTransport { request in
            guard request.headers["Authorization"] == "Bearer secret" else { return (401, "") }
            return (
                200,
                #"{"status":"success","data":{"resultType":"vector","result":[{"metric":{},"value":[5.4,"NaN"]}]}}"#
            )
        }
        let client = PrometheusClient(transport: transport) { () throws(PrometheusError) in "Bearer secret" }
        let series = try await client.instant(#"sum(a{b="c d"}) / 2"#, at: 5)
        #expect(transport.asked == ["/api/v1/query?query=sum%28a%7Bb%3D%22c%20d%22%7D%29%20%2F%202&time=5"])
        #expect(series.map(\.samples) == [[]])
        await #expect(throws: PrometheusError.denied(status: 401)) {
            try await PrometheusClient(transport: transport).instant("a", at: 5)
        }
    }

    @Test(
        "different failures have different errors",
        arguments: [
            (400, #"{"status":"error","errorType":"bad_data","error":"parse error"}"#, "bad_data: parse error"),
            (404, "<html>", "HTTP 404 from something that is not Prometheus' API"),
            (200, "<html>", "an answer that is not Prometheus' (6 bytes that are not a JSON response of its API)"),
            (
                200, #"{"status":"success","data":{"resultType":"streams","result":[]}}"#,
                "an answer that is not Prometheus' (a result of type streams)"
            ),
        ])
    func errors(status: Int, body: String, message: String) async throws {
        let client = PrometheusClient(transport: ScriptedTransport { _ in (status, body) })
        let error = try await #require(throws: PrometheusError.self) { try await client.instant("a", at: 1) }
        #expect("\(error)" == message)
    }
}
