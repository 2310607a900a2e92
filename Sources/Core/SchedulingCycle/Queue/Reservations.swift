import PlacementSolver
import SchedulingModel

/// Capacity that is kept for pods that cannot start yet, so that pods of lower priority do not take it.
///
/// A reserved pod is booked in the solver's state on its future node, beside the pods that have yet to leave. Pods that
/// are placed afterwards must therefore fit both before and after these are gone. For their affinity and spreads,
/// a pod that starts now relies on no reserved pod, and a preemptor only on those that start as soon. See `Moment`.
///
/// Protocol of use: 1. `looking` tells whether a workload would fit later; 2. `reserve` books it; 3. `withdraw` removes
/// all reserved pods from the state before the plan is reported.
struct Reservations {
    /// In the order of the decisions.
    private(set) var pods: [Int] = []
    /// Pods that are terminating, and pods that this plan evicts.
    private var leaving: Set<Int>
    /// Whether any pod was terminating before this plan.
    let hasTerminatingPods: Bool
    /// Pods that another scheduler has nominated to a node, and that have no reservation yet. Lowest priority first.
    private var foreignNominees: [Int]
    /// Workloads that will fit once the terminating pods are gone, and that have no reservation yet.
    private var patient: [DemandUnit.Subject] = []
    /// The booked pods of the workloads that were in `patient`.
    private var bookedPatients: [(subject: DemandUnit.Subject, pods: [Int])] = []
    /// The pods of all workloads that have been in `patient`.
    private(set) var patientPods: [Int] = []

    /// - Parameter awaitsTermination: Whether the capacity of terminating pods can be reserved for pending pods.
    init(_ facts: borrowing SolverState, awaitsTermination: Bool) {
        let pods = facts.snapshot.pods
        self.leaving = awaitsTermination ? Set(facts.terminatingPods().filter { pods[$0].isLeaving }) : []
        self.hasTerminatingPods = !self.leaving.isEmpty
        self.foreignNominees = facts.podsWithoutNode { pod in
            guard case .foreignScheduler = pods[pod].schedulingPhase else { return false }
            return pods[pod].nominatedNode != nil
        }.sorted { (pods[$0].priority, pods[$1].key) < (pods[$1].priority, pods[$0].key) }
    }

    /// Calls `body` on the expected future state: the leaving pods are gone, and the reserved pods run. All changes are
    /// rolled back.
    func looking<Result>(at state: inout SolverState, _ body: (inout SolverState) -> Result) -> Result {
        self.trying(on: &state) { state in
            state.moment = .afterEvictions
            for pod in self.leaving.sorted() { state.release(pod) }
            return body(&state)
        }
    }

    /// Like `looking`, for a `body` that only places these workloads on these nodes.
    func looking<Result>(
        at state: inout SolverState, for subjects: [DemandUnit.Subject], on nodes: NodeBitset?,
        _ body: (inout SolverState) -> Result
    ) -> Result {
        self.trying(on: &state) { state in
            state.moment = .afterEvictions
            for pod in self.leavingPods(before: subjects, on: nodes, state) { state.release(pod) }
            return body(&state)
        }
    }

    /// The leaving pods that can be in the workloads' way on these nodes, ascending. Nil stands for all nodes.
    private func leavingPods(
        before subjects: [DemandUnit.Subject], on nodes: NodeBitset?, _ state: SolverState
    ) -> [Int] {
        let members: [Int] = subjects.flatMap { subject in
            switch subject {
            case .pod(let pod): [pod]
            case .group(let top): state.groups.pods(below: top)
            }
        }
        guard let nodes, state.areLocal(members), self.leaving.isDisjoint(with: members) else {
            return self.leaving.sorted()
        }
        return self.leaving.lazy.filter { state.node(of: $0).map(nodes.contains) == true }.sorted()
    }

    /// Calls `body` on the state in which the reserved pods run. All changes are rolled back.
    func trying<Result>(on state: inout SolverState, _ body: (inout SolverState) -> Result) -> Result {
        state.expectLater(self.pods, false)
        defer { state.expectLater(self.pods, true) }
        let (start, moment) = (state.checkpoint, exchange(&state.moment, with: .eventually))
        defer { state.moment = moment }
        defer { state.rollback(to: start) }
        return body(&state)
    }

