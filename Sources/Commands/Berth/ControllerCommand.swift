import ArgumentParser
import CommandIO
import Comparing
import ControllerServices

/// `berth controller`: parses the arguments. `ControllerRun` does the work.
struct ControllerCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "controller",
        abstract:
            "The operator: watches the cluster, places pods and whole gangs, and reports why pods stay pending.",
        discussion: """
            Every replica watches and plans; the one that holds the lease acts. Pods with the scheduling gate berth.dev/placement are \
            pinned and ungated; pods with schedulerName berth are bound. --extender-listen also serves kube-scheduler.
            """)

    @Option(name: .customLong("config"), help: "The configuration, see docs/reference/configuration.md.")
    var configurationFile: String?

    @Option(help: "The kubeconfig; without it the pod's service account, $KUBECONFIG or ~/.kube/config.")
    var kubeconfig: String?

    @Option(help: "The kubeconfig's context, in place of its current one.")
    var context: String?

    @Option(help: "HOST:PORT for kube-scheduler's extender calls; port 0 selects a free one.")
    var extenderListen: String?

    @Option(
        help:
            "Folder with tls.crt, tls.key and ca.crt for the extender; clients need a certificate that ca.crt signed."
    )
    var extenderTLS: String?

    @Flag(help: "Let clients without a certificate call the extender; ca.crt is then not needed.")
    var extenderAnyClient = false

    @Flag(help: "Also serve the verb bind: Berth then binds pods with the devices that were planned for them.")
    var extenderBind = false

    @Option(help: "HOST:PORT for the admission webhook that gates new pods, see docs/reference/placement.md.")
    var webhookListen: String?

    @Option(help: "HOST:PORT for the page, /plan, /explain, /metrics, /healthz and /readyz; port 0 selects a free one.")
    var httpListen = "127.0.0.1:8080"

    @Flag(
        help:
            "Serve the pages, and metrics about teams and dollars, only to kubectl port-forward and authorized tokens.")
    var authorizePages = false

    @Option(help: #"File for the ports as JSON, {"extender":N,"http":N}, written once there is a plan."#)
    var portsFile: String?

    @Option(help: "The lease's namespace. Default: the pod's own, or berth-system outside a cluster.")
    var leaseNamespace: String?

    @Flag(help: "Plan and explain, but write nothing to the cluster except a stored history.")
    var dryRun = false

    @Option(
        help: "A folder in which the controller keeps its history across restarts, for berth compare.",
        completion: .directory)
    var historyDir: String?

    @Flag(help: "Keep the history in ConfigMaps that all replicas share. Even a dry run writes these.")
    var storeHistory: Bool = false

    func validate() throws {
        let addresses = [
            ("--webhook-listen", self.webhookListen), ("--extender-listen", self.extenderListen),
            ("--http-listen", self.httpListen),
        ]
        for (name, text) in addresses {
            guard let text else { continue }
            guard ListenAddress(text) != nil else {
                throw ValidationError("\(name): found \(text), expected HOST:PORT")
            }
        }
        if self.extenderTLS != nil, self.extenderListen == nil {
            throw ValidationError("--extender-tls needs --extender-listen")
        }
        if self.extenderAnyClient, self.extenderTLS == nil {
            throw ValidationError("--extender-any-client needs --extender-tls")
        }
        if self.extenderBind, self.extenderListen == nil {
            throw ValidationError("--extender-bind needs --extender-listen")
        }
        if self.webhookListen != nil, self.dryRun {
            throw ValidationError(
                "--webhook-listen gates pods that a dry run never releases: leave it out with --dry-run")
        }
        if self.extenderBind, self.dryRun {
            throw ValidationError("--extender-bind writes bindings: leave it out with --dry-run")
        }
    }

    func run() async throws {
        var request = ControllerRun.Request(
            configurationFile: self.configurationFile, kubeconfig: self.kubeconfig, context: self.context,
            extenderListen: self.extenderListen, extenderTLS: self.extenderTLS,
            extenderAnyClient: self.extenderAnyClient, extenderBind: self.extenderBind, httpListen: self.httpListen,
            portsFile: self.portsFile, leaseNamespace: self.leaseNamespace, dryRun: self.dryRun)
        (request.version, request.commit) = (Berth.configuration.version, Berth.commit)
        request.webhookListen = self.webhookListen
        request.authorizesPages = self.authorizePages
        request.historyFolder = self.historyDir
        request.storesHistory = self.storeHistory
        request.compare = CompareRun.texts
        try await self.serve { try await ControllerRun(request).run() }
    }
}
