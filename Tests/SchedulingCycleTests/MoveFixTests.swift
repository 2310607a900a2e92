import SchedulingCycle
import SchedulingModel
import TestSupport
import Testing

@Suite("Which pods a fix asks to move")
struct MoveFixTests {
    @Test("a pod with a controller is moved rather than one without", arguments: [true, false], ["a", "b"])
    func prefersRecreated(forGang: Bool, bare: String) throws {
        var cluster = QueuedCluster(nodes: 2)
        for (name, node) in [("a", "n0"), ("b", "n1")] {
            cluster.run(name, 2, on: node) { $0.stopCost = StopCost(name == bare ? .noController : .replica) }
        }
        if forGang { cluster.gang("g", nodes: 1, hours: 1) } else { cluster.wait("large", 8, hours: 1) }
        let (pod, node) = bare == "a" ? ("b", "n0") : ("a", "n1")
        #expect(
            try cluster.plan().pending.first?.fix
                == .movePods(pods: [PodKey(namespace: "ml", name: pod)], to: [NodeName(node)]))
    }
}