    /// Calls `place` while the capacity of these reserved pods is free. Changes nothing if it returns no placed pods.
    func lending(_ lent: [Int], in state: inout SolverState, _ place: (inout SolverState) -> [Int]) -> [Int] {
        state.expectLater(lent, false)
        defer { state.expectLater(lent, true) }
        return state.placing(without: lent, place)
    }

    /// Whether a workload that does not fit now may fit later without further evictions.
    var hasLeavingPods: Bool { !self.leaving.isEmpty }

    var leavingPods: Set<Int> { self.leaving }

    /// Says whether these terminating pods count as leaving.
    mutating func expect(_ pods: [Int], _ areLeaving: Bool) {
        if areLeaving { self.leaving.formUnion(pods) } else { self.leaving.subtract(pods) }
    }

    /// Reserves these places, all or none, which are free once the `awaited` pods are gone.
    mutating func reserve(
        _ places: [(pod: Int, node: Int)], awaiting awaited: [Int], at moment: Moment = .eventually,
        in state: inout SolverState
    ) -> Bool {
        !self.book(besides: awaited, at: moment, in: &state) { state in
            for (pod, node) in places {
                guard state.node(of: pod) == nil, let candidate = state.fit(pod, on: node) else { return [] }
                state.assume(pod, candidate)
            }
            return places.map(\.pod)
        }.isEmpty
    }

    /// Reserves these places, all or none, if they are free once the leaving pods are gone.
    mutating func reserveAfterLeavingPods(_ places: [(pod: Int, node: Int)], in state: inout SolverState) -> Bool {
        let nodes: Set<Int> = Set(places.map(\.node))
        let isLocal: Bool = state.areLocal(places.map(\.pod))
        let awaited: Set<Int> = self.leaving.filter { !isLocal || state.node(of: $0).map(nodes.contains) == true }
        return self.reserve(places, awaiting: awaited.sorted(), at: .afterEvictions, in: &state)
    }

    /// Reserves places that were found while `looking`.
    mutating func reserve(_ places: [(pod: Int, place: Candidate)], in state: inout SolverState) {
        _ = self.book(besides: self.leaving.sorted(), at: .afterEvictions, in: &state) { state in
            for (pod, place) in places { state.assume(pod, place) }
            return places.map(\.pod)
        }
    }

    /// Reserves the capacity that the workload gets once the leaving pods and `victims` are gone.
    ///
    /// - Returns: The pods that got a reservation.
    mutating func reserve(
        for subject: DemandUnit.Subject, on nodes: NodeBitset? = nil, evicting victims: [Int],
        in state: inout SolverState
    ) -> [Int] {
        defer { self.leaving.formUnion(victims) }
        let leaving: [Int] = self.leavingPods(before: [subject], on: nodes, state) + victims
        return self.book(besides: leaving, at: .afterEvictions, in: &state) {
            subject.place(on: &$0, PreemptionSearch.query(on: nodes))
        }
    }

    /// Notes a workload that waits only for terminating pods. It gets its reservation before any other priority.
    mutating func notePatient(_ subject: DemandUnit.Subject, pods: [Int]) {
        self.patient.append(subject)
        self.patientPods += pods
    }

    /// Drops the patient workloads without a reservation, because no lower priority follows in this round.
    mutating func endRound() { self.patient = [] }

    /// Makes the reservations that pods of this priority must respect. The plan does not list them, because the next
    /// plan makes them again.
    mutating func reserve(ahead priority: Int, in state: inout SolverState) {
        self.reserve(forPatients: exchange(&self.patient, with: []), in: &state)
        while let pod = self.foreignNominees.last, Int(state.snapshot.pods[pod].priority) >= priority {
            self.foreignNominees.removeLast()
            self.reserve(forNominee: pod, in: &state)
        }
    }

