extension Traffic {
    /// The traffic with the requests of each minute spread evenly, unless the minute has a real burst.
    ///
    /// Counts per second vary by chance, and small counts vary most in relative terms. Scaling the traffic up would
    /// turn that noise into bursts that real traffic of that size does not have.
    var withoutRandomNoise: Traffic {
        guard self.intervalSeconds == 1 else { return self }
        var (requests, tokens) = (self.requests, self.tokens)
        for start in stride(from: 0, to: self.durationSeconds, by: 60) {
            let minute = start..<min(start + 60, self.durationSeconds)
            guard Self.variesByChance(requests[minute]) else { continue }
            Self.spread(&requests, over: minute)
            if !tokens.isEmpty { Self.spread(&tokens, over: minute) }
        }
        return Traffic(
            startSeconds: self.startSeconds, requests: requests, tokens: tokens, tokenQuantiles: self.tokenQuantiles,
            intervalSeconds: 60)
    }

    /// Whether independent arrivals at a constant rate explain the counts: a chi-squared test, with a margin of four
    /// standard deviations.
    private static func variesByChance(_ counts: ArraySlice<Double>) -> Bool {
        let mean = counts.reduce(0, +) / Double(counts.count)
        let freedom = Double(counts.count - 1)
        return counts.reduce(0) { $0 + ($1 - mean) * ($1 - mean) } <= mean * (freedom + 4 * (2 * freedom).squareRoot())
    }

    private static func spread(_ values: inout [Double], over seconds: Range<Int>) {
        let mean = values[seconds].reduce(0, +) / Double(seconds.count)
        for second in seconds { values[second] = mean }
    }
}
