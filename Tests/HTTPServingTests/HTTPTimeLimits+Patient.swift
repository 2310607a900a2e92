import HTTPTransport

extension HTTPTimeLimits {
    /// Ends only a request that hangs. A handler shares its threads with all other tests, and may wait minutes for one.
    static let patient = HTTPTimeLimits(connect: nil, idle: nil, total: .seconds(3600))
}
