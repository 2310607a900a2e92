import SchedulingModel
import TestSupport
import Testing

@testable import PlacementSolver

@Suite("A state with fixed slots", .longCalculation)
struct FixedSlotsTests {
    /// The node and devices of each pod after all waiting ones were placed in key order.
    private static func decisions(_ state: SolverState) -> [PodKey: String] {
        var state = state
        state.compileShapesOfDemand()
        for top in state.groups.topGroups.sorted(by: { state.groups.groups[$0].key < state.groups.groups[$1].key }) {
            _ = state.placeGroup(top)
        }
        for pod in state.demand() where state.groups.topGroupByPod[pod] < 0 {
            if let candidate = state.bestNode(for: pod) { state.assume(pod, candidate) }
        }
        state.checkInvariants()
        return Dictionary(
            uniqueKeysWithValues: state.snapshot.pods.enumerated().map {
                ($1.key, "\(state.node(of: $0) ?? -1) \(state.devices(of: $0)) \(state.claimedDevices(of: $0))")
            })
    }

    @Test("decides like a sorted one after any sequence of changes")
    func decidesTheSame() {
        for seed in Sample.first(20, of: UInt64(1)...100) {
            var world = ChangingWorld(seed: seed)
            var state = SolverState(world.snapshot.withFixedSlots)
            for step in 0..<12 {
                state.compileShapesOfDemand()
                state.update(world.step())
                state.checkEquals(SolverState(state.snapshot))
                #expect(
                    Self.decisions(state) == Self.decisions(SolverState(world.snapshot)), "seed \(seed), step \(step)")
            }
        }
    }

    @Test("moves only the last pod when the first leaves and another arrives")
    func keepsPositions() {
        let pods = (0..<1500).map { PodState.gpu("p\(1000 + $0)", count: 1) }
        var state = SolverState(ClusterSnapshot(nodes: [.gpu("n", count: 8)], pods: pods).withFixedSlots)
        var changes = SnapshotChanges()
        (changes.pods, changes.removedPods) = ([.gpu("a", count: 1)], [pods[0].key])
        #expect(state.update(changes) == .inPlace)
        #expect(state.snapshot.pods == [pods[1499]] + pods[1..<1499] + changes.pods)
    }

    @Test("is not compiled again when nodes join, leave, or get other devices", arguments: 0..<UInt64(10))
    func nodesComeAndGo(seed: UInt64) {
        var generator = SeededGenerator(seed: seed)
        func node(_ number: Int) -> NodeState {
            var node = NodeState.gpu("n\(number)", count: generator.pick([4, 8]))
            // Racks come and go with their nodes, and some nodes have no label.
            let rack = generator.int(in: 0...30)
            node.topologyPath = [rack == 0 ? nil : "r\(rack)"]
            node.labels["row"] = generator.once(in: 9) ? nil : "\(generator.int(in: 0...60))"
            node.nvlinkDomain = generator.once(in: 30) ? "l\(rack % 2)" : nil
            node.endSeconds = generator.once(in: 5) ? Int64(rack) : nil
            return node
        }
        let pods = (0..<110).map { number in
            var pod = PodState.gpu("p\(number)", count: 1 + number % 2, on: number < 100 ? "n\(number % 96)" : nil)
            pod.labels["app"] = "a\(number % 7)"
            let own = LabelSelector([LabelRequirement(key: "app", .isIn(["a\(number % 7)"]))])
            if number % 7 < 3 {
                pod.constraints.requiredPodAntiAffinity = [
                    PodAffinityTerm(selector: own, namespaces: nil, topologyKey: "row")
                ]
            }
            if number % 3 == 0 { pod.constraints.hostPorts = [HostPort(port: 80)] }
            return pod
        }
        let topology = Topology(levels: [TopologyLevel(name: "rack", labelKey: "rack")])
        // Near 64 nodes, the sets of nodes gain and lose a word.
        var sorted = ClusterSnapshot(nodes: (0..<64).map(node), pods: pods, topology: topology)
        var state = SolverState(sorted.withFixedSlots)
        for _ in 0..<20 {
            var changes = SnapshotChanges()
            let number = generator.int(in: 0...95)
            (changes.nodes, changes.removedNodes) = (
                [node(number), node((number + 40) % 96)], [NodeName("n\((number + 7) % 96)")]
            )
            var relabeled = generator.pick(sorted.nodes)
            relabeled.labels["row"] = "\(number % 5)"
            if !(changes.nodes.map(\.name) + changes.removedNodes).contains(relabeled.name) {
                changes.nodes.append(relabeled)
            }
            if generator.once(in: 2) { state.compileShapesOfDemand() }
            #expect(state.update(changes) == .inPlace)
            sorted.apply(changes)
            state.checkEquals(SolverState(state.snapshot))
            #expect(Self.decisions(state) == Self.decisions(SolverState(sorted)))
        }
    }

    @Test("can be updated in place when the only pod with a resource leaves and returns")
    func resourceComesAndGoes() {
        let pages = ResourceName("hugepages-2Mi")
        var (node, rare) = (NodeState.gpu("n0", count: 8), PodState.gpu("rare", count: 1, on: "n0"))
        (node.allocatable[pages], rare.requests[pages]) = (4, 3)
        var second = PodState.gpu("second", count: 1)
        second.requests[pages] = 3
        var sorted = ClusterSnapshot(nodes: [node, .gpu("n1", count: 8)], pods: [rare, .gpu("usual", count: 1)])
        var state = SolverState(sorted.withFixedSlots)
        var (leaving, returning) = (SnapshotChanges(), SnapshotChanges())
        (leaving.removedPods, returning.pods) = ([rare.key], [rare, second])
        for changes in [leaving, returning] {
            #expect(state.update(changes) == .inPlace)
            sorted.apply(changes)
            state.checkEquals(SolverState(state.snapshot))
            #expect(Self.decisions(state) == Self.decisions(SolverState(sorted)))
        }
    }

    @Test("forgets that a claim served a resource once its last pod has gone")
    func replacedResourceGoes() {
        var served = PodState.claiming("served", 2)
        served.requests[.nvidiaGPU] = 2
        served.constraints.deviceClaims[0].replacedResource = .nvidiaGPU
        var staying = PodState.claiming("staying", 1)
        staying.requests[.cpu] = 1
        let snapshot = ClusterSnapshot(nodes: [.claimable("a", .gpus(4))], pods: [served, staying])
        var state = SolverState(snapshot.withFixedSlots)
        var (leaving, coming) = (SnapshotChanges(), SnapshotChanges())
        (leaving.removedPods, coming.pods) = ([served.key], [.gpu("plain", count: 1)])
        #expect(state.update(leaving) != .inPlace)
        _ = state.update(coming)
        #expect(Self.decisions(state) == Self.decisions(SolverState(state.snapshot)))
    }

    @Test("can be updated in place when nodes with claimed devices leave and return")
    func claimsComeAndGo() {
        var inPlaceCount = 0
        for seed in 0..<UInt64(100) {
            var maker = ClaimWorldMaker(seed: seed)
            let empty = maker.snapshot()
            var placed = SolverState(empty)
            var pods = empty.pods
            for pod in placed.demand().dropLast(2) {
                guard let place = placed.bestNode(for: pod) else { continue }
                placed.assume(pod, place)
                pods[pod].schedulingPhase = .bound(empty.nodes[place.node].name)
                pods[pod].claimedDevices = placed.claimedDevices(of: pod)
            }
            var sorted = ClusterSnapshot(nodes: empty.nodes, pods: pods, groups: empty.groups)
            var state = SolverState(sorted.withFixedSlots)
            for node in empty.nodes where node.claimableDevices != nil {
                var (leaving, joining) = (SnapshotChanges(), SnapshotChanges())
                (leaving.removedNodes, joining.nodes) = ([node.name], [node])
                for changes in [leaving, joining] {
                    state.compileForCopies()
                    if state.update(changes) == .inPlace { inPlaceCount += 1 }
                    sorted.apply(changes)
                    state.checkEquals(SolverState(state.snapshot))
                    #expect(Self.decisions(state) == Self.decisions(SolverState(sorted)), "seed \(seed)")
                }
            }
        }
        #expect(inPlaceCount > 150)
    }
}
