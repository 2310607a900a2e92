import ArgumentParser
import CommandIO
import FoundationEssentials
import Operating

/// `berth drain`: parses the arguments. `DrainRun` does the work.
struct DrainCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "drain",
        abstract: "Empties nodes for maintenance, at a time or as soon as they are free, and ends no work.",
        discussion: """
            Work that resumes or serves moves once, to nodes that stay. Other work finishes. The command returns at \
            once, and says when each node is likely to be empty. An empty node stays free until --undo; a bought one is \
            given up. See docs/guides/on-call.md.

              berth drain gpu-7 gpu-8
              berth drain -l rack=r4 --at 2026-12-03T08:00:00Z --dry-run
              berth drain -l rack=r4 --undo
              berth drain --dry-run

            Exit codes: 0 success, 64 usage, 65 no such node, 69 the nodes cannot be read or changed.
            """)

    @Argument(help: "The names of the nodes.")
    var nodes: [String] = []

    @Option(name: [.customShort("l"), .long], help: "A label selector, in place of names.")
    var selector: String?

    @Option(
        name: .customLong("at"),
        help: ArgumentHelp(
            "When the nodes are to be empty, as 2026-12-03T08:00:00Z. They take work until then.", valueName: "time"),
        transform: PlanCommand.seconds)
    var drainSeconds: Int64?

    @Flag(help: "Print what would happen, but write nothing to the cluster. Without nodes, list the drained ones.")
    var dryRun = false

    @Flag(help: "Let the nodes take work again.")
    var undo = false

    @Option(help: "The kubeconfig; without it the pod's service account, $KUBECONFIG or ~/.kube/config.")
    var kubeconfig: String?

    @Option(help: "The kubeconfig's context, in place of its current one.")
    var context: String?

    private static var nowSeconds: Int64 { Int64(Date().timeIntervalSince1970) }

    func validate() throws {
        let onlyLists: Bool =
            self.dryRun && !self.undo && self.drainSeconds == nil && self.nodes.isEmpty && self.selector == nil
        guard onlyLists || self.nodes.isEmpty != (self.selector == nil) else {
            throw ValidationError(
                "name the nodes, or select them with -l" + (self.nodes.isEmpty ? "" : ", but not both"))
        }
        if self.selector?.allSatisfy(\.isWhitespace) == true {
            throw ValidationError("-l: an empty selector would select every node")
        }
        guard let seconds = self.drainSeconds else { return }
        if self.undo { throw ValidationError("--undo cannot be combined with --at") }
        if seconds <= Self.nowSeconds { throw ValidationError("--at: that time has passed; leave it out to drain now") }
    }

    func run() async throws {
        var run = DrainRun(
            names: self.nodes, selector: self.selector, self.undo ? .undo : .drain(bySeconds: self.drainSeconds),
            isDryRun: self.dryRun, atSeconds: Self.nowSeconds)
        throw Terminal.write(
            await ProgressLine.showing { progress in
                run.progress = progress
                return await run.respond(kubeconfig: self.kubeconfig, context: self.context)
            })
    }
}
