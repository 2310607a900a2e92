import PlacementSolver
import PlacementVerifier
import SchedulingModel

/// The workloads that take no part in a plan, because the verifier refused an earlier attempt at it.
///
/// A violation of a placement sets aside the pod or gang that was placed. A violation of an eviction sets aside the
/// workload that preempts, not the victim.
struct Containment {
    /// The workloads that are set aside, with the rules that their placements or evictions broke.
    private var violationsBySubject: [DemandUnit.Subject: [Violation]] = [:]
    /// The only workloads that may still be tried. Nil for all that are not set aside.
    private var admitted: Set<DemandUnit.Subject>?
    private var refusalCount = 0

    /// After this many refusals, only workloads that got capacity in the refused plan are tried again. Otherwise each
    /// workload of a long backlog could take the place of the one before it, and be refused in the same way.
    private static let openRefusalLimit = 4
    /// After this many refusals the planner gives up.
    private static let refusalLimit = 12

    /// Sets aside the workloads that the violations name.
    ///
    /// - Parameter facts: The compiled snapshot for which the plan was made.
    /// - Returns: Whether to plan again. False if the violations name no further workload, or after too many refusals.
    mutating func setAside(for violations: [Violation], in plan: Plan, _ facts: SolverState) -> Bool {
        let known = Set(self.violationsBySubject.keys)
        for violation in violations {
            for subject in Self.subjects(of: violation, in: plan, facts) where !known.contains(subject) {
                self.violationsBySubject[subject, default: []].append(violation)
            }
        }
        self.refusalCount += 1
        if self.refusalCount >= Self.openRefusalLimit {
            let served =
                plan.assignments + plan.reservations.flatMap(\.places)
            self.admitted = Set(served.compactMap { facts.subject(of: $0.pod) })
        }
        return self.violationsBySubject.count > known.count && self.refusalCount < Self.refusalLimit
    }

    /// Why the workload is not tried. Nil if it may be tried.
    func explanation(of subject: DemandUnit.Subject) -> Diagnosis.Explanation? {
        if let violation = self.violationsBySubject[subject]?.first {
            let detail =
                "Berth's verifier refused the placement that Berth found; this is a bug in Berth, please report it"
            var evidence: Evidence = Evidence(detail: "\(detail): \(violation.description)")
            // A violation may name any pod.
            evidence.tenantDetail = detail
            return Diagnosis.Explanation(reason: .placementRefused, evidence: evidence)
        }
        guard self.admitted?.contains(subject) == false else { return nil }
        let detail = "Berth stopped searching after its verifier had refused the placements of several other workloads"
        return Diagnosis.Explanation(reason: .searchLimitReached, evidence: Evidence(detail: detail))
    }

    /// The workloads that are set aside, in the order of their first pods.
    func workloads(_ facts: SolverState) -> [SetAsideWorkload] {
        self.violationsBySubject.map { subject, violations in
            var group: PodGroupKey?
            if case .group(let top) = subject { group = facts.groups.groups[top].key }
            return SetAsideWorkload(
                group: group, pods: facts.pendingPods(of: subject).map { facts.snapshot.pods[$0].key }.sorted(),
                violations: violations.map(\.description))
        }.sorted { $0.pods.lexicographicallyPrecedes($1.pods) }
    }

    /// The workloads with pending pods whose decisions broke the rule. Empty for a rule about the plan as a whole.
    private static func subjects(
        of violation: Violation, in plan: Plan, _ facts: SolverState
    ) -> Set<DemandUnit.Subject> {
        let named = violation.pod.flatMap(facts.subject(of:)) ?? violation.group.flatMap(facts.subject(of:))
        func preemptors(ofVictims isNamed: (PodKey) -> Bool) -> [DemandUnit.Subject] {
            plan.preemptions.filter { $0.victims.contains(where: isNamed) }
                .compactMap { ($0.reservations.first?.pod).flatMap(facts.subject(of:)) }
        }
        let subjects: [DemandUnit.Subject] =
            switch violation.kind {
            case .victimUntouchable, .victimTwice, .victimNotLower: preemptors { $0 == violation.pod }
            case .gangTorn, .victimGangGrows, .disruptionMisstated:
                preemptors { named == nil ? facts.pod($0)?.group == nil : facts.subject(of: $0) == named }
            case .budgetExceeded(let name, _, _):
                preemptors { key in
                    facts.snapshot.budgets.contains { $0.name == name && facts.pod(key).map($0.covers) ?? false }
                }
            default: named.map { [$0] } ?? []
            }
        return Set(subjects.filter { !facts.pendingPods(of: $0).isEmpty })
    }
}

extension SolverState {
    fileprivate func pod(_ key: PodKey) -> PodState? { self.snapshot.podIndex(of: key).map { self.snapshot.pods[$0] } }

    fileprivate func subject(of key: PodKey) -> DemandUnit.Subject? {
        self.snapshot.podIndex(of: key).map { pod in
            self.groups.topGroupByPod[pod] < 0 ? .pod(pod) : .group(self.groups.topGroupByPod[pod])
        }
    }

    fileprivate func subject(of key: PodGroupKey) -> DemandUnit.Subject? {
        guard var top = self.snapshot.groupIndex(of: key) else { return nil }
        while self.groups.parentByGroup[top] >= 0 { top = self.groups.parentByGroup[top] }
        return .group(top)
    }

    fileprivate func pendingPods(of subject: DemandUnit.Subject) -> [Int] {
        let pods =
            switch subject {
            case .pod(let pod): [pod]
            case .group(let top): self.groups.pods(below: top)
            }
        return pods.filter { self.snapshot.pods[$0].schedulingPhase == .pending }
    }
}
