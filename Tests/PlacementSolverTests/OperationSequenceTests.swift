import SchedulingModel
import TestSupport
import Testing

@testable import PlacementSolver

/// The parts of a state that must not depend on its history: amounts, devices, and the indexes used by searches.
private struct IndexContents: Equatable {
    let free: [Int64]
    let freeUnits: [Int32]
    let loads: [DeviceLoad]
    let unitBuckets: [[IndexBucket]]
    let bystanderBuckets: [IndexBucket]
    let partBuckets: [[IndexBucket]?]

    init(_ state: SolverState) {
        self.free = state.occupancy.free
        self.freeUnits = state.occupancy.indexes.freeUnits
        self.loads = state.occupancy.devices.loads
        self.unitBuckets = state.occupancy.indexes.units.map(\.contents)
        self.bystanderBuckets = state.occupancy.indexes.bystanders.contents
        self.partBuckets = state.occupancy.indexes.parts.map { $0?.contents }
    }
}

/// Searches, placements and cluster changes in random order.
private struct OperationSequence {
    private(set) var state: SolverState
    private var world: ChangingWorld
    private var generator: SeededGenerator
    private var open: [(SolverState.Checkpoint, StateObservation)] = []
    private let start: SolverState.Checkpoint

    init(seed: UInt64) {
        self.world = ChangingWorld(seed: seed)
        self.state = SolverState(self.world.snapshot)
        self.generator = SeededGenerator(seed: seed)
        self.start = self.state.checkpoint
        self.meetDemand()
    }

    /// Compiles all pods' requirements, because these stay compiled after a rollback and would show up as a difference.
    private mutating func meetDemand() {
        for pod in self.state.snapshot.pods.indices { _ = self.state.shapeIdentity(of: pod) }
    }

    mutating func step() {
        switch self.generator.int(in: 0...11) {
        case 0, 1: self.open.append((self.state.checkpoint, StateObservation(self.state)))
        case 2 where !self.open.isEmpty:
            let depth = self.generator.int(in: 0...self.open.count - 1)
            let (checkpoint, seen) = self.open[depth]
            self.open.removeSubrange(depth...)
            self.state.rollback(to: checkpoint)
            #expect(StateObservation(self.state).differences(from: seen) == [])
        case 3 where !self.state.groups.topGroups.isEmpty:
            _ = self.state.placeGroup(self.generator.pick(self.state.groups.topGroups))
        case 5: self.update()
        default: self.placeOrRelease()
        }
    }

    private mutating func placeOrRelease() {
        guard !self.state.snapshot.pods.isEmpty else { return }
        let pod = self.generator.int(in: 0...self.state.snapshot.pods.count - 1)
        if self.state.node(of: pod) != nil { return self.state.release(pod) }
        if let candidate = self.state.bestNode(for: pod) { self.state.assume(pod, candidate) }
    }

    private mutating func update() {
        self.open = []
        self.state.rollback(to: self.start)
        self.state.update(self.world.step())
        self.meetDemand()
    }

    /// Whether every placed pod that requests devices has some. Observed pods may have none if their node has too few.
    var everybodyHolds: Bool {
        self.state.snapshot.pods.indices.allSatisfy { pod in
            self.state.node(of: pod) == nil || self.state.snapshot.pods[pod].deviceRequests.isEmpty
                || !self.state.devices(of: pod).isEmpty
        }
    }

    /// A new state built from the current placements as if they had been observed, without any history.
    var compiled: SolverState {
        var pods = self.state.snapshot.pods
        for pod in pods.indices {
            guard let node = self.state.node(of: pod) else {
                if pods[pod].node != nil { pods[pod].schedulingPhase = .pending }
                pods[pod].knownDevices = []
                continue
            }
            pods[pod].schedulingPhase = .bound(self.state.snapshot.nodes[node].name)
            pods[pod].knownDevices = self.state.devices(of: pod)
        }
        let snapshot = self.state.snapshot
        var fresh = SolverState(
            ClusterSnapshot(
                nodes: snapshot.nodes, pods: pods, groups: snapshot.groups, topology: snapshot.topology))
        for pod in pods.indices { _ = fresh.shapeIdentity(of: pod) }
        return fresh
    }
}

@Suite("Any sequence of operations", .longCalculation)
struct OperationSequenceTests {
    @Test("assumes, releases, gangs, rollbacks and updates leave the same indexes as a fresh state has")
    func indexesAreThoseOfAFreshState() {
        var compared = 0
        for seed in UInt64(1)...60 {
            var sequence = OperationSequence(seed: seed)
            for step in 0..<30 {
                sequence.step()
                sequence.state.checkInvariants()
                guard sequence.everybodyHolds else { continue }
                compared += 1
                let isEqual = IndexContents(sequence.state) == IndexContents(sequence.compiled)
                #expect(isEqual, "seed \(seed), step \(step)")
            }
        }
        #expect(compared > 1200, "only \(compared) of 1800 states could be compared")
    }

    @Test("the same seed gives the same state after every step")
    func sameSeedSameState() {
        for seed in UInt64(1)...15 {
            var (first, second) = (OperationSequence(seed: seed), OperationSequence(seed: seed))
            for step in 0..<30 {
                first.step()
                second.step()
                let different = StateObservation(first.state).differences(from: StateObservation(second.state))
                #expect(different == [], "seed \(seed), step \(step)")
            }
        }
    }

    @Test("a release undoes an assume exactly")
    func releaseUndoesAssume() {
        for seed in UInt64(1)...80 {
            var state = SolverState(SmallWorld(seed: seed, demand: .mixed).snapshot)
            for pod in state.snapshot.pods.indices where state.isPlaceable(pod) {
                let candidates =
                    [state.bestNode(for: pod)].compactMap(\.self)
                    + state.snapshot.nodes.indices.compactMap { state.fit(pod, on: $0) }
                for candidate in candidates {
                    let before = StateObservation(state)
                    state.assume(pod, candidate)
                    #expect(state.node(of: pod) == candidate.node)
                    state.release(pod)
                    #expect(StateObservation(state).differences(from: before) == [], "seed \(seed), pod \(pod)")
                }
                // Place the pod, so that the next one finds less capacity.
                if let candidate = candidates.first { state.assume(pod, candidate) }
            }
        }
    }
}
