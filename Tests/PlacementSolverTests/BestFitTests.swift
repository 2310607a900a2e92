import SchedulingModel
import TestSupport
import Testing

@testable import PlacementSolver

@Suite("The node for a single pod")
struct BestFitTests {
    private func node(of name: String, in snapshot: ClusterSnapshot) throws -> NodeName? {
        var state = SolverState(snapshot)
        let pod = try #require(snapshot.pods.firstIndex { $0.key.name == name })
        return state.bestNode(for: pod).map { snapshot.nodes[$0.node].name }
    }

    @Test("is the one with the fewest free devices left")
    func fullest() throws {
        let snapshot = ClusterSnapshot(
            nodes: [.gpu("a", count: 8), .gpu("b", count: 4), .gpu("c", count: 8)],
            pods: [.gpu("held", count: 6, on: "c"), .gpu("new", count: 2)])
        #expect(try self.node(of: "new", in: snapshot) == NodeName("c"))
    }

    @Test("is the first by name among equally full nodes")
    func tie() throws {
        let snapshot = ClusterSnapshot(
            nodes: [.gpu("b", count: 8), .gpu("a", count: 8)], pods: [.gpu("new", count: 1)])
        #expect(try self.node(of: "new", in: snapshot) == NodeName("a"))
    }

    @Test("is one without devices for a pod without devices, then one with none free")
    func bystander() throws {
        let nodes: [NodeState] = [.gpu("a-idle", count: 8), .gpu("b-full", count: 2)]
        let pods: [PodState] = [.gpu("held", count: 2, on: "b-full"), .gpu("new", count: 0)]
        #expect(try self.node(of: "new", in: ClusterSnapshot(nodes: nodes, pods: pods)) == NodeName("b-full"))
        let withPlain = ClusterSnapshot(nodes: nodes + [.gpu("z-plain", count: 0)], pods: pods)
        #expect(try self.node(of: "new", in: withPlain) == NodeName("z-plain"))
    }

    @Test("for the last member of a gang is one that it fills, not one with devices to spare")
    func lastMember() throws {
        let snapshot = ClusterSnapshot(
            nodes: [
                .gpu("a", count: 8, path: ["a"]), .gpu("b", count: 4, path: ["b"]), .gpu("c", count: 8, path: ["c"]),
            ],
            pods: [.gpu("old", count: 8, on: "c", group: "gang"), .gpu("new", count: 4, group: "gang")],
            groups: [PodGroup(key: PodGroupKey(namespace: "ml", name: "gang"), minMember: 1)],
            topology: Topology(levels: [TopologyLevel(name: "rack", labelKey: "rack")]))
        var state = SolverState(snapshot)
        guard case .satisfied(let placed) = state.placeGroup(0) else {
            Issue.record("the member gets no node")
            return
        }
        #expect(
            placed.map { state.occupancy.places.nodeByPod[$0] }.map { snapshot.nodes[Int($0)].name } == [NodeName("b")])
    }

    @Test("for parts of devices: the largest whole, the rest where it fits tightest")
    func fewestParts() {
        let chosen = CountableLeaf.fewest(10, of: [2, 8, 3, 8])
        #expect(chosen.map(\.part) == [1, 0])
        #expect(chosen.map(\.count) == [8, 2])
    }
}
