import AdmissionWebhook
import CloudProviders
import ClusterImport
import CommandIO
import ControlLoop
import Controller
import FoundationEssentials
import HTTPServing
import KubernetesAPI
import KubernetesClient
import SchedulerExtender
import SchedulingModel
import Services
import Synchronization

/// Runs the controller, its HTTP pages and the extender until a signal arrives.
package struct ControllerRun {
    /// The options of `berth controller`, whose help describes them.
    package struct Request {
        package var version: String = "unknown"
        package var commit: String = "unknown"
        let configurationFile: String?
        let kubeconfig: String?
        let context: String?
        let extenderListen: String?
        let extenderTLS: String?
        let extenderAnyClient: Bool
        let extenderBind: Bool
        package var webhookListen: String?
        let httpListen: String
        package var authorizesPages = false
        let portsFile: String?
        let leaseNamespace: String?
        let dryRun: Bool
        package var historyFolder: String?
        package var storesHistory: Bool = false
        /// With this, the controller keeps a history.
        package var compare: HistoryComparer?

        package init(
            configurationFile: String?, kubeconfig: String?, context: String?, extenderListen: String?,
            extenderTLS: String?, extenderAnyClient: Bool, extenderBind: Bool, httpListen: String, portsFile: String?,
            leaseNamespace: String?, dryRun: Bool
        ) {
            self.configurationFile = configurationFile
            self.kubeconfig = kubeconfig
            self.context = context
            self.extenderListen = extenderListen
            self.extenderTLS = extenderTLS
            self.extenderAnyClient = extenderAnyClient
            self.extenderBind = extenderBind
            self.httpListen = httpListen
            self.portsFile = portsFile
            self.leaseNamespace = leaseNamespace
            self.dryRun = dryRun
        }
    }

    private let request: Request

    package init(_ request: Request) { self.request = request }

    package func run() async throws {
        var settings = try BerthConfiguration.read(
            at: self.request.configurationFile, forController: true, report: Terminal.writeError)
        let access = try ClusterAccess.find(kubeconfig: self.request.kubeconfig, context: self.request.context)
        let journal = Journal { Terminal.writeLog($0) }
        journal.log(.info, "starting", [("version", self.request.version), ("commit", self.request.commit)])
        let client = try access.client()
        let search = settings.findsPools ? PoolSearch(client, settings, journal) : nil
        settings.pools = await search?.news() ?? settings.pools
        let buying = await ConfiguredBuying(&settings, client, namespace: self.leaseNamespace(access), journal)
        let extender = self.request.extenderListen == nil ? nil : SchedulerExtender(configuration: settings)
        var options = self.options(access, buying)
        let stored: StoredHistory? =
            self.request.storesHistory ? try StoredHistory(access, namespace: options.leaseNamespace) : nil
        let comparison = try await self.comparison(settings, stored, journal)
        options.servesExtender = extender != nil
        if let keeper = comparison?.keeper {
            options.onChanges = { keeper.take($0) }
            options.onSuspensions = { keeper.take(suspensions: $0) }
        }
        let controller = Controller(client, configuration: settings, options: options, journal: journal)
        controller.metrics.set(.buildInfo, [self.request.version, self.request.commit], to: 1)
        let feed = extender.map {
            ExtenderFeed($0, from: controller, client: self.request.dryRun ? nil : client, journal)
        }
        let pages = self.guarding(
            ControllerPages(
                controller: controller, extender: extender, title: access.clusterTitle, comparison: comparison), client,
            journal)
        let ports = PortsFile(
            path: self.request.portsFile, isComplete: extender == nil ? ["http"] : ["http", "extender"])
        // Services stop in reverse order, so the controller releases the lease before the servers close their
        // connections.
        var services: [any Service] = []
        if let address = ListenAddress(self.request.httpListen) {
            var configuration = HTTPServerConfiguration(host: address.host, port: address.port)
            configuration.bodyLimit = 0
            services.append(HTTPServer(configuration, onReady: { ports.note("http", $0) }) { await pages.answer($0) })
        }
        if let extender, let address = self.request.extenderListen.flatMap(ListenAddress.init) {
            let configuration = HTTPServerConfiguration(
                host: address.host, port: address.port,
                tls: try self.request.extenderTLS.map {
                    try Self.tls(in: $0, anyClient: self.request.extenderAnyClient)
                })
            let calls = ExtenderCalls(
                extender: extender, metrics: controller.metrics,
                binder: self.request.extenderBind ? ExtenderBinder(client: client) : nil)
            services.append(
                HTTPServer(configuration, onReady: { ports.note("extender", $0) }) { await calls.answer($0) })
        }
        services.append(PortsService(ports: ports, pages: pages))
        if let address = self.request.webhookListen.flatMap(ListenAddress.init) {
            services += try AdmissionWebhook(gate: settings.placementGate).services(
                host: address.host, port: address.port, namespace: options.leaseNamespace, client: client,
                onProblem: {
                    journal.log(
                        .warning, "webhook certificate not published; new pods may get no gate", [("error", $0)])
                })
        }
        if let comparison { services.append(comparison.keeper) }
        if let feed { services.append(feed) }
        services.append(ControllerService(controller: controller))
        if let buying {
            services.append(
                SupplyService(
                    buying: buying, search: search, settings: settings, controller: controller, journal: journal))
        }
        if let queue = buying?.providers.now.notices {
            services.append(NoticeService(queue: queue, controller: controller, journal: journal))
        }
        if let prometheus = settings.prometheus {
            let pools = NodePoolBuilder(configuration: settings, topology: Topology()).pools().pools
            services.append(
                UsageService(
                    client: try prometheus.client(), controller: controller, prices: NodePrices(pools), journal: journal
                ))
        }
        try await ServiceGroup(services).runUntilSignal()
    }

    private func comparison(
        _ settings: BerthConfiguration, _ stored: StoredHistory?, _ journal: Journal
    ) async throws(InputError) -> ComparisonPages? {
        guard let compare = self.request.compare else { return nil }
        let keeper = try await HistoryKeeper(
            folder: self.request.historyFolder, stored: stored, places: !self.request.dryRun, settings: settings,
            journal: journal)
        return ComparisonPages(keeper, settings: settings, compare: compare)
    }

    /// Applies the flags to the pages, and warns if other pods can read them.
    private func guarding(_ pages: ControllerPages, _ client: KubernetesClient, _ journal: Journal) -> ControllerPages {
        var pages = pages
        pages.isDryRun = self.request.dryRun
        if self.request.authorizesPages {
            pages.access = PageAccess(client)
        } else if !["127.0.0.1", "::1", "localhost"].contains(ListenAddress(self.request.httpListen)?.host) {
            journal.log(
                .warning,
                "every client of the port can read all teams' work; close the pages with --authorize-pages "
                    + "(chart: pageAccess=authorized)", [("address", self.request.httpListen)])
        }
        return pages
    }

    private func leaseNamespace(_ access: ClusterAccess) -> String {
        self.request.leaseNamespace
            ?? (access.title == ClusterAccess.inClusterTitle ? access.namespace : "berth-system")
    }

    private func options(_ access: ClusterAccess, _ buying: ConfiguredBuying?) -> ControllerOptions {
        var options = ControllerOptions()
        options.capacity = buying?.options
        options.isDryRun = self.request.dryRun
        options.leaseNamespace = self.leaseNamespace(access)
        let host = ProcessInfo.processInfo.environment["HOSTNAME"] ?? "berth"
        options.identity = "\(host)_\(UUID().uuidString)"
        return options
    }

    /// Clients need a certificate signed by the folder's `ca.crt`, unless `anyClient` is set.
    static func tls(in folder: String, anyClient: Bool) throws -> HTTPServerConfiguration.TLS {
        .init(
            certificateChain: try InputFile.bytes(readingFrom: "\(folder)/tls.crt"),
            key: try InputFile.bytes(readingFrom: "\(folder)/tls.key"),
            clientAuthorities: anyClient ? nil : try InputFile.bytes(readingFrom: "\(folder)/ca.crt"))
    }
}

