package import SchedulingModel

/// What Kueue does with one workload that has not started.
package struct AdmissionAnswer: Hashable, Sendable {
    package enum Verdict: Hashable, Sendable {
        case admitted(Admission)
        /// The workload gets no quota now, but may get it when other workloads end.
        case waits(Wait)
        /// The workload gets no quota until it or a queue is changed.
        case blocked(AdmissionObstacle)
    }

    package struct Admission: Hashable, Sendable {
        /// In the order of the workload's pod sets.
        package var podSets: [AssignedPodSet]
        /// How much of the workload's quota is above the queue's nominal quota.
        package var borrowed: QuotaUsage = [:]
        package var victims: [Victim] = []

        package init(podSets: [AssignedPodSet]) { self.podSets = podSets }
    }

    package struct AssignedPodSet: Hashable, Sendable {
        /// Lower than the pod set's count after a partial admission.
        package var count: Int
        /// Sorted; one for each resource group that the pods use.
        package var flavors: [String]

        package init(count: Int, flavors: [String]) {
            self.count = count
            self.flavors = flavors
        }
    }

    package struct Victim: Hashable, Sendable {
        /// The reasons of Kueue's condition `Preempted`.
        package enum Reason: String, Hashable, Sendable {
            case inClusterQueue = "InClusterQueue"
            case reclamation = "InCohortReclamation"
            case reclaimWhileBorrowing = "InCohortReclaimWhileBorrowing"
            case fairSharing = "InCohortFairSharing"
        }

        /// The position in the list of workloads.
        package var index: Int
        package var name: WorkloadName
        package var clusterQueue: String
        package var reason: Reason
    }

    package struct Wait: Hashable, Sendable {
        /// What each flavor lacks. Empty if enough quota is free.
        package var rejections: [FlavorRejection] = []
        /// The largest holders of the quota that is missing, and the number of all.
        package var holders: [Holder] = []
        package var holderCount = 0
        /// The first waiting workloads that precede this one in its ClusterQueue, and the number of all.
        package var ahead: [WorkloadName] = []
        package var aheadCount = 0
        /// The workload that has to start before this one.
        package var blocker: WorkloadName?
        /// Whether the blocker is the first of this `StrictFIFO` queue. Otherwise Kueue keeps quota for it.
        package var isBehindBlocker = false
        /// Nil unless the workload lacks quota that its queue has lent, and a rule limits taking it back.
        package var reclaimObstacle: ReclaimObstacle?
        /// When stated run times have freed enough quota for it and those ahead, in seconds since 1970.
        package var startSeconds: Int64?
    }

    /// Why Kueue does not preempt the workloads that have borrowed a queue's nominal quota.
    package enum ReclaimObstacle: Hashable, Sendable {
        /// `reclaimWithinCohort` is `Never`.
        case disabled
        /// The workload must itself borrow these resources, and its queue does not preempt while it borrows.
        case mustBorrow([ResourceName])
        /// Only workloads of a lower priority can be preempted.
        case priority
    }

    package struct Holder: Hashable, Sendable {
        package var name: WorkloadName
        package var clusterQueue: String
        package var quota: FlavorResource
        package var amount: Int128
    }

    package var name: WorkloadName
    package var localQueue: String
    /// Nil if the LocalQueue does not exist.
    package var clusterQueue: String?
    package var verdict: Verdict
    package var caveats: [AdmissionCaveat] = []

    // What the import adds.
    /// The name of the Workload object; nil if it does not exist yet.
    package var workload: String?
    /// When the Workload was created, in seconds since 1970.
    package var createdSeconds: Int64?
    /// The reason and message of the condition with which Kueue explains the wait.
    package var kueueReason: String?
    package var kueueMessage: String?
    /// The pods that the plan has for the workload.
    package var pods: [PodKey] = []
    /// What has to happen between the reservation of quota and the start.
    package var gate = AdmissionGate.none

    package init(name: WorkloadName, localQueue: String, clusterQueue: String?, verdict: Verdict) {
        self.name = name
        self.localQueue = localQueue
        self.clusterQueue = clusterQueue
        self.verdict = verdict
    }

    /// Removes the names of workloads in other namespaces. The counts stay.
    package mutating func hideOtherNamespaces() {
        let namespace = self.name.namespace
        func shown(_ name: WorkloadName) -> WorkloadName { name.namespace == namespace ? name : .hidden }
        switch self.verdict {
        case .admitted(var admission):
            for index in admission.victims.indices where admission.victims[index].name.namespace != namespace {
                (admission.victims[index].name, admission.victims[index].clusterQueue) = (.hidden, "")
            }
            self.verdict = .admitted(admission)
        case .waits(var wait):
            wait.holders.removeAll { $0.name.namespace != namespace }
            wait.ahead.removeAll { $0.namespace != namespace }
            wait.blocker = wait.blocker.map(shown)
            self.verdict = .waits(wait)
        case .blocked: break
        }
    }
}

/// What makes Kueue look at nodes before it starts a workload.
package enum AdmissionGate: Hashable, Sendable {
    case none
    /// The flavor is topology-aware, so Kueue reserves no quota for pods that do not fit.
    case topology
    /// The named admission check asks Berth for the nodes.
    case provisioning(check: String)
}

/// Why a workload gets no quota however much is free.
package enum AdmissionObstacle: Hashable, Sendable {
    case missingLocalQueue
    case stoppedLocalQueue
    case missingClusterQueue
    case inactiveClusterQueue(String)
    case namespaceNotSelected
    case missingPriorityClass(String)
    case deactivated
    /// Why each flavor would refuse the workload in an empty cohort.
    case noFlavor([FlavorRejection])
}

/// Why a pod set does not get a flavor.
package enum FlavorRejection: Hashable, Sendable {
    /// No resource group of the queue covers the resource.
    case uncovered(ResourceName)
    case untoleratedTaint(flavor: String, Taint)
    case selectorMismatch(flavor: String)
    /// The pod set asks for a topology level that the flavor does not have.
    case lacksTopology(flavor: String)
    case needsTopologyRequest(flavor: String)
    case aboveMaximum(FlavorResource, needed: Int128, maximum: Int128)
    case shortage(FlavorResource, needed: Int128, free: Int128)
}

/// Something unknown that could change an answer.
package enum AdmissionCaveat: Hashable, Sendable {
    /// The answer differs with fair sharing, and nothing shows whether it is on.
    case fairSharing
    /// The answer depends on this key of Kueue's configuration, which is not in the input.
    case unreadSetting(String)
    /// This setting of Kueue applies, and Berth does not follow it.
    case unsupportedSetting(String)
    /// The input lacks objects of this kind.
    case missingObjects(kind: String)
    /// An admission check of another controller has to pass too.
    case admissionCheck(String)
    /// Another controller has to remove these gates from the job first.
    case admissionGates(String)
    /// The workload preempts and borrows, so waiting workloads of other queues may get the freed quota first.
    case contestedQuota
    case searchLimit
}
