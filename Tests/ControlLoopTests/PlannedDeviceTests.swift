import ControlLoop
import LoopTranscripts
import SchedulingModel
import TestSupport
import Testing

@Suite("Devices planned for a pod")
struct PlannedDeviceTests {
    @Test("are identified by name while the pod is being bound, even if its node publishes others in the meantime")
    func republished() {
        var loop = ControlLoop(configuration: .releasingAtOnce)
        _ = loop.drive(.leadershipGained, atMillis: 0)
        let pod = ObservedPod(state: .claiming("p", 1), uid: "p", version: 1, mechanism: .binding)
        let cluster = ObservedCluster(nodes: [.claimable("n1", .gpus(3))], pods: [pod])
        let actions = loop.drive(.observed(cluster), atMillis: 0)
        guard case .bind(_, let assignment)? = actions.first?.kind else {
            Issue.record("nothing is bound")
            return
        }
        #expect(assignment.allocatedDevices.map(\.device) == ["gpu-2"])

        let names = ["gpu-2", "gpu-1", "gpu-0"]
        let reversed = DeviceInventory(
            devices: names.map { ClaimableDevice(driver: "gpu.nvidia.com", name: $0) },
            selections: [.gpu: SelectedDevices(matching: [0, 1, 2])])
        _ = loop.drive(.nodeChanged(.claimable("n1", reversed)), atMillis: 1)
        #expect(loop.published?.snapshot.pods.first?.claimedDevices.map(\.device) == [0])
        _ = loop.drive(.nodeChanged(.claimable("n1", .gpus(0))), atMillis: 2)
        #expect(loop.published?.snapshot.pods.first?.claimedDevices == [])
        #expect(loop.published?.isAccepted == true)
    }

    @Test("are assumed again if kube-scheduler allocates them, and an assumed one has gone")
    func assumedDeviceGone() {
        var loop = ControlLoop(configuration: .releasingAtOnce)
        let pod = ObservedPod(
            state: .claiming("p", 2, isAllocatedByPlanner: false), uid: "p", version: 1, mechanism: .gate)
        let cluster = ObservedCluster(nodes: [.claimable("n1", .gpus(2))], pods: [pod])
        #expect(loop.drive([.leadershipGained, .observed(cluster)], atMillis: 0).count == 1)
        _ = loop.drive(.nodeChanged(.claimable("n1", .gpus(1))), atMillis: 1)
        #expect(loop.published?.snapshot.pods.first?.claimedDevices == [])
    }

    @Test("must still be free at the release, because a nomination does not reserve them", arguments: [false, true])
    func takenDuringNomination(isTaken: Bool) throws {
        var loop = ControlLoop(configuration: .controller)
        var pod = ObservedPod(
            state: .claiming("p", 2, isAllocatedByPlanner: false), uid: "p", version: 1, mechanism: .gate)
        let cluster = ObservedCluster(nodes: [.claimable("n1", .gpus(2))], pods: [pod])
        let nomination = try #require(loop.drive([.leadershipGained, .observed(cluster)], atMillis: 0).first)
        (pod.state.nominatedNode, pod.version) = (NodeName("n1"), 2)
        let rival = ObservedPod(
            state: .claiming("rival", 1, on: "n1", holding: [0]), uid: "rival", version: 1, mechanism: .scheduler)
        let events: [Event] =
            (isTaken ? [.podChanged(rival)] : []) + [.finished(nomination.id, .succeeded), .podChanged(pod)]
        let actions = loop.drive(events, atMillis: 10) + loop.drive(.tick, atMillis: 200)
        #expect(actions.contains { if case .release = $0.kind { true } else { false } } == !isTaken)
    }

    @Test("are allocated one pod after the other if the pods need different ones", arguments: [false, true])
    func inTurn(needsPair: Bool) {
        var loop = ControlLoop(configuration: .releasingAtOnce)
        var pods = [("any", 1), ("two", 2)].map { name, count in
            ObservedPod(
                state: .claiming(name, count, isAllocatedByPlanner: false), uid: name, version: 1, mechanism: .gate)
        }
        if needsPair {
            pods[1].state.constraints.deviceClaims[0].constraints = [
                .init(attribute: "resource.kubernetes.io/pcieRoot", rule: .equal)
            ]
        }
        let cluster = ObservedCluster(nodes: [.claimable("n1", .gpus(3))], pods: pods)
        let first = loop.drive([.leadershipGained, .observed(cluster)], atMillis: 0)
        #expect(first.map(\.target.uid).sorted() == (needsPair ? ["two"] : ["any", "two"]))
        var (waiting, pinned) = (loop, pods[1])
        (pinned.mechanism, pinned.pinnedNode, pinned.version) = (.scheduler, NodeName("n1"), 2)
        #expect(waiting.drive(.podChanged(pinned), atMillis: 0).isEmpty)
        // The wait ends even if kube-scheduler never binds the first pod.
        #expect(waiting.drive(.tick, atMillis: 30_000).map(\.target.uid) == (needsPair ? ["any"] : []))
        let bound = ObservedPod(
            state: .claiming("two", 2, on: "n1", holding: [0, 1]), uid: "two", version: 2, mechanism: .scheduler)
        #expect(loop.drive(.podChanged(bound), atMillis: 1).map(\.target.uid) == (needsPair ? ["any"] : []))
    }
}
