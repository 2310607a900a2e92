public import HTTPTransport

/// Why a call to AWS returned no usable answer.
public enum AWSError: Error, Sendable, CustomStringConvertible {
    /// The service refused the call, with its own code, such as `UnauthorizedOperation`.
    case refused(code: String, message: String, status: Int)
    /// There was no answer, or only a part of it.
    case unreachable(HTTPTransportError)
    /// The answer does not match the service's interface.
    case unreadable(String)
    /// No usable credentials are configured, or the configuration is wrong. A retry does not help.
    case noCredentials(String)

    public var description: String {
        switch self {
        case .refused(let code, let message, let status): "\(code) (\(status)): \(message)"
        case .unreachable(let error): error.description
        case .unreadable(let detail): detail
        case .noCredentials(let detail): "no AWS credentials: \(detail)"
        }
    }

    /// The equivalent `NodePoolError`, for the callers of a `NodePoolProvider`.
    public var poolError: NodePoolError {
        switch self {
        case .refused(let code, _, let status):
            NodePoolError(Self.meaning(ofCode: code, status: status), self.description)
        case .unreachable, .unreadable: NodePoolError(.transient, self.description)
        case .noCredentials: NodePoolError(.denied, self.description)
        }
    }

    /// The service's error code; empty if the service never answered.
    var code: String {
        if case .refused(let code, _, _) = self { code } else { "" }
    }

    /// Whether the credentials have expired: the same call may succeed with new ones.
    var isExpiredCredentials: Bool {
        switch self.code {
        case "ExpiredToken", "ExpiredTokenException", "RequestExpired": true
        default: false
        }
    }

    /// The meaning of codes from "Error codes for the Amazon EC2 API" and from the common errors of the other services.
    /// For an unknown code the HTTP status decides.
    static func meaning(ofCode code: String, status: Int) -> NodePoolError.Code {
        switch code {
        case "InsufficientInstanceCapacity", "InsufficientHostCapacity", "InsufficientReservedInstanceCapacity",
            "InsufficientCapacity", "InsufficientCapacityOnHost", "ReservationCapacityExceeded", "SpotMaxPriceTooLow",
            "UnfulfillableCapacity", "Unsupported", "InsufficientFreeAddressesInSubnet", "InsufficientAddressCapacity":
            .noCapacity
        case "MaxSpotInstanceCountExceeded", "VcpuLimitExceeded", "InstanceLimitExceeded", "LimitExceeded",
            "ResourceLimitExceeded", "ResourceLimitExceededException", "MaxSpotFleetRequestCountExceeded",
            "VolumeLimitExceeded", "MaxIOPSLimitExceeded", "NetworkInterfaceLimitExceeded", "MaxFleetCountExceeded":
            .quota
        case "RequestLimitExceeded", "Throttling", "ThrottlingException", "ThrottledException",
            "RequestThrottled", "RequestThrottledException", "TooManyRequestsException", "SlowDown",
            "EC2ThrottledException":
            .throttled
        case "UnauthorizedOperation", "AuthFailure", "OptInRequired", "SignatureDoesNotMatch", "ExpiredToken",
            "ExpiredTokenException", "InvalidClientTokenId", "RequestExpired", "AccessDenied", "AccessDeniedException",
            "UnrecognizedClientException", "IncompleteSignature", "IncompleteSignatureException",
            "MissingAuthenticationToken", "MissingAuthenticationTokenException", "InvalidIdentityToken", "Blocked",
            "InvalidSignatureException", "NotAuthorized", "UnauthorizedException", "PendingVerification",
            "AuthMissingFailure", "OperationNotPermitted":
            .denied
        case "InternalError", "InternalFailure", "InternalServerError", "ServiceUnavailable", "Unavailable",
            "ServerException", "ServerInternal", "RequestTimeout", "RequestTimeoutException", "IDPCommunicationError",
            // The first call with this client token is still in progress.
            "IdempotentParameterInProgress", "ScalingActivityInProgress", "ResourceContention":
            .transient
        // For example AuthFailure.ServiceLinkedRoleCreationNotPermitted, the answer to a fleet that may not buy spot
        // capacity.
        case _ where code.hasPrefix("AuthFailure."): .denied
        default:
            switch status {
            case 429: .throttled
            case 401, 403: .denied
            case 500...: .transient
            default: .invalid
            }
        }
    }
}
