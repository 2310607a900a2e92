import CCurl

/// A libcurl easy handle for one request. Only the loop's thread uses it.
final class CurlExchange {
    let handle: UnsafeMutableRawPointer
    let transfer: CurlTransfer
    let began = ContinuousClock.now
    var lastActivity = ContinuousClock.now
    /// When the last byte arrived. Nil before the first.
    private(set) var lastByte: ContinuousClock.Instant?
    /// Nil until the request is sent.
    private(set) var connection: Connection?
    /// Called with the connection and its last processed stream when the server announces the connection's end.
    var onGoAway: (Connection, Int) -> Void = { _, _ in }
    /// The request's HTTP/2 stream on `connection`; nil once libcurl has left that connection.
    private var stream: Int?
    /// Whether the server has said that it did not process the request.
    private var isUnprocessed = false
    private var restartsLeft = 3
    private var headers = HTTPHeaders()
    private var hasHead = false
    private var headerLines: UnsafeMutablePointer<curl_slist>?
    private var connectTo: UnsafeMutablePointer<curl_slist>?

    init(_ transfer: CurlTransfer) throws(HTTPTransportError) {
        guard let handle = curl_easy_init() else {
            throw HTTPTransportError(.connectFailed, "libcurl is out of memory")
        }
        self.handle = handle
        self.transfer = transfer
        self.setRequest(transfer.request)
        try self.setServer(transfer.configuration)
        self.setTLS(transfer.configuration.tls)
        self.setCallbacks()
    }

    deinit {
        // Otherwise libcurl could still log to this object.
        ccurl_set_long(self.handle, CURLOPT_VERBOSE, 0)
        curl_easy_cleanup(self.handle)
        curl_slist_free_all(self.headerLines)
        curl_slist_free_all(self.connectTo)
    }

    // MARK: Options

    private func setRequest(_ request: HTTPRequest) {
        ccurl_set_long(self.handle, CURLOPT_NOSIGNAL, 1)
        ccurl_set_long(self.handle, CURLOPT_HTTP_VERSION, Int(CURL_HTTP_VERSION_2TLS))
        ccurl_set_long(self.handle, CURLOPT_TCP_KEEPALIVE, 1)
        ccurl_set_long(self.handle, CURLOPT_PATH_AS_IS, 1)
        ccurl_set_long(self.handle, CURLOPT_SUPPRESS_CONNECT_HEADERS, 1)
        ccurl_set_string(self.handle, CURLOPT_PROTOCOLS_STR, "http,https")
        if !request.body.isEmpty || request.method == "POST" || request.method == "PUT" || request.method == "PATCH" {
            ccurl_set_offset(self.handle, CURLOPT_POSTFIELDSIZE_LARGE, curl_off_t(request.body.count))
            request.body.withUnsafeBufferPointer { body in
                _ = body.withMemoryRebound(to: CChar.self) {
                    ccurl_set_string(self.handle, CURLOPT_COPYPOSTFIELDS, $0.baseAddress)
                }
            }
            if request.body.isEmpty { ccurl_set_string(self.handle, CURLOPT_COPYPOSTFIELDS, "") }
        }
        ccurl_set_string(self.handle, CURLOPT_CUSTOMREQUEST, request.method)
        for field in request.headers.fields {
            let line = field.value.isEmpty ? "\(field.name);" : "\(field.name): \(field.value)"
            self.headerLines = curl_slist_append(self.headerLines, line)
        }
        for name in ["Expect", "Content-Type", "Accept"] where request.headers[name] == nil {
            self.headerLines = curl_slist_append(self.headerLines, "\(name):")
        }
        ccurl_set_list(self.handle, CURLOPT_HTTPHEADER, self.headerLines)
        // The loop handles the other time limits, because libcurl would end only the request and keep its connection.
        ccurl_set_long(
            self.handle, CURLOPT_CONNECTTIMEOUT_MS, request.limits.connect.map(Self.milliseconds) ?? Int(Int32.max))
    }

