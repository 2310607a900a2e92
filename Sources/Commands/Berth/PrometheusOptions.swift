import ArgumentParser
import ClusterImport

/// Options for the address and credentials of Prometheus, for all commands that read from it.
struct PrometheusOptions: ParsableArguments {
    @Option(
        name: .customLong("prometheus"),
        help: "Prometheus' address, such as http://127.0.0.1:9090; in place of prometheus.url in berth.yaml.")
    var url: String?

    @Option(
        name: .customLong("prometheus-token-file"),
        help: "File with a bearer token for Prometheus; or set PROMETHEUS_TOKEN.")
    var tokenFile: String?

    @Option(
        name: .customLong("prometheus-user"),
        help: "User for Prometheus; the password is in PROMETHEUS_PASSWORD or in --prometheus-password-file.")
    var user: String?

    @Option(name: .customLong("prometheus-password-file"), help: "File with the password of --prometheus-user.")
    var passwordFile: String?

    @Option(
        name: .customLong("prometheus-ca"),
        help: "PEM file with the certificate authorities to trust for Prometheus.")
    var authorityFile: String?

    /// - Parameter configured: The settings in `berth.yaml`. Options take precedence.
    func settings(besides configured: PrometheusSettings? = nil) -> PrometheusSettings? {
        guard let url = self.url ?? configured?.url else { return nil }
        // The credentials in `berth.yaml` are used only for the URL in `berth.yaml`, never for another server.
        var settings = configured?.url == url ? configured ?? .init(url: url) : .init(url: url)
        if let tokenFile { settings.tokenFile = tokenFile }
        if let user { settings.user = user }
        if let passwordFile { settings.passwordFile = passwordFile }
        if let authorityFile { settings.authorityFile = authorityFile }
        return settings
    }
}
