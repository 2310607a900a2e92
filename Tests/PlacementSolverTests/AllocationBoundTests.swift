import SchedulingModel
import TestSupport
import Testing

@testable import PlacementSolver

@Suite("The upper bound on devices that any placement can serve")
struct AllocationBoundTests {
    private func bound(_ nodes: [NodeState], _ pods: [PodState]) -> Double {
        let snapshot = ClusterSnapshot(nodes: nodes, pods: pods)
        var state = SolverState(snapshot)
        let demand = snapshot.pods.indices.filter { snapshot.pods[$0].schedulingPhase == .pending }
        return state.servedDevices(of: demand, provesBound: true) { _ in false }.atMost
    }

    private func parts(_ count: Int, _ thousandths: Int) -> [PodState] {
        (0..<count).map { .pod("part-\(thousandths)-\($0)", requests: [.fraction(thousandths: thousandths)]) }
    }

    @Test("requests for parts that do not share a device leave the rest of it unused")
    func stranded() {
        let found = self.bound([.gpu("a", count: 4)], self.parts(6, 600))
        #expect(abs(found - 2.4) < 0.01)
    }

    @Test("requests for parts that fill a device together count in full")
    func complementary() {
        let found = self.bound([.gpu("a", count: 4)], self.parts(4, 600) + self.parts(4, 400))
        #expect(abs(found - 4) < 0.01)
    }

    @Test("a shortage of CPU reduces the bound on devices")
    func shortCPU() {
        var pods: [PodState] = (0..<8).map { .gpu("p\($0)", count: 1) }
        for index in pods.indices { pods[index].requests[.cpu] = 24_000 }
        // 96 CPU cores for eight GPUs.
        let found = self.bound([.gpu("a", count: 8)], pods)
        #expect(abs(found - 4) < 0.01)
    }

    @Test("devices that the pending pods may not use do not count")
    func wrongNodes() {
        var pod = PodState.gpu("p", count: 2)
        pod.constraints.requiredNodeAffinity = NodeSelector([
            NodeSelectorTerm(labels: [LabelRequirement(key: "kind", .isIn(["x"]))])
        ])
        #expect(self.bound([.gpu("a", count: 8), .gpu("b", count: 1, labels: ["kind": "x"])], [pod]) < 1.01)
    }

    @Test("a full cluster serves nothing, and without requests the bound is 0")
    func ends() {
        let full: [PodState] = [.gpu("held", count: 8, on: "a"), .gpu("new", count: 1)]
        #expect(self.bound([.gpu("a", count: 8)], full) == 0)
        #expect(self.bound([.gpu("a", count: 8)], []) == 0)
    }

    @Test("memory requests that fill a card exactly are not lost by rounding")
    func thirdsOfMemory() {
        let pods = (0..<3).map { PodState.pod("p\($0)", requests: [.fraction(memoryMiB: 10_000)]) }
        let found = self.bound([.gpu("a", count: 1, memoryMiBPerDevice: 30_000)], pods)
        #expect(found > 0.998)
    }

    @Test("is never below the best of all placements", .longCalculation, arguments: 0..<120 as Range<UInt64>)
    func neverTooLow(seed: UInt64) {
        var generator = SeededGenerator(seed: seed)
        let nodes: [NodeState] = (0..<generator.int(in: 1...3)).map {
            var node = NodeState.gpu("n\($0)", count: generator.int(in: 0...2))
            node.allocatable[.cpu] = Int64(generator.int(in: 2...8)) * 1000
            return node
        }
        let pods: [PodState] = (0..<generator.int(in: 1...5)).map { index in
            var pod: PodState
            switch generator.int(in: 0...3) {
            case 0: pod = .pod("p\(index)", requests: [.fraction(thousandths: generator.int(in: 1...9) * 100)])
            case 1: pod = .pod("p\(index)", requests: [.fraction(thousandths: generator.int(in: 1...999))])
            default: pod = .gpu("p\(index)", count: generator.int(in: 1...2))
            }
            pod.requests[.cpu] = Int64(generator.int(in: 0...4)) * 1000
            return pod
        }
        let best = Exhaustive(nodes, pods).mostDevices()
        let found = self.bound(nodes, pods)
        #expect(found >= best - 1e-6, "bound \(found), but \(best) fit")
        #expect(found <= pods.reduce(0) { $0 + Exhaustive.devices($1) } + 1e-6)
    }

