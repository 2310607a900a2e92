import ControlLoop
import SchedulingModel

/// Simulates groups of machines that keep their size by themselves, like Auto Scaling groups and Cluster API.
extension ChaosWorld {
    struct OpenLaunch {
        let token: String
        let machines: [MachineID]
        let completeMillis: Int64
    }

    /// A group handles one launch at a time, which stays open until a call finds it complete. The process that began it
    /// may be gone by then.
    mutating func growGroup(_ claim: LaunchClaim) -> PoolResult {
        if let open = self.openLaunches[claim.offering] {
            guard self.now >= open.completeMillis else { return .underWay }
            self.openLaunches[claim.offering] = nil
            if open.token == claim.token { return .launched(open.machines) }
            self.count("launch that its caller left open")
            if self.options.brokenRule == .undoesOpenLaunch {
                for machine in open.machines { self.deleteMachine(machine) }
            }
        }
        let known = self.cloud.instances.count
        let result = self.launch(claim)
        guard case .launched(let machines) = result, self.cloud.instances.count > known else { return result }
        let end = self.now + Int64(self.generator.int(in: 500...2000))
        self.openLaunches[claim.offering] = OpenLaunch(token: claim.token, machines: machines, completeMillis: end)
        return .underWay
    }

    mutating func replace(_ lost: MachineID) {
        guard let machine = self.cloud.replace(lost, atMillis: self.now) else { return }
        self.count("lost machine replaced by its group")
        self.note("\(machine) is made in place of \(lost)")
        self.after(2000...20_000, .boot(machine))
    }

    /// Launch claims that can be removed without Berth losing track of a machine. Excludes claims with a lost machine,
    /// which the cloud no longer lists, or with a replacement machine, which has no token.
    var removableClaims: [String] {
        self.store.claims.values.filter { claim in
            claim.lost.isEmpty
                && claim.machines.allSatisfy { machine in
                    self.cloud.instances[machine.id].map { !$0.isGone && !$0.token.isEmpty } ?? false
                }
        }
        .map(\.token).sorted()
    }
}
