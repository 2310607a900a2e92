import SchedulingModel
import TestSupport
import Testing
import TraceReplay

@Suite("Spot replay", .longCalculation)
struct SpotReplayTests {
    private func market(_ zones: [[Int]]) -> SpotMarket {
        SpotMarket(
            name: "made", zones: zones.enumerated().map { .init(name: "z\($0.offset)", capacity: $0.element) },
            secondsPerTick: 300)
    }

    private func job(_ nodes: Int, hours: Int64, deadline: Int64 = 1_000_000) -> SpotJob {
        SpotJob(nodeCount: nodes, arrivalSeconds: 0, workSeconds: hours * 3600, deadlineSeconds: deadline)
    }

    private func run(_ zones: [[Int]], _ jobs: [SpotJob], _ policy: some SpotPolicy) -> SpotFigures {
        var replay = SpotReplay(market: self.market(zones), jobs: jobs, terms: SpotTerms(), policy: policy)
        return replay.run()
    }

    private func run(_ zones: [[Int]], _ jobs: [SpotJob], notices: Bool = true) throws -> SpotFigures {
        var terms = SpotTerms()
        terms.givesNotice = notices
        return try ControllerSpotReplay(market: self.market(zones), jobs: jobs, terms: terms).run()
    }

    /// A random market in which the number of available machines changes over time.
    private func drawn(_ zoneCount: Int, _ largest: Int, seed: UInt64) -> SpotMarket {
        var generator = SeededGenerator(seed: seed)
        let zones = (0..<zoneCount).map { _ in
            var level = largest
            return (0..<900).map { _ in
                if generator.unit() < 0.03 { level = generator.int(in: 0...largest) }
                return level
            }
        }
        return self.market(zones)
    }

    @Test("a job on stable capacity costs its run time, boot time and idle time at the spot price")
    func undisturbed() throws {
        let figures = try self.run([Array(repeating: 2, count: 40)], [self.job(2, hours: 1)])
        #expect(figures.usefulGPUSeconds == 7200)
        #expect(figures.lostGPUSeconds == 0)
        #expect((180...200).contains(figures.waitingSeconds))
        #expect((1.05...1.15).contains(figures.dollars / 2 / 0.3941))
    }

    @Test("half a gang is never bought, and the greedy policy pays for that")
    func partial() throws {
        let (zones, jobs) = ([Array(repeating: 1, count: 40)], [self.job(2, hours: 1, deadline: 16_000)])
        #expect(try self.run(zones, jobs).spotMicroUSD == 0)
        let greedy = self.run(zones, jobs, GreedySpotPolicy(zoneCount: 1))
        #expect(greedy.partialGangSeconds == 12_000)
        #expect(greedy.dollars > 0)
    }

    @Test("with a notice a job loses a minute of work; without one, everything since the checkpoint")
    func notice() throws {
        let (zones, jobs) = (
            [Array(repeating: 1, count: 10) + [0] + Array(repeating: 1, count: 40)], [self.job(1, hours: 2)]
        )
        let told = try self.run(zones, jobs)
        #expect(told.lostGPUSeconds == 60 && told.interruptions == 1)
        #expect((2800...2820).contains(try self.run(zones, jobs, notices: false).lostGPUSeconds))
        #expect(self.run(zones, jobs, GreedySpotPolicy(zoneCount: 1)).lostGPUSeconds == 10 * 300 - 180)
    }

    @Test("a job that spot would delay finishes in time on demand")
    func deadline() throws {
        let figures = try self.run([Array(repeating: 0, count: 60)], [self.job(1, hours: 1, deadline: 9000)])
        #expect(figures.finishedInTime == 1)
        #expect(figures.onDemandMicroUSD > 0)
    }

    @Test(
        "on random markets the controller is never late, and costs less than on demand",
        arguments: Sample.first(1, of: [(3, 1), (2, 4)]))
    func randomMarkets(zones: Int, largest: Int) throws {
        let market = self.drawn(zones, largest, seed: 1)
        let jobs = SpotJob.drawn(for: market, seed: 1)
        let figures = try ControllerSpotReplay(market: market, jobs: jobs, terms: SpotTerms()).run()
        #expect(figures.jobs > 1 && figures.finishedInTime == figures.jobs)
        #expect(try #require(figures.dollarsPerUsefulGPUHour) < 2)
    }
}
