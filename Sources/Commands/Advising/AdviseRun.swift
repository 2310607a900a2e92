import ClusterImport
package import CommandIO
import KubernetesAPI
import KubernetesClient
import Primitives
import SchedulingModel
package import ServingAdvisor

/// Runs `berth advise`: reads the traffic and the workload, and returns the text to print.
package struct AdviseRun {
    /// Nil if the command is only about training.
    var source: TrafficSource?
    var workloadFiles: [String] = []
    var object: ServiceObject?
    var configurationFile: String?
    var seed: UInt64 = 1
    var output = AdviceFormat.table
    /// Adds the values from the command line to those from files.
    var completing: (WorkloadReader) throws -> Workload = { $0.workload }
    var progress: (String) -> Void = { _ in }
    package var runner: any TrialRunner = SerialTrialRunner()

    package init(
        source: TrafficSource? = nil, workloadFiles: [String] = [], object: ServiceObject? = nil,
        configurationFile: String? = nil, seed: UInt64 = 1, output: AdviceFormat = .table,
        completing: @escaping (WorkloadReader) throws -> Workload = { $0.workload },
        progress: @escaping (String) -> Void = { _ in }
    ) {
        self.source = source
        self.workloadFiles = workloadFiles
        self.object = object
        self.configurationFile = configurationFile
        self.seed = seed
        self.output = output
        self.completing = completing
        self.progress = progress
    }

    /// The shortest traffic sample from which a month is estimated.
    private static let leastSeconds = 60
    /// The highest plausible request rate. Above it, the count column probably counts something other than requests.
    private static let mostRequestsPerSecond = 1e7

    package func respond() async -> CommandResponse {
        do {
            let result = try await self.result()
            return CommandResponse(
                standardOutput: self.text(of: result.report), standardError: SafeText.lines(result.warnings),
                status: result.report.traffic?.isIncomplete ?? false ? .incompleteInput : .success)
        } catch { return Self.response(to: error) }
    }

    package static func response(to error: any Error) -> CommandResponse {
        switch error {
        case let failure as CommandFailure: .failed(failure.status, ["error: \(failure.message)"])
        case let error as KubernetesError: .failed(.unavailable, ["error: the cluster cannot be read: \(error)"])
        default: .failed(.badInput, ["error: \(error)"])
        }
    }

    private func text(of report: AdviceReport) -> String {
        switch self.output {
        case .table: report.table
        case .wide: report.wide
        case .json: report.json
        case .html: AdvicePage(report: report).html
        }
    }

    package func result() async throws -> (report: AdviceReport, warnings: [String]) {
        var reader = WorkloadReader()
        if let object { reader.take(try await object.manifest()) }
        for file in self.workloadFiles { try reader.read(InputFile(readingFrom: file)) }
        let given = try self.completing(reader)
        let configuration = try self.configuration()
        let training = reader.training.map { self.advice(for: $0, configuration) }
        guard let source else {
            guard !training.isEmpty else {
                throw CommandFailure(
                    .usage,
                    "found neither traffic nor training, expected --traffic FILE, or --prometheus URL with --service")
            }
            return (AdviceReport(workload: given, training: TrainingReport(jobs: training)), [])
        }
        let loaded = try await source.load(configured: configuration?.prometheus, progress: self.progress)
        guard loaded.traffic.requestCount > 0, loaded.traffic.durationSeconds >= Self.leastSeconds else {
            let (count, seconds) = (loaded.traffic.requestCount, loaded.traffic.durationSeconds)
            throw CommandFailure(
                .badInput,
                "found \(NumberText.number(count, 0)) request\(count == 1 ? "" : "s") in \(seconds) s of traffic, expected "
                    + "at least a minute of requests, ideally a week")
        }
        let rate = loaded.traffic.requests.max() ?? 0
        guard rate <= Self.mostRequestsPerSecond else {
            throw CommandFailure(
                .badInput,
                "found \(NumberText.number(rate, 0)) requests in a second, expected at most "
                    + "\(NumberText.number(Self.mostRequestsPerSecond, 0)): does --count-column name a count of requests?"
            )
        }
        var workload = given
        var measured = loaded.measured
        let assumed = ServingAdvisor(traffic: loaded.traffic, workload: given, pools: []).workload[.concurrency]
        if let concurrency = loaded.running?.concurrency(assuming: assumed) {
            measured.append((.concurrency, concurrency))
        }
        measured.removeAll { given.given[$0.value] != nil }
        if given.given[.gpus] == 0 || given.given[.gpuMemory] == 0 {
            measured.removeAll { $0.value == .gpus || $0.value == .gpuMemory }
        }
        for (value, amount) in measured { workload[value] = amount }
        let inProgress =
            rate * (workload[.secondsPerRequest] + workload[.secondsPerToken] * loaded.traffic.longestAnswer)
        guard inProgress <= Self.mostRequestsPerSecond else {
            throw CommandFailure(
                .badInput,
                "found \(NumberText.number(inProgress, 0)) requests in progress at a time, expected at most "
                    + "\(NumberText.number(Self.mostRequestsPerSecond, 0)): check --seconds-per-request and the counts"
            )
        }
        let settings = configuration.flatMap { $0.pools.isEmpty ? nil : $0 } ?? self.defaults(workload, loaded)
        let (pools, findings) = NodePoolBuilder(configuration: settings, topology: Topology()).pools()
        self.progress("replaying \(Int(loaded.traffic.requestCount)) requests on each option")
        var advisor = ServingAdvisor(traffic: loaded.traffic, workload: workload, pools: pools, seed: self.seed)
        if configuration?.pools.isEmpty == false { advisor.preferCloudOfPools() }
        let advice = advisor.advice(using: self.runner)
        var report = AdviceReport(workload: advisor.workload, training: TrainingReport(jobs: training))
        report.advice = advice
        report.traffic = loaded
        report.sources = reader.sources
        if !measured.isEmpty { report.sources.append(ValueSource(title: loaded.measuredBy, values: measured)) }
        report.simulated = advice.simulatedNodes.map { SimulatedPool(nodes: $0, settings: settings, pools: pools) }
        report.offering = pools.flatMap(\.offerings).first { $0.key == advice.simulatedNodes?.offering }
        return (report, findings.map { "warning: \($0)" } + loaded.warnings)
    }

    private func advice(for training: WeeklyTraining, _ configuration: BerthConfiguration?) -> TrainingAdvice {
        var job = training
        if let configuration { job.restartHours = configuration.capacity.restartHours }
        let pools = self.pools(configuration) ?? DefaultPools.pools(DefaultPools.training(machine: job.machine))
        return TrainingAdvice(job, pools: pools)
    }

    private func pools(_ configuration: BerthConfiguration?) -> [NodePool]? {
        guard let configuration, !configuration.pools.isEmpty else { return nil }
        return NodePoolBuilder(configuration: configuration, topology: Topology()).pools().pools
    }

    private func defaults(_ workload: Workload, _ loaded: LoadedTraffic) -> BerthConfiguration {
        let isLanguageModel = workload.given[.gpuMemory] == nil && !loaded.traffic.tokens.isEmpty
        let text = DefaultPools.text(
            machine: workload.machine, gpuCount: max(workload.gpuCount, isLanguageModel ? 1 : 0))
        return BerthConfiguration.read(text, file: "default pools").configuration
    }

    /// Nil if no file was given.
    private func configuration() throws(InputError) -> BerthConfiguration? {
        guard let configurationFile else { return nil }
        let read = try BerthConfiguration.read(InputFile(readingFrom: configurationFile).bytes, file: configurationFile)
        if let problem = read.findings.first(where: { $0.severity == .error }) {
            throw InputError(path: configurationFile, found: problem.found, expected: problem.expected)
        }
        guard !read.configuration.pools.isEmpty || read.configuration.prometheus != nil else {
            throw InputError(
                path: configurationFile, found: "no pools",
                expected: "pools, as docs/reference/configuration.md has them")
        }
        return read.configuration
    }
}

extension Advice {
    /// The nodes of the recommended option. If that option has no nodes, the nodes of the cheapest option that has
    /// some.
    var simulatedNodes: ServingNodes? {
        if let nodes = self.recommended.flatMap({ self.options[$0].figures?.nodes }) { return nodes }
        return self.options.compactMap(\.figures).filter { $0.nodes != nil }
            .min { $0.dollarsPerMonth < $1.dollarsPerMonth }?.nodes
    }
}
