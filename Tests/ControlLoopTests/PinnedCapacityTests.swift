import SchedulingModel
import TestSupport
import Testing

@testable import ControlLoop

@Suite("Pending pods whose affinity names one node")
struct PinnedCapacityTests {
    enum Flaw: CaseIterable {
        case tooLarge, largerThanFree, wrongSelector, missingVolume
    }

    /// A pod that is pinned to `n1`, where 6 of 8 GPUs are free.
    private static func pinned(_ flaw: Flaw?, isByUs: Bool = false, group: String? = nil) -> ObservedPod {
        var state = PodState.gpu(
            "pinned", count: flaw == .tooLarge ? 500 : flaw == .largerThanFree ? 8 : 6, group: group)
        let name = LabelRequirement(key: "metadata.name", .isIn(["n1"]))
        state.constraints.requiredNodeAffinity = NodeSelector([NodeSelectorTerm(fields: [name])])
        if flaw == .wrongSelector { state.constraints.nodeSelector = ["pool": "none"] }
        if flaw == .missingVolume { state.constraints.volumes = .unavailable(claim: "data", why: "does not exist") }
        var pod = ObservedPod(
            state: state, uid: "pinned", version: 1, mechanism: .scheduler, pinnedNode: NodeName("n1"),
            isRecreated: false)
        pod.isPinnedByUs = isByUs
        return pod
    }

    /// When a gated pod of another team is released to `n1`, in seconds; nil if not within 20 minutes.
    private static func release(beside pinned: ObservedPod, check: (ControlLoop) -> Void = { _ in }) -> Int64? {
        var loop = ControlLoop(configuration: .releasingAtOnce)
        let pods = [
            pinned, ObservedPod(state: .gpu("web", count: 2, on: "n1"), uid: "web", version: 1, mechanism: .scheduler),
            ObservedPod(state: .gpu("other", count: 4, priority: -1), uid: "other", version: 1, mechanism: .binding),
        ]
        let groups = pinned.state.group.map { [PodGroup(key: $0, minMember: 1)] } ?? []
        let cluster = ObservedCluster(nodes: [.gpu("n1", count: 8)], pods: pods, groups: groups)
        var (actions, now) = (loop.drive([.leadershipGained, .observed(cluster)], atMillis: 0), Int64(0))
        while !actions.contains(where: { $0.target.key.name == "other" }) {
            guard let next = loop.nextDeadlineMillis, next <= 1_200_000 else { return nil }
            (actions, now) = (loop.drive(.tick, atMillis: next), next)
        }
        check(loop)
        return now / 1000
    }

    @Test("a pod that cannot be bound holds nothing, and gets its reason", arguments: Flaw.allCases, [false, true])
    func cannotBeBound(flaw: Flaw, isDaemon: Bool) {
        var pod = Self.pinned(flaw)
        pod.state.isDaemonOrStaticPod = isDaemon
        let seconds = Self.release(beside: pod) { #expect($0.published?.plan.pending.map(\.pod.name) == ["pinned"]) }
        #expect(seconds == 0)
    }

    @Test("a pod that fits holds its capacity until its scheduler has had half a minute to bind it")
    func fits() { #expect(Self.release(beside: Self.pinned(nil)) == 30) }

    @Test("a copy of a released pod that cannot be bound holds nothing after half a minute", arguments: Flaw.allCases)
    func copied(flaw: Flaw) { #expect(Self.release(beside: Self.pinned(flaw, isByUs: true)) == 30) }

    @Test("a copy of a released pod with any other obstacle holds nothing after ten minutes")
    func otherObstacle() {
        var pod = Self.pinned(nil, isByUs: true)
        pod.state.constraints.nodeFeatures = ["Missing"]
        #expect(Self.release(beside: pod) == 600)
    }

    @Test("a released pod that fits keeps its capacity")
    func released() { #expect(Self.release(beside: Self.pinned(nil, isByUs: true)) == nil) }

    @Test("cycles do not compare a pod that was just released, unless its node leaves")
    func justReleased() {
        var loop = ControlLoop(configuration: .releasingAtOnce)
        let pod = Self.pinned(nil, isByUs: true)
        _ = loop.drive(.observed(ObservedCluster(nodes: [.gpu("n1", count: 8)], pods: [pod])), atMillis: 0)
        #expect(loop.kept.decided.pods.isEmpty && loop.kept.snapshot.pod(pod.state.key)?.node == NodeName("n1"))
        _ = loop.drive(.nodeRemoved(NodeName("n1")), atMillis: 1000)
        #expect(loop.kept.snapshot.pod(pod.state.key)?.schedulingPhase == .invalid("pinned to node n1, which is gone"))
    }

    @Test("a released member of a gang waits ten minutes for the rest of its capacity")
    func member() { #expect(Self.release(beside: Self.pinned(.largerThanFree, isByUs: true, group: "g")) == 600) }
}
