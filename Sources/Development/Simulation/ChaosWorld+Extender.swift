import ControlLoop
import ExtenderDecisions
import SchedulingModel

/// The data from which a replica's extender answers: its newest accepted plan, and the pods' UIDs at that time.
struct SimulatedExtender {
    private var plan: PublishedPlan?
    private var uids: [PodKey: String] = [:]
    /// The extender's view of `plan`. Built on first use.
    private var view: ExtenderView?

    private(set) var cycle: UInt64?
    private(set) var bookings = UnconfirmedBookings()

    /// - Returns: The pods that the extender has refused and that have a node in the new plan.
    mutating func publish(_ plan: PublishedPlan, uids: [PodKey: String]) -> [PodRecall] {
        self.cycle = plan.cycle
        guard plan.isAccepted else { return [] }
        let refused = self.view?.refusals ?? [:]
        self.plan = plan
        self.uids = uids
        self.view = nil
        guard !refused.isEmpty else { return [] }
        var view = ExtenderView(plan, uids: uids, keeping: self.bookings)
        defer { self.view = view }
        return view.recalls(refused: refused)
    }

    /// Calls `question` with the view of the newest plan. Does nothing before the first plan.
    mutating func ask(_ question: (inout ExtenderView, PublishedPlan) -> Void) {
        guard let plan = self.plan else { return }
        var view = self.view ?? ExtenderView(plan, uids: self.uids, keeping: self.bookings)
        question(&view, plan)
        self.view = view
        self.bookings = view.unconfirmed
    }
}

/// Simulates a kube-scheduler that uses Berth's extender. It may send only a sample of the nodes, make filter calls
/// without acting on the result, and propose victims.
extension ChaosWorld {
    /// Whether the extender is asked about the pod. Other schedulers do not ask it.
    func asksExtender(_ pod: ObservedPod) -> Bool {
        guard self.hasExtender else { return false }
        return !pod.isForeign
    }

    /// Passes the replica's new plan to its extender. kube-scheduler does not see plans, so the extender updates each
    /// pod that it refused and that now has a node, which triggers a retry. The update may fail.
    mutating func publishToExtender(of index: Int) {
        guard self.hasExtender, case let replica = self.replicas[index],
            replica.loop.placementCycle != replica.extender.cycle, let published = replica.loop.placements
        else { return }
        let recalls = self.replicas[index].extender.publish(published, uids: replica.view.pods.mapValues(\.uid))
        for recall in recalls where !self.fate().isLost {
            self.note("replica \(index) calls \(recall.pod) back for \(recall.node)")
            self.after(1...40, .callBack(recall.pod, uid: recall.uid))
        }
        self.flushLater()
    }

    mutating func callBack(_ key: PodKey, _ uid: String) {
        if self.store.pod(key, uid: uid) != nil { self.store.update(key) { _ in } }
    }

    /// The nodes that the extender accepts, best first, or all nodes if it is not asked about the pod. Nil if no
    /// replica answers.
    mutating func filtered(_ pod: ObservedPod, _ fitting: [NodeName]) -> [NodeName]? {
        guard self.asksExtender(pod), !fitting.isEmpty else { return fitting }
        var offered = fitting
        if !self.isHealing, fitting.count > 1, self.generator.once(in: 4) {
            self.count("extender asked about a sample of the nodes")
            offered.remove(at: self.generator.int(in: 0...fitting.count - 1))
        }
        guard let index = self.answeringReplica() else { return nil }
        let others = self.scheduler.view.pods.values.map(\.uid).sorted()
        let hypothesis = others.isEmpty ? nil : self.generator.pick(others)
        var answer: (passing: [NodeName], finding: String?)?
        let isForgetful = self.options.brokenRule == .forgetsPlanWhenAsked
        let uids = self.replicas[index].view.pods.mapValues(\.uid)
        self.replicas[index].extender.ask { view, plan in
            answer = Self.answer(&view, plan, pod, offered) { view, nodes in
                // Asks about another pod without acting on the answer, which must not change the first answer.
                if let other = hypothesis.flatMap({ view.pod(ofUID: $0) }) { _ = view.verdicts(of: other, on: nodes) }
                guard isForgetful else { return }
                var plan = plan
                plan.plan.assignments = []
                view = ExtenderView(plan, uids: uids)
            }
            view.note(pod.state.key, uid: pod.uid, isRefused: answer?.passing.isEmpty ?? true)
        }
        guard let answer else { return nil }
        self.auditor.questionCount += 1
        let (bookings, time) = (self.replicas[index].extender.bookings.all, self.now + self.replicas[index].clockOffset)
        if self.replicas[index].loop.receive(bookings, atMillis: time) { self.apply(.tick, to: index) }
        if let finding = answer.finding { self.auditor.report("\(finding) at \(self.now)") }
        return answer.passing
    }

