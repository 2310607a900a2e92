import BerthSettings
import CommandIO
import Foundation
import HTTPServing
import HTTPTransport
import KubernetesAPI
import PrometheusClient
import Testing

@testable import KubernetesClient

@Suite("A rotation of the certificate authority", .timeLimit(.minutes(5)))
final class AuthorityRotationTests {
    enum Source: CaseIterable { case pod, kubeconfigFile, kubeconfigData }

    private let folder: String = FileManager.default.temporaryDirectory.appending(path: UUID().uuidString).path
    private let old: CertificateAuthority
    private let new: CertificateAuthority
    private let serving: Task<Void, any Error>
    private let port: Int

    /// The server already has its certificate from the new authority.
    init() async throws {
        try FileManager.default.createDirectory(atPath: self.folder, withIntermediateDirectories: true)
        (self.old, self.new) = (try CertificateAuthority(), try CertificateAuthority())
        let identity: CertificateAuthority.Identity = try self.new.server()
        let (ports, sender) = AsyncStream<Int>.makeStream()
        let server: HTTPServer = HTTPServer(
            .init(host: "127.0.0.1", port: 0, tls: .init(certificateChain: identity.certificate, key: identity.key)),
            onReady: { sender.yield($0) },
            handler: { _ in .json(Array(#"{"status":"success","data":{"resultType":"vector","result":[]}}"#.utf8)) })
        self.serving = Task { try await server.run() }
        self.port = try #require(await ports.first { _ in true })
    }

    deinit {
        self.serving.cancel()
        try? FileManager.default.removeItem(atPath: self.folder)
    }

    private func publish(_ authorities: [UInt8], in source: Source, host: String = "127.0.0.1") throws {
        let field: String =
            source == .kubeconfigData
            ? "certificate-authority-data: \(Data(authorities).base64EncodedString())" : "certificate-authority: ca.crt"
        let kubeconfig: String = """
            current-context: c
            contexts: [{name: c, context: {cluster: c}}]
            clusters: [{name: c, cluster: {server: "https://\(host):\(self.port)", \(field)}}]
            """
        for (name, bytes) in [("ca.crt", authorities), ("token", Array("t".utf8)), ("config", Array(kubeconfig.utf8))] {
            try Data(bytes).write(to: URL(filePath: "\(self.folder)/\(name)"))
        }
    }

    private func client(_ source: Source) throws -> KubernetesClient {
        try self.publish(self.old.certificatePEM, in: source)
        var access: ClusterAccess = try ClusterAccess.find(
            kubeconfig: source == .pod ? nil : "\(self.folder)/config", context: nil,
            environment: ["KUBERNETES_SERVICE_HOST": "127.0.0.1", "KUBERNETES_SERVICE_PORT": "\(self.port)"],
            folder: self.folder)
        access.server.proxy = .none
        return try access.client()
    }

    private func isAnswered(_ client: KubernetesClient, _ method: String = "GET") async -> Bool {
        (try? await client.send(method, "/version")) != nil
    }

    @Test("the client trusts the new authority once it is published", arguments: Source.allCases)
    func followed(source: Source) async throws {
        let client: KubernetesClient = try self.client(source)
        #expect(await !self.isAnswered(client))
        try self.publish([], in: source)
        #expect(await !self.isAnswered(client))
        try self.publish(self.old.certificatePEM + self.new.certificatePEM, in: source)
        #expect(await self.isAnswered(client))
    }

    @Test("a write is not repeated, but the next one works")
    func write() async throws {
        let client: KubernetesClient = try self.client(.pod)
        try self.publish(self.new.certificatePEM, in: .pod)
        #expect(await [self.isAnswered(client, "PUT"), self.isAnswered(client, "PUT")] == [false, true])
    }

    @Test("the authority of a context that now names another server is not trusted")
    func otherCluster() async throws {
        let client: KubernetesClient = try self.client(.kubeconfigData)
        try self.publish(self.new.certificatePEM, in: .kubeconfigData, host: "localhost")
        #expect(await !self.isAnswered(client))
    }

    @Test("the client of Prometheus follows its caFile")
    func prometheus() async throws {
        try self.publish(self.old.certificatePEM, in: .pod)
        var settings: PrometheusSettings = PrometheusSettings(url: "https://127.0.0.1:\(self.port)")
        settings.authorityFile = "\(self.folder)/ca.crt"
        let client: PrometheusClient = try settings.client(variables: [:])
        try self.publish(self.new.certificatePEM, in: .pod)
        _ = try await client.instant("up", at: 0)
    }
}
