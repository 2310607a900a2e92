import ControlLoop
import SchedulingModel
import TestSupport
import Testing

@Suite("A launch keeps its machines for its work")
struct LaunchHoldTests {
    private typealias World = JoiningWorld

    @Test("no further machine is bought, in whichever order the nodes join and the leaders change", arguments: 0..<10)
    func anyOrder(seed: Int) {
        var random = SeededGenerator(seed: UInt64(seed))
        let gangs = (0..<random.int(in: 1...3)).flatMap { World.gang("g\($0)", random.int(in: 2...3)) }
        let singles = (0..<random.int(in: 0...4)).map {
            World.pod("p\($0)", random.pick([1, 1, 4, 8]), age: random.pick([0, 60]))
        }
        var world = World(
            gangs + singles, fixed: (0..<random.int(in: 0...2)).map { _ in random.pick(["a", "b"]) },
            offerings: ["a", "b"].flatMap { zone in [1, 4, 8].map { World.offering($0, in: zone) } },
            requiresZone: random.once(in: 2))
        let planned = world.bought
        for _ in planned {
            if random.once(in: 3) { world.changeLeader() }
            world.join(random.pick(world.booting))
        }
        #expect(world.bought == planned)
        #expect(world.started.count == gangs.count + singles.count)
    }

    @Test("a new leader keeps a large machine from an older small pod, whose own is still booting")
    func newLeader() throws {
        var world = World(
            [World.pod("small", 1, age: 60), World.pod("large")], offerings: [World.offering(1), World.offering(8)])
        world.changeLeader()
        world.join(try #require(world.booting.first { $0.offering.instanceType == "box-8" }))
        #expect(world.started == ["large"])
        #expect(world.machines.count == 2)
    }

    @Test("a new leader goes on with an unanswered launch that fills the pool, although one of its nodes is there")
    func unanswered() {
        var world = World(World.gang("g", 2), maxNodes: 2)
        world.join(world.machines[0])
        world.changeLeader { stored in
            var claim = stored
            (claim.phase, claim.machines) = (.launching, [])
            return claim
        }
        #expect(world.world.written.values.map(\.phase) == [.launched])
    }

    @Test("protected work gets its machine although its team's replicas have filled the guarantee meanwhile")
    func replicasFirst() {
        var job = World.pod("job", age: 60)
        job.refusesDisruption = true
        var world = World(
            [job], offerings: [World.offering(in: "a"), World.offering(in: "b")], maxNodes: 2,
            guarantees: ["ml": 8, "other": 8])
        var replica = PodState.replica("replica", gpus: 8)
        (replica.creationSeconds, replica.constraints.nodeSelector) = (1_000_000, [World.zoneKey: "b"])
        world.add(replica)
        world.joinAll()
        #expect(world.started == ["job", "replica"])
    }

    @Test("under a new leader, guaranteed work goes on waiting for its own machine")
    func guaranteedAfterTakeover() {
        var world = World(
            World.gang("g", 2), offerings: [World.offering(1), World.offering(8)], guarantees: ["other": 8])
        var owner = World.pod("owner", 1)
        owner.key = PodKey(namespace: "other", name: "owner")
        world.add(owner)
        world.join(world.machines[0])
        world.changeLeader()
        world.joinAll()
        #expect(world.machines.count == 3 && world.started.count == 3)
    }

    @Test("a machine whose work has started elsewhere serves other work")
    func startsElsewhere() {
        var world = World([World.pod("first")])
        world.add(NodeState.gpu("own", count: 8))
        world.add(World.pod("second"))
        world.joinAll()
        #expect(world.started == ["first", "second"])
        #expect(world.machines.count == 1)
    }

    @Test("a gang keeps the free nodes that its purchase counts on")
    func freeNodes() {
        var world = World(World.gang("g", 3), fixed: ["a", "a"], offerings: [World.offering(1), World.offering(8)])
        world.add(World.pod("small", 1))
        world.joinAll()
        #expect(world.bought == ["box-1 a on-demand", "box-8 a on-demand"])
        #expect(world.started.count == 4)
    }

    @Test("unequal pods of one controller each keep their own machine")
    func unequalPods() {
        var (any, choosy) = (World.pod("any", age: 60), World.pod("choosy"))
        (any.controllerName, choosy.controllerName) = ("Workflow/steps", "Workflow/steps")
        choosy.constraints.nodeSelector = [World.zoneKey: "b"]
        var world = World([any], offerings: [World.offering(in: "a"), World.offering(in: "b")])
        world.add(choosy)
        world.joinAll()
        #expect(world.bought == ["box-8 a on-demand", "box-8 b on-demand"])
        #expect(world.started.count == 2)
    }

    @Test("guaranteed work takes a free node that is held for a borrowing gang")
    func heldForBorrower() {
        var world = World(World.gang("g", 2), fixed: ["a"], maxNodes: 1, guarantees: ["other": 8])
        #expect(world.machines.count == 1)
        var owner = World.pod("owner")
        owner.key = PodKey(namespace: "other", name: "owner")
        world.add(owner)
        #expect(world.started == ["owner"])
    }

    @Test("a gang that also counts on the machine of other work keeps its own meanwhile")
    func otherLaunch() {
        var world = World([World.pod("first")], offerings: [World.offering(1), World.offering(8)])
        world.add(NodeState.gpu("own", count: 8))
        world.add(gang: World.gang("g", 2))
        world.join(world.machines[1])
        world.add(World.pod("small", 1))
        world.joinAll()
        #expect(world.bought == ["box-1 a on-demand", "box-8 a on-demand", "box-8 a on-demand"])
    }

    @Test("at the pool's limit, guaranteed work takes the machine that was bought for a borrower")
    func guaranteeFirst() {
        var borrower = World.pod("borrower")
        borrower.key = PodKey(namespace: "other", name: "borrower")
        var world = World([borrower], maxNodes: 1, guarantees: ["ml": 8])
        #expect(world.machines.count == 1)
        world.add(World.pod("owner"))
        world.joinAll()
        #expect(world.started == ["owner"])
    }
}
