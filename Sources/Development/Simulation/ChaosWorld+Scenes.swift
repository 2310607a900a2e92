import ControlLoop
import SchedulingModel

/// Builds the scenes. Each has three acts: at the start, after 45 s and after 150 s.
extension ChaosWorld {
    private static let actMillis: [Int64] = [45_000, 150_000]

    mutating func begin(_ scene: Scene) {
        self.note("the scene is \(scene)")
        for (index, time) in Self.actMillis.enumerated() { self.queue.schedule(.act(index + 2), atMillis: time) }
        switch scene {
        case .emptying, .drift:
            self.addPool(maxNodes: 4)
            self.addWork(count: 2, gpus: 2)
        case .backToSpot:
            self.addPool(maxNodes: 6, hasSpot: false)
            self.addWork(count: 2, isGang: self.generator.once(in: 2))
        case .backToSpotAtLimit:
            self.addPool(maxNodes: 3, hasSpot: false)
            self.addWork(count: 3) { $0.work = .replica }
        case .reclaimingMarket:
            self.addPool(maxNodes: 6)
            self.addWork(count: 2) { $0.work = .replica }
            self.addWork()
        case .moveForGang:
            self.addNodes(2)
            for node in ["n0", "n1"] { self.addWork(gpus: 4) { $0.nodeSelector["kubernetes.io/hostname"] = node } }
        case .lateBorrower:
            self.addNodes(2)
            self.addWork { ($0.runSeconds, $0.statesRunTime) = (400, true) }
            self.addWork(count: 2, isGang: true) { $0.priority = -1 }
        case .lostPin, .incompleteGang, .brokenGang:
            self.addNodes(2)
            // kube-scheduler is stalled, so the released pods stay unbound.
            self.scheduler.isDue = true
            self.addWork(count: 2, isGang: true) {
                ($0.mechanism, $0.job) = (.gate, scene == .brokenGang ? .unknown : nil)
            }
        case .startTimeout:
            self.addNodes(2)
            self.kubelets.startTimeoutSeconds = 20
            self.kubelets.missingImages = ["w0"]
            self.queue.schedule(.kubeletStep(.pushImage(workload: "w0")), atMillis: self.options.chaosMillis)
            self.addWork(count: 2, isGang: true)
        case .repair:
            self.addPool(maxNodes: 2)
            self.addNodes(4)
            for name in ["n2", "n3"] { self.store.put(.simulated(name, Hardware(devices: 8), rack: "r1")) }
            self.health.repairs = true
            // Its rack has no other node, so the gang must move as a whole.
            self.addWork(count: 2, isGang: true) { $0.requiredLevel = 0 }
        case .reclaimedGang:
            self.addPool(maxNodes: 6)
            self.addWork(count: 2, isGang: true) { $0.requiredLevel = 0 }
        case .retiredNode:
            self.addPool(maxNodes: 4, from: .karpenter)
            self.store.pools[0].nodeLifeSeconds = 300
            self.addWork()
        case .spare:
            self.addPool(maxNodes: 4)
            self.addWork(count: 2, isGang: true) { $0.spareNodes = 1 }
        case .shortZones:
            self.addPool(maxNodes: 6)
            for offering in self.cloud.pools[0].offerings {
                self.cloud.setCapacity(offering.deviceCount == 8 ? 2 : 0, of: offering.key)
            }
            self.addWork(count: 3, isGang: true)
        case .takeBack:
            self.addNodes(3)
            self.addWork(count: 3) { $0.team = "a" }
        case .drain:
            self.addNodes(3)
            self.addWork(count: 2, isGang: self.generator.once(in: 2))
        }
    }

    mutating func play(act: Int) {
        guard let scene = self.options.scene else { return }
        if act == 2 { self.playSecondAct(of: scene) } else { self.playThirdAct(of: scene) }
    }

