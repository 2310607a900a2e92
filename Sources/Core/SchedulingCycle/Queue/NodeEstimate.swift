import PlacementSolver
import SchedulingModel

/// Estimates when enough nodes have room for a workload's pods. Devices that become free on different nodes do not add up.
///
/// A place on a node needs the end of the pods there that are likely to end first. A further pod can only add to those, so it never
/// brings a start forward.
struct NodeEstimate {
    private struct Demand: Hashable {
        let thousandths: Int
        let axis: TopologyAxis?
    }

    private var nodes: [(state: NodeState, free: Double, pods: [StartEstimate.Running])] = []
    /// The expected number of places in the best domain, after each of `StartEstimate.horizons`.
    private var places: [Demand: [Double]] = [:]
    private var hasGuesses: Bool = false

    init(on nodes: NodeBitset, of state: SolverState, atSeconds now: Int64) {
        nodes.forEach { node in
            let pods = state.pods(on: node).map { state.snapshot.pods[$0] }.filter { $0.deviceCount > 0 }
            let free = state.deviceCounts(on: node).all * 1000 - pods.reduce(0) { $0 + $1.deviceThousandths }
            let ending = pods.filter { !$0.runsForGood }.map { StartEstimate.Running($0, atSeconds: now) }
            self.hasGuesses = self.hasGuesses || ending.contains { $0.secondsLeft == nil }
            self.nodes.append(
                (state.snapshot.nodes[node], Double(free) / 1000, ending.sorted { $0.likelySeconds < $1.likelySeconds })
            )
        }
    }

    /// No delay if all pods state their run times, because `StatedSchedule` is exact then.
    ///
    /// - Parameter axis: The pods must be in one of its domains.
    mutating func start(ofPodCount count: Int, thousandths: Int, within axis: TopologyAxis?) -> Delay {
        guard self.hasGuesses, thousandths >= 1000 else { return Delay() }
        let demand = Demand(thousandths: thousandths, axis: axis)
        let places = self.places[demand] ?? self.expectedPlaces(for: demand)
        self.places[demand] = places
        let tooEarly = places.partitionPoint { $0 < Double(count) - 0.5 }
        guard tooEarly > 0, tooEarly < places.count else { return Delay() }
        return Delay(likely: StartEstimate.horizons[tooEarly - 1], latest: 4 * StartEstimate.horizons[tooEarly - 1])
    }

    private func expectedPlaces(for demand: Demand) -> [Double] {
        let size = Double(demand.thousandths) / 1000
        let domains = demand.axis.map { axis in
            Array(Dictionary(grouping: self.nodes.indices) { self.nodes[$0].state.domain(on: axis) }.values)
        }
        let horizons: [Double] = StartEstimate.horizons
        var most: [Double] = horizons.map { _ in 0 }
        var (sums, places, chances) = (most, most, most)
        func count(in free: Double) -> Double { max(0, free / size + 1e-9).rounded(.down) }
        for domain in domains ?? [Array(self.nodes.indices)] {
            for step in horizons.indices { sums[step] = 0 }
            for node in domain {
                var free: Double = self.nodes[node].free
                let atOnce: Double = count(in: free)
                for step in horizons.indices { (places[step], chances[step]) = (atOnce, 1) }
                for pod in self.nodes[node].pods {
                    let gained: Double = count(in: free + pod.devices) - count(in: free)
                    free += pod.devices
                    for step in horizons.indices {
                        chances[step] *= pod.chanceOfEnding(within: horizons[step])
                        places[step] += chances[step] * gained
                    }
                }
                for step in horizons.indices { sums[step] += places[step] }
            }
            for step in horizons.indices { most[step] = max(most[step], sums[step]) }
        }
        return most
    }
}
