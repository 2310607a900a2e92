import SchedulingModel
public import TraceReplay

/// The order in which the pods of a trace arrive, and the order of preference among equal nodes.
public struct ArrivalSequence: Sendable, Hashable {
    /// Positions in the pod list.
    public let pods: [Int]
    /// One rank per node, in file order. The lowest rank wins a tie.
    public let nodeRanks: [Int]

    public init(pods: [Int], nodeRanks: [Int]) {
        self.pods = pods
        self.nodeRanks = nodeRanks
    }

    /// Arrivals stop when the demand reaches this percentage of the cluster's GPUs.
    static let lastPercent = 130

    /// Creates a sequence by the benchmark's protocol. The pod list is sorted by name and shuffled. If it requests more
    /// than 130 % of the cluster's GPUs, random pods are removed. Otherwise pods drawn with replacement are appended
    /// until the next one would exceed 130 %.
    public init(drawnFor trace: OpenbTrace, seed: UInt64) {
        self.pods = Self.drawPods(trace, seed: seed)
        self.nodeRanks = Self.drawRanks(trace.nodes.count, seed: seed)
    }

    public static func drawPods(_ trace: OpenbTrace, seed: UInt64) -> [Int] {
        var generator = SeededGenerator(seed: seed)
        let limit = trace.gpuMillisOfCluster * Self.lastPercent / 100
        let byName = trace.pods.indices.sorted { (trace.pods[$0].name, $0) < (trace.pods[$1].name, $1) }
        var order = generator.shuffled(byName)
        var sum = order.reduce(0) { $0 + trace.pods[$1].totalGPUMillis }
        while sum > limit, !order.isEmpty {
            sum -= trace.pods[order.remove(at: generator.int(in: 0...order.count - 1))].totalGPUMillis
        }
        // If no pod requests a GPU, pods would be appended forever.
        guard trace.pods.contains(where: { $0.totalGPUMillis > 0 }) else { return order }
        while order.count < Self.drawnLimit {
            let next = generator.pick(byName)
            sum += trace.pods[next].totalGPUMillis
            if sum > limit { return order }
            order.append(next)
        }
        return order
    }

    /// The maximum number of arrivals. A pod list that requests hardly any GPUs would otherwise grow to tens of
    /// millions of pods.
    private static let drawnLimit = 1_000_000

    public static func drawRanks(_ nodeCount: Int, seed: UInt64) -> [Int] {
        var generator = SeededGenerator(seed: seed ^ 0x6E6F_6465)
        return generator.shuffled(Array(0..<nodeCount))
    }

    // MARK: Reading

    /// Reads one number per line, or a table with one column `seedN` per seed.
    ///
    /// - Parameter bound: All numbers must be smaller.
    public static func numbers(
        file: String, text: String, seed: UInt64, below bound: Int
    ) throws(TraceError) -> [Int] {
        let lines = text.split(whereSeparator: \.isNewline)
        guard let first = lines.first else {
            throw TraceError(file: file, line: 1, field: nil, found: "an empty file", expected: "numbers")
        }
        if Int(first) == nil { return try Self.column(file: file, text: text, seed: seed, below: bound) }
        var numbers: [Int] = []
        for (index, line) in lines.enumerated() {
            guard let number = Int(line), (0..<bound).contains(number) else {
                throw TraceError(
                    file: file, line: index + 1, field: nil, found: "'\(line)'",
                    expected: "a whole number from 0 to \(bound - 1)")
            }
            numbers.append(number)
        }
        return numbers
    }

    /// Columns of a table may have different lengths; short ones end with empty fields.
    private static func column(file: String, text: String, seed: UInt64, below bound: Int) throws(TraceError) -> [Int] {
        let table = try TraceTable(file: file, text: text)
        guard table.hasColumn("seed\(seed)") else {
            throw TraceError(
                file: file, line: 1, field: nil, found: "'\(text.prefix { !$0.isNewline }.prefix(80))'",
                expected: "a number, or a column seed\(seed)")
        }
        var numbers: [Int] = []
        for row in 0..<table.rowCount where try !table.text("seed\(seed)", row: row).isEmpty {
            numbers.append(try table.number("seed\(seed)", row: row, in: 0...max(0, bound - 1)))
        }
        return numbers
    }

    /// - Throws: If a node has no rank, or two nodes have the same one.
    public static func checkRanks(_ ranks: [Int], nodeCount: Int, file: String) throws(TraceError) {
        guard ranks.count == nodeCount else {
            throw TraceError(
                file: file, line: ranks.count + 1, field: nil, found: "\(ranks.count) ranks",
                expected: "one per node, \(nodeCount)")
        }
        guard Set(ranks).count == nodeCount else {
            throw TraceError(
                file: file, line: 1, field: nil, found: "a duplicate rank", expected: "each rank once")
        }
    }
}
