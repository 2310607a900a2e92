import SchedulingModel

/// The properties that decide whether a pod may borrow GPUs, and whether a take-back may evict it.
extension PodState {
    /// Whether the pod is a replica that Berth stops only if its owner's services and firm work exceed the guarantee.
    var yieldsAfterJobs: Bool { self.stopCost.kind == .serves && !self.stopCost.hasConsent && self.yieldsToGuarantees }

    /// Whether the pod is a replica or a notebook that counts in `OwnerShares.heldFirst`.
    var goesBeforeJobs: Bool { self.runTime.isService && (self.yieldsAfterJobs || !self.yieldsToGuarantees) }

    /// Whether a limit ends the pod's job within an hour, so that it needs no eviction.
    var isBriefJob: Bool { self.stopCost.hasJobDeadline && self.runTime.limitSeconds ?? .max <= 3600 }

    /// Whether the pod's Job would not survive the eviction of so many pods, and one crash after it.
    ///
    /// - Parameter countsLost: Whether the retries that the Job has used count as unused.
    func lacksRetries(amongPodCount count: Int, countsLost: Bool = false) -> Bool {
        guard let retries = self.jobRetries, !self.stopCost.hasConsent else { return false }
        let lost: Int = countsLost ? retries.spentCount : 0
        let needed: Int = count + (self.group == nil && retries.index == nil ? 1 : count)
        guard retries.index != nil else { return retries.evictionsLeft ?? .max < needed - lost }
        return retries.evictionsLeft ?? .max < 2 - lost || retries.evictionsLeftInJob ?? .max < needed - lost * count
    }
}
