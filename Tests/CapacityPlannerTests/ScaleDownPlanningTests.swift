import SchedulingModel
import TestSupport
import Testing

@testable import CapacityPlanner

@Suite("Scale-down planning")
struct ScaleDownPlanningTests {
    private func owned(
        _ name: String, price: Int64 = 8_000_000, empty: Int64? = nil, stays: Bool = false
    )
        -> ConsolidationPlanner.OwnedNode
    {
        .init(
            name: NodeName(name), pool: "gpus", pricePerHourMicroUSD: price, emptySinceSeconds: empty, mustStay: stays)
    }

    private func given(
        _ nodes: [NodeState], _ pods: [PodState], groups: [PodGroup] = [], owned: [ConsolidationPlanner.OwnedNode],
        minNodes: Int = 0, limits: ConsolidationPlanner.Limits = .init()
    ) throws -> [String] {
        let snapshot = ClusterSnapshot(nodes: nodes, pods: pods, groups: groups)
        let pool = NodePool(name: "gpus", offerings: [], nodeCount: owned.count, minNodes: minNodes)
        return try ConsolidationPlanner().plan(snapshot, owned: owned, pools: [pool], limits: limits, atSeconds: 1000)
            .map(\.node.rawValue)
    }

    @Test("an empty node is removed after the delay, but not below the pool's minimum or headroom")
    func empty() throws {
        let nodes = [NodeState.gpu("a", count: 8), .gpu("b", count: 8)]
        let both = [self.owned("a", empty: 0), self.owned("b", empty: 900)]
        #expect(try self.given(nodes, [], owned: both) == ["a"])
        let old = [self.owned("a", empty: 0), self.owned("b", empty: 0)]
        #expect(try self.given(nodes, [], owned: old) == ["a", "b"])
        #expect(try self.given(nodes, [], owned: old, minNodes: 1) == ["a"])
        var limits = ConsolidationPlanner.Limits()
        limits.headroom = ["gpus": 1]
        #expect(try self.given(nodes, [], owned: old, limits: limits) == ["a"])
        limits.nodeBudgets = ["gpus": 0]
        #expect(try self.given(nodes, [], owned: old, limits: limits) == [])
    }

    @Test("an under-used node is removed if its pods fit elsewhere, the more expensive one first")
    func underUsed() throws {
        let nodes = [NodeState.gpu("a", count: 8), .gpu("b", count: 8)]
        let pods = [PodState.gpu("p", count: 2, on: "a"), .gpu("q", count: 3, on: "b")]
        let owned = [self.owned("a", price: 5), self.owned("b", price: 9)]
        #expect(try self.given(nodes, pods, owned: owned) == ["b"])
        let full = [PodState.gpu("p", count: 6, on: "a"), .gpu("q", count: 3, on: "b")]
        #expect(try self.given(nodes, full, owned: owned) == [])
    }

    @Test("a node is kept if it or a pod forbids disruption, for a protected pod and for a disruption budget")
    func protected() throws {
        let nodes = [NodeState.gpu("a", count: 8), .gpu("b", count: 8)]
        let pods = [PodState.gpu("p", count: 2, on: "a")]
        #expect(try self.given(nodes, pods, owned: [self.owned("a")]) == ["a"])
        #expect(try self.given(nodes, pods, owned: [self.owned("a", stays: true)]) == [])
        var limits = ConsolidationPlanner.Limits()
        limits.protectedPods = [pods[0].key]
        #expect(try self.given(nodes, pods, owned: [self.owned("a")], limits: limits) == [])
        limits = ConsolidationPlanner.Limits()
        limits.podBudgets = [.init(pods: [pods[0].key], allowedDisruptions: 0)]
        #expect(try self.given(nodes, pods, owned: [self.owned("a")], limits: limits) == [])
    }

    @Test(
        "nothing is moved if the planner would choose the same node again, because that would be bought again"
    )
    func closedNodes() throws {
        var limits = ConsolidationPlanner.Limits()
        limits.closedNodes = [NodeName("warm")]
        func given(warm: Int, besides: Int) throws -> [String] {
            let nodes = [NodeState.gpu("a", count: 8), .gpu("warm", count: warm), .gpu("used", count: 8)]
            let pods = [PodState.gpu("p", count: 4, on: "a"), .gpu("q", count: besides, on: "used")]
            return try self.given(nodes, pods, owned: [self.owned("a")], limits: limits)
        }
        #expect(try given(warm: 4, besides: 2) == [])
        #expect(try given(warm: 8, besides: 4) == ["a"])
    }

    @Test("a gang is moved as a whole, with members on other nodes, or not at all")
    func gang() throws {
        let group = PodGroup(key: PodGroupKey(namespace: "ml", name: "trainer"), minMember: 2)
        let pods = [
            PodState.gpu("t-0", count: 4, on: "a", group: "trainer", rank: 0),
            .gpu("t-1", count: 4, on: "b", group: "trainer", rank: 1), .gpu("x", count: 4, on: "b"),
        ]
        let nodes = [NodeState.gpu("a", count: 8), .gpu("b", count: 8)]
        #expect(try self.given(nodes, pods, groups: [group], owned: [self.owned("a")]) == [])
        let roomy = nodes + [.gpu("c", count: 4)]
        #expect(try self.given(roomy, pods, groups: [group], owned: [self.owned("a")]) == ["a"])
        var limits = ConsolidationPlanner.Limits()
        limits.podBudgets = [.init(pods: [pods[0].key, pods[1].key], allowedDisruptions: 1)]
        #expect(try self.given(roomy, pods, groups: [group], owned: [self.owned("a")], limits: limits) == [])
    }

    @Test("the lost work of a pod that claims GPUs is valued at its share of the node")
    func claimedShare() {
        #expect(ConsolidationPlanner.share(of: [.claiming("a", 2)], on: .claimable("n", .gpus(8))) == 0.25)
    }

    @Test("a job that fills its machine does not move to a dearer one that may end first", arguments: [1, 2])
    func fullMachine(gpuCount: Int) throws {
        let now: Int64 = 1_000_000
        var pods = [PodState.gpu("small", count: 1, on: "a"), .gpu("host", count: 2, on: "b")]
        for index in pods.indices { pods[index].runTime.startSeconds = now - 86_400 }
        let snapshot = ClusterSnapshot(nodes: [.gpu("a", count: gpuCount), .gpu("b", count: 4)], pods: pods)
        var planner = ConsolidationPlanner()
        planner.nodePrices = [NodeName("a"): 1_000_000, NodeName("b"): 5_672_000]
        let planned = try planner.plan(
            snapshot, owned: [self.owned("a", price: 1_000_000)],
            pools: [NodePool(name: "gpus", offerings: [], nodeCount: 2)], limits: .init(), atSeconds: now)
        #expect(planned.count == gpuCount - 1)
    }
}
