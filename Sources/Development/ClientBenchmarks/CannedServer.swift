import Foundation

/// Serves a `CannedCluster` over HTTP/1.1 on the loopback interface, with one thread per connection. It supports lists
/// in pages, streaming lists and watches, which send changes of pods and heartbeats of nodes after a request for
/// `/go`. It prints its port, and ends when its parent process closes the pipe.
final class CannedServer: Sendable {
    struct Churn: Sendable {
        /// The number of changes, and their rate per second; 0 means as fast as the client reads them.
        var count: Int
        var perSecond: Int
    }

    private let cluster: CannedCluster
    private let churn: Churn
    private let streamsLists: Bool
    private let hasStarted = NSCondition()
    nonisolated(unsafe) private var isGoing = false

    init(_ cluster: CannedCluster, churn: Churn, streamsLists: Bool) {
        self.cluster = cluster
        self.churn = churn
        self.streamsLists = streamsLists
    }

    func run() {
        let listener = socket(AF_INET, Int32(SOCK_STREAM.rawValue), 0)
        var address = sockaddr_in()
        address.sin_family = sa_family_t(AF_INET)
        address.sin_addr.s_addr = UInt32(0x7f00_0001).bigEndian
        var length = socklen_t(MemoryLayout<sockaddr_in>.size)
        withUnsafeMutablePointer(to: &address) { pointer in
            pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) {
                _ = bind(listener, $0, length)
                _ = getsockname(listener, $0, &length)
            }
        }
        listen(listener, 16)
        print(UInt16(bigEndian: address.sin_port))
        fflush(nil)
        Thread.detachNewThread {
            while getchar() != EOF {}
            exit(0)
        }
        while true {
            let connection = accept(listener, nil, nil)
            guard connection >= 0 else { continue }
            Thread.detachNewThread { self.serve(connection) }
        }
    }

    private func serve(_ connection: Int32) {
        defer { close(connection) }
        while let target = Self.target(of: connection) {
            guard self.answer(target, Connection(descriptor: connection)) else { return }
        }
    }

    /// Reads a request without a body.
    private static func target(of connection: Int32) -> String? {
        var head: [UInt8] = []
        var buffer = [UInt8](repeating: 0, count: 4096)
        while !head.suffix(4).elementsEqual([13, 10, 13, 10]) {
            let count = recv(connection, &buffer, buffer.count, 0)
            guard count > 0 else { return nil }
            head += buffer[..<count]
        }
        let line = String(decoding: head.prefix { $0 != 13 }, as: UTF8.self).split(separator: " ")
        return line.count == 3 ? String(line[1]) : nil
    }

    private func answer(_ target: String, _ connection: Connection) -> Bool {
        let parts = target.split(separator: "?", maxSplits: 1).map(String.init)
        let query = Dictionary(
            (parts.last ?? "").split(separator: "&").map { pair in
                let sides = pair.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
                return (String(sides[0]), sides.count > 1 ? String(sides[1]) : "")
            }
        ) { $1 }
        if let page = Self.discovery[parts[0]] { return connection.send(status: 200, Array(page.utf8)) }
        let kind = parts[0].split(separator: "/").last.flatMap { Kind(rawValue: String($0)) }
        if parts[0] == "/go" {
            self.hasStarted.lock()
            self.isGoing = true
            self.hasStarted.broadcast()
            self.hasStarted.unlock()
            return connection.send(status: 200, Array("{}".utf8))
        }
        guard query["watch"] != nil else { return connection.send(status: 200, self.page(kind, query)) }
        let isWhole = query["sendInitialEvents"] != nil
        if isWhole, !self.streamsLists { return connection.send(status: 422, Array("{}".utf8)) }
        guard connection.beginChunks(), !isWhole || self.sendAll(kind, connection) else { return false }
        if kind == .nodes { return self.sendHeartbeats(connection) }
        return kind == .pods ? self.sendChanges(connection) : self.sendNothing()
    }

    /// Nil stands for any other collection, which is empty.
    private typealias Kind = CannedCluster.Kind

    private static let discovery = [
        "/apis": #"{"groups":[{"name":"apps","versions":[{"groupVersion":"apps/v1"}]},"#
            + #"{"name":"batch","versions":[{"groupVersion":"batch/v1"}]}]}"#,
        "/apis/apps/v1": #"{"resources":[{"name":"daemonsets"},{"name":"deployments"},{"name":"replicasets"}]}"#,
        "/apis/batch/v1": #"{"resources":[{"name":"jobs"}]}"#,
    ]

    /// Keeps a watch open without sending any events.
    private func sendNothing() -> Bool { while true { sleep(3600) } }

    private static let firstVersion = 100_000_000

    private func count(_ kind: Kind?) -> Int { kind.map(self.cluster.count) ?? 0 }

    private func append(_ kind: Kind?, _ index: Int, _ version: Int, to bytes: inout [UInt8]) {
        if let kind { self.cluster.append(kind, index, version: version, to: &bytes) }
    }

    private static func typeFields(_ kind: Kind?, suffix: String = "") -> String {
        #""kind":"\#(kind?.name ?? "Namespace")\#(suffix)","apiVersion":"\#(kind?.apiVersion ?? "v1")""#
    }

    private func page(_ kind: Kind?, _ query: [String: String]) -> [UInt8] {
        let start = query["continue"].flatMap { Int($0) } ?? 0
        let end = min(self.count(kind), start + (query["limit"].flatMap { Int($0) } ?? Int.max / 2))
        let rest = end < self.count(kind) ? #","continue":"\#(end)""# : ""
        var bytes = Array("{\(Self.typeFields(kind, suffix: "List")),".utf8)
        bytes += Array(#""metadata":{"resourceVersion":"\#(Self.firstVersion)"\#(rest)},"items":["#.utf8)
        for index in start..<end {
            if index > start { bytes.append(UInt8(ascii: ",")) }
            self.append(kind, index, Self.firstVersion, to: &bytes)
        }
        return bytes + Array("]}".utf8)
    }

    private func sendAll(_ kind: Kind?, _ connection: Connection) -> Bool {
        var bytes: [UInt8] = []
        for index in 0..<self.count(kind) {
            bytes += Array(#"{"type":"ADDED","object":"#.utf8)
            self.append(kind, index, Self.firstVersion, to: &bytes)
            bytes += Array("}\n".utf8)
            if bytes.count > 1 << 16, !connection.sendChunk(&bytes) { return false }
        }
        let annotations = #"{"k8s.io/initial-events-end":"true"}"#
        let metadata = #"{"resourceVersion":"\#(Self.firstVersion)","annotations":\#(annotations)}"#
        bytes += Array(
            #"{"type":"BOOKMARK","object":{\#(Self.typeFields(kind)),"metadata":\#(metadata)}}"#.utf8)
        bytes.append(UInt8(ascii: "\n"))
        return connection.sendChunk(&bytes)
    }

    private enum Change {
        case status, leaving, gone, back
    }

    /// Of ten changes, seven are updates of a status, and the other three mark a pod for deletion,
    /// delete one and create one.
    ///
    /// - Returns: The change, and the index of its pod.
    private func change(_ number: Int) -> (Change, pod: Int) {
        // Half a second at 5,000 a second.
        let pause = min(2500, self.cluster.podCount / 4 / 10 * 10)
        func pod(_ number: Int) -> Int { number * 7919 % self.cluster.podCount }
        switch number % 10 {
        case 7: return (.leaving, pod(number))
        case 8 where number > pause: return (.gone, pod(number - 1 - pause))
        case 9 where number > 2 * pause: return (.back, pod(number - 2 - 2 * pause))
        default: return (.status, pod(number))
        }
    }

    private func waitForStart() {
        self.hasStarted.lock()
        while !self.isGoing { self.hasStarted.wait() }
        self.hasStarted.unlock()
    }

    /// Each node reports its status every five minutes, as a kubelet does.
    private func sendHeartbeats(_ connection: Connection) -> Bool {
        guard self.cluster.nodeCount > 0 else { return self.sendNothing() }
        self.waitForStart()
        for beat in 1... {
            var bytes = Array(#"{"type":"MODIFIED","object":"#.utf8)
            self.append(.nodes, beat % self.cluster.nodeCount, Self.firstVersion + beat, to: &bytes)
            bytes += Array("}\n".utf8)
            guard connection.sendChunk(&bytes) else { break }
            Thread.sleep(forTimeInterval: 300 / Double(self.cluster.nodeCount))
        }
        return false
    }

    private func sendChanges(_ connection: Connection) -> Bool {
        self.waitForStart()
        let began = ContinuousClock.now
        var bytes: [UInt8] = []
        for change in 0..<self.churn.count {
            let (kind, pod) = self.change(change)
            let type = kind == .gone ? "DELETED" : kind == .back ? "ADDED" : "MODIFIED"
            let isLeaving = kind == .gone || kind == .leaving
            bytes += Array(#"{"type":"\#(type)","object":"#.utf8)
            self.cluster.append(pod: pod, version: Self.firstVersion + 1 + change, isLeaving: isLeaving, to: &bytes)
            bytes += Array("}\n".utf8)
            if self.churn.perSecond > 0, change % 50 == 49 {
                guard connection.sendChunk(&bytes) else { return false }
                let due = began + .seconds(1) * change / self.churn.perSecond
                let wait = due - ContinuousClock.now
                if wait > .zero { usleep(UInt32(wait.components.attoseconds / 1_000_000_000_000)) }
            } else if bytes.count > 1 << 16, !connection.sendChunk(&bytes) {
                return false
            }
        }
        guard connection.sendChunk(&bytes) else { return false }
        while true { sleep(3600) }
    }
}

/// Writes to one connection.
private struct Connection {
    let descriptor: Int32

    func send(status: Int, _ body: [UInt8]) -> Bool {
        self.write(Array("HTTP/1.1 \(status) X\r\nContent-Type: application/json\r\n".utf8))
            && self.write(Array("Content-Length: \(body.count)\r\n\r\n".utf8)) && self.write(body)
    }

    func beginChunks() -> Bool {
        self.write(
            Array("HTTP/1.1 200 OK\r\nContent-Type: application/json\r\nTransfer-Encoding: chunked\r\n\r\n".utf8))
    }

    func sendChunk(_ bytes: inout [UInt8]) -> Bool {
        defer { bytes.removeAll(keepingCapacity: true) }
        guard !bytes.isEmpty else { return true }
        return self.write(Array((String(bytes.count, radix: 16) + "\r\n").utf8)) && self.write(bytes)
            && self.write([13, 10])
    }

    private func write(_ bytes: [UInt8]) -> Bool {
        var sent = 0
        while sent < bytes.count {
            let count = bytes.withUnsafeBytes { buffer in
                buffer.baseAddress.map {
                    Glibc.send(self.descriptor, $0 + sent, buffer.count - sent, Int32(MSG_NOSIGNAL))
                } ?? -1
            }
            guard count > 0 else { return false }
            sent += count
        }
        return true
    }
}
