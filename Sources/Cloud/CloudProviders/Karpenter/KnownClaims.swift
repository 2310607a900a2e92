import SchedulingModel

/// The NodeClaim of each machine that a list has shown, so that deleting a machine needs no further list.
///
/// A claim keeps its machine, and is deleted only with its UID as precondition. So an old entry deletes nothing else.
actor KnownClaims {
    private var byPool: [String: [MachineID: MachineClaim.Reference]] = [:]

    /// - Parameter isComplete: Whether these are all claims of the pool. The others are then forgotten.
    func note(_ claims: [(machine: MachineID, claim: MachineClaim.Reference)], of pool: String, isComplete: Bool) {
        if isComplete { self.byPool[pool] = nil }
        for (machine, claim) in claims { self.byPool[pool, default: [:]][machine] = claim }
    }

    /// An entry is returned only once, so a repeated deletion reads the cluster.
    func take(_ machine: MachineID, of pool: String) -> MachineClaim.Reference? {
        self.byPool[pool]?.removeValue(forKey: machine)
    }
}
