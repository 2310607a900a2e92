import Digests
package import KubernetesAPI
import Synchronization

/// Numbers audit lines and adds the previous line's hash to each, so that missing and changed lines can be detected.
///
/// Every process has its own chain. The first line of a new leader refers to the last known line of the previous
/// leader's chain.
package final class AuditChain: Sendable {
    /// A reference to one line of a chain.
    package struct Link: Hashable, Sendable {
        package var chain: String
        /// Starts at 1.
        package var line: Int64
        /// The SHA-256 hash in hexadecimal.
        package var hash: String

        package init(chain: String, line: Int64, hash: String) {
            self.chain = chain
            self.line = line
            self.hash = hash
        }

        /// The link as text: `CHAIN LINE HASH`.
        package var text: String { "\(self.chain) \(self.line) \(self.hash)" }

        package init?(_ text: String) {
            let parts = text.split(separator: " ")
            guard parts.count == 3, let line = Int64(parts[1]) else { return nil }
            self.init(chain: String(parts[0]), line: line, hash: String(parts[2]))
        }
    }

    private let newest: Mutex<Link>
    private let predecessor = Mutex<Link?>(nil)

    /// - Parameter name: Must be different for every process.
    package init(name: String) { self.newest = Mutex(Link(chain: name, line: 0, hash: "")) }

    /// Records the last known line of the previous leader's chain.
    package func follow(_ link: Link?) { self.predecessor.withLock { $0 = link } }

    /// The last known line of the previous leader. Returned only once, then nil.
    package func takePredecessor() -> Link? {
        self.predecessor.withLock { link in
            defer { link = nil }
            return link
        }
    }

    /// The newest line. Nil before the first.
    package var head: Link? { self.newest.withLock { $0.line > 0 ? $0 : nil } }

    /// Appends the line to the chain, and returns it with the chain's name, its number and the previous line's hash.
    package func sealed(_ line: JSONTree) -> JSONTree {
        self.newest.withLock { newest in
            var line = line
            line["chain"] = .string(newest.chain)
            line["line"] = .integer(newest.line + 1)
            line["previous"] = .string(newest.hash)
            newest.line += 1
            newest.hash = Self.hash(of: line)
            return line
        }
    }

    /// Hashes the content, regardless of key order and whitespace, because log collectors rewrite JSON.
    static func hash(of line: JSONTree) -> String {
        SHA256Digest.hex(SHA256Digest.hash(self.sorted(line).bytes))
    }

    private static func sorted(_ value: JSONTree) -> JSONTree {
        switch value {
        case .object(let members):
            .object(members.sorted { $0.key < $1.key }.map { .init($0.key, self.sorted($0.value)) })
        case .array(let elements): .array(elements.map(self.sorted))
        case .null, .boolean, .integer, .number, .string: value
        }
    }
}
