package import ControlLoop
import SchedulingCycle
import SchedulingModel

/// Berth's own policy in the benchmark: the controller's loop with its default settings, which gets one pod after
/// another. This type plays the API server, and kube-scheduler for released pods.
///
/// A pod that fits nowhere stays pending.
public struct BerthReplayPolicy: ReplayPolicy, ChurnPolicy {
    private var loop: ControlLoop
    private let mechanism: ObservedPod.PlacementMechanism
    private let cluster: OpenbSnapshot
    private var nowMillis: Int64 = 0
    private var version: UInt64 = 0

    /// The controller's settings if there is no `berth.yaml`.
    package static var configuration: ControlLoopConfiguration {
        var configuration = ControlLoopConfiguration()
        configuration.worksInBackground = true
        configuration.nominatesReleases = true
        configuration.planner.preempts = true
        configuration.planner.queue = .standard
        return configuration
    }

    /// - Parameter usesGate: Whether the pods wait behind Berth's gate. If not, Berth binds them.
    public init(_ trace: OpenbTrace, _ sequence: ArrivalSequence, usesGate: Bool = false) {
        self.loop = ControlLoop(configuration: Self.configuration)
        self.mechanism = usesGate ? .gate : .binding
        self.cluster = OpenbSnapshot(trace, sequence)
        let nodes = ObservedCluster(nodes: self.cluster.snapshot.nodes)
        _ = self.loop.apply([.leadershipGained, .observed(nodes)], atMillis: 0)
    }

    public mutating func place(arrival: Int, pod: Int) -> ReplayPlacement? {
        self.nowMillis += 100
        var pod = ObservedPod(
            state: self.cluster.snapshot.pods[arrival], uid: "\(arrival)", version: 0,
            mechanism: self.mechanism)
        var placed: Assignment?
        var actions = self.show(pod)
        while let action = actions.popLast() {
            switch action.kind {
            case .nominate(_, let node): pod.state.nominatedNode = node
            case .bind(_, let assignment), .release(_, let assignment):
                placed = assignment
                Self.bind(&pod, by: assignment)
            case .evict, .read: continue
            }
            actions += self.show(pod, after: [.finished(action.id, .succeeded)])
        }
        guard let placed, let node = self.cluster.snapshot.nodeIndex(of: placed.node) else { return nil }
        return ReplayPlacement(node: self.cluster.nodeByIndex[node], gpus: placed.devices.map(\.index).sorted())
    }

    package mutating func remove(arrival: Int, pod: Int, from placement: ReplayPlacement) {
        let key = self.cluster.snapshot.pods[arrival].key
        _ = self.loop.apply([.podRemoved(key, uid: "\(arrival)")], atMillis: self.nowMillis)
    }

    /// Passes a new version of the pod to the loop, as the watch does.
    private mutating func show(_ pod: ObservedPod, after events: [Event] = []) -> [Action] {
        self.version += 1
        var pod = pod
        pod.version = self.version
        return self.loop.apply(events + [.podChanged(pod)], atMillis: self.nowMillis)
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
