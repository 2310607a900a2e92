import ControlLoop
import SchedulingModel
import TestSupport
import Testing

@Suite("Why idle nodes are kept")
struct KeptNodeReasonTests {
    private static func small(_ name: String, isRecreated: Bool = true, isProtected: Bool = false) -> ObservedPod {
        var state = PodState(
            key: PodKey(namespace: "ml", name: name), schedulingPhase: .bound(NodeName("m1")),
            requests: ResourceAmounts([.cpu: 100]))
        state.isProtected = isProtected
        return ObservedPod(state: state, uid: name, version: 1, mechanism: .scheduler, isRecreated: isRecreated)
    }

    /// The reasons why `m1` is kept after a long idle time.
    private static func reasons(_ pods: [ObservedPod], pool: NodePool = CapacityWorld.pool()) -> [KeptNode.Reason] {
        var world = CapacityWorld.bought(1, pods: pods, pool: pool)
        world.pass(600_000)
        return world.loop.published?.keptNodes.first { $0.node == NodeName("m1") }?.reasons ?? []
    }

    @Test("each pod that must not be moved is named with the rule")
    func pods() {
        let pods = [Self.small("bare", isRecreated: false), Self.small("dns", isProtected: true), Self.small("free")]
        #expect(
            Self.reasons(pods) == [
                .init(.noController, pod: pods[0].state.key), .init(.systemPod, pod: pods[1].state.key),
            ])
    }

    @Test("pods that fit on no other node are named")
    func noRoom() {
        let pod = Self.small("free")
        #expect(Self.reasons([pod]) == [.init(.noRoomElsewhere, pod: pod.state.key)])
    }

    @Test("a node whose pod claims a GPU is not idle")
    func claimedGPU() {
        let state = PodState.claiming("a", 1, on: "m1")
        let pod = ObservedPod(state: state, uid: "a", version: 1, mechanism: .scheduler, isRecreated: false)
        #expect(Self.reasons([pod]) == [])
    }

    @Test("an empty node that its pool keeps names the limit")
    func minimum() {
        #expect(Self.reasons([], pool: CapacityWorld.pool(minNodes: 1)) == [.init(.poolMinimum)])
    }

    @Test("an empty node of a removed pool goes, if its claim has the provider", arguments: ["", "settings"])
    func removedPool(provider: String) {
        var world = CapacityWorld.bought(1, pods: [], provider: provider)
        world.apply(.poolsChanged([]))
        world.pass(600_000)
        #expect(world.loop.published?.keptNodes.flatMap(\.reasons) == (provider.isEmpty ? [.init(.poolRemoved)] : []))
        #expect(world.briefs == (provider.isEmpty ? [] : ["taint m1 berth.dev/giving-back"]))
    }

    @Test("a node whose devices are in use is not idle")
    func used() {
        let pod = ObservedPod(
            state: .gpu("a", count: 1, on: "m1"), uid: "a", version: 1, mechanism: .scheduler, isRecreated: false)
        #expect(Self.reasons([pod]).isEmpty)
    }

    @Test("a pod that is pending because of a pool's limit names the pool")
    func limit() {
        let pods = ["a", "b"].map { ObservedPod(state: .gpu($0, count: 8), uid: $0, version: 1, mechanism: .gate) }
        let world = CapacityWorld(pods: pods, pool: CapacityWorld.pool(maxNodes: 1))
        let unserved = world.loop.published?.purchases?.unserved ?? []
        #expect(unserved.map(\.fullPools) == [[FullPool(name: "gpus", maxNodes: 1)]])
    }

    @Test("a gang that needs more nodes than its pool allows names the pool")
    func gangLimit() {
        let pods = ["a", "b"].map {
            ObservedPod(state: .gpu($0, count: 8, group: "pair"), uid: $0, version: 1, mechanism: .gate)
        }
        let group = PodGroup(key: PodGroupKey(namespace: "ml", name: "pair"), minMember: 2)
        let world = CapacityWorld(pods: pods, groups: [group], pool: CapacityWorld.pool(maxNodes: 1))
        let unserved = world.loop.published?.purchases?.unserved ?? []
        #expect(unserved.map(\.fullPools) == Array(repeating: [FullPool(name: "gpus", maxNodes: 1)], count: 2))
    }
}
