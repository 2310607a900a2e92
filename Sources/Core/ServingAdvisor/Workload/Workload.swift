/// What one replica of the service needs, and how fast it is. Missing values are assumed, and marked as assumptions.
public struct Workload: Hashable, Sendable {
    /// The numbers that describe a service, named like the keys of a workload file.
    public enum Value: String, CaseIterable, Sendable {
        /// The time that a request takes, without the time for output tokens.
        case secondsPerRequest
        case secondsPerToken
        case cpu
        /// In MiB.
        case memory
        /// GPUs per replica.
        case gpus
        /// Memory on each GPU, in MiB; 0 for a service without GPUs.
        case gpuMemory
        /// The number of requests that a replica processes at the same time.
        case concurrency
        /// The time from the start of the container until it serves requests, including loading the model.
        case startSeconds
        /// The target for the 99th percentile of the latency.
        case latencySeconds
        case minReplicas
        /// The number of models. Each gets an equal share of the traffic and has its own replicas.
        case models

        /// The values that users may give.
        public var range: ClosedRange<Double> {
            switch self {
            case .secondsPerRequest, .secondsPerToken: 0...1e6
            case .cpu: 0.001...1e4
            case .memory: 1...1e8
            case .gpus: 0...1e3
            case .gpuMemory: 0...1e7
            case .concurrency: 1...1e5
            case .startSeconds: 0...86_400
            case .latencySeconds: 0.0001...1e6
            case .minReplicas: 0...1e5
            case .models: 1...1e4
            }
        }

        var isWhole: Bool { [.concurrency, .minReplicas, .gpus, .models].contains(self) }
    }

    public private(set) var given: [Value: Double] = [:]
    /// The machine type on which the times were measured. Only nodes of this type, and serverless platforms with its
    /// GPU model, are then considered.
    public var machine: String?
    /// The GPU product of `machine`, such as `NVIDIA-A100-SXM4-40GB`; nil if unknown.
    var machineGPU: String?
    /// Whether the service needs a kernel module, driver or device that only its own nodes can have.
    public var needsCustomDrivers = false
    /// Whether the service must not share machines with other customers of the cloud.
    public var isSingleTenant = false
    /// The average number of output tokens per request; nil unless the service is a language model.
    var tokensPerRequest: Double?
    /// The output tokens of a long answer: the 99.5th percentile, because the 99th of a sample may be somewhat higher
    /// than that of all requests.
    var tokensOfLongAnswer = 0.0
    var countsTokens: Bool { self.tokensPerRequest != nil }

    public init() {}

    public subscript(value: Value) -> Double {
        get { self.given[value] ?? self.assumed(value) }
        set { self.given[value] = value.isWhole ? max(value.range.lowerBound, newValue.rounded(.up)) : newValue }
    }

    /// The relevant values that were not given, in a fixed order.
    public var assumedValues: [Value] {
        Value.allCases.filter { value in
            self.given[value] == nil && value != .gpus && value != .models
                && (value != .secondsPerToken || self.countsTokens)
                && self[value] > 0
        }
    }

    /// How long a request with a long answer takes if it does not wait.
    package var longRequestSeconds: Double {
        self[.secondsPerRequest] + self[.secondsPerToken] * self.tokensOfLongAnswer
    }

    public var needsGPU: Bool { self[.gpuMemory] > 0 }
    public var gpuCount: Int { self.needsGPU ? max(1, Int(self[.gpus])) : 0 }

    private func assumed(_ value: Value) -> Double {
        let expectsGPU = self.given[.gpus].map { $0 > 0 } ?? self.countsTokens
        let hasGPU = self.given[.gpuMemory].map { $0 > 0 } ?? expectsGPU
        return switch value {
        case .secondsPerRequest: 0.1
        case .secondsPerToken: self.countsTokens ? 0.02 : 0
        case .cpu: hasGPU ? 2 : 1
        case .memory: hasGPU ? 8192 : 1024
        case .gpus: hasGPU ? 1 : 0
        case .gpuMemory: expectsGPU ? 16_384 : 0
        case .concurrency: self.countsTokens ? 8 : 1
        case .startSeconds: hasGPU ? 60 : 5
        case .latencySeconds:
            max(
                1, 5 * (self[.secondsPerRequest] + self[.secondsPerToken] * (self.tokensPerRequest ?? 0)),
                1.5 * self.longRequestSeconds)
        case .minReplicas, .models: 1
        }
    }
}
