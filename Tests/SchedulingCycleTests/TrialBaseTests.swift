import SchedulingCycle
import SchedulingModel
import TestSupport
import Testing

@Suite("A trial that starts from a compiled cluster")
struct TrialBaseTests {
    /// Any of a few nodes and pods, so that two clusters share some, and differ in the size or place of others.
    private static func cluster(_ random: inout SeededGenerator) -> ClusterSnapshot {
        let names = (0..<8).map { "n\($0)" }.filter { _ in random.int(in: 0...3) > 0 }
        let nodes = names.map { NodeState.gpu($0, count: random.int(in: 0...5) > 0 ? 8 : 4) }
        var pods = names.filter { _ in random.int(in: 0...1) > 0 }.map {
            PodState.gpu("on-\($0)", count: random.int(in: 1...4), on: $0)
        }
        for index in 0..<10 where random.int(in: 0...2) > 0 {
            pods.append(.gpu("p\(index)", count: random.int(in: 1...6), group: index < 3 ? "gang" : nil))
        }
        let gang = PodGroup(key: PodGroupKey(namespace: "ml", name: "gang"), minMember: random.int(in: 1...3))
        return ClusterSnapshot(nodes: nodes, pods: pods, groups: [gang])
    }

    @Test(
        "decides as one that compiles its own cluster, whatever the base has seen before",
        arguments: 0..<20 as Range<UInt64>)
    func sameAnswers(seed: UInt64) throws {
        var (random, base) = (SeededGenerator(seed: seed), TrialBase())
        let configuration = PlannerConfiguration()
        for _ in 0..<5 {
            base.prepare(for: Self.cluster(&random), configuration.queue)
            let snapshot = Self.cluster(&random)
            let trial = try Trial(after: Plan(), of: snapshot, configuration, atSeconds: 0, base: base).plan()
            #expect(try trial == Trial(snapshot, configuration, atSeconds: 0).plan())
        }
    }
}
