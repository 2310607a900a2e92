import SchedulingCycle
import SchedulingModel

/// Releases and binds the pods of a plan, gang by gang.
///
/// 1. Berth nominates each gated pod to its node, so that kube-scheduler reserves the capacity.
/// 2. Berth waits until the watch has shown all nominations of a gang, and with them every earlier binding. It then
///    waits for bindings that kube-scheduler had already decided. Each of these arrives within `nominationMillis` of
///    the previous one. A single pod does not wait if no waiting pod of another scheduler fits on its node.
/// 3. If the capacity is still free, all members are released, each pinned to its node. Otherwise no member is
///    released, and the gang is planned again.
///
/// Single pods may skip the first two steps; see `DirectReleases`.
extension ControlLoop {
    /// Starts the plan's placements. The planner places a gang only with at least its minimum, counting members that
    /// already have a node.
    mutating func place(_ plan: Plan) {
        let pods = self.assignmentsInTurn(plan, booked: self.kept.decided.bookings).compactMap { assignment in
            self.pods[assignment.pod].flatMap { $0.mechanism == .scheduler ? nil : (pod: $0, assignment: assignment) }
        }
        if self.configuration.nominatesReleases {
            self.decisions.openBatches(of: pods.map(\.pod), self.gangs, cycle: self.cycleCount, self.now)
        }
        let protected: Set<PodKey> = pods.isEmpty ? [] : self.view.protectedPods(among: pods)
        let spanning: Set<PodKey> = self.membersSpanningZones(among: pods.map(\.assignment))
        for (pod, assignment) in pods {
            var assignment = self.named(assignment, of: pod)
            assignment.spansZones = spanning.contains(pod.state.key)
            assignment.followsMove = self.history.succeedsMovedPod(pod.state, self.gangs, self.configuration)
            assignment.needsProtection = protected.contains(pod.state.key)
            self.notePlacement(of: pod.state, on: assignment.node)
            if self.configuration.nominatesReleases, self.directReleases.admit(pod, self.now) {
                self.decisions.decide(.place(assignment), on: pod.state.key)
            } else {
                self.decisions.place(pod, by: assignment, &self.outbox, self.now)
            }
        }
    }

    /// One member of each gang that starts on its new machines in several zones.
    private func membersSpanningZones(among places: [Assignment]) -> Set<PodKey> {
        var zones: [PodGroupKey: [String: PodKey]] = [:]
        for place in places where self.kept.decided.boughtNodes[place.pod] != nil {
            guard let pod = self.pods[place.pod]?.state, pod.usesDevices, let gang = self.gangs.gang(of: pod),
                let zone = self.nodes[place.node]?.zone
            else { continue }
            zones[gang, default: [:]][zone] = min(pod.key, zones[gang]?[zone] ?? pod.key)
        }
        return Set(zones.values.compactMap { $0.count > 1 ? $0.values.min() : nil })
    }

    /// Releases the gangs whose nominations have been seen, if they still fit.
    mutating func releaseNominated(_ now: Instant) {
        for pod in self.decisions.takeNominatedSingles() {
            guard let node = self.decisions.assignment(of: pod)?.node, !self.isContested(node) else { continue }
            self.decisions.endWait(of: pod, now)
        }
        self.release(self.decisions.takeDueBatches(now), now)
    }

    /// Releases the pods of these batches, or ends the placements of a batch that no longer fits.
    mutating func release(_ batches: [ReleaseBatches.Batch], _ now: Instant) {
        guard !batches.isEmpty else { return }
        let check: ReleaseCheck = self.releaseCheck(for: batches)
        for batch in batches {
            let isPossible: Bool = self.canRelease(batch, check)
            self.decisions.settle(batch, isPossible: isPossible, self.pods, &self.outbox, now)
        }
    }

    /// Releases the pods that `DirectReleases` has admitted, or nominates them if a rival has appeared since.
    mutating func releaseDirectly(_ now: Instant) {
        while let key = self.directReleases.takeNext(self.decisions) {
            guard let pod = self.pods[key], self.decisions.awaitsFirstCall(key),
                let node = self.decisions.assignment(of: key)?.node
            else { continue }
            if self.directReleases.areSafe(now), !self.isContested(node) {
                let batch = self.decisions.closeBatch(of: key)
                self.release(batch.map { [$0] } ?? [], now)
            } else {
                self.decisions.retry(on: pod, of: nil, &self.outbox, now)
            }
        }
    }
}
