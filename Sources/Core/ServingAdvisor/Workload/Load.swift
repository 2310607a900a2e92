/// The requests and their processing time, in steps of 15 seconds, the period of a HorizontalPodAutoscaler.
struct Load {
    static let stepSeconds = 15

    private(set) var requests: [Double]
    /// Seconds of processing in each step.
    private(set) var work: [Double]
    /// The length of the traffic. The last step may be shorter than the others.
    let durationSeconds: Int
    /// Whether all requests take the same time.
    let hasEqualRequests: Bool
    /// The totals of all steps.
    private(set) var requestCount: Double
    private(set) var workSeconds: Double

    init(_ traffic: Traffic, _ workload: Workload) {
        let count = (traffic.durationSeconds + Self.stepSeconds - 1) / Self.stepSeconds
        var requests = [Double](repeating: 0, count: count)
        self.durationSeconds = traffic.durationSeconds
        self.hasEqualRequests = traffic.tokens.isEmpty
        var tokens = [Double](repeating: 0, count: traffic.tokens.isEmpty ? 0 : count)
        for second in traffic.requests.indices {
            requests[second / Self.stepSeconds] += traffic.requests[second]
            if !tokens.isEmpty { tokens[second / Self.stepSeconds] += traffic.tokens[second] }
        }
        let (perRequest, perToken) = (workload[.secondsPerRequest], workload[.secondsPerToken])
        var work = requests.map { $0 * perRequest }
        for step in tokens.indices { work[step] += tokens[step] * perToken }
        (self.requests, self.work) = (requests, work)
        (self.requestCount, self.workSeconds) = (requests.reduce(0, +), work.reduce(0, +))
    }

    var secondsPerRequest: Double { self.requestCount > 0 ? self.workSeconds / self.requestCount : 0 }

    func seconds(of step: Int) -> Double {
        Double(min(Self.stepSeconds, self.durationSeconds - step * Self.stepSeconds))
    }

    /// The average number of requests in progress, if none has to wait.
    func inFlight(_ step: Int) -> Double { self.work[step] / self.seconds(of: step) }

    /// The factor that scales the recorded traffic to a month of 730 hours.
    var monthFactor: Double { 730 * 3600 / Double(self.durationSeconds) }

    func scaled(by shares: [Double]) -> Load {
        var load = self
        for step in self.requests.indices {
            load.requests[step] *= shares[step]
            load.work[step] *= shares[step]
        }
        load.requestCount = load.requests.reduce(0, +)
        load.workSeconds = load.work.reduce(0, +)
        return load
    }
}
