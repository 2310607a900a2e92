import Foundation
import SchedulingModel
import TestSupport
import Testing

@testable import ServingAdvisor

@Suite("The cost of an option")
struct ServingOptionTests {
    /// One machine type with four cores and 16 GiB, by default for one dollar per hour.
    private static func pool(interruptionsPerHour: Double = 0, price: Int64 = 1_000_000) -> NodePool {
        let template = NodeState(
            name: NodeName("template"), allocatable: ResourceAmounts([.cpu: 4000, .memory: 16 << 30, .pods: 110]))
        let key = OfferingKey(instanceType: "box", zone: "a", capacityType: .onDemand)
        return NodePool(
            name: "pool",
            offerings: [
                NodeOffering(
                    pool: "pool", key: key, pricePerHourMicroUSD: price, interruptionsPerHour: interruptionsPerHour,
                    template: template)
            ])
    }

    private static func workload(_ values: [Workload.Value: Double]) -> Workload {
        var workload = Workload()
        for (value, number) in values { workload[value] = number }
        return workload
    }

    private static func trial(_ traffic: Traffic, _ workload: Workload, sampleLimit: Int = 10_000) -> ServingTrial {
        let load = Load(traffic, workload)
        return ServingTrial(
            traffic: traffic, workload: workload, load: load, pools: [Self.pool()],
            packings: ReplicaPacking.all(for: workload, load, in: [Self.pool()]), seed: 1,
            sampleLimit: sampleLimit)
    }

    private static func constant(_ rate: Double, seconds: Int, interval: Int = 1) -> Traffic {
        Traffic(
            startSeconds: 0, requests: [Double](repeating: rate, count: seconds), intervalSeconds: interval)
    }

    @Test(
        "constant traffic on Kubernetes costs its nodes for 730 hours",
        arguments: [(2.0, 730.0), (4.0, 1460.0), (1.0, 730.0)])
    func kubernetesCost(cpu: Double, dollars: Double) throws {
        // One request in progress at a target of 0.7 per replica needs two replicas.
        let trial = Self.trial(Self.constant(10, seconds: 1000), Self.workload([.secondsPerRequest: 0.1, .cpu: cpu]))
        let figures = try #require(trial.kubernetesOptions()[0].figures)
        #expect(abs(figures.dollarsPerMonth - dollars) < 1e-6)
        #expect(figures.nodes?.peakReplicas == 2)
        #expect(abs(figures.dollarsPerMillion - dollars / 26.28) < 1e-6)
    }

    @Test("random requests wait as long as in an M/D/1 queue")
    func queueing() throws {
        let use = 0.6
        let traffic = Self.constant(use, seconds: 60_000, interval: 60)
        let trial = Self.trial(traffic, Self.workload([.secondsPerRequest: 1]), sampleLimit: 100_000)
        let latency = try #require(trial.kubernetesOptions()[0].figures?.latency)
        #expect(abs(latency.mean - (1 + use / (2 * (1 - use)))) < 0.06)
        #expect(abs(Double(latency.count) - 36_000) < 4 * 36_000.0.squareRoot())
    }

