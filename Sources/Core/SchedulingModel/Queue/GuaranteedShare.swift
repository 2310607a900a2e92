/// What an owner holds, beside its guarantee. Amounts are thousandths of a device.
package struct GuaranteedShare: Hashable, Sendable {
    package let owner: String
    package let held: Int
    package let guaranteed: Int

    package init(owner: String, held: Int, guaranteed: Int) {
        (self.owner, self.held, self.guaranteed) = (owner, held, guaranteed)
    }

    package var borrowed: Int { max(0, self.held - self.guaranteed) }
}

extension PodState {
    /// Whether Berth may stop the pod for another owner's guarantee. Other pods borrow no guarantee.
    package var yieldsToGuarantees: Bool {
        !self.isDaemonOrStaticPod
            && (self.stopCost.hasConsent
                || (self.stopCost.sharedCause ?? self.stopCost.ownCause).kind != .ends && !self.refusesDisruption
                    && !self.stopCost.hasJobDeadline)
    }
}
