import SchedulingModel
import TestSupport
import Testing

@testable import PlacementSolver

@Suite("Devices that pods claim")
struct ClaimTests {
    @Test("a pod gets devices exactly if there is a valid set of them", arguments: 1...60 as ClosedRange<UInt64>)
    func agreesWithOracle(seed: UInt64) throws {
        var maker = ClaimWorldMaker(seed: seed)
        let snapshot = maker.snapshot()
        var state = SolverState(snapshot)
        var made: [Assignment] = []
        for pod in snapshot.pods.indices {
            let legal = BruteForce(snapshot, after: made).feasibleNodes(for: snapshot.pods[pod].key)
            let found = snapshot.nodes.indices.filter { state.fit(pod, on: $0) != nil }.map { snapshot.nodes[$0].name }
            #expect(found == legal, "pod \(pod) after \(made.count) others")
            for node in snapshot.nodes.indices {
                #expect(state.rejections(pod, on: node).isEmpty == legal.contains(snapshot.nodes[node].name))
            }
            guard let candidate = state.bestNode(for: pod) else { continue }
            state.assume(pod, candidate)
            state.checkInvariants()
            var assignment = Assignment(pod: snapshot.pods[pod].key, node: snapshot.nodes[candidate.node].name)
            assignment.claimedDevices = state.claimedDevices(of: pod)
            made.append(assignment)
        }
    }

    @Test("a device that a pod holds and that its node no longer publishes is ignored")
    func goneDevice() {
        var state = SolverState(
            ClusterSnapshot(
                nodes: [.claimable("a", .gpus(2))],
                pods: [.claiming("holder", 2, on: "a", holding: [1, 7]), .claiming("new", 1)]))
        #expect(state.fit(1, on: 0)?.held.claimed.map(\.device) == [0])
    }

    @Test("a claim that got other devices than planned holds both sets, and frees both")
    func otherDevices() {
        let claim = HeldClaim(name: "ml/c", devices: [ClaimedDevice(claim: 0, request: 0, device: 1)])
        var node = NodeState.claimable("a", .gpus(4))
        node.heldClaims = [claim]
        var pod = PodState.claiming("p", 1, on: "a", holding: [2])
        pod.constraints.deviceClaims[0].sharedName = claim.name
        var state = SolverState(ClusterSnapshot(nodes: [node], pods: [pod]))
        #expect(state.claimableDeviceCounts(on: 0).idle == 2)
        node.heldClaims = []
        state.update(state.snapshot.changes(to: ClusterSnapshot(nodes: [node], pods: [])))
        #expect(state.claimableDeviceCounts(on: 0).idle == 4)
        state.checkEquals(SolverState(state.snapshot))
    }

    @Test("if pods contradict each other about a shared claim, an update and a fresh state use the same one")
    func contradiction() {
        func pod(_ name: String, _ devices: [Int], priority: Int32 = 0) -> PodState {
            var pod = PodState.claiming(name, 2, on: "a", holding: devices, priority: priority)
            pod.constraints.deviceClaims[0].sharedName = "ml/c"
            return pod
        }
        let nodes = [NodeState.claimable("a", .gpus(4))]
        var state = SolverState(ClusterSnapshot(nodes: nodes, pods: [pod("p", [2, 3]), pod("q", [0, 1])]))
        state.update(
            state.snapshot.changes(
                to: ClusterSnapshot(nodes: nodes, pods: [pod("p", [2, 3], priority: 1), pod("q", [0, 1])])))
        state.checkEquals(SolverState(state.snapshot))
    }

    @Test("a running pod's shared claim gets no other devices when its own are no longer published")
    func strandedClaim() {
        var pods = [PodState.claiming("new", 2), .claiming("old", 2, on: "a")]
        for index in pods.indices { pods[index].constraints.deviceClaims[0].sharedName = "ml/c" }
        let nodes = [NodeState.node("a"), .claimable("b", .gpus(4))]
        var state = SolverState(ClusterSnapshot(nodes: nodes, pods: pods))
        #expect(state.bestNode(for: 0) == nil)
        state.update(state.snapshot.changes(to: ClusterSnapshot(nodes: nodes, pods: [pods[0]])))
        #expect(state.bestNode(for: 0) != nil)
        state.checkEquals(SolverState(state.snapshot))
    }

