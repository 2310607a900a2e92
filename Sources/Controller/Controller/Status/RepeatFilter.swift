/// Decides when a lasting fact is reported: when it appears or changes, and then once an hour, because Kubernetes events
/// expire after an hour.
struct RepeatFilter<Fact: Hashable> {
    private static var repeatMillis: Int64 { 3_600_000 }

    private var reportedMillis: [Fact: Int64] = [:]

    /// The facts to report now, each once and in their order. The call records them as reported.
    ///
    /// - Parameter facts: All that hold now. The others are forgotten.
    mutating func due(_ facts: [Fact], atMillis now: Int64) -> [Fact] {
        let known = exchange(&self.reportedMillis, with: [:])
        return facts.filter { fact in
            let last = known[fact].flatMap { now < $0 + Self.repeatMillis ? $0 : nil }
            return self.reportedMillis.updateValue(last ?? now, forKey: fact) == nil && last == nil
        }
    }
}
