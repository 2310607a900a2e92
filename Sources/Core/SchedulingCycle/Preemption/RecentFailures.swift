import PlacementSolver
import SchedulingModel

/// The questions about room that have had no for an answer since the plan's last decision. Most of a backlog decides
/// nothing, and its equal workloads need not ask again, whichever team they belong to.
struct RecentFailures {
    struct Question: Hashable {
        enum Kind: Hashable {
            case fitsLater
            /// Among the work that borrows without the workload.
            case findsBorrowers
        }

        fileprivate let kind: Kind
        fileprivate let workload: WorkloadKey
        fileprivate let nodes: NodeBitset?
    }

    fileprivate var moment: (state: SolverState.Checkpoint, leavingCount: Int)?
    private var failures: [Question: PreemptionSearch.Result] = [:]

    /// Nothing is kept for a question that is nil.
    subscript(question: Question?) -> PreemptionSearch.Result? {
        get { question.flatMap { self.failures[$0] } }
        set { if let question { self.failures[question] = newValue } }
    }
}

extension PlanningCycle {
    /// Also forgets the failures if the plan has decided something since. Nil if the unit is unlike any other.
    mutating func question(
        _ kind: RecentFailures.Question.Kind, about unit: DemandUnit, on nodes: NodeBitset?
    ) -> RecentFailures.Question? {
        let moment: (SolverState.Checkpoint, Int) = (self.state.checkpoint, self.reservations.leavingPods.count)
        if self.preemption.failures.moment.map({ $0 == moment }) != true {
            self.preemption.failures = RecentFailures()
            self.preemption.failures.moment = moment
        }
        guard !unit.isNominated, let workload = unit.key(in: &self.state) else { return nil }
        return RecentFailures.Question(kind: kind, workload: workload, nodes: nodes)
    }
}
