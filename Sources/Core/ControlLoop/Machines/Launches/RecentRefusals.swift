import CapacityPlanner
import Primitives
import SchedulingCycle
import SchedulingModel

/// The pools whose launches fail, and what their providers have answered.
struct RecentRefusals: Sendable {
    private struct Answer {
        let text: String
        var offerings: Set<NodeOffering.ID>
        let until: Instant
    }

    /// The newest is last. No two have the same text.
    private var answers: [Answer] = []
    /// The last answers to the launches of each work, the newest first. They stay until the work gets a node.
    private var byWork: [PlannedWork.Kind: (texts: [String], until: Instant)] = [:]
    /// By pool: until when its last refusal counts.
    private var ends: [String: Instant] = [:]

    /// Longer than the longest back-off.
    private static let memoryMillis: Int64 = 3_600_000
    private static let answerLimit: Int = 16
    private static let textLimitBytes: Int = 320
    /// Karpenter's second answer often says only that nothing is left to try, so a pod also gets the one before.
    private static let shownCount: Int = 2

    /// Whether a launch of the pool has failed, and no node has joined since.
    func isRefusing(_ pool: String, _ now: Instant) -> Bool { now < self.ends[pool] ?? .min }

    /// - Parameter offerings: Those that the launch has allowed.
    mutating func note(_ answer: String?, to claim: LaunchClaim, for offerings: [OfferingKey], _ now: Instant) {
        self.ends[claim.pool] = now + Self.memoryMillis
        guard let answer, !answer.isEmpty else { return }
        var new: Answer = Answer(
            text: SafeText.line(SafeText.withoutURLSecrets(answer), limitBytes: Self.textLimitBytes),
            offerings: Set(offerings.map { NodeOffering.ID(pool: claim.pool, key: $0) }), until: now + Self.memoryMillis
        )
        if let index = self.answers.firstIndex(where: { $0.text == new.text }) {
            new.offerings.formUnion(self.answers.remove(at: index).offerings)
        }
        self.answers = Array((self.answers + [new]).suffix(Self.answerLimit))
        self.byWork = self.byWork.filter { now < $0.value.until }
        for kind in claim.work.flatMap(\.podCounts.keys) {
            let earlier: [String] = self.byWork[kind]?.texts.filter { $0 != new.text } ?? []
            self.byWork[kind] = (Array(([new.text] + earlier).prefix(Self.shownCount)), new.until)
        }
    }

    /// - Parameter holding: The launches that keep nodes for their work, with that of `claim`.
    mutating func noteJoined(_ claim: LaunchClaim, among holding: some Sequence<LaunchClaim>) {
        self.ends[claim.pool] = nil
        self.answers.removeAll { $0.offerings.contains(claim.offeringID) }
        // A gang that has got only a part still waits.
        guard !self.byWork.isEmpty,
            claim.group == nil || !holding.contains(where: { $0.group == claim.group && $0.machines.count < $0.count })
        else { return }
        for kind in claim.work.flatMap(\.podCounts.keys) { self.byWork[kind] = nil }
    }

    /// For each waiting pod, the answers to its own launches, whether Berth is trying again or not. A pod without any
    /// gets the answers that keep its offerings in back-off.
    ///
    /// - Complexity: A pass over the waiting pods, and one over the refused offerings for each different demand.
    func failures(of waiting: [PodKey], _ decision: CapacityDecision, _ view: ClusterView) -> [PodKey: LaunchFailure] {
        var failures: [PodKey: LaunchFailure] = [:]
        let workloads: Set<StandIn.Workload> = Set(
            self.byWork.filter { view.now < $0.value.until }.keys.map(\.workload))
        for key in waiting where !workloads.isEmpty && decision.startingNodes[key] == nil {
            guard let pod = view.pods[key]?.state, pod.node == nil, case let workload = view.workload(of: pod),
                workloads.contains(workload), let own = self.byWork[PlannedWork.Kind(of: pod, in: workload)],
                view.now < own.until
            else { continue }
            failures[key] = LaunchFailure(own.texts, isOwn: true)
        }
        let answers: [Answer] = self.answers.reversed().filter { view.now < $0.until }
        guard !answers.isEmpty else { return failures }
        let paused: [PodState] = (decision.purchases?.unserved ?? [])
            .filter { [.offeringsExhausted, .waitsForSpot].contains($0.reason) && failures[$0.pod] == nil }
            .compactMap { view.pods[$0.pod]?.state }
        for pods in Dictionary(grouping: paused, by: { PodDemand($0) }).values {
            let offerings: [NodeOffering] = view.templates.pools.labeled(for: [[pods[0]]]).flatMap(\.offerings)
            let texts: [String] = answers.filter { answer in
                offerings.contains { answer.offerings.contains($0.id) && $0.runs(pods[0]) }
            }.prefix(Self.shownCount).map(\.text)
            for pod in pods where !texts.isEmpty { failures[pod.key] = LaunchFailure(texts, isOwn: false) }
        }
        return failures
    }
}
