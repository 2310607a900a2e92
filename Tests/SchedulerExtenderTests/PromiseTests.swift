import ControlLoop
import SchedulingModel
import TestSupport
import Testing

@Suite("Every mechanism keeps the same promises", .longCalculation)
struct PromiseTests {
    typealias Mechanism = PromiseWorld.Mechanism

    private static func nodes(_ count: Int) -> [NodeState] { (0..<count).map { .gpu("n\($0)", count: 8) } }

    private static func add(gang name: String, of count: Int, to world: inout PromiseWorld) {
        world.add(
            (0..<count).map { .gpu("\(name)\($0)", count: 8, group: name, rank: $0) },
            gang: PodGroup(key: PodGroupKey(namespace: "ml", name: name), minMember: count, desiredMembers: count))
    }

    @Test("a burst overfills no time-sliced card", arguments: Mechanism.allCases)
    func memoryBudget(mechanism: Mechanism) {
        var world = PromiseWorld(
            mechanism, nodes: ["a", "b"].map { .shared($0, cards: 2, slots: 4, memoryMiBPerDevice: 15360) })
        world.add((0..<10).map { .slot("p\($0)", memoryMiB: 6000) })
        #expect(world.nodes(of: "p").sorted() == ["a", "a", "a", "a", "b", "b", "b", "b"])
    }

    @Test("mixed pods on an empty cluster open only the nodes that they need", arguments: Mechanism.allCases)
    func packing(mechanism: Mechanism) {
        var world = PromiseWorld(mechanism, nodes: Self.nodes(24))
        let sizes = [1, 2, 4, 1, 2, 4] + [(4, 6), (2, 6), (1, 14)].flatMap { Array(repeating: $0, count: $1) }
        for (number, size) in sizes.enumerated() { world.add([.gpu("p\(number)", count: size)]) }
        #expect(world.nodes(of: "p").count == 32 && Set(world.nodes(of: "p")).count == 8)
    }

    @Test("a gang takes the fewest racks, with its ranks in order", arguments: Mechanism.allCases)
    func ranks(mechanism: Mechanism) {
        let nodes = (0..<24).map { NodeState.gpu("n\($0)", count: 8, rack: "r\($0 % 6)") }
        var world = PromiseWorld(
            mechanism, nodes: nodes, topology: Topology(levels: [TopologyLevel(name: "rack", labelKey: "rack")]))
        Self.add(gang: "g", of: 12, to: &world)
        let racks = world.nodes(of: "g").compactMap { Int($0.dropFirst()) }.map { $0 % 6 }
        #expect(racks.count == 12 && zip(racks, racks.dropFirst()).count { $0 != $1 } == 2, "\(racks)")
    }

    @Test("a gang starts whole or not at all", arguments: Mechanism.allCases)
    func whole(mechanism: Mechanism) {
        var world = PromiseWorld(mechanism, nodes: Self.nodes(3))
        for name in ["a", "b"] { Self.add(gang: name, of: 2, to: &world) }
        #expect(world.nodes(of: "a").count == 2 && world.nodes(of: "b").isEmpty)
    }

    @Test("no newcomer takes the reservation of an overdue gang", arguments: Mechanism.allCases, [2, 3])
    func reservation(mechanism: Mechanism, size: Int) {
        var world = PromiseWorld(mechanism, nodes: Self.nodes(size))
        world.add([.gpu("running", count: 4)])
        Self.add(gang: "g", of: size, to: &world)
        world.pass(seconds: 20)
        world.add([.gpu("new", count: 4)])
        #expect(world.nodes(of: "new").isEmpty && world.nominationCount <= size)
        world.remove("running")
        world.pass(seconds: 2)
        #expect(world.nodes(of: "g").count == size)
    }

    @Test("a lost member's node is kept for its successor", arguments: Mechanism.allCases)
    func lostMember(mechanism: Mechanism) {
        var world = PromiseWorld(mechanism, nodes: Self.nodes(2))
        Self.add(gang: "g", of: 2, to: &world)
        world.remove("g0")
        world.add([.gpu("rival", count: 8)])
        world.add([.gpu("g2", count: 8, group: "g", rank: 0)])
        #expect(world.nodes(of: "g").count == 2 && world.nodes(of: "rival").isEmpty)
    }

    @Test("a higher priority evicts a pod only if that is preemptible", arguments: Mechanism.allCases, [false, true])
    func protection(mechanism: Mechanism, isProtected: Bool) {
        var (world, low) = (PromiseWorld(mechanism, nodes: Self.nodes(1)), PodState.gpu("low", count: 8))
        low.isProtected = isProtected
        world.add([low])
        world.add([.gpu("high", count: 8, priority: 10)])
        #expect(world.nodes(of: isProtected ? "low" : "high") == ["n0"])
    }

    @Test("in a pause, kube-scheduler preempts for the pods of the extender")
    func pause() {
        var world = PromiseWorld(.extenderOfLeader, nodes: Self.nodes(1))
        world.add([.gpu("low", count: 8)])
        world.pause()
        world.add([.gpu("high", count: 8, priority: 10)])
        #expect(world.nodes(of: "high") == ["n0"])
    }

    @Test("a booking holds against a gated pod of higher priority, until kube-scheduler stops asking")
    func lapse() {
        var world = PromiseWorld(.extenderOfLeader, nodes: Self.nodes(1))
        world.unbindable = ["booked"]
        world.add([.gpu("booked", count: 8)])
        world.add([.gpu("gated", count: 8, priority: 10)], gated: true)
        world.pass(seconds: 20, schedules: false)
        #expect(world.nodes(of: "gated").isEmpty)
        world.pass(seconds: 15, schedules: false)
        #expect(world.nodes(of: "gated") == ["n0"])
    }

    @Test("the bookings of a gang end if a member is deleted before its start")
    func deletedMember() {
        var world = PromiseWorld(.extenderOfLeader, nodes: Self.nodes(2))
        world.unbindable = ["g0", "g1"]
        Self.add(gang: "g", of: 2, to: &world)
        #expect(world.loops[0].placements?.bookings.byPod.count == 2)
        world.remove("g0")
        world.unbindable = []
        world.pass(seconds: 2)
        #expect(world.nodes(of: "g").isEmpty)
    }
}