    @Test("exponential service times with several servers wait as long as in an M/M/c queue")
    func erlang() throws {
        // Answers whose lengths are exponentially distributed with mean 1.
        let lengths = (0..<1024).map { -log(1 - (Double($0) + 0.5) / 1024) }
        let (places, busy, seconds) = (4.0, 2.6, 60_000)
        let rates = [Double](repeating: busy, count: seconds)
        let traffic = Traffic(
            startSeconds: 0, requests: rates, tokens: rates, tokenQuantiles: lengths, intervalSeconds: 60)
        var workload = Self.workload([
            .secondsPerRequest: 0, .secondsPerToken: 1, .concurrency: places, .gpuMemory: 0, .latencySeconds: 100,
        ])
        workload[.cpu] = 1
        let latency = try #require(
            Self.trial(traffic, workload, sampleLimit: 200_000).kubernetesOptions()[0].figures?.latency)
        // Erlang C: the probability that all places are busy.
        let terms = (0..<4).map { count in (1...max(1, count)).reduce(1.0) { count == 0 ? 1 : $0 * busy / Double($1) } }
        let full = terms[3] * busy / 4 * places / (places - busy)
        let wait = full / (terms.reduce(0, +) + full) / (places - busy)
        #expect(abs(latency.mean - (1 + wait)) < 0.04)
    }

    @Test("constant traffic on Lambda costs its requests and gigabyte-seconds above the free amounts")
    func lambdaCost() throws {
        let workload = Self.workload([.secondsPerRequest: 0.5, .memory: 2048, .cpu: 1])
        let options = Self.trial(Self.constant(1, seconds: 900), workload).serverlessOptions()
        let figures = try #require(options.first { $0.name == "AWS Lambda" }?.figures)
        let requests = 730.0 * 3600
        #expect(abs(figures.dollarsPerMonth - ((requests - 1e6) * 0.2e-6 + (requests - 400_000) * 0.0000166667)) < 1e-6)
    }

    @Test(
        "price steps and free amounts end where the price list says",
        arguments: [
            (0.0, 0.0), (400_000, 0), (400_001, 0.0000166667), (6_000_400_000, 100_000.2),
            (6_000_400_001, 100_000.200015),
            (15_000_400_000, 235_000.2), (15_000_400_001, 235_000.2000133334),
        ])
    func steps(units: Double, dollars: Double) throws {
        let meter = try #require(ServerlessCatalog.meter("aws", "lambda", "duration-x86"))
        #expect(abs(meter.dollars(for: units) - dollars) < 1e-7)
    }

    @Test(
        "every platform's free amount is free, and no more than that",
        arguments: [
            ("gcp", "cloud-run", "requests", 2e6, 0.4e-6), ("gcp", "cloud-run", "cpu-request-based", 180_000, 0.000024),
            ("azure", "functions-consumption", "duration", 400_000, 0.000016),
            ("azure", "container-apps", "memory", 360_000, 0.000003),
        ])
    func freeAmounts(provider: String, service: String, name: String, free: Double, price: Double) throws {
        let meter = try #require(ServerlessCatalog.meter(provider, service, name))
        #expect(meter.dollars(for: free) == 0)
        #expect(abs(meter.dollars(for: free + 1000) - 1000 * price) < 1e-9)
    }

    @Test("an option that cannot run the workload names the limit")
    func limits() throws {
        let traffic = Self.constant(1, seconds: 60)
        let large = Self.trial(traffic, Self.workload([.memory: 12_288])).serverlessOptions()
        guard case .cannotRun(let refusal)? = large.first(where: { $0.name == "AWS Lambda" })?.outcome else {
            Issue.record("12 GiB ran on Lambda")
            return
        }
        #expect(refusal == .limit("memory", "MiB", needed: 12_288, most: 10_240))
        let long = Self.trial(traffic, Self.workload([.secondsPerRequest: 300])).serverlessOptions()
        guard case .cannotRun(let limit)? = long.first(where: { $0.name == "Azure Container Apps" })?.outcome else {
            Issue.record("a request of 300 s ran on Container Apps")
            return
        }
        #expect(limit == .limit("request duration", "s", needed: 300, most: 240))
        let gpu = Self.trial(traffic, Self.workload([.gpuMemory: 8192]))
        #expect(
            gpu.serverlessOptions().compactMap { $0.figures == nil ? nil : $0.name } == [
                "Cloud Run with an L4", "Azure Container Apps with a T4", "Azure Container Apps with an A100",
            ])
        let refusals = gpu.kubernetesOptions().compactMap { option -> Refusal? in
            if case .cannotRun(let refusal) = option.outcome { refusal } else { nil }
        }
        #expect(refusals == [.limit("GPUs per node", "", needed: 1, most: 0), .notSold])
    }

    @Test("one paid instance at 80 % use makes requests wait as long as in an M/D/1 queue")
    func paidInstance() throws {
        let workload = Self.workload([.secondsPerRequest: 4, .startSeconds: 600, .latencySeconds: 20])
        let options = Self.trial(Self.constant(0.2, seconds: 21_600, interval: 3600), workload).serverlessOptions()
        let figures = try #require(options.first { $0.name == "Azure Container Apps" }?.figures)
        // 80 % wait, for 10 s on average: the median wait is 10 ln(0.8 / 0.5).
        #expect(abs(figures.latency.quantile(0.5) - (4 + 4.7)) < 1)
    }

    @Test("no more nodes are simulated than the pool allows")
    func poolLimit() throws {
        var pool = Self.pool()
        pool.maxNodes = 1
        let (traffic, workload) = (Self.constant(10, seconds: 600), Self.workload([.secondsPerRequest: 0.2, .cpu: 4]))
        let load = Load(traffic, workload)
        let trial = ServingTrial(
            traffic: traffic, workload: workload, load: load, pools: [pool],
            packings: ReplicaPacking.all(for: workload, load, in: [pool]), seed: 1, sampleLimit: 10_000)
        let option = trial.kubernetesOptions()[0]
        #expect(option.figures?.nodes?.peakNodes == 1)
        #expect(!trial.isQuick(option))
    }

    @Test("Flex Consumption charges a whole instance for at least a second")
    func flexConsumption() {
        let options = Self.trial(Self.constant(0.1, seconds: 600), Self.workload([.secondsPerRequest: 0.1])).options()
        // 262,800 requests a month, of which 5 % arrive within a second of another, on instances of 2 GiB.
        let expected = (262_800 * 0.9516 * 2 - 100_000) * 0.000026 + 12_800 * 0.4e-6
        let dollars = options.first { $0.name == "Azure Functions Flex" }?.figures?.dollarsPerMonth ?? 0
        #expect(abs(dollars - expected) < 0.05)
    }

    @Test("a function app refuses more instances than its plan allows")
    func instanceLimit() {
        let options = Self.trial(Self.constant(1500, seconds: 600), Self.workload([.secondsPerRequest: 2])).options()
        guard case .cannotRun(let refusal)? = options.first(where: { $0.name == "Azure Functions" })?.outcome else {
            Issue.record("3,000 instances ran on Azure Functions")
            return
        }
        #expect(refusal == .limit("instances at a time", "", needed: 3000, most: 200))
    }

    @Test("timestamps and counts per minute of the same traffic have the same turning point", .longCalculation)
    func turningPointOfTimestamps() throws {
        var random = SeededGenerator(seed: 1)
        var requests = [Double](repeating: 0, count: 600)
        for _ in 0..<600 { requests[random.int(in: 0...599)] += 1 }
        let rates = stride(from: 0, to: 600, by: 60).map { requests[$0..<$0 + 60].reduce(0, +) / 60 }
        let counts = Traffic(startSeconds: 0, requests: SmoothCounts.spread(rates, length: 60), intervalSeconds: 60)
        let workload = Self.workload([.secondsPerRequest: 0.1])
        let points = try [Traffic(startSeconds: 0, requests: requests), counts].map { traffic in
            let advisor = ServingAdvisor(traffic: traffic, workload: workload, pools: [Self.pool(price: 80_000)])
            let packings = ReplicaPacking.all(for: workload, Load(traffic, workload), in: advisor.pools)
            let start = ServingOption(name: "Lambda", kind: .serverless, outcome: .cannotRun(.noPrice))
            let above = advisor.turningPoints(from: start, packings).first { $0.isAbove }
            return try #require(above).requestsPerSecond
        }
        #expect(abs(points[0] / points[1] - 1) < 0.2)
    }

    @Test("if no option is fast enough, the cheapest of the fastest is recommended")
    func cheapestOfQuickest() throws {
        let workload = Self.workload([.secondsPerRequest: 0.5, .latencySeconds: 0.1])
        let advisor = ServingAdvisor(traffic: Self.constant(5, seconds: 900), workload: workload, pools: [Self.pool()])
        let advice = advisor.advice()
        let chosen = try #require(advice.recommended.flatMap { advice.options[$0].figures })
        #expect(!advice.meetsLatency)
        let equal = advice.options.compactMap(\.figures).filter {
            $0.latency.quantile(0.99) <= chosen.latency.quantile(0.99)
        }
        #expect(equal.allSatisfy { $0.dollarsPerMonth >= chosen.dollarsPerMonth })
    }

    @Test("a request after all instances have stopped waits for a start")
    func coldStarts() throws {
        var requests = [Double](repeating: 0, count: 12_000)
        for second in stride(from: 0, to: 12_000, by: 1200) { requests[second] = 1 }
        let workload = Self.workload([.secondsPerRequest: 0.5, .startSeconds: 4])
        let options = Self.trial(Traffic(startSeconds: 0, requests: requests), workload).serverlessOptions()
        let latency = try #require(options.first { $0.name == "AWS Lambda" }?.figures?.latency)
        #expect(latency.coldShare == 1)
        #expect(abs(latency.mean - 4.5) < 1e-9)
    }

    @Test("a steady load with peaks is cheapest on a combination of both")
    func both() throws {
        // A steady load, which is twenty times as high for 15 seconds of every hour.
        var requests = [Double](repeating: 14, count: 36_000)
        for second in requests.indices where second % 3600 < 15 { requests[second] = 280 }
        let workload = Self.workload([.secondsPerRequest: 0.2, .cpu: 1, .memory: 1024, .startSeconds: 1])
        let option = try #require(Self.trial(Traffic(startSeconds: 0, requests: requests), workload).options().last)
        let figures = try #require(option.figures)
        #expect(option.kind == .both)
        #expect(figures.nodes?.fixedReplicas == 4)
        // The cost of one node and of the peaks.
        #expect(figures.dollarsPerMonth > 730 && figures.dollarsPerMonth < 760)
    }
}

