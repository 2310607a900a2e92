package import SchedulingModel

/// What the controller passes to single parts, beside the events. Each of these calls may change `nextDeadlineMillis`.
extension ControlLoop {
    // MARK: Watches

    /// Whether the watch of pods or nodes is failing. The loop then evicts no pod and deletes no machine.
    package var isBlind: Bool { self.cluster.isBlind }

    /// Takes the state of the watches of pods and nodes. The next `step` acts on it.
    ///
    /// Report a recovery only after the missed events have been applied.
    package mutating func noteWatches(areFailing: Bool) {
        guard areFailing != self.isBlind else { return }
        self.cluster.isBlind = areFailing
        self.outbox.requestCycle()
        self.analyses.note(.everything)
    }

    // MARK: Records

    /// Takes the result of one of `Output.recordCalls`, or a record that was read in another way. The next `step` uses
    /// it.
    package mutating func receive(_ result: RecordResult, atMillis time: Int64) {
        self.advanceClock(toMillis: time)
        let (role, now) = (self.role, self.now)
        switch result {
        case .faults(let result): self.health.finishStoreCall(result, nodes: self.nodes, now)
        case .holds(let result):
            if self.holdRecord.finish(result, into: &self.holds, role, self.configuration, &self.outbox, now) {
                self.rescheduleCycleAfterRecall()
            }
        case .market(let result):
            guard let market = self.marketRecord.finish(result, role, self.configuration, now) else { return }
            self.launches.market = market
            self.outbox.requestCycle()
        case .spending(let result):
            self.monthlyLimit.finish(
                result, holding: self.heldMachines, mayWrite: self.isLeader && self.hasSynced, self.configuration,
                &self.outbox, now)
            if self.declare(self.monthlyLimit.configured) { self.outbox.requestCycle() }
        }
    }

    // MARK: Owners

    /// Takes what an import found about the owners of pods. Call it before the events of that import are applied.
    package mutating func receive(_ update: OwnerUpdate, atMillis time: Int64) {
        self.advanceClock(toMillis: time)
        if self.cluster.owners.take(update), self.holds.awaitsOwners { self.outbox.requestCycle() }
        for (key, end) in update.podEnds.sorted(by: { $0.key < $1.key }) {
            guard let pod = self.pods[key] else { continue }
            if end == .succeeded {
                self.holds.noteSuccess(of: pod, in: self.gangs.gang(of: pod.state))
            } else if pod.state.group != nil {
                self.holds.noteCrash(of: pod, mayBeOurs: !self.isLeader && end == .evicted, self.view)
            }
        }
    }

    // MARK: Quotas

    /// Takes what the ResourceQuotas of each namespace still allow. The next `step` uses it.
    package mutating func use(quotaRoom: [String: [ResourceName: Int64]]) {
        guard exchange(&self.cluster.quotaRoom, with: quotaRoom) != quotaRoom,
            self.hasPools || self.cluster.groups.values.contains(where: { $0.spareNodes > 0 })
        else { return }
        self.outbox.requestCycle()
    }

    // MARK: The extender

    /// Takes all unconfirmed bookings of the extender. Those that it has taken before are ignored.
    ///
    /// - Returns: Whether a plan could differ from the last one. The next `step` then runs a cycle.
    package mutating func receive(_ bookings: [ExtenderBooking], atMillis time: Int64) -> Bool {
        self.advanceClock(toMillis: time)
        guard self.extenderBookings.take(bookings, self.gangs, self.now) else { return false }
        self.outbox.requestCycle()
        return true
    }

    // MARK: ProvisioningRequests, whose answers are in `Output.statusWrites`

    /// Takes what an import found. Call it before the events of that import are applied.
    package mutating func receive(_ changes: RequestChanges, atMillis time: Int64) {
        self.bookings.take(changes, atMillis: time)
    }

    /// Takes the reasons of a published plan in words, for the status of the requests that do not fit.
    ///
    /// - Parameter pools: Those from which nodes are bought.
    package mutating func explainRequests(
        in published: PublishedPlan, pools: [NodePool], atMillis time: Int64, by explanation: (PendingPod) -> String
    ) {
        self.bookings.note(published, pools: pools, atMillis: time, explanation: explanation)
    }

    /// The request that a stand-in belongs to; nil for a pod.
    package func request(of standIn: PodKey) -> CapacityRequest.Key? { self.bookings.requestByStandIn[standIn] }

    /// Reports that a write has ended. It is repeated unless the watch shows its result.
    package mutating func finish(_ write: StatusWrite, atMillis time: Int64) {
        self.bookings.finish(write, atMillis: time)
    }

    // MARK: Placeholders

    /// Takes the work whose placeholder pods exist. Until the first call, the loop wants none.
    package mutating func use(placeholders: Set<Placeholder.Work>) {
        guard exchange(&self.placeholders.existing, with: placeholders) ?? [] != placeholders else { return }
        self.requestAnalysis()
        self.outbox.requestCycle()
    }

    /// The placeholders to have; all others are to be deleted. Nil until a leader has published a plan.
    package var wantedPlaceholders: [Placeholder]? { self.placeholders.wanted?.filter(self.needs) }

    /// Whether a placeholder is still needed. The loop may have placed its pod since.
    package func needs(_ placeholder: Placeholder) -> Bool {
        self.placeholders.wants(placeholder.work)
            && self.pods[placeholder.pod.key].map { self.place(of: $0) == nil && !self.isLeaving($0) } == true
    }

    /// The work whose placeholders must be deleted before the action, or the autoscaler would count the pod twice.
    package func placeholders(before action: Action) -> Placeholder.Work? {
        guard let pod = self.pods[action.target.key], self.place(of: pod) != nil, !self.isLeaving(pod) else {
            return nil
        }
        return Placeholder.Work(of: pod.state.key, in: self.gangs.gang(of: pod.state))
    }

    // MARK: Cleanups

    /// Takes the cluster's other autoscaler, or nil if it has none. The next `step` uses it.
    package mutating func use(_ autoscaler: OtherAutoscaler?) {
        self.cleanups.autoscaler = autoscaler
        self.outbox.requestCycle()
        self.requestAnalysis()
    }

    /// Whether a requested cleanup is still needed. The loop may have placed the pod since.
    package func needs(_ cleanup: Cleanup) -> Bool { self.cleanups.needs(cleanup, self.view) }

    /// Reports that a cleanup has ended, or was skipped. This may change `nextDeadlineMillis`.
    package mutating func finish(_ cleanup: Cleanup, atMillis time: Int64) {
        self.cleanups.finish(cleanup, &self.outbox, max(Instant(millis: time), self.now))
    }
}
