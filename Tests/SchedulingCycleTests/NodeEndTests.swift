import SchedulingCycle
import SchedulingModel
import TestSupport
import Testing

@Suite("Placing on nodes with a known end")
struct NodeEndTests {
    private static let now: Int64 = 1_000_000

    /// The nodes `a0` and `a1` of one rack end in an hour. The others last, each in a rack of its own.
    private static func nodes(lasting count: Int) -> [NodeState] {
        var ending = ["a0", "a1"].map { NodeState.gpu($0, count: 8, rack: "r") }
        for index in ending.indices { ending[index].endSeconds = Self.now + 3600 }
        return ending + (0..<count).map { .gpu("b\($0)", count: 8, rack: "s\($0)") }
    }

    private static func hosts(
        _ count: Int, running seconds: Int64?, lasting: Int = 2, repaired: Int? = nil, gang: PodGroup? = nil
    ) throws -> [String] {
        var pods = (0..<count).map { PodState.gpu("p\($0)", count: 8, group: gang?.key.name) }
        for index in pods.indices { pods[index].runTime.estimateSeconds = seconds }
        var nodes = Self.nodes(lasting: lasting)
        if let repaired { nodes[2 + repaired].healthFacts.rememberedRisk = .repairedToday }
        let snapshot = ClusterSnapshot(
            nodes: nodes, pods: pods, groups: gang.map { [$0] } ?? [],
            topology: Topology(levels: [TopologyLevel(name: "rack", labelKey: "rack")]))
        return try Planner().plan(snapshot, atSeconds: Self.now).assignments.map(\.node.rawValue).sorted()
    }

    private static func gang(_ topology: [TopologyConstraint] = []) -> PodGroup {
        PodGroup(key: PodGroupKey(namespace: "ml", name: "g"), minMember: 2, topology: topology)
    }

    @Test(
        "only work that is known to run longer avoids them",
        arguments: [(nil, ["a0", "a1"]), (3600, ["a0", "a1"]), (3601, ["b0", "b1"])] as [(Int64?, [String])])
    func avoids(seconds: Int64?, expected: [String]) throws {
        #expect(try Self.hosts(2, running: seconds) == expected)
        #expect(try Self.hosts(2, running: seconds, gang: Self.gang()) == expected)
    }

    @Test("long work starts on them if it fits nowhere else")
    func lastChoice() throws {
        #expect(try Self.hosts(2, running: 7200, lasting: 1) == ["a0", "b0"])
        #expect(try Self.hosts(2, running: 7200, lasting: 1, gang: Self.gang()) == ["a0", "a1"])
    }

    @Test("among the lasting nodes a large gang still avoids a repaired one")
    func repaired() throws {
        #expect(try Self.hosts(2, running: 7200, lasting: 3, repaired: 0, gang: Self.gang()) == ["b1", "b2"])
    }

    @Test("a gang keeps its rack instead", arguments: [false, true])
    func keepsTopology(isRequired: Bool) throws {
        let gang = Self.gang([TopologyConstraint(axis: .level(0), isRequired: isRequired)])
        #expect(try Self.hosts(2, running: 7200, gang: gang) == ["a0", "a1"])
    }
}
