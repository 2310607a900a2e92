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
    static let storedLimit: Int = 1500

    package init(_ podCounts: [Kind: Int], machineCount: Int = 1, freeNode: NodeName? = nil) {
        (self.podCounts, self.machineCount, self.freeNode) = (podCounts, machineCount, freeNode)
    }
}
