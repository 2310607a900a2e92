package import SchedulingModel

/// The work for which some machines of a launch were bought.
///
/// It names workloads instead of pods, because a pod's successor has another name.
package struct PlannedWork: Hashable, Sendable {
    /// Pods that can take each other's places.
    package struct Kind: Hashable, Comparable, Sendable {
        package let workload: StandIn.Workload
        /// The devices of one pod; 1000 for a whole one.
        package let thousandths: Int
        /// Tells apart the unequal pods of one controller, such as the steps of a workflow. 0 for a gang.
        package let shape: UInt32

        package init(_ workload: StandIn.Workload, thousandths: Int, shape: UInt32) {
            (self.workload, self.thousandths, self.shape) = (workload, thousandths, shape)
        }

        init(of pod: PodState, in workload: StandIn.Workload) {
            self.init(
                workload, thousandths: pod.cardThousandths,
                shape: workload.gang == nil ? SnapshotDigest.shape(of: pod) : 0)
        }

        package static func < (lhs: Self, rhs: Self) -> Bool {
            (lhs.workload.description, lhs.workload.gang == nil ? 0 : 1, lhs.thousandths, lhs.shape)
                < (rhs.workload.description, rhs.workload.gang == nil ? 0 : 1, rhs.thousandths, rhs.shape)
        }
    }

    /// The pods on each of the machines.
    package let podCounts: [Kind: Int]
    package var machineCount: Int
    /// An existing node that a gang uses beside the launch's machines. Nil for those machines.
    package let freeNode: NodeName?

    /// The most counts in one claim. With the longest names they take two thirds of what a ConfigMap may hold.
    fileprivate static let storedLimit: Int = 1500

    package init(_ podCounts: [Kind: Int], machineCount: Int = 1, freeNode: NodeName? = nil) {
        (self.podCounts, self.machineCount, self.freeNode) = (podCounts, machineCount, freeNode)
    }
}

extension ClusterView {
    /// What the purchase's claim records. Equal machines share one entry.
    func plannedWork(of purchase: Purchase) -> [PlannedWork] {
        func counts(_ keys: [PodKey]) -> [PlannedWork.Kind: Int] {
            self.podCounts(of: keys.compactMap { self.pods[$0]?.state })
        }
        var (all, positions): ([PlannedWork], [[PlannedWork.Kind: Int]: Int]) = ([], [:])
        for pods in purchase.podsByNode.map(counts) {
            let position: Int = positions[pods] ?? all.count
            if position == all.count { all.append(PlannedWork(pods)) } else { all[position].machineCount += 1 }
            positions[pods] = position
        }
        for (node, members) in purchase.membersByFreeNode.sorted(by: { $0.key < $1.key }) where self.nodes[node] != nil
        {
            all.append(PlannedWork(counts(members), freeNode: node))
        }
        var room: Int = PlannedWork.storedLimit
        return all.filter { work in
            room -= work.podCounts.count
            return room >= 0 && !work.podCounts.isEmpty
        }
    }

    func podCounts(of pods: [PodState]) -> [PlannedWork.Kind: Int] {
        pods.reduce(into: [:]) { counts, pod in
            counts[PlannedWork.Kind(of: pod, in: self.workload(of: pod)), default: 0] += 1
        }
    }

    func workload(of pod: PodState) -> StandIn.Workload {
        pod.standIn?.workload ?? StandIn.Workload(of: pod, in: self.gangs.gang(of: pod))
    }
}
