import ArgumentParser
import CommandIO
import Inspection

/// `berth pools`: prints the pools found in a cluster as a `berth.yaml`.
struct PoolsCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "pools",
        abstract: "Prints a berth.yaml with the cluster's node pools, as a starting point.",
        discussion: """
            Finds Karpenter NodePools, node groups of EKS, AKS and GKE, and groups of Cluster API, and changes nothing.

              berth pools > berth.yaml
              kubectl get nodes,nodepools -o json | berth pools -f -

            Exit codes: 0 success, 64 usage, 65 bad input, 69 the cluster cannot be read.
            """)

    @Option(
        name: [.customShort("f"), .customLong("filename")], parsing: .upToNextOption,
        help: "Files, folders or - for standard input, in place of the running cluster.")
    var files: [String] = []

    @Option(help: "The kubeconfig, in place of $KUBECONFIG and ~/.kube/config.")
    var kubeconfig: String?

    @Option(help: "The kubeconfig's context, in place of its current one.")
    var context: String?

    func run() async throws {
        let run = PoolsRun(files: self.files, kubeconfig: self.kubeconfig, context: self.context)
        throw Terminal.write(await run.respond())
    }
}
