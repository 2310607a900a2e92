/// The rules for a launch through cluster-autoscaler, with one ProvisioningRequest: given its current state, what to do
/// next.
///
/// The autoscaler only promises capacity. A launch is complete when all its nodes have registered.
public struct ProvisioningOrder: Hashable, Sendable {
    /// How long a request may have no condition while the autoscaler answers no other. It takes one in about 20 seconds.
    public static let acceptanceSeconds: Int64 = 60

    /// The state of the request according to its conditions.
    public enum State: Hashable, Sendable {
        /// No autoscaler has set any condition.
        case ignored
        case waiting
        /// The autoscaler has ordered more nodes. That is only a promise: the nodes may not exist yet.
        case promised
        case refused(String)
    }

    /// Why the request must be deleted before it is fulfilled. Nodes that have joined anyway remain.
    public enum End: Hashable, Sendable {
        /// The request was deleted by another client.
        case cancelled
        case refused(String)
        /// No autoscaler serves the request's class.
        case ignored
        case late(waitedSeconds: Int64)
    }

    public enum Step: Hashable, Sendable {
        case create
        case wait
        case complete
        case end(End)
    }

    public var count: Int
    /// With fewer nodes the launch is useless.
    public var minCount: Int
    /// How long the launch may take.
    public var waitSeconds: Int64

    /// How long a promise lasts after it was made, or after the last node came. Nil if there is no other zone to try.
    package var promiseSeconds: Int64?

    public init(count: Int, minCount: Int, waitSeconds: Int64) {
        self.count = count
        self.minCount = minCount
        self.waitSeconds = waitSeconds
    }

    /// Whether a request may take a new node of its group. One without a promise would take another request's node, and
    /// then end before its own nodes are ordered.
    ///
    /// - Parameter all: The states of the pool's requests.
    package static func takesNodes(_ state: State, among all: [State]) -> Bool {
        switch state {
        case .promised, .refused: true
        case .ignored, .waiting: !all.contains(.promised)
        }
    }

    /// The next step if the request does not exist.
    ///
    /// - Parameters:
    ///   - nodeCount: The number of the launch's nodes. The request of a complete launch is deleted, so only its nodes
    ///     remain.
    ///   - wasCreated: Whether this process has seen or created the request.
    public func withoutRequest(nodeCount: Int, wasCreated: Bool) -> Step {
        if nodeCount >= self.minCount { return .complete }
        return wasCreated ? .end(.cancelled) : .create
    }

    /// - Parameters:
    ///   - nodeCount: The number of the launch's nodes that have registered.
    ///   - waitedSeconds: The time since this process first handled the launch, or since the autoscaler answered a request
    ///     before this one.
    ///   - quietSeconds: The time since the autoscaler's answer, or since the last node came.
    public func next(_ state: State, nodeCount: Int, waitedSeconds: Int64, quietSeconds: Int64 = 0) -> Step {
        if nodeCount >= self.count { return .complete }
        switch state {
        case .refused(let why): return .end(.refused(why))
        case .ignored: return waitedSeconds > Self.acceptanceSeconds ? .end(.ignored) : .wait
        // The autoscaler does not take its promise back if the cloud refuses the machines.
        case .promised where quietSeconds > self.promiseSeconds ?? .max:
            return .end(.late(waitedSeconds: waitedSeconds))
        case .promised, .waiting:
            return waitedSeconds > self.waitSeconds ? .end(.late(waitedSeconds: waitedSeconds)) : .wait
        }
    }
}
