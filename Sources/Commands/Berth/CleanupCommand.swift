import ArgumentParser
import ClusterImport
import CommandIO
import Uninstalling

/// `berth cleanup`: parses the arguments. `CleanupRun` does the work.
struct CleanupCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "cleanup",
        abstract: "Removes Berth's gates, nominations and taints, so that the cluster works without Berth.",
        discussion: """
            Stop the controller first; helm uninstall does that, and runs this command. kube-scheduler then places the \
            pods that had the gate, one by one. The command deletes only placeholder pods. It names the pods that still \
            need Berth, and the machines that Berth bought. After an uninstall it gives running jobs \
            karpenter.sh/do-not-disrupt, so that Karpenter can remove their nodes afterwards. \
            See docs/guides/upgrade-and-remove.md.

              berth cleanup --dry-run

            Exit codes: 0 success, 64 usage, 69 the controller still runs, or the cluster cannot be read or changed.
            """)

    @Flag(help: "Print the changes, but write nothing to the cluster.")
    var dryRun = false

    @Option(name: .shortAndLong, help: "The namespace that Berth was installed in.")
    var namespace = "berth-system"

    @Option(help: "The scheduling gate to remove: placementGate of the configuration.")
    var gate = BerthConfiguration().placementGate

    @Option(help: "The kubeconfig; without it the pod's service account, $KUBECONFIG or ~/.kube/config.")
    var kubeconfig: String?

    @Option(help: "The kubeconfig's context, in place of its current one.")
    var context: String?

    func run() async throws {
        let run = CleanupRun(namespace: self.namespace, gate: self.gate, isDryRun: self.dryRun)
        throw Terminal.write(await run.respond(kubeconfig: self.kubeconfig, context: self.context))
    }
}
