import SchedulingModel
import TestSupport
import Testing

@testable import PlacementSolver

@Suite("The groups of an updated state")
struct GroupTreeUpdateTests {
    @Test(
        "equal fresh ones after pods and groups come, go and move in any order", arguments: 0..<UInt64(30),
        [false, true])
    func equalsFresh(seed: UInt64, hasFixedSlots: Bool) {
        var generator = SeededGenerator(seed: seed)
        let groups = (0..<5).map { PodGroupKey(namespace: "ml", name: "g\($0)") }
        var state = SolverState(ClusterSnapshot(nodes: [.gpu("n", count: 8)], pods: [.gpu("stays", count: 1)]))
        if hasFixedSlots { state = SolverState(state.snapshot.withFixedSlots) }
        for step in 0..<40 {
            var changes = SnapshotChanges()
            for key in groups where generator.once(in: 6) {
                let parent = generator.once(in: 3) ? generator.pick(groups) : nil
                let group = generator.once(in: 4) ? nil : PodGroup(key: key, parent: parent, minMember: 1)
                changes.note(group, for: key, before: state.snapshot.group(key))
            }
            let existing = (state.snapshot.groups + changes.changedGroups).map(\.key)
            for number in 0..<8 where generator.once(in: 3) {
                var pod = PodState.gpu("p\(number)", count: 1)
                pod.group = generator.pick(existing.isEmpty || generator.once(in: 20) ? groups : existing)
                pod.rank = generator.pick([nil, 0, 1, 2])
                if generator.once(in: 5) { pod.group = nil }
                if generator.once(in: 3) { changes.removedPods.append(pod.key) } else { changes.pods.append(pod) }
            }
            #expect(state.update(changes) == .inPlace)
            #expect(state.groups.isEqual(to: GroupTree(state.snapshot)), "step \(step)")
        }
    }
}
