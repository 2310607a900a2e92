import SchedulingModel

/// The read-only state that `NodeLaunches` needs: the cluster, the pools and the current time.
struct PoolView {
    let cluster: ObservedState
    let templates: PoolTemplates
    let now: Instant

    func replacesLostMachines(_ pool: String) -> Bool {
        self.templates.pool(named: pool)?.replacesLostMachines ?? false
    }

    /// Whether the pool's launches are orders that an autoscaler fulfils later.
    func takesOrders(_ pool: String) -> Bool { self.templates.pool(named: pool)?.launchWaitSeconds ?? 0 > 0 }

    /// Whether the provider keeps a launch open until a call with its token ends it, as for an order or a node group.
    func keepsLaunchesOpen(_ pool: String) -> Bool { self.takesOrders(pool) || self.replacesLostMachines(pool) }

    /// The known offerings that the launch allows.
    func offerings(of claim: LaunchClaim) -> [NodeOffering] {
        guard let range = claim.range else {
            return self.templates.offering(claim.offering, in: claim.pool).map { [$0] } ?? []
        }
        return self.templates.pool(named: claim.pool)?.offerings(in: range, claim.offering.capacityType) ?? []
    }

    /// Whether the offering's nodes will certainly have `nvidia.com/gpu`. MIG slices or renamed shares may take all cards.
    func promisesWholeGPUs(_ offering: NodeOffering) -> Bool {
        self.templates.expectsDevicePlugin(offering.key, in: offering.pool)
            && !offering.template.allocatable.entries.contains { $0.name != .nvidiaGPU && $0.name.isAccelerator }
    }

    func usesNodeClaims(_ pool: String) -> Bool { self.templates.pool(named: pool)?.usesNodeClaims ?? false }

    func failsAsWhole(_ claim: LaunchClaim) -> Bool {
        claim.minCount > 1 && self.templates.pool(named: claim.pool)?.launchesFailLate ?? false
    }

    /// The phase for a machine that no launch expects. A machine without a node is deleted. A machine with a node may
    /// have pods, so it goes through normal scale-down.
    func phase(ofUnexpected machine: MachineID) -> LaunchClaim.Machine.Phase {
        self.cluster.node(of: machine) == nil ? .leaving : .joined
    }
}
