import CapacityPlanner
package import ClusterImport
package import ControlLoop
import LoopImport
package import PlanReport
import SchedulingCycle
package import SchedulingModel

/// What a report needs besides the published plan.
package struct ReportSettings: Sendable {
    let hoursPerWeek: Double
    let pools: [NodePool]
    /// For the trials of a report.
    let planner: PlannerConfiguration
    let interruptions: InterruptionModel

    /// - Parameter pools: The pools that the loop was given.
    package init(_ configuration: BerthConfiguration, pools: [NodePool]) {
        self.hoursPerWeek = configuration.capacity.hoursPerWeek
        self.pools = pools
        let loop = ControlLoopConfiguration(configuration)
        (self.planner, self.interruptions) = (loop.planner, loop.interruptions)
    }
}

extension PlanReport {
    /// The report of a cycle, for both the controller and `berth plan`. A pure function, so any thread may call it.
    ///
    /// - Complexity: Besides indexing the plan, one trial per offering for each of up to 16 different pods that fit no
    ///   offering.
    package init(_ published: PublishedPlan, settings: ReportSettings, ignoredObjects: [String: Int] = [:]) {
        self.init(plan: published.plan, snapshot: published.snapshot, ignoredObjects: ignoredObjects)
        if !settings.pools.isEmpty {
            let obstacles = PoolObstacles(pools: settings.pools, snapshot: published.snapshot)
            self.purchases = PurchaseReport(
                plan: obstacles.explaining(published.purchases ?? PurchasePlan()), hoursPerWeek: settings.hoursPerWeek)
        }
        self.fleet = KnownFleet(pools: settings.pools)
        self.queuePolicy = settings.planner.queue
        self.stopPrices = settings.planner.stopPrices
        self.impairedGangs = published.impairedGangs
        self.idleHolders = published.idleHolders
        self.gangMoves = published.gangMoves
        self.lacksMovableJobs =
            settings.planner.queue.moves == .withCheckpoints
            && !published.snapshot.pods.contains { $0.node != nil && $0.stopCost.checkpointSeconds != nil }
        self.newNodes = published.newNodes
        self.launchFailures = published.launchFailures.mapValues {
            LaunchFailureText.sentence($0.answers, isOwn: $0.isOwn)
        }
        self.atSeconds = published.wallSeconds
        self.moveObstacles = published.moveObstacles
        self.podsWithoutDestination = published.podsWithoutDestination
        self.warnings = self.healthWarnings + self.nodeEndWarnings + self.driftWarnings + self.mixedModelWarnings
        self.keptNodes = published.keptNodes
        self.startingNodes = published.startingNodes
        self.unbound = published.unbound
        self.reviewSpot(
            saving: SpotRule(pools: settings.pools, interruptions: settings.interruptions).savingWithCheckpoints,
            savesSeldom: { UnsavedWork.mayBeLong($0) })
        var saving = MoveSaving(in: published.snapshot, pools: settings.pools, anchors: published.anchors)
        self.reviewServices(hasPools: !settings.pools.isEmpty) { saving.perHour(leaving: $0)?.saving ?? 0 }
        if !settings.pools.isEmpty { self.reviewKeptMachines { saving.perHour(leaving: $0) } }
        self.warnings += PlanWarning.ofGuarantees(
            settings.planner.queue, preempts: settings.planner.preempts, in: published.snapshot)
        self.warnings += PlanWarning.ofReservations(published.purchases?.purchases ?? [], from: settings.pools)
        self.warnings += PlanWarning.ofUnownedNodes(published.unownedEmptyNodes)
        self.noteJoiningGangs()
        self.extendNewNodesToGangs()
        if published.isPaused {
            let helped: [PendingPod] = published.plan.pending.filter {
                $0.reason.isForLackOfNodes || [.aboveGuarantee, .pinnedNodeUnavailable].contains($0.reason)
            }
            self.notePause(to: helped.map(\.pod), hasPools: !settings.pools.isEmpty)
        }
        self.warnings += self.drainWarnings
    }

    /// A member that fits on an existing node waits for its gang's new nodes, and needs no node of its own.
    private mutating func extendNewNodesToGangs() {
        guard !self.newNodes.isEmpty else { return }
        for (gang, members) in Dictionary(grouping: self.plan.pending, by: \.group) where gang != nil {
            guard let offering = members.compactMap({ self.newNodes[$0.pod] }).first else { continue }
            for pod in members.map(\.pod) where self.newNodes[pod] == nil && self.purchases?.unserved(pod) == nil {
                self.newNodes[pod] = offering
            }
        }
    }
}
