import KubernetesAPI

/// Parses Prometheus' JSON responses.
enum PrometheusAnswer {
    static func series(status: Int, _ bytes: [UInt8]) throws(PrometheusError) -> [PrometheusClient.Series] {
        if status == 401 || status == 403 { throw .denied(status: status) }
        let document = bytes.withUnsafeBytes { try? JSONDocument(parsing: $0) }
        guard let root = document?.root, let outcome = root["status"]?.string else {
            guard (200..<300).contains(status) else { throw .refused(status: status, type: "", message: "") }
            throw .unreadable("\(bytes.count) bytes that are not a JSON response of its API")
        }
        guard outcome == "success", let data = root["data"] else {
            throw .refused(
                status: status, type: root["errorType"]?.string ?? "error",
                message: root["error"]?.string ?? "no message")
        }
        let result = data["result"]
        switch data["resultType"]?.string {
        case "matrix", "vector":
            return result?.elements.map { Self.series($0) } ?? []
        case "scalar":
            return result.flatMap(Self.sample).map { [.init(samples: [$0])] } ?? []
        case let type: throw .unreadable("a result of type \(type ?? "unknown")")
        }
    }

    private static func series(_ value: JSONValue) -> PrometheusClient.Series {
        var labels: [String: String] = [:]
        if let metric = value["metric"] { for (name, text) in metric.members { labels[name] = text.string } }
        let samples =
            value["values"]?.elements.compactMap(Self.sample) ?? value["value"].flatMap(Self.sample).map { [$0] }
        return .init(labels: labels, samples: samples ?? [])
    }

    /// Parses `[1700000000.123, "0.5"]`. Values such as `NaN` and `+Inf` are left out.
    private static func sample(_ value: JSONValue) -> PrometheusClient.Sample? {
        guard value.kind == .array else { return nil }
        let parts = Array(value.elements)
        guard parts.count == 2, let time = parts[0].number, abs(time) < 1e15,
            let number = parts[1].string.flatMap(Double.init), number.isFinite
        else { return nil }
        return .init(seconds: Int64(time.rounded()), value: number)
    }
}
