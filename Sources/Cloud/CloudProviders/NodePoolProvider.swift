public import BerthSettings
public import SchedulingModel

/// Buys and deletes machines. There is one provider per cloud or cluster-management project.
///
/// How to use it:
/// 1. Persist the request with a new client token.
/// 2. Call `grow` with that token.
/// 3. After a crash or a retryable error, call `grow` again with the same token; it never buys twice. After any other
///    error, a new launch needs a new token.
/// 4. `delete` machines that are no longer needed.
public protocol NodePoolProvider: Sendable {
    /// Buys up to `request.count` machines in one zone, as many as are available. If fewer than `request.minCount` are
    /// available, the launch fails.
    ///
    /// A launch that fails cancels the machines that do not exist yet. It deletes none that exists, because only the
    /// caller knows whether pods run there. The provider returns these machines, or names them in the error.
    ///
    /// - Throws: `NodePoolError`. After `transient` and `throttled` the outcome is unknown. After `inProgress` the
    ///   launch continues. In all three cases repeat the call with the same token.
    func grow(_ request: LaunchRequest) async throws(NodePoolError) -> [LaunchedMachine]

    /// Deletes these machines of the pool. Machines that are already gone cause no error, so the call may be repeated.
    func delete(_ machines: [MachineID], of pool: String) async throws(NodePoolError)

    /// The pool's current machines, sorted by ID, without those that are being deleted.
    func machines(of pool: String) async throws(NodePoolError) -> [LaunchedMachine]

    /// The machine shapes, prices and limits that the provider knows for the pool; empty if it knows none.
    func supply(of pool: PoolSettings) async throws(NodePoolError) -> PoolSupply

    /// The topology labels that the nodes of these machines will have, by machine. They are known before the nodes
    /// join. Machines without known labels are left out.
    func topologyLabels(
        of machines: [MachineID], in pool: String
    ) async throws(NodePoolError) -> [MachineID: [String: String]]
}

extension NodePoolProvider {
    public func supply(of pool: PoolSettings) async throws(NodePoolError) -> PoolSupply { PoolSupply() }

    public func topologyLabels(
        of machines: [MachineID], in pool: String
    ) async throws(NodePoolError) -> [MachineID: [String: String]] { [:] }
}

/// A request for one launch of one offering.
public struct LaunchRequest: Hashable, Sendable {
    public var pool: String
    public var offering: OfferingKey
    public var count: Int
    /// The smallest number of machines that is still useful. For a gang, this is the number that its minimum size
    /// needs. For single pods, it is 1.
    public var minCount: Int
    /// The idempotency key: at most 64 characters, unique for each launch, and persisted before `grow` is called.
    public var clientToken: String
    /// Whether the machines must have EFA interfaces. Karpenter attaches them only on request.
    public var needsEFA = false
    /// Whether Karpenter is to wait until NVIDIA's device plugin has registered the GPUs.
    package var awaitsGPUs: Bool = false
    /// Labels that the nodes must have besides those of the pool. Only NodeClaims can set them.
    package var labels: [String: String] = [:]
    /// If set, Karpenter chooses the offering, and only the first machine is launched. For the others, repeat the call
    /// with the error's `chosenOffering` and no range.
    package var range: OfferingRange?

    /// - Parameter minCount: Nil if all machines are needed.
    public init(pool: String, offering: OfferingKey, count: Int, minCount: Int? = nil, clientToken: String) {
        self.pool = pool
        self.offering = offering
        self.count = count
        self.minCount = min(count, max(1, minCount ?? count))
        self.clientToken = clientToken
    }

    /// The outcome of a launch that has ended with these machines.
    ///
    /// - Throws: `refusal`, with the machines, if they are too few.
    func outcome(
        _ machines: [LaunchedMachine], or refusal: NodePoolError
    ) throws(NodePoolError) -> [LaunchedMachine] {
        guard machines.count >= self.minCount else { throw refusal.leaving(machines.map(\.id)) }
        return machines
    }

    /// - Parameter longestToken: The maximum length of a client token for this provider, in bytes.
    package func validate(longestToken: Int = 64) throws(NodePoolError) {
        guard self.count > 0 else { throw NodePoolError(.invalid, "found \(self.count) machines, expected at least 1") }
        guard (1...longestToken).contains(self.clientToken.utf8.count) else {
            throw NodePoolError(.invalid, "found token '\(self.clientToken)', expected 1 to \(longestToken) bytes")
        }
    }
}

public struct LaunchedMachine: Hashable, Sendable {
    public var id: MachineID
    public var offering: OfferingKey
    /// The client token of the launch that bought the machine. Nil if the cloud does not report it, and for machines
    /// that Berth did not buy.
    public var clientToken: String?
    /// The future `spec.providerID` of the machine's node; nil if it is not known yet.
    public var providerID: String?

    public init(id: MachineID, offering: OfferingKey, clientToken: String? = nil, providerID: String? = nil) {
        self.id = id
        self.offering = offering
        self.clientToken = clientToken
        self.providerID = providerID
    }
}

/// Why a provider did not fulfil a request. Two errors are equal if their codes are.
public struct NodePoolError: Error, Equatable, Sendable, CustomStringConvertible {
    public enum Code: String, Sendable, CaseIterable {
        /// The offering is sold out. Back off from it and try the next one.
        case noCapacity
        /// The account's limit is reached. Another zone does not help.
        case quota
        case throttled
        /// Credentials or permissions are missing.
        case denied
        /// The request itself is wrong, and a retry would fail in the same way.
        case invalid
        /// The outcome is unknown. Repeat the call with the same token.
        case transient
        /// Not a failure: the machines are being created, or another launch of the same group comes first. Repeat the
        /// call with the same token.
        case inProgress
    }

    public let code: Code
    /// A human-readable description. Callers branch on `code`, never on this text.
    public let detail: String
    /// The machines that the failed launch has created, sorted. The caller deletes them.
    public private(set) var leftMachines: [MachineID] = []
    /// See `LaunchRequest.range`.
    package var chosenOffering: OfferingKey?
    /// The part of `detail` that is Karpenter's own text.
    package var answer: String?
    /// Whether Karpenter has deleted a NodeClaim, as it does if all allowed offerings are sold out.
    package var isSoldOut: Bool = false

    public init(_ code: Code, _ detail: String = "") {
        self.code = code
        self.detail = detail
    }

    func leaving(_ machines: [MachineID]) -> NodePoolError {
        var error = self
        error.leftMachines = machines.sorted()
        return error
    }

    /// Whether the same request may succeed soon.
    public var isRetryable: Bool {
        switch self.code {
        case .throttled, .transient, .inProgress: true
        case .noCapacity, .quota, .denied, .invalid: false
        }
    }

    public static func == (lhs: Self, rhs: Self) -> Bool { lhs.code == rhs.code }

    public var description: String {
        self.detail.isEmpty ? self.code.rawValue : "\(self.code.rawValue): \(self.detail)"
    }
}
