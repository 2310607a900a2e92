import ControlLoop
import SchedulingCycle
import SchedulingModel
import TestSupport
import Testing

@Suite("Moving pods so that a gang starts")
struct MovesForGangsTests {
    private static let epoch: Int64 = 1_000_000

    private static func pod(
        _ name: String, _ count: Int, on node: String? = nil, group: String? = nil, created: Int64 = Self.epoch - 600
    ) -> ObservedPod {
        var state = PodState.gpu(name, count: count, on: node, created: created, group: group)
        if name == "successor" { state.controllerName = "small" }
        return ObservedPod(state: state, uid: name, version: 1, mechanism: .binding, isRecreated: true)
    }

    private static func gang(_ name: String) -> PodGroup {
        PodGroup(key: PodGroupKey(namespace: "ml", name: name), minMember: 1)
    }

    /// `small` on node `a` is all that keeps the gang from starting, and it fits beside `fixed` on node `b`.
    private static func world(movesPods: Bool = true, _ edit: (inout ObservedPod) -> Void = { _ in }) -> CapacityWorld {
        var configuration = CapacityWorld.configuration()
        configuration.planner.queue.moves = movesPods ? .enabled : .withCheckpoints
        var (small, fixed) = (Self.pod("small", 2, on: "a"), Self.pod("fixed", 4, on: "b"))
        fixed.state.refusesDisruption = true
        edit(&small)
        return CapacityWorld(
            nodes: [.gpu("a", count: 8), .gpu("b", count: 8)], pods: [small, fixed, Self.pod("g-0", 8, group: "g")],
            groups: [Self.gang("g")], pool: CapacityWorld.pool(maxNodes: 0), holdsAnalyses: true,
            configuration: configuration)
    }

    /// Runs an analysis, and returns the evictions and bindings since the last call.
    private static func analyse(_ world: inout CapacityWorld) -> [String] {
        if let request = world.loop.takeAnalysisRequest(atMillis: world.now) { world.loop.receive(request.run()) }
        world.apply(.tick)
        return exchange(&world.actions, with: []).compactMap { action in
            switch action.kind {
            case .evict(let target, .moved(let gang)): "move \(target.key.name) for \(gang.name)"
            case .bind(let target, let place): "bind \(target.key.name) \(place.node)"
            case .evict, .release, .read: "\(action.kind)"
            case .nominate: nil
            }
        }
    }

    @Test("moves a pod, keeps its node from its successor, and does not move the successor")
    func moves() {
        var world = Self.world()
        #expect(Self.analyse(&world) == ["move small for g"])
        var successor = Self.pod("successor", 2, created: Self.epoch)
        world.apply(.podChanged(successor))
        #expect(Self.analyse(&world) == ["bind successor b"])
        world.apply(.podRemoved(PodKey(namespace: "ml", name: "small"), uid: "small"))
        #expect(Self.analyse(&world) == ["bind g-0 a"])

        // Now a move of the successor back to node `a` would let the next gang start on `b`.
        (successor.state.schedulingPhase, successor.version) = (.bound(NodeName("b")), 2)
        var rest = Self.pod("rest", 4, on: "a")
        rest.isRecreated = false
        world.apply(
            ["g-0", "fixed"].map { .podRemoved(PodKey(namespace: "ml", name: $0), uid: $0) } + [
                .podChanged(successor), .podChanged(rest), .groupChanged(Self.gang("next")),
                .podChanged(Self.pod("next-0", 8, group: "next")),
            ])
        #expect(Self.analyse(&world).isEmpty)
        world.now += world.loop.configuration.restMillis
        world.apply(.podChanged(Self.pod("news", 0, on: "a")))
        #expect(Self.analyse(&world) == ["move successor for next"])
    }

    @Test(
        "a job without checkpoints moves only if it repeats less than the gang has waited",
        arguments: [600, 72_000] as [Int64])
    func repeatedWork(secondsRun: Int64) {
        var world = Self.world {
            $0.state.stopCost = StopCost(.noCheckpoints)
            $0.state.runTime.startSeconds = Self.epoch - secondsRun
        }
        #expect(Self.analyse(&world).isEmpty)
        world.pass(90_000)
        #expect(Self.analyse(&world) == (secondsRun == 600 ? ["move small for g"] : []))
    }

