import ControlLoop
import SchedulingModel

/// A world in which work arrives together, launches overlap, and their nodes join one by one.
///
/// Only Berth and its calls fail. In a faultless one nothing does, and all work is there from the start.
extension ChaosWorld {
    var isRush: Bool { self.options.isRush }

    mutating func beginRush() {
        var pools: [NodePool] = self.cloud.pools
        // A small pool leaves little beside the guarantees.
        pools[0].maxNodes = self.generator.pick([4, 24])
        (pools[0].minNodes, pools[0].warmNodes, pools[0].spendLimits) = (0, 0, [])
        self.cloud = SimulatedCloud(pools: pools, seller: self.cloud.seller)
        self.store.pools = pools
        for offering in pools[0].offerings { self.cloud.setCapacity(1000, of: offering.key) }
        self.isHealing = true
        for _ in 0..<self.generator.int(in: 2...4) { self.addRushingWorkload() }
    }

    mutating func continueRush() {
        switch self.generator.int(in: 0...11) {
        case 0: self.addRushingWorkload()
        case 1: self.crash(self.generator.int(in: 0...self.replicas.count - 1))
        default: break
        }
    }

    mutating func fateInRush() -> Fate {
        guard !self.options.isFaultless, self.now < self.options.chaosMillis,
            self.generator.once(in: self.options.callFaultOdds)
        else {
            return .done
        }
        return self.generator.pick(Fate.allCases.filter { $0 != .rejected })
    }

    private mutating func addRushingWorkload() {
        let podCount: Int = self.generator.int(in: 2...3)
        let isGang: Bool = !self.generator.once(in: 3)
        var workload: SimulatedWorkload = SimulatedWorkload(
            name: "w\(self.workloads.count)", podCount: podCount, devicesPerPod: self.generator.pick([1, 4, 8, 8]),
            priority: 0, mechanism: self.generator.pick([.gate, .binding]), minMember: isGang ? podCount : nil,
            requiredLevel: isGang && self.generator.once(in: 3) ? 0 : nil, createdSeconds: self.now / 1000)
        workload.work = self.generator.pick([.checkpoints(seconds: 60), isGang ? .noCheckpoints : .replica])
        workload.refusesDisruption = self.generator.once(in: 3)
        if self.hasTeams { workload.team = self.generator.pick(["a", "a", "b"]) }
        self.note(
            "\(workload.name): \(podCount) pods of \(workload.devicesPerPod), gang: \(isGang), one rack: \(workload.requiredLevel != nil), protected: \(workload.refusesDisruption), team \(workload.team ?? "none")"
        )
        self.workloads.append(workload)
        if let group = workload.podGroup { self.store.put(group) }
        self.after(0...300, .reconcile(self.workloads.count - 1))
    }
}

extension ChaosOptions {
    var withoutFaultsOfNodes: ChaosOptions {
        var options: ChaosOptions = self
        (options.nodesFallShort, options.hasDaemonSets, options.hasBrokenHardware) = (false, false, false)
        (options.hasFailingKubelets, options.hasStreams, options.hasKueue) = (false, false, false)
        (options.hasNeighbour, options.deviceClaims, options.hasEverything) = (false, false, false)
        options.parts = [.followers]
        if self.isFaultless { options.hasDisturbances = false }
        return options
    }
}