    /// Picks a random running replica to answer an extender call; nil if none is running.
    private mutating func answeringReplica() -> Int? {
        let alive = self.replicas.indices.filter { self.replicas[$0].isAlive }
        return alive.isEmpty ? nil : self.generator.pick(alive)
    }

    /// - Parameter interrupt: Runs between two identical filter calls for `pod`, which must give the same result.
    private static func answer(
        _ view: inout ExtenderView, _ plan: PublishedPlan, _ pod: ObservedPod, _ offered: [NodeName],
        interrupt: (inout ExtenderView, [Int?]) -> Void
    ) -> (passing: [NodeName], finding: String?) {
        guard case .pod(let subject) = view.subject(uid: pod.uid, pod.state) else { return ([], nil) }
        let nodes = offered.map { view.position(of: $0) }
        let verdicts = view.decide(subject, uid: pod.uid, on: nodes)
        interrupt(&view, nodes)
        let again: [ExtenderView.Verdict] = view.decide(subject, uid: pod.uid, on: nodes)
        if let index = offered.indices.first(where: { again[$0] != verdicts[$0] }) {
            let change: String = "on \(offered[index]) from \(verdicts[index]) to \(again[index])"
            return ([], "a question about a pod changed the answer for \(pod.state.key) \(change)")
        }
        let scores = view.scores(of: subject, on: nodes)
        let passing = offered.indices.filter { verdicts[$0] == .fits }.sorted { scores[$0] > scores[$1] }
        return (passing.map { offered[$0] }, passing.isEmpty ? nil : Self.tornGang(plan, pod))
    }

    /// Returns a finding if a gang member that is not released yet passes the extender although the plan places fewer
    /// than `minMember` members.
    static func tornGang(_ published: PublishedPlan, _ pod: ObservedPod) -> String? {
        guard pod.pinnedNode == nil, let key = pod.state.group,
            let group = published.snapshot.groups.first(where: { $0.key == key })
        else { return nil }
        let placed = Set(published.plan.assignments.map(\.pod))
        let placedCount = published.snapshot.pods.count { member in
            member.group == key && !member.isTerminating && (member.node != nil || placed.contains(member.key))
        }
        return placedCount < group.minMember
            ? "\(pod.state.key) passes the extender with \(placedCount) of at least \(group.minMember) members" : nil
    }

    /// The victims that the extender accepts, by node.
    mutating func allowedVictims(
        of proposed: [NodeName: [ObservedPod]], for pod: ObservedPod
    ) -> [NodeName: [ObservedPod]] {
        guard self.asksExtender(pod), !proposed.isEmpty else { return proposed }
        guard let index = self.answeringReplica() else { return [:] }
        var allowed: [NodeName: [ObservedPod]] = [:]
        self.replicas[index].extender.ask { view, _ in
            guard !view.preempts || pod.isPinnedByUs, let subject = view.pod(ofUID: pod.uid) else { return }
            allowed = proposed.filter { view.fits(subject, on: $0.key, without: $0.value.map(\.uid)) }
        }
        return allowed
    }
}
