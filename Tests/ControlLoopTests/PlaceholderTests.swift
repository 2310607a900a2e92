import ControlLoop
import SchedulingCycle
import SchedulingModel
import TestSupport
import Testing

@Suite("Placeholders for work that only another autoscaler can get nodes for")
struct PlaceholderTests {
    private static let autoscaler = OtherAutoscaler(name: "cluster-autoscaler", pools: [OtherAutoscaler.Pool()])
    private static let member = PodKey(namespace: "ml", name: "g-0")

    private static func world(
        _ pods: [PodState] = JoiningWorld.gang("g", 4), nodes: [NodeState] = [], pools: [NodePool] = [],
        requires label: String? = nil, existing: Set<Placeholder.Work> = [],
        _ edit: (inout ControlLoopConfiguration) -> Void = { _ in }
    ) -> CapacityWorld {
        var configuration = CapacityWorld.configuration()
        edit(&configuration)
        let topology = label.map { [TopologyConstraint(axis: .label($0), isRequired: true)] } ?? []
        let groups = Dictionary(grouping: pods.compactMap(\.group), by: \.self).map {
            PodGroup(key: $0, minMember: $1.count, topology: topology)
        }
        let observed = pods.map { ObservedPod(state: $0, uid: $0.key.name, version: 1, mechanism: .gate) }
        var world = CapacityWorld(pods: [], configuration: configuration)
        world.apply(.observed(ObservedCluster(nodes: nodes, pods: [], groups: [], pools: pools)))
        world.loop.use(self.autoscaler)
        world.loop.use(placeholders: existing)
        world.apply(groups.map(Event.groupChanged) + observed.map(Event.podChanged))
        world.pass(5000)
        return world
    }

    private static func nodes(_ count: Int, labels: [String: String] = [:]) -> [NodeState] {
        (0..<count).map { .gpu("n\($0)", count: 8, labels: labels) }
    }

    @Test("a gang has one for each member until it starts whole")
    func fromZero() {
        var world = Self.world()
        #expect(Set(world.wanted.map(\.name)).count == 4)
        world.apply(Self.nodes(3).map(Event.nodeChanged))
        #expect(world.wanted.map(\.excludedNodes) == [[], [], [], []])
        #expect(world.actions.isEmpty)
        let work = world.wanted.first?.work
        world.apply(Self.nodes(4).map(Event.nodeChanged))
        #expect(world.wanted.isEmpty)
        #expect(world.actions.map(world.loop.placeholders(before:)) == Array(repeating: work, count: 4))
    }

    @Test("a launcher that waits for the gang has one too")
    func launcher() {
        var world = Self.world()
        var launcher = ObservedPod(
            state: PodState(key: PodKey(namespace: "ml", name: "mpirun")), uid: "mpirun", version: 1, mechanism: .gate)
        launcher.launcher = Launcher(of: PodGroupKey(namespace: "ml", name: "g"), isFailing: false)
        world.apply(.podChanged(launcher))
        world.pass(5000)
        #expect(world.wanted.map(\.pod.key.name) == ["g-0", "g-1", "g-2", "g-3", "mpirun"])
        #expect(Set(world.wanted.map(\.work)).count == 1)
    }

    @Test("too few nodes are given up, and the pauses grow")
    func partial() {
        var world = Self.world()
        world.pass(3_600_000)
        #expect(world.wanted.count == 4, "placeholders without nodes cost nothing")
        world.apply(Self.nodes(3).map(Event.nodeChanged))
        for pause: Int64 in [1_800_000, 3_600_000] {
            world.pass(world.loop.configuration.joinMillis)
            let end = (world.loop.configuration.epochMillis + world.now + pause) / 1000
            #expect(world.loop.published?.placeholders[Self.member] == .givenUp(untilSeconds: end))
            world.pass(pause - 1000)
            #expect(world.wanted.isEmpty)
            world.pass(1000)
            #expect(world.wanted.count == 4)
        }
    }

    @Test("a second gang does not keep the nodes that the first has given up")
    func inTurns() {
        var world = Self.world(nodes: Self.nodes(3))
        world.pass(world.loop.configuration.joinMillis / 2)
        let pods = JoiningWorld.gang("h", 4).map {
            ObservedPod(state: $0, uid: $0.key.name, version: 1, mechanism: .gate)
        }
        world.apply(
            [.groupChanged(PodGroup(key: PodGroupKey(namespace: "ml", name: "h"), minMember: 4))]
                + pods.map(Event.podChanged))
        #expect(world.wanted.count == 8)
        world.pass(world.loop.configuration.joinMillis / 2)
        #expect(world.wanted.isEmpty)
        world.apply(Self.nodes(3).map { .nodeRemoved($0.name) })
        #expect(world.wanted.map(\.pod.key) == pods.map(\.state.key))
    }

    @Test("a pool that comes later gets its turn")
    func latePool() {
        var world = Self.world()
        world.apply(.poolsChanged([CapacityWorld.pool()]))
        world.pass(world.loop.configuration.joinMillis)
        world.answerList([])
        world.pass(5000)
        #expect(world.isBuying && world.wanted.isEmpty)
    }

    @Test("members that have reserved free nodes need none")
    func reserved() {
        let world = Self.world(
            JoiningWorld.gang("g", 3, age: 900_000) + [.gpu("busy", count: 8, on: "n2")], nodes: Self.nodes(3)
        ) { $0.planner.queue = .standard }
        #expect(world.wanted.map(\.excludedNodes) == [Self.nodes(2).map(\.name)])
    }

