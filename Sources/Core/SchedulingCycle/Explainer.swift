import PlacementSolver
import SchedulingModel

/// Collects the reason why each pod is pending.
///
/// A pod that does not fit even before any decision is explained on the cluster as it was before the plan. That
/// explanation does not depend on the plan, so it can be compared with kube-scheduler's. If the pod lost its capacity
/// to pods that were placed before it, it is explained on the cluster as it was when the pod was tried.
struct Explainer {
    /// Diagnoses pending pods against the cluster as it was before this cycle's decisions.
    private var onFacts: Diagnosis
    private let configuration: PlannerConfiguration
    /// The explanations. Pods refer to them by index, because most explanations apply to many pods.
    private var answers: [Diagnosis.Explanation] = []
    /// For each pod index, the position of the pod's explanation in `answers`.
    private var answerByPod: [Int: Int] = [:]
    private var knownRefusals: [RefusalKey: Int] = [:]
    /// Positions in `answers`, for gangs that do not fit even before any decision.
    private var knownGangRefusals: [GangForm: Int] = [:]
    /// The number of explanations that were searched for, without those reused for equal pods or gangs.
    private(set) var diagnosisCount = 0

    /// Equal keys mean that the pods have the same explanation.
    struct RefusalKey: Hashable {
        let shape: Int
        let priority: Int32
        let mayPreempt: Bool
        /// The pod's labels. Empty if no pod has a constraint that depends on other pods.
        let labels: [String: String]
        let namespace: String
    }

    /// A cache key for gangs that consist of identical pending members and differ only in their names. Such gangs have
    /// the same explanation on the cluster before any decision.
    private struct GangForm: Hashable {
        /// The group with its name removed.
        let group: PodGroup
        let shape: Int
        let memberCount: Int
        let priority: Int32
        let mayPreempt: Bool
    }

    init(facts: SolverState, configuration: PlannerConfiguration) {
        self.onFacts = Diagnosis(state: facts, configuration: configuration)
        self.configuration = configuration
    }

    private var snapshot: ClusterSnapshot { self.onFacts.search.state.snapshot }

    /// Stands for a refusal whose reason is not wanted.
    private static let unexplained = Diagnosis.Explanation(reason: .insufficientResource, evidence: Evidence())

    // MARK: Single pods

    /// Reuses the explanation of an equal pod that was refused earlier, without a new search. This is correct because
    /// free capacity only shrinks within a cycle.
    ///
    /// Returns false if pods placed since then may have made a node suitable (pod affinity), or if the pod has a
    /// nominated node.
    mutating func reuseRefusal(of pod: Int, by state: inout SolverState) -> Bool {
        guard !state.looksAtOtherPods, self.snapshot.pods[pod].nominatedNode == nil,
            let known = self.knownRefusals[self.refusalKey(pod, &state)]
        else { return false }
        self.answerByPod[pod] = known
        return true
    }

    mutating func explain(_ pod: Int, refusedBy state: SolverState) {
        var state = state
        let key = self.refusalKey(pod, &state)
        if let known = self.knownRefusals[key] {
            self.answerByPod[pod] = known
            return
        }
        self.diagnosisCount += 1
        self.note([pod], self.configuration.explains ? self.explanation(of: pod, refusedBy: state) : Self.unexplained)
        self.knownRefusals[key] = self.answerByPod[pod]
    }

    private mutating func explanation(of pod: Int, refusedBy state: SolverState) -> Diagnosis.Explanation {
        guard self.onFacts.search.state.bestNode(for: pod) == nil else {
            var diagnosis = Diagnosis(state: state, configuration: self.configuration)
            return diagnosis.explain(pod)
        }
        var explanation = self.onFacts.explain(pod)
        guard state.hasDecisions, let fix = explanation.fix, fix != .correctObject else { return explanation }
        // A fix does not change the pod's place in the order: pods placed before it keep their nodes.
        var search = FixSearch(state: state)
        if search.makesRoom(fix, for: pod) { return explanation }
        let later = search.fix(for: pod, explanation)
        if let later { explanation.set(later, foundBy: search) }
        explanation.fixTakesPlannedRoom = later == nil
        return explanation
    }

    func refusalKey(_ pod: Int, _ state: inout SolverState) -> RefusalKey {
        let pods = self.snapshot.pods
        let looksAtPods = state.looksAtOtherPods
        return RefusalKey(
            shape: state.shapeIdentity(of: pod), priority: pods[pod].priority, mayPreempt: pods[pod].mayPreempt,
            labels: looksAtPods ? pods[pod].labels : [:], namespace: looksAtPods ? pods[pod].key.namespace : "")
    }

    // MARK: Gangs

