public import KubernetesAPI

/// How to reach Prometheus. Without these settings Berth reads nothing from it.
public struct PrometheusSettings: Hashable, Sendable, ObjectReadable {
    /// Scheme, host, port and optionally a path.
    public var url: String
    /// The path of a file with a bearer token.
    public var tokenFile: String?
    public var user: String?
    public var passwordFile: String?
    /// The path of a PEM file with the certificate authorities that are trusted for this server.
    public var authorityFile: String?

    public init(url: String) { self.url = url }

    public init?(reading fields: ObjectReader) {
        fields.refuseFields(besides: ["url", "tokenFile", "user", "passwordFile", "caFile"])
        guard let url = fields.requiredString("url") else { return nil }
        guard url.hasPrefix("http://") || url.hasPrefix("https://"), !url.contains("@") else {
            fields.report("url", expected: "http://HOST:PORT or https://HOST:PORT, without a user")
            return nil
        }
        self.url = url
        self.tokenFile = fields.string("tokenFile")
        self.user = fields.string("user")
        self.passwordFile = fields.string("passwordFile")
        self.authorityFile = fields.string("caFile")
    }
}
