import ArgumentParser
import ClusterHistory
import CommandIO
import Comparing
import ControllerServices

/// `berth compare`: asks a controller for its comparison, or replays a saved history.
struct CompareCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "compare",
        abstract: "Compares the observed bill and waits with Berth's, before and after the switch.",
        discussion: """
              berth compare examples/made-up-week.json.gz
              berth compare --controller http://localhost:8080
              berth compare -f history.json --config berth.yaml

            Exit codes: 0 compared, 64 usage, 65 bad input, 69 no controller reachable.
            """)

    @Option(help: "The controller's address: http://HOST:PORT.")
    var controller: String?

    @Option(
        name: [.customShort("f"), .customLong("filename")], help: "A history, saved from the controller's /history.",
        completion: .file())
    var files: [String] = []

    @Argument(help: ArgumentHelp("The same as -f.", valueName: "file"), completion: .file())
    var paths: [String] = []

    @Option(name: .customLong("config"), help: "The berth.yaml for -f.", completion: .file())
    var configurationFile: String?

    @Option(help: "The kubeconfig whose token is sent if the controller asks for one.", completion: .file())
    var kubeconfig: String?

    @Option(help: "The kubeconfig's context, in place of its current one.")
    var context: String?

    @Option(name: .shortAndLong, help: "What to print.")
    var output = ComparisonFormat.table

    mutating func validate() throws {
        self.files += exchange(&self.paths, with: [])
        guard (self.controller == nil) != self.files.isEmpty else {
            throw ValidationError(
                "give either a history, such as examples/made-up-week.json.gz, or "
                    + "--controller http://localhost:8080 after kubectl -n berth-system port-forward svc/berth 8080")
        }
        if self.files.count > 1 { throw ValidationError("-f takes one history") }
        if self.controller != nil, self.configurationFile != nil {
            throw ValidationError("--config needs -f: save the controller's /history to a file")
        }
        try PlanSource.validate(
            files: self.files, namesCluster: self.kubeconfig != nil || self.context != nil)
    }

    func run() async throws { throw Terminal.write(await self.respond()) }

    private func respond() async -> CommandResponse {
        let progress = ProgressLine()
        defer { progress.finish() }
        if let file = self.files.first {
            return CompareRun.respond(
                toFileAt: file, configurationFile: self.configurationFile, as: self.output, progress: progress.show)
        }
        var address = self.controller ?? ""
        // Users copy the address from their browser.
        if address.hasSuffix(ComparisonFormat.html.path) { address.removeLast(ComparisonFormat.html.path.count) }
        return await PlanSource.ask(address, kubeconfig: self.kubeconfig, context: self.context) {
            await RemoteExplanation.get(self.output.path, $0, at: $1, $2, progress: progress.show)
        }
    }
}

extension ComparisonFormat: ExpressibleByArgument {}
