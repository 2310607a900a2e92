public import CloudProviders
public import ClusterImport
import ControlLoop
import KubernetesClient
import SchedulingModel

/// Bought nodes, and machines that a cloud reclaims.
extension Controller {
    nonisolated var buysNodes: Bool { self.options.capacity != nil && !self.options.isDryRun }

    /// Updates the pools with the current prices and limits of their providers.
    public func use(_ pools: [PoolSettings]) {
        self.apply(self.observer.use(pools))
    }

    /// Handles a notice that a cloud reclaims or stops a machine, or may do so.
    ///
    /// - Returns: Whether the notice may be removed from its queue. If false, deliver it again later, so that it is not
    ///   lost if this process ends.
    @discardableResult
    public func take(_ notice: CloudNotice) -> Bool {
        var taken = InterruptionNotice(
            machine: notice.machine, atMillis: notice.takenAtSeconds.map { $0 * 1000 }, comesBack: notice.comesBack,
            saidMillis: notice.saidAtSeconds * 1000)
        taken.isWithdrawn = notice.isWithdrawn
        taken.hasEnded = notice.kind == .ended
        self.apply(.noticed(taken))
        return taken.isWithdrawn || taken.hasEnded || self.loop.isSettled(taken)
    }

    /// Writes the interruption notices and the evictions that they cause to the audit log. These decisions are made
    /// between scheduling cycles, so no plan records them.
    func auditNotices(_ output: Output) {
        for record in output.noticeRecords {
            self.journal.audit(record)
            self.labelDrift(after: record)
        }
        let evictions = output.actions.filter {
            if case .evict(_, let reason) = $0.kind { reason.isInterruption } else { false }
        }
        guard let published = self.loop.published, !evictions.isEmpty else { return }
        let digest = published.snapshotDigest
        for action in evictions {
            self.journal.audit(
                DecisionRecord(
                    atMillis: self.nowMillis, cycle: published.cycle, snapshotDigest: digest, action: action))
        }
    }

    /// Karpenter replaces its drifted nodes one by one. With the labels, a gang leaves all of them in one restart.
    private func labelDrift(after record: NoticeRecord) {
        guard self.buysNodes, case let nodes = self.loop.read({ $0.nodesOfGangs(drainedIn: record) }), nodes.count > 1
        else { return }
        let client: KubernetesClient = self.client.fenced(by: self.election.fence)
        self.startCall { controller in
            do throws(KubernetesError) {
                try await DriftLabels.write(on: Set(nodes.map(\.rawValue)), following: record.node.rawValue, client)
            } catch {
                controller.journal.log(.warning, "cannot label drifted nodes", [("error", "\(error)")])
            }
        }
    }

    /// Writes a pool action to the audit log. A repeated launch request is the same decision and is written only once.
    private func audit(_ action: PoolAction) {
        // The performer writes a deletion once it has confirmed the proofs.
        if case .delete = action.kind { return }
        if case .launch(let claim) = action.kind, !self.auditedLaunches.insert(claim.token).inserted { return }
        self.journal.audit(action)
    }

    /// No two pool actions in progress concern the same claim, pool, node or pod.
    func perform(_ actions: [PoolAction]) {
        for action in actions { self.startCall { await $0.perform(action) } }
    }

    private func perform(_ action: PoolAction) async {
        // A pool is listed before any other call about it.
        if case .list(let pool) = action.kind, let text = self.loop.read({ $0.formerProvider(of: pool) }) {
            await self.options.capacity?.recallProvider(text)
        }
        switch action.kind {
        case .launch, .list:
            // A provider may wait for its cloud, or send many requests side by side.
            await self.send(action) { [queue = self.queue] performer in
                await queue.queueingEachRequest(as: action.urgency) { await performer.perform(action) }
            }
        case .delete:
            // The check and the deletion share one turn, so that no wait comes between them.
            guard await self.deletionQueue.enter(.tidying) else { return }
            await self.inTurn(action.urgency) { await self.send(action) { await $0.perform(action) } }
            self.deletionQueue.leave(.tidying)
        case .record, .forget, .taint, .mark:
            await self.inTurn(action.urgency) { await self.send(action) { await $0.perform(action) } }
        }
    }

    private func send(
        _ action: PoolAction,
        by perform: (PoolActionPerformer) async -> (result: PoolResult, problem: String?, reports: [LaunchReport])
    ) async {
        guard !self.isStopping, self.loop.read({ $0.mayStillSend(action) }) else {
            return self.answer(.poolFinished(action.id, .unavailable))
        }
        var performer = PoolActionPerformer(
            client: self.client.fenced(by: self.election.fence), fence: self.election.fence,
            provider: self.options.capacity?.provider, namespace: self.options.leaseNamespace,
            autoscaledPools: self.observer.autoscaledPools, journal: self.journal, writes: self.writes)
        if case .list = action.kind { performer.startingClaims = self.loop.read { $0.startingNodeClaims } }
        if case .mark(let target, let mark) = action.kind { self.expectStop(of: target, after: mark) }
        self.audit(action)
        let start = ContinuousClock.now
        let (result, problem, reports) = await perform(performer)
        for report in reports { self.loop.receive(report) }
        self.note(self.loop.read { $0.withChosenOffering(action) }, result, problem, after: ContinuousClock.now - start)
        let event: Event = .poolFinished(action.id, result)
        switch action.kind {
        case .taint(let node, _, _): self.whenWatched(.node(node)) { $0.answer(event) }
        case .mark(let target, let mark):
            // A pod that has already ended gets the event too. After the other failures the mark is repeated.
            if result != .unavailable, result != .unknown { self.write(mark.events(for: target)) }
            self.answer(event)
        case .record, .launch, .forget, .delete, .list: self.apply(event)
        }
    }

    private func note(_ action: PoolAction, _ result: PoolResult, _ problem: String?, after time: Duration) {
        if case .forget(let claim) = action.kind, result == .succeeded { self.auditedLaunches.remove(claim.token) }
        self.activity.finished(action, result, atSeconds: Timestamp.seconds)
        var title = result.title
        if case .launch(let claim) = action.kind, case .launched(let machines) = result, machines.count < claim.minCount
        {
            title = PoolResult.refused(.noCapacity).title
        }
        self.metrics.add(.actions, [action.kind.title, title])
        self.metrics.observe(.actionTime, [action.kind.title], time.inSeconds)
        if result != .underWay {
            let answer = [("result", title)] + (problem.map { [("problem", $0)] } ?? [])
            let isFailedDeletion = !action.deletions.isEmpty && problem != nil
            self.journal.log(isFailedDeletion ? .warning : .info, action.kind.title, action.kind.fields + answer)
        }
    }
}
