import CapacityPlanner
import SchedulingModel
import TestSupport
import Testing

@testable import ServingAdvisor

@Suite("Capacity that is kept ready")
struct ReadyCapacityTests {
    private static func pool(cards: Int = 0) -> NodePool {
        var template = NodeState(
            name: NodeName("template"), allocatable: ResourceAmounts([.cpu: 4000, .memory: 16 << 30, .pods: 110]))
        if cards > 0 {
            template.allocatable[.nvidiaGPU] = Int64(cards)
            template.devicePools = [
                DevicePool(resource: .nvidiaGPU, kind: .exclusive, deviceCount: cards, memoryMiBPerDevice: 24_000)
            ]
        }
        let offering = NodeOffering(
            pool: "pool", key: OfferingKey(instanceType: "box", zone: "a", capacityType: .onDemand),
            pricePerHourMicroUSD: 1_000_000, template: template)
        var pool = NodePool(name: "pool", offerings: [offering])
        pool.bootSeconds = 300
        return pool
    }

    private static func trial(
        _ requests: [Double], _ values: [Workload.Value: Double], cards: Int = 0, sampleLimit: Int = 50_000
    ) -> ServingTrial {
        var workload = Workload()
        for (value, number) in values { workload[value] = number }
        let traffic = Traffic(startSeconds: 0, requests: requests)
        let (load, pools) = (Load(traffic, workload), [Self.pool(cards: cards)])
        return ServingTrial(
            traffic: traffic, workload: workload, load: load, pools: pools,
            packings: ReplicaPacking.all(for: workload, load, in: pools), seed: 1, sampleLimit: sampleLimit)
    }

