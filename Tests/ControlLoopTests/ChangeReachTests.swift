import ControlLoop
import SchedulingModel
import TestSupport
import Testing

/// Two GPU nodes, each with 6 of 8 GPUs in use, a node without GPUs, and waiting pods.
private struct World {
    var loop: ControlLoop
    private var version: UInt64 = 1

    static let gang = PodGroup(key: PodGroupKey(namespace: "ml", name: "gang"), minMember: 3)
    static let members = (0..<3).map { PodState.gpu("member-\($0)", count: 8, group: "gang") }
    static let apart = PodAffinityTerm(selector: LabelSelector([]), namespaces: nil, topologyKey: "zone")

    init(waiting: [PodState], autoscaler: OtherAutoscaler? = nil) {
        var configuration = ControlLoopConfiguration.releasingAtOnce
        configuration.epochMillis = 100_000_000
        self.loop = ControlLoop(configuration: configuration)
        self.loop.use(autoscaler)
        let running: [PodState] = [
            .gpu("job-a", count: 6, on: "a"), .gpu("job-b", count: 6, on: "b"), .gpu("web", count: 0, on: "cpu"),
        ]
        let cluster = ObservedCluster(
            nodes: [.gpu("a", count: 8), .gpu("b", count: 8), .gpu("cpu", count: 0)],
            pods: (running + waiting).map { ObservedPod(state: $0, uid: $0.key.name, version: 1, mechanism: .binding) },
            groups: waiting.contains { $0.group != nil } ? [Self.gang] : [])
        _ = self.loop.drive([.leadershipGained, .observed(cluster)], atMillis: 0)
    }

    /// Applies the event, and shows the bindings that follow. Returns whether the analysis may be put off.
    mutating func isRoutine(after event: Event) -> Bool {
        self.bind(self.loop.step([event], atMillis: 0).actions)
        #expect(self.loop.wantsAnalysis)
        return self.loop.isAnalysisRoutine
    }

    mutating func isRoutine(after pod: PodState) -> Bool { self.isRoutine(after: self.change(to: pod)) }

    mutating func change(to pod: PodState) -> Event {
        self.version += 1
        return .podChanged(ObservedPod(state: pod, uid: pod.key.name, version: self.version, mechanism: .binding))
    }

    mutating func bind(_ actions: [Action]) {
        for case .bind(let target, let assignment) in actions.map(\.kind) {
            guard var pod = self.loop.pod(target.key)?.state else { continue }
            pod.schedulingPhase = .bound(assignment.node)
            let event = self.change(to: pod)
            self.bind(self.loop.step([event], atMillis: 0).actions)
        }
    }

    mutating func analyze() { _ = self.loop.drive(.tick, atMillis: 0) }
}

extension Event {
    fileprivate static func end(_ name: String) -> Event { .podRemoved(PodKey(namespace: "ml", name: name), uid: name) }
}

extension PodState {
    fileprivate func changed(_ change: (inout PodState) -> Void) -> PodState {
        var pod = self
        change(&pod)
        return pod
    }
}

@Suite("While work waits, an analysis")
struct ChangeReachTests {
    private static let queued = PodState.gpu("queued", count: 8)
    private static let onCPUNode = PodState.gpu("new", count: 0, on: "cpu")

    @Test(
        "is put off only for the pods that cannot matter to a GPU job",
        arguments: [
            (Self.onCPUNode, true), (.gpu("new", count: 0, on: "a"), false), (.gpu("new", count: 1), false),
            (Self.onCPUNode.changed { $0.constraints.requiredPodAntiAffinity = [World.apart] }, false),
            (Self.onCPUNode.changed { $0.isDaemonOrStaticPod = true }, false),
            (PodState.gpu("new", count: 0).changed { $0.constraints.nodeSelector = ["no": "node"] }, false),
        ])
    func queuedJob(pod: PodState, isRoutine: Bool) {
        var world = World(waiting: [Self.queued])
        #expect(world.isRoutine(after: pod) == isRoutine)
    }

    @Test(
        "is not put off for a waiting pod that can use any node, looks at other pods, or is held back",
        arguments: [
            Self.queued.changed { $0.schedulingPhase = .delayed },
            Self.queued.changed { $0.schedulingPhase = .invalid("pinned to a full node") },
            PodState.gpu("queued", count: 0).changed { $0.requests[.cpu] = 1 << 40 },
            Self.queued.changed { $0.constraints.requiredPodAntiAffinity = [World.apart] },
        ])
    func otherPods(waiting: PodState) {
        var world = World(waiting: [Self.queued.changed { $0.key = PodKey(namespace: "ml", name: "other") }, waiting])
        #expect(world.isRoutine(after: .end("web")) == false)
    }

