import ControlLoop
import SchedulingModel
import TestSupport
import Testing

@Suite("A follower and the leader's launches")
struct FollowedLaunchTests {
    @Test("it gives a gang's first bought node to no other pod, until the launch is closed")
    func keepsNode() {
        var configuration = CapacityWorld.configuration()
        configuration.servesExtender = true
        let gang = PodGroupKey(namespace: "ml", name: "g")
        var pods = ["g-0", "g-1", "other"].map { ConsolidationTests.pod($0, 8, on: nil) }
        for index in 0...1 { pods[index].state.group = gang }
        var claim = LaunchClaim(
            token: "t", pool: "gpus", offering: CapacityWorld.spot, count: 2, group: gang,
            sinceMillis: configuration.epochMillis, phase: .launched,
            machines: [.init(id: MachineID("m1"), phase: .joined), .init(id: MachineID("m2"))], version: 5)
        claim.work = [PlannedWork([.init(.gang(gang), thousandths: 8000, shape: 0): 1], machineCount: 2)]
        var cluster = ObservedCluster(
            nodes: [CapacityWorld.node("m1")], pods: pods, groups: [PodGroup(key: gang, minMember: 2)],
            pools: [CapacityWorld.pool()], claims: [claim])
        var loop = ControlLoop(configuration: configuration)
        func placed(after events: [Event], atMillis now: Int64) -> [String]? {
            _ = loop.step(events, atMillis: now)
            _ = loop.step([.tick], atMillis: now + 1000)
            return loop.placements?.plan.assignments.map(\.pod.name)
        }
        #expect(placed(after: [.observed(cluster)], atMillis: 0) == [])
        // The leader closes a late launch.
        cluster.claims[0].phase = .closing
        #expect(placed(after: [.claimChanged(cluster.claims[0])], atMillis: 5000) == ["other"])
    }
}