@Suite("HorizontalPodAutoscaler")
struct HorizontalPodAutoscalerTests {
    @Test("replicas follow the ratio of metric and target, with a tolerance")
    func ratio() {
        var autoscaler = HorizontalPodAutoscaler(minReplicas: 1, target: 100)
        #expect(autoscaler.replicas(current: 2, ready: 2, metric: 400) == 4)
        #expect(autoscaler.replicas(current: 4, ready: 4, metric: 436) == 4)
        #expect(autoscaler.replicas(current: 10, ready: 10, metric: 5000) == 20)
    }

    @Test("starting pods count as idle, so that no further ones are started for the same load")
    func starting() {
        var autoscaler = HorizontalPodAutoscaler(minReplicas: 1, target: 100)
        #expect(autoscaler.replicas(current: 4, ready: 2, metric: 400) == 4)
    }

    @Test("replicas shrink only after 300 seconds without a higher number")
    func stabilization() {
        var autoscaler = HorizontalPodAutoscaler(minReplicas: 1, target: 100)
        var replicas = autoscaler.replicas(current: 4, ready: 4, metric: 400)
        for _ in 0..<19 {
            replicas = autoscaler.replicas(current: replicas, ready: replicas, metric: 100)
            #expect(replicas == 4)
        }
        #expect(autoscaler.replicas(current: replicas, ready: replicas, metric: 100) == 1)
    }
}
