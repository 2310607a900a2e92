import PlacementSolver
import SchedulingModel

/// For workloads in their order, which ones are ahead of each and can use any of its nodes.
///
/// Workloads with equal nodes are one *line*. Two lines that are both rare are taken to share no node, so that a backlog
/// in which each pod selects its own host does not take quadratic time.
struct QueuePlaces {
    /// Some workloads, in their order.
    struct Tally {
        private(set) var count = 0
        /// Each workload counts with the part of its nodes that is in question.
        private(set) var devices = 0.0
        /// The last ones; at most `QueueEntry.listedAheadLimit`.
        private(set) var last: [Int] = []

        fileprivate mutating func add(_ workload: Int, devices: Double) {
            self.count += 1
            self.devices += devices
            if self.last.count == QueueEntry.listedAheadLimit { self.last.removeFirst() }
            self.last.append(workload)
        }

        fileprivate mutating func add(_ other: Tally, part: Double) {
            guard other.count > 0 else { return }
            self.count += other.count
            self.devices += other.devices * part
            self.last = (self.last + other.last).sorted().suffix(QueueEntry.listedAheadLimit)
        }
    }

    /// How many of the longest lines are compared with all others.
    static let commonLineLimit = 32

    /// The workloads of each line. The longest line is first, and the older one of equally long ones.
    let lines: [(nodes: NodeBitset, workloads: [Int])]
    /// For each workload.
    private(set) var ahead: [Int: Tally] = [:]

    /// - Parameter workloads: Ascending by `number`.
    /// - Complexity: O(*w* log *w*) for *w* workloads, and `commonLineLimit` steps for each.
    init(_ workloads: [(number: Int, nodes: NodeBitset, devices: Double)]) {
        let lines = Dictionary(grouping: workloads, by: \.nodes).map { ($0.key, $0.value.map(\.number)) }
            .sorted { ($1.1.count, $0.1[0]) < ($0.1.count, $1.1[0]) }
        self.lines = lines
        var lineByWorkload: [Int: Int] = [:]
        for line in lines.indices { for workload in lines[line].1 { lineByWorkload[workload] = line } }
        let nodeCounts = lines.map { Double($0.0.count) }
        let longerRivals = lines.indices.map { line in
            (0..<min(line, Self.commonLineLimit)).compactMap { rival -> (line: Int, sharedCount: Double)? in
                var shared = lines[rival].0
                shared.formIntersection(lines[line].0)
                return shared.isEmpty ? nil : (rival, Double(shared.count))
            }
        }
        // Of two rival lines the shorter one does the work: it reads the other's `own`, and adds to its `known`.
        var own = [Tally](repeating: Tally(), count: lines.count)
        var known = own
        for (number, _, devices) in workloads {
            guard let line = lineByWorkload[number] else { continue }
            var ahead = known[line]
            for (rival, sharedCount) in longerRivals[line] {
                ahead.add(own[rival], part: sharedCount / nodeCounts[rival])
                known[rival].add(number, devices: devices * sharedCount / nodeCounts[line])
            }
            self.ahead[number] = ahead
            own[line].add(number, devices: devices)
            known[line].add(number, devices: devices)
        }
    }
}
