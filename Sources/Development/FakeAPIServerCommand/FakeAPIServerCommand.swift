import ArgumentParser
import FakeKubernetesAPI
import FoundationEssentials
import Glibc
import HTTPServing
import HTTPTransport
import KubernetesAPI
import Services
import Synchronization

/// A Kubernetes API server with its state in memory, for demos and tests. `docs/designs/fake-apiserver.md` lists
/// what it supports.
@main
struct FakeAPIServerCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "fake-apiserver",
        abstract: "A Kubernetes API server with its state in memory, for Berth's demo and tests.")

    @Option(help: "The port on 127.0.0.1; 0 selects a free one.")
    var port = 0

    @Option(help: "File for a kubeconfig, written once the server accepts requests.")
    var kubeconfig: String?

    @Option(parsing: .upToNextOption, help: "Files with initial objects, JSON or YAML.")
    var load: [String] = []

    @Option(help: "Initial nodes, COUNTxNAME:GPUS, such as 4xgpu:8. May be repeated.")
    var nodes: [String] = []

    @Flag(help: "Simulate kubelets that run bound pods.")
    var kubelets = false

    @Flag(help: "Simulate the garbage collector: delete objects whose owners do not exist, also those from --load.")
    var garbageCollector = false

    @Flag(help: "Simulate Cluster API: MachineDeployments get Machines, and these become nodes.")
    var machines = false

    @Flag(help: "Simulate Karpenter: each NodeClaim gets a machine, and this becomes a node.")
    var karpenter = false

    @Flag(help: "Simulate a scheduler that binds pods of default-scheduler to the first node with enough capacity.")
    var scheduler = false

    @Option(help: "An extender that chooses the node for the simulated scheduler: http://HOST:PORT.")
    var extender: String?

    @Flag(
        help: "Serve PodGroups and Workloads of scheduling.k8s.io/v1alpha2, as a real server with feature gates does.")
    var podGroups = false

    @Flag(help: "Define PodGroups of scheduling.x-k8s.io/v1alpha1, as the coscheduling plugin's installation does.")
    var coscheduling = false

    @Flag(
        help: """
            Serve HTTPS with a new certificate authority. The kubeconfig gets an administrator's certificate; other \
            clients may do what RBAC allows.
            """)
    var tls = false

    @Option(help: "A file with rules, JSON or YAML, that make requests fail. POST /fake/faults changes them.")
    var faults: String?

    func run() async throws {
        var server = FakeAPIServer(now: { Int64(Date().timeIntervalSince1970) })
        if self.coscheduling {
            server.define(group: "scheduling.x-k8s.io", version: "v1alpha1", plural: "podgroups", kind: "PodGroup")
        }
        if self.machines { server.serveClusterAPI() }
        if self.karpenter { server.serveKarpenter() }
        if self.podGroups { server.servePodGroups() }
        let objects = try self.nodes.flatMap(FakeObjects.nodes) + self.load.flatMap(FakeObjects.load)
        do { try server.restore(objects) } catch { throw ValidationError("--load: \(error)") }
        let authority = try self.tls ? CertificateAuthority() : nil
        server.trustsRemoteUserHeaders = authority != nil
        let access = try authority.map {
            FakeObjects.Access(
                authority: $0.certificatePEM,
                client: try $0.client(user: "kubernetes-admin", groups: ["system:masters"]))
        }
        let transport = InProcessTransport(server)
        let faulty = RuledFaultTransport(transport, rules: try self.faults.map(FakeObjects.faults) ?? FaultRules())
        let kubeconfig = self.kubeconfig
        let http = HTTPServer(
            HTTPServerConfiguration(host: "127.0.0.1", port: self.port, tls: try authority.map(Self.tls)),
            onReady: { port in
                let address = "\(access == nil ? "http" : "https")://127.0.0.1:\(port)"
                print("fake-apiserver: \(address)")
                // Output to a file or pipe would otherwise stay in the buffer until it is full.
                _ = fflush(nil)
                if let kubeconfig { FakeObjects.writeKubeconfig(to: kubeconfig, address: address, access) }
            }, handler: { await Self.answer($0, faulty, asksForCredentials: access != nil) })
        let world = FakeWorld(
            transport: transport, runsKubelets: self.kubelets, makesMachines: self.machines,
            runsKarpenter: self.karpenter,
            collectsGarbage: self.garbageCollector,
            scheduler: self.scheduler
                ? FakeScheduler(transport: transport, extender: try self.extenderTransport()) : nil)
        try await ServiceGroup([http, world]).runUntilSignal()
    }

    static func tls(_ authority: CertificateAuthority) throws -> HTTPServerConfiguration.TLS {
        let server = try authority.server()
        return .init(
            certificateChain: server.certificate, key: server.key, clientAuthorities: authority.certificatePEM,
            admitsAnonymousClients: true)
    }

    private func extenderTransport() throws -> (any HTTPTransport)? {
        try self.extender.map { try CurlTransport(configuration: CurlConfiguration(server: $0, proxy: .none)) }
    }

    /// Passes a request from a socket to the server behind `transport`.
    static func answer(
        _ request: ServedRequest, _ transport: RuledFaultTransport, asksForCredentials: Bool
    ) async -> ServedAnswer {
        var headers = HTTPHeaders()
        // The identity comes from the TLS connection. Identity headers from the client are dropped.
        for (name, value) in request.headers where !name.lowercased().hasPrefix("x-remote-") {
            headers.add(name, value)
        }
        if let user = request.clientCertificate.flatMap(ClientCertificate.user) {
            headers.add("X-Remote-User", user.name)
            for group in user.groups { headers.add("X-Remote-Group", group) }
        }
        // Send an invalid credential, because the fake server treats a request without any as the administrator's.
        if asksForCredentials, headers["Authorization"] == nil, headers["X-Remote-User"] == nil {
            headers.add("Authorization", "none")
        }
        do throws(HTTPTransportError) {
            let response = try await transport.send(
                HTTPRequest(method: request.method, target: request.target, headers: headers, body: request.body))
            let reader = BodyReader(response.body)
            return ServedAnswer(
                status: response.status, headers: response.headers.fields.map { ($0.name, $0.value) },
                body: .stream { try await reader.next() })
        } catch {
            return ServedAnswer(body: .lost)
        }
    }
}

