import PlacementSolver
import SchedulingModel

/// The earliest starts on one set of nodes that stated run times, reservations and the order of the queue allow.
///
/// It counts devices, and ignores all constraints but a required domain. A pod that states no run time delays nothing here, because
/// `StartEstimate` covers it.
///
/// Protocol of use: call `start`, then `admit`, for each workload in the order of the queue.
struct StatedSchedule {
    /// When devices become free, and the pod that frees them.
    struct Release {
        var delay = Delay()
        var pod: Int?
        var thousandths: Int
        /// How much later the end may be, because a pod that has yet to start states no run time.
        var assumedSeconds: Double = 0
    }

    /// Capacity that is kept for a workload until that has run.
    struct Held {
        /// The workload's position in the queue. Those ahead of it may take the capacity.
        let position: Int
        let node: Int
        let release: Release
    }

    private struct Demand: Hashable {
        let thousandths: Int
        let axis: TopologyAxis?
        /// How many of `held` count.
        let heldCount: Int
    }

    /// The devices that are free, and the ends of the running pods.
    private typealias Node = (node: Int, free: Int, releases: [Release])

    private var nodes: [Node] = []
    private let held: [Held]
    /// The devices that no admitted workload has taken. The next to become free is last.
    private var pool: [Release] = []
    private let states: [NodeState]
    /// When a first, second, … pod fits.
    private var fits: [Demand: [Release]] = [:]
    private var admittedCount = 0
    /// Whether all pods that will free devices state their run times.
    private(set) var isFullyStated = true

    /// Workloads behind this many do not delay each other, which bounds the time for a long backlog.
    private static let admissionLimit = 2000
    /// Smaller pods count as this large, so that a node has few places.
    private static let leastThousandths = 250

    init(on nodes: NodeBitset, of state: SolverState, held: [Held], atSeconds now: Int64) {
        self.states = state.snapshot.nodes
        self.held = held.filter { nodes.contains($0.node) }
        nodes.forEach { node in
            let pods = state.pods(on: node).filter { state.snapshot.pods[$0].deviceCount > 0 }
            let used = pods.reduce(0) { $0 + state.snapshot.pods[$1].deviceThousandths }
            let releases = pods.filter { !state.snapshot.pods[$0].runsForGood }.map { index in
                let pod = state.snapshot.pods[index]
                let delay = pod.isLeaving ? nil : pod.runTime.delayUntilEnd(atSeconds: now)
                if delay == nil, !pod.isLeaving { self.isFullyStated = false }
                return Release(
                    delay: delay ?? Delay(), pod: delay == nil ? nil : index, thousandths: pod.deviceThousandths)
            }
            self.nodes.append((node, state.deviceCounts(on: node).all * 1000 - used, releases))
        }
        let releases = self.nodes.flatMap(\.releases)
        let atOnce =
            self.nodes.reduce(0) { $0 + max(0, $1.free) }
            + releases.reduce(0) { $0 + ($1.pod == nil ? $1.thousandths : 0) }
        self.pool =
            releases.filter { $0.pod != nil }.sorted { $0.delay.likely > $1.delay.likely } + [
                Release(thousandths: atOnce)
            ]
    }

    /// The last end that a workload waits for: until enough nodes have capacity for its pods, and until those ahead of it
    /// leave enough devices.
    ///
    /// - Parameters:
    ///   - axis: The pods must be in one of its domains.
    ///   - passes: Whether the workload is likely to pass those ahead of it.
    mutating func start(
        ofPodCount count: Int, thousandths: Int, within axis: TopologyAxis?, at position: Int, passes: Bool
    ) -> Release {
        let size = max(thousandths, Self.leastThousandths)
        let key = Demand(thousandths: size, axis: axis, heldCount: self.held.count { $0.position < position })
        let fits = self.fits[key] ?? self.fits(ofSize: size, within: axis, at: position)
        self.fits[key] = fits
        let onNodes = fits.dropFirst(count - 1).first ?? Release(thousandths: 0)
        var needed = count * thousandths
        var inTurn = Release(thousandths: 0)
        for release in self.pool.reversed() where needed > 0 {
            (inTurn, needed) = (release, needed - release.thousandths)
            if needed <= 0 { break }
        }
        // A workload passes those ahead of it that do not fit, so only its nodes limit how early it can start.
        inTurn.delay.earliest = 0
        if passes { inTurn.delay.likely = 0 }
        var last = inTurn.delay.likely > onNodes.delay.likely ? inTurn : onNodes
        last.delay = inTurn.delay.notBefore(onNodes.delay)
        last.assumedSeconds = max(inTurn.assumedSeconds, onNodes.assumedSeconds)
        return last
    }

    /// Gives a workload the devices that are free first. `end` returns them.
    mutating func admit(until end: Release) {
        guard self.admittedCount < Self.admissionLimit else { return }
        self.admittedCount += 1
        var needed = end.thousandths
        while needed > 0, var next = self.pool.popLast() {
            (next.thousandths, needed) = (next.thousandths - needed, needed - next.thousandths)
            if next.thousandths > 0 { self.pool.append(next) }
        }
        var end = end
        end.thousandths -= max(0, needed)
        self.pool.insert(end, at: self.pool.partitionPoint { $0.delay.likely > end.delay.likely })
    }

    /// For each number of pods, uses the domain that has the capacity for them first.
    private func fits(ofSize size: Int, within axis: TopologyAxis?, at position: Int) -> [Release] {
        let held = Dictionary(grouping: self.held.filter { $0.position < position }, by: \.node)
        guard let axis else { return Self.fits(ofSize: size, on: self.nodes, beside: held) }
        let domains = Dictionary(grouping: self.nodes) { self.states[$0.node].domain(on: axis) }
        var soonest: [Release] = []
        for nodes in domains.values.sorted(by: { $0[0].node < $1[0].node }) {
            let fits = Self.fits(ofSize: size, on: nodes, beside: held)
            for (index, fit) in zip(soonest.indices, fits) where Release.precedes(fit, soonest[index]) {
                soonest[index] = fit
            }
            soonest += fits.dropFirst(soonest.count)
        }
        return soonest
    }

    private static func fits(ofSize size: Int, on nodes: [Node], beside held: [Int: [Held]]) -> [Release] {
        var (fits, releases): ([Release], [Release]) = ([], [])
        for node in nodes {
            var free: Int = node.free
            releases.removeAll(keepingCapacity: true)
            releases += node.releases
            for kept in held[node.node] ?? [] {
                releases.append(kept.release)
                free -= kept.release.thousandths
            }
            releases.sort(by: Release.precedes)
            releases.insert(Release(thousandths: 0), at: 0)
            for release in releases {
                free += release.thousandths
                while free >= size {
                    fits.append(release)
                    free -= size
                }
            }
        }
        fits.sort(by: Release.precedes)
        return fits
    }
}

extension StatedSchedule.Release {
    fileprivate static func precedes(_ lhs: Self, _ rhs: Self) -> Bool { lhs.delay.likely < rhs.delay.likely }
}

extension RunTime {
    /// Nil if no run time is stated. A pod that has not started counts from `now`.
    func delayUntilEnd(atSeconds now: Int64) -> Delay? {
        self.expectedEnd(atSeconds: now).map {
            Delay(stated: Double($0 - now), isLimit: $0 == self.latestEnd(atSeconds: now))
        }
    }
}
