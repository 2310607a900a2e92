import SchedulingCycle
import SchedulingModel

/// Says which waiting pods may start on drained nodes, during one minute.
///
/// Such a node has `Taint.drain` in the snapshot, and each pod knows the earliest drain that it accepts. That is always the
/// time of some node's drain, so equal pods stay equal.
struct DrainRule: Hashable, Sendable {
    /// Whether any node is drained.
    private(set) var isActive: Bool = false
    /// The times of the drains that lie ahead, in ascending order.
    private var times: [Int64] = []
    /// The end of the minute; 0 without `times`.
    private var nowSeconds: Int64 = 0
    private var minRunSeconds: Int64 = 0

    init() {}

    /// - Complexity: Linear in the nodes that leave.
    init(_ view: some PodLocations) {
        let all: [Int64] = view.cluster.leavingNodes.compactMap { view.nodes[$0]?.drainSeconds }
        guard !all.isEmpty else { return }
        let now: Int64 = (view.configuration.wallTime(at: view.now).seconds / 60 + 1) * 60
        (self.isActive, self.times) = (true, Set(all.filter { $0 > now }).sorted())
        if !self.times.isEmpty { self.nowSeconds = now }
        self.minRunSeconds = view.configuration.planner.queue.minRunSeconds
    }

    /// Lets a waiting pod use the drained nodes on which it ends in time, or from which Berth can move it. The pods of
    /// DaemonSets, and those that name the drain's taint in a toleration, may use all.
    func admitting(_ waiting: PodState) -> PodState {
        guard self.isActive, waiting.node == nil else { return waiting }
        var pod: PodState = waiting
        if pod.isDaemonOrStaticPod || pod.constraints.tolerations.contains(where: { $0.key == Taint.drainedKey }) {
            pod.constraints.earliestDrainSeconds = .min
            return pod
        }
        var needed: Int64 = pod.runTime.expectedEnd(atSeconds: self.nowSeconds) ?? .max
        if pod.stopCost.kind <= .resumes, EvictionCause.move.protection(of: pod, isYoung: false) == nil {
            needed = min(needed, (self.nowSeconds + NodeDeparture.leadSeconds).addingSaturated(self.minRunSeconds))
        }
        if let time = self.times.first(where: { $0 >= needed }) { pod.constraints.earliestDrainSeconds = time }
        return pod
    }

    /// The node as plans see it. The soft taint for other schedulers would keep short jobs away too.
    static func planned(_ node: NodeState) -> NodeState {
        guard let seconds = node.drainSeconds else { return node }
        var planned: NodeState = node
        planned.taints = [.drain(atSeconds: seconds)] + node.taints.filter { $0.key != Taint.drainedKey || $0.isHard }
        return planned
    }
}