    mutating func explain(_ outcome: GangOutcome, of group: Int, _ pods: [Int], refusedBy state: SolverState) {
        guard self.configuration.explains else { return }
        if case .satisfied = outcome {
            return self.explainLeftOver(pods, of: group, refusedBy: state)
        }
        let form = self.form(of: group, pods)
        if case .noRoom = outcome, let form, let known = self.knownGangRefusals[form] {
            for pod in pods { self.answerByPod[pod] = known }
            return
        }
        self.diagnosisCount += 1
        if self.fitsFacts(group) {
            var diagnosis = Diagnosis(state: state, configuration: self.configuration)
            self.note(Self.explain(outcome, of: group, pods, by: &diagnosis))
        } else {
            let answers = Self.explain(outcome, of: group, pods, by: &self.onFacts)
            self.note(answers.map { ($0.pods, Self.besidePlan($0.explanation, of: group, state)) })
            // The members are identical, so they all have the first member's explanation.
            if case .noRoom = outcome, let form, let pod = pods.first {
                self.knownGangRefusals[form] = self.answerByPod[pod]
            }
        }
    }

    /// Checks that the fix still helps after the plan's earlier placements. If not, replaces it with a fix that does,
    /// or marks it as needing capacity that the plan has assigned.
    private static func besidePlan(
        _ explanation: Diagnosis.Explanation, of group: Int, _ state: SolverState
    ) -> Diagnosis.Explanation {
        guard state.hasDecisions, let fix = explanation.fix, fix != .correctObject else { return explanation }
        var search = FixSearch(state: state)
        if search.makesRoom(fix, forGroup: group) { return explanation }
        let later = search.fix(forGroup: group, explanation)
        var explanation = explanation
        if let later { explanation.set(later, foundBy: search) }
        explanation.fixTakesPlannedRoom = later == nil
        return explanation
    }

    /// The cache key for the gang's explanation. Nil if the explanation could depend on more than the key holds:
    /// subgroups, members that differ, members that run or have other gates, a nominated node, constraints on other
    /// pods, or exclusive domains.
    private mutating func form(of top: Int, _ pods: [Int]) -> GangForm? {
        let groups = self.onFacts.search.state.groups
        guard let first = pods.first, groups.parentByGroup[top] < 0, groups.childrenByGroup[top].isEmpty,
            groups.membersByGroup[top].count == pods.count, groups.groups[top].exclusiveAxis == nil,
            !self.onFacts.search.state.looksAtOtherPods
        else { return nil }
        let shape = self.onFacts.search.state.shapeIdentity(of: first)
        for pod in pods {
            guard self.onFacts.search.state.shapeIdentity(of: pod) == shape,
                self.snapshot.pods[pod].nominatedNode == nil,
                self.snapshot.pods[pod].priority == self.snapshot.pods[first].priority,
                self.snapshot.pods[pod].mayPreempt == self.snapshot.pods[first].mayPreempt
            else { return nil }
        }
        var group = groups.groups[top]
        group.key = PodGroupKey(namespace: "", name: "")
        return GangForm(
            group: group, shape: shape, memberCount: pods.count, priority: self.snapshot.pods[first].priority,
            mayPreempt: self.snapshot.pods[first].mayPreempt)
    }

    private static func explain(
        _ outcome: GangOutcome, of group: Int, _ pods: [Int], by diagnosis: inout Diagnosis
    ) -> [(pods: [Int], explanation: Diagnosis.Explanation)] {
        let explanation = diagnosis.explain(outcome, of: group, pods: pods)
        guard case .noRoom = outcome else { return [(pods, explanation)] }
        // If some members fit on no node even alone, they are the cause, and the other members only wait for them.
        let fitsAlone = diagnosis.search.state.fitAlone(pods)
        guard fitsAlone.contains(false) else { return [(pods, explanation)] }
        var waitsForSiblings = explanation
        waitsForSiblings.reason = .siblingsUnplaced
        return [
            (zip(pods, fitsAlone).filter { !$0.1 }.map(\.0), explanation),
            (zip(pods, fitsAlone).filter(\.1).map(\.0), waitsForSiblings),
        ]
    }

    private mutating func note(_ answers: [(pods: [Int], explanation: Diagnosis.Explanation)]) {
        for (pods, explanation) in answers { self.note(pods, explanation) }
    }

    /// Explains the pending members of a gang that already has its minimum. The gang's own domain or devices may be the
    /// cause, so these explanations are not reused for other pods.
    private mutating func explainLeftOver(_ pods: [Int], of group: Int, refusedBy state: SolverState) {
        var state = state
        var known: [Int: [RefusalKey: Int]] = [:]
        for pod in pods {
            let leaf = state.groups.leafByPod[pod]
            let key = self.refusalKey(pod, &state)
            if let answer = known[leaf]?[key] {
                self.answerByPod[pod] = answer
                continue
            }
            var diagnosis = Diagnosis(state: state, configuration: self.configuration)
            let explanation =
                diagnosis.explainLeftOver(pod, of: group) ?? self.explanation(ofMember: pod, of: group, state)
            self.note([pod], explanation)
            known[leaf, default: [:]][key] = self.answerByPod[pod]
        }
    }

