import SchedulingModel

/// Berth buys before it preempts work that would end. This type knows for which pods buying has failed.
struct PurchasesFirst: Sendable {
    /// Pods for which nothing can be bought, or whose node is late.
    private(set) var excused: Set<PodKey>
    /// When each deferred preemptor stops waiting for a node.
    private var ends: [PodKey: Instant] = [:]

    init(excusing excused: Set<PodKey>) { self.excused = excused }

    var deadline: Instant? { self.ends.values.min() }

    /// - Parameter deferred: See `Plan.deferredPreemptors`.
    /// - Returns: The pods that may now preempt.
    mutating func excuse(_ deferred: [PodKey], unserved: [UnservedPod], _ view: ClusterView) -> [PodKey] {
        let waiting: [PodKey] = deferred.filter { view.pods[$0] != nil && !self.excused.contains($0) }
        let end: Instant = view.now + view.configuration.joinMillis
        self.ends = Dictionary(waiting.map { ($0, self.ends[$0] ?? end) }) { $1 }
        guard !waiting.isEmpty else { return [] }
        // A pod that waits for spot by choice is not late.
        for pod in unserved where pod.reason == .waitsForSpot { self.ends[pod.pod] = nil }
        let hopeless: Set<PodKey> = Set(
            unserved.filter { ![.waitsForSpot, .leftToAutoscaler].contains($0.reason) }.map(\.pod))
        let due: [PodKey] = waiting.filter { hopeless.contains($0) }
        for pod in due { self.ends[pod] = nil }
        self.excused.formUnion(due)
        return due
    }

    /// Call it before a plan, so that Berth does not both preempt and buy another node for a pod.
    ///
    /// - Returns: The pods that may now preempt, because no node has come in time.
    mutating func excuseLate(_ now: Instant) -> [PodKey] {
        guard !self.ends.isEmpty else { return [] }
        let late: [PodKey] = self.ends.filter { $0.value <= now }.keys.sorted()
        for pod in late { self.ends[pod] = nil }
        self.excused.formUnion(late)
        return late
    }

    mutating func forget(_ pod: PodKey) {
        self.excused.remove(pod)
        self.ends[pod] = nil
    }
}
