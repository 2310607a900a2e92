import ControlLoop
import SchedulingModel
import TestSupport
import Testing

@Suite("Probation after a repair")
struct ProbationTests {
    private static let probationMillis = HealthPolicy().probationSeconds * 1000

    private static func pod(_ name: String, on node: String? = nil) -> ObservedPod {
        let state = PodState.gpu(name, count: 8, on: node, group: name.hasPrefix("g-") ? "g" : nil)
        return ObservedPod(state: state, uid: name, version: 1, mechanism: .binding)
    }

    private static func gang(_ size: Int) -> Event {
        .groupChanged(PodGroup(key: PodGroupKey(namespace: "ml", name: "g"), minMember: size))
    }

    private static func members(_ count: Int) -> [Event] { (0..<count).map { .podChanged(Self.pod("g-\($0)")) } }

    /// Six nodes, of which `n0` has just been repaired.
    private static func world(pods: [ObservedPod], inBackground: Bool = true) -> CapacityWorld {
        var configuration = CapacityWorld.configuration()
        configuration.worksInBackground = inBackground
        var nodes = (0..<6).map { CapacityWorld.node("n\($0)") }
        nodes[0].healthFacts.reports = [HealthReport(.fault, signal: "XID", text: "XID=True")]
        var world = CapacityWorld(
            nodes: nodes, pods: pods, pool: CapacityWorld.pool(maxNodes: 0), configuration: configuration)
        world.apply(.nodeChanged(CapacityWorld.node("n0")))
        return world
    }

    private static func nodes(_ world: CapacityWorld) -> [String] {
        world.actions.compactMap { if case .bind(_, let place) = $0.kind { place.node.rawValue } else { nil } }.sorted()
    }

    @Test("a large gang waits until the probation ends", arguments: [false, true])
    func ends(inBackground: Bool) {
        var world = Self.world(pods: [Self.pod("job", on: "n5")], inBackground: inBackground)
        world.apply([Self.gang(5)] + Self.members(5))
        world.holdsAnalyses = true
        world.pass(Self.probationMillis - 1000)
        #expect(Self.nodes(world).isEmpty)
        #expect(world.loop.nextDeadlineMillis ?? .max <= Self.probationMillis)
        world.pass(1000)
        #expect(Self.nodes(world) == ["n0", "n1", "n2", "n3", "n4"])
    }

    @Test("meanwhile small work takes the node, and the gang takes the next free one")
    func smallWork() {
        var world = Self.world(pods: [Self.pod("job", on: "n5")])
        world.apply([Self.gang(5)] + Self.members(5))
        world.apply(.podChanged(Self.pod("small")))
        #expect(Self.nodes(world) == ["n0"])
        world.apply(.podRemoved(Self.pod("job").state.key, uid: "job"))
        #expect(Self.nodes(world) == ["n0", "n1", "n2", "n3", "n4", "n5"])
    }

    @Test("a gang whose minimum falls to 32 devices does not wait")
    func size() {
        var world = Self.world(pods: [Self.pod("a", on: "n4"), Self.pod("b", on: "n5")])
        world.apply([Self.gang(5)] + Self.members(5))
        world.apply(Self.gang(4))
        #expect(Self.nodes(world) == ["n0", "n1", "n2", "n3"])
    }

    @Test("a gang that can never fit without the node does not wait", arguments: [false, true], [false, true])
    func needed(isBesideService: Bool, inBackground: Bool) {
        var service = Self.pod("service", on: "n5")
        service.state.runTime = RunTime(isService: true)
        var world = Self.world(pods: isBesideService ? [service] : [], inBackground: inBackground)
        let size = isBesideService ? 5 : 6
        world.apply([Self.gang(size)] + Self.members(size))
        #expect(Self.nodes(world).count == size)
    }

    @Test("a gang that would need another gang's spare instead does not wait")
    func besideSpare() {
        var other = PodGroup(key: PodGroupKey(namespace: "ml", name: "other"), minMember: 1)
        other.spareNodes = 1
        var member = Self.pod("other", on: "n5")
        member.state.group = other.key
        var world = Self.world(pods: [member])
        world.apply([.groupChanged(other), Self.gang(5)] + Self.members(5))
        #expect(world.loop.published?.snapshot.pods.contains(where: \.constraints.avoidsProbation) == false)
    }

    @Test("a successor does not wait, because the other members would be idle")
    func successor() {
        var world = Self.world(pods: (1...4).map { Self.pod("g-\($0)", on: "n\($0)") } + [Self.pod("job", on: "n5")])
        world.apply([Self.gang(5)] + Self.members(1))
        #expect(Self.nodes(world) == ["n0"])
    }
}
