/// The server's address, certificates and limits.
public struct HTTPServerConfiguration: Sendable {
    /// Certificates and keys as PEM text.
    public struct TLS: Sendable {
        public var certificateChain: [UInt8]
        public var key: [UInt8]
        /// If set, clients need a certificate signed by one of these authorities.
        public var clientAuthorities: [UInt8]?
        /// Whether clients without a certificate are accepted too.
        public var admitsAnonymousClients: Bool

        public init(
            certificateChain: [UInt8], key: [UInt8], clientAuthorities: [UInt8]? = nil,
            admitsAnonymousClients: Bool = false
        ) {
            self.certificateChain = certificateChain
            self.key = key
            self.clientAuthorities = clientAuthorities
            self.admitsAnonymousClients = admitsAnonymousClients
        }
    }

    public var host: String
    /// 0 selects a free port.
    public var port: Int
    public var tls: TLS?
    /// Requests with a larger body get the status 413. All bodies in memory together may be four times as large.
    public var bodyLimit = 32 << 20
    /// Requests with a larger request line and headers get the status 431.
    public var headerLimit = 64 << 10
    /// A further connection replaces the one that has waited longest for its client. If none waits, its request gets the
    /// status 503.
    public var connectionLimit = 512
    /// A connection without any data for this long is closed. A shutdown waits at most this long for requests.
    public var idleSeconds: Int64 = 60

    public init(host: String, port: Int, tls: TLS? = nil) {
        self.host = host
        self.port = port
        self.tls = tls
    }
}
