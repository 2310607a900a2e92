import ControlLoop
import ExtenderDecisions
import SchedulingCycle
import SchedulingModel
import TestSupport
import Testing

@Suite("Packing by each mechanism")
struct MechanismTests {
    enum Mechanism: CaseIterable {
        case binding
        case gate
        /// kube-scheduler asks the extender before Berth's watch has shown the pod.
        case extender
    }

    private static let nodes: [NodeState] = (0..<8).map { .gpu("n\($0)", count: 8) }

    /// The nodes of pods of 1 to 8 GPUs and 4 to 90 cores that arrive one by one.
    private static func placements(by mechanism: Mechanism, seed: UInt64) -> [NodeName?] {
        var configuration = ControlLoopConfiguration()
        configuration.worksInBackground = true
        var loop = ControlLoop(configuration: configuration)
        _ = loop.step([.leadershipGained, .observed(ObservedCluster(nodes: Self.nodes))], atMillis: 0)
        var generator = SeededGenerator(seed: seed)
        return (0..<32).map { number in
            let (gpus, cores) = generator.pick([(1, 4), (1, 4), (1, 30), (2, 8), (2, 45), (4, 16), (8, 90)])
            var pod = ObservedPod(
                state: .gpu("p\(number)", count: gpus), uid: "p\(number)", version: 1,
                mechanism: mechanism == .binding ? .binding : mechanism == .gate ? .gate : .scheduler)
            pod.state.requests[.cpu] = Int64(cores) * 1000
            let node = mechanism == .extender ? Self.ask(loop, about: pod) : Self.decide(&loop, on: pod)
            pod.version = 2
            if let node { pod.state.schedulingPhase = .bound(node) }
            if let node, mechanism == .gate { Self.pin(&pod, to: node) }
            _ = loop.step([.podChanged(pod)], atMillis: 0)
            return node
        }
    }

    private static func decide(_ loop: inout ControlLoop, on pod: ObservedPod) -> NodeName? {
        switch loop.step([.podChanged(pod)], atMillis: 0).actions.first?.kind {
        case .bind(_, let assignment), .release(_, let assignment): assignment.node
        default: nil
        }
    }

    private static func ask(_ loop: ControlLoop, about pod: ObservedPod) -> NodeName? {
        guard var view = loop.placements.map({ ExtenderView($0, uids: loop.podUIDs) }),
            case .pod(let guest) = view.subject(uid: pod.uid, pod.state)
        else { return nil }
        let scores = view.scores(of: guest, on: Array(Self.nodes.indices))
        return scores.firstIndex(of: 10).map { Self.nodes[$0].name }
    }

    private static func pin(_ pod: inout ObservedPod, to node: NodeName) {
        let name = LabelRequirement(key: "metadata.name", .isIn([node.rawValue]))
        pod.state.constraints.requiredNodeAffinity = NodeSelector([NodeSelectorTerm(labels: [], fields: [name])])
        (pod.mechanism, pod.pinnedNode, pod.isPinnedByUs) = (.scheduler, node, true)
    }

    @Test("the gate and the extender choose the same nodes as Berth's own binding", arguments: UInt64(1)...2)
    func equal(seed: UInt64) {
        let bound = Self.placements(by: .binding, seed: seed)
        #expect(Set(bound.compactMap(\.self)).count == Self.nodes.count)
        #expect(Self.placements(by: .gate, seed: seed) == bound)
        #expect(Self.placements(by: .extender, seed: seed) == bound)
    }
}
