import PlacementSolver
import SchedulingModel

/// Collects the reason why each pod is pending.
///
/// A pod that does not fit even before any decision is explained on the cluster as it was before the plan. That
/// explanation does not depend on the plan, so it can be compared with kube-scheduler's. If the pod lost its capacity
/// to pods that were placed before it, it is explained on the cluster as it was when the pod was tried.
struct Explainer {
    /// Diagnoses pending pods against the cluster as it was before this cycle's decisions.
    @Indirect private var onFacts: Diagnosis
    private let detail: PlanDetail
    private let diagnosedPods: Set<PodKey>?
    private let knownReasons: [PodKey: PendingPod]
    /// The explanations. Pods refer to them by index, because most explanations apply to many pods.
    private var answers: [Diagnosis.Explanation] = [Self.unexplained]
    /// For each pod index, the position of the pod's explanation in `answers`, or -1. Empty if only decisions are wanted.
    private var answerByPod: [Int32]
    private var knownRefusals: [RefusalKey: Int] = [:]
    /// The state in which a pod with the key was last refused.
    private var lastRefusals: [RefusalKey: SolverState.Checkpoint] = [:]
    /// For each form of gang that did not fit, the first such gang.
    private var knownGangRefusals: [WorkloadKey: GangRefusal] = [:]
    /// The number of explanations that were searched for, without those reused for equal pods or gangs.
    private(set) var diagnosisCount = 0

    private struct GangRefusal {
        let top: Int
        let pods: [Int]
        /// Positions in `answers`, in the order of the members.
        let answers: [Int]
    }

    init(facts: SolverState, configuration: PlannerConfiguration, rules: QueueRules) {
        self.detail = configuration.detail
        (self.diagnosedPods, self.knownReasons) = (configuration.diagnosedPods, configuration.knownReasons)
        self.answerByPod = Array(
            repeating: -1, count: configuration.detail > .decisions ? facts.snapshot.pods.count : 0)
        self.onFacts = Diagnosis(state: facts, configuration: configuration, rules: rules)
        self.onFacts.search.stepsLeft = configuration.fixStepLimit
    }

    /// Explains nothing, and only remembers which pods were refused.
    static let silent: Explainer = {
        var configuration: PlannerConfiguration = PlannerConfiguration()
        configuration.detail = .decisions
        return Explainer(facts: .empty, configuration: configuration, rules: QueueRules(configuration, atSeconds: 0))
    }()

    private var configuration: PlannerConfiguration { self.onFacts.configuration }

    /// Whether the searches for fixes have used up `fixStepLimit`.
    var fixLimitReached: Bool { self.configuration.searchesFixes && self.onFacts.search.stepsLeft <= 0 }

    /// Runs a diagnosis on another state than the facts. All diagnoses share one budget for fixes.
    private mutating func diagnosing<Result>(_ state: SolverState, _ body: (inout Diagnosis) -> Result) -> Result {
        var diagnosis = Diagnosis(state: state, configuration: self.configuration, rules: self.onFacts.search.rules)
        diagnosis.search.stepsLeft = self.onFacts.search.stepsLeft
        defer { self.onFacts.search.stepsLeft = diagnosis.search.stepsLeft }
        return body(&diagnosis)
    }

    private var snapshot: ClusterSnapshot { self.onFacts.search.state.snapshot }

    /// Stands for a refusal whose reason is not wanted.
    private static let unexplained = Diagnosis.Explanation(reason: .insufficientResource, evidence: Evidence())
    /// Its position in `answers`.
    private static let unexplainedAnswer: Int = 0

    // MARK: Single pods

    /// Reuses the explanation of an equal pod that was refused earlier, without a new search. This is correct because
    /// free capacity only shrinks within a cycle.
    ///
    /// Returns false if pods placed since then may have made a node suitable (pod affinity), or if the pod has a
    /// nominated node.
    mutating func reuseRefusal(of pod: Int, by state: inout SolverState) -> Bool {
        guard !self.lastRefusals.isEmpty else { return false }
        let key = RefusalKey(pod, &state)
        guard state.snapshot.pods[pod].nominatedNode == nil, let last = self.lastRefusals[key],
            !state.snapshot.pods[pod].followsOtherPods || last == state.checkpoint
        else { return false }
        self.answer(pod, key, refusedBy: &state)
        return true
    }

