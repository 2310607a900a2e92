import Advising
import ArgumentParser
import CommandIO
import FoundationEssentials
import ServingAdvisor

/// `berth advise`: parses the arguments. `AdviseRun` does the work.
struct AdviseCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "advise",
        abstract: "Kubernetes, serverless or both: replays a service's traffic on each, and compares cost and latency.",
        discussion: """
            All values that describe the service are optional: the output says what was assumed and how much it matters.
            docs/reference/advise.md describes the file formats, the rules of the simulation and its limits.

              berth advise --traffic requests.csv
              berth advise --prometheus http://127.0.0.1:9090 --service ml/recommender --days 14
              berth advise -f workload.yaml --traffic requests.jsonl.gz -o json

            Exit codes: 0 done, 4 a part of the traffic is not known, 64 usage, 65 bad input, 69 Prometheus cannot be read.
            """)

    @OptionGroup(title: "Traffic from a file") var file: TrafficFileOptions

    @OptionGroup(title: "Traffic from Prometheus") var prometheus: PrometheusOptions

    @Option(help: "NAMESPACE/NAME of the Service whose requests Prometheus has counted.")
    var service: String?

    @Option(
        help:
            "In place of --service: a counter such as 'my_requests_total{app=\"x\"}', or an expression in requests a second."
    )
    var query: String?

    @Option(help: "How many days of traffic to read from Prometheus.")
    var days = 14

    @OptionGroup(title: "The service") var workload: WorkloadOptions

    @Option(
        name: .customLong("config"),
        help: "A berth.yaml with the pools and prices of your nodes, in place of list prices.")
    var configurationFile: String?

    @Option(
        help:
            "The Kubernetes object that runs the service, such as deployment/recommender or isvc/llama. It provides defaults for other options."
    )
    var object: String?

    @Option(name: .shortAndLong, help: "The namespace of --object, if it is not that of --service.")
    var namespace: String?

    @Option(help: "The kubeconfig for --object, in place of $KUBECONFIG and ~/.kube/config.")
    var kubeconfig: String?

    @Option(help: "The kubeconfig's context, in place of its current one.")
    var context: String?

    @Option(help: "Seed of the simulation.")
    var seed: UInt64 = 1

    @Option(name: .shortAndLong, help: "What to print.")
    var output: AdviceFormat = .table

    @OptionGroup(title: "Following a service") var watching: AdviseWatchOptions

    func validate() throws {
        do { try self.workload.read(into: WorkloadReader()) } catch { throw ValidationError("\(error)") }
        if let service, ServiceName(service) == nil {
            throw ValidationError("--service: found \(service), expected NAMESPACE/NAME")
        }
        if let object, self.serviceObject == nil {
            throw ValidationError(
                "--object: found \(object), expected deployment/NAME, statefulset/NAME, inferenceservice/NAME or ksvc/NAME"
            )
        }
        guard (1...400).contains(self.days) else {
            throw ValidationError("--days: found \(self.days), expected 1 to 400")
        }
        let sources = [self.file.traffic, self.service, self.query].compactMap(\.self)
        // A workload file may only describe training, which needs no traffic.
        guard sources.count == 1 || (sources.isEmpty && !self.workload.filename.isEmpty) else {
            throw ValidationError(
                "found \(sources.count) sources of traffic, expected one: --traffic FILE, or --prometheus URL with --service or --query"
            )
        }
        if self.watching.watch, self.file.traffic != nil || sources.isEmpty {
            throw ValidationError("--watch needs live traffic: --prometheus URL with --service or --query")
        }
    }

    func run() async throws {
        guard !self.watching.watch else {
            return try await self.watching.run(name: self.service ?? self.query ?? "") { self.run(progress: { _ in }) }
        }
        let progress = ProgressLine()
        var run = self.run { progress.show($0) }
        run.runner = ConcurrentTrialRunner { progress.show("\($0) of \($1) simulations done") }
        let response = await run.respond()
        progress.finish()
        throw Terminal.write(response)
    }

    private func run(progress: @escaping (String) -> Void) -> AdviseRun {
        AdviseRun(
            source: self.source, workloadFiles: self.workload.filename, object: self.serviceObject,
            configurationFile: self.configurationFile, seed: self.seed, output: self.output,
            completing: { try self.workload.read(into: $0) }, progress: progress)
    }

    private var serviceObject: ServiceObject? {
        guard let text = self.object else { return nil }
        let namespace = self.namespace ?? self.service.flatMap(ServiceName.init)?.namespace ?? "default"
        var object = ServiceObject(text, namespace: namespace)
        object?.kubeconfig = self.kubeconfig
        object?.context = self.context
        return object
    }

    /// Created again for each run, so that the traffic ends at the current time.
    private var source: TrafficSource? {
        if let traffic = self.file.traffic { return .file(traffic, self.file.options) }
        let named = self.service.flatMap(ServiceName.init).map(PrometheusTraffic.Subject.service)
        guard let subject = named ?? self.query.map(PrometheusTraffic.Subject.query) else { return nil }
        return .prometheus(
            self.prometheus.settings(besides:), subject, days: self.days,
            endSeconds: Int64(Date().timeIntervalSince1970))
    }
}

extension AdviceFormat: ExpressibleByArgument {}
