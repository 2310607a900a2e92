import ClusterHistory
import CommandIO
import Controller
import FoundationEssentials
import KubernetesAPI
import KubernetesClient
import Synchronization

/// The history that all replicas share, as gzipped JSON in ConfigMaps.
///
/// Every replica writes, because a dry run has no leader. The first ConfigMap, the head, has the first part and the
/// numbers of the others. A writer fills parts that the head does not name, and then replaces the head unless that has
/// changed. So a writer that dies leaves the last version whole. Two writers may overwrite each other's parts: gzip's
/// checksum shows that to readers, and the writer that has lost the head writes again.
final class StoredHistory: Sendable {
    /// The history needs more ConfigMaps than the role names, or more memory than zlib gets.
    struct TooLarge: Error, CustomStringConvertible {
        let byteCount: Int

        var description: String { "\(self.byteCount) bytes do not fit into the history's ConfigMaps" }
    }

    private struct Head {
        let version: String
        let partNumbers: [Int]
    }

    private struct State {
        var known: History?
        /// The head that `known` includes.
        var head: Head?
        var hasReplacedInvalid: Bool = false
    }

    static let name: String = "berth-controller-history"
    /// The role `berth-history` names these parts. One version takes at most half of them.
    static let partNumbers: ClosedRange<Int> = 1...30
    private static let key: String = "history.json.gz"
    private static let attemptLimit: Int = 8

    private let client: KubernetesClient
    private let namespace: String
    private let partBytes: Int
    private let state: Mutex<State> = Mutex(State())
    private let thread: Background = Background("stored-history")

    /// - Parameter partBytes: A ConfigMap holds at most 1 MiB.
    init(_ client: KubernetesClient, namespace: String, partBytes: Int = 1_000_000) {
        (self.client, self.namespace, self.partBytes) = (client, namespace, partBytes)
    }

    /// Uses its own connection, so that a large part never delays the Lease.
    convenience init(_ access: ClusterAccess, namespace: String) throws(KubernetesError) {
        var options: KubernetesClientOptions = KubernetesClientOptions()
        options.callLimit = .seconds(5)
        self.init(try access.client(options: options), namespace: namespace)
    }

    /// All that this process has read or written.
    var known: History? { self.state.withLock { $0.known } }

    /// The number of ConfigMaps of the last version.
    var partCount: Int { 1 + self.state.withLock { $0.head?.partNumbers.count ?? 0 } }

    /// Whether this process has replaced an invalid history, and knew no earlier one.
    var hasReplacedInvalid: Bool { self.state.withLock { $0.hasReplacedInvalid } }

    /// Adds the stored history to `known`, if it is valid and can be read.
    func refresh() async {
        guard let object = try? await self.object(Self.name) else { return }
        _ = try? await self.read(object)
    }

    /// Stores what `join` makes of the known history. It is called again if another process has written meanwhile.
    func save(_ join: @escaping @Sendable (History?) -> History) async throws {
        for attempt in 1...Self.attemptLimit {
            do {
                return try await self.saveOnce(join)
            } catch let error as KubernetesError where error.status?.code == 409 && attempt < Self.attemptLimit {
                // Writers that stay in step would go on overwriting each other's parts.
                try await Task.sleep(for: .milliseconds(Int.random(in: 0...100 * attempt)))
            }
        }
    }

