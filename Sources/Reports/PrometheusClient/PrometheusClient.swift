public import HTTPTransport
import KubernetesAPI

/// Reads series through Prometheus' HTTP API, which Thanos, Mimir and VictoriaMetrics also support. It never writes.
public struct PrometheusClient: Sendable {
    /// A series with its labels, and its samples sorted by time.
    public struct Series: Hashable, Sendable {
        public var labels: [String: String]
        public var samples: [Sample]

        public init(labels: [String: String] = [:], samples: [Sample]) {
            self.labels = labels
            self.samples = samples
        }
    }

    public struct Sample: Hashable, Sendable {
        /// Seconds since 1970.
        public var seconds: Int64
        public var value: Double

        public init(seconds: Int64, value: Double) {
            self.seconds = seconds
            self.value = value
        }
    }

    /// Prometheus refuses queries with more than 11,000 points per series.
    static let pointLimit: Int64 = 11_000
    private static let answerLimit = 256 << 20

    private let transport: any HTTPTransport
    private let authorization: @Sendable () throws(PrometheusError) -> String?

    /// - Parameter authorization: Returns the value of the header `Authorization`, or nil. Called before every request.
    public init(
        transport: any HTTPTransport,
        authorization: @escaping @Sendable () throws(PrometheusError) -> String? = { () throws(PrometheusError) in nil }
    ) {
        self.transport = transport
        self.authorization = authorization
    }

    /// The current sample of each series that matches the expression.
    public func instant(_ expression: String, at seconds: Int64) async throws(PrometheusError) -> [Series] {
        try await self.query("/api/v1/query", [("query", expression), ("time", "\(seconds)")])
    }

    /// The expression's values at `times.lowerBound` and every `step` seconds after it, up to `times.upperBound`.
    ///
    /// The range is requested in parts below Prometheus' limit of points. A part that is too large or too slow for the
    /// server is halved.
    ///
    /// - Parameter progress: Called after each part with the fraction of the range that has been read, from 0 to 1.
    public func range(
        _ expression: String, over times: ClosedRange<Int64>, step: Int64, progress: (Double) -> Void = { _ in }
    ) async throws(PrometheusError) -> [Series] {
        var found: [[String: String]: Int] = [:]
        var all: [Series] = []
        var start = times.lowerBound
        var count = Self.pointLimit
        while start <= times.upperBound {
            let end = min(times.upperBound, start + (count - 1) * step)
            let part: [Series]
            do throws(PrometheusError) {
                part = try await self.query(
                    "/api/v1/query_range",
                    [("query", expression), ("start", "\(start)"), ("end", "\(end)"), ("step", "\(step)")])
            } catch {
                guard error.mayHelpToAskForLess, end - start >= 60 * step else { throw error }
                count = max(1, ((end - start) / step + 1) / 2)
                continue
            }
            for series in part {
                if let index = found[series.labels] {
                    all[index].samples += series.samples
                } else {
                    found[series.labels] = all.count
                    all.append(series)
                }
            }
            start = end + step
            progress(min(1, Double(start - times.lowerBound) / Double(max(1, times.upperBound - times.lowerBound))))
        }
        return all
    }

    private func query(
        _ path: String, _ parameters: [(name: String, value: String)]
    ) async throws(PrometheusError) -> [Series] {
        let query = parameters.map { "\($0.name)=\(Self.encoded($0.value))" }.joined(separator: "&")
        var headers: HTTPHeaders = ["Accept": "application/json", "User-Agent": "berth"]
        headers["Authorization"] = try self.authorization()
        // Prometheus stops a query after two minutes.
        let limits = HTTPTimeLimits(idle: .seconds(130), total: .seconds(300))
        let request = HTTPRequest(target: "\(path)?\(query)", headers: headers, limits: limits)
        let (status, bytes): (Int, [UInt8])
        do throws(HTTPTransportError) {
            let response = try await self.transport.send(request)
            (status, bytes) = (response.status, try await response.body.collect(upTo: Self.answerLimit))
        } catch { throw .unreachable(error) }
        return try PrometheusAnswer.series(status: status, bytes)
    }

    private static let unreserved = Set("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-._~".utf8)

    /// Encodes everything except RFC 3986's unreserved characters.
    private static func encoded(_ text: String) -> String {
        let digits = Array("0123456789ABCDEF")
        return text.utf8.map { byte in
            self.unreserved.contains(byte)
                ? String(Unicode.Scalar(byte)) : "%\(digits[Int(byte >> 4)])\(digits[Int(byte & 15)])"
        }.joined()
    }
}
