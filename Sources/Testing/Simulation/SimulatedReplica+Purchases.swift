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
        /// The launch claims and machines that the process has started to close or delete.
        private(set) var endedTokens: Set<String> = []
        private(set) var endedMachines: Set<MachineID> = []
        /// The nodes for which the process has requested the taint `emptying`.
        private(set) var emptying: Set<NodeName> = []
        /// The nodes for which the process has requested a hard interruption taint. The watch may not show it yet.
        private(set) var interrupted: Set<NodeName> = []
        /// The lost machines that were missing from the process's last list.
        var unlistedMachines: Set<MachineID> = []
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
                case .taint(let node, let taint, let isPresent) where taint.key == Taint.interruptionKey:
                    if taint.isHard, isPresent { self.interrupted.insert(node) } else { self.interrupted.remove(node) }
                case .delete(_, let machines): self.endedMachines.formUnion(machines)
                case .taint, .list, .mark: break
                }
            }
        }

        /// Records that a write of the launch claim was refused. That cancels a new purchase, but not an existing
        /// claim.
        mutating func noteRefused(_ claim: LaunchClaim) {
            if claim.version == 0, !self.launchedTokens.contains(claim.token) { self.endedTokens.insert(claim.token) }
        }

        /// Records that another client removed the launch claim. If its launch was not requested yet, the purchase no
        /// longer counts, and the process may decide it again.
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
