import CommandIO
import ControlLoop
import Controller
import FoundationEssentials
import HTTPServing
import PlanPage
import PlanReport
import Primitives
import SchedulerExtender
import SchedulingModel
import Synchronization

/// The controller's read-only HTTP pages.
struct ControllerPages: Sendable {
    let controller: Controller
    let extender: SchedulerExtender?
    /// The name of the cluster, if known.
    var title: String?
    /// Nil if every client may read every page.
    var access: PageAccess?
    var isDryRun = false
    private let comparison: ComparisonPages?
    private let documents = PageDocuments()

    init(controller: Controller, extender: SchedulerExtender?, title: String? = nil, comparison: ComparisonPages? = nil)
    {
        self.controller = controller
        self.extender = extender
        self.title = title
        self.comparison = comparison
    }

    /// Whether the controller is ready (it has a verified plan and may access the lease), and the extender, if there is
    /// one, has loaded a plan.
    var isReady: Bool {
        get async { await self.controller.isReady && self.extender?.isReady ?? true }
    }

    private var missing: String {
        get async {
            if let problem = await self.controller.leaseProblem { return "the lease cannot be taken: \(problem)" }
            return
                await self.controller.isReady ? "the extender has not loaded the plan yet" : "there is no plan yet"
        }
    }

    private var freshReport: PlanReport? {
        get async {
            await self.controller.refreshReport()
            return await self.controller.report
        }
    }

    func answer(_ request: ServedRequest) async -> ServedAnswer {
        if let answer = await self.guardedAnswer(request) { return answer }
        return await self.plainAnswer(request).gzipped(ifAccepted: request.header("Accept-Encoding"))
    }

    private func plainAnswer(_ request: ServedRequest) async -> ServedAnswer {
        guard request.method == "GET" else { return .text("only GET is supported\n", status: 405) }
        switch request.path {
        case "/healthz", "/livez": return .text("ok\n")
        case "/readyz":
            return await self.isReady ? .text("ok\n") : .text("\(await self.missing)\n", status: 503)
        case "/metrics":
            await self.controller.settleSpending()
            let counts = self.extender?.counts ?? .init()
            let isTrusted: Bool = await self.access?.mayReadAllMetrics(request) ?? true
            let text: String = isTrusted ? self.controller.metrics.text() : self.controller.metrics.openText()
            return .init(
                headers: [("Content-Type", "text/plain; version=0.0.4")],
                body: .bytes(Array(text.utf8) + Array(Self.text(counts).utf8)))
        case "/": return await self.page()
        case "/page.json": return await self.pageDocument(unless: request.header("If-None-Match"))
        case "/plan":
            guard let report = await self.freshReport else { return .text("no plan yet\n", status: 503) }
            return .json(Array(report.json().utf8))
        case "/queue", "/queue.json": return await self.queue(request)
        case let path where ComparisonPages.paths.contains(path):
            return await self.comparison?.answer(path) ?? .text("this controller keeps no history\n", status: 404)
        default:
            let prefix = "/explain/"
            guard let target = URLComponents(string: request.target), target.path.hasPrefix(prefix) else {
                return .text("not found\n", status: 404)
            }
            let namespace = target.queryItems?.first { $0.name == "namespace" }?.value
            return await self.explain(String(target.path.dropFirst(prefix.count)), in: namespace)
        }
    }

    /// - Parameter isConfined: Whether the client may read only the namespace that the request names.
    func queue(_ request: ServedRequest, isConfined: Bool = false) async -> ServedAnswer {
        guard var report = await self.freshReport else { return .text("no plan yet\n", status: 503) }
        report.fleet = await self.controller.fleet()
        let namespace = Self.namespace(ofQueue: request)
        if isConfined { report = report.confined(to: namespace ?? "") }
        guard request.path == "/queue" else { return .json(Array(report.queueJSON(in: namespace).utf8)) }
        return .text(self.note + report.queueTable(in: namespace))
    }

    /// The namespace whose queue the request asks for; nil for all namespaces, and for other requests.
    static func namespace(ofQueue request: ServedRequest) -> String? {
        guard ["/queue", "/queue.json"].contains(request.path) else { return nil }
        let namespace = URLComponents(string: request.target)?.queryItems?.first { $0.name == "namespace" }?.value
        return namespace == "" ? nil : namespace
    }

    // MARK: The page

    private static let refresh = PageRefresh(url: "page.json", everySeconds: 5)

    private func page() async -> ServedAnswer {
        guard let document = await self.newestDocument else {
            return .text("no plan yet: reload this page in a few seconds\n", status: 503)
        }
        return .page(
            PlanPage.html(document: document.text, linksComparison: self.comparison != nil, isDryRun: self.isDryRun))
    }

    /// - Parameter known: The version that the browser already has, as an entity tag.
    private func pageDocument(unless known: String?) async -> ServedAnswer {
        guard let document = await self.newestDocument else { return .text("no plan yet\n", status: 503) }
        let tag = "\"\(document.version)\""
        var answer = known == tag ? ServedAnswer(status: 304, body: .bytes([])) : .json(Array(document.text.utf8))
        answer.headers += [("ETag", tag), ("Cache-Control", "no-store"), ("X-Content-Type-Options", "nosniff")]
        return answer
    }

