import Simulation

/// The results of many seeds, added up.
struct ChaosSummary {
    private var seeds = 0
    private(set) var failures = 0
    private(set) var census: Census = Census()
    private var millis: Int64 = 0
    private var faults: [String: Int] = [:]
    private var waste: Waste = Waste()
    private var launches = 0
    private var questions = 0

    mutating func add(_ outcome: ChaosOutcome) {
        self.seeds += 1
        self.millis += outcome.simulatedMillis
        if outcome.finding != nil { self.failures += 1 }
        self.waste.add(outcome.waste)
        self.launches += outcome.launchCount
        self.questions += outcome.questionCount
        self.census.add(outcome.census)
        self.faults.merge(outcome.faults, uniquingKeysWith: +)
    }

    var text: String {
        let minutes = self.millis / 60_000
        let total = self.faults.values.reduce(0, +)
        var text =
            "\(self.seeds) seeds, \(self.failures) failed; \(minutes / 60) h \(minutes % 60) min simulated, \(total) faults, "
            + "\(self.launches) launches, \(self.questions) calls to the extender\n"
        text += "\(self.census.evictionCount) evictions, \(self.census.takeBackCount) of them take-backs; "
        text += "\(self.census.moveCount) moves\nwaste: \(self.waste)\nfaults\n"
        for fault in self.faults.sorted(by: { ($1.value, $0.key) < ($0.value, $1.key) }) {
            text += "  \(fault.key): \(fault.value)\n"
        }
        text += "evictions, moves and purchases\n"
        for kind in Census.kinds { text += "  \(kind): \(self.census.counts[kind, default: 0])\n" }
        return text
    }
}
