import SchedulingCycle
import SchedulingModel

/// Measures how long it takes to explain why a large gang waits, and to find a fix.
enum RefusalBenchmark {
    /// One in eight nodes is empty and the others are full of pods with two GPUs, so 1,600 members fit.
    ///
    /// The solver state is created before the measurement, because the control loop has it from the previous cycle.
    static func run(members: Int, nodes: Int) {
        let bound = Worlds.boundPods(nodes * 4, nodes: nodes).enumerated().filter { $0.offset % nodes % 8 != 0 }
        for axis in [TopologyAxis?.none, .level(0), .level(1)] {
            let (group, pods) = Worlds.gang(members, required: axis)
            let snapshot = ClusterSnapshot(
                nodes: Worlds.nodes(nodes), pods: pods + bound.map(\.element), groups: [group],
                topology: Worlds.topology)
            var compiled = CompiledCluster()
            let planner = Planner()
            var plan = planner.unverifiedPlan(snapshot, on: &compiled)
            let samples = (0..<5).map { _ in
                BerthBenchmarks.nanoseconds { plan = planner.unverifiedPlan(snapshot, on: &compiled) }
            }
            let title = axis.map { "required-level-\($0)" } ?? "anywhere"
            BerthBenchmarks.report("refusal-\(members)x8-\(title)", size: nodes, samples: samples)
            if let pending = plan.pending.first {
                let fix = pending.fix.map { "\($0)" } ?? ""
                print(#"{"name":"refusal-answer","reason":"\#(pending.reason.rawValue)","fix":"\#(fix)"}"#)
            }
        }
    }
}
