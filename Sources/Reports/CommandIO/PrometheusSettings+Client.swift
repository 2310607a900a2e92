package import BerthSettings
import FoundationEssentials
import HTTPTransport
package import PrometheusClient

extension PrometheusSettings {
    /// - Parameter variables: The environment variables, which may contain a token or a password.
    package func client(
        variables: [String: String] = ProcessInfo.processInfo.environment
    ) throws(InputError) -> PrometheusClient {
        let address = self.url.lowercased()
        // These two messages do not repeat the address, because it may contain a token.
        guard !self.url.contains("?") else {
            throw InputError(
                path: "prometheus", found: "a query in the address",
                expected: "an address such as http://127.0.0.1:9090, and any token in --prometheus-token-file")
        }
        guard !self.url.contains("@") else {
            throw InputError(
                path: "prometheus", found: "a user in the address", expected: "--prometheus-user and a password file")
        }
        guard address.hasPrefix("http://") || address.hasPrefix("https://") else {
            throw InputError(path: "prometheus", found: self.url, expected: "an address such as http://127.0.0.1:9090")
        }
        var tls = CurlTLS()
        if let authorityFile { tls.authorities = try InputFile.bytes(readingFrom: authorityFile) }
        let transport: CurlTransport
        do throws(HTTPTransportError) {
            transport = try CurlTransport(
                configuration: CurlConfiguration(server: self.url, tls: tls),
                readAuthorities: { self.authorityFile.flatMap { try? InputFile.bytes(readingFrom: $0) } })
        } catch { throw InputError(path: self.url, found: "\(error)", expected: "a connection") }
        return PrometheusClient(transport: transport) { () throws(PrometheusError) in
            try self.authorization(variables)
        }
    }

    /// The value of the `Authorization` header. Token and password files are read again for each request, because the
    /// kubelet renews tokens in place.
    private func authorization(_ variables: [String: String]) throws(PrometheusError) -> String? {
        let secret = { (path: String) throws(PrometheusError) -> String in
            let bytes = (try? InputFile.bytes(readingFrom: path)) ?? []
            let text = String(decoding: bytes, as: UTF8.self).split(whereSeparator: \.isNewline).first ?? ""
            guard !text.isEmpty else { throw .credentials("\(path) is empty or cannot be read") }
            return String(text)
        }
        if let user {
            let password = try self.passwordFile.map(secret) ?? variables["PROMETHEUS_PASSWORD"] ?? ""
            return "Basic \(Data("\(user):\(password)".utf8).base64EncodedString())"
        }
        let token = try self.tokenFile.map(secret) ?? variables["PROMETHEUS_TOKEN"]
        return token.flatMap { $0.isEmpty ? nil : "Bearer \($0)" }
    }
}

extension PrometheusError {
    /// A message that tells users what to do.
    package func message(from server: String) -> String {
        let advice =
            switch self {
            case .denied:
                "; give a token (--prometheus-token-file or PROMETHEUS_TOKEN) or a user (--prometheus-user)"
            case .unreachable: "; check the address, and that this machine can reach it"
            case .refused(_, _, ""), .unreadable: "; the address may lack a path, such as /prometheus"
            case .refused, .credentials: ""
            }
        return "Prometheus at \(server): \(self)\(advice)"
    }
}
