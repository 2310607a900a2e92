/// The order in which a team's work fills its guarantee, the greatest first. What does not fit borrows.
///
/// Work that Berth cannot stop comes first. Then priority decides, and at equal priority services come before jobs.
package struct FillRank: Hashable, Comparable, Sendable {
    private let value: Int64

    package static let firm: FillRank = FillRank(value: .max)

    private init(value: Int64) { self.value = value }

    package init(priority: Int32, isService: Bool) { self.value = 2 * Int64(priority) + (isService ? 1 : 0) }

    package static func < (lhs: FillRank, rhs: FillRank) -> Bool { lhs.value < rhs.value }
}

extension PodState {
    /// The pod's rank by its own properties. A budget, its Job's retries or its gang can make it firm too.
    package var fillRank: FillRank {
        // The job for which Kueue has reserved nodes may be stoppable, so no replica yields in its place.
        let isFirm: Bool = !self.yieldsToGuarantees && !self.isBriefJob && self.standIn?.cause != .admitted
        // A team could otherwise remove a mark, start more firm work, and set the mark again.
        if isFirm || self.stopCost.startTerms == .protected { return .firm }
        // A replica that started before the terms keeps its place, unless its priority says that it is to yield.
        let keepsPlace: Bool =
            self.stopCost.startTerms == .unrecorded && self.node != nil && self.priority >= 0 && self.yieldsAfterJobs
            && self.succession == .placedByBerth
        return FillRank(priority: keepsPlace ? .max : self.priority, isService: self.yieldsAfterJobs)
    }

    /// Whether the pod is a replica that Berth can stop, but only after its team's jobs of the same priority.
    package var yieldsAfterJobs: Bool {
        self.stopCost.kind == .serves && !self.stopCost.hasConsent && self.yieldsToGuarantees
    }

    /// Whether the pod is a replica or a notebook that fills a guarantee before the jobs of its priority.
    package var goesBeforeJobs: Bool { self.runTime.isService && (self.yieldsAfterJobs || !self.yieldsToGuarantees) }

    /// Whether a limit ends the pod's job within an hour, so that it needs no eviction.
    package var isBriefJob: Bool { self.stopCost.hasJobDeadline && self.runTime.limitSeconds ?? .max <= 3600 }
}
