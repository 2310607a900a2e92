import ArgumentParser
import CommandIO
import FoundationEssentials
import Operating

/// `berth pause`: parses the arguments. `PauseRun` does the work.
struct PauseCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "pause",
        abstract: "Stops Berth's evictions, moves, purchases and deletions, until berth resume.",
        discussion: """
            Berth still places work on free GPUs, and evicts the pods of nodes that the cloud reclaims. It does not \
            replace those nodes. The pause outlasts restarts and upgrades. See docs/guides/on-call.md.

            Exit codes: 0 success, 64 usage, 69 Berth's Lease cannot be read or changed, or its leader is too old.
            """)

    @OptionGroup var options: PauseOptions

    func run() async throws { throw Terminal.write(await self.options.respond(pauses: true)) }
}

/// `berth resume`.
struct ResumeCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "resume",
        abstract: "Ends a pause. Berth then decides afresh.",
        discussion: "Exit codes: 0 success, 64 usage, 69 Berth's Lease cannot be read or changed.")

    @OptionGroup var options: PauseOptions

    func run() async throws { throw Terminal.write(await self.options.respond(pauses: false)) }
}

/// The installation that is paused or resumed.
struct PauseOptions: ParsableArguments {
    @Option(name: .shortAndLong, help: "The namespace that Berth was installed in.")
    var namespace = "berth-system"

    @Option(help: "The kubeconfig; without it the pod's service account, $KUBECONFIG or ~/.kube/config.")
    var kubeconfig: String?

    @Option(help: "The kubeconfig's context, in place of its current one.")
    var context: String?

    func respond(pauses: Bool) async -> CommandResponse {
        await PauseRun(pauses: pauses, namespace: self.namespace, atSeconds: Int64(Date().timeIntervalSince1970))
            .respond(kubeconfig: self.kubeconfig, context: self.context)
    }
}
