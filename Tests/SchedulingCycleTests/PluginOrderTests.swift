import SchedulingCycle
import SchedulingModel
import TestSupport
import Testing

@Suite("Cards that a device plugin picks")
struct PluginOrderTests {
    @Test("members above a gang's minimum stay where they are, because the cards of later pods depend on them")
    func extraMembers() throws {
        let gangs = [("a", 3), ("b", 2), ("c", 1), ("d", 1)]
        let pods = gangs.flatMap { gang, count in
            (0..<count).map { rank in
                var pod = PodState.slot("\(gang)-\(rank)")
                pod.group = PodGroupKey(namespace: "ml", name: gang)
                return pod
            }
        }
        let snapshot = ClusterSnapshot(
            nodes: [.shared("n", cards: 2, slots: 2, memoryMiBPerDevice: 24)], pods: pods,
            groups: gangs.map { PodGroup(key: PodGroupKey(namespace: "ml", name: $0.0), minMember: 1) })
        #expect(try Planner().strictPlan(snapshot).assignments.map { $0.devices[0].index } == [0, 1, 0, 1])
    }
}
