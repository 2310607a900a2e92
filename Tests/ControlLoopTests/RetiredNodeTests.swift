import ControlLoop
import SchedulingModel
import TestSupport
import Testing

@Suite("A node that Karpenter drains")
struct RetiredNodeTests {
    private static let drained = [Taint(key: "karpenter.sh/disrupted", effect: .noSchedule), .beingDeleted]

    private static func evicted(taints: [Taint], group: String? = nil) -> [String] {
        var pods = [
            ConsolidationTests.pod("kept", on: group == nil ? "n1" : "n2", group: group) {
                $0.refusesDisruption = true
            },
            ConsolidationTests.pod("other", on: "n1", group: group),
        ]
        pods[1].restartsWithGang = true
        var world = CapacityWorld(
            nodes: [CapacityWorld.node("n1", taints: taints), CapacityWorld.node("n2")], pods: pods,
            groups: [PodGroup(key: PodGroupKey(namespace: "ml", name: "g"), minMember: 2)])
        #expect(world.briefs.contains { $0.hasPrefix("mark kept") })
        world.pass(200_000)
        return world.actions.compactMap { if case .evict = $0.kind { $0.target.key.name } else { nil } }.sorted()
    }

    @Test("a protected pod is notified and stays, also after a restart of Berth", arguments: [false, true])
    func protected(isRestarted: Bool) {
        let own = isRestarted ? [Taint.interruption(atSeconds: 1_000_100)] : []
        #expect(Self.evicted(taints: Self.drained + own) == ["other"])
    }

    @Test("a gang with a protected member on another node stays whole")
    func gang() { #expect(Self.evicted(taints: Self.drained, group: "g").isEmpty) }

    @Test("once the notice has passed, no node is bought for a protected pod that stays")
    func noReplacement() {
        let pod = ConsolidationTests.pod("kept", on: "n1") { $0.refusesDisruption = true }
        var world = CapacityWorld(
            nodes: [CapacityWorld.node("n1", taints: Self.drained)], pods: [pod], pool: CapacityWorld.pool(maxNodes: 0))
        world.pass(200_000)
        world.apply(.poolsChanged([CapacityWorld.pool()]))
        #expect(!world.briefs.contains { $0.hasPrefix("record") })
    }

    @Test("a protected pod is evicted if the cloud reclaims the node too")
    func reclaimed() {
        let spot = Taint(key: "aws-node-termination-handler/spot-itn", effect: .noSchedule)
        #expect(Self.evicted(taints: Self.drained + [spot]) == ["kept", "other"])
    }
}
