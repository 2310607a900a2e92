import ArgumentParser
import CommandIO
import ControllerServices
import HTTPTransport
import Inspection

/// `berth explain`: why a pod or gang is pending, or why it is on its node. Asks a running controller, or makes a plan.
struct ExplainCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "explain",
        abstract: "Explains why a pod or gang is pending, or why it is placed on its nodes. Shows a node's health.",
        discussion: """
            Asks a running controller about its newest plan, or makes its own plan, as berth plan --explain does. \
            If you may list only the pods of your namespace, it shows what the controller has reported on them.

              berth explain trainer -n ml
              berth explain pod/trainer-3
              berth explain node/gpu-7
              berth explain ml/trainer --controller http://127.0.0.1:8080
              berth explain ml/trainer-3 -f cluster.json

            Exit codes: 0 explained, 3 explained and some pods of the plan are pending, 65 no such pod, gang or node, \
            69 no controller or cluster reachable.
            """)

    @Argument(
        help: "A pod or a gang: its name, namespace/name, pod/name or podgroup/name. A node: node/name.",
        completion: ClusterNames.completion(of: .workloads))
    var subject: String

    @Option(
        name: .shortAndLong,
        help: "The namespace of the pod or gang. Default: the context's namespace, or all namespaces with -f.",
        completion: ClusterNames.completion(of: .namespaces))
    var namespace: String?

    @Option(help: "The controller's HTTP address (--http-listen): http://HOST:PORT.")
    var controller: String?

    @Option(
        name: [.customShort("f"), .customLong("filename")], parsing: .upToNextOption,
        help: "Files to plan from, as for berth plan.",
        completion: .file())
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

    func validate() throws {
        guard self.controller != nil else { return }
        if !self.files.isEmpty || self.configurationFile != nil {
            throw ValidationError("--controller cannot be combined with -f or --config")
        }
    }

    func run() async throws {
        guard let controller = self.controller else {
            var arguments = ["--explain", self.subject]
            if !self.files.isEmpty { arguments += ["-f"] + self.files }
            for (option, value) in [
                ("--explain-namespace", self.namespace), ("--kubeconfig", self.kubeconfig), ("--context", self.context),
                ("--config", self.configurationFile),
            ] {
                if let value { arguments += [option, value] }
            }
            return try await PlanCommand.asyncParse(arguments).run()
        }
        let response: CommandResponse
        do {
            let transport = try CurlTransport(configuration: CurlConfiguration(server: controller, proxy: .none))
            response = await RemoteExplanation.ask(transport, self.subject, in: self.namespace, at: controller) {
                try await RemoteExplanation.authorization(
                    kubeconfig: self.kubeconfig, context: self.context)
            }
        } catch {
            response = .failed(.unavailable, ["berth: \(controller): \(error)"])
        }
        Terminal.writeError(response.standardError)
        guard Terminal.writeOutput(response.standardOutput) else {
            throw ExitCode(ExitStatus.internalError.rawValue)
        }
        throw ExitCode(response.status.rawValue)
    }
}
