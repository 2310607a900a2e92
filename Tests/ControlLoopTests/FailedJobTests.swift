import ControlLoop
import SchedulingModel
import TestSupport
import Testing

@Suite("A gang of several Jobs")
struct FailedJobTests {
    @Test("the node of a failed Job is kept although the rest seems complete")
    func keepsNode() {
        let owner = OwnerKey(namespace: "ml", name: "JobSet/set")
        func observed(_ state: PodState, version: UInt64 = 1) -> ObservedPod {
            var pod = ObservedPod(state: state, uid: state.key.name, version: version, mechanism: .binding)
            pod.owner = state.group == nil ? nil : owner
            return pod
        }
        var set = PodGroup(key: PodGroupKey(namespace: "ml", name: "set"), minMember: 2)
        set.hasSeparateJobs = true
        let jobs = ["a", "b"].map {
            PodGroup(key: PodGroupKey(namespace: "ml", name: $0), parent: set.key, minMember: 1)
        }
        let members = ["a", "b"].map { observed(.gpu($0, count: 8, on: $0, group: $0)) }
        var world = CapacityWorld(
            nodes: ["a", "b"].map { .gpu($0, count: 8) }, pods: members + [observed(.gpu("newer", count: 1))],
            groups: [set] + jobs, pool: CapacityWorld.pool(maxNodes: 0))
        let state = OwnerState(uid: "set", wantedPods: nil)
        world.loop.receive(OwnerUpdate([owner: state], podEnds: [members[0].state.key: .lost]), atMillis: 0)
        world.events =
            [
                .podRemoved(members[0].state.key, uid: "a"), .groupChanged(PodGroup(key: set.key, minMember: 1)),
                .podChanged(observed(.gpu("b", count: 8, on: "b", group: "set"), version: 2)),
            ] + jobs.map { .groupRemoved($0.key) }
        world.settle()
        #expect(world.actions.isEmpty && world.loop.published?.plan.reservations.map(\.nodes) == [[NodeName("a")]])
    }
}
