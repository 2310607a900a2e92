import SchedulingModel

/// The properties that decide whether a pod may borrow GPUs, and whether a take-back may evict it.
extension PodState {
    /// Whether the pod is a replica that Berth stops only if its owner's services and firm work exceed the guarantee.
    var yieldsAfterJobs: Bool { self.stopCost.kind == .serves && !self.stopCost.hasConsent && self.yieldsToGuarantees }

    /// Whether the pod is a replica or a notebook that counts in `OwnerShares.heldFirst`.
    var goesBeforeJobs: Bool { self.runTime.isService && (self.yieldsAfterJobs || !self.yieldsToGuarantees) }

    /// Whether a limit ends the pod's job within an hour, so that it needs no eviction.
    var isBriefJob: Bool { self.stopCost.hasJobDeadline && self.runTime.limitSeconds ?? .max <= 3600 }
}
