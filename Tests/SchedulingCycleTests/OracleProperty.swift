import PlacementVerifier
import SchedulingCycle
import SchedulingModel
import TestSupport

/// Properties that the plan of a small random cluster must have. Each function returns nil or a description of the
/// violation.
enum OracleProperty {
    static func plan(_ snapshot: ClusterSnapshot) -> Result<Plan, RefusedPlan> {
        Result { () throws(RefusedPlan) in try Planner().strictPlan(snapshot) }
    }

    /// The plan without suggested fixes, which most properties do not need.
    private static func barePlan(_ snapshot: ClusterSnapshot) -> Plan {
        var configuration = PlannerConfiguration()
        configuration.searchesFixes = false
        return Planner(configuration: configuration).unverifiedPlan(snapshot)
    }

    private static func refusal(of plan: Plan, _ snapshot: ClusterSnapshot) -> String? {
        let violations = PlacementVerifier(snapshot: snapshot).violations(in: plan)
        return violations.isEmpty ? nil : "the verifier refuses: \(violations)\n\(plan.assignments)"
    }

    static func firstPlanIsAccepted(_ snapshot: ClusterSnapshot) -> String? {
        var configuration = PlannerConfiguration()
        configuration.preempts = true
        configuration.searchesFixes = false
        configuration.provesBound = false
        let plan = Planner(configuration: configuration).unverifiedPlan(snapshot)
        return Self.refusal(of: plan, snapshot).map { "\($0)\n\(plan.preemptions)" }
    }

    // MARK: Single pods

    static func singlePodIsPlacedIffItFits(_ snapshot: ClusterSnapshot) -> String? {
        guard let pod = snapshot.pods.first(where: { $0.schedulingPhase == .pending }) else { return nil }
        let plan = Self.barePlan(snapshot)
        if let refusal = Self.refusal(of: plan, snapshot) { return refusal }
        let feasible = BruteForce(snapshot).feasibleNodes(for: pod.key)
        let chosen = plan.assignments.map(\.node)
        guard chosen.isEmpty != feasible.isEmpty else { return nil }
        return "\(pod.key) fits on \(feasible), placed on \(chosen)"
    }

    // MARK: Gangs

    private static let narrowestFirst: [TopologyAxis] = [.host, .nvlink, .level(1), .level(0)]

    /// The width of the narrowest shared topology domain: 0 for a single node, 4 if there is none.
    private static func width(_ axes: Set<TopologyAxis>) -> Int {
        Self.narrowestFirst.firstIndex { axes.contains($0) } ?? Self.narrowestFirst.count
    }

    static func gangIsPlacedIffItFits(_ snapshot: ClusterSnapshot) -> String? {
        guard let root = snapshot.groups.first(where: { $0.parent == nil }) else { return nil }
        let plan = Self.barePlan(snapshot)
        if let refusal = Self.refusal(of: plan, snapshot) { return refusal }
        let found = BruteForce(snapshot).outcomes(of: root.key)
        guard found.isComplete, plan.assignments.isEmpty != found.outcomes.isEmpty else { return nil }
        if plan.assignments.isEmpty && Self.factsBreakTopology(snapshot) { return nil }
        return
            "\(root.key) can be placed: \(found.examples.first.map { "\($0)" } ?? "no"); planned: \(plan.assignments)"
            + Self.reasons(plan)
    }

    /// Whether the gang's running members are already in several domains of an axis on which it must stay together. The
    /// planner may then complete the gang in any of these domains, or leave it waiting.
    private static func factsBreakTopology(_ snapshot: ClusterSnapshot) -> Bool {
        snapshot.groups.contains { group in
            let axes = group.topology.filter(\.isRequired).map(\.axis) + [group.exclusiveAxis].compactMap { $0 }
            let members = snapshot.pods.filter { pod in
                pod.group.map { Self.chain($0, snapshot).contains(group.key) } ?? false
            }
            let nodes = members.compactMap(\.node).compactMap(snapshot.nodeIndex(of:)).map { snapshot.nodes[$0] }
            return axes.contains { axis in Set(nodes.map { $0.domain(on: axis) }).count > 1 }
        }
    }

    private static func reasons(_ plan: Plan) -> String {
        plan.pending.map { "\n\($0.pod) waits: \($0.reason.rawValue) \($0.evidence)" }.joined()
    }