    @Test("is the best of all placements for equal pods", arguments: 0..<40 as Range<UInt64>)
    func exactForEqualPods(seed: UInt64) {
        var generator = SeededGenerator(seed: seed)
        let nodes: [NodeState] = (0..<2).map {
            var node = NodeState.gpu("n\($0)", count: generator.int(in: 1...3))
            node.allocatable[.cpu] = Int64(generator.int(in: 2...8)) * 1000
            return node
        }
        let request: DeviceRequest = generator.pick([
            .whole(1), .whole(2), .fraction(thousandths: 400), .fraction(thousandths: 700),
        ])
        let cpu = Int64(generator.int(in: 0...3)) * 1000
        let pods: [PodState] = (0..<4).map {
            var pod = PodState.pod("p\($0)", requests: [request])
            pod.requests[.cpu] = cpu
            return pod
        }
        #expect(abs(self.bound(nodes, pods) - Exhaustive(nodes, pods).mostDevices()) < 0.01)
    }

    @Test("is never below any placement on shared devices, beside running pods", .longCalculation)
    func neverTooLowInSmallWorlds() {
        var limitedCount: Int = 0
        for seed in UInt64(1)...300 {
            var state = SolverState(SmallWorld(seed: seed, demand: .mixed).snapshot)
            let pods: [Int] = Array(state.demand().prefix(5))
            let found: ServedDevices = state.servedDevices(of: pods, provesBound: true) { _ in false }
            let best: Double = Self.mostServed(of: pods[...], &state)
            #expect(found.atMost >= best - 1e-6, "seed \(seed)")
            if best > 0, found.atMost < found.asked - 1e-6 { limitedCount += 1 }
        }
        #expect(limitedCount > 30, "the bound was below the demand in only \(limitedCount) worlds")
    }

    /// Tries each pod on every node, and on none.
    private static func mostServed(of pods: ArraySlice<Int>, _ state: inout SolverState) -> Double {
        guard let pod = pods.first else { return 0 }
        let value: Double = state.servedDevices(of: [pod], provesBound: false) { _ in true }.served
        var best: Double = Self.mostServed(of: pods.dropFirst(), &state)
        for node in 0..<state.nodeCount {
            guard let candidate = state.fit(pod, on: node) else { continue }
            let start: SolverState.Checkpoint = state.checkpoint
            state.assume(pod, candidate)
            best = max(best, value + Self.mostServed(of: pods.dropFirst(), &state))
            state.rollback(to: start)
        }
        return best
    }
}

/// Tries every placement of a few pods on a few nodes, device by device.
private struct Exhaustive {
    private let pods: [PodState]
    private var cpu: [Int64]
    private var left: [[Int]]

    init(_ nodes: [NodeState], _ pods: [PodState]) {
        self.pods = pods
        self.cpu = nodes.map { $0.allocatable[.cpu] }
        self.left = nodes.map { Array(repeating: 1000, count: $0.devicePools.first?.deviceCount ?? 0) }
    }

    static func devices(_ pod: PodState) -> Double {
        let request = pod.deviceRequests[0]
        return request.kind == .fraction ? Double(request.thousandthsPerDevice ?? 0) / 1000 : Double(request.count)
    }

    func mostDevices(from index: Int = 0) -> Double {
        guard index < self.pods.count else { return 0 }
        var best = self.mostDevices(from: index + 1)
        let pod = self.pods[index]
        for node in self.cpu.indices where self.cpu[node] >= pod.requests[.cpu] {
            for taken in self.choices(pod, node) {
                var next = self
                next.cpu[node] -= pod.requests[.cpu]
                next.left[node] = taken
                best = max(best, Self.devices(pod) + next.mostDevices(from: index + 1))
            }
        }
        return best
    }

    private func choices(_ pod: PodState, _ node: Int) -> [[Int]] {
        let request = pod.deviceRequests[0]
        if request.kind == .fraction {
            let size = request.thousandthsPerDevice ?? 0
            return self.left[node].indices.filter { self.left[node][$0] >= size }.map { device in
                var taken = self.left[node]
                taken[device] -= size
                return taken
            }
        }
        let idle = self.left[node].indices.filter { self.left[node][$0] == 1000 }.prefix(request.count)
        guard idle.count == request.count else { return [] }
        var taken = self.left[node]
        for device in idle { taken[device] = 0 }
        return [taken]
    }
}
