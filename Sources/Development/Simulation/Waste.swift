/// What a run has wasted. One run says little, because faults waste too; only the sums of many seeds are compared.
package struct Waste: Hashable, Sendable, CustomStringConvertible {
    /// Time of machines that do no work, and of nodes that only a gang below its minimum holds.
    package var unusedMachineSeconds: Int64
    /// Evictions after which the work that should gain from them did not start.
    package var vainEvictionCount: Int64
    /// Time for which workloads have waited too long, although there was room for them or could be bought.
    package var overdueSeconds: Int64

    package init(unusedMachineSeconds: Int64 = 0, vainEvictionCount: Int64 = 0, overdueSeconds: Int64 = 0) {
        self.unusedMachineSeconds = unusedMachineSeconds
        self.vainEvictionCount = vainEvictionCount
        self.overdueSeconds = overdueSeconds
    }

    package mutating func add(_ other: Waste) {
        self.unusedMachineSeconds += other.unusedMachineSeconds
        self.vainEvictionCount += other.vainEvictionCount
        self.overdueSeconds += other.overdueSeconds
    }

    /// The names of the sums that are more than 5 % above those of `recorded`.
    package func rises(over recorded: Waste) -> [String] {
        let sums: KeyValuePairs<String, KeyPath<Waste, Int64>> = [
            "unused machines": \.unusedMachineSeconds, "vain evictions": \.vainEvictionCount,
            "overdue waits": \.overdueSeconds,
        ]
        return sums.filter { 100 * self[keyPath: $0.value] > 105 * recorded[keyPath: $0.value] }.map(\.key)
    }

    package var description: String {
        "\(self.unusedMachineSeconds / 60) unused machine-minutes, "
            + "\(self.vainEvictionCount) evictions in vain, \(self.overdueSeconds / 60) minutes of overdue waits"
    }
}
