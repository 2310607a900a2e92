/// What Berth's own machines have shown about one spot offering. All of it fades at the same pace.
package struct MarketEvidence: Hashable, Sendable {
    /// The time for which Berth has held any machine of the offering.
    package var hours: Double
    package var machineHours: Double
    /// A shortage counts once, however many machines it takes: a gang loses its work once.
    package var shortages: Double
    /// Each is divided by the machines that it refused, because a refusal of many says little.
    package var soldOutAnswers: Double

    /// The catalogue's rate weighs as much as this many machine hours. They are few, because it is often far too low.
    private static let listedHours = 3.0
    /// How much of a shortage a sold-out answer counts.
    private static let soldOutWeight = 0.25

    package init(hours: Double = 0, machineHours: Double = 0, shortages: Double = 0, soldOutAnswers: Double = 0) {
        self.hours = hours
        self.machineHours = machineHours
        self.shortages = shortages
        self.soldOutAnswers = soldOutAnswers
    }

    /// Interruptions per machine and hour.
    package func rate(correcting listed: Double) -> Double {
        let events = listed * Self.listedHours + self.shortages + Self.soldOutWeight * self.soldOutAnswers
        return events / (Self.listedHours + self.machineHours)
    }

    package func scaled(by share: Double) -> MarketEvidence {
        MarketEvidence(
            hours: self.hours * share, machineHours: self.machineHours * share, shortages: self.shortages * share,
            soldOutAnswers: self.soldOutAnswers * share)
    }
}

extension NodeOffering {
    /// The catalogue's rate of interruptions, and the evidence that has corrected it.
    package struct Lesson: Hashable, Sendable {
        package let listedRate: Double
        package let evidence: MarketEvidence
    }

    /// Corrects `interruptionsPerHour`.
    package mutating func learn(_ evidence: MarketEvidence?) {
        let listed = self.lesson?.listedRate ?? self.interruptionsPerHour
        self.lesson = evidence.map { Lesson(listedRate: listed, evidence: $0) }
        self.interruptionsPerHour = evidence?.rate(correcting: listed) ?? listed
    }

    /// How often per hour any of so many machines is interrupted.
    ///
    /// A shortage takes machines together. So a gang that is larger than what Berth has usually held meets the same
    /// shortages, and only the catalogue's rate counts for its further machines.
    package func interruptionsPerHour(ofAnyOf count: Int) -> Double {
        guard let lesson else { return Double(count) * self.interruptionsPerHour }
        let usual = min(Double(count), max(1, lesson.evidence.machineHours / max(lesson.evidence.hours, 0.01)))
        return usual * self.interruptionsPerHour + (Double(count) - usual) * lesson.listedRate
    }
}
