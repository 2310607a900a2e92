/// The address of a `CurlTransport`'s server, and the options for the connection.
public struct CurlConfiguration: Sendable, Equatable {
    public enum Proxy: Sendable, Equatable {
        /// `HTTPS_PROXY`, `NO_PROXY` and similar variables, which libcurl reads.
        case environment
        case none
        /// `http://…`, `https://…` or `socks5://…`.
        case url(String)
    }

    /// Scheme, host, port and an optional path prefix, without a trailing slash: `https://10.0.0.1:6443`.
    public var server: String
    public var tls: CurlTLS
    public var proxy: Proxy
    /// The maximum number of buffered bytes of a body. When it is reached, the server must wait until the body is read.
    public var bodyBufferBytes: Int

    public init(
        server: String, tls: CurlTLS = CurlTLS(), proxy: Proxy = .environment, bodyBufferBytes: Int = 1 << 20
    ) {
        self.server = server.hasSuffix("/") ? String(server.dropLast()) : server
        self.tls = tls
        self.proxy = proxy
        self.bodyBufferBytes = bodyBufferBytes
    }
}

/// The settings for TLS. Certificates and keys are PEM text.
public struct CurlTLS: Sendable, Equatable {
    /// The only trusted certificate authorities. Nil for those of the system.
    public var authorities: [UInt8]?
    public var clientCertificate: [UInt8]?
    public var clientKey: [UInt8]?
    /// The name that the server's certificate must contain, if it differs from the server's address.
    public var serverName: String?
    /// Accepts any certificate for any name. Only for users who explicitly request it.
    public var skipsVerification: Bool

    public init(
        authorities: [UInt8]? = nil, clientCertificate: [UInt8]? = nil, clientKey: [UInt8]? = nil,
        serverName: String? = nil, skipsVerification: Bool = false
    ) {
        self.authorities = authorities
        self.clientCertificate = clientCertificate
        self.clientKey = clientKey
        self.serverName = serverName
        self.skipsVerification = skipsVerification
    }
}
