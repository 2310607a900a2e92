public import SchedulingCycle
package import SchedulingModel

/// What the parts have decided, for reading.
extension ControlLoop: PodLocations {
    /// The time of the last event.
    var now: Instant { self.lastMillis }

    var view: ClusterView { self.view(at: self.now) }

    func view(at now: Instant) -> ClusterView {
        ClusterView(
            configuration: self.configuration, now: now, cluster: self.cluster, decisions: self.decisions,
            scaleDowns: self.scaleDowns, deadNodes: self.deadNodes, turns: self.turns, pinned: self.pinned,
            pausedControllers: self.pausedControllers, templates: self.templates, launches: self.launches,
            interrupted: self.interrupted)
    }

    var scaleDowns: ScaleDowns { self.consolidation.scaleDowns }
    var interrupted: InterruptedNodes { self.interruptions.nodes }
    var turns: ServiceTurns { self.evictions.turns }
    var pinned: PinnedPods { self.recovery.pinned }
    var pausedControllers: Set<ControllerKey> { self.health.refusals.pausedControllers }
    var partialGangs: PartialGangs { self.recovery.partialGangs }

    func closedNodes() -> Set<NodeName> { self.view.closedNodes() }

    /// Whether the pod is terminating or being evicted.
    package func countsAsLeaving(_ pod: ObservedPod) -> Bool { self.isLeaving(pod) }

    package func isSpot(_ node: NodeName) -> Bool { self.kept.snapshot.node(node)?.isSpot ?? false }

    /// See `SpotAvoidance.excused`.
    package var podsAllowedOnSpot: Set<PodKey> { self.spotAvoidance.excused }

    /// Whether any pool is configured to buy nodes from.
    package var hasPools: Bool { !self.templates.pools.isEmpty }

    /// Gangs that leave all of their nodes because the cloud reclaims one of those nodes.
    package var movingGangs: Set<PodGroupKey> { self.interrupted.movingGangs }

    /// The planner's configuration for finding the pods that would still be pending: no preemption, and no extra
    /// searches.
    public var lookingAhead: PlannerConfiguration { self.view.lookingAhead }

    /// Whether a notice may be deleted from the cloud's queue: Berth has acted on the notice, has recorded it as a
    /// taint on the node, or has found that it concerns no node of this cluster.
    ///
    /// Call this after applying the notice. Leave an unsettled notice in the queue, because this process may exit
    /// before it can act on the notice.
    public func isSettled(_ notice: InterruptionNotice) -> Bool {
        self.isLeader && self.interruptions.isSettled(notice, self.view)
    }

    /// Whether Berth has stopped preempting for this pod, because it has reached `preemptionLimit`.
    package func hasGivenUpEvicting(for key: PodKey) -> Bool { self.preemptions.hasGivenUp(key) }
}
