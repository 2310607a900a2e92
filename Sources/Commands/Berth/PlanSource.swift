import ArgumentParser
import CommandIO
import ControllerServices
import HTTPTransport
import Inspection

/// The options that say where a question about the plan is answered: by a running controller, or by a new plan of files
/// or of the cluster.
struct PlanSource: ParsableArguments {
    typealias Question = (any HTTPTransport, _ address: String, () async throws -> String?) async -> CommandResponse

    @Option(help: "The controller's HTTP address (--http-listen): http://HOST:PORT.")
    var controller: String?

    @Option(
        name: [.customShort("f"), .customLong("filename")], parsing: .upToNextOption,
        help: "Files to plan from, as for berth plan.", completion: .file())
    var files: [String] = []

    @Option(
        help: "The kubeconfig to plan from. With --controller, its token is sent if the controller asks for one.",
        completion: .file())
    var kubeconfig: String?

    @Option(
        help: "The kubeconfig's context, in place of its current one.",
        completion: ClusterNames.completion(of: .contexts))
    var context: String?

    @Option(
        name: .customLong("config"),
        help: "The settings, see docs/reference/configuration.md. Default for a live cluster: the installed ones.",
        completion: .file())
    var configurationFile: String?

    func validate() throws {
        if self.controller != nil, !self.files.isEmpty || self.configurationFile != nil {
            throw ValidationError("--controller cannot be combined with -f or --config")
        }
        try Self.validate(files: self.files, namesCluster: self.kubeconfig != nil || self.context != nil)
    }

    static func validate(files: [String], namesCluster: Bool) throws {
        if namesCluster, !files.isEmpty {
            throw ValidationError("--kubeconfig and --context are for a live cluster: leave them out with -f")
        }
        if files.count(where: { $0 == "-" }) > 1 {
            throw ValidationError("standard input (-) can be read only once")
        }
    }

    /// Answers the request from a new plan or, with `--controller`, sends the question.
    func respond(to request: PlanRun.Request, orAsk question: Question) async -> CommandResponse {
        guard let controller = self.controller else { return await self.plan(request) }
        return await Self.ask(controller, kubeconfig: self.kubeconfig, context: self.context, question)
    }

    static func ask(
        _ controller: String, kubeconfig: String?, context: String?, _ question: Question
    ) async -> CommandResponse {
        do {
            let transport = try CurlTransport(configuration: CurlConfiguration(server: controller, proxy: .none))
            return await question(transport, controller) {
                try await RemoteExplanation.authorization(kubeconfig: kubeconfig, context: context)
            }
        } catch {
            return .failed(.unavailable, ["berth: \(controller): \(error)"])
        }
    }

    private func plan(_ request: PlanRun.Request) async -> CommandResponse {
        let progress = ProgressLine()
        defer { progress.finish() }
        let run = PlanRun(request: request, progress: { progress.show($0) })
        guard self.files.isEmpty else {
            return run.respond(toFilesAt: self.files, configurationFile: self.configurationFile)
        }
        return await LivePlan(run: run, kubeconfig: self.kubeconfig, context: self.context)
            .respond(configurationFile: self.configurationFile)
    }
}
