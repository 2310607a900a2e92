import SchedulingModel

/// The launches by token and by machine. Most launches of a large cluster are long complete, so the table also knows
/// the few that may have work to do.
struct LaunchTable: Sendable {
    private(set) var byToken: [String: Launch] = [:]
    private(set) var tokenByMachine: [MachineID: String] = [:]
    /// Launches that have changed, or whose nodes have changed, since they were last found to have nothing to do.
    private(set) var busyTokens: Set<String> = []
    /// Launches that may still keep nodes for their work. See `LaunchHolds`.
    private(set) var holdingTokens: Set<String> = []
    /// The number of machines of each offering and launch price that has any.
    private(set) var machineCounts: [PricedOffering: Int] = [:]
    /// The sum of `Launch.orderedCount` for each `Launch.onlyOffering`, unless it is 0.
    private(set) var orderedCounts: [NodeOffering.ID?: Int] = [:]
    /// The known ends of machines, in seconds since 1970. It is written only if an end changes, so that comparing it
    /// with an earlier copy is usually O(1).
    private(set) var endSecondsByMachine: [MachineID: Int64] = [:]
    /// Like `endSecondsByMachine`, it is written only if it changes.
    private(set) var spotMachines: Set<MachineID> = []

    struct PricedOffering: Hashable {
        var offering: NodeOffering.ID
        var pricePerHourMicroUSD: Int64
    }

    subscript(token: String) -> Launch? {
        get { self.byToken[token] }
        set {
            let before = self.byToken[token]?.claim.machines ?? []
            self.count(self.byToken[token], by: -1)
            self.count(newValue, by: 1)
            self.noteEnds(of: newValue?.claim, replacing: self.byToken[token]?.claim)
            if newValue?.claim.work.isEmpty == false {
                if self.byToken[token] == nil { self.holdingTokens.insert(token) }
            } else {
                self.holdingTokens.remove(token)
            }
            self.byToken[token] = newValue
            if newValue == nil { self.busyTokens.remove(token) } else { self.busyTokens.insert(token) }
            let machines = newValue?.claim.machines ?? []
            guard machines != before else { return }
            for machine in before where self.tokenByMachine[machine.id] == token {
                self.tokenByMachine[machine.id] = nil
                self.spotMachines.remove(machine.id)
            }
            for machine in machines { self.tokenByMachine[machine.id] = token }
            if newValue?.claim.offering.capacityType == .spot { self.spotMachines.formUnion(machines.map(\.id)) }
        }
    }

    private mutating func count(_ launch: Launch?, by sign: Int) {
        guard let launch, case let claim = launch.claim else { return }
        let ordered: Int = self.orderedCounts[launch.onlyOffering, default: 0] + sign * launch.orderedCount
        self.orderedCounts[launch.onlyOffering] = ordered == 0 ? nil : ordered
        let offering = PricedOffering(
            offering: NodeOffering.ID(pool: claim.pool, key: claim.offering),
            pricePerHourMicroUSD: claim.pricePerHourMicroUSD)
        let count = self.machineCounts[offering, default: 0] + sign * claim.machines.count
        self.machineCounts[offering] = count == 0 ? nil : count
    }

    private mutating func noteEnds(of claim: LaunchClaim?, replacing before: LaunchClaim?) {
        guard claim?.endMillis != before?.endMillis || claim?.endMillis != nil && claim?.machines != before?.machines
        else { return }
        for machine in before?.machines ?? [] { self.endSecondsByMachine[machine.id] = nil }
        guard let claim, let end = claim.endMillis else { return }
        for machine in claim.machines { self.endSecondsByMachine[machine.id] = end / 1000 }
    }

    func token(of machine: MachineID) -> String? { self.tokenByMachine[machine] }

    mutating func endHolds(of tokens: [String]) { self.holdingTokens.subtract(tokens) }

    mutating func wake(_ machine: MachineID) {
        if let token = self.tokenByMachine[machine] { self.busyTokens.insert(token) }
    }

    /// Sets aside the complete launches whose machines all run undisturbed.
    mutating func settle(where isUndisturbed: (MachineID) -> Bool) {
        self.busyTokens = self.busyTokens.filter { token in
            guard let launch = self.byToken[token] else { return false }
            return !launch.isComplete || !launch.claim.machines.allSatisfy { isUndisturbed($0.id) }
        }
    }
}

extension LaunchClaim {
    /// Whether machines of this launch are meant for the workload.
    func plans(_ workload: StandIn.Workload) -> Bool {
        self.work.contains { $0.podCounts.keys.contains { $0.workload == workload } }
    }
}
