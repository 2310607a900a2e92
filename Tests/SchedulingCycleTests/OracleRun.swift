import Foundation
import SchedulingModel
import TestSupport
import Testing

/// A range of seeds, or the single seed in `BERTH_ORACLE_SEED`. `BERTH_ORACLE_FACTOR` multiplies the size of the range,
/// and `BERTH_ORACLE_SHOWN` limits how many failing clusters are printed. The sample is a tenth of the range.
struct OracleRun {
    private let cluster: (_ seed: UInt64) -> ClusterSnapshot
    let seeds: [UInt64]
    private let shownCount: Int

    init(demand: SmallWorld.Demand, count: UInt64) {
        self.init(count: count) { SmallWorld(seed: $0, demand: demand).snapshot }
    }

    init(count: UInt64, cluster: @escaping (_ seed: UInt64) -> ClusterSnapshot) {
        self.cluster = cluster
        let replayed = Self.number("BERTH_ORACLE_SEED").map { [$0] }
        let all = 0..<count * min(Self.number("BERTH_ORACLE_FACTOR") ?? 1, 1000)
        self.seeds = replayed ?? Sample.first(all.count / 10, of: all)
        self.shownCount = Int(min(Self.number("BERTH_ORACLE_SHOWN") ?? 3, 1000))
    }

    private static func number(_ variable: String) -> UInt64? {
        ProcessInfo.processInfo.environment[variable].flatMap { UInt64($0) }
    }

    /// Records an issue for each of the first few seeds for which the property fails, and counts the others.
    ///
    /// - Parameter known: Seeds that are known to fail, with the reason. If one of them passes, this is also an issue,
    ///   so that it is removed from the list.
    func expect(
        _ property: (ClusterSnapshot) -> String?, known: [UInt64: String] = [:], test: String = #function
    ) {
        var failing: [UInt64] = []
        for seed in self.seeds {
            let snapshot = self.cluster(seed)
            let complaint = property(snapshot)
            if let reason = known[seed] {
                #expect(complaint != nil, "seed \(seed) holds now, and was known to fail: \(reason)")
                continue
            }
            guard let complaint else { continue }
            failing.append(seed)
            guard failing.count <= self.shownCount else { continue }
            let smallest = snapshot.shrunk { property($0) != nil }
            Issue.record(
                """
                seed \(seed): \(complaint)
                replay: BERTH_ORACLE_SEED=\(seed) make test ONLY=SchedulingCycleTests FILTER='OracleTests/\(test)'
                smallest world: \(property(smallest) ?? "")
                \(smallest.sketch)
                """)
        }
        #expect(failing.isEmpty, "\(failing.count) of \(self.seeds.count) seeds: \(failing.prefix(40))")
    }
}
