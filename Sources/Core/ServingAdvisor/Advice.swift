public import SchedulingModel

/// The result of an analysis: where to run a service, and the assumptions behind it.
public struct Advice: Sendable {
    /// Kubernetes options first, then serverless platforms, then combinations.
    public var options: [ServingOption]
    /// The position in `options` of the cheapest option whose 99th percentile latency meets the target. If no option
    /// meets the target, the position of the fastest option. Nil if nothing can run the workload. If the advisor prefers
    /// the cloud of its pools, options of other clouds count only if none of that cloud meets the target.
    public var recommended: Int?
    public var meetsLatency: Bool
    /// The traffic rates at which the choice between Kubernetes, serverless and both changes.
    public var turningPoints: [TurningPoint]
    public var assumptions: [Assumption]
    public var traffic: TrafficFigures
    /// The cheapest option of another cloud that meets the latency target, if it costs less than the recommended one.
    package var cheaperInOtherCloud: ServingOption?
}

/// One way to run the service, with its cost and latency.
public struct ServingOption: Sendable {
    public enum Kind: Hashable, Sendable {
        case kubernetes(CapacityType)
        case serverless
        case both
    }

    public enum Outcome: Sendable {
        case runs(ServingFigures)
        case cannotRun(Refusal)
    }

    public var name: String
    public var kind: Kind
    public var outcome: Outcome
    /// Whether the option is outside the preferred clouds.
    package var isInOtherCloud = false

    public var figures: ServingFigures? {
        if case .runs(let figures) = self.outcome { figures } else { nil }
    }
}

public struct ServingFigures: Sendable {
    public var dollarsPerMonth: Double
    public var dollarsPerMillion: Double
    public var latency: LatencySample
    /// The GPU time that requests use, as a share of the paid GPU time; nil without GPUs.
    public var gpuUse: Double?
    /// Nil for options without nodes.
    public var nodes: ServingNodes?
    /// The number of serverless instances that are kept running without requests.
    public var readyInstances = 0
    public var history: ServingHistory?
}

public struct ServingNodes: Hashable, Sendable {
    public var offering: OfferingKey
    public var pool: String
    public var replicasPerNode: Int
    /// Whether replicas of different models share GPUs.
    public var sharesCards = false
    public var peakNodes: Int
    public var peakReplicas: Int
    /// The number of replicas, if it is constant; nil if it follows the load.
    public var fixedReplicas: Int?
    /// The minimum number of replicas per model that the autoscaler has to keep to meet the latency target; nil if the
    /// user's own minimum is enough.
    public var readyReplicas: Int?
    /// The number of empty nodes that are kept ready for further replicas.
    public var warmNodes = 0
    public var schedules: [ScheduledMinimum] = []
    /// Whether the pool's `maxNodes` or `limits` allow no further node.
    public var isAtLimit = false
}

public struct TurningPoint: Hashable, Sendable {
    public var requestsPerSecond: Double
    /// Whether the option is recommended above this rate; otherwise below it.
    public var isAbove: Bool
    public var option: String
}

/// An input that the user did not provide, with its assumed value and its effect on the recommendation.
public struct Assumption: Hashable, Sendable {
    public struct Change: Hashable, Sendable {
        public var value: Double
        /// The recommended option with this value; nil if nothing can run the workload.
        public var option: String?
        public var dollarsPerMonth: Double
        /// Whether that option meets the latency target.
        public var meetsLatency: Bool
    }

    public var value: Workload.Value
    public var assumed: Double
    /// The recommendations for half and twice the value, each limited to the value's range.
    public var changes: [Change]
}

public struct TrafficFigures: Hashable, Sendable {
    public var requestCount: Double
    public var durationSeconds: Int
    public var requestsPerSecond: Double
    /// The rate in the busiest 15 seconds.
    public var peakRequestsPerSecond: Double
    /// The share of 15-second intervals without any request.
    public var idleShare: Double
    public var secondsPerRequest: Double
    /// Seconds since 1970.
    public var startSeconds: Int64
    /// Requests per second over time, with the same points as `ServingHistory`.
    public var history: [Double]
}
