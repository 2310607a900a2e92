import Glibc

/// The open connections of one server, and the rules that keep some clients from locking out the others.
///
/// A connection is *busy* while the handler works on its request, or while its response is a stream. Any other
/// connection waits for its client, and may be closed in favour of a newer one.
struct Connections {
    /// The address of the library's connection.
    typealias ID = Int

    private struct Entry {
        let socket: Int32
        /// When the connection began, or a request on it began or ended, as a value of `useCount`.
        var lastUse: UInt64
        var isBusy = false
        var bodyBytes = 0
    }

    private let limit: Int
    private let totalBodyLimit: Int
    private var entries: [ID: Entry] = [:]
    private var useCount: UInt64 = 0
    private var busyCount = 0
    private var bodyBytes = 0

    init(_ configuration: HTTPServerConfiguration) {
        self.limit = configuration.connectionLimit
        self.totalBodyLimit = 4 * configuration.bodyLimit
    }

    /// Adds a connection. At the limit, it first closes the one that has waited longest for its client.
    mutating func add(_ id: ID, socket: Int32) {
        if self.entries.count >= self.limit { self.closeFirst { $0.lastUse < $1.lastUse } }
        self.useCount += 1
        self.entries[id] = Entry(socket: socket, lastUse: self.useCount)
    }

    /// Call it before the socket is closed, because its number may then be used again.
    mutating func remove(_ id: ID) {
        self.rest(id)
        self.entries[id] = nil
    }

    /// Notes that the connection is not busy and holds no body.
    mutating func rest(_ id: ID) {
        guard let entry = self.entries[id] else { return }
        if entry.isBusy { self.busyCount -= 1 }
        self.bodyBytes -= entry.bodyBytes
        self.useCount += 1
        self.entries[id] = Entry(socket: entry.socket, lastUse: self.useCount)
    }

    /// Marks the connection as busy. Returns false, without doing so, if the limit of connections is busy already.
    mutating func occupy(_ id: ID) -> Bool {
        guard self.busyCount < self.limit, self.entries[id]?.isBusy == false else { return false }
        self.entries[id]?.isBusy = true
        self.busyCount += 1
        return true
    }

    /// Counts more bytes of a request's body. While all bodies together exceed their limit, the connection with the
    /// largest unfinished one is closed.
    ///
    /// - Returns: False if that is this connection's. It then stays open for the refusal.
    mutating func hold(_ count: Int, for id: ID) -> Bool {
        guard let own = self.entries[id].map({ $0.bodyBytes + count }) else { return false }
        self.entries[id]?.bodyBytes = own
        self.bodyBytes += count
        while self.bodyBytes > self.totalBodyLimit {
            guard self.entries.values.contains(where: { !$0.isBusy && $0.bodyBytes > own }) else { return false }
            self.closeFirst { $0.bodyBytes > $1.bodyBytes }
        }
        return true
    }

    /// Ends the first connection in this order that is not busy. The library then notices that, and closes its socket.
    private mutating func closeFirst(by isBefore: (Entry, Entry) -> Bool) {
        let waiting = self.entries.lazy.filter { !$0.value.isBusy }
        guard let (id, entry) = waiting.min(by: { isBefore($0.value, $1.value) }) else { return }
        shutdown(entry.socket, Int32(SHUT_RDWR))
        self.remove(id)
    }
}
