import ClusterHistory
import SchedulingModel
import TestSupport
import Testing

@testable import Comparing

@Suite("The comparison's evictions", .longCalculation)
struct EvictedJobsTests {
    @Test("a preempted job without checkpoints loses its hour of work, and waits for the preemptor's half hour")
    func preemption() throws {
        var (story, low, high) = (Story(.a), PodState.gpu("low", count: 8), PodState.gpu("high", count: 8))
        (low.stopCost, high.priority) = (StopCost(.noCheckpoints), 100)
        story.add(low, at: 100, bound: ("a", 100), end: 7300)
        story.add(high, at: 3700, bound: ("a", 7300), end: 9100)
        let comparison = try story.comparison(until: 20_000)
        let evicted = try #require(comparison.evictions.first)
        #expect(evicted.cause == .preemption && evicted.lostGPUHours.rounded() == 8)
        #expect(evicted.delaySeconds.map { $0 / 60 } == [90])
        #expect(comparison.text(as: .table).contains("To avoid this, set `preemption: never` in berth.yaml."))
    }
}
