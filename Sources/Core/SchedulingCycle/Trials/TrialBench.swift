import SchedulingModel

/// What a `Trial` shares with its copies: the cluster from which they start, and one compiled cluster that they use in turn.
///
/// Each question undoes the changes of the last one and books its own, in place. No answer depends on the earlier questions.
final class TrialBench {
    private let start: ClusterSnapshot
    var compiled: CompiledCluster

    /// The pods of the start that have no node.
    private(set) lazy var waitingPods: [PodState] = self.start.pods.filter { $0.node == nil }
    private(set) lazy var podsByNode: [NodeName?: [PodState]] = Dictionary(grouping: self.start.pods, by: \.node)

    /// - Parameter compiled: Of any cluster. One that is close to the start saves time.
    init(_ start: ClusterSnapshot, _ compiled: CompiledCluster) { (self.start, self.compiled) = (start, compiled) }
}