    @Test(
        "is put off for a gang that never fits, until the gang or the nodes change",
        arguments: [
            (Event.end("job-a"), true), (.end("member-0"), false), (.nodeChanged(.gpu("c", count: 4)), false),
            (.groupChanged(PodGroup(key: World.gang.key, minMember: 2)), false),
        ])
    func neverFits(event: Event, isRoutine: Bool) {
        var world = World(waiting: World.members)
        #expect(world.isRoutine(after: event) == isRoutine)
    }

    @Test("is not put off for that gang if an autoscaler may add the nodes that it lacks")
    func autoscaler() {
        var world = World(waiting: World.members, autoscaler: OtherAutoscaler(name: "Karpenter", pools: []))
        #expect(world.isRoutine(after: .end("job-a")) == false)
    }

    @Test("is put off for a pod behind another gate, until that gate opens")
    func otherGate() {
        var world = World(waiting: [Self.queued.changed { $0.schedulingPhase = .gatedElsewhere(gate: "kueue") }])
        #expect(world.isRoutine(after: .gpu("new", count: 1)) == true)
        #expect(world.isRoutine(after: Self.queued) == false)
    }

    @Test("is not put off for a failing launcher, although it has no GPUs")
    func launcher() {
        var world = World(waiting: World.members)
        var pod = ObservedPod(state: Self.onCPUNode, uid: "launcher", version: 1, mechanism: .binding)
        pod.launcher = Launcher(of: World.gang.key, isFailing: true)
        #expect(world.isRoutine(after: .podChanged(pod)) == false)
    }

    @Test("follows the binding of a pod that has waited")
    func binding() {
        var world = World(waiting: World.members + [Self.queued])
        let actions = world.loop.drive(.end("job-a"), atMillis: 0)
        world.bind(actions)
        #expect(world.loop.pod(Self.queued.key)?.state.node != nil)
        #expect(world.loop.wantsAnalysis && !world.loop.isAnalysisRoutine)
        world.analyze()
        #expect(world.isRoutine(after: .end("job-b")) == true)
    }

    @Test("follows a change that came while the first analysis of a waiting pod ran")
    func changeDuringAnalysis() throws {
        var world = World(waiting: [])
        #expect(world.isRoutine(after: Self.queued) == false)
        let request = world.loop.takeAnalysisRequest(atMillis: 0)
        _ = world.isRoutine(after: .gpu("new", count: 1))
        world.loop.receive(try #require(request).run())
        #expect(world.isRoutine(after: .tick) == false)
    }

    @Test("that is put off finds the same queue, and the same reasons and fixes for all that can fit")
    func sameAnswers() throws {
        var putOffCount = 0
        for seed in UInt64(0)..<20 {
            var random = SeededGenerator(seed: seed)
            var world = World(waiting: random.pick([World.members, [Self.queued], World.members + [Self.queued]]))
            var names = ["job-a", "job-b", "web"]
            for step in 0..<25 {
                let before = try #require(world.loop.published).plan
                let event: Event
                if !names.isEmpty, random.once(in: 2) {
                    event = .end(names.remove(at: random.int(in: 0...names.count - 1)))
                } else {
                    let (count, name) = (random.pick([0, 0, 0, 1, 4, 8, 9]), "pod-\(step)")
                    event = world.change(
                        to: .gpu(name, count: count, on: count == 0 && random.once(in: 2) ? "cpu" : nil))
                    names.append(name)
                }
                let isRoutine = world.isRoutine(after: event)
                let actions = world.loop.drive(.tick, atMillis: 0)
                if isRoutine, !before.pending.isEmpty {
                    putOffCount += 1
                    let after = try #require(world.loop.published).plan
                    #expect(actions.isEmpty && after.queue == before.queue, "seed \(seed), step \(step)")
                    #expect(after.pending.map(\.pod) == before.pending.map(\.pod))
                    let fitting = before.queue.filter { $0.start != .unknown(.doesNotFit) }.flatMap(\.pods)
                    for (old, new) in zip(before.pending, after.pending) where fitting.contains(old.pod) {
                        #expect(old.reason == new.reason && old.fix == new.fix, "seed \(seed), step \(step)")
                    }
                }
                world.bind(actions)
                world.analyze()
            }
        }
        #expect(putOffCount > 100)
    }
}
