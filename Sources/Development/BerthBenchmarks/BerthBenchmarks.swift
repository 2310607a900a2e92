import BenchmarkSupport
import CapacityPlanner
import PlacementSolver
import PlacementVerifier
import SchedulingCycle
import SchedulingModel

/// Prints one JSON line per measurement with name, size and nanoseconds. There are no thresholds: no result counts as a
/// failure.
///
/// Arguments select the groups to run: `place`, `openb`, `snapshot`, `cycle`, `gang`, `refusal`, `plan`, `claims`,
/// `moves`, `purchase`, `extender`. These run only if named: `moves-3200`, `moves-32000`,
/// `place-small`, `openb-hot` and `snapshot-hot` for counting
/// instructions, and `memory` for the peak memory of a separate process.
@main
enum BerthBenchmarks {
    static func main() {
        let chosen = CommandLine.arguments.dropFirst()
        let runs = { (name: String) in chosen.isEmpty || chosen.contains(name) }
        if runs("place") { for nodes in [1_000, 10_000, 100_000] { Self.onePlacement(nodes: nodes) } }
        if chosen.contains("place-small") { Self.onePlacement(nodes: 1_000) }
        if runs("openb") { for nodes in [1_213, 10_000, 100_000] { Self.openbPlacement(nodes: nodes) } }
        if chosen.contains("openb-hot") { Self.openbHotPath(nodes: 1_213, rounds: 40) }
        if chosen.contains("memory") { Self.memory(nodes: 100_000, pods: 400_000) }
        if runs("snapshot") {
            for nodes in [1_000, 10_000, 100_000] { SnapshotBenchmark.run(nodes: nodes, changed: 10) }
        }
        if chosen.contains("snapshot-hot") { SnapshotBenchmark.hotPath(nodes: 10_000, changed: 10, rounds: 20_000) }
        if runs("cycle") { for nodes in [1_000, 5_000, 25_000] { CycleBenchmark.run(nodes: nodes, cycles: 10) } }
        if runs("gang") {
            Self.gang(members: 128, nodes: 12_800)
            Self.gangWithoutRoom(members: 4_096, nodes: 12_800)
        }
        if runs("moves") { MoveBenchmark.run(members: 128, nodes: 12_800) }
        for nodes in [3_200, 32_000] where chosen.contains("moves-\(nodes)") {
            MoveBenchmark.run(members: 128, nodes: nodes)
        }
        if runs("refusal") { RefusalBenchmark.run(members: 4_096, nodes: 12_800) }
        if runs("purchase") { Self.purchase(pods: 20_000, types: 400) }
        if runs("extender") { ExtenderWorld.measure(nodes: 5_000, pods: 20_000, calls: 2_000) }
        if runs("plan") { Self.fullPlan(pods: 20_000, nodes: 5_000) }
        if runs("claims") { Self.fullPlan(pods: 20_000, nodes: 5_000, claimed: true) }
    }

