import SchedulingModel

/// Remembers the pods that kubelets have refused, and decides what follows for each node.
///
/// The failed pods are the record, so a new process and `berth plan` draw the same conclusions. The memory only adds
/// the pods that their controllers have already deleted.
///
/// Protocol of use: 1. `note` the refusals, and then the pods that have started; 2. call `review`; 3. read `verdicts`.
struct RefusalMemory: Sendable {
    struct Verdict: Equatable {
        var pauses: [RefusalPause] = []
        /// A fault if the node refuses every pod with devices, and a warning if it may do so.
        var report: HealthReport?
        /// For a fault, the time of the refusal that showed it, in seconds since 1970.
        var faultStartSeconds: Int64?
    }

    private struct Record {
        /// Oldest first.
        var refusals: [KubeletRefusal] = []
        /// The UIDs of the refusals that no longer say anything about the node.
        var outdated: Set<String> = []
        /// When the kubelet last admitted a pod with devices, in seconds since 1970.
        var admittedSeconds = Int64.min

        var current: [KubeletRefusal] { self.refusals.filter { !self.outdated.contains($0.uid) } }
    }

    /// Equal pods of one controller.
    private struct PodKind: Hashable {
        let controller: ControllerKey
        let requests: ResourceAmounts

        init(_ pod: PodState) { (self.controller, self.requests) = (pod.controller, pod.requests) }

        init(_ refusal: KubeletRefusal) { (self.controller, self.requests) = (refusal.controller, refusal.requests) }
    }

    /// Only for the nodes with a pause or a report.
    private(set) var verdicts: [NodeName: Verdict] = [:]
    /// The controllers for which some node has a pause of their own.
    private(set) var pausedControllers: Set<ControllerKey> = []
    /// When `review` has work, in seconds since 1970; nil if it has none.
    private(set) var nextReviewSeconds: Int64?

    private var records: [NodeName: Record] = [:]
    /// For each kind of refused pod, when a kubelet last admitted one, in seconds since 1970.
    private var admittedSeconds: [PodKind: Int64] = [:]

    /// The signal of the verdicts' reports.
    static let signal = "KubeletRefusals"
    /// The pause doubles each time that the node refuses a pod after a pause.
    private static let pauseSeconds: ClosedRange<Int64> = 60...1800
    /// For how long after its end a pause still influences preferences.
    private static let cautionSeconds: Int64 = 1800
    private static let faultyCount = 3
    private static let shortestFaultSeconds: Int64 = 600
    private static let keptSeconds: Int64 = 6 * 3600
    private static let keptCountPerNode = 64

    // MARK: Events

    /// A refusal that is already known is ignored.
    mutating func note(_ refusal: KubeletRefusal, atSeconds now: Int64) {
        var refusal = refusal
        refusal.atSeconds = min(refusal.atSeconds, now)
        var refusals = self.records[refusal.node]?.refusals ?? []
        guard refusal.atSeconds > now - Self.keptSeconds, !refusals.contains(where: { $0.uid == refusal.uid }) else {
            return
        }
        refusals.append(refusal)
        refusals.sort { ($0.atSeconds, $0.uid) < ($1.atSeconds, $1.uid) }
        if refusals.count > Self.keptCountPerNode {
            // A controller that retries in a loop must not push out the refusals of the others.
            let counts: [ControllerKey: Int] = refusals.reduce(into: [:]) { $0[$1.controller, default: 0] += 1 }
            let most: Int? = counts.values.max()
            refusals.remove(at: refusals.firstIndex { counts[$0.controller] == most } ?? 0)
        }
        self.records[refusal.node, default: Record()].refusals = refusals
        if self.admittedSeconds[PodKind(refusal)] == nil { self.admittedSeconds[PodKind(refusal)] = .min }
        self.nextReviewSeconds = now
    }

