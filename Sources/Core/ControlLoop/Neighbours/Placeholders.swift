import SchedulingCycle
import SchedulingModel

/// Decides which work has placeholders, and for how long. Berth buys nothing for that work meanwhile.
///
/// The placeholder pods are the only record. A new leader adopts them, and starts their times again.
struct Placeholders: Sendable {
    private struct Request {
        var placeholders: [Placeholder] = []
        /// Chosen once. If nodes that come later were excluded too, the autoscaler could replace them again and again.
        let excludedNodes: Set<NodeName>
        /// When Berth looks again whether its own pools can serve the work. Nil without pools.
        var turnEnd: Instant?
        /// When the empty nodes are given up. Nil without any.
        var giveUpTime: Instant?
        /// The empty nodes. One that the autoscaler has removed still counts, or it could be bought and removed without end.
        var keptNodes: Set<NodeName> = []
        /// Nil unless the gang needs one zone, and nothing says which.
        var zones: ZoneSearch?
    }

    /// Lasts while its work waits.
    private struct Record {
        var request: Request?
        var failingSince: Instant?
        var pauseEnd: Instant = .min
        var failureCount: Int = 0
    }

    /// The work whose placeholder pods exist. Nil if the caller creates none.
    var existing: Set<Placeholder.Work>?
    /// Nil until this leader's first survey.
    private var records: [Placeholder.Work: Record]?
    /// Until when no placeholder may keep each node that was given up. Gangs would otherwise keep it in turns.
    private var givenUp: [NodeName: Instant] = [:]
    private(set) var statuses: [PodKey: PlaceholderStatus] = [:]

    /// The most placeholders at a time. The first workload may exceed it.
    private static let podLimit: Int = 1000
    /// The pauses after failures. By default, cluster-autoscaler needs up to 20 minutes to remove a new node.
    private static let pausesMillis: [Int64] = [1_800_000, 3_600_000, 7_200_000]

    /// The pause after a repeated failure with a node for each pod. The work then needs something that its placeholders do not say.
    private static let uselessMillis: Int64 = 86_400_000

    /// Nil if that is not decided yet.
    var wanted: [Placeholder]? {
        self.records?.sorted { $0.key.id < $1.key.id }.flatMap { $0.value.request?.placeholders ?? [] }
    }

    var deadlines: [Instant] {
        Array(self.givenUp.values)
            + (self.records?.values.map { $0.request?.giveUpTime ?? $0.request?.turnEnd ?? $0.pauseEnd } ?? [])
            + (self.records?.values.compactMap(\.request?.zones?.end) ?? [])
    }

    func wants(_ work: Placeholder.Work) -> Bool { self.records?[work]?.request != nil }

    /// Whether the pod's work has placeholders, or is about to get them.
    func covers(_ pod: PodState, _ view: ClusterView) -> Bool {
        guard self.existing?.isEmpty == false || self.records?.isEmpty == false else { return false }
        let work: Placeholder.Work = Placeholder.Work(of: pod.key, in: view.gangs.gang(of: pod))
        return self.wants(work) || self.existing?.contains(work) == true
    }

    /// - Returns: Whether a request has ended, so that the next survey may decide differently.
    @discardableResult
    mutating func adopt(_ surveyed: Placeholders) -> Bool {
        let hasEnded: Bool = self.records?.keys.contains { self.wants($0) && !surveyed.wants($0) } ?? false
        (self.records, self.givenUp, self.statuses) = (surveyed.records, surveyed.givenUp, surveyed.statuses)
        return hasEnded
    }

    mutating func stepDown() { self.adopt(Placeholders()) }

    /// Ends all requests but those of services. A replica that does not lead has none.
    mutating func withdrawJobs() {
        self.records = self.records?.filter { $0.value.request?.placeholders.first?.pod.replica != nil }
        self.statuses = [:]
    }