    private var newestDocument: PageDocument? {
        get async {
            await self.controller.refreshReport()
            await self.controller.refreshActivity()
            guard let cycle = await self.controller.published?.cycle, var report = await self.controller.report else {
                return nil
            }
            var operations = await self.controller.operations
            operations.past = await self.comparison?.keeper.use()
            let now = Int64(Date().timeIntervalSince1970)
            let fleet = await self.controller.fleet()
            let key = PageDocuments.Key(
                cycle: cycle, minute: now / 60, activityRevision: operations.activity.revision,
                leader: operations.leader, history: operations.past?.span, orders: fleet.orders(besides: []))
            if let known = self.documents.document(for: key) { return known }
            report.operations = operations
            report.savings = await self.controller.savings()
            report.fleet = fleet
            let document = report.pageDocument(title: self.title, atSeconds: now, refresh: Self.refresh)
            self.documents.keep(document, for: key)
            return document
        }
    }

    // MARK: Explanations

    private var note: String { self.isDryRun ? DryRunNote.text : "" }

    /// A response header with the number of pending pods in the plan, and of the workloads that Kueue holds.
    static let pendingHeader = "Berth-Pending-Pods"

    /// - Parameter name: The name of a node, or of a pod or group in a form that `PlanReport.subjects(called:in:)`
    ///   accepts.
    /// - Parameter isConfined: Whether the client may ask only about the pods and gangs of `namespace`.
    func explain(_ name: String, in namespace: String?, isConfined: Bool = false) async -> ServedAnswer {
        guard var report = await self.freshReport else { return .text("no plan yet\n", status: 503) }
        if isConfined {
            report = report.confined(to: namespace ?? "")
        } else {
            report.fleet = await self.controller.fleet()
        }
        let stops: String? = await self.stops(of: name, in: namespace, isConfined: isConfined)
        func explained(_ text: String) -> ServedAnswer {
            var answer = ServedAnswer.text(self.note + text + (stops.map { "\n" + $0 } ?? ""))
            answer.headers.append((Self.pendingHeader, String(report.plan.pending.count + report.heldByKueueCount)))
            return answer
        }
        if !isConfined, let node = report.nodeName(in: name) {
            return report.explanation(ofNode: node).map(explained)
                ?? .text(SafeText.lines(["no node \(node) in the newest plan"]), status: 404)
        }
        if !isConfined, !name.contains("/"), let text = report.explanation(ofNode: NodeName(name)) {
            return explained(text)
        }
        // `a/b` can mean something in the namespace `a`, whatever `namespace` is.
        let subjects = report.subjects(called: name, in: namespace).filter { !isConfined || $0.namespace == namespace }
        let ownName = "\(namespace ?? "")/\(name.split(separator: "/", maxSplits: 1).last ?? "")"
        let queued = report.explanation(ofQueued: isConfined ? ownName : name, in: namespace)
        if let queued, subjects.isEmpty { return explained(queued) }
        guard let subject = subjects.first else {
            if let stops { return .text(stops) }
            let message = report.notFound(name, in: namespace, looksElsewhere: !isConfined)
            return .text(SafeText.lines([message]), status: 404)
        }
        guard subjects.count == 1 else {
            let names = subjects.prefix(4).map(\.name).joined(separator: ", ")
            return .text(SafeText.lines(["\(name) could mean \(names)\(subjects.count > 4 ? ", …" : "")"]), status: 404)
        }
        return explained((queued.map { $0 + "\n" } ?? "") + report.explanation(of: subject))
    }

    private func stops(of name: String, in namespace: String?, isConfined: Bool) async -> String? {
        guard let question = StopQuestion(name, in: namespace), !isConfined || question.namespace == namespace else {
            return nil
        }
        await self.controller.refreshActivity()
        let log: ActivityLog =
            isConfined
            ? ActivityLog(await self.controller.stopsForTenants[namespace ?? ""] ?? [])
            : await self.controller.operations.activity
        return question.answer(from: log, atSeconds: Int64(Date().timeIntervalSince1970))
    }

    private static func text(_ counts: SchedulerExtender.Counts) -> String {
        """
        # HELP berth_extender_sampled_requests_total Filter calls without the planned node: kube-scheduler samples
        # TYPE berth_extender_sampled_requests_total counter
        berth_extender_sampled_requests_total \(counts.sampled)
        # HELP berth_extender_stranger_pods_total Pods in calls that the plan does not know, each once per plan
        # TYPE berth_extender_stranger_pods_total counter
        berth_extender_stranger_pods_total \(counts.unknownPods)
        # HELP berth_extender_refused_bindings_total Bindings that kube-scheduler requested and Berth refused
        # TYPE berth_extender_refused_bindings_total counter
        berth_extender_refused_bindings_total \(counts.refusedBindings)

        """
    }
}

extension ServedAnswer {
    static func page(_ html: String) -> ServedAnswer {
        ServedAnswer(
            headers: [
                ("Content-Type", "text/html; charset=utf-8"), ("Cache-Control", "no-store"),
                ("X-Content-Type-Options", "nosniff"), ("X-Frame-Options", "DENY"), ("Referrer-Policy", "no-referrer"),
            ],
            body: .bytes(Array(html.utf8)))
    }
}

/// Caches the web page's data for the newest plan, so that all browsers share one copy.
private final class PageDocuments: Sendable {
    struct Key: Equatable {
        let cycle: UInt64
        /// Machines cost money also while no plan changes.
        let minute: Int64
        let activityRevision: Int
        let leader: String?
        let history: Range<Int64>?
        let orders: [MachineOrder]
    }

    private let newest = Mutex<(key: Key, document: PageDocument)?>(nil)

    func document(for key: Key) -> PageDocument? { self.newest.withLock { $0?.key == key ? $0?.document : nil } }

    func keep(_ document: PageDocument, for key: Key) { self.newest.withLock { $0 = (key, document) } }
}