    mutating func explain(_ pod: Int, refusedBy state: inout SolverState) {
        let key = RefusalKey(pod, &state)
        self.lastRefusals[key] = state.checkpoint
        self.answer(pod, key, refusedBy: &state)
    }

    private mutating func answer(_ pod: Int, _ key: RefusalKey, refusedBy state: inout SolverState) {
        guard self.needsDiagnosis(pod) else { return self.noteKnownReasons(of: [pod]) }
        if let known = self.knownRefusals[key] { return self.setAnswer(known, of: pod) }
        self.diagnosisCount += 1
        if self.detail == .reasons {
            self.note([pod], self.explanation(of: pod, refusedBy: state))
        } else {
            self.setAnswer(Self.unexplainedAnswer, of: pod)
        }
        self.knownRefusals[key] = self.explanationNumber(of: pod) ?? Self.unexplainedAnswer
    }

    /// See `PlannerConfiguration.diagnosedPods`. Volumes, claims and refusals can be obstacles that no new node removes.
    func needsDiagnosis(_ index: Int) -> Bool {
        guard self.detail == .reasons, let diagnosed = self.diagnosedPods else { return true }
        let pod: PodState = self.onFacts.search.state.snapshot.pods[index]
        return diagnosed.contains(pod.key) || pod.claimsDevices || pod.holdsPortsOrVolumes
            || pod.constraints.volumes != .none || pod.constraints.refusedController != nil
    }

    private mutating func noteKnownReasons(of pods: [Int]) {
        for pod in pods {
            guard let known = self.knownReasons[self.onFacts.search.state.snapshot.pods[pod].key] else {
                self.setAnswer(Self.unexplainedAnswer, of: pod)
                continue
            }
            self.note(
                [pod],
                Diagnosis.Explanation(
                    reason: known.reason, evidence: known.evidence, fix: known.fix,
                    fixTakesPlannedRoom: known.fixTakesPlannedRoom, fixNodes: known.fixNodes))
        }
    }

    private mutating func explanation(of pod: Int, refusedBy state: SolverState) -> Diagnosis.Explanation {
        guard self.onFacts.search.state.bestNode(for: pod) == nil else {
            return self.diagnosing(state) { $0.explain(pod) }
        }
        var explanation = self.onFacts.explain(pod)
        guard state.hasDecisions, let fix = explanation.fix, fix != .correctObject else { return explanation }
        // A fix does not change the pod's place in the order: pods placed before it keep their nodes.
        return self.diagnosing(state) { diagnosis in
            if diagnosis.search.makesRoom(fix, for: pod) { return explanation }
            let later = diagnosis.search.fix(for: pod, explanation)
            if let later { explanation.set(later, foundBy: diagnosis.search) }
            explanation.fixTakesPlannedRoom = later == nil
            return explanation
        }
    }

    // MARK: Gangs

    mutating func explain(
        _ outcome: GangOutcome, of group: Int, _ pods: [Int], key: WorkloadKey?, refusedBy state: SolverState
    ) {
        guard self.detail == .reasons else { return self.noteUnexplained(pods) }
        if case .satisfied = outcome {
            return self.explainLeftOver(pods, of: group, refusedBy: state)
        }
        if outcome == .noRoom, !pods.contains(where: self.needsDiagnosis) { return self.noteKnownReasons(of: pods) }
        let key = outcome == .noRoom ? key : nil
        if let known = key.flatMap({ self.knownGangRefusals[$0] }), known.answers.count == pods.count {
            return self.note(pods, of: group, like: known)
        }
        self.diagnosisCount += 1
        let isUndecided = outcome == .noRoom && state.stepsLeft <= 0 && self.onFacts.search.state.areCountable(pods)
        // A state without decisions equals the facts, so the gang need not be tried there again.
        let answers =
            state.hasDecisions && self.fitsFacts(group)
            ? self.diagnosing(state) { Self.explain(outcome, of: group, pods, by: &$0) }
            : Self.explain(outcome, of: group, pods, by: &self.onFacts).filter { !$0.pods.isEmpty }
                .map { ($0.pods, self.besidePlan($0.explanation, of: group, state)) }
        for (pods, explanation) in answers { self.note(pods, isUndecided ? Self.undecided(explanation) : explanation) }
        guard let key else { return }
        self.knownGangRefusals[key] = GangRefusal(
            top: group, pods: pods, answers: pods.compactMap { self.explanationNumber(of: $0) })
    }

