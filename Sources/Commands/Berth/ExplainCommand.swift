import ArgumentParser
import CommandIO
import ControllerServices
import FoundationEssentials
import Inspection

/// `berth explain`: why a pod or gang is pending, or why it is on its node. Asks a running controller, or makes a plan.
struct ExplainCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "explain",
        abstract: "Explains why a pod or gang is pending, is on its nodes, or has stopped. Shows a node's health.",
        discussion: """
            Asks a running controller about its newest plan, or makes its own plan, as berth plan --explain does. \
            If you may list only the pods of your namespace, it shows what the controller has reported on them.

              berth explain trainer -n ml
              berth explain pod trainer-3
              berth explain job/ablation
              berth explain deployment/chat
              berth explain node/gpu-7
              berth explain ml/trainer --controller http://127.0.0.1:8080
              berth explain ml/trainer-3 -f cluster.json

            Exit codes: 0 explained, 3 explained and some pods of the plan are pending, 65 no such pod, gang or node, \
            69 no controller or cluster reachable.
            """)

    @Argument(
        help: "A name, namespace/name, or kind/name with a kind such as pod, podgroup, job, deployment or node.",
        completion: ClusterNames.completion(of: .workloads))
    var subject: String

    @Argument(
        help: "The name, if the first argument is only a kind.", completion: ClusterNames.completion(of: .workloads))
    var name: String?

    @Option(
        name: .shortAndLong,
        help: "The namespace of the pod or gang. Default: the context's namespace, or all namespaces with -f.",
        completion: ClusterNames.completion(of: .namespaces))
    var namespace: String?

    @OptionGroup var source: PlanSource

    @Option(
        name: .customLong("at"),
        help: ArgumentHelp("The time to plan for, as 2026-12-01T08:00:00Z. Default: now.", valueName: "time"),
        transform: PlanCommand.seconds)
    var atSeconds: Int64?

    mutating func validate() throws {
        if let name = self.name.take() {
            let parts = name.split(separator: "/").map(String.init)
            let isFile = [".json", ".yaml", ".yml", ".gz"].contains { name.hasSuffix($0) }
            guard !isFile, !self.subject.contains("/"), (1...2).contains(parts.count) else {
                throw ValidationError("name one object, and put -f before files: berth explain pod NAME -f FILE")
            }
            self.subject += "/\(parts[parts.count - 1])"
            if parts.count == 2 { self.namespace = parts[0] }
        }
        if self.source.controller != nil, self.atSeconds != nil {
            throw ValidationError("--controller cannot be combined with --at")
        }
    }

    func run() async throws {
        var request = PlanRun.Request(
            explain: self.subject, explainNamespace: self.namespace, style: Terminal.tableStyle(),
            atSeconds: self.atSeconds ?? Int64(Date().timeIntervalSince1970))
        request.isTimeStated = self.atSeconds != nil
        let response = await self.source.respond(to: request) { transport, address, authorization in
            await RemoteExplanation.ask(
                transport, self.subject, in: self.namespace, at: address, authorization: authorization)
        }
        throw Terminal.write(response)
    }
}