    /// Measures which machines to buy for a number of pods: first the search and its lower bound alone, then together
    /// with the placement on the bought nodes and its verification.
    private static func purchase(pods: Int, types: Int) {
        let snapshot = ClusterSnapshot(nodes: [], pods: PurchaseWorld.pods(pods, seed: 3))
        let plan = PurchaseWorld.pending(snapshot)
        let pools = [PurchaseWorld.pool(types: types, seed: 4)]
        let planner = CapacityPlanner()
        Self.report(
            "purchase-search", size: pods,
            samples: (0..<3).map { _ in
                Self.nanoseconds { _ = planner.search(snapshot, leaving: plan, pools: pools) }
            })
        Self.report(
            "purchase-verified", size: pods,
            samples: [
                Self.nanoseconds { _ = try? planner.plan(snapshot, leaving: plan, pools: pools) }
            ])
        if let bought = try? planner.plan(snapshot, leaving: plan, pools: pools) {
            print(
                #"{"name":"purchase-cost","pods":\#(pods),"types":\#(types),"#
                    + #""microUSDPerHour":\#(bought.expectedCostPerHourMicroUSD),"#
                    + #""lowerBoundMicroUSDPerHour":\#(bought.lowerBoundPerHourMicroUSD),"#
                    + #""unserved":\#(bought.unserved.count)}"#)
        }
    }

    /// Places pods one at a time on a cluster with half of its GPUs in use. Each time includes the search and the
    /// placement. The first lookup of a pod's requirements is measured separately.
    private static func onePlacement(nodes: Int) {
        let fill = nodes * 4
        let measured = min(20_000, nodes)
        let pods = Worlds.pods(fill + measured, seed: 1)
        var state = SolverState(
            ClusterSnapshot(nodes: Worlds.nodes(nodes), pods: pods, topology: Worlds.topology))
        let order = pods.compactMap { state.snapshot.podIndex(of: $0.key) }
        var placedGPUs = 0
        var next = 0
        while placedGPUs < fill, next < order.count - measured {
            if let candidate = state.bestNode(for: order[next]) {
                state.assume(order[next], candidate)
                placedGPUs += candidate.deviceCount
            }
            next += 1
        }
        let measuredPods = order[next..<min(next + measured, order.count)]
        Self.report(
            "shape-of-one-pod", size: nodes,
            samples: measuredPods.map { pod in Self.nanoseconds { _ = state.shapeIdentity(of: pod) } })
        var samples: [Int64] = []
        samples.reserveCapacity(measured)
        for pod in measuredPods {
            samples.append(
                Self.nanoseconds {
                    if let candidate = state.bestNode(for: pod) { state.assume(pod, candidate) }
                })
        }
        Self.report("place-one-pod", size: nodes, samples: samples)
        let placed = order[..<next].filter { state.node(of: $0) != nil }.prefix(measured)
        Self.report(
            "release-one-pod", size: nodes, samples: placed.map { pod in Self.nanoseconds { state.release(pod) } })
    }

    /// Runs the openb workload with Berth's policy on the openb cluster, or on a larger one with the same proportions.
    /// Pods arrive until half of the GPUs are in use. Then the next placements are measured, and after them the removal
    /// of random pods.
    private static func openbPlacement(nodes: Int) {
        // The full cluster holds about 6.5 pods per node, of which half are placed before the measurement.
        let measured = min(20_000, nodes)
        let fill = nodes * 13 / 4
        var state: SolverState = Self.openbCluster(nodes: nodes, running: fill, waiting: measured)
        let samples: [Int64] = (fill..<fill + measured).map { pod in
            Self.nanoseconds { if let candidate = state.bestNode(for: pod) { state.assume(pod, candidate) } }
        }
        Self.report("openb-place-one-pod", size: nodes, samples: samples)
        var generator = SeededGenerator(seed: 5)
        var seen: Set<Int> = []
        let released = (0..<measured).map { _ in generator.int(in: 0...fill - 1) }.filter {
            state.node(of: $0) != nil && seen.insert($0).inserted
        }
        Self.report(
            "openb-release-one-pod", size: nodes,
            samples: released.map { pod in Self.nanoseconds { state.release(pod) } })
    }

    /// A cluster in which the first pods are bound. They arrive in eight rounds, because the solver learns which pods to
    /// expect only from bound ones.
    private static func openbCluster(nodes: Int, running: Int, waiting: Int) -> SolverState {
        var snapshot = ClusterSnapshot(
            nodes: Worlds.openbNodes(nodes), pods: Worlds.openbPods(running + waiting, seed: 11))
        for round in 0..<8 {
            var state: SolverState = SolverState(snapshot)
            var pods: [PodState] = snapshot.pods
            for pod in running * round / 8..<running * (round + 1) / 8 {
                guard let candidate = state.bestNode(for: pod) else { continue }
                state.assume(pod, candidate)
                pods[pod].schedulingPhase = .bound(snapshot.nodes[candidate.node].name)
                pods[pod].knownDevices = state.devices(of: pod)
            }
            snapshot = ClusterSnapshot(nodes: snapshot.nodes, pods: pods)
        }
        return SolverState(snapshot)
    }

    /// Repeats the same placements without other work in between, for profilers and for counting instructions.
    private static func openbHotPath(nodes: Int, rounds: Int) {
        let (fill, measured) = (nodes * 13 / 4, nodes)
        var state: SolverState = Self.openbCluster(nodes: nodes, running: fill, waiting: measured)
        let start = state.checkpoint
        var samples: [Int64] = []
        for _ in 0..<rounds {
            samples.append(
                Self.nanoseconds {
                    for pod in fill..<fill + measured {
                        if let candidate = state.bestNode(for: pod) { state.assume(pod, candidate) }
                    }
                } / Int64(measured))
            state.rollback(to: start)
        }
        Self.report("openb-hot-path", size: nodes, samples: samples)
    }

    /// Creates the snapshot and the solver state of a full cluster, to measure their memory.
    private static func memory(nodes: Int, pods: Int) {
        let snapshot = ClusterSnapshot(
            nodes: Worlds.nodes(nodes), pods: Worlds.boundPods(pods, nodes: nodes), topology: Worlds.topology)
        let withSnapshot = ProcessFigures.residentMiB
        let state = SolverState(snapshot)
        withExtendedLifetime((snapshot, state)) {
            print(
                #"{"name":"memory","nodes":\#(nodes),"gpus":\#(nodes * 8),"pods":\#(pods),"#
                    + #""snapshotMiB":\#(withSnapshot),"withStateMiB":\#(ProcessFigures.residentMiB),"#
                    + #""peakMiB":\#(ProcessFigures.peakMiB)}"#)
        }
    }

    private static func gang(members: Int, nodes: Int) {
        let (group, pods) = Worlds.gang(members, required: .level(1))
        let singles = Worlds.pods(nodes, seed: 2)
        let snapshot = ClusterSnapshot(
            nodes: Worlds.nodes(nodes), pods: pods + singles, groups: [group], topology: Worlds.topology)
        var state = SolverState(snapshot)
        for pod in singles.prefix(nodes / 2).compactMap({ snapshot.podIndex(of: $0.key) }) {
            if let candidate = state.bestNode(for: pod) { state.assume(pod, candidate) }
        }
        let start = state.checkpoint
        _ = state.placeGroup(0)
        state.rollback(to: start)
        var samples: [Int64] = []
        for _ in 0..<20 {
            samples.append(Self.nanoseconds { _ = state.placeGroup(0) })
            state.rollback(to: start)
        }
        Self.report("gang-\(members)x8-required-block", size: nodes, samples: samples)
    }

    private static func gangWithoutRoom(members: Int, nodes: Int) {
        let (group, pods) = Worlds.gang(members, required: .level(1))
        let snapshot = ClusterSnapshot(
            nodes: Worlds.nodes(nodes), pods: pods, groups: [group], topology: Worlds.topology)
        var state = SolverState(snapshot)
        _ = state.placeGroup(0)
        let samples = (0..<10).map { _ in Self.nanoseconds { _ = state.placeGroup(0) } }
        Self.report("gang-\(members)x8-no-room", size: nodes, samples: samples)
    }

    private static func fullPlan(pods: Int, nodes: Int, claimed: Bool = false) {
        let (nodeStates, podStates) = (Worlds.nodes(nodes), Worlds.pods(pods, seed: 3))
        let snapshot = ClusterSnapshot(
            nodes: claimed ? Worlds.offeringClaims(nodeStates) : nodeStates,
            pods: claimed ? Worlds.claiming(podStates) : podStates, topology: Worlds.topology)
        let planner = Planner()
        var plan = Plan()
        let search = Self.nanoseconds { plan = planner.unverifiedPlan(snapshot) }
        let verification = Self.nanoseconds { _ = PlacementVerifier(snapshot: snapshot).violations(in: plan) }
        let suffix = claimed ? "-claims" : ""
        Self.report("full-plan-\(pods)-pods\(suffix)", size: nodes, samples: [search])
        Self.report("verify-plan-\(pods)-pods\(suffix)", size: nodes, samples: [verification])
    }

    // MARK: Measuring

    static func nanoseconds(_ work: () -> Void) -> Int64 {
        let elapsed = ContinuousClock().measure(work)
        return elapsed.components.seconds * 1_000_000_000 + elapsed.components.attoseconds / 1_000_000_000
    }

    static func report(_ name: String, size: Int, samples: [Int64]) {
        let sorted = samples.sorted()
        guard let last = sorted.last else { return }
        let mean = sorted.reduce(0, +) / Int64(sorted.count)
        let p50 = sorted[sorted.count / 2]
        let p99 = sorted[min(sorted.count - 1, sorted.count * 99 / 100)]
        print(
            #"{"name":"\#(name)","nodes":\#(size),"runs":\#(sorted.count),"meanNs":\#(mean),"#
                + #""p50Ns":\#(p50),"p99Ns":\#(p99),"maxNs":\#(last)}"#)
    }
}