    /// Sets the URL and the proxy. If `tls.serverName` is set, the URL contains that name, but the connection still
    /// goes to the server's address.
    private func setServer(_ configuration: CurlConfiguration) throws(HTTPTransportError) {
        var server = configuration.server
        if let name = configuration.tls.serverName {
            guard let address = ServerAddress(server) else {
                throw HTTPTransportError(
                    .connectFailed, "server: found \(server.debugDescription), expected https://HOST")
            }
            let route = "\(name):\(address.port):\(address.host):\(address.port)"
            self.connectTo = curl_slist_append(nil, route)
            ccurl_set_list(self.handle, CURLOPT_CONNECT_TO, self.connectTo)
            server = "\(address.scheme)://\(name):\(address.port)\(address.path)"
        }
        ccurl_set_string(self.handle, CURLOPT_URL, server + self.transfer.request.target)
        // With TLS, a new request waits for a connection that is being established, to share it over HTTP/2. Without
        // TLS there is no HTTP/2, and the request would wait for the previous one to end, which may be a watch.
        let isEncrypted = ServerAddress(server)?.scheme == "https"
        ccurl_set_long(self.handle, CURLOPT_PIPEWAIT, isEncrypted ? 1 : 0)
        switch configuration.proxy {
        case .environment: break
        case .none: ccurl_set_string(self.handle, CURLOPT_PROXY, "")
        case .url(let proxy): ccurl_set_string(self.handle, CURLOPT_PROXY, proxy)
        }
    }

    private func setTLS(_ tls: CurlTLS) {
        if let authorities = tls.authorities {
            ccurl_set_blob(self.handle, CURLOPT_CAINFO_BLOB, authorities, authorities.count)
            // Without this the system's certificate authorities would be trusted too.
            ccurl_set_string(self.handle, CURLOPT_CAPATH, nil)
        } else {
            ccurl_trust_system(self.handle)
        }
        if let certificate = tls.clientCertificate {
            ccurl_set_blob(self.handle, CURLOPT_SSLCERT_BLOB, certificate, certificate.count)
        }
        if let key = tls.clientKey { ccurl_set_blob(self.handle, CURLOPT_SSLKEY_BLOB, key, key.count) }
        ccurl_set_long(self.handle, CURLOPT_SSL_VERIFYPEER, tls.skipsVerification ? 0 : 1)
        ccurl_set_long(self.handle, CURLOPT_SSL_VERIFYHOST, tls.skipsVerification ? 0 : 2)
    }

    /// Registers the callbacks with an unretained pointer to `self`. The pointer stays valid, because the loop keeps
    /// the exchange until its handle is removed from the multi handle.
    private func setCallbacks() {
        let context = Unmanaged.passUnretained(self).toOpaque()
        ccurl_set_pointer(self.handle, CURLOPT_WRITEDATA, context)
        ccurl_set_function(self.handle, CURLOPT_WRITEFUNCTION) { bytes, size, count, context in
            guard let bytes, let context else { return 0 }
            return Unmanaged<CurlExchange>.fromOpaque(context).takeUnretainedValue().body(bytes, size * count)
        }
        ccurl_set_pointer(self.handle, CURLOPT_HEADERDATA, context)
        ccurl_set_function(self.handle, CURLOPT_HEADERFUNCTION) { bytes, size, count, context in
            guard let bytes, let context else { return 0 }
            return Unmanaged<CurlExchange>.fromOpaque(context).takeUnretainedValue().header(bytes, size * count)
        }
        ccurl_set_pointer(self.handle, CURLOPT_PREREQDATA, context)
        ccurl_set_request_function(self.handle) { context, remote, _, _, localPort in
            guard let context else { return CURL_PREREQFUNC_ABORT }
            let exchange = Unmanaged<CurlExchange>.fromOpaque(context).takeUnretainedValue()
            let connection = Connection(remote: remote.map { String(cString: $0) } ?? "", localPort: localPort)
            return exchange.maySend(over: connection) ? CURL_PREREQFUNC_OK : CURL_PREREQFUNC_ABORT
        }
        ccurl_set_pointer(self.handle, CURLOPT_DEBUGDATA, context)
        ccurl_set_log_function(self.handle) { _, kind, bytes, count, context in
            guard kind == CURLINFO_TEXT, let bytes, let context else { return 0 }
            let line = String(decoding: UnsafeRawBufferPointer(start: bytes, count: count), as: UTF8.self)
            if let event = CurlLogEvent(line) {
                Unmanaged<CurlExchange>.fromOpaque(context).takeUnretainedValue().note(event)
            }
            return 0
        }
        ccurl_set_long(self.handle, CURLOPT_VERBOSE, 1)
    }

