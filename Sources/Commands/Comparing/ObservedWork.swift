import BerthSettings
import ClusterHistory
import ClusterImport
import SchedulingModel

/// A history, sorted into the jobs that a replay places and the pods that it leaves as they were.
struct ObservedWork {
    /// Without gaps.
    let history: History
    /// A pod for each of the history's shapes.
    let templates: [PodState]
    /// One for each of the history's node records.
    let nodeStates: [NodeState]
    /// Sorted by name. A position here is the node's number.
    let nodes: [NodeLife]
    let nodeNumbers: [String: Int]
    let autoscaling: Autoscaling
    /// In the order of `releaseSeconds`.
    private(set) var jobs: [ObservedJob] = []
    /// On the nodes that are not replaced: the pods that already ran at the start, those of DaemonSets, and those
    /// without GPUs.
    private(set) var fixedPods: [RecordedPod] = []
    /// The pods and jobs that are left out.
    private(set) var claimingPodCount = 0
    private(set) var impossibleJobCount = 0
    /// Those without GPUs on replaced nodes, except for DaemonSets.
    private(set) var displacedPodCount: Int = 0
    /// For each shape, a node that could run it when empty.
    private var suitableNodes: [Int: NodeState] = [:]
    /// By node name: when a pod ended there, or the node changed.
    private var changeSeconds: [String?: [Int64]] = [:]

    init(_ recorded: History, settings: BerthConfiguration) {
        var history = recorded.withoutGaps
        let topology = recorded.topology
        let pools = NodePoolBuilder(configuration: settings, topology: topology).pools().pools
        let states = history.nodes.map { $0.state(in: topology) }
        // A machine must have one price on both sides, also if the pools have changed since it was recorded.
        let prices = NodePrices(pools)
        let offered = Set(pools.flatMap(\.offerings).map { [$0.key.instanceType, $0.key.capacityType.rawValue] })
        for (index, node) in states.enumerated()
        where offered.contains([node.instanceType ?? "", node.capacityType.rawValue]) {
            history.nodes[index].dollarsPerHour = prices.dollarsPerHour(of: node)
        }
        self.history = history
        self.templates = history.shapes.map { $0.pod(named: "pod") }
        self.nodeStates = states
        self.nodes = NodeLife.all(in: history, states: states)
        self.nodeNumbers = Dictionary(uniqueKeysWithValues: zip(self.nodes.map(\.name), 0...))
        self.autoscaling = Autoscaling(history, nodes: self.nodes, templates: self.templates, configured: pools)
        var placed: [RecordedPod] = []
        for node in history.nodes { self.changeSeconds[node.name, default: []].append(node.startSeconds) }
        for pod in history.pods {
            if let end = pod.endSeconds { self.changeSeconds[pod.node, default: []].append(end) }
            let (shape, template) = (history.shapes[pod.shapeIndex], self.templates[pod.shapeIndex])
            let hasKnownNode = self.number(of: pod) != nil
            let usesPlugin = !template.deviceRequests.isEmpty && (hasKnownNode || pod.node == nil)
            if shape.claimsDevices, !usesPlugin { self.claimingPodCount += 1 }
            if usesPlugin, !shape.isDaemon, pod.boundSeconds != history.startSeconds || self.hasReplacedNode(pod) {
                placed.append(pod)
            } else if self.hasReplacedNode(pod) {
                if !shape.isDaemon { self.displacedPodCount += 1 }
            } else if hasKnownNode {
                self.fixedPods.append(pod)
            }
        }
        for shape in Set(placed.map(\.shapeIndex)) {
            self.suitableNodes[shape] = self.nodeStates.first(where: self.templates[shape].fitsAlone)
        }
        let all = ObservedJob.all(of: placed, shapes: history.shapes)
        let possible = all.filter { $0.pods.allSatisfy { $0.node != nil || self.suitableNodes[$0.shapeIndex] != nil } }
        self.impossibleJobCount = all.count - possible.count
        self.jobs = possible.map { ($0, self.releaseSeconds(of: $0)) }.sorted { $0.1 < $1.1 }.map(\.0)
    }

    var span: Range<Int64> { self.history.startSeconds..<self.history.endSeconds }

    func number(of pod: RecordedPod) -> Int? { pod.node.flatMap { self.nodeNumbers[$0] } }

    func hasReplacedNode(_ pod: RecordedPod) -> Bool { pod.node.map(self.autoscaling.replaced.contains) ?? false }

    /// Whether the job ran at the start, on nodes that the replay buys again.
    func wasRunning(_ job: ObservedJob) -> Bool { job.startSeconds == self.span.lowerBound }

    /// Whether the job has a rule about other pods that the history lacks, even a preferred one.
    func hasUnrecordedRules(_ job: ObservedJob) -> Bool {
        self.hasOtherRules(job) || job.pods.contains { self.history.shapes[$0.shapeIndex].hasUnrecordedRules }
    }

    func hasOtherRules(_ job: ObservedJob) -> Bool {
        job.pods.contains { pod in
            let shape = self.history.shapes[pod.shapeIndex]
            return shape.hasOtherRules || job.isAddition && shape.requiresDomain
        }
    }

    /// Whether the job waited for over a minute although its nodes had room all the time, as under a quota.
    func wasHeldBack(_ job: ObservedJob) -> Bool {
        guard let start = job.startSeconds, start - job.submitSeconds > 60 else { return false }
        // The watch of nodes may lag behind that of pods.
        let wait = job.submitSeconds + 1...start + 5
        return !job.pods.contains { self.changeSeconds[$0.node, default: []].contains(where: wait.contains) }
    }

    func isService(_ job: ObservedJob) -> Bool { self.history.shapes[job.pods[0].shapeIndex].isService }

    /// When the replay may start the job. A rule that the history lacks may have caused all of the real wait.
    func releaseSeconds(of job: ObservedJob) -> Int64 {
        let boot = self.autoscaling.pools.map(\.bootSeconds).max() ?? 0
        // Its machines must be there when the history begins.
        if self.wasRunning(job) { return max(0, self.span.lowerBound - boot - 60) }
        guard self.hasOtherRules(job) || self.wasHeldBack(job) else { return job.submitSeconds }
        guard let start = job.startSeconds else { return self.span.upperBound + 1 }
        // A job with other rules gets a new machine, whose boot was part of the real wait.
        let buys = !self.wasHeldBack(job) && job.pods.allSatisfy(self.hasReplacedNode)
        return buys ? max(job.submitSeconds, start - boot) : start
    }

    /// The thousandths of GPUs that the pod takes on the node, or else on one that suits it. A MIG slice is one GPU.
    func thousandths(of pod: RecordedPod, on node: NodeState?) -> Int64 {
        let node = node ?? self.suitableNodes[pod.shapeIndex]
        return self.templates[pod.shapeIndex].deviceRequests.reduce(0) { sum, request in
            var share: Int64 = 1000
            if let pool = node?.pool(for: request.resource), pool.kind != .exclusive || request.kind == .fraction {
                share = Int64(request.thousandthsPerDevice ?? 1000 / pool.slotsPerDevice)
                if let memory = request.memoryMiBPerDevice, let all = pool.memoryMiBPerDevice {
                    share = min(1000, 1000 * memory / all)
                }
            }
            return sum + Int64(request.count) * max(1, share)
        }
    }
}