    /// - Parameter hidden: Nil if the cluster has no other autoscaler.
    mutating func survey(_ hidden: HiddenWork?, _ view: ClusterView) {
        guard let existing, !view.isBlind || view.isPaused else { return }
        let before: [Placeholder.Work: Record]? = self.records
        (self.records, self.statuses, self.givenUp) = ([:], [:], self.givenUp.filter { $0.value > view.now })
        guard var hidden, !view.isBlind else { return }
        var count: Int = 0
        for load in hidden.workloads {
            var record: Record = before?[load.work] ?? Record()
            if load.purchase == .failing { record.failingSince = record.failingSince ?? view.now }
            let hasFailed: Bool =
                load.purchase == .failing
                && view.now >= (record.failingSince ?? view.now) + view.configuration.joinMillis
            let isAsked: Bool = before == nil ? existing.contains(load.work) : record.request != nil
            var status: PlaceholderStatus?
            if load.lacksNodes, view.now < record.pauseEnd {
                status = Self.givenUp(until: record.pauseEnd, view)
            } else if load.lacksNodes, isAsked || hasFailed || load.purchase == .impossible {
                let isTooMany: Bool = count > 0 && count + load.pods.count > Self.podLimit
                let obstacle: String? =
                    isTooMany ? "earlier work has all \(Self.podLimit) placeholder pods" : hidden.obstacle(to: load)
                status = obstacle.map(PlaceholderStatus.withheld) ?? self.ask(for: load, &record, &hidden, view)
            }
            if status == .asked { count += load.pods.count } else { record.request = nil }
            if status == .asked || record.failureCount > 0 || record.failingSince != nil {
                self.records?[load.work] = record
            }
            for pod in load.pods { self.statuses[pod.key] = status }
        }
    }

    /// Begins, continues or ends a request.
    ///
    /// - Returns: Nil if it is the turn of Berth's pools.
    private mutating func ask(
        for load: HiddenWork.Workload, _ record: inout Record, _ hidden: inout HiddenWork, _ view: ClusterView
    ) -> PlaceholderStatus? {
        var request: Request = record.request ?? Request(excludedNodes: hidden.excludedNodes(for: load))
        guard Self.chooseZone(for: load, &request, &hidden, view) else {
            return self.giveUp([], of: load, &record, view)
        }
        let kept: Set<NodeName> = hidden.emptyNodes(for: load).subtracting(request.excludedNodes).filter { node in
            request.zones.map { $0.zone != nil && $0.zone == view.nodes[node]?.zone } ?? true
        }
        if let end = kept.compactMap({ self.givenUp[$0] }).max() { return Self.givenUp(until: end, view) }
        let late: Instant = view.now + view.configuration.joinMillis
        request.keptNodes = kept.union(request.keptNodes.filter { view.nodes[$0] == nil })
        request.giveUpTime = request.keptNodes.isEmpty ? nil : request.giveUpTime ?? late
        request.turnEnd = view.templates.pools.isEmpty ? nil : request.turnEnd ?? late
        record.failingSince = nil
        if view.now < request.giveUpTime ?? request.turnEnd ?? .max {
            request.placeholders = hidden.placeholders(
                for: load, excluding: request.excludedNodes, in: request.zones?.rule)
            record.request = request
            return .asked
        }
        return request.giveUpTime == nil ? nil : self.giveUp(kept, of: load, &record, view)
    }

    /// - Returns: False if nodes have come in vain, and no zone is left.
    private static func chooseZone(
        for load: HiddenWork.Workload, _ request: inout Request, _ hidden: inout HiddenWork, _ view: ClusterView
    ) -> Bool {
        guard case let members = hidden.membersWithoutZone(of: load), let first = members.first else {
            request.zones = nil
            return true
        }
        let counts: [String: Int] = hidden.freeCounts(for: load, excluding: request.excludedNodes)
        let before: String? = request.zones?.zone
        var search: ZoneSearch =
            request.zones ?? ZoneSearch(freeCounts: counts, guess: hidden.likelyZone(for: first), view)
        if !search.review(freeCounts: counts, memberCount: members.count, view) {
            guard !search.hasLeftNodes else { return false }
            // Asking has cost nothing so far.
            search = ZoneSearch(freeCounts: counts, guess: hidden.likelyZone(for: first), view)
        }
        if search.zone != before { (request.keptNodes, request.giveUpTime) = ([], nil) }
        request.zones = search
        return true
    }

    private mutating func giveUp(
        _ kept: Set<NodeName>, of load: HiddenWork.Workload, _ record: inout Record, _ view: ClusterView
    ) -> PlaceholderStatus {
        for node in kept { self.givenUp[node] = view.now + Self.pausesMillis[0] }
        let pause: Int64 = Self.pausesMillis[min(record.failureCount, Self.pausesMillis.count - 1)]
        let isUseless: Bool = record.failureCount > 0 && kept.count >= load.pods.count(where: \.usesDevices)
        (record.pauseEnd, record.failureCount) = (
            view.now + (isUseless ? Self.uselessMillis : pause), record.failureCount + 1
        )
        return Self.givenUp(until: record.pauseEnd, view)
    }

    private static func givenUp(until end: Instant, _ view: ClusterView) -> PlaceholderStatus {
        .givenUp(untilSeconds: view.configuration.wallTime(at: end).seconds)
    }
}