    /// Ends the unlisted reservations of these workloads. In their turn, they can then make ones that the plan lists.
    ///
    /// - Returns: Those that had one. Pass them to `reserve(forPatients:in:)` after their turn.
    mutating func cancel(ofPatients units: ArraySlice<DemandUnit>, in state: inout SolverState) -> [DemandUnit.Subject]
    {
        guard !self.bookedPatients.isEmpty else { return [] }
        let own: Set<Int> = Set(units.flatMap(\.pods))
        let ended = self.bookedPatients.filter { !own.isDisjoint(with: $0.pods) }
        self.bookedPatients.removeAll { !own.isDisjoint(with: $0.pods) }
        if !ended.isEmpty { self.cancel(ended.flatMap(\.pods), in: &state) }
        return ended.map(\.subject)
    }

    /// Makes unlisted reservations for those of these workloads that have neither a node nor a reservation.
    mutating func reserve(forPatients subjects: [DemandUnit.Subject], in state: inout SolverState) {
        for subject in subjects {
            self.bookedPatients.append((subject, self.reserve(for: subject, evicting: [], in: &state)))
        }
    }

    /// The pod's scheduler has already evicted pods to free this capacity, and would evict more. kube-scheduler keeps
    /// the nomination even if the pod no longer fits there (`NominatedNodeNameForExpectation`, on since 1.35).
    ///
    /// A pod whose gang also has pending members gets no reservation, because the gang would count it as running.
    private mutating func reserve(forNominee pod: Int, in state: inout SolverState) {
        let snapshot = state.snapshot
        let top = state.groups.topGroupByPod[pod]
        let gang = top < 0 ? [] : state.groups.pods(below: top)
        guard let node = snapshot.pods[pod].nominatedNode.flatMap(snapshot.nodeIndex),
            !gang.contains(where: { snapshot.pods[$0].schedulingPhase == .pending })
        else { return }
        let leaving = state.pods(on: node).filter { snapshot.pods[$0].isLeaving || self.leaving.contains($0) }
        _ = self.book(besides: leaving, at: .afterEvictions, in: &state) { state in
            state.assume(pod, state.fit(pod, on: node) ?? state.overcommittedPlace(of: pod, on: node))
            return [pod]
        }
    }

    /// Reserves the places that `place` finds while the `leaving` pods are removed.
    private mutating func book(
        besides leaving: [Int], at moment: Moment, in state: inout SolverState, _ place: (inout SolverState) -> [Int]
    ) -> [Int] {
        state.expectLater(self.pods, false)
        defer { state.expectLater(self.pods, true) }
        let before: Moment = exchange(&state.moment, with: moment)
        let booked = state.placing(without: leaving, place)
        state.moment = before
        state.setMoment(of: booked, to: moment)
        self.pods += booked
        return booked
    }

    /// Ends the reservations of these pods.
    mutating func cancel(_ pods: [Int], in state: inout SolverState) {
        state.expectLater(pods, false)
        for pod in pods { state.release(pod) }
        state.setMoment(of: pods, to: .now)
        self.pods.removeAll(where: Set(pods).contains)
    }

    /// Removes the reserved pods from the state, because they have no node yet.
    func withdraw(from state: inout SolverState) {
        state.expectLater(self.pods, false)
        for pod in self.pods { state.release(pod) }
        state.setMoment(of: self.pods, to: .now)
    }
}

extension SolverState {
    /// Removes the pods, calls `place`, and then restores them. Changes nothing if it returns no placed pods.
    fileprivate mutating func placing(without pods: [Int], _ place: (inout SolverState) -> [Int]) -> [Int] {
        let start = self.checkpoint
        let places = pods.compactMap { pod in self.candidate(of: pod).map { (pod: pod, place: $0) } }
        for pod in pods { self.release(pod) }
        let placed = place(&self)
        if placed.isEmpty {
            self.rollback(to: start)
        } else {
            for (pod, place) in places { self.assume(pod, place) }
        }
        return placed
    }
}

extension DemandUnit.Subject {
    /// Places the pod or gang on the nodes where it currently fits, and returns the pods that got a node.
    func place(on state: inout SolverState, _ query: GangQuery = PreemptionSearch.query) -> [Int] {
        switch self {
        case .pod(let pod):
            guard state.node(of: pod) == nil, let candidate = state.bestNode(for: pod, in: query.nodes) else {
                return []
            }
            state.assume(pod, candidate)
            return [pod]
        case .group(let top):
            if case .satisfied(let placed) = state.placeGroup(top, query) { return placed }
            return []
        }
    }
}
