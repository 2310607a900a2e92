import ClusterImport
import ControlLoop
import KubernetesAPI
import KubernetesClient
import PlanReport
import SchedulingModel

/// The state of the controller's status reports, which tell users why pods and gangs are pending.
struct StatusReporting {
    /// A round queues no more updates at a time, so that other calls need not wait behind a long backlog.
    fileprivate static let parallelCalls = 8
    /// The same for the events that belong to no update.
    fileprivate static let parallelEvents: Int = 4
    /// After this many updates in a round, 50 are written a second, so that they do not slow down the bindings.
    fileprivate static let burst = 100

    fileprivate var updates = StatusUpdates()
    /// The task that writes the current batch of events and conditions; nil if none is running.
    fileprivate(set) var round: Task<Void, Never>?
    /// The last cycle whose plan has been reported.
    fileprivate var cycle: UInt64?
    /// Events to write with the next batch.
    var events: [ClusterEvent] = []
    /// The notices that wait until this replica leads.
    fileprivate var notices: [PodNotice] = []
    var earlyCompletions = EarlyCompletions()
    /// When the next delayed status update is due; nil if none is waiting.
    var nextMillis: Int64? { self.round == nil ? self.updates.nextMillis : nil }
}

extension Controller {
    /// Writes the events and conditions that are due for the newest plan. Only the leader does this. These writes
    /// decide nothing, so they are the least urgent calls.
    func reportStatus() {
        guard self.loop.isLeader, self.reporting.round == nil, !self.isStopping, let accepted = self.accepted else {
            return
        }
        let isDue = self.reporting.nextMillis.map { $0 <= self.nowMillis } ?? false
        guard isDue || !self.reporting.events.isEmpty || self.reporting.cycle != accepted.plan.cycle else { return }
        self.reporting.cycle = accepted.plan.cycle
        self.write(exchange(&self.reporting.events, with: []))
        let writer = StatusWriter(
            client: self.client.fenced(by: self.election.fence), timestamp: { Timestamp.now() },
            instance: self.options.identity, buysNodes: self.buysNodes && self.loop.hasPools,
            isPaused: self.loop.isPaused)
        self.reporting.round = Task {
            let (news, source) = await self.dueUpdates()
            await withTaskGroup(of: Void.self) { group in
                for (count, update) in news.enumerated() {
                    if count >= StatusReporting.burst {
                        guard !self.isStopping, (try? await Task.sleep(for: .milliseconds(20))) != nil else { break }
                    }
                    if count >= StatusReporting.parallelCalls { await group.next() }
                    group.addTask { await self.writeInTurn(update, from: source, writer) }
                }
            }
            self.reporting.round = nil
            self.reportStatus()
            self.sleepUntilDeadline()
        }
    }

    /// The leader turns the import's notices into events. A follower keeps those for waiting pods.
    func reportNotices() {
        self.reporting.notices += self.observer.takeNotices()
        guard self.loop.isLeader else {
            return self.reporting.notices.removeAll { self.loop.pod($0.pod).map { $0.state.node != nil } ?? true }
        }
        self.write(
            exchange(&self.reporting.notices, with: []).map {
                ClusterEvent(
                    apiVersion: "v1", kind: "Pod", namespace: $0.pod.namespace, name: $0.pod.name, uid: $0.uid,
                    reason: $0.reason, note: $0.note, isWarning: true)
            })
    }

    /// An event that cannot be written is dropped.
    func write(_ events: [ClusterEvent]) {
        guard !self.isStopping else { return }
        self.calls.unwrittenEvents += events
        let freeCount: Int = StatusReporting.parallelEvents - self.calls.eventWriterCount
        for _ in 0..<min(freeCount, self.calls.unwrittenEvents.count) {
            self.calls.eventWriterCount += 1
            self.startCall { await $0.writeWaitingEvents() }
        }
    }

    private func writeWaitingEvents() async {
        let (client, instance) = (self.client.fenced(by: self.election.fence), self.options.identity)
        while !Task.isCancelled, !self.isStopping, let event = self.calls.unwrittenEvents.popFirst() {
            await self.inTurn(.tidying) {
                _ = try? await event.create(with: client, at: Timestamp.now(), by: instance)
            }
        }
        // An empty slice would keep its storage.
        if self.calls.unwrittenEvents.isEmpty { self.calls.unwrittenEvents = [] }
        self.calls.eventWriterCount -= 1
    }

    /// The plan on which an update rests, for the audit log.
    private struct Source {
        let cycle: UInt64
        let snapshotDigest: String
    }

    /// The updates that are due for the newest plan. A long backlog makes that slow work.
    ///
    /// Only this function holds the plan. If the round did, it would be the last to do so, and free the plan on the actor.
    private func dueUpdates() async -> ([StatusUpdate], Source) {
        guard let (plan, report) = self.accepted else { return ([], Source(cycle: 0, snapshotDigest: "")) }
        let (cache, paths, now) = (self.cache, self.paths, self.nowMillis)
        let reported = self.observer.reportedAsPending
        let known = exchange(&self.reporting.updates, with: StatusUpdates())
        let before = self.statusThread.cpuTime
        let (updates, news, digest) = await self.statusThread.run {
            var updates = known
            let news = updates.due(report, reportedAsPending: reported, cache, paths, at: now)
            return (updates, news, news.isEmpty ? "" : plan.snapshotDigest)
        }
        self.metrics.observe(.backgroundWork, ["status"], (self.statusThread.cpuTime - before).inSeconds)
        self.reporting.updates = updates
        return (news, Source(cycle: plan.cycle, snapshotDigest: digest))
    }

    /// Writes an update after Berth's other calls about the same pod. A pending reason is skipped if the pod has
    /// been placed since the plan: the reason would be outdated, and the write could delay the pod's release.
    private func writeInTurn(_ update: StatusUpdate, from source: Source, _ writer: StatusWriter) async {
        await self.inTurn(.tidying, about: update.pod) {
            let isPlaced = update.pod.map { self.loop.isActing(on: $0) || self.loop.pod($0)?.state.node != nil }
            if !update.isPlaced, isPlaced == true { return self.reporting.updates.forget(update) }
            await self.write(update, from: source, writer)
        }
    }

    private func write(_ update: StatusUpdate, from source: Source, _ writer: StatusWriter) async {
        guard self.loop.isLeader else { return self.reporting.updates.forget(update) }
        self.journal.audit(update, cycle: source.cycle, snapshotDigest: source.snapshotDigest)
        do throws(KubernetesError) {
            try await writer.write(update)
            self.metrics.add(.actions, ["tell", "success"])
        } catch {
            // The object was deleted after the plan.
            guard error.status?.code != 404 else { return self.metrics.add(.actions, ["tell", "not_found"]) }
            // The update is written again with a later plan, unless the server will never accept it.
            let isFinal = [403, 422].contains(error.status?.code)
            if !isFinal { self.reporting.updates.forget(update) }
            self.metrics.add(.actions, ["tell", isFinal ? "rejected" : "unavailable"])
            self.journal.log(
                .warning, "event or condition not written", [("object", update.path.target), ("error", "\(error)")])
        }
    }
}

extension StatusUpdate {
    /// The pod that this update is for. Nil if it is for another kind of object, such as a PodGroup.
    fileprivate var pod: PodKey? {
        guard self.object.kind == "Pod" else { return nil }
        return PodKey(namespace: self.path.namespace ?? "", name: self.path.name ?? "")
    }
}
