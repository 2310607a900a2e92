import ControlLoop
import SchedulingCycle
import SchedulingModel
import TestSupport
import Testing

@Suite("Pods that only another autoscaler can get a node for")
struct HandoverTests {
    private struct World {
        var configuration = CapacityWorld.configuration()
        var pool: OtherAutoscaler.Pool? = OtherAutoscaler.Pool()
        var waiting = PodState.gpu("waiting", count: 4)
        var others: [PodState] = []
        var groups: [PodGroup] = []

        /// The names of the pods that lose their gate. The only node is full.
        var handedOver: [String] {
            var loop = ControlLoop(configuration: self.configuration)
            loop.use(self.pool.map { OtherAutoscaler(name: "Karpenter", pools: [$0]) })
            let pods = ([.gpu("busy", count: 8, on: "n"), self.waiting] + self.others).map {
                ObservedPod(state: $0, uid: $0.key.name, version: 1, mechanism: $0.node == nil ? .gate : .scheduler)
            }
            let cluster = ObservedCluster(nodes: [.gpu("n", count: 8)], pods: pods, groups: self.groups)
            let cleanups = loop.drive([.leadershipGained, .observed(cluster)], atMillis: 0) {
                $0.step($1, atMillis: 0).cleanups
            }
            return cleanups.filter { $0.kind == .handOver(to: "Karpenter") }.map(\.target.key.name)
        }
    }

    @Test("a single pod that fits no node loses its gate")
    func single() { #expect(World().handedOver == ["waiting"]) }

    @Test("it keeps its gate if no autoscaler may serve it")
    func unserved() {
        var (none, plain, tainted, other) = (World(), World(), World(), World())
        none.pool = nil
        plain.pool?.mayHaveAccelerators = false
        tainted.pool?.taints = [Taint(key: "dedicated", value: "", effect: .noSchedule)]
        other.pool?.labelValues = ["site": ["cloud"]]
        other.waiting.constraints.nodeSelector = ["site": "lab"]
        #expect([none, plain, tainted, other].flatMap(\.handedOver).isEmpty)
    }

    @Test("it keeps its gate if it could bypass a limit, a guarantee or a memory budget")
    func rules() {
        var (limited, guaranteed, sharing) = (World(), World(), World())
        limited.configuration.limitsSpending = true
        guaranteed.configuration.planner.queue.guarantees = ["ml": 8]
        sharing.waiting.deviceRequests[0].memoryMiBPerDevice = 1024
        #expect([limited, guaranteed, sharing].flatMap(\.handedOver).isEmpty)
    }

    @Test("it keeps its gate while a node that it could use is reserved")
    func reserved() {
        var world = World()
        world.configuration.epochMillis = 100_000_000
        world.configuration.planner.queue = .standard
        world.others = [.gpu("overdue", count: 8, created: 1)]
        #expect(world.handedOver.isEmpty)
    }

    @Test("a launch of unknown size loses its gate only if no second pod has come", arguments: [1, 2], [false, true])
    func lonePod(count: Int, hasWaited: Bool) {
        var loop: ControlLoop = ControlLoop(configuration: CapacityWorld.configuration())
        loop.use(OtherAutoscaler(name: "Karpenter", pools: [OtherAutoscaler.Pool()]))
        var group: PodGroup = PodGroup(key: PodGroupKey(namespace: "ml", name: "g"), minMember: count)
        (group.isMinimumDeclared, group.hasFixedSize) = (false, true)
        let pods: [Event] = (0..<count).map {
            .podChanged(
                ObservedPod(state: .gpu("p\($0)", count: 8, group: "g"), uid: "p\($0)", version: 1, mechanism: .gate))
        }
        func handedOverCount(_ events: [Event], at time: Int64) -> Int {
            loop.drive(events, atMillis: time) { $0.step($1, atMillis: time).cleanups }
                .count { $0.kind == .handOver(to: "Karpenter") }
        }
        let cluster: ObservedCluster = ObservedCluster(nodes: [.gpu("n", count: 4)], pods: [], groups: [])
        #expect(handedOverCount([.leadershipGained, .observed(cluster), .groupChanged(group)] + pods, at: 0) == 0)
        #expect(handedOverCount([.tick], at: hasWaited ? 30_000 : 4000) == (hasWaited && count == 1 ? 1 : 0))
    }

    @Test("a gang keeps its gates")
    func gang() {
        var world = World()
        world.waiting = .gpu("member", count: 4, group: "g")
        world.groups = [PodGroup(key: PodGroupKey(namespace: "ml", name: "g"), minMember: 1)]
        #expect(world.handedOver.isEmpty)
    }

    @Test("pods lose their gates as far as their guarantee reaches")
    func withinGuarantee() {
        var world = World()
        world.configuration.planner.queue.guarantees = ["ml": 12]
        world.others = [.gpu("x", count: 4)]
        #expect(world.handedOver == ["waiting"])
    }
}
