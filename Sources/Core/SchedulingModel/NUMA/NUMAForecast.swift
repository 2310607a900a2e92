/// Predicts whether a kubelet's topology manager admits a pod.
///
/// A resource's *width* is the fewest NUMA nodes that could hold the request on the empty machine. The kubelet takes
/// the first set of NUMA nodes that has this width and enough free devices, for all resources at once.
/// `single-numa-node` also needs the width 1.
///
/// The forecast follows every state that the machine may be in: nothing says where an ended pod had its devices, which
/// devices a plugin picks within a set, or in which order the kubelet gets the pods that have not started.
struct NUMAForecast {
    /// A number of devices for each resource and NUMA node, at `resource * zoneCount + zone`.
    private typealias Counts = [Int]
    private typealias Request = NUMALayout.Request

    private let layout: NUMALayout
    private let zoneCount: Int

    /// The most states that one search follows. Beyond that it gives the cautious answer.
    private static let stateLimit = 4096

    init(_ layout: NUMALayout) {
        self.layout = layout
        self.zoneCount = layout.devices[0].capacity.count
    }

    /// See `NUMALayout.conflict`.
    func conflict(of pod: PodState, beside others: [PodState]) -> NUMAConflict? {
        let own = self.layout.requests(of: pod)
        guard let first = own.first, let row = first.firstIndex(where: { $0 > 0 }) else { return nil }
        let counted = self.layout.countedPods ?? [:]
        let uncounted = others.filter { counted[NUMALayout.PodIdentity($0)] == nil }
            .sorted(by: NUMALayout.isAdmittedEarlier)
        let (started, expected) = (uncounted.filter(\.hasStarted), uncounted.filter { !$0.hasStarted })
        let waiting = expected.map(self.layout.requests).filter { !$0.isEmpty } + [own]
        // Any free device serves a request for one.
        if waiting.joined().allSatisfy(Self.isSingle) { return nil }
        let staying = Set(others.map(NUMALayout.PodIdentity.init))
        // A pod that is gone may have been in the way when another one started.
        let isAnywhere = self.layout.hasLostPods || !staying.isSuperset(of: counted.keys)
        var states = self.statesOfReport(counted, staying: staying)
        for request in started.flatMap(self.layout.requests) {
            states = self.states(states, having: request, isAnywhere: isAnywhere)
        }
        guard let refusing = self.refusingState(among: states, waiting) else { return nil }
        return NUMAConflict(
            policy: self.layout.policy.rawValue, resource: self.layout.devices[row].resource,
            requested: own.reduce(0) { $0 + $1[row] }, free: Array(refusing[self.places(of: row)]),
            fitsEmptyNode: self.refusingState(among: [self.layout.devices.flatMap(\.allocatable)], [own]) == nil,
            unexplainedCount: counted.values.joined().reduce(self.layout.devices[row].used.reduce(0, +)) {
                $0 - $1[row]
            })
    }

    // MARK: What has happened since the report

    /// What may be free after the counted pods that are gone have returned their devices.
    private func statesOfReport(
        _ counted: [NUMALayout.PodIdentity: [Request]], staying: Set<NUMALayout.PodIdentity>
    ) -> [Counts] {
        struct Guess: Hashable {
            /// The devices in use that no pod explains yet.
            var unexplained: Counts
            var free: Counts
        }
        let (available, used) = (self.layout.devices.flatMap(\.available), self.layout.devices.flatMap(\.used))
        let gone = counted.filter { !staying.contains($0.key) }.values.flatMap(\.self)
        if gone.isEmpty { return [available] }
        if gone.joined().reduce(0, +) == used.reduce(0, +) { return [zip(available, used).map(+)] }
        let kept = counted.filter { staying.contains($0.key) }.values.joined().filter { !Self.isSingle($0) }
        var guesses: Set = [Guess(unexplained: used, free: available)]
        for (requests, isGone) in [(kept, false), (gone, true)] {
            for request in requests.sorted(by: { $1.lexicographicallyPrecedes($0) }) {
                guesses = Set(
                    guesses.flatMap { guess in
                        self.sets(for: request, in: guess.unexplained).flatMap { zones in
                            self.allocations(of: request, on: zones, in: guess.unexplained)
                        }.map { taken in
                            Guess(
                                unexplained: zip(guess.unexplained, taken).map(-),
                                free: isGone ? zip(guess.free, taken).map(+) : guess.free)
                        }
                    })
                guard (1...Self.stateLimit).contains(guesses.count) else { return [available] }
            }
        }
        return Self.distinct(guesses.map(\.free))
    }

    /// The states after a request that the kubelet is known to have admitted.
    ///
    /// - Parameter isAnywhere: Whether the kubelet may have taken another set of NUMA nodes than the first.
    private func states(_ states: [Counts], having request: Request, isAnywhere: Bool) -> [Counts] {
        let next = Self.distinct(states.flatMap { self.outcomes(of: request, in: $0, setLimit: isAnywhere ? .max : 1) })
        if (1...Self.stateLimit).contains(next.count) { return next }
        // The report contradicts the pod, or too much is possible. Assume that it took the devices that others need most.
        return states.map { state in
            var state = state
            for (row, count) in request.enumerated() {
                for _ in 0..<min(count, state[self.places(of: row)].reduce(0, +)) {
                    if let most = self.places(of: row).max(by: { state[$0] < state[$1] }) { state[most] -= 1 }
                }
            }
            return state
        }
    }

