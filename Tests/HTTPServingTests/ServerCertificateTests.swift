import HTTPServing
import HTTPTransport
import Testing

@testable import FakeAPIServerCommand

@Suite("The HTTP server's certificates", .timeLimit(.minutes(5)))
struct ServerCertificateTests {
    @Test("if certificates are required, only a client certificate from the authority reaches the handler")
    func required() async throws {
        let (authority, other) = (try CertificateAuthority(), try CertificateAuthority())
        let server = try authority.server()
        let tls = HTTPServerConfiguration.TLS(
            certificateChain: server.certificate, key: server.key, clientAuthorities: authority.certificatePEM)
        let clients: [(identity: CertificateAuthority.Identity?, answer: String?)] = [
            (nil, nil), (try other.client(user: "joe", groups: []), nil), (server, nil),
            (try authority.client(user: "jane", groups: []), "jane"),
        ]
        try await Serving.run(
            { $0.tls = tls }, handler: { .text($0.clientCertificate.flatMap(ClientCertificate.user)?.name ?? "none") },
            onPort: { port in
                for (identity, expected) in clients {
                    var tls = CurlTLS(authorities: authority.certificatePEM)
                    (tls.clientCertificate, tls.clientKey) = (identity?.certificate, identity?.key)
                    let transport = try CurlTransport(
                        configuration: CurlConfiguration(server: "https://127.0.0.1:\(port)", tls: tls, proxy: .none))
                    let body = try? await transport.send(HTTPRequest(target: "/")).body.collect(upTo: 100)
                    #expect(body.map { String(decoding: $0, as: UTF8.self) } == expected)
                }
            })
    }

    @Test("unusable certificates are an error that says which ones")
    func unusable() async throws {
        let authority = try CertificateAuthority()
        let (server, other) = (try authority.server(), try authority.server())
        let cases: [(HTTPServerConfiguration.TLS, String)] = [
            (.init(certificateChain: [], key: []), "the TLS certificate and key"),
            (.init(certificateChain: server.certificate, key: other.key), "the TLS certificate and key"),
            (.init(certificateChain: server.certificate, key: server.key, clientAuthorities: []), "the client auth"),
        ]
        for (tls, reason) in cases {
            let error = await #expect(throws: ListeningError.self) {
                try await HTTPServer(.init(host: "127.0.0.1", port: 0, tls: tls)) { _ in .text("") }.run()
            }
            #expect(error?.reason.hasPrefix(reason) == true)
        }
    }
}
