import FoundationEssentials
public import HTTPTransport

/// The external dependencies of AWS calls: environment variables, files, the network and the clock.
///
/// All access to the outside goes through this type, so that tests can replace it.
public struct AWSEnvironment: Sendable {
    public var variables: [String: String]
    /// Nil if the file does not exist or cannot be read.
    public var readFile: @Sendable (_ path: String) -> [UInt8]?
    /// Connects to a server, given by scheme, host and port: `https://sts.us-east-1.amazonaws.com`.
    public var connect: @Sendable (_ server: String) throws(HTTPTransportError) -> any HTTPTransport
    /// Connects without a proxy, for credential endpoints that only this machine can reach.
    public var connectDirectly: @Sendable (_ server: String) throws(HTTPTransportError) -> any HTTPTransport
    /// Seconds since 1970.
    public var now: @Sendable () -> Int64

    public init(
        variables: [String: String], readFile: @escaping @Sendable (String) -> [UInt8]?,
        connect: @escaping @Sendable (String) throws(HTTPTransportError) -> any HTTPTransport,
        connectDirectly: (@Sendable (String) throws(HTTPTransportError) -> any HTTPTransport)? = nil,
        now: @escaping @Sendable () -> Int64
    ) {
        self.variables = variables
        self.readFile = readFile
        self.connect = connect
        self.connectDirectly = connectDirectly ?? connect
        self.now = now
    }

    /// The real environment of this process.
    public static var process: AWSEnvironment {
        AWSEnvironment(
            variables: ProcessInfo.processInfo.environment,
            readFile: { path in (try? Data(contentsOf: URL(filePath: path))).map(Array.init) },
            connect: { server throws(HTTPTransportError) in
                try CurlTransport(configuration: CurlConfiguration(server: server))
            },
            connectDirectly: { server throws(HTTPTransportError) in
                try CurlTransport(configuration: CurlConfiguration(server: server, proxy: .none))
            },
            now: { Int64(Date().timeIntervalSince1970) })
    }

    /// The value of a variable; nil if it is not set or empty.
    func variable(_ name: String) -> String? { self.variables[name].flatMap { $0.isEmpty ? nil : $0 } }

    /// The text of a file without white space at its ends; nil if the file does not exist or is empty.
    func text(ofFile path: String) -> String? {
        guard let bytes = self.readFile(path) else { return nil }
        let text = String(decoding: bytes, as: UTF8.self).drop { $0.isWhitespace }
        let end = text.lastIndex { !$0.isWhitespace }
        return end.map { String(text[...$0]) }
    }

    /// The address of a service. `AWS_ENDPOINT_URL_…` and `AWS_ENDPOINT_URL` take precedence over AWS's own addresses.
    func server(of service: AWSService, region: String) -> String {
        self.variable("AWS_ENDPOINT_URL_\(service.variableSuffix)") ?? self.variable("AWS_ENDPOINT_URL")
            ?? "https://\(service.rawValue).\(region).\(AWSPartition.domain(ofRegion: region))"
    }
}

/// The services that Berth calls. The raw value is the first label of the address and the service name in signatures.
public enum AWSService: String, Sendable, CaseIterable {
    case ec2, sts, sqs, autoscaling, eks

    /// The suffix in variable names such as `AWS_ENDPOINT_URL_AUTO_SCALING`.
    var variableSuffix: String {
        switch self {
        case .ec2: "EC2"
        case .sts: "STS"
        case .sqs: "SQS"
        case .autoscaling: "AUTO_SCALING"
        case .eks: "EKS"
        }
    }
}
