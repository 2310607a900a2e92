import Primitives

/// "Why did my job stop?", as `berth explain` is asked it.
package struct StopQuestion: Sendable {
    /// Nil for all namespaces.
    package let namespace: String?
    private let name: String

    private static let shownLimit: Int = 10

    /// Nil for a question about a node.
    ///
    /// - Parameter text: As for `PlanReport.subjects(called:in:)`.
    package init?(_ text: String, in namespace: String?) {
        let parts: [String] = text.split(separator: "/", maxSplits: 1).map(String.init)
        guard let first = parts.first, let name = parts.last else { return nil }
        if parts.count == 2, ["node", "nodes", "no"].contains(first.lowercased()) { return nil }
        self.namespace = parts.count == 2 && SubjectKind(first) == nil ? first : namespace
        self.name = name
    }

    /// Nil if the log has no stop of that name in the last week.
    package func answer(from log: ActivityLog, atSeconds now: Int64) -> String? {
        let entries: [ActivityLog.Entry] = log.entries.filter { entry in
            guard let stop = entry.stop, self.namespace ?? stop.namespace == stop.namespace,
                entry.atSeconds >= now - ActivityLog.keptSeconds
            else { return false }
            return stop.workload == self.name || stop.aliases.contains(self.name)
                || entry.subjects.contains("\(stop.namespace)/\(self.name)")
        }
        guard !entries.isEmpty else { return nil }
        let title: String = [self.namespace, self.name].compactMap(\.self).joined(separator: "/")
        var lines: [String] = ["Stops of \(title) in the last week" + (entries.count > 1 ? ", newest first" : "")]
        for entry in entries.suffix(Self.shownLimit).reversed() { lines += Self.lines(of: entry) }
        if entries.count > Self.shownLimit { lines.append("  and \(entries.count - Self.shownLimit) earlier") }
        return SafeText.lines(lines)
    }

    private static func lines(of entry: ActivityLog.Entry) -> [String] {
        var columns: AlignedColumns = AlignedColumns()
        columns.add("cause", entry.reason)
        if let stop = entry.stop {
            let nodes: String = AmountText.list(NameFolding.fold(Array(stop.nodes)))
            if !stop.nodes.isEmpty {
                columns.add("held", stop.gpuCount > 0 ? "\(AmountText.count(stop.gpuCount, "GPU")) on \(nodes)" : nodes)
            }
            if let receiver = stop.receiver { columns.add("went to", receiver) }
            if let outcome = stop.outcome { columns.add("then", outcome) }
        }
        return ["  \(WaitText.time(entry.atSeconds))  \(entry.text)"] + columns.lines(indentation: 4)
    }
}
