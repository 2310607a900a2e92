/// Removes kubectl's and Helm's messages around a manifest.
extension PastedText {
    /// Removes kubectl's status messages and tables. Each table is reported as an error, because its objects cannot be
    /// read. A text without any manifest is left unchanged, for `ForeignText` to report.
    mutating func readOutputForPeople() {
        self.readRelease()
        var isInTable = false
        var tables: [Int] = []
        var output: [Int] = []
        var hasManifest = false
        for index in self.lines.indices {
            let line = self.lines[index].trimmingSpace
            guard let first = self.lines[index].utf8.first, !line.isEmpty, first != UInt8(ascii: "#") else {
                isInTable = isInTable && !line.isEmpty
                continue
            }
            if KubectlOutput.isHeading(line) {
                isInTable = true
                tables.append(index)
            }
            isInTable = isInTable && !Self.isOrdinary(line.utf8, first) && !Self.isCommand(line)
            if isInTable || KubectlOutput.isReport(line) {
                output.append(index)
            } else {
                hasManifest = hasManifest || !Self.isCommand(line) && line != "---"
            }
        }
        guard hasManifest else { return }
        for index in tables {
            self.note(.error, index, found: KubectlOutput.table, expected: KubectlOutput.hint)
        }
        for index in output { self.replace(index, with: "") }
    }
}

extension PastedText {
    /// Keeps only the manifests from the output of `helm install --dry-run`.
    private mutating func readRelease() {
        guard self.lines.contains(where: { $0.hasPrefix("NAME: ") }),
            let start = self.lines.firstIndex(where: { $0.trimmingSpace == "MANIFEST:" })
        else { return }
        let end = self.lines[start...].firstIndex { $0.trimmingSpace == "NOTES:" } ?? self.lines.endIndex
        for index in self.lines.indices where index <= start || index >= end { self.replace(index, with: "") }
    }
}

/// Recognizes lines of kubectl's output that are not part of an object.
enum KubectlOutput {
    static let hint = "objects: add -o yaml or -o json to the kubectl command"
    static let table = "kubectl's table output"

    private static let firstColumns: Set<Substring> = ["NAME", "NAMESPACE", "LAST", "KIND", "CURRENT", "POD"]

    private static let results: Set<Substring> = [
        "created", "configured", "unchanged", "deleted", "patched", "replaced", "labeled", "annotated", "scaled",
        "restarted", "serverside-applied", "cordoned", "uncordoned", "drained", "evicted", "condition",
    ]

    /// Whether the line is the header of a kubectl table, such as `NAME   CPU(cores)   MEMORY(bytes)`.
    static func isHeading(_ line: String) -> Bool {
        let columns = line.split(separator: " ")
        guard columns.count > 1, columns.first.map(self.firstColumns.contains) ?? false else { return false }
        return columns.allSatisfy { column in
            column.prefix { $0 != "(" }.allSatisfy { $0.isUppercase || $0.isNumber || "-/%)".contains($0) }
        }
    }

    /// Whether the line is a status message of kubectl, such as `pod/trainer created`, `job.batch/a configured (server
    /// dry run)`, `pod "trainer" deleted`.
    static func isReport(_ line: String) -> Bool {
        let words = line.split(separator: " ")
        guard let object = words.first, !line.contains(": ") else { return false }
        let isNamed = object.split(separator: "/", omittingEmptySubsequences: false).count == 2
        let isQuoted = words.count > 2 && words[1].first == "\"" && words[1].last == "\""
        let place = isNamed ? 1 : isQuoted ? 2 : words.count
        return place < words.count && self.results.contains(words[place])
    }

    /// Whether the lines are a table with custom columns: a heading in capitals, and rows with the same number of
    /// words.
    static func areColumns(_ lines: [String]) -> Bool {
        guard let heading = lines.first, lines.count > 1 else { return false }
        let columns = heading.split(separator: " ")
        return columns.count > 1 && columns.allSatisfy { $0.allSatisfy { $0.isUppercase || "-_".contains($0) } }
            && lines.dropFirst().allSatisfy { $0.split(separator: " ").count == columns.count && !$0.contains(": ") }
    }

    /// Whether the lines are a table without its heading: at least three columns, separated by several spaces.
    static func areRows(_ lines: [String]) -> Bool {
        lines.allSatisfy { line in
            !line.contains(": ") && line.last != ":"
                && line.split(separator: "  ").count { !$0.allSatisfy(\.isWhitespace) } > 2
        }
    }
}
