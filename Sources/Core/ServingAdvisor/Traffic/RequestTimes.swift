/// Request durations from a log: their mean, and how they depend on the number of output tokens.
struct RequestTimes {
    private var count = 0.0
    private var seconds = 0.0
    private var tokens = 0.0
    private var products = 0.0
    private var squares = 0.0

    /// - Parameter count: The number of requests with this average time.
    mutating func add(_ seconds: Double, tokens: Double, count: Double = 1) {
        self.count += count
        self.seconds += seconds * count
        self.tokens += tokens
        self.products += seconds * tokens
        self.squares += tokens * tokens
    }

    /// A least-squares fit of duration = `perRequest` + `perToken` · tokens, with both values at least 0. For the mean
    /// number of tokens, the fit always gives the mean duration. Nil if no durations are known.
    var fitted: (perRequest: Double, perToken: Double)? {
        guard self.count > 0, self.seconds > 0 else { return nil }
        let (mean, length) = (self.seconds / self.count, self.tokens / self.count)
        let spread = self.squares / self.count - length * length
        guard length > 0, spread > 1e-9 * length * length else { return (mean, 0) }
        let slope = max(0, (self.products / self.count - mean * length) / spread)
        let perToken = min(slope, mean / length)
        return (max(0, mean - perToken * length), perToken)
    }
}