/// Reads a body chunk by chunk, so that it can be forwarded.
private actor BodyReader {
    private let body: HTTPBody
    private var iterator: HTTPBody.AsyncIterator

    init(_ body: HTTPBody) {
        self.body = body
        self.iterator = body.makeAsyncIterator()
    }

    func next() async throws -> [UInt8]? {
        var iterator = self.iterator
        defer { self.iterator = iterator }
        return try await iterator.next(isolation: self)
    }
}

/// Simulates what happens in a cluster by itself: kubelets, a scheduler and the passage of time.
private struct FakeWorld: Service {
    let transport: InProcessTransport
    let runsKubelets: Bool
    let makesMachines: Bool
    let runsKarpenter: Bool
    let collectsGarbage: Bool
    let scheduler: FakeScheduler?

    func run() async throws {
        let kubelets = Mutex(SimulatedKubelets())
        let machines = Mutex(SimulatedMachines())
        let karpenter = Mutex(SimulatedKarpenter())
        let collector = Mutex(SimulatedGarbageCollector())
        while !Task.isCancelled {
            self.transport.withServer { server in
                if self.makesMachines { machines.withLock { $0.step(&server) } }
                if self.runsKarpenter { karpenter.withLock { $0.step(&server) } }
                if self.runsKubelets { kubelets.withLock { $0.step(&server) } }
                if self.collectsGarbage { collector.withLock { $0.step(&server) } }
            }
            await self.scheduler?.step()
            try? await Task.sleep(for: .milliseconds(100))
        }
        // Open watches would delay the shutdown.
        self.transport.endWatches()
    }
}
