public import HTTPTransport

/// Why Prometheus returned no series.
public enum PrometheusError: Error, Equatable, Sendable, CustomStringConvertible {
    case unreachable(HTTPTransportError)
    /// The status is 401 or 403.
    case denied(status: Int)
    /// Prometheus' error type, such as `bad_data`, and its message. Both are empty if the response is not from
    /// Prometheus.
    case refused(status: Int, type: String, message: String)
    case unreadable(String)
    /// The configured credentials are unusable.
    case credentials(String)

    /// Whether a shorter range may work, because there were too many samples or the query took too long.
    var mayHelpToAskForLess: Bool {
        switch self {
        case .refused(let status, let type, let message):
            type == "timeout" || message.contains("too many samples") || message.contains("exceeded maximum resolution")
                || status == 504
        case .unreachable(let error): error.code == .bodyTooLarge
        case .denied, .unreadable, .credentials: false
        }
    }

    public var description: String {
        switch self {
        case .unreachable(let error): "no answer (\(error))"
        case .denied(let status): "access denied (HTTP \(status))"
        case .refused(let status, _, ""): "HTTP \(status) from something that is not Prometheus' API"
        case .refused(_, let type, let message): "\(type): \(message)"
        case .unreadable(let what): "an answer that is not Prometheus' (\(what))"
        case .credentials(let what): what
        }
    }
}
