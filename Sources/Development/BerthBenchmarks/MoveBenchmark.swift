import SchedulingCycle
import SchedulingModel

/// Measures the search for the moves that give a gang the fewest racks.
enum MoveBenchmark {
    /// Jobs of one or two nodes use 95 % of the nodes. The free ones come in ones and twos.
    static func run(members: Int, nodes count: Int) {
        let (nodes, (gang, waiting)) = (Worlds.nodes(count), Worlds.gang(members, required: nil))
        var (groups, pods, generator) = ([gang], waiting, SeededGenerator(seed: 9))
        var (next, freeCount) = (0, 0)
        while next < count {
            let isFree = freeCount * 20 < next
            let size = min(count - next, generator.pick(isFree ? [1, 2] : [1, 1, 1, 1, 1, 1, 2, 2]))
            defer { next += size }
            guard !isFree else {
                freeCount += size
                continue
            }
            let key = PodGroupKey(namespace: "bench", name: "job-\(next)")
            if size > 1 { groups.append(PodGroup(key: key, minMember: size)) }
            for rank in 0..<size {
                var pod = waiting[rank]
                pod.key = PodKey(namespace: "bench", name: "\(key.name)-\(rank)")
                (pod.group, pod.schedulingPhase) = (size > 1 ? key : nil, .bound(nodes[next + rank].name))
                pods.append(pod)
            }
        }
        let snapshot: ClusterSnapshot = ClusterSnapshot(
            nodes: nodes, pods: pods, groups: groups, topology: Worlds.topology)
        let planner: Planner = Planner()
        var compiled: CompiledCluster = CompiledCluster()
        let plan: Plan = planner.unverifiedPlan(snapshot, on: &compiled)
        // Every job may move.
        func search() -> Int {
            var search = MoveSearch(compiled, after: plan, avoidingSpot: [], planner.configuration, atSeconds: 1)
            return search.move(for: gang.key) { _ in true }?.steps.count ?? 0
        }
        var movedCount = 0
        BerthBenchmarks.report(
            "moves-for-\(members)x8", size: count,
            samples: (0..<20).map { _ in BerthBenchmarks.nanoseconds { movedCount = search() } })
        print(#"{"name":"moves-answer","movedPods":\#(movedCount)}"#)
    }
}
