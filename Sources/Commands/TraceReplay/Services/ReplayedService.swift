/// A Deployment behind a HorizontalPodAutoscaler, and its demand over time.
package struct ReplayedService: Hashable, Sendable {
    struct Demand: Hashable, Sendable {
        let fromSeconds: Int64
        /// The replica count that the autoscaler sets.
        let wanted: Int
        /// The ready replicas that the load needs.
        let needed: Int
    }

    package let name: String
    let gpus: Int
    /// A machine pulls the image once. Each replica then loads the model.
    let pullSeconds: Int64
    let loadSeconds: Int64
    package let endSeconds: Int64
    /// Earliest first. The last one is at `endSeconds`, and wants no replica.
    var demand: [Demand] = []

    package var hasDemand: Bool { self.demand.contains { $0.wanted > 0 } }
}

/// Reading. Rows may be in any order, and a repeated row counts once.
extension ReplayedService {
    package typealias File = (path: String, text: String)

    private static let longestSeconds: Int64 = 366 * 86_400
    /// For the sum of the services' peaks.
    private static let replicaLimit: Int = 5000

    /// - Parameter mostGPUs: Those of the largest machine.
    package static func read(services: File, demand: File, mostGPUs: Int) throws(TraceError) -> [ReplayedService] {
        var (all, indexByName) = ([ReplayedService](), [String: Int]())
        for (table, row) in try Self.rows(of: services) {
            let service = try ReplayedService(
                name: table.text("service", row: row), gpus: table.number("gpus", row: row, in: 1...Int(Int16.max)),
                pullSeconds: Self.seconds("pull_s", table, row), loadSeconds: Self.seconds("load_s", table, row),
                endSeconds: Self.seconds("end_s", table, row))
            guard service.gpus <= mostGPUs else {
                throw table.error(
                    in: "gpus", row: row, found: "'\(service.gpus)'",
                    expected: "at most \(mostGPUs), as on the pools' largest machine")
            }
            let known = indexByName[service.name.lowercased()].map { all[$0] }
            guard !service.name.isEmpty, known ?? service == service else {
                throw table.error(
                    in: "service", row: row, found: "'\(service.name.prefix(80))'",
                    expected: "a name that no other row has, in any letter case")
            }
            guard known == nil else { continue }
            indexByName[service.name.lowercased()] = all.count
            all.append(service)
        }
        for (index, steps) in try Self.demand(in: demand, of: indexByName, servicesFile: services.path).enumerated() {
            let end = all[index].endSeconds
            all[index].demand =
                steps.filter { $0.key < end }.sorted { $0.key < $1.key }.map(\.value)
                + [Demand(fromSeconds: end, wanted: 0, needed: 0)]
        }
        return all
    }

    private static func demand(
        in file: File, of indexByName: [String: Int], servicesFile: String
    ) throws(TraceError) -> [[Int64: Demand]] {
        var steps = [[Int64: Demand]](repeating: [:], count: indexByName.count)
        var (peaks, total) = ([Int](repeating: 0, count: indexByName.count), 0)
        for (table, row) in try Self.rows(of: file) {
            let name = try table.text("service", row: row)
            guard let index = indexByName[name.lowercased()] else {
                throw table.error(
                    in: "service", row: row, found: "'\(name.prefix(80))'", expected: "a service of \(servicesFile)")
            }
            let step = try Demand(
                fromSeconds: Self.seconds("from_s", table, row),
                wanted: table.number("wanted", row: row, in: 0...Self.replicaLimit),
                needed: table.number(
                    table.hasColumn("needed") ? "needed" : "wanted", row: row, in: 0...Self.replicaLimit))
            guard steps[index].updateValue(step, forKey: step.fromSeconds) ?? step == step else {
                throw table.error(
                    in: "from_s", row: row, found: "another count for \(name.prefix(80)) at this time", expected: "one")
            }
            total += max(0, step.wanted - peaks[index])
            peaks[index] = max(peaks[index], step.wanted)
            guard total <= Self.replicaLimit else {
                throw table.error(
                    in: "wanted", row: row, found: "peaks of \(total) replicas in all",
                    expected: "at most \(Self.replicaLimit)")
            }
        }
        return steps
    }

    private static func rows(of file: File) throws(TraceError) -> [(table: TraceTable, row: Int)] {
        func isHeader(_ cells: [String]) -> Bool {
            Set(cells.map { $0.lowercased() }).intersection(["service", "gpus", "wanted"]).count > 1
        }
        // A row of demand has only two numbers, and one may be mistyped.
        func isData(_ row: TableRows.Row) -> Bool {
            row.cells.count > 1 && row.cells.contains { Double($0) != nil || TableRows.isFailedFormula($0.utf8) }
                || row.hasNumbers
        }
        let tables = try TraceTable.all(file: file.path, text: file.text, isData: isData, isHeader: isHeader).tables
        let rows = tables.flatMap { table in (0..<table.rowCount).map { (table: table, row: $0) } }
        guard !rows.isEmpty else {
            throw TraceError(file: file.path, line: 1, field: nil, found: "no rows", expected: "a header and rows")
        }
        return rows
    }

    private static func seconds(_ column: String, _ table: TraceTable, _ row: Int) throws(TraceError) -> Int64 {
        let seconds = try table.seconds(column, row: row)
        guard seconds <= Self.longestSeconds else {
            throw table.error(
                in: column, row: row, found: "\(seconds) seconds", expected: "at most 366 days; the replay begins at 0")
        }
        return seconds
    }
}