    // MARK: Repeated requests

    /// Whether libcurl may send the request now. If a reused connection ends before the response, libcurl sends the
    /// request again. A write could then take effect twice, so it is repeated only if the server has not processed it.
    private func maySend(over connection: Connection) -> Bool {
        defer { (self.connection, self.stream, self.isUnprocessed) = (connection, nil, false) }
        return self.connection == nil || self.isUnprocessed || self.isRead
    }

    private var isRead: Bool { ["GET", "HEAD"].contains(self.transfer.request.method) }

    /// Whether to start a failed request again. libcurl does not if it was the last request on its connection.
    func takeRestart() -> Bool {
        guard self.isUnprocessed, !self.hasHead, self.restartsLeft > 0 else { return false }
        self.restartsLeft -= 1
        self.stream = nil
        return true
    }

    private func note(_ event: CurlLogEvent) {
        switch event {
        case .opened(let stream): self.stream = stream
        case .leftConnection: self.stream = nil
        case .goAway(let lastStream):
            // A request without a stream may be inspecting any connection of the pool.
            if self.stream != nil, let connection = self.connection { self.onGoAway(connection, lastStream) }
        }
    }

    /// Notes a GOAWAY frame. It guarantees that later streams of its connection are not processed (RFC 9113, 8.7).
    func noteGoAway(on connection: Connection, lastStream: Int) {
        if self.connection == connection, let stream = self.stream, stream > lastStream { self.isUnprocessed = true }
    }

    // MARK: Time limits

    /// The identity of an open connection.
    struct Connection: Equatable {
        let remote: String
        let localPort: Int32
    }

    /// When the request times out unless new data arrives. The idle limit does not apply while the transfer is paused
    /// because the caller reads the body too slowly.
    var deadline: ContinuousClock.Instant? {
        let limits = self.transfer.request.limits
        let idle = self.transfer.isPaused ? nil : limits.idle.map { self.lastActivity + $0 }
        guard let end = limits.total.map({ self.began + $0 }) else { return idle }
        return min(end, idle ?? end)
    }

    /// Whether the timeout of `other` also affects this request: both use the same connection, or neither has a
    /// connection and this request has waited at least as long.
    func isStuck(with other: CurlExchange) -> Bool {
        guard let connection = other.connection else { return self.connection == nil && self.began <= other.began }
        return self.connection == connection
    }

    /// Makes libcurl close the connection when the last request on it has ended.
    func forbidReuse() { ccurl_set_long(self.handle, CURLOPT_FORBID_REUSE, 1) }

    // MARK: The response

    private func noteByte() {
        self.lastActivity = .now
        self.lastByte = self.lastActivity
    }

    private func body(_ bytes: UnsafeMutablePointer<CChar>, _ count: Int) -> Int {
        self.noteByte()
        let taken = bytes.withMemoryRebound(to: UInt8.self, capacity: count) {
            self.transfer.received(UnsafeBufferPointer(start: $0, count: count))
        }
        return taken ? count : ccurl_write_pause
    }