    // MARK: What may happen next

    /// A state in which the kubelet refuses one of the pods, for some order of the pods; nil if there is none.
    private func refusingState(among states: [Counts], _ pods: [[Request]]) -> Counts? {
        struct Step: Hashable {
            let free: Counts
            let pods: [[Request]]
        }
        let sorted = pods.sorted { $0.joined().lexicographicallyPrecedes($1.joined()) }
        var open = states.map { Step(free: $0, pods: sorted) }
        var seen = Set(open)
        while let step = open.popLast() {
            guard seen.count <= Self.stateLimit else { return step.free }
            for index in step.pods.indices where index == 0 || step.pods[index] != step.pods[index - 1] {
                var (states, rest) = ([step.free], step.pods)
                for request in rest.remove(at: index) {
                    let outcomes = states.map { self.outcomes(of: request, in: $0) }
                    if let refused = outcomes.firstIndex(where: \.isEmpty) { return states[refused] }
                    states = Self.distinct(outcomes.flatMap(\.self))
                }
                open += states.map { Step(free: $0, pods: rest) }.filter { !rest.isEmpty && seen.insert($0).inserted }
            }
        }
        return nil
    }

    // MARK: The kubelet's rule

    /// What may be free after the kubelet has served the request. Empty if it refuses the request.
    private func outcomes(of request: Request, in free: Counts, setLimit: Int = 1) -> [Counts] {
        self.sets(for: request, in: free).prefix(setLimit).flatMap { self.allocations(of: request, on: $0, in: free) }
            .map { zip(free, $0).map(-) }
    }

    /// The sets of NUMA nodes that the policy accepts and that have enough of `counts`, in the kubelet's order.
    private func sets(for request: Request, in counts: Counts) -> [[Int]] {
        let rows = request.indices.filter { request[$0] > 0 }
        let widths = Set(rows.map { self.width(of: request[$0], row: $0) })
        guard widths.count == 1, let width = widths.first, width == 1 || self.layout.policy == .restricted else {
            return []
        }
        return (1..<(1 << self.zoneCount)).filter { $0.nonzeroBitCount == width }
            .map { mask in (0..<self.zoneCount).filter { mask >> $0 & 1 == 1 } }
            .filter { zones in
                rows.allSatisfy { row in zones.reduce(0) { $0 + counts[row * self.zoneCount + $1] } >= request[row] }
            }
    }

    /// More than `zoneCount` if the machine has too few devices.
    private func width(of count: Int, row: Int) -> Int {
        var left = count
        for (position, capacity) in self.layout.devices[row].capacity.sorted(by: >).enumerated() {
            left -= capacity
            if left <= 0 { return position + 1 }
        }
        return self.zoneCount + 1
    }

    /// The ways to take the request from these NUMA nodes; at most `stateLimit`.
    private func allocations(of request: Request, on zones: [Int], in counts: Counts) -> [Counts] {
        var ways = [Counts(repeating: 0, count: counts.count)]
        for row in request.indices where request[row] > 0 {
            let places = zones.map { row * self.zoneCount + $0 }
            for (position, place) in places.enumerated() {
                let later = places[(position + 1)...].reduce(0) { $0 + counts[$1] }
                let longer = ways.lazy.flatMap { way in
                    let left = places.reduce(request[row]) { $0 - way[$1] }
                    return stride(from: max(0, left - later), through: min(left, counts[place]), by: 1).lazy.map {
                        var way = way
                        way[place] = $0
                        return way
                    }
                }
                ways = Array(longer.prefix(Self.stateLimit))
            }
        }
        return ways
    }

    private func places(of row: Int) -> Range<Int> { row * self.zoneCount..<(row + 1) * self.zoneCount }

    private static func isSingle(_ request: Request) -> Bool { request.reduce(0, +) == 1 }

    /// Sorted, so that the answer does not depend on the order of a hash table.
    private static func distinct(_ states: [Counts]) -> [Counts] {
        Set(states).sorted { $0.lexicographicallyPrecedes($1) }
    }
}

extension NUMALayout {
    /// Why the kubelet may refuse the pod, or another pod that has not started yet. Nil if it admits them in any order.
    /// Whether the node has enough free devices in total is checked elsewhere.
    ///
    /// - Parameter others: All other pods on the node: bound, released, or placed by the same plan.
    /// - Complexity: O(*p*) for *p* pods if the report is up to date. Otherwise it follows a bounded number of states.
    package func conflict(of pod: PodState, beside others: [PodState]) -> NUMAConflict? {
        var layout = self
        if layout.countedPods == nil { layout.count(others.filter { $0.node != nil }) }
        return NUMAForecast(layout).conflict(of: pod, beside: others)
    }
}

extension PodState {
    fileprivate var hasStarted: Bool { self.node != nil && self.runTime.startSeconds != nil }
}
