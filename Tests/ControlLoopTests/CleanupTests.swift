import ControlLoop
import SchedulingModel
import TestSupport
import Testing

@Suite("Cleanups")
struct CleanupTests {
    private var loop = ControlLoop(configuration: CapacityWorld.configuration())

    /// A pod that Berth binds. No node has the GPU that it claims.
    private static func claiming(isReserved: Bool, version: UInt64 = 1) -> ObservedPod {
        var state = PodState.claiming("p", 1)
        state.constraints.deviceClaims[0].isReservedByUs = isReserved
        return ObservedPod(state: state, uid: "p", version: version, mechanism: .binding)
    }

    private mutating func cleanups(after events: [Event], atMillis time: Int64) -> [Cleanup] {
        self.loop.drive(events, atMillis: time) { $0.step($1, atMillis: time).cleanups }
    }

    private mutating func start(_ cluster: ObservedCluster) -> [Cleanup] {
        self.cleanups(after: [.leadershipGained, .observed(cluster)], atMillis: 0)
    }

    @Test("a gated pod is ungated once it holds up a released member of its PodGroup", arguments: ["train", "other"])
    mutating func podGroup(name: String) {
        var released = ObservedPod(
            state: .gpu("a", count: 8), uid: "a", version: 1, mechanism: .scheduler, pinnedNode: NodeName("n"))
        var left = ObservedPod(state: .gpu("b", count: 8), uid: "b", version: 1, mechanism: .gate)
        (released.isPinnedByUs, released.schedulingGroup) = (true, PodGroupKey(namespace: "ml", name: "train"))
        left.schedulingGroup = PodGroupKey(namespace: "ml", name: name)
        #expect(self.start(ObservedCluster(nodes: [.gpu("n", count: 8)], pods: [released, left])).isEmpty)
        let cleanups = self.cleanups(after: [.tick], atMillis: 5000)
        #expect(cleanups.map(\.kind) == (name == "train" ? [.ungate] : []))
    }

    @Test(
        "replicas on the emptier node get the lower deletion cost, unless their order is right or another party's",
        arguments: [
            ([DeletionCost.unwritten, .unwritten, .unwritten], 3), ([.written(9), .written(9), .written(1)], 0),
            ([.written(1), .written(1), .written(9)], 3), ([.notOurs, .unwritten, .unwritten], 0),
        ])
    mutating func deletionCosts(known: [DeletionCost], writeCount: Int) {
        let pods = zip(["m1", "m1", "m2"], known).enumerated().map { number, place in
            var pod = ObservedPod(
                state: .replica("r\(number)", on: place.0), uid: "\(number)", version: 1, mechanism: .binding)
            pod.deletionCost = place.1
            return pod
        }
        let costs = self.start(ObservedCluster(nodes: ["m1", "m2"].map { CapacityWorld.node($0) }, pods: pods))
            .compactMap {
                if case .setDeletionCost(let cost) = $0.kind { cost } else { nil }
            }
        #expect(costs.count == writeCount && (costs.isEmpty || costs[0] == costs[1] && costs[2] < costs[0]))
    }

    @Test("a pod's claims are freed once at a time, with growing pauses, until the watch shows them free")
    mutating func repeats() throws {
        var cleanup = try #require(self.start(ObservedCluster(pods: [Self.claiming(isReserved: true)])).first)
        #expect(cleanup.kind == .freeClaims && self.loop.needs(cleanup))
        #expect(self.cleanups(after: [.nodeChanged(.gpu("other", count: 1))], atMillis: 0).isEmpty)
        var now: Int64 = 0
        for longest: Int64 in [1000, 2000, 4000] {
            self.loop.finish(cleanup, atMillis: now)
            let next = try #require(self.loop.nextDeadlineMillis)
            #expect((longest / 2...longest).contains(next - now))
            now = next
            cleanup = try #require(self.cleanups(after: [.tick], atMillis: now).first)
        }
        self.loop.finish(cleanup, atMillis: now)
        let freed = Self.claiming(isReserved: false, version: 2)
        #expect(self.cleanups(after: [.podChanged(freed)], atMillis: now).isEmpty)
        #expect(self.loop.nextDeadlineMillis == nil)
    }

    @Test(
        "a cleanup is no longer needed once the pod is placed or gone, or another replica leads",
        arguments: [
            Event.nodeChanged(.claimable("n", .gpus(1))), .podRemoved(PodKey(namespace: "ml", name: "p"), uid: "p"),
            .leadershipLost,
        ])
    mutating func overtaken(event: Event) throws {
        let cleanup = try #require(self.start(ObservedCluster(pods: [Self.claiming(isReserved: true)])).first)
        #expect(self.cleanups(after: [event], atMillis: 1).isEmpty)
        #expect(!self.loop.needs(cleanup))
    }

    @Test("a gang with a selector that Berth cannot evaluate loses its gates, and other pending pods keep theirs")
    mutating func ungates() {
        var undecided = PodState.claiming("g-0", 1, isAllocatedByPlanner: false)
        undecided.group = PodGroupKey(namespace: "ml", name: "g")
        undecided.constraints.deviceClaims[0].problem = .undecided(feature: "url")
        let pods = [undecided, .gpu("g-1", count: 1, group: "g"), .gpu("single", count: 9)].map {
            ObservedPod(state: $0, uid: $0.key.name, version: 1, mechanism: .gate)
        }
        let gang = PodGroup(key: PodGroupKey(namespace: "ml", name: "g"), minMember: 2)
        let cleanups = self.start(ObservedCluster(nodes: [.claimable("n", .gpus(1))], pods: pods, groups: [gang]))
        #expect(cleanups.map(\.target.key.name) == ["g-0", "g-1"])
        #expect(cleanups.allSatisfy { $0.kind == .leaveClaims(of: gang.key) })
    }
}