    @Test("cold starts keep their share of the latencies when other requests queue")
    func coldAndQueued() throws {
        // Every 2,000 seconds the only instance has to start again, and is then half busy for 400 seconds.
        let requests = (0..<20_000).map { $0 % 2000 >= 1600 ? 5.0 : 0 }
        let trial = Self.trial(requests, [.gpus: 1, .startSeconds: 5], cards: 1)
        let latency = try #require(
            trial.serverlessOptions().first { $0.name == "Cloud Run with an L4" }?.figures?.latency)
        #expect(latency.coldShare > 0.01)
        #expect(latency.quantile(1 - 0.9 * latency.coldShare) > 5)
        let platform = try #require(ServerlessPlatform.all.first { $0.name == "Cloud Run with an L4" })
        var rules = trial.rules(platform, ready: 0)
        rules.chargesInstances = false
        let withoutQueues = InstanceQueue.sample(
            trial.instances(platform, trial.load), rules, trial.load, trial.arrivals(trial.load))
        #expect(abs(latency.coldShare - withoutQueues.coldShare) < 1e-4)
    }

    @Test("a target that needs mostly idle replicas is met with enough of them")
    func tightTarget() throws {
        let trial = Self.trial([Double](repeating: 10, count: 1800), [.secondsPerRequest: 1, .latencySeconds: 3])
        let nodes = try #require(trial.kubernetesOptions(on: [.onDemand]).first(where: trial.isQuick)?.figures?.nodes)
        // At the autoscaler's target, 15 replicas would do.
        #expect((25...40).contains(nodes.readyReplicas ?? 0))
    }

    @Test(
        "provisioned concurrency is offered if cold starts miss the target, with the cost of its time and requests")
    func provisioned() throws {
        var requests = [Double](repeating: 0, count: 12_000)
        for second in stride(from: 0, to: 12_000, by: 1200) { requests[second] = 1 }
        let trial = Self.trial(
            requests, [.secondsPerRequest: 0.5, .startSeconds: 4, .latencySeconds: 1, .cpu: 1, .memory: 2048])
        let options = trial.serverlessOptions()
        let figures = try #require(options.first { $0.name == "AWS Lambda on Arm, 1 kept ready" }?.figures)
        #expect(figures.latency.coldShare == 0)
        let month = 730.0 * 3600
        let served = month / 1200 * 0.5 * 2 * 0.0000077771
        #expect(abs(figures.dollarsPerMonth - (month * 2 * 0.0000033333 + served)) < 1e-6)
        let patient = Self.trial(
            requests, [.secondsPerRequest: 0.5, .startSeconds: 4, .latencySeconds: 10, .cpu: 1, .memory: 2048])
        #expect(!patient.serverlessOptions().contains { $0.name.contains("kept ready") })
    }

    /// Two hours with a burst of five minutes in each.
    private static func bursts(at start: Int = 1500) -> [Double] {
        (0..<7200).map { (start..<start + 300).contains($0 % 3600) ? 30.5 : 2.5 }
    }

    private static let slowStart: [Workload.Value: Double] = [
        .secondsPerRequest: 1, .concurrency: 4, .startSeconds: 20, .latencySeconds: 4, .cpu: 2,
    ]

    @Test(
        "large traffic gets the cold starts and waits that simulating every request gives, whenever a burst begins",
        .longCalculation, arguments: [1500, 1515, 1560])
    func largeTraffic(start: Int) throws {
        let (all, part) = (
            Self.trial(Self.bursts(at: start), Self.slowStart).options(),
            Self.trial(Self.bursts(at: start), Self.slowStart, sampleLimit: 30_000).options()
        )
        func latency(_ name: String, _ options: [ServingOption]) throws -> LatencySample {
            try #require(options.first { $0.name == name }?.figures).latency
        }
        let cold = try latency("Cloud Run", part).coldShare / latency("Cloud Run", all).coldShare
        #expect((0.75...1.25).contains(cold))
        let wait =
            try latency("Kubernetes on demand", part).quantile(0.99)
            / latency("Kubernetes on demand", all).quantile(0.99)
        #expect((0.5...1.5).contains(wait))
    }

    @Test("one replica fewer than are kept ready misses the target", .longCalculation)
    func fewest() throws {
        let options = Self.trial(Self.bursts(), Self.slowStart).kubernetesOptions()
        let counts = options.compactMap { $0.figures?.nodes?.readyReplicas }
        let count = try #require(counts.first)
        for kept in [count - 1, count] {
            let trial = Self.trial(Self.bursts(), Self.slowStart.merging([.minReplicas: Double(kept)]) { $1 })
            #expect(trial.isQuick(trial.kubernetesOptions()[0]) == (kept == count))
        }
    }

    @Test("a warm node serves a peak that would otherwise wait for a machine")
    func warmNode() throws {
        // One node has two replicas, and the peak needs more.
        var requests = [Double](repeating: 5, count: 14_400)
        for second in 7200..<10_800 { requests[second] = 30 }
        let options = Self.trial(
            requests, [.secondsPerRequest: 0.2, .cpu: 2, .startSeconds: 1, .latencySeconds: 60]
        ).kubernetesOptions()
        let plain = try #require(options.first?.figures)
        let ready = try #require(options.first { $0.name == "Kubernetes on demand, nodes kept ready" }?.figures)
        #expect(plain.latency.quantile(0.99) > 60 && ready.latency.quantile(0.99) <= 60)
        #expect(ready.dollarsPerMonth > plain.dollarsPerMonth)
    }

    @Test("a running service does not shrink because its recorded traffic starts with a quiet period")
    func quietBeginning() throws {
        var requests = [Double](repeating: 20, count: 3600)
        for second in 0..<15 { requests[second] = 1 }
        let figures = try #require(
            Self.trial(requests, [.secondsPerRequest: 0.5, .cpu: 1, .latencySeconds: 5]).kubernetesOptions()[0].figures)
        // No longer than the random queues of the replicas.
        #expect(figures.latency.quantile(0.99) < 5)
        #expect(figures.nodes?.peakReplicas == 15)
        let steady = Self.trial([Double](repeating: 20, count: 600), [.secondsPerRequest: 0.5, .startSeconds: 10])
        let lambda = try #require(steady.serverlessOptions()[0].figures)
        #expect(lambda.latency.coldShare == 0)
    }

    @Test("ready replicas serve a peak for which new ones would start too late")
    func readyReplicas() throws {
        let requests = (0..<14_400).map { $0 % 3600 < 300 ? 20.0 : 2 }
        let options = Self.trial(
            requests, [.secondsPerRequest: 0.2, .cpu: 0.5, .memory: 512, .startSeconds: 60, .latencySeconds: 2]
        ).kubernetesOptions()
        let plain = try #require(options.first?.figures)
        let ready = try #require(options.first { $0.name.hasSuffix("replicas kept ready") }?.figures)
        #expect(plain.latency.quantile(0.99) > 2 && ready.latency.quantile(0.99) <= 2)
        #expect(ready.nodes?.readyReplicas ?? 0 > 1)
    }

    @Test("a service that scales to zero costs nothing at night, and its first request waits for a start")
    func scaleToZero() throws {
        let requests = (0..<28_800).map { $0 < 14_400 ? 1.0 : 0 }
        let values: [Workload.Value: Double] = [
            .secondsPerRequest: 0.2, .cpu: 2, .startSeconds: 10, .latencySeconds: 600,
        ]
        let one = try #require(Self.trial(requests, values).kubernetesOptions().first?.figures)
        var zero = values
        zero[.minReplicas] = 0
        let none = try #require(Self.trial(requests + requests, zero).kubernetesOptions().first?.figures)
        #expect(none.dollarsPerMonth < 0.6 * one.dollarsPerMonth)
        #expect(none.latency.coldShare > 0 && none.latency.coldShare < 0.05)
    }

    @Test("the advice tries no replica at all in place of the assumed one")
    func triesZero() {
        let traffic = Traffic(startSeconds: 0, requests: Array(repeating: 0.1, count: 600))
        let advice: Advice = ServingAdvisor(traffic: traffic, workload: Workload(), pools: [Self.pool()]).advice()
        #expect(advice.assumptions.first { $0.value == .minReplicas }?.changes.map(\.value) == [0, 2])
    }

    @Test("busy hours become schedules, separately for workdays and weekends if there is a whole week")
    func busyHours() {
        // 1970-01-05 was a Monday.
        let monday: Int64 = 4 * 86_400
        let steps = (0..<7 * 5760).map { step in
            let (day, hour) = (step / 5760, step % 5760 / 240)
            return day < 5 && (8..<18).contains(hour) ? 6 : 1
        }
        let schedules = BusyHours(steps, startSeconds: monday).schedules
        #expect(schedules.map(\.minNodes) == [6])
        #expect(schedules.map(\.window.days) == [[.mon, .tue, .wed, .thu, .fri]])
        #expect(schedules.map(\.window.startMinute) == [480] && schedules.map(\.window.minuteCount) == [600])
        let nights = (0..<2 * 5760).map { (2..<22).contains($0 % 5760 / 240) ? 1 : 3 }
        let night = BusyHours(nights, startSeconds: monday).schedules
        #expect(night.map(\.window.startMinute) == [1320] && night.map(\.window.minuteCount) == [240])
        #expect(BusyHours([Int](repeating: 2, count: 20_000), startSeconds: 0).schedules.isEmpty)
    }

    @Test("a daily cycle gets a schedule for its busy hours, not for the backlog after a wait")
    func schedule() throws {
        let requests = (0..<2 * 86_400).map { (8..<10).contains($0 % 86_400 / 3600) ? 0.5 : 0.01 }
        let options = Self.trial(
            requests, [.secondsPerRequest: 40, .cpu: 1, .memory: 512, .startSeconds: 5, .latencySeconds: 60]
        ).kubernetesOptions()
        let ready = try #require(options.first { $0.name == "Kubernetes on demand, nodes kept ready" }?.figures)
        let plain = try #require(options.first?.figures)
        #expect(ready.latency.quantile(0.99) < plain.latency.quantile(0.99) / 2)
        // 20 requests in progress need 29 replicas, with four per node.
        #expect(ready.nodes?.schedules.map(\.minNodes) == [8])
        #expect(ready.nodes?.schedules.map(\.window.startMinute) == [480])
    }

    @Test("models with little traffic share GPUs, as far as the memory allows")
    func sharedGPUs() throws {
        let options = Self.trial(
            [Double](repeating: 2, count: 3600),
            [.secondsPerRequest: 0.1, .gpuMemory: 8000, .models: 6, .cpu: 0.5, .memory: 1024], cards: 1
        ).kubernetesOptions()
        let nodes = try #require(options[0].figures?.nodes)
        #expect(nodes.sharesCards && nodes.replicasPerNode == 3 && nodes.peakReplicas == 6 && nodes.peakNodes == 2)
    }
}

