import SchedulingCycle
import SchedulingModel
import TestSupport

/// A random cluster of two to four nodes that several teams compete for, created from a seed.
///
/// Its running pods were placed by an earlier plan, and some of them have ended since, so gangs may be incomplete.
/// Pods have priorities, host ports and nominations, and most nodes share their cards.
struct CrowdedCluster {
    private var generator: SeededGenerator
    private var nodes: [NodeState] = []
    private var pods: [PodState] = []
    private var groups: [PodGroup] = []
    private var requests: [DeviceRequest] = []

    static func snapshot(seed: UInt64) -> ClusterSnapshot {
        var cluster = CrowdedCluster(generator: SeededGenerator(seed: seed))
        cluster.addNodes()
        cluster.addWorkloads()
        cluster.startPods()
        cluster.addWorkloads()
        cluster.nominatePods()
        return cluster.snapshot
    }

    private var snapshot: ClusterSnapshot {
        let budget = DisruptionBudget(
            namespace: "ml", name: "guarded", selector: LabelSelector([LabelRequirement(key: "guarded", .exists)]),
            disruptionsAllowed: 1)
        return ClusterSnapshot(
            nodes: self.nodes, pods: self.pods, groups: self.groups,
            topology: Topology(levels: [TopologyLevel(name: "rack", labelKey: "rack")]), budgets: [budget])
    }

    private mutating func addNodes() {
        let isShared = !self.generator.once(in: 3)
        for number in 0..<self.generator.int(in: 2...4) {
            var pool = DevicePool(
                resource: .nvidiaGPU, kind: .exclusive, deviceCount: self.generator.pick([2, 4, 8]),
                memoryMiBPerDevice: 24)
            if isShared, !self.generator.once(in: 4) {
                let isolation: DevicePool.Isolation = self.generator.pick([.timeSlicing, .mps, .declared])
                pool = DevicePool(
                    resource: .nvidiaGPU,
                    kind: .shared(slotsPerDevice: self.generator.int(in: 2...4), isolation: isolation),
                    deviceCount: self.generator.int(in: 1...3), memoryMiBPerDevice: 24,
                    chooser: isolation == .declared
                        ? .planner : self.generator.pick([.pluginDistributed, .pluginPacked]))
            }
            let rack = self.generator.pick(["r0", "r1"])
            var node = NodeState.node("n\(number)", pools: [pool], path: [rack], labels: ["rack": rack])
            node.allocatable[.cpu] = self.generator.pick([4000, 8000, 32_000])
            self.nodes.append(node)
        }
        self.requests =
            isShared
            ? [.slot(), .slot(), .slot(memoryMiB: 6), .slot(memoryMiB: 12), .slot(count: 2), .whole(1)]
            : [.whole(1), .whole(2), .whole(4), .slot(), .fraction(thousandths: 500)]
    }

    private mutating func addWorkloads() {
        for _ in 0..<self.generator.int(in: 2...4) {
            let priority = self.generator.pick([0, 0, 5, 9] as [Int32])
            guard self.generator.once(in: 2) else {
                self.addPods(count: self.generator.int(in: 1...2), priority: priority, group: nil)
                continue
            }
            let top = PodGroupKey(namespace: "ml", name: "g\(self.groups.count)")
            guard self.generator.once(in: 2) else {
                self.addLeaf(top, parent: nil, priority: priority)
                continue
            }
            var group = PodGroup(key: top, minMember: self.generator.pick([1, 2, 2]))
            group.minPods = self.generator.pick([0, 0, 0, 3])
            self.groups.append(group)
            for name in ["a", "b"] {
                self.addLeaf(PodGroupKey(namespace: "ml", name: "\(top.name)/\(name)"), parent: top, priority: priority)
            }
        }
    }

    private mutating func addLeaf(_ key: PodGroupKey, parent: PodGroupKey?, priority: Int32) {
        let count = self.generator.int(in: 1...3)
        let topology = self.generator.once(in: 5) ? [TopologyConstraint(axis: .level(0), isRequired: true)] : []
        self.groups.append(
            PodGroup(key: key, parent: parent, minMember: self.generator.int(in: 1...count), topology: topology))
        self.addPods(count: count, priority: priority, group: key)
    }

    private mutating func addPods(count: Int, priority: Int32, group: PodGroupKey?) {
        var pod = PodState.pod("", requests: [self.generator.pick(self.requests)], priority: priority)
        pod.group = group
        pod.requests[.cpu] = self.generator.pick([0, 1000, 2000])
        pod.mayPreempt = !self.generator.once(in: 6)
        if self.generator.once(in: 6) { pod.constraints.hostPorts = [HostPort(port: 80)] }
        if self.generator.once(in: 8) { pod.labels["guarded"] = "yes" }
        for _ in 0..<count {
            pod.key = PodKey(namespace: "ml", name: "p\(self.pods.count)")
            pod.creationSeconds = Int64(self.generator.int(in: 0...3))
            self.pods.append(pod)
        }
    }

    /// Binds most of the pods that a plan places. The API reports the devices of only some of them.
    private mutating func startPods() {
        var configuration = PlannerConfiguration()
        configuration.searchesFixes = false
        configuration.provesBound = false
        for assignment in Planner(configuration: configuration).unverifiedPlan(self.snapshot).assignments {
            guard let pod = self.pods.firstIndex(where: { $0.key == assignment.pod }), !self.generator.once(in: 6)
            else { continue }
            self.pods[pod].schedulingPhase = .bound(assignment.node)
            self.pods[pod].isTerminating = self.generator.once(in: 8)
            if self.generator.once(in: 2) { self.pods[pod].holdDevices(of: assignment) }
        }
    }

    private mutating func nominatePods() {
        for pod in self.pods.indices where self.pods[pod].node == nil && self.generator.once(in: 6) {
            self.pods[pod].nominatedNode = self.generator.pick(self.nodes).name
            if self.generator.once(in: 4) { self.pods[pod].schedulingPhase = .foreignScheduler("other") }
        }
    }
}