    private func saveOnce(_ join: @escaping @Sendable (History?) -> History) async throws {
        var object: JSONTree? = try await self.object(Self.name)
        // Even the first write needs a version, to notice another writer.
        if object == nil { object = try await self.apply(Self.name, bytes: nil) }
        let (head, isValid): (Head, Bool) = try await self.read(object ?? [:])
        let known: History? = self.known
        let (history, bytes): (History, [UInt8]) = try await self.thread.run {
            Result {
                let history: History = join(known)
                let text: [UInt8] = try history.bytes()
                guard let bytes = Gzip.packed(text) else { throw TooLarge(byteCount: text.count) }
                return (history, bytes)
            }
        }.get()
        let parts: [ArraySlice<UInt8>] = stride(from: 0, to: bytes.count, by: self.partBytes).map {
            bytes[$0...].prefix(self.partBytes)
        }
        let numbers: [Int] = Array(Self.partNumbers.filter { !head.partNumbers.contains($0) }.prefix(parts.count - 1))
        guard parts.count - 1 <= Self.partNumbers.count / 2 else { throw TooLarge(byteCount: bytes.count) }
        for (number, part) in zip(numbers, parts.dropFirst()) {
            _ = try await self.apply("\(Self.name)-\(number)", bytes: part)
        }
        let patch: JSONTree = [
            "metadata": ["resourceVersion": .string(head.version)], "binaryData": Self.binaryData(parts[0]),
            "data": ["parts": .string(numbers.map(String.init).joined(separator: " "))],
        ]
        let written: Head = Self.head(JSONTree(try await self.client.patch(self.path(Self.name), .merge, patch).root))
        self.state.withLock { state in
            (state.known, state.head) = (history, written)
            if !isValid, known == nil { state.hasReplacedInvalid = true }
        }
    }

    /// Keeps the known past before the stored history, so that a writer that knew less cannot erase it.
    private func read(_ object: JSONTree) async throws(KubernetesError) -> (head: Head, isValid: Bool) {
        let head: Head = Self.head(object)
        guard head.version != self.state.withLock({ $0.head?.version }), var bytes = Self.bytes(in: object) else {
            return (head, true)
        }
        for number in head.partNumbers {
            bytes += try await self.object("\(Self.name)-\(number)").flatMap(Self.bytes) ?? []
        }
        let isValid: Bool = await self.thread.run { [bytes] in
            guard let text = try? GzipReader.unpack(bytes, file: Self.name, limit: 256 << 20),
                let stored = try? History(bytes: text, path: Self.name)
            else { return false }
            let joined: History = self.known?.followed(by: stored) ?? stored
            self.state.withLock { ($0.known, $0.head) = (joined, head) }
            return true
        }
        return (head, isValid)
    }

    // MARK: ConfigMaps

    private func path(_ name: String) -> ResourcePath {
        ResourcePath(apiVersion: "v1", plural: "configmaps", namespace: self.namespace, name: name)
    }

    private func object(_ name: String) async throws(KubernetesError) -> JSONTree? {
        do throws(KubernetesError) {
            return JSONTree(try await self.client.get(self.path(name)).root)
        } catch {
            guard error.status?.code == 404 else { throw error }
            return nil
        }
    }

    /// Server-side apply creates the object, so that the role can limit `create` to these names.
    private func apply(_ name: String, bytes: ArraySlice<UInt8>?) async throws(KubernetesError) -> JSONTree {
        var object: JSONTree = ["apiVersion": "v1", "kind": "ConfigMap", "metadata": ["name": .string(name)]]
        object["binaryData"] = bytes.map(Self.binaryData)
        return JSONTree(try await self.client.patch(self.path(name), .apply, object, isForced: true).root)
    }

    private static func head(_ object: JSONTree) -> Head {
        let words: [Substring] = object["data"]?["parts"]?.string?.split(separator: " ") ?? []
        let numbers: [Int] = words.compactMap { Int($0) }.filter(Self.partNumbers.contains)
        return Head(
            version: object["metadata"]?["resourceVersion"]?.string ?? "",
            partNumbers: Array(numbers.prefix(Self.partNumbers.count / 2)))
    }

    private static func binaryData(_ bytes: ArraySlice<UInt8>) -> JSONTree {
        .object([.init(Self.key, .string(Data(bytes).base64EncodedString()))])
    }

    private static func bytes(in object: JSONTree) -> [UInt8]? {
        object["binaryData"]?[Self.key]?.string.flatMap { Data(base64Encoded: $0) }.map(Array.init)
    }
}