    /// Explains a member that fits on no node. The explanation is that of a single pod, but a fix must also let the
    /// member join its gang.
    private mutating func explanation(
        ofMember pod: Int, of group: Int, _ state: SolverState
    ) -> Diagnosis.Explanation {
        var explanation = self.explanation(of: pod, refusedBy: state)
        guard let fix = explanation.fix, fix != .correctObject, !explanation.fixTakesPlannedRoom else {
            return explanation
        }
        var search = FixSearch(state: state)
        if !search.letsJoin(fix, pod, group) { explanation.set(nil, foundBy: search) }
        return explanation
    }

    private mutating func fitsFacts(_ group: Int) -> Bool {
        var query = GangQuery()
        query.stepLimit = self.configuration.gangStepLimit
        let start = self.onFacts.search.state.checkpoint
        defer { self.onFacts.search.state.rollback(to: start) }
        if case .satisfied = self.onFacts.search.state.placeGroup(group, query) { return true }
        return false
    }

    /// Records that these pods wait because the same plan evicts other members of their gang.
    mutating func noteYielding(_ pods: [Int]) {
        self.note(
            pods,
            Diagnosis.Explanation(
                reason: .siblingsUnplaced,
                evidence: Evidence(detail: "the plan evicts other members of the gang for pods with a higher priority"))
        )
    }

    /// Sets the fix for pods that are already explained.
    mutating func setFix(_ fix: Fix, of pods: [Int]) {
        for pod in pods {
            guard let answer = self.answerByPod[pod] else { continue }
            var explanation = self.answers[answer]
            explanation.fix = fix
            explanation.fixNodes = []
            explanation.fixTakesPlannedRoom = false
            self.note([pod], explanation)
        }
    }

    /// Whether the pod was refused because its claims would make kube-scheduler's allocator fail, and they no longer
    /// would in `state`.
    func hasOutlivedFailure(_ pod: Int, in state: SolverState) -> Bool {
        guard let answer = self.answerByPod[pod] else { return false }
        return switch self.answers[answer].reason {
        case .deviceSelectorFailed, .deviceConstraintUnsatisfied: state.canNoLongerFail(onClaimsOf: pod)
        default: false
        }
    }

    /// Clears the cached refusals. Call this when refused pods may fit now: after nodes were repacked, or when claims
    /// no longer fail.
    mutating func forgetRefusals() { self.knownRefusals.removeAll() }

    // MARK: The result

    mutating func note(_ pods: [Int], _ explanation: Diagnosis.Explanation) {
        self.answers.append(explanation)
        for pod in pods { self.answerByPod[pod] = self.answers.count - 1 }
    }

    /// Sets `fixTakesPlannedRoom` on each fix that lowers a claim's device count, if the finished plan leaves too few
    /// devices even for the smaller claim. The check needs the finished plan, because a pod with a smaller claim is
    /// placed later in the order.
    mutating func markClaimFixes(after state: SolverState) {
        let lowered = self.answers.indices.filter {
            if case .lowerDeviceCount? = self.answers[$0].fix { true } else { false }
        }
        guard !lowered.isEmpty else { return }
        let search = FixSearch(state: state)
        let podByAnswer = Dictionary(self.answerByPod.map { ($0.value, $0.key) }, uniquingKeysWith: min)
        for answer in lowered {
            guard let pod = podByAnswer[answer], let fix = self.answers[answer].fix else { continue }
            if !search.fitsWithGang(pod, after: fix) { self.answers[answer].fixTakesPlannedRoom = true }
        }
    }

    /// Drops the explanations of pods that got a node later in the cycle.
    mutating func forget(_ pods: [Int]) {
        for pod in pods { self.answerByPod[pod] = nil }
    }

    /// All pods that should have a node but do not, sorted by key. Includes pods with an invalid request.
    func pendingPods() -> [PendingPod] {
        let (pods, groups) = (self.snapshot.pods, self.onFacts.search.state.groups)
        var pending: [PendingPod] = []
        // Pods are sorted by key.
        for pod in self.onFacts.search.state.podsWithoutNode() {
            let top = groups.topGroupByPod[pod]
            let group = top < 0 ? nil : groups.groups[top].key
            if case .invalid(let detail) = pods[pod].schedulingPhase {
                pending.append(
                    PendingPod(
                        pod: pods[pod].key, group: group, reason: .invalidRequest, evidence: Evidence(detail: detail),
                        fix: .correctObject))
            } else if let answer = self.answerByPod[pod] {
                var entry = PendingPod(
                    pod: pods[pod].key, group: group, reason: self.answers[answer].reason,
                    evidence: self.answers[answer].evidence, fix: self.answers[answer].fix,
                    fixTakesPlannedRoom: self.answers[answer].fixTakesPlannedRoom)
                entry.fixNodes = self.answers[answer].fixNodes
                pending.append(entry)
            }
        }
        return pending
    }
}
