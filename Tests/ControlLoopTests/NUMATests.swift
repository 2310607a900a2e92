import ControlLoop
import SchedulingModel
import TestSupport
import Testing

@Suite("Nodes with a NUMA policy")
struct NUMATests {
    private static func node(_ policy: NUMALayout.Policy, free: [Int], fingerprint: String = "") -> NodeState {
        var node = CapacityWorld.node("n")
        node.numa = NUMALayout(
            policy, alignsWholePods: true,
            devices: [.init(.nvidiaGPU, capacity: [4, 4], allocatable: [4, 4], available: free)],
            fingerprint: fingerprint)
        return node
    }

    /// A kubelet with two NUMA nodes of four GPUs, written without the product's rule.
    private struct Kubelet {
        let policy: NUMALayout.Policy
        var free = [4, 4]
        var held: [String: [Int]] = [:]

        mutating func admit(_ name: String, _ count: Int, _ generator: inout SeededGenerator) -> Bool {
            var taken = [0, 0]
            if count <= 4 {
                guard let zone = self.free.firstIndex(where: { $0 >= count }) else { return false }
                taken[zone] = count
            } else {
                guard self.policy == .restricted, self.free[0] + self.free[1] >= count else { return false }
                taken[0] = generator.int(in: (count - self.free[1])...self.free[0])
                taken[1] = count - taken[0]
            }
            (self.free, self.held[name]) = (zip(self.free, taken).map(-), taken)
            return true
        }

        mutating func end(_ name: String) {
            self.free = zip(self.free, self.held.removeValue(forKey: name) ?? [0, 0]).map(+)
        }
    }

    @Test(
        "no pod is refused, in whatever order pods start and however late the report comes",
        arguments: [NUMALayout.Policy.singleNUMANode, .restricted], Sample.first(1, of: UInt64(1)...6))
    func neverRefused(policy: NUMALayout.Policy, seed: UInt64) {
        var generator = SeededGenerator(seed: seed)
        var kubelet = Kubelet(policy: policy)
        var world = CapacityWorld(
            nodes: [Self.node(policy, free: [4, 4])], pods: [], pool: CapacityWorld.pool(maxNodes: 0))
        var pods: [String: ObservedPod] = [:]
        var startCount = 0
        func show(_ name: String, _ change: (inout PodState) -> Void) {
            guard var pod = pods[name] else { return }
            change(&pod.state)
            pod.version += 1
            pods[name] = pod
            world.apply(.podChanged(pod))
        }
        for step in 0..<150 {
            world.pass(1000)
            for case .bind(let target, _) in exchange(&world.actions, with: []).map(\.kind) {
                show(target.uid) { $0.schedulingPhase = .bound(NodeName("n")) }
            }
            let unstarted = pods.filter { $1.state.node != nil && kubelet.held[$0] == nil }.keys.sorted()
            let waiting = pods.filter { $1.state.node == nil }.keys.sorted()
            switch generator.int(in: 0...9) {
            case 0...2 where waiting.count < 3:
                let count = generator.pick(policy == .restricted ? [1, 2, 3, 4, 6] : [1, 1, 2, 3, 4])
                let name = "p\(step)"
                pods[name] = ObservedPod(state: .gpu(name, count: count), uid: name, version: 1, mechanism: .binding)
                show(name) { _ in }
            case 3...6 where !unstarted.isEmpty:
                let name = generator.pick(unstarted)
                let isAdmitted = kubelet.admit(name, pods[name]?.state.deviceCount ?? 0, &generator)
                #expect(isAdmitted, "\(name) is refused with \(kubelet.free) free")
                show(name) { $0.runTime.startSeconds = Int64(step) }
                startCount += 1
            // A pod that ends changes the kubelet's choice for those that are already on their way.
            case 7...8 where !kubelet.held.isEmpty && unstarted.isEmpty:
                let name = generator.pick(kubelet.held.keys.sorted())
                kubelet.end(name)
                pods[name] = nil
                world.apply(.podRemoved(PodKey(namespace: "ml", name: name), uid: name))
            case 9: world.apply(.nodeChanged(Self.node(policy, free: kubelet.free, fingerprint: "\(step)")))
            default: break
            }
        }
        #expect(startCount >= 8)
    }

    @Test("no machine is bought whose policy would refuse the pod")
    func noPurchase() {
        var world = CapacityWorld.bought(1, pods: [], pool: Self.spotPool)
        var node = CapacityWorld.node("m1")
        node.numa = Self.node(.singleNUMANode, free: [4, 4]).numa
        let busy = ObservedPod(state: .gpu("busy", count: 1, on: "m1"), uid: "busy", version: 1, mechanism: .binding)
        world.apply([.podChanged(busy), .nodeChanged(node)])
        world.apply(.podChanged(ObservedPod(state: .gpu("big", count: 8), uid: "big", version: 1, mechanism: .binding)))
        #expect(world.loop.published?.purchases?.unserved.map(\.pod.name) == ["big"])
        #expect(world.loop.published?.purchases?.purchases.isEmpty == true)
    }

    private static var spotPool: NodePool {
        var pool = CapacityWorld.pool()
        pool.offerings.removeLast()
        return pool
    }

    @Test("a preemptor evicts only the pod that frees a NUMA node, and starts before the report shows that")
    func preemption() {
        func running(_ name: String, _ count: Int) -> ObservedPod {
            var state = PodState.gpu(name, count: count, on: "n")
            state.runTime.startSeconds = 1
            return ObservedPod(state: state, uid: name, version: 1, mechanism: .binding)
        }
        var urgent = PodState.gpu("urgent", count: 4)
        urgent.priority = 100
        var world = CapacityWorld(
            nodes: [Self.node(.singleNUMANode, free: [1, 2])],
            pods: [
                running("a", 3), running("b", 2),
                ObservedPod(state: urgent, uid: "urgent", version: 1, mechanism: .binding),
            ],
            pool: CapacityWorld.pool(maxNodes: 0))
        let victims = world.actions.compactMap { if case .evict(let pod, _) = $0.kind { pod } else { nil } }
        #expect(victims.count == 1)
        world.apply(victims.map { .podRemoved($0.key, uid: $0.uid) })
        #expect(world.actions.contains { if case .bind(let pod, _) = $0.kind { pod.uid == "urgent" } else { false } })
    }
}
