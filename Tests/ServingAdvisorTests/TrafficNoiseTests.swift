import SchedulingModel
import Testing

@testable import ServingAdvisor

@Suite("Random noise in traffic")
struct TrafficNoiseTests {
    /// Two independent requests a second on average.
    private static func requests(seconds: Int) -> [Double] {
        var random = SeededGenerator(seed: 1)
        var requests = [Double](repeating: 0, count: seconds)
        for _ in 0..<2 * seconds { requests[random.int(in: 0...seconds - 1)] += 1 }
        return requests
    }

    @Test("is removed, and bursts and totals stay")
    func removed() {
        var requests = Self.requests(seconds: 150)
        requests[70] += 30
        let traffic = Traffic(startSeconds: 0, requests: requests, tokens: requests.map { $0 * 10 })
        let smooth = traffic.withoutRandomNoise
        #expect(Set(smooth.requests[..<60]).count == 1 && Set(smooth.requests[120...]).count == 1)
        #expect(smooth.requests[60..<120] == requests[60..<120])
        #expect(smooth.requestCount == traffic.requestCount)
        #expect(zip(smooth.tokens, smooth.requests).allSatisfy { abs($0 - 10 * $1) < 1e-9 })
    }
}
