import ControlLoop
import SchedulingModel

/// Runs the jobs of a `SpotReplay` through the controller's loop, with default settings and one pool.
package struct ControllerSpotReplay {
    private let market: SpotMarket
    private let jobs: [SpotJob]
    private let terms: SpotTerms

    package init(market: SpotMarket, jobs: [SpotJob], terms: SpotTerms) {
        self.market = market
        self.jobs = jobs.sorted { $0.arrivalSeconds < $1.arrivalSeconds }
        self.terms = terms
    }

    package func run() throws(JobReplayFault) -> SpotFigures {
        var replay = JobReplay(self.setup)
        let outcomes = try replay.run()
        var figures = SpotFigures()
        (figures.jobs, figures.launchCalls) = (outcomes.count, replay.launchCount)
        for machine in replay.machines {
            let hours = Double(machine.endSeconds - machine.launchSeconds) / 3600
            let cost = hours * Double(machine.offering.pricePerHourMicroUSD)
            if machine.offering.key.capacityType == .spot {
                figures.spotMicroUSD += cost
            } else {
                figures.onDemandMicroUSD += cost
            }
        }
        var starts: [Int: [Int64]] = [:]
        for run in outcomes.flatMap(\.runs) {
            for node in run.nodes { starts[node, default: []].append(run.startSeconds) }
        }
        for outcome in outcomes { self.add(outcome, to: &figures, on: replay.machines, startsByNode: starts) }
        return figures
    }

    private func add(
        _ outcome: JobOutcome, to figures: inout SpotFigures, on machines: [BoughtMachine], startsByNode: [Int: [Int64]]
    ) {
        let (job, gpus) = (outcome.job, Int64(outcome.job.gpus))
        let loading = min(outcome.lostSeconds, Int64(outcome.runs.count - 1) * self.terms.restartSeconds)
        figures.usefulGPUSeconds += job.durationSeconds * gpus
        figures.lostGPUSeconds += (outcome.lostSeconds - loading) * gpus
        figures.waitingSeconds += outcome.waitSeconds + loading
        if outcome.runs.last?.endSeconds ?? .max <= job.deadlineSeconds ?? .max { figures.finishedInTime += 1 }
        for (run, next) in zip(outcome.runs, outcome.runs.dropFirst()) {
            let survivors = run.nodes.filter {
                !machines[$0].isReclaimed || machines[$0].endSeconds > run.endSeconds + 120
            }
            guard survivors.count < run.nodes.count else { continue }
            figures.interruptions += 1
            // The other nodes are paid for until they go, or run something again.
            let idleEnds = survivors.map { node in
                min(machines[node].endSeconds, startsByNode[node]?.filter { $0 >= run.endSeconds }.min() ?? .max)
            }
            figures.partialGangSeconds += max(0, min(idleEnds.max() ?? 0, next.startSeconds) - run.endSeconds)
        }
    }

    private var setup: JobReplay.Setup {
        let jobs = self.jobs.enumerated().map { index, spot in
            var job = Job(
                name: String(index), submitSeconds: spot.arrivalSeconds, durationSeconds: spot.workSeconds,
                gpus: spot.nodeCount * self.terms.gpusPerNode)
            job.deadlineSeconds = spot.deadlineSeconds
            return job
        }
        let cluster = JobCluster(nodeCount: 0, gpusPerNode: self.terms.gpusPerNode, pools: [self.pool])
        var setup = JobReplay.Setup(jobs, on: cluster, configuration: ControlLoopConfiguration())
        for zone in self.market.zones {
            setup.spotCapacities[zone.name] = SpotCapacity(zone.capacity, secondsPerTick: self.market.secondsPerTick)
        }
        if !self.terms.givesNotice { setup.noticeSeconds = 0 }
        setup.checkpoints = JobReplay.Checkpoints(
            intervalSeconds: self.terms.checkpointSeconds, loadSeconds: self.terms.restartSeconds,
            noticeLossSeconds: self.terms.noticeCheckpointSeconds)
        return setup
    }

    private var pool: NodePool {
        let prices = [
            (CapacityType.spot, self.terms.spotMicroUSDPerHour), (.onDemand, self.terms.onDemandMicroUSDPerHour),
        ]
        let offerings = self.market.zones.flatMap { zone in
            prices.map { capacityType, price in
                var node = JobCluster(nodeCount: 1, gpusPerNode: self.terms.gpusPerNode).node(0)
                node.labels = [
                    NodePool.label: "gpus", "node.kubernetes.io/instance-type": "box", JobCluster.zoneLabel: zone.name,
                ]
                node.topologyPath = [zone.name]
                let key = OfferingKey(instanceType: "box", zone: zone.name, capacityType: capacityType)
                return NodeOffering(pool: "gpus", key: key, pricePerHourMicroUSD: price, template: node)
            }
        }
        var pool = NodePool(name: "gpus", offerings: offerings)
        pool.bootSeconds = self.terms.bootSeconds
        return pool
    }
}
