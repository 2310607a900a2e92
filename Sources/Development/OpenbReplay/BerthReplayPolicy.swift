public import ControlLoop
import SchedulingCycle
import SchedulingModel

/// Berth's own policy in the benchmark: the controller's loop with its default settings, which gets one pod after
/// another. This type plays the API server, and kube-scheduler for released pods.
///
/// A pod that fits nowhere stays pending.
public struct BerthReplayPolicy: ReplayPolicy, ChurnPolicy, LoopWorld {
    package var loop = ControlLoop(configuration: .controllerDefaults)
    package var events: [Event] = []
    package var records = RecordsInMemory()
    private let mechanism: ObservedPod.PlacementMechanism
    private let cluster: OpenbSnapshot
    package private(set) var nowMillis: Int64 = 0
    /// The result for the pod that has just arrived.
    private var placed: Assignment?

    /// - Parameter usesGate: Whether the pods wait behind Berth's gate. If not, Berth binds them.
    public init(_ trace: OpenbTrace, _ sequence: ArrivalSequence, usesGate: Bool = false) {
        self.mechanism = usesGate ? .gate : .binding
        self.cluster = OpenbSnapshot(trace, sequence)
        let nodes = ObservedCluster(nodes: self.cluster.snapshot.nodes)
        self.events = [.leadershipGained, .observed(nodes)]
        self.settle()
    }

    public mutating func place(arrival: Int, pod: Int) -> ReplayPlacement? {
        self.nowMillis += 100
        let pod = ObservedPod(
            state: self.cluster.snapshot.pods[arrival], uid: "\(arrival)", version: 0,
            mechanism: self.mechanism)
        self.events = [.podChanged(pod)]
        self.settle()
        guard let placed = self.placed.take(), let node = self.cluster.snapshot.nodeIndex(of: placed.node) else {
            return nil
        }
        return ReplayPlacement(node: self.cluster.nodeByIndex[node], gpus: placed.devices.map(\.index).sorted())
    }

    package mutating func remove(arrival: Int, pod: Int, from placement: ReplayPlacement) {
        let key = self.cluster.snapshot.pods[arrival].key
        self.events = [.podRemoved(key, uid: "\(arrival)")]
        self.settle()
    }

    /// Single pods of one priority need no analysis.
    package mutating func analysis() -> Analysis? { nil }

    package mutating func perform(_ action: Action) {
        guard var pod = self.loop.pod(action.target.key) else { return }
        switch action.kind {
        case .nominate(_, let node): pod.state.nominatedNode = node
        case .bind(_, let assignment), .release(_, let assignment):
            self.placed = assignment
            Self.bind(&pod, by: assignment)
        case .evict, .read: return
        }
        pod.version += 1
        self.events += [.finished(action.id, .succeeded), .podChanged(pod)]
    }

    private static func bind(_ pod: inout ObservedPod, by assignment: Assignment) {
        pod.state.schedulingPhase = .bound(assignment.node)
        pod.state.nominatedNode = nil
        pod.state.holdDevices(of: assignment)
        guard pod.mechanism == .gate else { return }
        let pin = LabelRequirement(key: "metadata.name", .isIn([assignment.node.rawValue]))
        let terms = pod.state.constraints.requiredNodeAffinity?.terms ?? [NodeSelectorTerm(labels: [])]
        pod.state.constraints.requiredNodeAffinity = NodeSelector(
            terms.map { NodeSelectorTerm(labels: $0.labels, fields: [pin]) })
        (pod.mechanism, pod.pinnedNode, pod.isPinnedByUs) = (.scheduler, assignment.node, true)
    }
}