    private mutating func playSecondAct(of scene: Scene) {
        switch scene {
        case .moveForGang:
            // The jobs are spread over both nodes, and are now free to move.
            for index in 0...1 {
                self.workloads[index].nodeSelector = [:]
                self.store.update(self.workloads[index].podKey(0)) { $0.observed.state.constraints.nodeSelector = [:] }
            }
            self.addWork()
        case .lostPin:
            self.store.remove(NodeName("n1"))
            self.after(3000...3000, .schedule)
        case .incompleteGang, .brokenGang:
            self.hardware[NodeName("n1")] = Hardware(devices: 4)
            self.heal(NodeName("n1"))
            self.after(3000...3000, .schedule)
            self.addWork()
        case .repair:
            guard let node = self.node(ofWorkload: 0) else { return }
            self.breakHardware(of: node, forMillis: 500_000)
        case .takeBack: self.addWork { $0.team = "b" }
        case .drain: if let node = self.node(ofWorkload: 0) { self.drain(node, bySeconds: NodeDeparture.whenFree) }
        case .emptying, .backToSpot, .backToSpotAtLimit, .reclaimingMarket, .drift, .lateBorrower, .startTimeout,
            .reclaimedGang, .retiredNode, .spare, .shortZones:
            break
        }
    }

    private mutating func playThirdAct(of scene: Scene) {
        let node: NodeName? = self.node(ofWorkload: scene == .reclaimingMarket ? 1 : 0)
        let machine: MachineID? = node.flatMap { self.store.nodes[$0]?.machine }
        switch scene {
        case .emptying: self.addNodes(1)
        case .backToSpot, .backToSpotAtLimit: self.stockCloud(hasSpot: true)
        case .reclaimingMarket, .reclaimedGang:
            guard let machine, let zone = self.cloud.instances[machine]?.offering.zone else { return }
            // The lost member gets no node in its rack.
            for offering in self.cloud.pools[0].offerings where scene == .reclaimedGang && offering.key.zone == zone {
                self.cloud.setCapacity(0, of: offering.key)
            }
            self.interrupt(machine, afterMillis: 120_000)
        case .drift: if let node { self.drift(node) }
        case .lateBorrower: self.addWork(gpus: 1) { ($0.priority, $0.estimateSeconds, $0.runSeconds) = (-1, 60, 900) }
        case .moveForGang, .lostPin, .incompleteGang, .brokenGang, .startTimeout, .repair, .retiredNode, .spare,
            .takeBack, .drain, .shortZones:
            break
        }
    }

    // MARK: Nodes, pools and work

    private func node(ofWorkload index: Int) -> NodeName? {
        self.store.pods[self.workloads[index].podKey(0)]?.state.node
    }

    private mutating func addNodes(_ count: Int) {
        for name in (0..<count).map({ NodeName("n\($0)") }) {
            self.hardware[name] = Hardware(devices: 8)
            self.heal(name)
        }
    }

    mutating func addPool(maxNodes: Int, hasSpot: Bool = true, from seller: NodeSeller? = nil) {
        let seller: NodeSeller = seller ?? self.generator.pick([.cloud, .karpenter])
        var pool: NodePool = SimulatedCloud.any(&self.generator, of: seller, isClaimed: false).pools[0]
        (pool.maxNodes, pool.minNodes, pool.warmNodes, pool.spendLimits) = (maxNodes, 0, 0, [])
        pool.disruptionBudgets = [NodeDisruptionBudget(limit: .count(3))]
        (self.cloud, self.store.pools) = (SimulatedCloud(pools: [pool], seller: seller), [pool])
        self.stockCloud(hasSpot: hasSpot)
    }

    private mutating func stockCloud(hasSpot: Bool) {
        for key in self.cloud.pools.flatMap(\.offerings).map(\.key) {
            self.cloud.setCapacity(hasSpot || key.capacityType != .spot ? 6 : 0, of: key)
        }
    }

    mutating func addWork(
        count: Int = 1, gpus: Int = 8, isGang: Bool = false, _ change: (inout SimulatedWorkload) -> Void = { _ in }
    ) {
        var workload: SimulatedWorkload = SimulatedWorkload(
            name: "w\(self.workloads.count)", podCount: count, devicesPerPod: gpus, priority: 0,
            mechanism: self.generator.pick([.gate, .binding]), minMember: isGang ? count : nil)
        workload.work = .checkpoints(seconds: 60)
        change(&workload)
        self.note("\(workload.name): \(count) pods of \(gpus), gang: \(isGang), \(workload.mechanismText)")
        self.workloads.append(workload)
        if let group = workload.podGroup { self.store.put(group) }
        self.after(0...300, .reconcile(self.workloads.count - 1))
    }
}
