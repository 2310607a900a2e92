package import KubernetesAPI

/// The audit lines of one or more files in order, without duplicates, and the gaps between them.
package struct AuditTrail: Sendable {
    /// The lines of one process.
    package struct Chain: Hashable, Sendable {
        package var name: String
        /// The controller replica that wrote the chain. Nil if the line that names the replica is missing.
        package var replica: String?
        package var lineCount = 0
        /// Ranges of missing lines.
        package var missing: [ClosedRange<Int64>] = []
        /// Lines that were changed after they were written.
        package var changed: [Int64] = []
        /// True if neither a `stop` line nor the next leader confirms the chain's last line. A change to that line, or
        /// the removal of later lines, could not be detected.
        package var hasOpenEnd = false

        package var isWhole: Bool { self.missing.isEmpty && self.changed.isEmpty }
    }

    /// Sorted by time.
    package private(set) var lines: [JSONTree] = []
    /// Sorted by name.
    package private(set) var chains: [Chain] = []
    /// The number of lines that belong to no chain, because an older Berth version wrote them without line numbers.
    package private(set) var unchainedCount = 0

    private struct Entry {
        var line: JSONTree
        var hash: String
    }

    package init(_ found: [JSONTree]) {
        var unchained: Set<String> = []
        var byChain: [String: [Int64: Entry]] = [:]
        var conflicts: [String: Set<Int64>] = [:]
        var links: [AuditChain.Link] = []
        for line in found {
            guard let chain = line["chain"]?.string, let number = line["line"]?.integer, number > 0 else {
                if unchained.insert(line.text).inserted { self.lines.append(line) }
                continue
            }
            let entry = Entry(line: line, hash: AuditChain.hash(of: line))
            // Concatenated files may contain lines twice.
            if let known = byChain[chain]?[number] {
                if known.hash != entry.hash { conflicts[chain, default: []].insert(number) }
                continue
            }
            byChain[chain, default: [:]][number] = entry
            self.lines.append(line)
            if let link = line["follows"]?.string.flatMap(AuditChain.Link.init) { links.append(link) }
        }
        self.unchainedCount = unchained.count
        let byPredecessor = Dictionary(grouping: links, by: \.chain)
        for name in Set(byChain.keys).union(byPredecessor.keys).sorted() {
            self.chains.append(
                Self.chain(name, byChain[name] ?? [:], conflicts[name] ?? [], byPredecessor[name] ?? []))
        }
        self.lines.sort { Self.order(of: $0) < Self.order(of: $1) }
    }

    package var isWhole: Bool { self.chains.allSatisfy(\.isWhole) }

    private static func order(of line: JSONTree) -> (String, String, Int64) {
        (line["time"]?.string ?? "", line["chain"]?.string ?? "", line["line"]?.integer ?? 0)
    }

    /// - Parameter links: References to this chain by later leaders.
    private static func chain(
        _ name: String, _ entries: [Int64: Entry], _ conflicts: Set<Int64>, _ links: [AuditChain.Link]
    ) -> Chain {
        var chain = Chain(name: name, lineCount: entries.count)
        var changed = conflicts
        var next: Int64 = 1
        for number in entries.keys.sorted() {
            guard let entry = entries[number] else { continue }
            if number > next { chain.missing.append(next...number - 1) }
            next = number + 1
            if let before = entries[number - 1], before.hash != entry.line["previous"]?.string {
                changed.insert(number - 1)
            }
            chain.replica = chain.replica ?? entry.line["replica"]?.string
        }
        for link in links {
            if let seen = entries[link.line] {
                if seen.hash != link.hash { changed.insert(link.line) }
            } else if link.line >= next {
                chain.missing.append(next...link.line)
                next = link.line + 1
            }
        }
        chain.changed = changed.sorted()
        if let last = entries.keys.max() {
            chain.hasOpenEnd = entries[last]?.line["action"] != "stop" && !links.contains { $0.line >= last }
        }
        return chain
    }
}