    /// A pod that a kubelet has admitted shows that its controller's pods can run, and that the node takes such pods.
    mutating func note(_ pod: PodState, atSeconds now: Int64) {
        guard !self.records.isEmpty, let node = pod.node, let start = pod.runTime.startSeconds else { return }
        if let last = self.admittedSeconds[PodKind(pod)], last < start {
            (self.admittedSeconds[PodKind(pod)], self.nextReviewSeconds) = (start, now)
        }
        guard let record = self.records[node], !pod.deviceRequests.isEmpty else { return }
        if start > record.admittedSeconds {
            self.records[node]?.admittedSeconds = start
            self.nextReviewSeconds = now
        }
        self.outdate(on: node, atSeconds: now) { $0.atSeconds < start && $0.isOfNoMoreDevices(than: pod) }
    }

    /// Ends the pauses whose cause may be gone, for example because the node's device plugin has restarted.
    mutating func outdate(on node: NodeName, atSeconds now: Int64, where isOutdated: (KubeletRefusal) -> Bool) {
        guard let uids = self.records[node]?.current.filter(isOutdated).map(\.uid), !uids.isEmpty else { return }
        self.records[node]?.outdated.formUnion(uids)
        self.nextReviewSeconds = now
    }

    mutating func forget(_ node: NodeName, atSeconds now: Int64) {
        if self.records.removeValue(forKey: node) != nil { self.nextReviewSeconds = now }
    }

    // MARK: Verdicts

    /// Updates the verdicts, if that is due.
    ///
    /// - Parameter commonNodeCount: If this many nodes have refused equal pods, the pods are the likely cause.
    /// - Returns: The nodes whose verdict has changed.
    /// - Complexity: O(*r*) for *r* remembered refusals.
    mutating func review(_ nodes: [NodeName: NodeState], commonNodeCount: Int, atSeconds now: Int64) -> [NodeName] {
        guard let due = self.nextReviewSeconds, due <= now else { return [] }
        self.prune(nodes, atSeconds: now)
        let isCommon = self.commonCauseTest(commonNodeCount: commonNodeCount)
        var times: [Int64] = []
        let earlier = exchange(&self.verdicts, with: [:])
        for (node, record) in self.records {
            let verdict = self.verdict(on: record, isCommon: isCommon, atSeconds: now, changingAt: &times)
            if verdict != Verdict() { self.verdicts[node] = verdict }
        }
        self.pausedControllers = Set(
            self.verdicts.values.flatMap(\.pauses).filter { $0.isActive && $0.scope == .controller }
                .map(\.last.controller))
        self.nextReviewSeconds = times.filter { $0 > now }.min()
        return Set(earlier.keys).union(self.verdicts.keys).filter { earlier[$0] != self.verdicts[$0] }.sorted()
    }

    /// Forgets old refusals, and those of a former node with the same name.
    private mutating func prune(_ nodes: [NodeName: NodeState], atSeconds now: Int64) {
        for (name, var record) in self.records {
            let first = max(now - Self.keptSeconds + 1, nodes[name]?.creationSeconds ?? .max)
            record.refusals.removeAll { $0.atSeconds < first }
            record.outdated.formIntersection(record.refusals.map(\.uid))
            self.records[name] = record.refusals.isEmpty ? nil : record
        }
        let kinds = Set(self.records.values.flatMap(\.refusals).map(PodKind.init))
        self.admittedSeconds = self.admittedSeconds.filter { kinds.contains($0.key) }
    }

    /// Whether a kubelet has admitted an equal pod since. An earlier one may have had another template.
    private func runsElsewhere(_ refusal: KubeletRefusal) -> Bool {
        self.admittedSeconds[PodKind(refusal)] ?? .min >= refusal.atSeconds
    }

    /// A test of whether the pod, and not the node, is the likely cause of a refusal: no node has admitted such a pod
    /// since, and other nodes have refused such pods too.
    private func commonCauseTest(commonNodeCount: Int) -> (KubeletRefusal) -> Bool {
        var byController: [ControllerKey: Set<NodeName>] = [:]
        var byRequests: [ResourceAmounts: Set<NodeName>] = [:]
        for refusal in self.records.values.flatMap(\.current) {
            byController[refusal.controller, default: []].insert(refusal.node)
            byRequests[refusal.requests, default: []].insert(refusal.node)
        }
        return { [self] refusal in
            !self.runsElsewhere(refusal)
                && (byController[refusal.controller, default: []].count > 1
                    || byRequests[refusal.requests, default: []].count >= commonNodeCount)
        }
    }

