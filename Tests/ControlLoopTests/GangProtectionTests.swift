import ControlLoop
import SchedulingModel
import TestSupport
import Testing

@Suite("Gangs on Karpenter's nodes")
struct GangProtectionTests {
    @Test("only members on nodes that Karpenter consolidates are protected from it", arguments: [true, false])
    func protects(isKarpenters: Bool) {
        let labels = ["karpenter.sh/nodepool": "gpu", isKarpenters ? "team" : NodePool.label: "gpus"]
        let pods = [PodState.gpu("member", count: 4, group: "g"), .gpu("single", count: 4)]
        let world = CapacityWorld(
            nodes: [.gpu("a", count: 8, labels: labels)],
            pods: pods.map { ObservedPod(state: $0, uid: $0.key.name, version: 1, mechanism: .binding) },
            groups: [PodGroup(key: PodGroupKey(namespace: "ml", name: "g"), minMember: 1)])
        var marks: [String: Bool] = [:]
        for case .bind(let target, let assignment) in world.actions.map(\.kind) {
            marks[target.key.name] = assignment.needsProtection
        }
        #expect(marks == ["member": isKarpenters, "single": false])
    }
}
