import ArgumentParser
import CommandIO
import ControllerServices
import FoundationEssentials
import Inspection

/// `berth queue`: the waiting workloads in their order. Asks a running controller, or makes a plan.
struct QueueCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "queue",
        abstract: "Lists the waiting workloads, when they will start, and the free GPUs.",
        discussion: """
            Asks a running controller about its newest plan, or makes its own plan, as berth plan does. \
            If you may list only the pods of your namespace, it shows what the controller has reported on them.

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

    @OptionGroup var source: PlanSource

    @Argument(help: ArgumentHelp("The same as -f.", valueName: "file"), completion: .file())
    var paths: [String] = []

    @Option(
        name: .customLong("at"),
        help: ArgumentHelp("The time to plan for, as 2026-12-01T08:00:00Z. Default: now.", valueName: "time"),
        transform: PlanCommand.seconds)
    var atSeconds: Int64?

    mutating func validate() throws {
        self.source.files += exchange(&self.paths, with: [])
        try self.source.validate()
        if self.source.controller != nil, self.atSeconds != nil {
            throw ValidationError("--controller cannot be combined with --at")
        }
    }

    func run() async throws {
        let namespace = self.allNamespaces ? nil : self.namespace
        var request = PlanRun.Request(
            output: self.output == .json ? .json : .table, style: Terminal.tableStyle(),
            atSeconds: self.atSeconds ?? Int64(Date().timeIntervalSince1970))
        request.isTimeStated = self.atSeconds != nil
        request.listQueue(in: namespace)
        let response = await self.source.respond(to: request) { transport, address, authorization in
            await RemoteExplanation.askForQueue(
                transport, in: namespace, asJSON: self.output == .json, at: address, authorization: authorization)
        }
        throw Terminal.write(response)
    }
}