    /// The refusals of one node that share a pause.
    private enum Series: Hashable {
        case devices(KubeletRefusal.Cause, ResourceAmounts)
        case controller(ControllerKey)
    }

    /// - Parameter times: Collects the times at which the verdict may change.
    private func verdict(
        on record: Record, isCommon: (KubeletRefusal) -> Bool, atSeconds now: Int64, changingAt times: inout [Int64]
    ) -> Verdict {
        func isOfNode(_ refusal: KubeletRefusal) -> Bool {
            refusal.cause != .other && !refusal.devices.isEmpty && !isCommon(refusal)
        }
        var verdict = Verdict()
        let bySeries = Dictionary(grouping: record.current) {
            isOfNode($0) ? Series.devices($0.cause, $0.devices) : .controller($0.controller)
        }
        for refusals in bySeries.values {
            guard let last = refusals.last else { continue }
            let end = last.atSeconds + Self.pause(after: refusals)
            guard now < end + Self.cautionSeconds else { continue }
            times += [end, end + Self.cautionSeconds]
            verdict.pauses.append(
                RefusalPause(
                    scope: isOfNode(last) ? .devices : .controller, last: last, count: refusals.count, endSeconds: end,
                    isActive: now < end))
        }
        verdict.pauses.sort { ($0.last.atSeconds, $0.last.uid) < ($1.last.atSeconds, $1.last.uid) }
        let failures = record.current.filter {
            $0.cause == .allocation && $0.atSeconds >= record.admittedSeconds && isOfNode($0)
        }
        guard let last = failures.last else { return verdict }
        let pause = Self.pause(after: failures)
        let faultEnd = self.faultEnd(after: failures)
        // A node that has refused pods repeatedly stays the last choice until it admits one.
        let isRepeated = pause > Self.pauseSeconds.lowerBound
        let warningEnd = last.atSeconds + (isRepeated ? Self.keptSeconds : pause + Self.cautionSeconds)
        guard now < warningEnd else { return verdict }
        times += [faultEnd, warningEnd]
        for index in verdict.pauses.indices where now < faultEnd && verdict.pauses[index].scope == .devices {
            verdict.pauses[index].endSeconds = max(verdict.pauses[index].endSeconds, faultEnd)
            verdict.pauses[index].isActive = true
        }
        verdict.report = HealthReport(
            now < faultEnd ? .fault : .warning, signal: Self.signal, text: "refused pods (\(last.quote))")
        if now < faultEnd {
            verdict.faultStartSeconds =
                failures.indices.last { self.faultEnd(after: Array(failures[..<$0])) <= failures[$0].atSeconds }
                .map { failures[$0].atSeconds }
        }
        return verdict
    }

    /// Until when these refusals in a row make the node faulty, in seconds since 1970; `Int64.min` if they do not.
    private func faultEnd(after failures: [KubeletRefusal]) -> Int64 {
        guard let last = failures.last, self.showFault(failures) else { return .min }
        return last.atSeconds + max(Self.pause(after: failures), Self.shortestFaultSeconds)
    }

    /// Whether these refusals in a row show that the node refuses every pod with devices: they are not explained by
    /// one workload, one size, or one short outage.
    private func showFault(_ failures: [KubeletRefusal]) -> Bool {
        let controllers = Set(failures.map(\.controller))
        let sizes = Set(failures.map(\.devices))
        return failures.count >= Self.faultyCount && Self.pause(after: failures) > Self.pauseSeconds.lowerBound
            && (controllers.count > 1 || failures.contains(where: self.runsElsewhere))
            && (sizes.count > 1 || sizes.contains { $0.entries.map(\.amount) == [1] })
    }

    /// In seconds. Refusals within a pause do not lengthen it: these pods were sent before Berth knew of the first one,
    /// or by another scheduler.
    ///
    /// - Parameter refusals: Oldest first; not empty.
    private static func pause(after refusals: [KubeletRefusal]) -> Int64 {
        var (pause, start) = (Self.pauseSeconds.lowerBound, refusals[0].atSeconds)
        for refusal in refusals where refusal.atSeconds >= start + pause {
            (pause, start) = (min(2 * pause, Self.pauseSeconds.upperBound), refusal.atSeconds)
        }
        return pause
    }
}
