import Glibc

enum Loopback {
    /// Whether both ends of the connection are 127.0.0.1 or ::1. Other loopback addresses do not count, because the
    /// sidecar of a service mesh passes on other pods' requests from 127.0.0.6.
    static func isAtBothEnds(of socket: Int32) -> Bool {
        self.isLoopback { getpeername(socket, $0, $1) } && self.isLoopback { getsockname(socket, $0, $1) }
    }

    private static func isLoopback(
        _ read: (UnsafeMutablePointer<sockaddr>, UnsafeMutablePointer<socklen_t>) -> Int32
    ) -> Bool {
        var address = sockaddr_storage()
        var length = socklen_t(MemoryLayout<sockaddr_storage>.size)
        var host = [CChar](repeating: 0, count: 64)
        let isKnown = withUnsafeMutablePointer(to: &address) { pointer in
            pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) {
                read($0, &length) == 0 && getnameinfo($0, length, &host, 64, nil, 0, NI_NUMERICHOST) == 0
            }
        }
        let text = String(decoding: host.prefix { $0 != 0 }.map { UInt8(truncatingIfNeeded: $0) }, as: UTF8.self)
        return isKnown && ["127.0.0.1", "::1", "::ffff:127.0.0.1"].contains(text)
    }
}
