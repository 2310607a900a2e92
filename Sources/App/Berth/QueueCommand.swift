import ArgumentParser
import CommandIO
import ControllerServices
import FoundationEssentials
import HTTPTransport
import Inspection

/// `berth queue`: the waiting workloads in their order. Asks a running controller, or makes a plan.
struct QueueCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "queue",
        abstract: "Lists the waiting workloads: their position, their reserved nodes, and when they will start.",
        discussion: """
            Asks a running controller about its newest plan, or makes its own plan, as berth plan does.

              berth queue
              berth queue -n ml -o json
              berth queue --controller http://127.0.0.1:8080
              berth queue -f cluster.json

            Exit codes: 0 listed, 4 the plan lacks part of the input, 64 usage, 65 bad input, \
            69 no controller or cluster reachable.
            """)

    enum Format: String, CaseIterable, ExpressibleByArgument { case table, json }

    @Option(
        name: .shortAndLong, help: "List only the workloads of this namespace. Positions count all namespaces.",
        completion: ClusterNames.completion(of: .namespaces))
    var namespace: String?

    @Flag(
        name: [.customShort("A"), .customLong("all-namespaces")],
        help: "List the workloads of all namespaces, as without --namespace.")
    var allNamespaces = false

    @Option(name: .shortAndLong, help: "What to print.")
    var output = Format.table

    @Option(help: "The controller's HTTP address (--http-listen): http://HOST:PORT.")
    var controller: String?

    @Option(
        name: [.customShort("f"), .customLong("filename")], parsing: .upToNextOption,
        help: "Files to plan from, as for berth plan.", completion: .file())
    var files: [String] = []

    @Option(
        help: "The kubeconfig to plan from, or whose token --controller gets if it asks for one.", completion: .file())
    var kubeconfig: String?

    @Option(help: "The kubeconfig's context.", completion: ClusterNames.completion(of: .contexts))
    var context: String?

    @Option(
        name: .customLong("config"), help: "The configuration, see docs/reference/configuration.md.",
        completion: .file())
    var configurationFile: String?

    @Option(
        name: .customLong("at"),
        help: ArgumentHelp("The time to plan for, as 2026-12-01T08:00:00Z. Default: now.", valueName: "time"),
        transform: PlanCommand.seconds)
    var atSeconds: Int64?

    func validate() throws {
        let namesCluster = self.kubeconfig != nil || self.context != nil
        if self.controller != nil, !self.files.isEmpty || self.configurationFile != nil || self.atSeconds != nil {
            throw ValidationError("--controller cannot be combined with -f, --config or --at")
        }
        if namesCluster, !self.files.isEmpty {
            throw ValidationError("--kubeconfig and --context are for a live cluster: leave them out with -f")
        }
    }

    func run() async throws {
        let namespace = self.allNamespaces ? nil : self.namespace
        if let controller = self.controller { throw Terminal.write(await self.ask(controller, about: namespace)) }
        let progress = ProgressLine(afterSeconds: 1)
        var request = PlanRun.Request(
            output: self.output == .json ? .json : .table, style: Terminal.tableStyle(),
            atSeconds: self.atSeconds ?? Int64(Date().timeIntervalSince1970))
        request.listQueue(in: namespace)
        let run = PlanRun(request: request, progress: { progress.show($0) })
        let response =
            self.files.isEmpty
            ? await LivePlan(run: run, kubeconfig: self.kubeconfig, context: self.context)
                .respond(configurationFile: self.configurationFile)
            : run.respond(toFilesAt: self.files, configurationFile: self.configurationFile)
        progress.finish()
        throw Terminal.write(response)
    }

    private func ask(_ controller: String, about namespace: String?) async -> CommandResponse {
        do {
            let transport = try CurlTransport(configuration: CurlConfiguration(server: controller, proxy: .none))
            return await RemoteExplanation.askForQueue(
                transport, in: namespace, asJSON: self.output == .json, at: controller
            ) {
                try await RemoteExplanation.authorization(kubeconfig: self.kubeconfig, context: self.context)
            }
        } catch {
            return .failed(.unavailable, ["berth: \(controller): \(error)"])
        }
    }
}
