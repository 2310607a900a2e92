import FoundationEssentials
public import HTTPTransport
import KubernetesAPI

/// The server address and credentials for one cluster.
public struct ClusterAccess: Sendable {
    public var server: CurlConfiguration {
        // Authorities that the caller has set are never replaced.
        didSet { if self.server.tls.authorities != oldValue.tls.authorities { self.readAuthorities = nil } }
    }
    public var credentials: any CredentialSource
    /// The namespace to use if the user names none.
    public var namespace: String
    /// A name for messages: the context's name, or `inClusterTitle`.
    public var title: String
    /// The user to impersonate. Nil to act as the authenticated user.
    public var impersonation: Impersonation?
    /// The source of client certificates that replace the one in `server`.
    private var certificates: (any ClientCertificateSource)?
    /// Reads the authorities in `server` again, from where they came.
    private var readAuthorities: CurlTransport.AuthorityReader?

    public func client(
        options: KubernetesClientOptions = KubernetesClientOptions()
    ) throws(KubernetesError)
        -> KubernetesClient
    {
        do throws(HTTPTransportError) {
            var options = options
            options.impersonation = options.impersonation ?? self.impersonation
            let plain = try CurlTransport(configuration: self.server, readAuthorities: self.readAuthorities)
            // If the caller has replaced the certificate in `server`, that certificate is used and never renewed.
            var transport: any HTTPTransport = plain
            if let source = self.certificates, let own = source.clientCertificate, own == self.server.tls.client {
                transport = RenewingTransport(transport: plain, source: source)
            }
            return KubernetesClient(transport: transport, credentials: self.credentials, options: options)
        } catch { throw .transport(error) }
    }

    // MARK: In a pod

    private static let serviceAccount = "/var/run/secrets/kubernetes.io/serviceaccount"

    /// Access with the service account of the pod in which this process runs. Nil outside a pod.
    public static func inCluster(
        environment: [String: String], folder: String = Self.defaultServiceAccountFolder
    ) throws(KubernetesError) -> ClusterAccess? {
        guard let host = environment["KUBERNETES_SERVICE_HOST"], let port = environment["KUBERNETES_SERVICE_PORT"],
            !host.isEmpty, !port.isEmpty
        else { return nil }
        let readAuthorities: CurlTransport.AuthorityReader = {
            (try? Data(contentsOf: URL(filePath: "\(folder)/ca.crt"))).map(Array.init)
        }
        guard let authorities = readAuthorities() else { throw .credentials("\(folder)/ca.crt cannot be read") }
        let namespace = try? Data(contentsOf: URL(filePath: "\(folder)/namespace"))
        let address = host.contains(":") ? "[\(host)]" : host
        var access: ClusterAccess = ClusterAccess(
            server: CurlConfiguration(
                server: "https://\(address):\(port)", tls: CurlTLS(authorities: authorities), proxy: .none),
            credentials: TokenFile(path: "\(folder)/token"),
            namespace: namespace.map { String(decoding: $0, as: UTF8.self) } ?? "default", title: Self.inClusterTitle)
        access.readAuthorities = readAuthorities
        return access
    }

    public static let defaultServiceAccountFolder = Self.serviceAccount
    public static let inClusterTitle = "in-cluster"

    /// Finds the server address and credentials in this order: the given kubeconfig or context, the pod's service
    /// account, the default kubeconfig. An empty kubeconfig is ignored if there is a service account.
    public static func find(
        kubeconfig: String?, context: String?
    ) throws(KubernetesError) -> ClusterAccess {
        try Self.find(kubeconfig: kubeconfig, context: context, patience: PluginPatience())
    }

    package static func find(
        kubeconfig: String?, context: String?, patience: PluginPatience
    ) throws(KubernetesError) -> ClusterAccess {
        try Self.find(
            kubeconfig: kubeconfig, context: context, environment: ProcessInfo.processInfo.environment,
            patience: patience)
    }

