extension ServerlessPlatform {
    /// All platforms in the catalogue.
    ///
    /// The limits come from the vendors' documentation: the quotas of AWS Lambda, SageMaker Serverless and Cloud Run,
    /// the request timeouts of Cloud Run, and the service limits of Azure Functions. Quotas that a provider raises on
    /// request are not used as limits.
    ///
    /// - Idle instances: Container Apps keeps them for 300 s (the default cool-down period), and Cloud Run for up to 15
    ///   minutes. The other platforms document no time, so 10 minutes are assumed.
    /// - Cores: Lambda gives one core per 1,769 MB. SageMaker documents no ratio, so Lambda's is assumed. The
    ///   consumption plan of Container Apps has 2 GiB per core and up to 4 cores.
    /// - Timeouts: the ingress of Container Apps ends a request after 240 s. Azure's load balancer ends a request to a
    ///   function after 230 s.
    /// - Instances: a function app has at most 200 on the Consumption plan (100 on Linux), 1,000 on Flex Consumption
    ///   and 100 on Premium. A container app has at most 1,000 replicas.
    static let all: [ServerlessPlatform] = {
        let free = Meter(steps: [])
        let meter = { (provider: String, service: String, name: String) in
            ServerlessCatalog.meter(provider, service, name)
        }
        let memory = { (found: Meter?) -> Billing in found.map(Billing.requestMemory) ?? .unknown }
        var platforms: [ServerlessPlatform] = []
        // The catalogue's prices for provisioned concurrency apply only to Lambda on Arm.
        let provisioned = meter("aws", "lambda", "provisioned-concurrency").flatMap { time in
            meter("aws", "lambda", "provisioned-duration").map { ReadyBilling.provisioned(time: time, requests: $0) }
        }
        for (title, name) in [("AWS Lambda", "duration-x86"), ("AWS Lambda on Arm", "duration-arm64")] {
            platforms.append(
                ServerlessPlatform(
                    name: title, cloud: .aws, billing: memory(meter("aws", "lambda", name)),
                    requests: meter("aws", "lambda", "requests") ?? free,
                    ready: name == "duration-arm64" ? provisioned : nil, maxMemoryMiB: 10_240, maxSeconds: 900,
                    memoryMiBPerCPU: 1769, maxConcurrency: 1, roundedToSeconds: 0.001, idleSeconds: 600))
        }
        platforms.append(
            ServerlessPlatform(
                name: "SageMaker Serverless", cloud: .aws,
                billing: memory(meter("aws", "sagemaker-serverless", "duration")),
                requests: free,
                maxMemoryMiB: 6144, maxSeconds: 60, minMemoryMiB: 1024, memoryMiBPerCPU: 1769, maxConcurrency: 1,
                maxInstances: 200, idleSeconds: 600))
        let run = { (name: String) in meter("gcp", "cloud-run", name) }
        let runRequests = run("requests") ?? free
        if let cpu = run("cpu-request-based"), let gib = run("memory-request-based") {
            platforms.append(
                ServerlessPlatform(
                    name: "Cloud Run", cloud: .google, billing: .activeInstances(cpu: cpu, memory: gib),
                    requests: runRequests,
                    ready: run("cpu-instance-based").flatMap { cpu in
                        run("memory-instance-based").map { .wholeInstances(cpu: cpu, memory: $0) }
                    },
                    maxMemoryMiB: 32_768, maxCPU: 8, maxSeconds: 3600, maxConcurrency: 1000, roundedToSeconds: 0.1,
                    idleSeconds: 900))
        }
        if let cpu = run("cpu-instance-based"), let gib = run("memory-instance-based"),
            let gpu = run("gpu-L4-no-zonal-redundancy")
        {
            platforms.append(
                ServerlessPlatform(
                    name: "Cloud Run with an L4", cloud: .google,
                    billing: .wholeInstances(cpu: cpu, memory: gib, gpu: gpu),
                    requests: free, ready: .sameAsOthers,
                    maxMemoryMiB: 32_768, maxCPU: 8, maxSeconds: 3600, gpuMemoryMiB: 24_576, gpuModel: "L4",
                    minCPU: 4, minMemoryMiB: 16_384, maxConcurrency: 1000, idleSeconds: 900, startSeconds: 5))
        }
        platforms.append(
            ServerlessPlatform(
                name: "Azure Functions", cloud: .azure,
                billing: memory(meter("azure", "functions-consumption", "duration")),
                requests: meter("azure", "functions-consumption", "executions") ?? free, maxMemoryMiB: 1536, maxCPU: 1,
                maxSeconds: 230, maxInstances: 200, idleSeconds: 600))
        if let gib = meter("azure", "functions-flex", "duration") {
            platforms.append(
                ServerlessPlatform(
                    name: "Azure Functions Flex", cloud: .azure, billing: .activeInstances(cpu: free, memory: gib),
                    requests: meter("azure", "functions-flex", "executions") ?? free, maxMemoryMiB: 4096,
                    maxSeconds: 230, memoryMiBPerCPU: 2048, memorySizesMiB: [512, 2048, 4096], maxInstances: 1000,
                    roundedToSeconds: 0.1, leastActiveSeconds: 1, idleSeconds: 600))
        }
        if let cpu = meter("azure", "functions-premium", "vcpu"),
            let gib = meter("azure", "functions-premium", "memory")
        {
            // The price is per month, but instances that are started and stopped are charged by the second.
            platforms.append(
                ServerlessPlatform(
                    name: "Azure Functions Premium", cloud: .azure,
                    billing: .wholeInstances(cpu: cpu.perSecondOfMonth, memory: gib.perSecondOfMonth, gpu: nil),
                    requests: free, ready: .sameAsOthers, minReady: 1, maxMemoryMiB: 14_336, maxCPU: 4, maxSeconds: 230,
                    minCPU: 1, minMemoryMiB: 3584, memoryMiBPerCPU: 3584, maxInstances: 100, idleSeconds: 600))
        }
        let apps = { (name: String) in meter("azure", "container-apps", name) }
        if let cpu = apps("cpu-active"), let gib = apps("memory") {
            platforms.append(
                ServerlessPlatform(
                    name: "Azure Container Apps", cloud: .azure,
                    billing: .wholeInstances(cpu: cpu, memory: gib, gpu: nil),
                    requests: apps("requests") ?? free, ready: apps("cpu-idle").map { .idle(cpu: $0) },
                    maxMemoryMiB: 8192, maxCPU: 4, maxSeconds: 240, memoryMiBPerCPU: 2048, maxInstances: 1000,
                    idleSeconds: 300))
            for (card, name, cores, memoryGiB, cardGiB) in [
                ("a T4", "gpu-T4", 8.0, 56.0, 16.0), ("an A100", "gpu-A100", 24, 220, 80),
            ] {
                platforms.append(
                    ServerlessPlatform(
                        name: "Azure Container Apps with \(card)", cloud: .azure,
                        billing: apps(name).map { .wholeInstances(cpu: cpu, memory: gib, gpu: $0) } ?? .unknown,
                        requests: apps("requests") ?? free, ready: .sameAsOthers,
                        maxMemoryMiB: memoryGiB * 1024, maxCPU: cores, maxSeconds: 240, gpuMemoryMiB: cardGiB * 1024,
                        gpuModel: name.dropFirst("gpu-".count), maxInstances: 1000, idleSeconds: 300))
            }
        }
        return platforms
    }()
}

extension Meter {
    /// The same meter with prices per second instead of per month. A month is 730 hours.
    fileprivate var perSecondOfMonth: Meter {
        Meter(
            steps: self.steps.map {
                Step(width: $0.width * 730 * 3600, dollarsPerUnit: $0.dollarsPerUnit / (730 * 3600))
            })
    }
}
