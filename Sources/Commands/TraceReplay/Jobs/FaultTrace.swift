import SchedulingModel

/// When the servers of a real cluster were down.
package struct FaultTrace: Sendable {
    /// The beginning or the end of a fault.
    package struct Event: Hashable, Sendable {
        package var server: String
        package var seconds: Int64
        package var isStart: Bool

        package init(server: String, seconds: Int64, isStart: Bool) {
            self.server = server
            self.seconds = seconds
            self.isStart = isStart
        }
    }

    /// For each server that the trace names, in the order of their names: the first and the last second of its outages.
    private let outagesByServer: [[ClosedRange<Int64>]]
    /// The time of the last event.
    package let endSeconds: Int64

    /// Faults of one server that overlap are one outage. A fault without an end lasts until the last event, and an end
    /// without a fault is ignored.
    ///
    /// - Parameter events: Those of one time are taken in their order.
    package init(_ events: [Event]) {
        let end = events.map(\.seconds).max() ?? 0
        self.endSeconds = end
        self.outagesByServer = Dictionary(grouping: events, by: \.server).sorted { $0.key < $1.key }.map { _, events in
            var outages: [ClosedRange<Int64>] = []
            var (openCount, start) = (0, Int64(0))
            for event in events.sorted(by: { $0.seconds < $1.seconds }) where event.isStart || openCount > 0 {
                if openCount == 0 { start = event.seconds }
                openCount += event.isStart ? 1 : -1
                if openCount == 0 { outages.append(start...event.seconds) }
            }
            return outages + (openCount > 0 ? [start...end] : [])
        }
    }

    package var namedServerCount: Int { self.outagesByServer.count }

    /// Gives each node the outages of a random server, and no two nodes those of the same.
    ///
    /// - Parameter serverCount: At least `nodeCount` and `namedServerCount`. The servers without a name never fail.
    package func outages(ofNodes nodeCount: Int, among serverCount: Int, seed: UInt64) -> [NodeOutage] {
        var generator = SeededGenerator(seed: seed)
        let servers = generator.shuffled(Array(0..<serverCount)).prefix(nodeCount)
        return servers.enumerated().flatMap { node, server in
            (self.outagesByServer.dropFirst(server).first ?? []).map { NodeOutage(node: node, seconds: $0) }
        }
    }
}

/// A time in which a node of a replay reports a fault.
package struct NodeOutage: Hashable, Sendable {
    package var node: Int
    /// From the fault to the repair.
    package var seconds: ClosedRange<Int64>

    package init(node: Int, seconds: ClosedRange<Int64>) {
        self.node = node
        self.seconds = seconds
    }
}
