/// Equal nodes, each in a rack or an NVLink clique, from a table with the columns `node`, `domain` and `gpus`.
package struct NodeList: Sendable {
    package static let nodeLimit: Int = 20_000

    package private(set) var names: [String] = []
    /// Domains are numbered in the order of the table.
    private(set) var domainByNode: [Int] = []
    private(set) var sizeByDomain: [Int] = []
    package private(set) var gpusPerNode: Int = 0
    /// Whether the domains are NVLink cliques.
    package var areCliques: Bool = false

    /// A row may be repeated, as in files that overlap.
    package init(file: String, text: String) throws(TraceError) {
        let tables = try TraceTable.all(file: file, text: text, isData: { $0.cells.count > 1 }) { cells in
            cells.count { ["node", "domain", "gpus"].contains($0.lowercased()) } >= 2
        }.tables
        var (numbers, domainByName) = ([String: Int](), [String: String]())
        for table in tables {
            for row in 0..<table.rowCount {
                let (name, domain) = (try table.text("node", row: row), try table.text("domain", row: row))
                let gpus = try table.number("gpus", row: row, in: 1...64)
                guard self.names.isEmpty || gpus == self.gpusPerNode else {
                    throw table.error(
                        in: "gpus", row: row, found: String(gpus),
                        expected: "\(self.gpusPerNode), because all nodes must be equal")
                }
                guard !name.isEmpty, !name.contains(where: \.isWhitespace) else {
                    throw table.error(
                        in: "node", row: row, found: "'\(name.prefix(80))'", expected: "a name or number without spaces"
                    )
                }
                guard !domain.isEmpty, domain != "<none>", domainByName[name] ?? domain == domain else {
                    throw table.error(
                        in: "domain", row: row, found: "'\(domain.prefix(80))'",
                        expected: "one rack or clique for the node \(name.prefix(80))")
                }
                guard domainByName.updateValue(domain, forKey: name) == nil else { continue }
                let number = numbers[domain] ?? numbers.count
                if numbers.updateValue(number, forKey: domain) == nil { self.sizeByDomain.append(0) }
                self.sizeByDomain[number] += 1
                self.names.append(name)
                self.domainByNode.append(number)
                self.gpusPerNode = gpus
            }
        }
        guard (1...Self.nodeLimit).contains(self.names.count) else {
            throw TraceError(
                file: file, line: 1, field: nil, found: "\(self.names.count) nodes", expected: "1 to \(Self.nodeLimit)")
        }
    }
}
