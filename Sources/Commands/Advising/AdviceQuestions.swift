import CommandIO
import SchedulingModel
import ServingAdvisor

/// Answers seven questions that decide between Kubernetes and serverless, from the simulation.
struct AdviceQuestions {
    let advice: Advice
    let workload: Workload

    var answers: [(question: String, answer: String)] {
        [
            ("GPU", self.gpu), ("Latency and cold starts", self.coldStarts),
            ("Variation of the traffic", self.variation),
            ("Custom drivers", self.drivers), ("People to run it", self.people), ("Several models", self.models),
            ("Tenancy", self.tenancy),
        ]
    }

    var lines: [String] { self.answers.map { "  \($0.question): \($0.answer)" } }

    /// The cheapest option that meets the latency target; the fastest if none does.
    private func cheapest(_ isIncluded: (ServingOption.Kind) -> Bool) -> (name: String, figures: ServingFigures)? {
        let all = self.advice.options.filter { isIncluded($0.kind) }.compactMap { option in
            option.figures.map { (option.name, $0) }
        }
        let target = self.workload[.latencySeconds]
        let quick = all.filter { $0.1.latency.quantile(0.99) <= target }
        return quick.min { $0.1.dollarsPerMonth < $1.1.dollarsPerMonth }
            ?? all.min { $0.1.latency.quantile(0.99) < $1.1.latency.quantile(0.99) }
    }

    private var serverless: (name: String, figures: ServingFigures)? { self.cheapest { $0 == .serverless } }
    private var kubernetes: (name: String, figures: ServingFigures)? {
        self.cheapest { $0 != .serverless && $0 != .both }
    }

    private var gpu: String {
        let memory = self.workload[.gpuMemory]
        guard memory > 0 else {
            return "none needed, so every platform is possible; set --gpu-memory if the service needs one"
        }
        let platforms = self.advice.options.filter { $0.kind == .serverless && $0.figures?.readyInstances == 0 }.map(
            \.name)
        let open =
            platforms.isEmpty
            ? "no serverless platform has a suitable GPU" : "serverless only on \(platforms.joined(separator: ", "))"
        return "\(NumberText.number(memory, 0)) MiB of GPU memory; \(open)"
    }

    private var coldStarts: String {
        guard let serverless else { return "no serverless option to compare" }
        let share = NumberText.percent(serverless.figures.latency.coldShare)
        let p99 = serverless.figures.latency.quantile(0.99)
        let target = self.workload[.latencySeconds]
        return "\(share) of the requests wait for a cold start on \(serverless.name); its 99th percentile of "
            + "\(NumberText.seconds(p99)) is \(p99 <= target ? "within" : "beyond") the target of \(NumberText.seconds(target))"
    }

    private var variation: String {
        let traffic = self.advice.traffic
        let ratio = traffic.requestsPerSecond > 0 ? traffic.peakRequestsPerSecond / traffic.requestsPerSecond : 0
        return "the busiest 15 s have \(NumberText.number(ratio, 1)) times the average rate, and "
            + "\(NumberText.percent(traffic.idleShare)) of the time has no request"
    }

    private var drivers: String {
        self.workload.needsCustomDrivers
            ? "needed, so only your own nodes are possible"
            : "not needed; set --custom-drivers if the service needs them"
    }

    private var people: String {
        guard let serverless, let kubernetes else {
            return "not relevant: only one kind of platform can run the service"
        }
        guard kubernetes.figures.latency.quantile(0.99) <= self.workload[.latencySeconds] else {
            return "not relevant: Kubernetes misses the latency target here"
        }
        let saved = serverless.figures.dollarsPerMonth - kubernetes.figures.dollarsPerMonth
        guard saved > 0 else { return "Kubernetes is more expensive here, even without the cost of operating it" }
        return
            "\(kubernetes.name) saves $\(NumberText.number(saved, 2)) a month, which must cover the cost of operating it"
    }

    private var models: String {
        let count = Int(self.workload[.models])
        guard let kubernetes, let nodes = kubernetes.figures.nodes else {
            return count > 1 ? "\(count), each with its own instances" : "one service was compared"
        }
        guard count == 1 else {
            return "\(count), which share \(nodes.sharesCards ? "GPUs" : "nodes") on Kubernetes: a node of "
                + "\(nodes.offering.instanceType) holds \(nodes.replicasPerNode) replicas; a serverless platform starts instances for each"
        }
        return
            "one model was compared, set --models for more; a node of \(nodes.offering.instanceType) holds \(nodes.replicasPerNode) of its replicas, "
            + "and services that share nodes use them better"
    }

    private var tenancy: String {
        self.workload.isSingleTenant
            ? "machines may not be shared with other customers, which rules serverless out; this also applies to nodes, unless they "
                + "are bought with dedicated tenancy, whose price is not included"
            : "machines may be shared with other customers; set --single-tenant if they may not"
    }
}
