import SchedulingModel

/// The methods of moves that remember their searches, and the rests that keep them from moving the same work again.
///
/// A method only searches among the `MoveCandidates`, and prices the gain. `Disruptions` carries out its `Move`.
struct MoveMethods: Sendable {
    var emptying: Consolidation = Consolidation()
    var replacements: Replacements = Replacements()
    var forGangs: MovesForGangs = MovesForGangs()

    /// How long a service is left alone, in case its anchor went to spot after all.
    private static let servicePauseMillis: Int64 = 3_600_000
    /// For how many times `restMillis` pods are left alone after a move that saved nothing.
    private static let futileRests: Int64 = 7

    mutating func noteStart(of move: Move, _ history: inout WorkHistory, _ view: ClusterView) {
        func pause(_ pods: [PodState], forMillis millis: Int64) {
            history.pause(
                pods.map { StandIn.Workload(of: $0, view.gangs) }, from: move.purpose,
                until: view.configuration.wallTime(at: view.now + millis))
        }
        let pods: [PodState] = view.states(of: move.pods)
        switch move.purpose {
        case .emptying:
            // A replica that others stand in for loses nothing, and needs no rest.
            pause(
                pods.filter { $0.replica.map { view.impliedBudget(of: $0.service).replicaCount < 2 } ?? true },
                forMillis: view.configuration.restMillis)
        case .offSpot: pause(pods, forMillis: Self.servicePauseMillis)
        case .gang:
            if let room = move.room {
                self.forGangs.pause(room.gang, until: view.now + view.configuration.leavingMillis, view.now)
            }
        case .cheaperNodes, .drift, .drain: break
        }
    }

    /// Call it when the nodes of a move are opened again.
    mutating func noteFailure(of disruption: Disruption, _ history: inout WorkHistory, _ view: ClusterView) {
        guard disruption.fateOfNodes == .emptying else { return }
        self.emptying.state.failed(waitMillis: view.configuration.consolidateMillis, view.now)
        history.pause(
            disruption.isClosing ? [] : disruption.workloads, from: .emptying,
            until: view.configuration.wallTime(at: view.now + Self.futileRests * view.configuration.restMillis))
    }
}