    @Test("a deleted gang has none, and a leader that returns asks again")
    func ends() {
        var world = Self.world()
        world.apply(.leadershipLost)
        #expect(world.loop.wantedPlaceholders == nil)
        world.apply(.leadershipGained)
        world.pass(60_000)
        #expect(world.wanted.count == 4)
        world.apply(world.wanted.map { .podRemoved($0.pod.key, uid: $0.pod.key.name) })
        #expect(world.loop.wantedPlaceholders == [])
    }

    @Test("a limit in dollars allows none")
    func limit() {
        let world = Self.world { $0.limitsSpending = true }
        #expect(world.wanted.isEmpty)
        #expect(
            world.loop.published?.placeholders[Self.member]
                == .withheld(because: "its machines would bypass the limit in dollars"))
    }

    @Test("protected gangs get them as far as their guarantee reaches")
    func guarantee() {
        var pods = JoiningWorld.gang("g", 2, age: 9) + JoiningWorld.gang("h", 2)
        for index in pods.indices { pods[index].refusesDisruption = true }
        let world = Self.world(pods) { $0.planner.queue.guarantees = ["ml": 24, "other": 8] }
        #expect(world.wanted.map(\.pod.key.name) == ["g-0", "g-1"])
    }

    @Test("work gets none if Berth buys for it, or if its pool is full", arguments: [10, 2])
    func ownPool(maxNodes: Int) {
        let world = Self.world(JoiningWorld.gang("g", 4, age: 9000), pools: [CapacityWorld.pool(maxNodes: maxNodes)])
        #expect(world.wanted.isEmpty)
        #expect(world.isBuying == (maxNodes == 10))
    }

    @Test("Berth buys only once the work's placeholders are gone")
    func neverBoth() {
        var world = Self.world(pools: [CapacityWorld.pool()], existing: Set(Self.world().wanted.map(\.work)))
        world.pass(3_600_000)
        #expect(!world.isBuying && world.wanted.isEmpty)
        world.loop.use(placeholders: [])
        for _ in 0..<2 { world.pass(5000) }
        #expect(world.isBuying)
    }

    @Test(
        "a required zone is passed on, and the free nodes of a small rack are excluded",
        arguments: [Placeholder.zoneKey, "rack"])
    func topology(label: String) throws {
        let placeholder = try #require(
            Self.world(nodes: Self.nodes(2, labels: [label: "a"]), requires: label).wanted.first)
        #expect(placeholder.zone == (label == "rack" ? nil : .named("a")))
        #expect(placeholder.excludedNodes == (label == "rack" ? Self.nodes(2).map(\.name) : []))
    }

    @Test("a gang with EFA asks for one zone before any node has EFA")
    func efa() {
        var pods = JoiningWorld.gang("g", 2)
        for index in pods.indices { pods[index].requests[.efa] = 4 }
        #expect(Self.world(pods).wanted.map(\.zone) == [.besides([])])
    }

    @Test("a gang leaves a zone in which no further node comes, and gives up when no zone is left")
    func nextZone() {
        func node(_ name: String, _ zone: String) -> Event {
            .nodeChanged(.gpu(name, count: 8, labels: [Placeholder.zoneKey: zone]))
        }
        var world = Self.world(requires: Placeholder.zoneKey)
        #expect(world.wanted.map(\.zone) == [.besides([])])
        world.apply(node("a1", "a"))
        world.pass(200_000)
        world.apply(node("a2", "a"))
        world.pass(200_000)
        #expect(world.wanted.map(\.zone) == Array(repeating: .named("a"), count: 4))
        world.pass(101_000)
        #expect(world.wanted.map(\.zone) == [.besides(["a"])])
        world.apply(node("b1", "b"))
        #expect(world.wanted.map(\.zone) == Array(repeating: .named("b"), count: 4))
        for _ in 0..<2 { world.pass(301_000) }
        #expect(world.wanted.isEmpty)
        #expect(world.loop.published?.placeholders[Self.member] != .asked)
    }

    @Test("a gang begins in a zone that the autoscaler names")
    func namedZone() {
        var pool = OtherAutoscaler.Pool()
        pool.labelValues[Placeholder.zoneKey] = ["b", "c"]
        var world = Self.world([], requires: nil)
        world.loop.use(OtherAutoscaler(name: "Karpenter", pools: [pool]))
        let zone = TopologyConstraint(axis: .label(Placeholder.zoneKey), isRequired: true)
        let pods = JoiningWorld.gang("g", 2).map {
            ObservedPod(state: $0, uid: $0.key.name, version: 1, mechanism: .gate)
        }
        world.apply(
            [.groupChanged(PodGroup(key: PodGroupKey(namespace: "ml", name: "g"), minMember: 2, topology: [zone]))]
                + pods.map(Event.podChanged))
        world.pass(5000)
        #expect(world.wanted.map(\.zone) == [.named("b"), .named("b")])
    }

    @Test("a single pod gets one only if it keeps its gate", arguments: [false, true])
    func single(sharesCard: Bool) {
        var pod = JoiningWorld.pod("p", 1)
        if sharesCard { pod.deviceRequests[0].memoryMiBPerDevice = 1024 }
        #expect(Self.world([pod]).wanted.count == (sharesCard ? 1 : 0))
    }
}

extension CapacityWorld {
    fileprivate var wanted: [Placeholder] { self.loop.wantedPlaceholders ?? [] }

    fileprivate var isBuying: Bool { self.asked.contains { if case .record = $0.kind { true } else { false } } }
}
