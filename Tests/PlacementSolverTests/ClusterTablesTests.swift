import SchedulingModel
import TestSupport
import Testing

@testable import PlacementSolver

@Suite("Compiled cluster")
struct ClusterTablesTests {
    @Test("has a row for pods and for each requested resource, and for no other")
    func rows() {
        var pod = PodState.gpu("p", count: 1)
        pod.requests[.memory] = 1
        let cluster = ClusterTables(
            ClusterSnapshot(nodes: [.gpu("a", count: 8)], pods: [pod]), hasClaimableDevices: false)
        #expect(cluster.resources.first == .pods)
        #expect(Set(cluster.resources) == [.pods, .memory, .nvidiaGPU])
        #expect(cluster.row(of: .cpu) == nil)
        #expect(cluster.row(of: .nvidiaGPU).map { cluster.allocatable[$0] } == 8)
    }

    @Test("nodes of a rack are next to each other, in tree order")
    func treeOrder() {
        let nodes = ["r2", "r1", "r2", "r1"].enumerated().map { NodeState.gpu("n\($0)", count: 1, rack: $1) }
        let topology = Topology(levels: [TopologyLevel(name: "rack", labelKey: "rack")])
        let cluster = ClusterTables(
            ClusterSnapshot(nodes: nodes, pods: [], topology: topology), hasClaimableDevices: false)
        #expect(cluster.nodesAlongTree == [1, 3, 0, 2])
        #expect(cluster.treePosition == [2, 0, 3, 1])
    }

    @Test("notices that a resource is requested for the first time, or no longer")
    func requestedResources() {
        let pods: [PodState] = [.gpu("p", count: 1), .gpu("q", count: 1)]
        let snapshot = ClusterSnapshot(nodes: [.gpu("a", count: 8)], pods: pods)
        let keeps = { (added: [ResourceAmounts], removed: [Int]) in
            var cluster = ClusterTables(snapshot, hasClaimableDevices: false)
            return cluster.keepsResources(adding: added, removing: removed, in: snapshot)
        }
        #expect(keeps([], [0]))
        #expect(!keeps([], [0, 1]))
        #expect(keeps([pods[0].requests], [0, 1]))
        #expect(!keeps([ResourceAmounts([.memory: 1])], []))
    }
}
