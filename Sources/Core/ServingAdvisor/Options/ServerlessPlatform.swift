/// A serverless platform, with its limits and prices.
struct ServerlessPlatform: Sendable {
    /// What the platform charges for.
    enum Billing: Sendable {
        /// The memory of each request, for as long as the request takes.
        case requestMemory(Meter)
        /// The cores and memory of instances while they process requests.
        case activeInstances(cpu: Meter, memory: Meter)
        /// The cores, memory and GPU of instances from start to end, also while they are idle.
        case wholeInstances(cpu: Meter, memory: Meter, gpu: Meter?)
        /// The catalogue has no price.
        case unknown
    }

    /// What the platform charges for instances that are kept ready.
    enum ReadyBilling: Sendable {
        /// The memory of these instances for the whole time, plus a separate price for the requests that they serve.
        case provisioned(time: Meter, requests: Meter)
        /// The cores and memory of these instances for the whole time.
        case wholeInstances(cpu: Meter, memory: Meter)
        /// The same as for other instances, except for a lower price of idle cores.
        case idle(cpu: Meter)
        case sameAsOthers
    }

    let name: String
    let cloud: ServingCloud
    let billing: Billing
    let requests: Meter
    /// Nil if the platform cannot keep instances ready, or if the price is unknown.
    var ready: ReadyBilling?
    /// The number of instances that the platform always keeps running.
    var minReady = 0
    /// Nil if no limit is known.
    var maxMemoryMiB: Double?
    var maxCPU: Double?
    var maxSeconds: Double?
    /// The memory of the instance's GPU; nil if it has none.
    var gpuMemoryMiB: Double?
    /// The word for its GPU in the names of products, such as `L4`.
    var gpuModel: Substring = ""
    /// The smallest amounts that can be bought.
    var minCPU = 0.0
    var minMemoryMiB = 0.0
    /// The memory per core, if cores and memory cannot be chosen separately; otherwise 0.
    var memoryMiBPerCPU = 0.0
    /// The only sizes of instances, ascending; empty if any size can be bought.
    var memorySizesMiB: [Double] = []
    var maxConcurrency = Double.infinity
    /// The largest number of instances of one service; nil if there is no fixed limit.
    var maxInstances: Int?
    /// Request times are rounded up to a multiple of this.
    var roundedToSeconds = 0.0
    /// The least time that is charged when an idle instance gets a request.
    var leastActiveSeconds = 0.0
    /// How long an idle instance is kept.
    let idleSeconds: Int
    /// The time that the platform adds to the workload's own start time.
    var startSeconds = 0.0

    /// The smallest instance that can run the workload.
    func instance(for workload: Workload) -> (cpu: Double, memoryMiB: Double, concurrency: Int) {
        let least = max(workload[.memory], self.minMemoryMiB, workload[.cpu] * self.memoryMiBPerCPU)
        let memory = self.memorySizesMiB.first { $0 >= least } ?? least
        let cpu = self.memoryMiBPerCPU > 0 ? memory / self.memoryMiBPerCPU : max(workload[.cpu], self.minCPU)
        return (cpu, memory, Int(min(workload[.concurrency], self.maxConcurrency)))
    }

    /// The first limit that the workload exceeds; nil if the platform can run it.
    func refusal(of workload: Workload, longestSeconds: Double) -> Refusal? {
        if workload.isSingleTenant { return .sharedMachines }
        if workload.needsCustomDrivers { return .noCustomDrivers }
        if workload.needsGPU {
            guard let gpuMemoryMiB else { return .noGPU }
            if let machine = workload.machine,
                workload.machineGPU?.uppercased().split(separator: "-").contains(self.gpuModel) != true
            {
                return .otherGPU(machine: machine)
            }
            if workload.gpuCount > 1 {
                return .limit("GPUs per replica", "", needed: Double(workload.gpuCount), most: 1)
            }
            if workload[.gpuMemory] > gpuMemoryMiB {
                return .limit("GPU memory", "MiB", needed: workload[.gpuMemory], most: gpuMemoryMiB)
            }
        }
        let instance = self.instance(for: workload)
        if let maxMemoryMiB, instance.memoryMiB > maxMemoryMiB {
            return .limit("memory", "MiB", needed: instance.memoryMiB, most: maxMemoryMiB)
        }
        if let maxCPU, instance.cpu > maxCPU { return .limit("CPU", "cores", needed: instance.cpu, most: maxCPU) }
        if let maxSeconds, longestSeconds > maxSeconds {
            return .limit("request duration", "s", needed: longestSeconds, most: maxSeconds)
        }
        if case .unknown = self.billing { return .noPrice }
        return nil
    }

    /// Whether idle instances cost as much as busy ones.
    var chargesInstances: Bool { if case .wholeInstances = self.billing { true } else { false } }

    /// The monthly cost in dollars. The load is first extrapolated to a month, because price steps and free amounts are
    /// monthly.
    func dollarsPerMonth(_ load: Load, _ workload: Workload, instances: InstanceTimes) -> Double {
        let instance = self.instance(for: workload)
        let (month, gib) = (load.monthFactor, instance.memoryMiB / 1024)
        let requests = self.requests.dollars(for: load.requestCount * month)
        let whole = { (cpu: Meter, memory: Meter) in
            let seconds = instances.wholeSeconds * month
            return requests + cpu.dollars(for: seconds * instance.cpu) + memory.dollars(for: seconds * gib)
        }
        if instances.ready > 0, let ready {
            switch (ready, self.billing) {
            case (.provisioned(let time, let served), .requestMemory(let others)):
                let kept = Double(instances.ready) * Double(load.durationSeconds) * month
                return requests + time.dollars(for: kept * gib)
                    + served.dollars(for: instances.readyWorkSeconds * month * gib)
                    + others.dollars(for: (instances.workSeconds - instances.readyWorkSeconds) * month * gib)
            case (.wholeInstances(let cpu, let memory), _): return whole(cpu, memory)
            case (.idle(let idleCPU), .wholeInstances(let cpu, let memory, _)):
                let idle = instances.idleReadySeconds * month
                let busy = instances.wholeSeconds * month - idle
                return requests + cpu.dollars(for: busy * instance.cpu) + idleCPU.dollars(for: idle * instance.cpu)
                    + memory.dollars(for: (busy + idle) * gib)
            case (.provisioned, _), (.idle, _), (.sameAsOthers, _): break
            }
        }
        switch self.billing {
        case .requestMemory(let meter): return requests + meter.dollars(for: instances.workSeconds * month * gib)
        case .activeInstances(let cpu, let memory):
            let seconds = instances.activeSeconds * month
            return requests + cpu.dollars(for: seconds * instance.cpu) + memory.dollars(for: seconds * gib)
        case .wholeInstances(let cpu, let memory, let gpu):
            return whole(cpu, memory) + (gpu?.dollars(for: instances.wholeSeconds * month) ?? 0)
        case .unknown: return .infinity
        }
    }
}