    @Test("no pod joins a shared claim on devices that it will get only after its present pod has left")
    func reservedClaim() throws {
        var pods = [
            PodState.claiming("leaving", 1, on: "a", holding: [0]), .claiming("reserved", 1), .claiming("third", 1),
        ]
        for index in pods.indices { pods[index].constraints.deviceClaims[0].sharedName = "ml/c" }
        var state = SolverState(ClusterSnapshot(nodes: ["a", "b"].map { .claimable($0, .gpus(2)) }, pods: pods))
        let present = try #require(state.candidate(of: 0))
        state.release(0)
        let future = state.fit(1, on: 1)
        state.assume(1, try #require(future))
        state.assume(0, present)
        #expect(state.fit(2, on: 1) == nil)
    }

    /// The devices that a pod gets while the devices in `held` are in use.
    private static func devices(_ count: Int, of inventory: DeviceInventory, besides held: [Int]) -> [Int] {
        let holder = PodState.claiming("holder", held.count, on: "a", holding: held)
        var state = SolverState(
            ClusterSnapshot(nodes: [.claimable("a", inventory)], pods: [holder, .claiming("new", count)]))
        return state.fit(1, on: 0)?.held.claimed.map(\.device) ?? []
    }

    @Test("whole PCIe roots and NUMA nodes are kept free for others")
    func keepsPairs() {
        #expect(Self.devices(1, of: .gpus(8), besides: [0]) == [1])
        #expect(Self.devices(2, of: .gpus(8), besides: [0]) == [2, 3])
        #expect(Self.devices(4, of: .gpus(8), besides: [1]) == [4, 5, 6, 7])
        #expect(Self.devices(3, of: .gpus(8), besides: [0, 4, 5]) == [1, 2, 3])
    }

    @Test("a partition is chosen that blocks the fewest others")
    func keepsParts() {
        // A device that can be used as a whole, in halves or in quarters.
        let counters = (0..<4).map { SharedCounter(name: "slice-\($0)", amount: 1) }
        let slices = [[0, 1, 2, 3], [0, 1], [2, 3], [0], [1], [2], [3]]
        let devices = slices.enumerated().map { index, own in
            var device = ClaimableDevice(driver: "gpu.nvidia.com", name: "part-\(index)")
            device.draws = own.map { .init(counter: $0, amount: 1) }
            device.capacities = [.init(name: "gpu.nvidia.com/memory", amount: Int64(own.count))]
            return device
        }
        let quarters = DeviceInventory(
            devices: devices, counters: counters, selections: [.gpu: SelectedDevices(matching: [3, 4, 5, 6])])
        #expect(Self.devices(1, of: quarters, besides: [4]) == [3])
        #expect(Self.devices(1, of: quarters, besides: [5]) == [6])
    }

    @Test("kube-scheduler's own allocations take the first suitable devices, whatever they would be useful for")
    func firstFit() {
        let pods = [
            PodState.claiming("holder", 1, on: "a", holding: [1]),
            .claiming("new", 2, isAllocatedByPlanner: false),
        ]
        var state = SolverState(ClusterSnapshot(nodes: [.claimable("a", .gpus(8))], pods: pods))
        #expect(state.fit(1, on: 0)?.held.claimed.map(\.device) == [0, 2])
    }

    @Test("a pod that has its node but no devices yet keeps them from others")
    func assumedDevices() {
        let nodes = [NodeState.claimable("a", .gpus(4))]
        let pods = [PodState.claiming("new", 2), .claiming("released", 3, on: "a")]
        var state = SolverState(ClusterSnapshot(nodes: nodes, pods: pods))
        state.checkInvariants()
        #expect(state.fit(0, on: 0) == nil)
        #expect(state.claimedDevices(of: 1).map(\.device) == [0, 1, 2])
    }

    @Test("nodes are filled one after another, so that whole ones stay free")
    func fillsNodes() throws {
        let nodes = ["a", "b", "c"].map { NodeState.claimable($0, .gpus(8)) }
        let pods = [PodState.claiming("old", 3, on: "b", holding: [0, 1, 2]), .claiming("new", 2)]
        var state = SolverState(ClusterSnapshot(nodes: nodes, pods: pods))
        #expect(state.bestNode(for: 0)?.node == 1)
    }

    @Test("a pod without devices goes to a node without any")
    func sparesNodes() {
        let nodes = [NodeState.claimable("a", .gpus(8)), .node("b")]
        var state = SolverState(ClusterSnapshot(nodes: nodes, pods: [.pod("web")]))
        #expect(state.bestNode(for: 0)?.node == 1)
    }

    @Test("a node that serves the first alternative is preferred, however full it is")
    func firstAlternative() {
        var devices = DeviceInventory.gpus(2).devices
        for index in devices.indices { devices[index].driver = "gpu.other.com" }
        let other = DeviceSelection(deviceClass: "gpu.other.com")
        let second = DeviceInventory(devices: devices, selections: [other: SelectedDevices(matching: [0, 1])])
        var pod = PodState.claiming("new", 1)
        pod.constraints.deviceClaims[0].requests[0].alternatives = [
            .init(name: "best", selection: .gpu), .init(name: "good", selection: other),
        ]
        let nodes = [NodeState.claimable("a", second), .claimable("b", .gpus(8))]
        var state = SolverState(ClusterSnapshot(nodes: nodes, pods: [pod]))
        #expect(state.bestNode(for: 0)?.node == 1)
        var without = SolverState(ClusterSnapshot(nodes: [nodes[0]], pods: [pod]))
        #expect(without.bestNode(for: 0)?.held.claimed.map(\.alternative) == [1])
    }

    @Test("pods that share a claim go to the node on which most of them fit")
    func sharedClaim() {
        var nodes = [NodeState.claimable("a", .gpus(1)), .claimable("b", .gpus(1))]
        (nodes[0].allocatable[.cpu], nodes[1].allocatable[.cpu]) = (4000, 8000)
        let pods = (0..<3).map { index in
            var pod = PodState.claiming("p\(index)", 1)
            pod.constraints.deviceClaims[0].sharedName = "ml/ours"
            pod.requests[.cpu] = 4000
            return pod
        }
        var state = SolverState(ClusterSnapshot(nodes: nodes, pods: pods))
        for pod in pods.indices { if let candidate = state.bestNode(for: pod) { state.assume(pod, candidate) } }
        #expect(pods.indices.map { state.node(of: $0) } == [1, 1, nil])
        #expect(state.deviceCounts() == (1, 2))
    }

    @Test("claimed accelerators count as requested, served and servable")
    func figures() {
        let pods = (0..<3).map { PodState.claiming("p\($0)", 2) }
        var state = SolverState(ClusterSnapshot(nodes: [.claimable("a", .gpus(4))], pods: pods))
        let served = state.servedDevices(of: [0, 1, 2], provesBound: true) { $0 < 2 }
        #expect(served == ServedDevices(asked: 6, served: 4, atMost: 4))
    }

    @Test("a gang whose members claim whole nodes gets one node for each, or none")
    func gang() {
        let group = PodGroupKey(namespace: "ml", name: "g")
        let pods = (0..<3).map { index in
            var pod = PodState.claiming("p\(index)", 8)
            pod.group = group
            return pod
        }
        for (count, fits) in [(3, true), (2, false)] {
            let nodes = (0..<count).map { NodeState.claimable("n\($0)", .gpus(8)) }
            var state = SolverState(
                ClusterSnapshot(nodes: nodes, pods: pods, groups: [PodGroup(key: group, minMember: 3)]))
            if case .satisfied(let placed) = state.placeGroup(0) {
                #expect(fits && placed.count == 3)
            } else {
                #expect(!fits)
            }
            state.checkInvariants()
        }
    }

    @Test("an updated state equals a fresh one for the newer snapshot", arguments: 1...40)
    func updates(seed: Int) {
        var generator = SeededGenerator(seed: UInt64(seed))
        var nodes = (0..<4).map { NodeState.claimable("n\($0)", .gpus(8)) }
        var snapshot = ClusterSnapshot(nodes: nodes, pods: [])
        var state = SolverState(snapshot)
        for step in 0..<12 {
            var changes = SnapshotChanges()
            let name = "p\(generator.int(in: 0...5))"
            // Each pod gets its own device.
            let device = Int(name.dropFirst()) ?? 0
            let node = generator.once(in: 3) ? nil : "n\(generator.int(in: 0...3))"
            let isThere = snapshot.podIndex(of: PodKey(namespace: "ml", name: name)) != nil
            if isThere, generator.once(in: 3) {
                changes.removedPods = [PodKey(namespace: "ml", name: name)]
            } else {
                let isKnown = node != nil && !generator.once(in: 4)
                changes.pods = [.claiming(name, 1, on: node, holding: isKnown ? [device] : [])]
            }
            if generator.once(in: 3) {
                let index = generator.int(in: 0...3)
                let held = HeldClaim(name: "ml/n\(index)", devices: [ClaimedDevice(claim: 0, request: 0, device: 7)])
                nodes[index].heldClaims = generator.once(in: 2) ? [held] : []
                changes.nodes = [nodes[index]]
            }
            state.update(changes)
            snapshot.apply(changes)
            state.checkInvariants()
            state.checkEquals(SolverState(snapshot))
            #expect(state.snapshot == snapshot, "step \(step)")
        }
    }
}
