import Controller
import FakeKubernetesAPI
import HTTPServing
import HTTPTransport
import KubernetesAPI
import KubernetesClient
import Synchronization
import Testing

@testable import CommandIO
@testable import ControllerServices
@testable import Inspection

@Suite("Who may read the plan")
struct PageAccessTests {
    /// The namespaces `ml` and `web`, each with the pending pod `p` of the gang `g`.
    private struct World {
        let transport = InProcessTransport(FakeAPIServer(now: { 1_764_000_000 }))
        var client: KubernetesClient { KubernetesClient(transport: self.transport) }

        init() async throws {
            for namespace in ["ml", "web"] {
                try await self.create("v1", "namespaces", ["metadata": ["name": .string(namespace)]])
                let text = Manifest.pod("p", gpus: "1", annotations: #"{"berth.dev/pod-group":"g"}"#)
                var pod = try #require(JSONTree(parsing: text))
                pod[path: ["metadata", "namespace"]] = .string(namespace)
                try await self.create("v1", "pods", pod, in: namespace)
            }
            let rule: JSONTree = ["apiGroups": [""], "resources": ["pods"], "verbs": ["list"]]
            try await self.create(Self.rbac, "clusterroles", ["metadata": ["name": "lister"], "rules": [rule]])
            let scraping: JSONTree = ["nonResourceURLs": ["/metrics"], "verbs": ["get"]]
            try await self.create(Self.rbac, "clusterroles", ["metadata": ["name": "scraper"], "rules": [scraping]])
        }

        private static let rbac = "rbac.authorization.k8s.io/v1"

        private func create(
            _ version: String, _ plural: String, _ object: JSONTree, in place: String? = nil
        ) async throws {
            try await self.client.create(
                object, in: ResourcePath(apiVersion: version, plural: plural, namespace: place))
        }

        /// Adds a half-used node, which the overdue pod `web/large` reserves.
        func addReservation() async throws {
            try await self.create("v1", "nodes", try #require(JSONTree(parsing: Manifest.node("n"))))
            for (name, gpus, more) in [
                ("runs", "4", #""nodeName":"n","#), ("large", "8", #""schedulerName":"berth","#),
            ] {
                var pod = try #require(JSONTree(parsing: Manifest.pod(name, gpus: gpus, more: more)))
                pod[path: ["metadata", "namespace"]] = "web"
                try await self.create("v1", "pods", pod, in: "web")
            }
        }

        /// The token of a new service account that may list the pods of a namespace, or else of all.
        func token(_ name: String, listingIn namespace: String?, role: String = "lister") async throws -> String {
            let metadata: JSONTree = ["name": .string(name)]
            try await self.create("v1", "serviceaccounts", ["metadata": metadata], in: "ml")
            let binding: JSONTree = [
                "metadata": metadata,
                "roleRef": ["apiGroup": "rbac.authorization.k8s.io", "kind": "ClusterRole", "name": .string(role)],
                "subjects": [["kind": "ServiceAccount", "name": .string(name), "namespace": "ml"]],
            ]
            try await self.create(
                Self.rbac, namespace == nil ? "clusterrolebindings" : "rolebindings", binding, in: namespace)
            let answer = try await self.client.send(
                "POST", "/api/v1/namespaces/ml/serviceaccounts/\(name)/token", body: ["spec": [:]])
            return try #require(answer.root["status"]?["token"]?.string)
        }

        func withPages(_ body: (ControllerPages) async throws -> Void) async throws {
            var options = ControllerOptions()
            options.isDryRun = true
            let controller = Controller(self.client, options: options)
            let running = Task { try await controller.run() }
            defer { running.cancel() }
            for _ in 0..<60_000 where await !controller.isReady { try await Task.sleep(for: .milliseconds(10)) }
            var pages = ControllerPages(controller: controller, extender: nil)
            (pages.access, pages.isDryRun) = (PageAccess(self.client), true)
            try await body(pages)
        }
    }

    /// Passes requests to the pages, as from another pod.
    private struct PageTransport: HTTPTransport {
        let pages: ControllerPages

        func send(_ request: HTTPRequest) async throws(HTTPTransportError) -> HTTPResponse {
            let fields = request.headers.fields.map { (name: $0.name, value: $0.value) }
            let answer = await self.pages.answer(ServedRequest(method: "GET", target: request.target, headers: fields))
            var headers = HTTPHeaders()
            for (name, value) in answer.headers { headers.add(name, value) }
            guard case .bytes(let bytes) = answer.body else { throw HTTPTransportError(.connectionLost) }
            let chunk = Mutex<[UInt8]?>(bytes)
            return HTTPResponse(
                status: answer.status, headers: headers,
                body: HTTPBody { () throws(HTTPTransportError) in chunk.withLock { $0.take() } })
        }
    }

    /// An API server that can stop answering.
    private final class SilentTransport: HTTPTransport {
        let isSilent: Atomic<Bool> = Atomic(false)
        private let server: InProcessTransport

        init(_ server: InProcessTransport) { self.server = server }

        func send(_ request: HTTPRequest) async throws(HTTPTransportError) -> HTTPResponse {
            guard self.isSilent.load(ordering: .relaxed) else { return try await self.server.send(request) }
            try? await Task.sleep(for: .seconds(3600))
            throw HTTPTransportError(.connectionLost)
        }
    }

    @Test("a node's explanation has the exit status of any other, which says that pods are pending")
    func nodeStatus() async throws {
        let world = try await World()
        try await world.client.create(
            ["metadata": ["name": "n"]], in: ResourcePath(apiVersion: "v1", plural: "nodes", namespace: nil))
        try await world.withPages { pages in
            var pages = pages
            pages.access = nil
            let response = await RemoteExplanation.ask(PageTransport(pages: pages), "node/n", at: "http://c")
            #expect(response.standardOutput.contains("Node n\n") && response.status == .somethingPending)
        }
    }

    @Test("probes and metrics always answer; the rest needs port-forward, or the right to list the pods in question")
    func statuses() async throws {
        let world = try await World()
        let tokens = [
            nil, "wrong", try await world.token("team", listingIn: "ml"),
            try await world.token("admin", listingIn: nil),
        ]
        let table: [(target: String, statuses: [Int])] = [
            ("/healthz", [200, 200, 200, 200]), ("/readyz", [200, 200, 200, 200]), ("/metrics", [200, 200, 200, 200]),
            ("/", [401, 401, 403, 200]), ("/page.json", [401, 401, 403, 200]),
            ("/plan?namespace=ml", [401, 401, 403, 200]), ("/explain/ml/p", [401, 401, 200, 200]),
            ("/explain/gang/g?namespace=ml", [401, 401, 200, 200]), ("/explain/ml/none", [401, 401, 404, 404]),
            ("/explain/web/p", [401, 401, 403, 200]), ("/explain/web/none", [401, 401, 403, 404]),
            ("/queue?namespace=ml", [401, 401, 200, 200]), ("/queue.json?namespace=web", [401, 401, 403, 200]),
            ("/?namespace=ml", [401, 401, 403, 200]), ("/page.json?namespace=ml", [401, 401, 403, 200]),
            ("/history", [401, 401, 403, 404]), ("/compare?namespace=ml", [401, 401, 403, 404]),
            ("/queue", [401, 401, 403, 200]), ("/queue?namespace=", [401, 401, 403, 200]),
            ("/explain/web/p?namespace=ml", [401, 401, 404, 200]), ("/explain/p", [401, 401, 403, 404]),
        ]
        try await world.withPages { pages in
            for (target, expected) in table {
                var statuses: [Int] = []
                for token in tokens {
                    let headers = token.map { [(name: "Authorization", value: "Bearer \($0)")] } ?? []
                    statuses.append(await pages.answer(.init(method: "GET", target: target, headers: headers)).status)
                }
                #expect(statuses == expected, "\(target)")
                var forwarded = ServedRequest(method: "GET", target: target)
                forwarded.isFromLoopback = true
                #expect(await pages.answer(forwarded).status == expected.last, "\(target)")
            }
        }
    }

    @Test(
        "a reader of one namespace learns the number of the workloads ahead, and not their names or owners",
        arguments: [
            ("/explain/ml/p", "reserved for a workload of another namespace, which"),
            ("/explain/ml/p", "ahead     a workload of another namespace"),
            ("/queue.json?namespace=ml", "ml/g"),
        ])
    func namesAhead(target: String, words: String) async throws {
        let world = try await World()
        try await world.addReservation()
        let tokens = [try await world.token("team", listingIn: "ml"), try await world.token("admin", listingIn: nil)]
        try await world.withPages { pages in
            var texts: [String] = []
            for token in tokens {
                let request = ServedRequest(
                    method: "GET", target: target, headers: [("Authorization", "Bearer \(token)")])
                guard case .bytes(let bytes) = await pages.answer(request).body else { continue }
                texts.append(String(decoding: bytes, as: UTF8.self))
            }
            #expect(texts.first?.contains(words) == true, "\(texts)")
            #expect(texts.map { $0.contains("web") } == [false, true], "\(texts)")
        }
    }

    /// Adds series about a team and about dollars, and returns those of them that the token gets.
    private static func scrape(_ pages: ControllerPages, _ token: String?) async -> [String] {
        let (metrics, names): (Metrics, [String]) = (pages.controller.metrics, ["berth_a", "berth_b_usd_total"])
        metrics.set(Metrics.Family(names[0], .gauge, labels: ["tenant"], "A new label"), ["web"], to: 1)
        metrics.set(Metrics.Family(names[1], .counter, "Dollars"), to: 1)
        let headers: [(name: String, value: String)] = token.map { [("Authorization", "Bearer \($0)")] } ?? []
        let answer: ServedAnswer = await pages.answer(.init(method: "GET", target: "/metrics", headers: headers))
        guard case .bytes(let bytes) = answer.body else { return [] }
        let text: String = String(decoding: bytes, as: UTF8.self)
        #expect(answer.status == 200 && text.contains("berth_synced 1"))
        return names.filter { text.contains("# TYPE \($0) ") }
    }

    @Test("series about teams and dollars need a token that may get /metrics or list all pods")
    func metrics() async throws {
        let world = try await World()
        let tokens: [String?] = [
            nil, "wrong", try await world.token("team", listingIn: "ml"),
            try await world.token("local", listingIn: "ml", role: "scraper"),
            try await world.token("admin", listingIn: nil),
            try await world.token("prometheus", listingIn: nil, role: "scraper"),
        ]
        try await world.withPages { pages in
            var counts: [Int] = []
            for token in tokens { counts.append(await Self.scrape(pages, token).count) }
            #expect(counts == [0, 0, 0, 0, 2, 2])
        }
    }

    @Test("Prometheus keeps its series while tokens cannot be checked, and loses them with its right")
    func metricsWithoutReviews() async throws {
        let world = try await World()
        let token: String = try await world.token("prometheus", listingIn: nil, role: "scraper")
        let transport: SilentTransport = SilentTransport(world.transport)
        try await world.withPages { pages in
            var pages: ControllerPages = pages
            pages.access = PageAccess(KubernetesClient(transport: transport))
            #expect(await Self.scrape(pages, token).count == 2)
            try await world.client.delete(
                ResourcePath(
                    apiVersion: "rbac.authorization.k8s.io/v1", plural: "clusterrolebindings", name: "prometheus"))
            transport.isSilent.store(true, ordering: .relaxed)
            #expect(await Self.scrape(pages, token).count == 2)
            #expect(await Self.scrape(pages, "unknown").isEmpty)
            transport.isSilent.store(false, ordering: .relaxed)
            #expect(await Self.scrape(pages, token).isEmpty)
        }
    }

    @Test("berth explain tells an administrator who got a stopped job's GPUs, from Berth's own record")
    func stopsForAdministrator() async throws {
        let world = try await World()
        try await world.client.create(
            ["metadata": ["name": "berth-system"]], in: ResourcePath(apiVersion: "v1", plural: "namespaces"))
        let stop: String =
            #"[{"time":1000,"kind":"evicted","subjects":["ml/gone-0"],"reason":"a higher priority","#
            + #""namespace":"ml","workload":"gone","receiver":"web/urgent"}]"#
        try await world.client.create(
            ["metadata": ["name": "berth-controller-activity"], "data": ["entries": .string(stop)]],
            in: ResourcePath(apiVersion: "v1", plural: "configmaps", namespace: "berth-system"))
        let request: PlanRun.Request = PlanRun.Request(explain: "job/gone", explainNamespace: "ml", atSeconds: 2000)
        let response: CommandResponse = try await LivePlan(run: PlanRun(request: request)).respond(from: world.client)
        #expect(response.standardOutput.contains("went to  web/urgent"), "\(response)")
    }

    @Test("the pages stay closed if the controller may not check tokens")
    func withoutReviews() async throws {
        let world = try await World()
        let token = try await world.token("admin", listingIn: nil)
        try await world.withPages { pages in
            var pages = pages
            pages.access = PageAccess(KubernetesClient(transport: world.transport, credentials: StaticToken(token)))
            let request = ServedRequest(method: "GET", target: "/plan", headers: [("Authorization", "Bearer \(token)")])
            #expect(await pages.answer(request).status == 503)
        }
    }

    @Test("berth explain sends its token when the controller asks for one, and is told of the dry run")
    func explainWithToken() async throws {
        let world = try await World()
        let token = try await world.token("team", listingIn: "ml")
        try await world.withPages { pages in
            let transport = PageTransport(pages: pages)
            let answer = await RemoteExplanation.ask(transport, "g", in: "ml", at: "http://c") { "Bearer \(token)" }
            #expect(answer.standardOutput.hasPrefix("Dry run:") && answer.standardOutput.contains("Gang ml/g"))
            let refused = await RemoteExplanation.ask(transport, "g", in: "ml", at: "http://c")
            #expect(refused.status == .unavailable && refused.standardError.contains("kubectl port-forward"))
        }
    }

    @Test("the explanation of a node begins with the dry run too", arguments: ["node/n", "n"])
    func nodeInDryRun(name: String) async throws {
        let world = try await World()
        try await world.addReservation()
        let token = try await world.token("admin", listingIn: nil)
        try await world.withPages { pages in
            let transport = PageTransport(pages: pages)
            let answer = await RemoteExplanation.ask(transport, name, at: "http://c") { "Bearer \(token)" }
            #expect(answer.standardOutput.hasPrefix("Dry run:") && answer.standardOutput.contains("Node n\n"))
        }
    }

    @Test("a user who may not read the installed settings gets a warning")
    func forbiddenSettings() async throws {
        let world = try await World()
        let token = try await world.token("viewer", listingIn: nil)
        let client = KubernetesClient(transport: world.transport, credentials: StaticToken(token))
        let settings = try await LiveSettings(nil, client)
        #expect(settings.warnings.first?.hasPrefix("warning: the installed settings cannot be read") == true)
    }

    @Test("a user with rights in one namespace gets what the controller has reported there", arguments: ["g", "ml/p"])
    func explainInOneNamespace(name: String) async throws {
        let world = try await World()
        let condition: JSONTree = ["type": "berth.dev/Placed", "status": "False", "message": "NoNodes: none"]
        try await world.client.patch(
            ResourcePath.pod("ml", "p").subresource("status"), .merge, ["status": ["conditions": [condition]]])
        let token = try await world.token("team", listingIn: "ml")
        let client = KubernetesClient(transport: world.transport, credentials: StaticToken(token))
        func explain(_ name: String, in namespace: String) async throws -> CommandResponse {
            try await LivePlan(run: PlanRun(request: .init(explain: name, explainNamespace: namespace)))
                .respond(from: client)
        }
        let response = try await explain(name, in: "ml")
        #expect(response.status == .somethingPending && response.standardOutput.contains("  p  NoNodes: none\n"))
        #expect(try await explain("none", in: "ml").status == .badInput)
        #expect(try await explain("g", in: "web").status == .unavailable)
        #expect(try await explain("web/g", in: "web").status == .unavailable)
    }
}
