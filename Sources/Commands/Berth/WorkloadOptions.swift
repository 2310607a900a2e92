import Advising
import ArgumentParser
import ServingAdvisor

/// Options for the values that describe a service.
struct WorkloadOptions: ParsableArguments {
    @Option(
        name: [.customShort("f"), .customLong("filename")],
        help:
            "What the service needs, as YAML, or the manifest of its Deployment, StatefulSet or InferenceService. May be repeated; later files and options take precedence."
    )
    var filename: [String] = []

    @Option(help: "Seconds that a request takes, without its output tokens.")
    var secondsPerRequest: String?

    @Option(help: "Seconds that an output token takes.")
    var secondsPerToken: String?

    @Option(help: "The machine type on which these times were measured; nodes are then of this type.")
    var machine: String?

    @Option(help: "Cores of a replica, such as 2 or 500m.")
    var cpu: String?

    @Option(help: "Memory of a replica, such as 2Gi.")
    var memory: String?

    @Option(help: "GPUs per replica; 0 for a service without any.")
    var gpus: String?

    @Option(help: "GPU memory that a replica needs on each of its GPUs, such as 16Gi; 0 for a service without a GPU.")
    var gpuMemory: String?

    @Option(help: "Requests that a replica works on at a time.")
    var concurrency: String?

    @Option(help: "Seconds from the start of a container until it serves.")
    var startSeconds: String?

    @Option(help: "Target for the 99th percentile of the latency, in seconds.")
    var latencySeconds: String?

    @Option(help: "Minimum number of replicas on Kubernetes.")
    var minReplicas: String?

    @Option(help: "Number of models with equal shares of the traffic. Each has its own replicas.")
    var models: String?

    @Flag(help: "The service needs custom drivers or kernel modules.")
    var customDrivers = false

    @Flag(help: "The service may not share machines with other customers of the cloud.")
    var singleTenant = false

    private var values: [(Workload.Value, String?)] {
        [
            (.secondsPerRequest, self.secondsPerRequest), (.secondsPerToken, self.secondsPerToken), (.cpu, self.cpu),
            (.memory, self.memory), (.gpus, self.gpus), (.gpuMemory, self.gpuMemory), (.concurrency, self.concurrency),
            (.startSeconds, self.startSeconds), (.latencySeconds, self.latencySeconds),
            (.minReplicas, self.minReplicas), (.models, self.models),
        ]
    }

    /// Adds the values from the options. They take precedence over those that were read before.
    @discardableResult
    func read(into reader: WorkloadReader) throws -> Workload {
        var reader = reader
        for case (let value, let text?) in self.values { try reader.set(value, to: text, from: "the command line") }
        if let machine { reader.workload.machine = machine }
        if self.customDrivers { reader.workload.needsCustomDrivers = true }
        if self.singleTenant { reader.workload.isSingleTenant = true }
        return reader.workload
    }
}
