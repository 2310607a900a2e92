import SchedulingModel

/// A single pod or a gang, by name. Unlike `DemandUnit.Subject` it stays valid from one snapshot to the next.
enum Workload: Hashable, Comparable, Sendable {
    case pod(PodKey)
    /// A top-level group.
    case gang(PodGroupKey)

    var gang: PodGroupKey? { if case .gang(let gang) = self { gang } else { nil } }
    var isGang: Bool { self.gang != nil }
}
