import ArgumentParser
import CommandIO
import FoundationEssentials
import Inspection
import KubernetesAPI

/// `berth plan`: parses the arguments. `PlanRun` does the work.
struct PlanCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "plan",
        abstract: "Dry run: shows where each pending pod and gang would be placed, or why it stays pending.",
        discussion: """
            Reads nodes, pods, workloads and pod groups as kubectl prints them, or from the cluster itself, and changes nothing.

              berth plan
              berth plan examples/training-cost.yaml --config examples/pools-spot.yaml
              kubectl get nodes,pods -A -o json | berth plan -f -
              berth plan -f cluster.json -f trainer.yaml -o json
              berth plan -f cluster/ --explain ml/trainer-3
              berth plan -o html > plan.html
              berth plan --watch

            Exit codes: 0 everything placed, 3 something stays pending, 4 the plan lacks part of the input,
            64 usage, 65 bad input, 69 the cluster cannot be read, 70 internal.
            """)

    @Option(
        name: [.customShort("f"), .customLong("filename")], parsing: .upToNextOption,
        help:
            "Files, folders (every manifest in them) or - for standard input, plain or gzip. May be repeated.",
        completion: .file())
    var files: [String] = []

    @Argument(help: ArgumentHelp("The same as -f.", valueName: "file"), completion: .file())
    var paths: [String] = []

    @Option(
        help: "The kubeconfig, in place of $KUBECONFIG and ~/.kube/config.",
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

    @Option(
        name: .shortAndLong,
        help: "What to print. wide has a row for each pod; html is one page for a browser, in one file.")
    var output: PlanFormat = .table

    @Flag(name: .shortAndLong, help: "Follow the live cluster, and print the plan again when it changes.")
    var watch = false

    @Option(
        help: "Explain one pod or gang, namespace/name, in place of the table.",
        completion: ClusterNames.completion(of: .workloads))
    var explain: String?

    @Option(
        name: .shortAndLong, help: "Plan only the waiting pods of this namespace; all others stay as they are.",
        completion: ClusterNames.completion(of: .namespaces))
    var namespace: String?

    @Flag(
        name: [.customShort("A"), .customLong("all-namespaces")],
        help: "Plan the waiting pods of all namespaces, as without --namespace.")
    var allNamespaces = false

    @Option(
        name: .customLong("at"),
        help: ArgumentHelp(
            "The time to plan for, as 2026-12-01T08:00:00Z: deadlines and schedules depend on it. Default: now.",
            valueName: "time"),
        transform: PlanCommand.seconds)
    var atSeconds: Int64?

    @Flag(help: "Exit with 65 if the input causes any warning or error.")
    var strict = false

    static func seconds(_ text: String) throws -> Int64 {
        guard let seconds = RFC3339.seconds(text) else {
            throw ValidationError("--at: found \(text), expected a time such as 2026-12-01T08:00:00Z")
        }
        return seconds
    }

    /// The cluster's name in the output: the names of the first two input files. Nil for standard input alone.
    private static func title(of files: [String]) -> String? {
        let names = files.filter { $0 != "-" }.map { $0.split(separator: "/").last.map(String.init) ?? $0 }
        return names.isEmpty ? nil : names.prefix(2).joined(separator: ", ") + (names.count > 2 ? ", …" : "")
    }

    mutating func validate() throws {
        self.files += exchange(&self.paths, with: [])
        try PlanSource.validate(files: self.files, namesCluster: self.kubeconfig != nil || self.context != nil)
        if self.explain != nil, self.output != .table {
            throw ValidationError(
                "--explain prints only text; the plan as \(self.output.rawValue) contains the explanations")
        }
        if self.watch, !self.files.isEmpty || self.explain != nil || self.namespace != nil || self.atSeconds != nil {
            throw ValidationError(
                "--watch follows the whole live cluster: leave out -f, --explain, --namespace and --at")
        }
    }

    func run() async throws {
        let progress = ProgressLine()
        var request = PlanRun.Request(
            output: self.output, explain: self.explain, explainNamespace: self.namespace,
            title: self.files.isEmpty ? nil : Self.title(of: self.files),
            demandNamespace: self.allNamespaces ? nil : self.namespace, isStrict: self.strict,
            style: Terminal.tableStyle(), atSeconds: self.atSeconds ?? Int64(Date().timeIntervalSince1970))
        request.isTimeStated = self.atSeconds != nil
        let run = PlanRun(request: request, progress: { progress.show($0) })
        let live = LivePlan(run: run, kubeconfig: self.kubeconfig, context: self.context)
        if self.watch {
            let isWatchable = Terminal.isOutputTerminal && self.output != .html
            let failure = await live.watch(
                configurationFile: self.configurationFile, clearsScreen: isWatchable,
                print: {
                    progress.finish()
                    return Terminal.writeToReader($0)
                })
            progress.finish()
            throw Terminal.write(failure)
        }
        let response =
            self.files.isEmpty
            ? await live.respond(configurationFile: self.configurationFile)
            : run.respond(toFilesAt: self.files, configurationFile: self.configurationFile)
        progress.finish()
        throw Terminal.write(response)
    }
}

extension PlanFormat: ExpressibleByArgument {}
