import SchedulingModel
import TestSupport
import Testing

@Suite("The zone of a gang's purchase")
struct GangZoneTests {
    private typealias World = JoiningWorld

    private static let offerings = [World.offering(in: "a"), World.offering(in: "b")]

    @Test("only the missing node is bought, beside the free ones", arguments: [false, true])
    func besideFreeNodes(requiresZone: Bool) {
        var world = World(
            World.gang("g", 4), fixed: ["b", "b", "b"], offerings: Self.offerings, requiresZone: requiresZone)
        world.joinAll()
        #expect(world.bought == ["box-8 b on-demand"])
        #expect(world.started.count == 4)
    }

    @Test("workers that require one zone ignore the free nodes of another, and the head that runs there")
    func subgroup() {
        let keys = ["job", "head", "workers"].map { PodGroupKey(namespace: "ml", name: $0) }
        let zone = TopologyConstraint(axis: .label(World.zoneKey), isRequired: true)
        var world = World([], fixed: ["a", "b", "b"], offerings: Self.offerings)
        world.add(
            gang: [.gpu("head", count: 0, on: "n0", group: "head")] + World.gang("workers", 3),
            groups: [
                PodGroup(key: keys[0], minMember: 2), PodGroup(key: keys[1], parent: keys[0], minMember: 1),
                PodGroup(key: keys[2], parent: keys[0], minMember: 3, topology: [zone]),
            ])
        world.joinAll()
        #expect(world.bought == ["box-8 b on-demand"])
        #expect(world.started.count == 4)
    }

    @Test("a gang leaves empty bought nodes only for a much cheaper zone", arguments: [(8_000_000, 1), (3_000_000, 4)])
    func keptNodes(price: Int64, newCount: Int) {
        var (first, offerings) = (World.gang("f", 3), Self.offerings)
        for index in first.indices { first[index].constraints.nodeSelector = [World.zoneKey: "b"] }
        offerings[0].pricePerHourMicroUSD = price
        var world = World(first, offerings: offerings)
        world.joinAll()
        world.endAll()
        let zone = TopologyConstraint(axis: .label(World.zoneKey), isRequired: true)
        world.add(
            gang: World.gang("g", 4),
            groups: [PodGroup(key: PodGroupKey(namespace: "ml", name: "g"), minMember: 4, topology: [zone])])
        world.joinAll()
        #expect(world.bought.count == 3 + newCount)
        #expect(world.started.count == 4)
    }

    @Test("two gangs use the free nodes of one zone each")
    func twoGangs() {
        var world = World(
            World.gang("g", 3) + World.gang("h", 3), fixed: ["a", "a", "b", "b"], offerings: Self.offerings,
            requiresZone: true)
        world.joinAll()
        #expect(world.bought == ["box-8 a on-demand", "box-8 b on-demand"])
        #expect(world.started.count == 6)
    }

    @Test("a gang uses the half of a new node that another leaves", arguments: [2, 50])
    func sharedNode(maxNodes: Int) {
        let pods = ["g", "h"].flatMap { (gang: String) in (0..<3).map { World.pod("\(gang)-\($0)", 4, group: gang) } }
        var offering = World.offering()
        offering.capacity = offering.template.allocatable
        var world = World(pods, fixed: ["a"], offerings: [offering], maxNodes: maxNodes)
        #expect(world.bought.count == 2)
        world.joinAll()
        #expect(world.bought.count == 2)
        #expect(world.started.count == 6)
    }

    @Test("if that zone is sold out, the next gets what is missing there")
    func soldOut() {
        var world = World(
            World.gang("g", 3), fixed: ["a", "b", "b"], offerings: Self.offerings, supply: [Self.offerings[1].key: 0],
            requiresZone: true)
        world.joinAll()
        #expect(world.bought == ["box-8 a on-demand", "box-8 a on-demand"])
        #expect(world.started.count == 3)
    }

    @Test("if every zone is short, a gang spans them unless it needs one", arguments: ["none", "zone", "EFA"])
    func allShort(need: String) {
        var (pods, offerings) = (World.gang("g", 4), ["a", "b", "c"].map { World.offering(in: $0) })
        for index in pods.indices where need == "EFA" { pods[index].requests[.efa] = 1 }
        for index in offerings.indices { offerings[index].template.allocatable[.efa] = 4 }
        var world = World(
            pods, offerings: offerings, supply: Dictionary(offerings.map { ($0.key, 3) }) { $1 },
            requiresZone: need == "zone")
        world.pass(seconds: 120)
        world.joinAll()
        #expect(world.bought.count == (need == "none" ? 4 : 0))
        #expect(world.started.count == (need == "none" ? 4 : 0))
    }

    @Test("a gang stays in one zone if the last one has all its machines")
    func lastZone() {
        let offerings = ["a", "b", "c"].map { World.offering(in: $0) }
        var world = World(World.gang("g", 4), offerings: offerings, supply: [offerings[0].key: 3, offerings[1].key: 3])
        world.pass(seconds: 20)
        world.joinAll()
        #expect(world.bought == Array(repeating: "box-8 c on-demand", count: 4))
    }

    @Test(
        "a reservation that is too small is filled, and the rest is bought beside it", arguments: [3, nil],
        [false, true])
    func smallReservation(knownSize: Int?, requiresZone: Bool) {
        var reserved = World.offering(in: "b", .reserved)
        reserved.supplyLimit = knownSize
        var world = World(
            World.gang("g", 4), offerings: Self.offerings + [reserved], supply: [reserved.key: 3],
            requiresZone: requiresZone)
        world.joinAll()
        #expect(world.bought == ["box-8 b on-demand"] + Array(repeating: "box-8 b reserved", count: 3))
        #expect(world.started.count == 4)
    }
}
