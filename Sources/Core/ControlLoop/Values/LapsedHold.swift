package import SchedulingModel

/// A gang whose controller has not created the other members, so that their capacity is no longer kept.
package struct LapsedHold: Hashable, Sendable {
    package let leader: PodTarget
    package let gang: PodGroupKey
    package let missingCount: Int
    package let waitedSeconds: Int64
}