    /// Receives one header line, including the status line and the empty line. Interim responses (1xx) and trailers are
    /// ignored.
    private func header(_ bytes: UnsafeMutablePointer<CChar>, _ count: Int) -> Int {
        self.noteByte()
        guard !self.hasHead else { return count }
        let line = bytes.withMemoryRebound(to: UInt8.self, capacity: count) {
            String(decoding: UnsafeBufferPointer(start: $0, count: count), as: UTF8.self)
        }
        if line.hasPrefix("HTTP/") {
            self.headers = HTTPHeaders()
        } else if line == "\r\n" || line == "\n" || line == "\r\n\r\n" {
            let status = Int(ccurl_response_status(self.handle))
            guard status >= 200 else { return count }
            self.hasHead = true
            self.transfer.received(CurlTransfer.Head(status: status, headers: self.headers))
        } else if let colon = line.firstIndex(of: ":") {
            let value = line[line.index(after: colon)...]
            self.headers.add(String(line[..<colon]), Self.trimmed(value))
        }
        return count
    }

    func result(_ code: CURLcode) -> Result<Void, HTTPTransportError> {
        guard code != CURLE_OK else { return .success(()) }
        let hasBegun = self.connection != nil
        let kind: HTTPTransportError.Code =
            switch code {
            case CURLE_COULDNT_RESOLVE_HOST, CURLE_COULDNT_RESOLVE_PROXY, CURLE_COULDNT_CONNECT, CURLE_URL_MALFORMAT,
                CURLE_PROXY:
                .connectFailed
            case CURLE_SSL_CONNECT_ERROR, CURLE_PEER_FAILED_VERIFICATION, CURLE_SSL_CERTPROBLEM, CURLE_SSL_CIPHER,
                CURLE_SSL_ISSUER_ERROR, CURLE_SSL_CACERT_BADFILE:
                .tlsFailed
            case CURLE_OPERATION_TIMEDOUT: hasBegun ? .timedOut : .connectFailed
            // Also returned for a response that looks like HTTP/0.9.
            case CURLE_UNSUPPORTED_PROTOCOL: hasBegun ? .protocolViolation : .connectFailed
            case CURLE_HTTP2, CURLE_WEIRD_SERVER_REPLY, CURLE_BAD_CONTENT_ENCODING:
                .protocolViolation
            default: .connectionLost
            }
        let isInDoubt = kind == .connectionLost && hasBegun && !self.hasHead && !self.isRead && !self.isUnprocessed
        let detail =
            isInDoubt
            ? "the connection ended before the response; the write may have taken effect, so it was not repeated"
            : String(cString: curl_easy_strerror(code))
        return .failure(HTTPTransportError(kind, detail))
    }

    // MARK: Small conversions

    static func milliseconds(_ duration: Duration) -> Int {
        let (seconds, attoseconds) = duration.components
        guard seconds < 1 << 20 else { return Int(Int32.max) }
        return max(1, Int(seconds) * 1000 + Int(attoseconds / 1_000_000_000_000_000))
    }

    private static func trimmed(_ text: Substring) -> String {
        var text = text
        while let last = text.last, last.isWhitespace { text.removeLast() }
        return String(text.drop(while: \.isWhitespace))
    }
}

/// The parts of an address such as `https://[::1]:6443/prefix`. Without a port, the scheme's default is used.
struct ServerAddress: Equatable {
    let scheme: String
    let host: String
    let port: Int
    let path: String

    init?(_ text: String) {
        guard let separator = text.firstIndex(of: ":"), text[separator...].hasPrefix("://") else { return nil }
        self.scheme = text[..<separator].lowercased()
        guard self.scheme == "https" || self.scheme == "http" else { return nil }
        let rest = text[text.index(separator, offsetBy: 3)...]
        let authority = rest.prefix { $0 != "/" }
        self.path = String(rest.dropFirst(authority.count))
        let hostEnd = authority.hasPrefix("[") ? authority.firstIndex(of: "]").map(authority.index(after:)) : nil
        let end = hostEnd ?? authority.firstIndex(of: ":") ?? authority.endIndex
        self.host = String(authority[..<end])
        let port = authority[end...]
        guard !self.host.isEmpty, !authority.contains("@") else { return nil }
        if port.isEmpty {
            self.port = self.scheme == "https" ? 443 : 80
        } else {
            guard port.first == ":", let number = UInt16(port.dropFirst()) else { return nil }
            self.port = Int(number)
        }
    }
}