@Suite("Weekly training")
struct WeeklyTrainingTests {
    @Test(
        "the calculated cost of interruptions equals that of a simulation",
        arguments: [(0.05, 8.0), (0.2, 1.0), (0.01, 40.0)])
    func stretch(rate: Double, checkpointHours: Double) {
        var job = WeeklyTraining(gpuCount: 8, hoursPerWeek: 40)
        job.checkpointHours = checkpointHours
        var random = SeededGenerator(seed: 7)
        var hours = 0.0
        let stretches = 40_000
        for _ in 0..<stretches {
            while true {
                let interruption = random.exponential() / rate
                if interruption >= checkpointHours { break }
                hours += interruption + job.restartHours
            }
            hours += checkpointHours
        }
        let simulated = hours / (Double(stretches) * checkpointHours)
        #expect(abs(job.stretch(interruptionsPerHour: rate) - simulated) < 0.01 * simulated)
    }

    @Test("a job with checkpoints every half hour has the expected cost of a plan", arguments: [1, 4, 16])
    func sameAsPlan(nodeCount: Int) throws {
        var node = NodeState(name: NodeName("t"), allocatable: ResourceAmounts([.nvidiaGPU: 8, .pods: 110]))
        node.devicePools = [
            DevicePool(resource: .nvidiaGPU, kind: .exclusive, deviceCount: 8, memoryMiBPerDevice: 40_960)
        ]
        let offering = NodeOffering(
            pool: "p", key: OfferingKey(instanceType: "box", zone: "a", capacityType: .spot),
            pricePerHourMicroUSD: 8_000_000, interruptionsPerHour: 0.004, template: node)
        var job = WeeklyTraining(gpuCount: 8 * nodeCount, hoursPerWeek: 12)
        job.checkpointHours = 0.5
        let advised = try #require(TrainingAdvice(job, pools: [NodePool(name: "p", offerings: [offering])]).spot)
        let planned = InterruptionModel().expectedCostPerHour(offering, count: nodeCount, together: true) / 1e6 * 52
        #expect(abs(advised.dollarsPerMonth / planned - 1) < 0.001)
    }

