import ControlLoop
import SchedulingModel

/// Measures the controller's loop in a cluster with few changes: its cycles, and the analyses beside them.
enum CycleBenchmark {
    /// A leader whose bindings succeed at once.
    private struct World: LoopWorld {
        var loop: ControlLoop = ControlLoop(configuration: .controllerDefaults)
        var events: [Event] = []
        var records: RecordsInMemory = RecordsInMemory()
        var nowMillis: Int64 = 0
        var boundCount: Int = 0

        mutating func perform(_ action: Action) {
            guard case .bind(_, let assignment) = action.kind, var pod = self.loop.pod(action.target.key) else {
                return
            }
            pod.state.schedulingPhase = .bound(assignment.node)
            pod.state.holdDevices(of: assignment)
            pod.version += 1
            self.boundCount += 1
            self.events += [.finished(action.id, .succeeded), .podChanged(pod)]
        }

        /// The controller runs it on another thread, so it is no part of a cycle's time.
        mutating func analysis() -> Analysis? { nil }

        mutating func analyze() {
            guard let request = self.loop.takeAnalysisRequest(atMillis: self.nowMillis) else { return }
            self.loop.receive(request.run())
            self.events = [.tick]
            self.settle()
        }
    }

    /// Every node has three running pods. In each round one of them ends, and one new pod is created and bound.
    static func run(nodes: Int, cycles: Int) {
        let bound: [ObservedPod] = Worlds.boundPods(nodes * 3, nodes: nodes).map(Self.observed)
        var world: World = World()
        world.events = [
            .leadershipGained,
            .observed(ObservedCluster(nodes: Worlds.nodes(nodes), pods: bound, topology: Worlds.topology)),
        ]
        world.settle()
        world.analyze()
        var (placements, analyses) = ([Int64](), [Int64]())
        for cycle in 0..<cycles {
            let ended: ObservedPod = bound[cycle * 7]
            world.nowMillis += 1000
            world.events = [
                .podRemoved(ended.state.key, uid: ended.uid), .podChanged(Self.observed(Self.newcomer(cycle))),
            ]
            placements.append(BerthBenchmarks.nanoseconds { world.settle() })
            analyses.append(BerthBenchmarks.nanoseconds { world.analyze() })
        }
        precondition(world.boundCount == cycles, "\(world.boundCount) of \(cycles) new pods were bound")
        BerthBenchmarks.report("control-loop-cycle", size: nodes, samples: placements)
        BerthBenchmarks.report("control-loop-analysis", size: nodes, samples: analyses)
    }

    private static func observed(_ pod: PodState) -> ObservedPod {
        ObservedPod(state: pod, uid: "uid-\(pod.key.name)", version: 1, mechanism: .binding)
    }

    private static func newcomer(_ number: Int) -> PodState {
        var pod = Worlds.boundPods(1, nodes: 1)[0]
        pod.key = PodKey(namespace: "bench", name: "new-\(number)")
        pod.schedulingPhase = .pending
        return pod
    }
}
