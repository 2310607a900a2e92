import SchedulingModel

/// The facts that one proposal rests on. They are read when the survey issues the proposal, and again before the loop
/// carries it out. They cover only what the proposal touches, so that changes elsewhere do not make it stale.
struct Grounds: Equatable, Sendable {
    struct Pod: Equatable {
        var uid: String
        /// The node on which the pod is or will be.
        var place: NodeName?
        var isBound: Bool
        var isLeaving: Bool
        var isInterrupted: Bool
        var protection: Protection?
    }

    struct Node: Equatable {
        var state: NodeState
        var fate: NodeFate
    }

    /// Pods and nodes that do not exist are left out.
    var pods: [PodKey: Pod] = [:]
    var nodes: [NodeName: Node] = [:]
    var groups: [PodGroupKey: PodGroup] = [:]
    var answers: [PodGroupKey: InterruptionAnswer] = [:]
    /// The results of the other rules that apply, such as budgets.
    var rules: [Bool] = []
}