    static func find(
        kubeconfig: String?, context: String?, environment: [String: String],
        folder: String = Self.defaultServiceAccountFolder, patience: PluginPatience = PluginPatience()
    ) throws(KubernetesError) -> ClusterAccess {
        let isNamed = kubeconfig != nil || context != nil || environment["KUBECONFIG"].map { !$0.isEmpty } ?? false
        if !isNamed, let own = try Self.inCluster(environment: environment, folder: folder) { return own }
        let paths = kubeconfig.map { [$0] } ?? Kubeconfig.defaultPaths(environment: environment)
        let found = try Kubeconfig(readingFrom: paths)
        if found.isEmpty, context == nil, let own = try Self.inCluster(environment: environment, folder: folder) {
            return own
        }
        var access: ClusterAccess = try ClusterAccess(
            found, context: context, environment: environment, patience: patience)
        let (name, server): (String, String?) = (access.title, try found.context(context).cluster.text("server"))
        // The kubeconfig itself may hold the authorities. Its context may since have been given to another cluster.
        access.readAuthorities = {
            guard let cluster = try? Kubeconfig(readingFrom: paths).context(name).cluster,
                cluster.text("server") == server
            else { return nil }
            return try? cluster.material("certificate-authority")
        }
        return access
    }
}

extension ClusterAccess {
    /// - Parameter context: The context's name; nil for the current one.
    public init(
        _ kubeconfig: Kubeconfig, context name: String? = nil, environment: [String: String] = [:]
    ) throws(KubernetesError) {
        try self.init(kubeconfig, context: name, environment: environment, patience: PluginPatience())
    }

    init(
        _ kubeconfig: Kubeconfig, context name: String?, environment: [String: String], patience: PluginPatience
    ) throws(KubernetesError) {
        let context = try kubeconfig.context(name)
        guard let server = context.cluster.text("server") else {
            throw .credentials("context \(context.name): its cluster has no server")
        }
        var tls = CurlTLS(
            authorities: try context.cluster.material("certificate-authority"),
            serverName: context.cluster.text("tls-server-name"),
            skipsVerification: context.cluster.boolean("insecure-skip-tls-verify"))
        let proxy = context.cluster.text("proxy-url").map { CurlConfiguration.Proxy.url($0) } ?? .environment
        var credentials: any CredentialSource = AnonymousCredentials()
        if let user = context.user {
            credentials = try Self.credentials(user, cluster: context.cluster, environment: environment, patience)
            tls.clientCertificate = try user.material("client-certificate")
            tls.clientKey = try user.material("client-key")
            self.impersonation = try Impersonation(user)
            if let plugin = credentials as? ExecPlugin {
                try plugin.begin()
                self.certificates = plugin
            } else if let known = tls.client {
                self.certificates = ClientCertificateFiles(known) {
                    guard let pair = try? (user.material("client-certificate"), user.material("client-key")) else {
                        return nil
                    }
                    return ClientCertificate(certificate: pair.0, key: pair.1)
                }
            }
            if let newest = self.certificates?.clientCertificate {
                tls.clientCertificate = newest.certificate
                tls.clientKey = newest.key
            }
        }
        self.server = CurlConfiguration(server: server, tls: tls, proxy: proxy)
        self.credentials = credentials
        self.namespace = context.namespace ?? "default"
        self.title = context.name
        self.readAuthorities = { [cluster = context.cluster] in try? cluster.material("certificate-authority") }
    }

    private static func credentials(
        _ user: KubeconfigEntry, cluster: KubeconfigEntry, environment: [String: String], _ patience: PluginPatience
    ) throws(KubernetesError) -> any CredentialSource {
        if let path = user.path("tokenFile") { return TokenFile(path: path) }
        if let token = user.text("token") { return StaticToken(token) }
        if let name = user.text("username") {
            let pair = Data("\(name):\(user.text("password") ?? "")".utf8).base64EncodedString()
            return FixedAuthorization("Basic \(pair)")
        }
        if let exec = user.value["exec"] {
            return try ExecPlugin(
                exec, folder: user.folder, cluster: cluster, environment: environment, patience: patience)
        }
        if user.value["auth-provider"] != nil {
            throw .credentials("found auth-provider, which Kubernetes removed in 1.26; expected an exec plugin")
        }
        return AnonymousCredentials()
    }
}

/// An `Authorization` value that never changes.
struct FixedAuthorization: CredentialSource {
    let value: String

    init(_ value: String) { self.value = value }

    func authorization() async throws(KubernetesError) -> String? { self.value }

    func renew() async -> Bool { false }
}

extension ClusterAccess {
    /// The name of the context; nil inside a pod, which has none.
    package var clusterTitle: String? { self.title == Self.inClusterTitle ? nil : self.title }
}
