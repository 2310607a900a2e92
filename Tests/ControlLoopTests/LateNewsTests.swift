import ControlLoop
import LoopTranscripts
import SchedulingModel
import TestSupport
import Testing

@Suite("Answers and events about machines that come late")
struct LateNewsTests {
    private static func pod(_ name: String, group: String? = nil) -> ObservedPod {
        ObservedPod(state: .gpu(name, count: 8, group: group), uid: name, version: 1, mechanism: .binding)
    }

    /// Answers the calls that begin with `word` for 30 s, and returns their number.
    private static func answer(_ word: String, with result: PoolResult, in world: inout CapacityWorld) -> Int {
        var count: Int = 0
        for _ in 0..<120 {
            for action in world.asked where action.kind.brief.hasPrefix(word) {
                world.answer(action, result)
                count += 1
            }
            world.pass(250)
        }
        return count
    }

    @Test("a taint that the watch does not show is written less and less often, but is removed at once")
    func unseenTaint() {
        var world: CapacityWorld = CapacityWorld.bought(1, pods: [])
        world.pass(60_000)
        #expect((3...7).contains(Self.answer("taint", with: .succeeded, in: &world)))
        world.apply([.nodeChanged(CapacityWorld.node("m1", taints: [.scaleDown])), .podChanged(Self.pod("a"))])
        world.pass(1000)
        #expect(world.briefs == ["untaint m1 berth.dev/giving-back"])
    }

    @Test("a node that is needed again gets its pod, although no event follows because its taint was never written")
    func unwrittenTaint() {
        var world: CapacityWorld = CapacityWorld.bought(1, pods: [])
        world.pass(60_000)
        #expect(world.briefs == ["taint m1 berth.dev/giving-back"])
        world.apply(.podChanged(Self.pod("a")))
        #expect(world.actions.map(\.target.uid) == ["a"])
    }

    @Test("deletions that are still in progress share their lists")
    func sharedLists() {
        var world: CapacityWorld = CapacityWorld.bought(4, pods: [])
        let names: [String] = ["m1", "m2", "m3", "m4"]
        world.pass(60_000)
        world.apply(names.map { .nodeChanged(CapacityWorld.node($0, taints: [.scaleDown])) })
        world.pass(5000)
        world.write()
        let deletions: [PoolAction] = world.asked.filter { $0.kind.brief.hasPrefix("delete") }
        #expect(deletions.count == 4)
        var listCount: Int = 0
        for deletion in deletions {
            world.answer(deletion, .underWay)
            listCount += world.briefs.count { $0.hasPrefix("list") }
            world.answerList(names.map { .init(id: MachineID($0), offering: CapacityWorld.spot, token: "t-\($0)") })
            world.pass(100)
        }
        #expect(listCount == 1)
    }

    @Test("a claim that a former leader closes is kept while its order may still bring a machine")
    func closedByFormerLeader() throws {
        var world: CapacityWorld = CapacityWorld(pods: [Self.pod("a")])
        world.write()
        world.launch(.underWay)
        var closed: LaunchClaim = try #require(world.written["t-1"])
        (closed.phase, closed.version) = (.closing, 200)
        world.apply(.claimChanged(closed))
        world.pass(5000)
        world.answerList([])
        #expect(!world.briefs.contains("forget t-1"))
    }

    private static func unclaimedNode(createdAt seconds: Int64) -> NodeState {
        var node: NodeState = CapacityWorld.node("m1")
        node.creationSeconds = seconds
        node.labels[NodePool.label] = "gpus"
        node.labels["node.kubernetes.io/instance-type"] = "box-8"
        node.labels["karpenter.sh/capacity-type"] = "spot"
        return node
    }

    @Test("a new leader keeps two launches if it cannot tell which of them has brought the first node")
    func earlyNodeOfEitherLaunch() {
        let pods = [Self.pod("g-0", group: "g"), Self.pod("h-0", group: "h")]
        let gangs = ["g", "h"].map { PodGroup(key: PodGroupKey(namespace: "ml", name: $0), minMember: 1) }
        var first = CapacityWorld(pods: [pods[0]], groups: gangs)
        first.write()
        first.apply(.podChanged(pods[1]))
        first.write()
        let second = CapacityWorld(
            nodes: [Self.unclaimedNode(createdAt: 1_000_000)], pods: pods, groups: gangs,
            claims: Array(first.written.values))
        #expect(second.briefs.sorted() == ["launch t-1 1 in a launching []", "launch t-2 1 in a launching []"])
    }

    @Test("a node that registers before its launch is answered counts once")
    func earlyNode() {
        let gangs: [PodGroup] = ["g", "h"].map { PodGroup(key: PodGroupKey(namespace: "ml", name: $0), minMember: 2) }
        var world: CapacityWorld = CapacityWorld(pods: ["g-0", "g-1"].map { Self.pod($0, group: "g") }, groups: gangs)
        world.write()
        world.pass(10_000)
        world.apply(
            [.nodeChanged(Self.unclaimedNode(createdAt: 1_000_010))]
                + ["h-0", "h-1"].map { .podChanged(Self.pod($0, group: "h")) })
        #expect(world.briefs.filter { $0.hasPrefix("record t-2") } == ["record t-2 2 in a launching []"])
    }
}
