import ControlLoop

extension SimulatedReplica {
    /// The claims of the purchases that these actions begin.
    func newClaims(in actions: [PoolAction]) -> [LaunchClaim] {
        actions.compactMap { action in
            guard case .record(let claim) = action.kind, claim.version == 0, claim.phase == .launching,
                self.owns(claim.token), !self.recordedTokens.contains(claim.token)
            else { return nil }
            return claim
        }
    }
}
