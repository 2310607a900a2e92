import ClusterImport
import ControlLoop
import PlanReport
import SchedulingModel
import Testing

@testable import Controller

@Suite("The cost metric")
struct SpendMeterTests {
    private static func held(_ count: Int, _ usdPerHour: Int64) -> HeldMachines {
        var held = HeldMachines(pool: "gpus", capacityType: .spot)
        held.count = count
        held.pricePerHourMicroUSD = usdPerHour * 1_000_000
        return held
    }

    @Test("the time since the last update is charged at the prices of that time")
    func meter() {
        var meter = SpendMeter()
        let first = meter.settle(1000, holding: [Self.held(1, 10)])
        #expect(first.isEmpty)
        // One machine runs for half an hour, then two machines run for an hour.
        let half = meter.settle(1_801_000, holding: [Self.held(2, 24)])
        #expect(half.map(\.usd) == [5])
        let hour = meter.settle(5_401_000, holding: [])
        #expect(hour.map(\.usd) == [24])
        #expect(hour.map(\.seconds) == [7200])
        let none = meter.settle(9_001_000, holding: [Self.held(1, 10)])
        #expect(none.isEmpty)
        // No time has passed, so there is no cost.
        let still = meter.settle(9_001_000, holding: [])
        #expect(still.map(\.usd) == [0])
    }

    @Test(
        "a running controller counts the price on demand, idle GPUs, and the work that an interruption loses",
        arguments: [[CapacityType.spot, .onDemand], [.spot]])
    func savings(allowed: [CapacityType]) async throws {
        var configuration = BuyingWorld.configuration(zones: SpotWorld.zones, priceStepMicroUSD: 0)
        configuration.pools[0].capacityTypes = .init(allowed)
        configuration.pools[0].prices += SpotWorld.zones.map {
            .init(instanceType: "gpu-8", capacityType: .onDemand, zone: $0, microUSDPerHour: 27_000_000)
        }
        let capacity = Dictionary(uniqueKeysWithValues: SpotWorld.zones.map { (BuyingWorld.offering($0), 2) })
        let world = try SpotWorld(capacity: capacity, configuration: configuration)
        func usd(_ name: String) -> Double {
            let lines = world.controller.metrics.text().split(separator: "\n")
            return lines.filter { $0.hasPrefix("berth_spend_\(name)usd_total") }
                .compactMap { $0.split(separator: " ").last.flatMap { Double($0) } }.reduce(0, +)
        }
        try await world.run {
            world.addOwnedPod("half", gpus: 4)
            try await eventually("the pod runs") { try await world.runs("half") != nil }
            try await eventually("half of what is spent is idle") {
                await world.controller.settleSpending()
                let (idle, spent) = (usd("idle_"), usd(""))
                try await Task.sleep(for: .seconds(1))
                await world.controller.settleSpending()
                return abs((usd("idle_") - idle) / (usd("") - spent) - 0.5) < 0.01
            }
            #expect(usd("repeated_") == 0)
            let earlier = usd("")
            try await Task.sleep(for: .milliseconds(50))
            #expect(await world.controller.savings()?.spentUSD ?? 0 > earlier)
            try await world.interrupt(try #require(try await world.runs("half")))
            try await eventually("the lost work is counted") { usd("repeated_") > 0 }
        }
        #expect(abs(usd("if_on_demand_") / usd("") - 3) < 0.001)
    }
}
