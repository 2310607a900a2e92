import ControlLoop
import KubernetesAPI
import KubernetesClient
import SchedulingModel

/// The state of the controller's status reports, which tell users why pods and gangs are pending.
struct StatusReporting {
    fileprivate static let parallelCalls = 8

    fileprivate var updates = StatusUpdates()
    /// The task that writes the current batch of events and conditions; nil if none is running.
    fileprivate(set) var round: Task<Void, Never>?
    /// The last cycle whose plan has been reported.
    fileprivate var cycle: UInt64?
    /// Events to write with the next batch.
    var events: [ClusterEvent] = []
    /// When the next delayed status update is due; nil if none is waiting.
    var nextMillis: Int64? { self.updates.nextMillis }
}

extension Controller {
    /// Writes the events and conditions that are due for the newest plan. Only the leader does this. These writes
    /// decide nothing, so they run concurrently with the actions.
    func reportStatus() {
        guard self.loop.isLeader, self.reporting.round == nil, !self.isStopping, let accepted = self.accepted else {
            return
        }
        let isDue = self.reporting.nextMillis.map { $0 <= self.nowMillis } ?? false
        guard isDue || !self.reporting.events.isEmpty || self.reporting.cycle != accepted.plan.cycle else { return }
        self.reporting.cycle = accepted.plan.cycle
        let news = self.reporting.updates.due(
            accepted.report, reportedAsPending: self.observer.reportedAsPending.sorted(), self.cache, self.paths,
            at: self.nowMillis)
        let events = self.reporting.events
        self.reporting.events = []
        guard !news.isEmpty || !events.isEmpty else { return }
        let digest = accepted.plan.snapshotDigest
        for update in news { self.journal.audit(update, cycle: accepted.plan.cycle, snapshotDigest: digest) }
        let writer = StatusWriter(
            client: self.client.fenced(by: self.election.fence), timestamp: { Timestamp.now() },
            instance: self.options.identity, buysNodes: self.buysNodes && self.loop.hasPools)
        self.reporting.round = Task {
            for event in events {
                try? await event.create(with: writer.client, at: writer.timestamp(), by: writer.instance)
            }
            await withTaskGroup(of: Void.self) { group in
                for (count, update) in news.enumerated() {
                    if count >= StatusReporting.parallelCalls { await group.next() }
                    group.addTask { await self.writeInTurn(update, writer) }
                }
            }
            self.reporting.round = nil
            self.reportStatus()
            self.sleepUntilDeadline()
        }
    }

    /// Writes an update after Berth's other calls about the same pod. A pending reason is skipped if an action on the
    /// pod has started meanwhile: the reason would be outdated, and the write could delay the pod's release.
    private func writeInTurn(_ update: StatusUpdate, _ writer: StatusWriter) async {
        guard let pod = update.pod else { return await self.write(update, writer) }
        await self.beginTurn(pod)
        defer { self.endTurn(pod) }
        if !update.isPlaced, self.loop.isActing(on: pod) { return self.reporting.updates.forget(update) }
        await self.write(update, writer)
    }

    private func write(_ update: StatusUpdate, _ writer: StatusWriter) async {
        do throws(KubernetesError) {
            try await writer.write(update)
            self.metrics.add(.actions, ["tell", "success"])
        } catch {
            // The update is written again with a later plan, unless the server will never accept it.
            let isFinal = [403, 404, 422].contains(error.status?.code)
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
