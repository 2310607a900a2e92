import ControlLoop
import SchedulingModel

extension SimulatedReplica {
    /// Whether these actions begin a purchase.
    func isBuying(_ actions: [PoolAction]) -> Bool {
        actions.contains { action in
            guard case .record(let claim) = action.kind, claim.version == 0, claim.phase == .launching else {
                return false
            }
            return self.owns(claim.token) && !self.purchases.everAsked.contains(claim.token)
        }
    }

    /// What a leading process has requested for its purchases. The next leader knows only what the API server shows.
    struct Purchases {
        /// The launch claims that the process last tried to write, by token.
        private(set) var asked: [String: LaunchClaim] = [:]
        /// Claims and machines that the process has ended.
        private(set) var endedTokens: Set<String> = []
        private(set) var endedMachines: Set<MachineID> = []
        /// Nodes on which the process has requested the taint for emptying.
        private(set) var emptying: Set<NodeName> = []
        private var launchedTokens: Set<String> = []
        fileprivate var everAsked: Set<String> = []

        mutating func note(_ actions: [PoolAction]) {
            for action in actions {
                switch action.kind {
                case .record(let claim):
                    self.asked[claim.token] = claim
                    self.everAsked.insert(claim.token)
                    if claim.phase == .closing { self.endedTokens.insert(claim.token) }
                    self.endedMachines.formUnion(claim.machines.filter { $0.phase == .leaving }.map(\.id))
                case .launch(let claim): self.launchedTokens.insert(claim.token)
                case .forget(let claim): self.endedTokens.insert(claim.token)
                case .taint(let node, let taint, let isPresent) where taint.key == Taint.scaleDown.key:
                    if taint == .emptying, isPresent { self.emptying.insert(node) } else { self.emptying.remove(node) }
                case .delete(_, let machines): self.endedMachines.formUnion(machines)
                case .taint, .list, .mark: break
                }
            }
        }

        /// A purchase is not made if its claim could not be written. An existing claim stays.
        mutating func noteRefused(_ claim: LaunchClaim) {
            if claim.version == 0, !self.launchedTokens.contains(claim.token) { self.endedTokens.insert(claim.token) }
        }

        /// If a claim is removed before its launch was requested, it no longer counts, and the purchase may be decided
        /// again.
        mutating func noteRemoved(_ token: String) {
            if !self.launchedTokens.contains(token) { self.endedTokens.insert(token) }
        }

        mutating func stepDown() {
            let everAsked = self.everAsked
            self = Purchases()
            self.everAsked = everAsked
        }
    }
}
