import ClusterHistory
import ControlLoop
import PlanReport
import SchedulingModel
import TestSupport
import Testing

@Suite("The use and cost over a history")
struct PastUseTests {
    @Test("a team pays for its part of a node, also while the node changes")
    func share() throws {
        var story = Story(.a)
        story.add(.gpu("half", count: 4), at: 10, bound: ("a", 1800), end: 5400)
        var changed = NodeState.a
        changed.labels["new"] = "label"
        story.events.append((3600, .nodeChanged(changed)))
        let use = try story.history(until: 7200).use()
        let team = try #require(use.teams["ml"])
        let figures: [Double] = [use.total(.usdPerHour), team.usd, team.gpuHours]
        #expect(figures == [16, 4, 4])
        let means: [Double] = [29, 30, 89, 90].map { use.means(.usedGPUs)[$0] }
        #expect(means == [0, 4, 4, 0])
    }

    @Test("a bought node has the price of its launch, whichever is seen first", arguments: [5, 20] as [Int64])
    func launchPrice(claimSeconds: Int64) throws {
        var node = NodeState.a
        node.providerID = "aws:///north/i-1"
        var claim = LaunchClaim(
            token: "t", pool: "gpus", offering: OfferingKey(instanceType: "box", zone: "north", capacityType: .spot),
            count: 1, sinceMillis: 0, phase: .launched, machines: [.init(id: MachineID("i-1"))])
        claim.pricePerHourMicroUSD = 3_000_000
        var story = Story()
        story.events.append((10, .nodeChanged(node)))
        story.events.append((claimSeconds, .claimChanged(claim)))
        story.events.append((30, .claimRemoved(token: "t")))
        story.events.append((40, .nodeChanged(node)))
        let dollars: Double = try story.history(until: 3610).use().total(.usdPerHour)
        #expect(dollars == 3)
    }
}