    /// Gives each member the explanation of the same member of an equal gang.
    private mutating func note(_ pods: [Int], of top: Int, like known: GangRefusal) {
        let tree = self.onFacts.search.state.groups
        var own: [Int: Int] = [:]
        for answer in Set(known.answers).sorted() {
            var explanation = self.answers[answer]
            let (subgroup, member) = (explanation.evidence.subgroup, explanation.evidence.excludedMember?.pod)
            guard subgroup != nil || member != nil else { continue }
            let pair = zip(tree.subtree(of: known.top), tree.subtree(of: top)).first {
                tree.groups[$0.0].key == subgroup
            }
            explanation.evidence.subgroup = pair.map { tree.groups[$0.1].key }
            if let same = zip(known.pods, pods).first(where: { self.snapshot.pods[$0.0].key == member }) {
                explanation.evidence.excludedMember?.pod = self.snapshot.pods[same.1].key
            }
            own[answer] = self.answers.count
            self.answers.append(explanation)
        }
        for (pod, answer) in zip(pods, known.answers) { self.setAnswer(own[answer] ?? answer, of: pod) }
    }

    /// Checks that the fix still helps after the plan's earlier placements. If not, replaces it with a fix that does,
    /// or marks it as needing capacity that the plan has assigned.
    private mutating func besidePlan(
        _ explanation: Diagnosis.Explanation, of group: Int, _ state: SolverState
    ) -> Diagnosis.Explanation {
        guard state.hasDecisions, let fix = explanation.fix, fix != .correctObject else { return explanation }
        return self.diagnosing(state) { diagnosis in
            if diagnosis.search.makesRoom(fix, forGroup: group) { return explanation }
            let later = diagnosis.search.fix(forGroup: group, explanation)
            var explanation = explanation
            if let later { explanation.set(later, foundBy: diagnosis.search) }
            explanation.fixTakesPlannedRoom = later == nil
            return explanation
        }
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

    /// The explanation for a gang whose search used up its steps. Counting has shown that each kind of member fits
    /// alone, so a shortage only describes the one arrangement that the diagnosis tried.
    private static func undecided(_ explanation: Diagnosis.Explanation) -> Diagnosis.Explanation {
        guard FixSearch.shortResource(explanation) != nil else { return explanation }
        var explanation = explanation
        explanation.reason = .searchLimitReached
        return explanation
    }

    /// Explains the pending members of a gang that already has its minimum. The gang's own domain or devices may be the
    /// cause, so these explanations are not reused for other pods.
    private mutating func explainLeftOver(_ pods: [Int], of group: Int, refusedBy state: SolverState) {
        var state = state
        var known: [Int: [RefusalKey: Int]] = [:]
        for pod in pods {
            let leaf = state.groups.leafByPod[pod]
            let key = RefusalKey(pod, &state)
            if let answer = known[leaf]?[key] {
                self.setAnswer(answer, of: pod)
                continue
            }
            let explanation =
                self.diagnosing(state) { $0.explainLeftOver(pod, of: group) }
                ?? self.explanation(ofMember: pod, of: group, state)
            self.note([pod], explanation)
            known[leaf, default: [:]][key] = self.explanationNumber(of: pod)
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
        self.diagnosing(state) { diagnosis in
            if !diagnosis.search.letsJoin(fix, pod, group) { explanation.set(nil, foundBy: diagnosis.search) }
        }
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

    /// The pods whose fix is to evict any of these victims.
    func pods(among pods: [Int], advisedToEvict victims: Set<PodKey>) -> [Int] {
        pods.filter { pod in
            guard case .preempt(let own, _)? = self.explanationNumber(of: pod).flatMap({ self.answers[$0].fix })
            else { return false }
            return own.contains(where: victims.contains)
        }
    }

    /// Sets or removes the fix for pods that are already explained.
    mutating func setFix(_ fix: Fix?, of pods: [Int]) {
        for pod in pods {
            guard let answer = self.explanationNumber(of: pod) else { continue }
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
        guard let answer = self.explanationNumber(of: pod) else { return false }
        return switch self.answers[answer].reason {
        case .deviceSelectorFailed, .deviceConstraintUnsatisfied: state.canNoLongerFail(onClaimsOf: pod)
        default: false
        }
    }

    /// Clears the cached refusals. Call this when refused pods may fit now: after nodes were repacked, or when claims
    /// no longer fail.
    mutating func forgetRefusals() {
        self.knownRefusals.removeAll()
        self.lastRefusals.removeAll()
        self.knownGangRefusals.removeAll()
    }

    // MARK: The result

    mutating func note(_ pods: [Int], _ explanation: Diagnosis.Explanation) {
        self.answers.append(explanation)
        for pod in pods { self.setAnswer(self.answers.count - 1, of: pod) }
    }

    private mutating func noteUnexplained(_ pods: [Int]) {
        for pod in pods { self.setAnswer(Self.unexplainedAnswer, of: pod) }
    }

    private mutating func setAnswer(_ answer: Int?, of pod: Int) {
        if self.detail > .decisions { self.answerByPod[pod] = Int32(answer ?? -1) }
    }

    /// Sets `fixTakesPlannedRoom` on each fix that lowers a claim's device count, if the finished plan leaves too few
    /// devices even for the smaller claim. The check needs the finished plan, because a pod with a smaller claim is
    /// placed later in the order.
    mutating func markClaimFixes(after state: SolverState) {
        let lowered = self.answers.indices.filter {
            if case .lowerDeviceCount? = self.answers[$0].fix { true } else { false }
        }
        guard !lowered.isEmpty else { return }
        var search = FixSearch(state: state, rules: self.onFacts.search.rules)
        let podByAnswer = Dictionary(zip(self.answerByPod, 0...).filter { $0.0 >= 0 }, uniquingKeysWith: min)
        for answer in lowered {
            guard let pod = podByAnswer[Int32(answer)], let fix = self.answers[answer].fix else { continue }
            if !search.fitsWithGang(pod, after: fix) { self.answers[answer].fixTakesPlannedRoom = true }
        }
    }

    /// Pods with the same number have the same explanation. Nil for a pod without one.
    func explanationNumber(of pod: Int) -> Int? {
        self.detail > .decisions && self.answerByPod[pod] >= 0 ? Int(self.answerByPod[pod]) : nil
    }

    /// Drops the explanations of pods that got a node later in the cycle.
    mutating func forget(_ pods: [Int]) {
        for pod in pods { self.setAnswer(nil, of: pod) }
    }

    /// All pods that should have a node but do not, sorted by key. Includes pods with an invalid request.
    ///
    /// - Returns: Also the position of each in the snapshot.
    func pendingPods() -> (entries: [PendingPod], pods: [Int]) {
        let (pods, groups) = (self.snapshot.pods, self.onFacts.search.state.groups)
        var (entries, positions): ([PendingPod], [Int]) = ([], [])
        entries.reserveCapacity(self.answerByPod.count { $0 >= 0 })
        var previous: (answer: Int, entry: Int)?
        // Pods are sorted by key.
        for pod in self.onFacts.search.state.podsWithoutNode() {
            let top = groups.topGroupByPod[pod]
            var group: PodGroupKey? { top < 0 ? nil : groups.groups[top].key }
            if case .invalid(let detail) = pods[pod].schedulingPhase {
                var evidence = Evidence(detail: detail)
                evidence.invalidCause = pods[pod].origins.invalidCause
                entries.append(
                    PendingPod(
                        pod: pods[pod].key, group: group, reason: .invalidRequest, evidence: evidence,
                        fix: .correctObject))
            } else if let answer = self.explanationNumber(of: pod) {
                if let previous, previous.answer == answer {
                    // A copy shares the evidence.
                    entries.append(entries[previous.entry])
                    entries[entries.count - 1].pod = pods[pod].key
                    entries[entries.count - 1].group = group
                } else {
                    previous = (answer, entries.count)
                    entries.append(PendingPod(pod: pods[pod].key, group: group, self.answers[answer]))
                }
            } else {
                continue
            }
            positions.append(pod)
        }
        return (entries, positions)
    }
}

extension PendingPod {
    fileprivate init(pod: PodKey, group: PodGroupKey?, _ explanation: Diagnosis.Explanation) {
        self.init(
            pod: pod, group: group, reason: explanation.reason, evidence: explanation.evidence, fix: explanation.fix,
            fixTakesPlannedRoom: explanation.fixTakesPlannedRoom)
        self.fixNodes = explanation.fixNodes
    }
}
