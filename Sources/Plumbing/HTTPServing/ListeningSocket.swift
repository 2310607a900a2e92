import Glibc

/// A TCP socket that listens. Its owner closes it.
struct ListeningSocket {
    let descriptor: Int32
    /// The actual port, also if the configuration has 0.
    let port: Int

    /// Listens on the first address of the configured host.
    init(_ configuration: HTTPServerConfiguration) throws(ListeningError) {
        var hints = addrinfo()
        hints.ai_socktype = Int32(SOCK_STREAM.rawValue)
        var list: UnsafeMutablePointer<addrinfo>?
        let status = getaddrinfo(configuration.host, String(configuration.port), &hints, &list)
        guard status == 0, let address = list?.pointee else {
            throw ListeningError(configuration, reason: String(cString: gai_strerror(status)))
        }
        defer { freeaddrinfo(list) }

        let flags = Int32(SOCK_NONBLOCK.rawValue | SOCK_CLOEXEC.rawValue)
        let descriptor = socket(address.ai_family, address.ai_socktype | flags, 0)
        func enable(_ option: Int32, level: Int32) -> Bool {
            var one: Int32 = 1
            return setsockopt(descriptor, level, option, &one, socklen_t(MemoryLayout<Int32>.size)) == 0
        }
        var length = address.ai_addrlen
        // Accepted sockets inherit TCP_NODELAY.
        guard descriptor >= 0, enable(SO_REUSEADDR, level: SOL_SOCKET), enable(TCP_NODELAY, level: Int32(IPPROTO_TCP)),
            bind(descriptor, address.ai_addr, length) == 0, listen(descriptor, SOMAXCONN) == 0,
            getsockname(descriptor, address.ai_addr, &length) == 0
        else {
            let reason = String(cString: strerror(errno))
            if descriptor >= 0 { close(descriptor) }
            throw ListeningError(configuration, reason: reason)
        }
        self.descriptor = descriptor
        // IPv4 and IPv6 addresses have the port at the same offset.
        self.port = Int(UnsafeRawPointer(address.ai_addr).load(as: sockaddr_in.self).sin_port.bigEndian)
    }
}
