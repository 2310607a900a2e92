import ControlLoop
import LoopTranscripts
import SchedulingModel
import TestSupport
import Testing

@Suite("Pods that hold GPUs and do no work")
struct IdleHolderTests {
    private static let start = ControlLoopConfiguration.controller.epochMillis / 1000
    private static let noImage = Stall(.cannotStart(reason: "ImagePullBackOff"), sinceSeconds: start)

    private static func member(_ index: Int, stall: Stall? = nil, isBound: Bool = true, round: Int = 0) -> ObservedPod {
        var state = PodState.gpu("g-\(index)", count: 8, on: isBound ? "n\(index)" : nil, group: "g")
        (state.stall, state.runTime.estimateSeconds) = (stall, 3600)
        if isBound { state.runTime.startSeconds = Self.start }
        return ObservedPod(
            state: state, uid: "g-\(index).\(round)", version: UInt64(2 * round + (isBound ? 2 : 1)),
            mechanism: .binding)
    }

    private static func world(
        _ stall: Stall = noImage, minMember: Int = 2, timeout: Int64? = nil, waits: Bool = true,
        change: (inout ObservedPod) -> Void = { _ in }
    ) -> CapacityWorld {
        var configuration = CapacityWorld.configuration()
        configuration.health.startTimeoutSeconds = timeout
        var stuck = Self.member(1, stall: stall)
        change(&stuck)
        var next = PodState.gpu("next", count: 8)
        next.creationSeconds = Self.start
        return CapacityWorld(
            nodes: [CapacityWorld.node("n0"), CapacityWorld.node("n1")],
            pods: [Self.member(0), stuck]
                + (waits ? [ObservedPod(state: next, uid: "next", version: 1, mechanism: .binding)] : []),
            groups: [PodGroup(key: PodGroupKey(namespace: "ml", name: "g"), minMember: minMember)],
            pool: CapacityWorld.pool(maxNodes: 0), configuration: configuration)
    }

    private static func evicted(_ world: CapacityWorld) -> [String] {
        world.actions.compactMap { if case .evict(let pod, .notStarted) = $0.kind { pod.uid } else { nil } }.sorted()
    }

    private static func bound(_ world: CapacityWorld) -> [String] {
        world.actions.compactMap { if case .bind(let pod, _) = $0.kind { pod.uid } else { nil } }.sorted()
    }

    @Test("after two minutes the whole gang counts as idle, and no start time counts on it, until the member starts")
    func named() {
        var world = Self.world()
        #expect(world.loop.published?.idleHolders == [])
        #expect(world.loop.published?.plan.queue.first?.start != .unknown(.heldForGood))
        #expect(world.loop.nextDeadlineMillis ?? .max <= 120_000)
        world.pass(120_000)
        #expect(world.loop.published?.idleHolders.map { [$0.pod.name, "\($0.deviceCount)"] } == [["g-1", "16"]])
        #expect(world.loop.published?.plan.queue.first?.start == .unknown(.heldForGood))
        world.apply(.podChanged(Self.member(1)))
        #expect(world.loop.published?.idleHolders == [])
        #expect(world.loop.published?.plan.queue.first?.start != .unknown(.heldForGood))
        #expect(Self.evicted(world).isEmpty)
    }

    @Test(
        "only the member counts if the others can work",
        arguments: [(noImage, 1), (Stall(.finished(container: "c"), sinceSeconds: start), 2)])
    func alone(stall: Stall, minMember: Int) {
        var world = Self.world(stall, minMember: minMember)
        world.pass(120_000)
        #expect(world.loop.published?.idleHolders.map(\.deviceCount) == [8])
    }

    @Test("a large image gets half an hour")
    func slowStart() {
        var world = Self.world(Stall(.starting, sinceSeconds: Self.start))
        world.pass(1_799_000)
        #expect(world.loop.published?.idleHolders == [])
        world.pass(1000)
        #expect(world.loop.published?.idleHolders.count == 1)
    }

