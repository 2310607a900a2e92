import ControlLoop
import SchedulerExtender
import SchedulingModel

/// Measures requests of kube-scheduler to the extender about single pods. Each has the names of all nodes, as with
/// `nodeCacheCapable`.
enum ExtenderWorld {
    /// Measures requests for pods in the plan, and for pods that the plan does not have yet.
    static func measure(nodes: Int, pods: Int, calls: Int) {
        let bound = Worlds.boundPods(pods * 3 / 4, nodes: nodes)
        let pending = Worlds.pods(500, seed: 21, prefix: "waiting").filter { !$0.deviceRequests.isEmpty }
        let extender = SchedulerExtender()
        var configuration: ControlLoopConfiguration = .controllerDefaults
        // Nothing answers the loop's calls here.
        (configuration.servesExtender, configuration.storesHolds) = (true, false)
        var loop: ControlLoop = ControlLoop(configuration: configuration)
        let observed = (bound + pending).map {
            ObservedPod(state: $0, uid: "uid-\($0.key.name)", version: 1, mechanism: .scheduler)
        }
        let cluster = ObservedCluster(nodes: Worlds.nodes(nodes), pods: observed, topology: Worlds.topology)
        _ = loop.step([.leadershipGained, .observed(cluster)], atMillis: 0)
        guard let plan = loop.placements else { preconditionFailure("the loop has run no cycle") }
        let uids = Dictionary(uniqueKeysWithValues: observed.map { ($0.state.key, $0.uid) })
        BerthBenchmarks.report(
            "extender-publish", size: nodes,
            samples: (0..<3).map { _ in BerthBenchmarks.nanoseconds { extender.publish(plan, uids: uids) } })
        let names = cluster.nodes.map { "\"\($0.name.rawValue)\"" }.joined(separator: ",")
        let known = pending.map { Self.arguments($0.key.name, names) }
        let unseen = (0..<pending.count).map { Self.arguments("unseen-\($0)", names) }
        for (title, questions) in [("known", known), ("unseen", unseen)] {
            let asked = (0..<calls).map { questions[$0 % questions.count] }
            BerthBenchmarks.report(
                "extender-filter-\(title)", size: nodes,
                samples: asked.map { body in BerthBenchmarks.nanoseconds { _ = try? extender.filter(body) } })
            BerthBenchmarks.report(
                "extender-prioritize-\(title)", size: nodes,
                samples: asked.map { body in BerthBenchmarks.nanoseconds { _ = try? extender.prioritize(body) } })
        }
    }

    private static func arguments(_ pod: String, _ names: String) -> [UInt8] {
        let resources = #"{"limits":{"nvidia.com/gpu":"2"},"requests":{"cpu":"8","nvidia.com/gpu":"2"}}"#
        let text = #"""
            {"Pod":{"metadata":{"name":"\#(pod)","namespace":"bench","uid":"uid-\#(pod)"},"spec":{"containers":\#
            [{"name":"main","image":"x","resources":\#(resources)}]}},"Nodes":null,"NodeNames":[\#(names)]}
            """#
        return Array(text.utf8)
    }
}