/// Runs the controller until shutdown begins.
private struct ControllerService: Service {
    let controller: Controller

    func run() async throws { try await self.controller.run() }
}

/// Writes the ports in use to `--ports-file`, once they are known and the controller and the extender are ready.
final class PortsFile: Sendable {
    private let path: String?
    private let wanted: Set<String>
    private let ports = Mutex<[String: Int]>([:])

    init(path: String?, isComplete wanted: Set<String>) {
        self.path = path
        self.wanted = wanted
    }

    func note(_ name: String, _ port: Int) { self.ports.withLock { $0[name] = port } }

    /// Writes the file if everything is ready. Returns false if the caller must try again later.
    func write(ifReady isReady: Bool) -> Bool {
        guard let path = self.path else { return true }
        let known = self.ports.withLock { $0 }
        guard isReady, Set(known.keys) == self.wanted else { return false }
        let tree = JSONTree.object(known.sorted { $0.key < $1.key }.map { .init($0.key, .integer(Int64($0.value))) })
        // The file is written atomically, because another process may be waiting to read it.
        do {
            try Data(tree.bytes).write(to: URL(filePath: path), options: .atomic)
        } catch {
            Terminal.writeError("berth: \(path): the ports file could not be written\n")
        }
        return true
    }
}

private struct PortsService: Service {
    let ports: PortsFile
    let pages: ControllerPages

    func run() async throws {
        while !Task.isCancelled, !self.ports.write(ifReady: await self.pages.isReady) {
            try? await Task.sleep(for: .milliseconds(50))
        }
        // Keep running: the service group stops all services as soon as one of them returns.
        await Task.untilCancelled()
    }
}

extension Metrics.Family {
    fileprivate static let buildInfo: Self = Self(
        "berth_build_info", .gauge, labels: ["version", "commit"], "Always 1; the labels name the running build")
}
