import ClusterHistory

/// A single GPU pod, or the GPU pods of a gang that were submitted together.
struct ObservedJob {
    /// A member that comes this long after the others have started is a successor or an addition.
    private static let gatheringSeconds: Int64 = 60
    /// Any scheduler may need this long to bind all members.
    private static let bindingSeconds: Int64 = 5

    /// In the order of submission.
    private(set) var pods: [RecordedPod] = []
    /// When the last member was submitted.
    private(set) var submitSeconds: Int64 = 0
    /// When the last member got its node; nil if one never did.
    private(set) var startSeconds: Int64? = 0
    /// When the last member ended; nil if one still exists.
    private(set) var endSeconds: Int64? = 0
    /// Whether the pods join a gang that exists: as successors, or above its minimum.
    private(set) var isAddition = false
    private var firstBoundSeconds = Int64.max
    private var firstEndSeconds = Int64.max

    static func all(of pods: [RecordedPod], shapes: [PodShape]) -> [ObservedJob] {
        var jobs: [ObservedJob] = []
        var newestByGang: [[String]: Int] = [:]
        var endByGang: [[String]: Int64] = [:]
        for pod in Self.withoutDroppedMembers(pods, shapes).sorted(by: { $0.submitSeconds < $1.submitSeconds }) {
            let shape = shapes[pod.shapeIndex]
            let gang = pod.gang.map { [shape.namespace, $0] }
            var index = jobs.count
            if let newest = gang.flatMap({ newestByGang[$0] }), jobs[newest].awaits(pod, minimum: shape.gangMinimum) {
                index = newest
            } else {
                jobs.append(ObservedJob())
                jobs[index].isAddition = pod.submitSeconds < gang.flatMap { endByGang[$0] } ?? 0
            }
            jobs[index].add(pod)
            guard let gang else { continue }
            newestByGang[gang] = index
            endByGang[gang] = max(endByGang[gang] ?? 0, pod.endSeconds ?? .max)
        }
        return jobs.map(\.withoutBindingsDuringDeletion)
    }

    /// While a stuck gang is deleted, a pending member can get the node of a deleted one. That is no start.
    private var withoutBindingsDuringDeletion: ObservedJob {
        guard let start = self.startSeconds, let end = self.endSeconds, self.firstEndSeconds <= start,
            10 * (end - self.firstEndSeconds) < start - self.firstBoundSeconds
        else { return self }
        var job = ObservedJob()
        job.isAddition = self.isAddition
        for var pod in self.pods {
            if pod.boundSeconds ?? 0 >= self.firstEndSeconds { (pod.boundSeconds, pod.node) = (nil, nil) }
            job.add(pod)
        }
        return job
    }

    /// Leaves out the members that were deleted without a node while their gang went on. With them, the gang would seem
    /// to have waited for all of its run.
    private static func withoutDroppedMembers(_ pods: [RecordedPod], _ shapes: [PodShape]) -> [RecordedPod] {
        func gang(of pod: RecordedPod) -> [String?] { [shapes[pod.shapeIndex].namespace, pod.gang] }
        let boundMembers = Dictionary(grouping: pods.filter { $0.gang != nil && $0.node != nil }, by: gang)
        return pods.filter { pod in
            guard pod.node == nil, let end = pod.endSeconds, let others = boundMembers[gang(of: pod)] else {
                return true
            }
            return !others.contains {
                $0.submitSeconds <= max(end - 1, pod.submitSeconds)
                    && end + Self.gatheringSeconds < $0.endSeconds ?? .max
            }
        }
    }

    private func awaits(_ pod: RecordedPod, minimum: Int?) -> Bool {
        self.pods.count < minimum ?? .max && pod.submitSeconds < self.firstEndSeconds
            && pod.submitSeconds - Self.gatheringSeconds <= self.startSeconds ?? .max
    }

    private mutating func add(_ pod: RecordedPod) {
        func later(_ first: Int64?, _ second: Int64?) -> Int64? { first.flatMap { one in second.map { max(one, $0) } } }
        self.pods.append(pod)
        self.submitSeconds = pod.submitSeconds
        self.startSeconds = later(self.startSeconds, pod.boundSeconds)
        self.endSeconds = later(self.endSeconds, pod.endSeconds)
        self.firstBoundSeconds = min(self.firstBoundSeconds, pod.boundSeconds ?? .max)
        self.firstEndSeconds = min(self.firstEndSeconds, pod.endSeconds ?? .max)
    }

    /// - Parameter end: The end of the history, as in the next two.
    func wait(until end: Int64) -> Range<Int64> { self.submitSeconds..<(self.startSeconds ?? self.endSeconds ?? end) }

    func hasStartedInPart(until end: Int64) -> Bool {
        self.wait(until: end).upperBound - Self.bindingSeconds > max(self.firstBoundSeconds, self.submitSeconds)
    }

    /// The time in which a member worked; nil if it had no node.
    ///
    /// Members that end together have waited for the last one to start. Members that end about as far apart as they
    /// started have not.
    func work(of pod: RecordedPod, until end: Int64) -> Range<Int64>? {
        guard let bound = pod.boundSeconds else { return nil }
        let (lastStart, ownEnd) = (self.wait(until: end).upperBound, pod.endSeconds ?? end)
        let endSpread = (self.endSeconds ?? end) - min(self.firstEndSeconds, end)
        let hasWaited = 2 * endSpread < lastStart - self.firstBoundSeconds
        return (hasWaited ? min(lastStart, ownEnd) : bound)..<ownEnd
    }
}
