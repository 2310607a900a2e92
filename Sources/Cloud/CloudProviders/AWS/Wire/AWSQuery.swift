import KubernetesClient

/// One call of an AWS query API (EC2, STS, Auto Scaling): a form that is posted to `/`.
struct AWSQuery: Sendable {
    private var parameters: [(key: String, value: String)]

    init(_ action: String, version: String, _ parameters: [(key: String, value: String)]) {
        self.parameters = [("Action", action), ("Version", version)] + parameters
    }

    static let contentType = "application/x-www-form-urlencoded; charset=utf-8"

    /// `application/x-www-form-urlencoded`.
    var body: [UInt8] {
        Array(
            self.parameters.map { "\(PercentEncoding.encode($0.key))=\(PercentEncoding.encode($0.value))" }
                .joined(separator: "&").utf8)
    }
}
