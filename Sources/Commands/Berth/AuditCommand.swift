import ArgumentParser
import AuditLog
import CommandIO
import Inspection

/// `berth audit`: where pods ran, when, and who decided it, from the controller's log.
struct AuditCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "audit",
        abstract: "Where pods ran and when, on which GPUs, and who decided it.",
        discussion: """
            Reads the audit lines of the controllers' logs and says whether any is missing or was changed.

              kubectl logs -n berth-system -l app.kubernetes.io/name=berth --tail=-1 --prefix | berth audit -f -
              berth audit ml -f berth.log
              berth audit ml/trainer -f logs/ -o json
              berth audit -f logs/ -o jobs > jobs.csv

            Exit codes: 0 the log is complete, 4 lines are missing or were changed, 64 usage, 65 bad input.
            """)

    @Argument(help: "A namespace, or namespace/name of a pod, a gang or a Job. Default: all pods.")
    var subject: String?

    @Option(
        name: [.customShort("f"), .customLong("filename")], parsing: .upToNextOption,
        help: "Log files, folders (every file in them) or - for standard input, plain or gzip. May be repeated.",
        completion: .file())
    var files: [String]

    @Option(name: .shortAndLong, help: "What to print. jobs is a list for berth simulate jobs.")
    var output: AuditFormat = .table

    func run() throws {
        let progress = ProgressLine()
        let response = AuditRun(subject: self.subject, output: self.output, progress: { progress.show($0) })
            .respond(toFilesAt: self.files)
        progress.finish()
        throw Terminal.write(response)
    }
}

extension AuditFormat: ExpressibleByArgument {}
