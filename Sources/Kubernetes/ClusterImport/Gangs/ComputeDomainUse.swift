/// Sums for each ComputeDomain over the gangs that use it. Sums of zero are left out.
struct ComputeDomainUse {
    private(set) var nodeCounts: [ObjectKey: Int] = [:]
    private(set) var waitingGangCounts: [ObjectKey: Int] = [:]

    /// - Parameter sign: -1 before the gang changes, and 1 afterwards.
    mutating func count(_ gang: TrackedGang, _ sign: Int) {
        for (domain, nodeCount) in gang.nodeCountsByDomain {
            Self.add(sign * nodeCount, to: &self.nodeCounts[domain])
            if gang.hasDemand { Self.add(sign, to: &self.waitingGangCounts[domain]) }
        }
    }

    private static func add(_ amount: Int, to sum: inout Int?) {
        sum = (sum ?? 0) + amount
        if sum == 0 { sum = nil }
    }
}