    /// Checks that the placed members share the narrowest possible axis, and that no larger number of members fits on
    /// an axis as narrow. A preferred axis of the gang comes before the narrowest one.
    static func gangIsAsNarrowAsItGets(_ snapshot: ClusterSnapshot) -> String? {
        guard let root = snapshot.groups.first(where: { $0.parent == nil }) else { return nil }
        let plan = Self.barePlan(snapshot)
        guard !plan.assignments.isEmpty else { return nil }
        let found = BruteForce(snapshot).outcomes(of: root.key)
        guard found.isComplete else { return nil }
        let ours = Self.outcome(of: plan, snapshot)
        let sameSize = found.outcomes.filter { $0.placedCount == ours.placedCount }
        let preferred = root.topology.first { !$0.isRequired }?.axis
        if let preferred, !ours.sharedAxes.contains(preferred),
            let better = sameSize.first(where: { $0.sharedAxes.contains(preferred) })
        {
            return "prefers \(preferred), has \(ours), possible \(found.examples[better] ?? [])"
        }
        let width = Self.width(ours.sharedAxes)
        if preferred == nil, let better = sameSize.first(where: { Self.width($0.sharedAxes) < width }) {
            return "width \(width) planned \(plan.assignments), width \(Self.width(better.sharedAxes)) possible: "
                + "\(found.examples[better] ?? [])"
        }
        let larger = found.outcomes.first {
            $0.placedCount > ours.placedCount && Self.width($0.sharedAxes) <= width
                && (preferred.map($0.sharedAxes.contains) ?? true)
        }
        guard let larger else { return nil }
        return "\(ours) planned \(plan.assignments), and \(larger) possible: \(found.examples[larger] ?? [])"
    }

    private static func outcome(of plan: Plan, _ snapshot: ClusterSnapshot) -> GangOutcomes.Outcome {
        let places = Dictionary(plan.assignments.map { ($0.pod, $0.node) }, uniquingKeysWith: { first, _ in first })
        let nodes = snapshot.pods.filter { $0.group != nil }.compactMap { pod in
            (pod.node ?? places[pod.key]).flatMap(snapshot.nodeIndex(of:)).map { snapshot.nodes[$0] }
        }
        let axes = Self.narrowestFirst + snapshot.groups.flatMap { $0.topology.map(\.axis) }
        let shared = axes.filter { axis in Set(nodes.map { $0.domain(on: axis) }).count == 1 }
        return GangOutcomes.Outcome(placedCount: nodes.count, sharedAxes: Set(shared))
    }

    // MARK: Mixed demand

    /// Checks the plan's validity, and that none of the waiting single pods and gangs without a placed member fits into
    /// the remaining capacity.
    static func planIsValidAndMaximal(_ snapshot: ClusterSnapshot) -> String? {
        let plan: Plan
        switch Self.plan(snapshot) {
        case .success(let accepted): plan = accepted
        case .failure(let refused): return "refused: \(refused.violations)\n\(refused.plan.assignments)"
        }
        let rest = BruteForce(snapshot, after: plan.assignments)
        for pod in snapshot.pods where pod.group == nil && pod.schedulingPhase == .pending {
            guard plan.pending.contains(where: { $0.pod == pod.key }) else { continue }
            let nodes = rest.feasibleNodes(for: pod.key)
            if !nodes.isEmpty { return "\(pod.key) stays pending and fits on \(nodes) beside \(plan.assignments)" }
        }
        for report in plan.groups {
            let waiting = Set(plan.pending.filter { $0.group == report.group }.map(\.pod))
            let demand = snapshot.pods.count { pod in waiting.contains(pod.key) }
            let placed = plan.assignments.count { assignment in
                snapshot.pods.contains {
                    $0.key == assignment.pod && $0.group.map { Self.root(of: $0, snapshot) } == report.group
                }
            }
            guard demand > 0, placed == 0 else { continue }
            let found = rest.outcomes(of: report.group)
            if let example = found.examples.first?.value, found.isComplete {
                return "\(report.group) got nothing, and \(example) fits beside \(plan.assignments)"
            }
        }
        return nil
    }

    private static func chain(_ key: PodGroupKey, _ snapshot: ClusterSnapshot) -> [PodGroupKey] {
        [key] + (snapshot.group(key)?.parent.map { Self.chain($0, snapshot) } ?? [])
    }

    private static func root(of key: PodGroupKey, _ snapshot: ClusterSnapshot) -> PodGroupKey {
        Self.chain(key, snapshot).last ?? key
    }
}