    @Test("with a start timeout the gang is evicted, and waits twice as long each time")
    func timeout() {
        var world = Self.world(timeout: 30, waits: false)
        for (round, pause): (Int, Int64) in [(0, 60_000), (1, 120_000)] {
            #expect(world.loop.nextDeadlineMillis ?? .max <= world.now + 30_000)
            world.pass(29_000)
            #expect(Self.evicted(world).isEmpty)
            world.pass(1000)
            #expect(Self.evicted(world) == ["g-0.\(round)", "g-1.\(round)"])
            world.actions = []
            world.apply((0..<2).map { .podChanged(Self.member($0, isBound: false, round: round + 1)) })
            world.pass(pause - 1000)
            #expect(world.loop.published?.plan.pending.map(\.reason) == [.startTimedOut, .startTimedOut])
            #expect(Self.bound(world).isEmpty)
            world.pass(1000)
            #expect(Self.bound(world).count == 2)
            let stall = Stall(Self.noImage.cause, sinceSeconds: Self.start + world.now / 1000)
            world.apply((0..<2).map { .podChanged(Self.member($0, stall: $0 == 1 ? stall : nil, round: round + 1)) })
        }
    }

    @Test(
        "by default a gang goes after 15 minutes of failed pulls. A Job with too few retries is suspended",
        arguments: [false, true])
    func failedPull(lacksRetries: Bool) {
        var world = Self.world(waits: false) { pod in
            guard lacksRetries else { return }
            (pod.state.jobRetries, pod.state.stopCost.suspension) = (JobRetries(job: "g", evictionsLeft: 0), .ofGang)
        }
        world.pass(899_000)
        #expect(Self.evicted(world).isEmpty)
        world.pass(1000)
        #expect(Self.evicted(world) == ["g-0.0", "g-1.0"])
        #expect(world.actions.contains(where: \.suspendsJob) == lacksRetries)
        world.actions = []
        world.apply((0..<2).map { .podChanged(Self.member($0, isBound: false, round: 1)) })
        world.pass(599_000)
        #expect(Self.bound(world).isEmpty)
        world.pass(1000)
        #expect(Self.bound(world).count == 2)
    }

    @Test("a slow pull is no failure, and its time does not count")
    func slowPull() {
        var world = Self.world(Stall(.starting, sinceSeconds: Self.start), waits: false)
        world.pass(3_600_000)
        var failing = Self.member(1, stall: Self.noImage)
        failing.version += 1
        world.apply(.podChanged(failing))
        world.pass(899_000)
        #expect(Self.evicted(world).isEmpty)
        world.pass(1000)
        #expect(Self.evicted(world).count == 2)
    }

    @Test("a gang that has run keeps its nodes when a new member's image fails")
    func hasRun() {
        var world = Self.world(waits: false) { $0.state.creationSeconds = Self.start + 3600 }
        world.pass(7_200_000)
        #expect(Self.evicted(world).isEmpty)
    }

    @Test(
        "a start timeout spares a gang that would not queue again, that Kueue manages, or that has started",
        arguments: ["bare pod", "last retry", "Kueue", "crash loop", "restart", "other scheduler"])
    func spared(why: String) {
        var world = Self.world(timeout: 30) { pod in
            switch why {
            case "bare pod": pod.isRecreated = false
            case "last retry": pod.state.jobRetries = JobRetries(job: "g", evictionsLeft: 0)
            case "Kueue": pod.state.stall?.isManagedByKueue = true
            case "crash loop": pod.state.stall?.cause = .crashLoop(container: "c")
            case "restart": pod.state.stall?.hasRun = true
            default: pod.mechanism = .scheduler
            }
        }
        world.pass(600_000)
        #expect(Self.evicted(world).isEmpty)
        #expect(world.loop.published?.idleHolders.count == 1)
    }
}