    @Test("spot is refused for a job that would never finish without a checkpoint")
    func endless() {
        let template = {
            var node = NodeState(name: NodeName("t"), allocatable: ResourceAmounts([.nvidiaGPU: 8, .pods: 110]))
            node.devicePools = [
                DevicePool(resource: .nvidiaGPU, kind: .exclusive, deviceCount: 8, memoryMiBPerDevice: 40_960)
            ]
            return node
        }()
        let offerings = [CapacityType.onDemand, .spot].map { terms in
            NodeOffering(
                pool: "p", key: OfferingKey(instanceType: "box", zone: "a", capacityType: terms),
                pricePerHourMicroUSD: terms == .spot ? 8_000_000 : 20_000_000,
                interruptionsPerHour: terms == .spot ? 0.01 : 0, template: template)
        }
        let pools = [NodePool(name: "p", offerings: offerings)]
        var job = WeeklyTraining(gpuCount: 512, hoursPerWeek: 100)
        let whole = TrainingAdvice(job, pools: pools)
        #expect(whole.spot == nil && whole.best?.offering.capacityType == .onDemand)
        #expect(whole.onDemand.map { abs($0.dollarsPerMonth - 64 * 20 * 100 * 52 / 12) < 1e-3 } ?? false)
        job.checkpointHours = 0.5
        #expect(TrainingAdvice(job, pools: pools).best?.offering.capacityType == .spot)
    }
}
