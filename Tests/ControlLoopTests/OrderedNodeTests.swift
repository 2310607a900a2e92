import ControlLoop
import SchedulingModel
import TestSupport
import Testing

@Suite("Nodes that are ordered through Kubernetes")
struct OrderedNodeTests {
    private static let pair = [PodGroup(key: PodGroupKey(namespace: "ml", name: "pair"), minMember: 2)]

    private static func member(_ name: String, on node: String? = nil) -> ObservedPod {
        ObservedPod(state: .gpu(name, count: 8, on: node, group: "pair"), uid: name, version: 1, mechanism: .binding)
    }

    private static func listed(_ name: String) -> ListedMachine {
        ListedMachine(id: MachineID(name), offering: CapacityWorld.spot, token: "t-1")
    }

    @Test("a NodeClaim that disappears before its node joins ends the others of its gang within seconds")
    func lostClaim() {
        var pool = CapacityWorld.pool()
        pool.launchesFailLate = true
        var world = CapacityWorld(pods: [Self.member("a"), Self.member("b")], groups: Self.pair, pool: pool)
        world.write()
        world.launch(.launched([MachineID("m1"), MachineID("m2")]))
        world.write()
        world.pass(4000)
        world.answerList([Self.listed("m1")])
        world.write()
        #expect(world.asked.contains { $0.kind == .delete(pool: "gpus", [MachineID("m1")]) })
        #expect(world.written["t-2"]?.count == 2)
    }

    @Test(
        "after a restart an order is carried on although its pods already run, but none is placed for them",
        arguments: [true, false])
    func restart(isOrdered: Bool) {
        var pool = CapacityWorld.pool()
        pool.launchWaitSeconds = 900
        let claim = LaunchClaim(
            token: "t-1", pool: "gpus", offering: CapacityWorld.spot, count: 2, sinceMillis: 999_990_000, version: 5)
        let world = CapacityWorld(
            nodes: [CapacityWorld.node("m1"), CapacityWorld.node("m2")],
            pods: [Self.member("a", on: "m1"), Self.member("b", on: "m2")], groups: Self.pair, pool: pool,
            claims: [claim], machines: isOrdered ? [Self.listed("t-1-0")] : [])
        #expect(world.asked.contains { $0.kind == .launch(claim) } == isOrdered)
    }

    @Test("nodes that register after their order failed are reported once, up to the number that it lacked")
    func leftOver() {
        var pool = CapacityWorld.pool()
        pool.launchWaitSeconds = 900
        pool.offerings.removeLast()
        pool.groupLabels = ["group": "gpus"]
        var world = CapacityWorld(pods: [Self.member("a"), Self.member("b")], groups: Self.pair, pool: pool)
        world.write()
        world.launch(.underWay)
        world.pass(5000)
        world.launch(.refused(.noCapacity))
        func register(_ name: String, group: String? = "gpus") -> [String] {
            var node = CapacityWorld.node(name)
            node.labels["node.kubernetes.io/instance-type"] = "box-8"
            node.labels["group"] = group
            return world.loop.step([.nodeChanged(node)], atMillis: world.now).leftOverNodes.map {
                "\($0.node) of \($0.launch)"
            }
        }
        #expect(register("other", group: "cpus") == [])
        #expect(register("plain", group: nil) == [])
        #expect(register("m1") == ["m1 of t-1"])
        #expect(register("m1") == [])
        #expect(register("m2") == ["m2 of t-1"])
        #expect(register("m3") == [])
    }

    private static func slice(_ pods: [ObservedPod]) -> CapacityWorld {
        var world = CapacityWorld.bought(2, pods: pods, groups: Self.pair)
        for name in ["m1", "m2"] {
            var node = CapacityWorld.node(name)
            node.labels[NodeState.sliceLabel] = "s"
            world.apply(.nodeChanged(node))
        }
        return world
    }

    @Test("the hosts of a TPU slice are scaled down when all of them are empty")
    func emptySlice() {
        let pod = Self.member("a", on: "m1")
        var world = Self.slice([pod])
        world.pass(120_000)
        #expect(world.briefs == [])
        world.apply(.podRemoved(pod.state.key, uid: "a"))
        world.pass(60_000)
        #expect(world.briefs.count { $0.hasPrefix("taint") } == 2)
    }

    @Test("a gang leaves its TPU slice as a whole if one host is interrupted")
    func interruptedSlice() {
        var world = Self.slice([Self.member("a", on: "m1"), Self.member("b", on: "m2")])
        world.apply(.noticed(InterruptionNotice(machine: MachineID("m1"), atMillis: 1_000_120_000)))
        #expect(world.loop.movingGangs == [Self.pair[0].key])
    }

    @Test(
        "machines that are already bought count towards the pool's limits",
        arguments: [(ResourceName.nvidiaGPU, 15, 0), (.nvidiaGPU, 16, 1), (.nodes, 1, 0), (.nodes, 2, 1)])
    func limits(resource: ResourceName, limit: Int64, launches: Int) {
        var pool = CapacityWorld.pool()
        pool.limits = [resource: limit]
        for index in pool.offerings.indices { pool.offerings[index].capacity[.nvidiaGPU] = 8 }
        let world = CapacityWorld.bought(
            1, pods: [Self.member("a", on: "m1"), Self.member("b")], groups: Self.pair, pool: pool)
        #expect(world.briefs.count { $0.contains("launching") } == launches)
    }
}
