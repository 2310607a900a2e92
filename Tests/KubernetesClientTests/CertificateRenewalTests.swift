import Foundation
import HTTPTransport
import Synchronization
import Testing

@testable import KubernetesClient

@Suite("Client certificates that are replaced while the program runs")
struct CertificateRenewalTests {
    private func pair(_ name: String) throws -> ClientCertificate {
        try #require(ClientCertificate(certificate: Array("cert \(name)".utf8), key: Array("key \(name)".utf8)))
    }

    @Test("an exec plugin's certificate is renewed when it has expired, and after a 401")
    func exec() async throws {
        let folder = try CredentialTests().folder()
        defer { try? FileManager.default.removeItem(at: folder) }
        let path = folder.appendingPathComponent("plugin").path
        // The first certificate has already expired when the plugin prints it.
        let script = """
            #!/bin/sh
            echo x >> '\(folder.path)/runs'
            n=$(wc -l < '\(folder.path)/runs' | tr -d ' ')
            [ "$n" = 1 ] && year=2001 || year=2999
            echo '{"kind":"ExecCredential","status":{"clientCertificateData":"cert '$n'","clientKeyData":"key '$n'",\
            "expirationTimestamp":"'$year'-01-01T00:00:00Z"}}'
            """
        try install(script: script, at: path)
        let config = try Kubeconfig(CredentialTests.config(user: "{exec: {command: \(path)}}"))
        let access = try ClusterAccess(config, environment: ["PATH": "/usr/bin:/bin"])
        let plugin = try #require(access.credentials as? ExecPlugin)
        #expect(access.server.tls.client == (try self.pair("1")))
        #expect(try await plugin.authorization() == nil)
        #expect(plugin.clientCertificate == (try self.pair("2")))
        _ = try await plugin.authorization()
        #expect(plugin.clientCertificate == (try self.pair("2")))
        #expect(await plugin.renew())
        _ = try await plugin.authorization()
        #expect(plugin.clientCertificate == (try self.pair("3")))
    }

    @Test("certificate files are read again after a minute, but not while they are being replaced")
    func files() throws {
        let elapsed = Mutex(Duration.zero)
        let start = ContinuousClock.now
        let old = try self.pair("1")
        let new = try self.pair("2")
        let found = Mutex<[ClientCertificate?]>([])
        let files = ClientCertificateFiles(old, now: { start + elapsed.withLock { $0 } }) {
            found.withLock { $0.removeFirst() }
        }
        elapsed.withLock { $0 = .seconds(59) }
        #expect(files.clientCertificate == old)
        for (seconds, read, expected) in [(60, [old, new], old), (120, [nil], old), (180, [new, new], new)] {
            elapsed.withLock { $0 = .seconds(seconds) }
            found.withLock { $0 = read }
            #expect(files.clientCertificate == expected)
        }
    }
}
