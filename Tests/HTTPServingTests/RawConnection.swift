import Dispatch
import Glibc

/// A TCP connection to 127.0.0.1 that sends exactly the given bytes.
///
/// Its methods block their thread, so call them in `offThePool`.
final class RawConnection: Sendable {
    struct Failure: Error {
        let call: String
        let code: Int32
    }

    private let descriptor: Int32

    /// - Parameter fromLoopback: The last byte of the client's own address, 127.0.0.x.
    init(port: Int, fromLoopback lastByte: UInt8 = 1) throws {
        let descriptor = socket(AF_INET, Int32(SOCK_STREAM.rawValue), 0)
        self.descriptor = descriptor
        for (name, call, lastByte, port) in [("bind", bind, lastByte, 0), ("connect", connect, 1, port)] {
            var address = sockaddr_in()
            address.sin_family = sa_family_t(AF_INET)
            address.sin_port = in_port_t(port).bigEndian
            address.sin_addr.s_addr = (0x7F00_0000 | UInt32(lastByte)).bigEndian
            let result = withUnsafePointer(to: &address) { pointer in
                pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) {
                    call(descriptor, $0, socklen_t(MemoryLayout<sockaddr_in>.size))
                }
            }
            guard result == 0 else { throw Failure(call: name, code: errno) }
        }
        // As long as `HTTPTimeLimits.patient`, and for the same reason.
        var patience = timeval(tv_sec: 3600, tv_usec: 0)
        setsockopt(self.descriptor, SOL_SOCKET, SO_RCVTIMEO, &patience, socklen_t(MemoryLayout<timeval>.size))
    }

    func send(_ text: String) throws {
        let bytes = Array(text.utf8)
        guard Glibc.send(self.descriptor, bytes, bytes.count, Int32(MSG_NOSIGNAL)) == bytes.count else {
            throw Failure(call: "send", code: errno)
        }
    }

    /// Whether data arrives, or the other side closes the connection, within this time.
    func hasNews(within milliseconds: Int32) -> Bool {
        var poll = pollfd(fd: self.descriptor, events: Int16(POLLIN), revents: 0)
        return Glibc.poll(&poll, 1, milliseconds) > 0
    }

    /// Receives until the data contains `ending`.
    func receive(until ending: String) throws -> String {
        var text = ""
        while !text.contains(ending) {
            guard let piece = try self.piece() else { return text }
            text += piece
        }
        return text
    }

    /// Receives until the other side closes the connection.
    func receiveAll() throws -> String {
        var text = ""
        while let piece = try self.piece() { text += piece }
        return text
    }

    func closeSendingSide() { shutdown(self.descriptor, Int32(SHUT_WR)) }

    func close() { Glibc.close(self.descriptor) }

    private func piece() throws -> String? {
        var bytes = [UInt8](repeating: 0, count: 4096)
        let count = recv(self.descriptor, &bytes, bytes.count, 0)
        if count < 0, errno == ECONNRESET { return nil }
        guard count >= 0 else { throw Failure(call: "recv", code: errno) }
        return count == 0 ? nil : String(decoding: bytes.prefix(count), as: UTF8.self)
    }
}

/// Runs blocking code on a separate thread, because the server under test needs the threads of Swift's concurrency
/// pool.
func offThePool<Result: Sendable>(_ body: @escaping @Sendable () throws -> Result) async throws -> Result {
    try await withCheckedThrowingContinuation { continuation in
        DispatchQueue.global().async { continuation.resume(with: .init(catching: body)) }
    }
}
