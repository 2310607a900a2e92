/// The rules for a launch through Karpenter, with one NodeClaim for each machine: given the current claims, what to do
/// next.
///
/// Karpenter treats each NodeClaim on its own. If fewer than `minCount` claims can still get a machine, the launch
/// ends with the next answers. No claim may wait for long, because Karpenter buys nothing for other pods while a claim has no
/// machine.
public struct NodeClaimOrder: Hashable, Sendable {
    /// How long a claim may have no machine.
    public static let patienceSeconds: Int64 = 60
    /// How long a claim may have no machine while the cloud throttles Karpenter's calls. Another offering would be
    /// throttled too. Karpenter itself gives up after five minutes.
    package static let throttledPatienceSeconds: Int64 = 240

    public struct Claim: Hashable, Sendable {
        public var name: String
        public var hasMachine: Bool
        /// Whether Karpenter has reported that it could not launch the machine.
        public var hasFailed: Bool
        public var isTerminating: Bool
        /// Whether the last attempt met a passing fault of the cloud's API. Karpenter tries again by itself.
        package var isThrottled = false

        public init(name: String, hasMachine: Bool, hasFailed: Bool = false, isTerminating: Bool = false) {
            self.name = name
            self.hasMachine = hasMachine
            self.hasFailed = hasFailed
            self.isTerminating = isTerminating
        }
    }

    public enum Step: Hashable, Sendable {
        /// The launch has become useless: delete its claims that have no machine, and report the machines of the others.
        /// `failed` are claims that will not get a machine. `gone` are claims that were deleted, which is what
        /// Karpenter does if there is no capacity.
        case undo(failed: [String], gone: [String])
        /// The launch is complete with these claims. First delete the claims in `deleting`, which will get no machine.
        case complete([String], deleting: [String])
        /// Delete the claims in `deleting`, create those in `creating`, and check again soon.
        case wait(launchedCount: Int, deleting: [String], creating: [String])
    }

    /// The client token of the launch, from which the claims are named.
    public var token: String
    public var count: Int
    /// With fewer machines the launch is useless.
    public var minCount: Int

    public init(token: String, count: Int, minCount: Int) {
        self.token = token
        self.count = count
        self.minCount = minCount
    }

    /// The names of the launch's claims. They are fixed, so the API server refuses to create a claim twice.
    public var names: [String] { (0..<self.count).map { "\(self.token)-\($0)" } }

    /// - Parameters:
    ///   - claims: The existing claims of the launch.
    ///   - created: The names of all claims that have existed, as far as this process knows.
    ///   - waitedSeconds: The time since this process first handled the launch.
    public func next(_ claims: [Claim], created: Set<String>, waitedSeconds: Int64) -> Step {
        let isThrottled = claims.contains { $0.isThrottled && !$0.hasMachine }
        let isLate = waitedSeconds > (isThrottled ? Self.throttledPatienceSeconds : Self.patienceSeconds)
        let present = claims.filter { !$0.isTerminating }
        let launched = present.filter(\.hasMachine).map(\.name).sorted()
        let failed = present.filter { !$0.hasMachine && ($0.hasFailed || isLate) }.map(\.name).sorted()
        let known = created.union(claims.map(\.name))
        let gone = known.subtracting(present.map(\.name)).sorted()
        let lostCount = failed.count + gone.count
        if self.count - lostCount < self.minCount {
            // The cloud is answering the others at the same time. Their answers show how many machines it has.
            let isAnswering: Bool = failed.isEmpty && !isThrottled && launched.count < present.count
            return isAnswering
                ? .wait(launchedCount: launched.count, deleting: [], creating: []) : .undo(failed: failed, gone: gone)
        }
        if launched.count + lostCount == self.count { return .complete(launched, deleting: failed) }
        return .wait(
            launchedCount: launched.count, deleting: failed, creating: self.names.filter { !known.contains($0) })
    }
}