    @Test("marks the successor although the watch shows the eviction late")
    func lateWatch() {
        var world = Self.world()
        _ = Self.analyse(&world)
        var evicted = Self.pod("small", 2, on: "a")
        (evicted.version, evicted.wasEvicted, evicted.state.isTerminating) = (2, true, true)
        world.now += 10_000
        world.apply([.podChanged(evicted), .podChanged(Self.pod("successor", 2, created: Self.epoch))])
        #expect(world.actions.contains { if case .bind(_, let place) = $0.kind { place.followsMove } else { false } })
    }

    @Test("marks the successor, and a restarted loop does not move a marked pod")
    func restart() {
        var world = Self.world()
        _ = Self.analyse(&world)
        world.apply(.podChanged(Self.pod("successor", 2, created: Self.epoch)))
        let marks = world.actions.compactMap {
            if case .bind(_, let place) = $0.kind { place.followsMove } else { nil }
        }
        #expect(marks == [true])

        var restarted = Self.world { $0.followsMove = true }
        #expect(Self.analyse(&restarted).isEmpty)
        restarted.now += restarted.loop.configuration.restMillis
        restarted.apply(.podChanged(Self.pod("news", 0, on: "a")))
        #expect(Self.analyse(&restarted) == ["move small for g"])
    }

    @Test("moves nothing unless it is turned on")
    func off() {
        var world = Self.world(movesPods: false)
        #expect(Self.analyse(&world).isEmpty)
    }

    @Test(
        "leaves a pod alone that must not be moved",
        arguments: ["annotation", "no controller", "other scheduler", "last retry", "higher priority", "budget"])
    func protected(by cause: String) {
        var world = Self.world { pod in
            switch cause {
            case "annotation": pod.state.refusesDisruption = true
            case "no controller": pod.isRecreated = false
            case "other scheduler": pod.mechanism = .scheduler
            case "last retry": pod.state.jobRetries = JobRetries(job: "j", evictionsLeft: 0, lossCount: 0)
            case "higher priority": pod.state.priority = 1
            default: break
            }
        }
        if cause == "budget" {
            world.apply(
                .budgetsChanged([
                    DisruptionBudget(namespace: "ml", name: "b", selector: LabelSelector([]), disruptionsAllowed: 0)
                ]))
        }
        #expect(Self.analyse(&world).isEmpty)
        if ["annotation", "last retry", "budget"].contains(cause),
            case .movePods? = world.loop.published?.plan.pending.first?.fix
        {
            Issue.record("a move is suggested that would not work")
        }
    }

    @Test("moves no pod off a node that is marked to be kept")
    func keptNode() {
        var world = Self.world()
        var node = NodeState.gpu("a", count: 8)
        node.refusesDisruption = true
        world.apply(.nodeChanged(node))
        #expect(Self.analyse(&world).isEmpty)
    }

    @Test("a younger workload's reservation does not keep an overdue gang from getting one rack")
    func youngerReservation() {
        var world = CapacityWorld(pods: [], pool: CapacityWorld.pool(maxNodes: 0), holdsAnalyses: true)
        var job = Self.pod("job", 8, on: "a2")
        job.state.stopCost = StopCost(.checkpoints(seconds: 1800))
        var pods = [job, Self.pod("ends", 8, on: "a1"), Self.pod("fixed", 8, on: "b2", created: 1)]
        pods[0].state.creationSeconds = 1
        var groups: [PodGroup] = []
        for (name, hours) in [("g", 30), ("later", 20)] as [(String, Int64)] {
            groups.append(PodGroup(key: PodGroupKey(namespace: "ml", name: name), minMember: 2))
            pods += (0..<2).map { Self.pod("\(name)-\($0)", 8, group: name, created: Self.epoch - hours * 3600) }
        }
        let nodes = ["a1", "a2", "b1", "b2"].map { NodeState.gpu($0, count: 8, rack: String($0.prefix(1))) }
        let topology = Topology(levels: [.init(name: "rack", labelKey: "rack")])
        world.apply(.observed(ObservedCluster(nodes: nodes, pods: pods, groups: groups, topology: topology)))
        #expect(Self.analyse(&world).isEmpty)
        world.apply(.podRemoved(PodKey(namespace: "ml", name: "ends"), uid: "ends"))
        #expect(Self.analyse(&world).isEmpty)
        world.pass(90_000)
        #expect(Self.analyse(&world) == ["move job for g"])
    }
}
