public import ClusterImport
public import ControlLoop
public import ExtenderDecisions
import KubernetesAPI
import LoopImport
public import SchedulingModel
import Synchronization

/// Answers the calls of kube-scheduler (extender protocol v1) from the newest published plan.
///
/// In the controller, a pod that passes a filter call is booked on one node, and later answers count it there. On its own,
/// this type books nothing: the same request gets the same answer until a new plan or a binding. Refused pods are
/// remembered, so that kube-scheduler can be made to retry them once a plan has a node for them.
/// A pod that fits nowhere gets a normal answer, never an error.
public final class SchedulerExtender: Sendable {
    /// Why a request gets HTTP status 400 or 503 instead of an extender response.
    public enum Refusal: Error, Sendable, Equatable {
        case unreadable(String)
        /// There is no plan yet.
        case notReady
    }

    /// Counters for the metrics.
    public struct Counts: Sendable, Equatable {
        /// Filter requests that omitted the pod's planned node, because kube-scheduler considers only a sample of
        /// nodes.
        public var sampled = 0
        /// Pods in requests that the plan does not contain, each counted once per plan.
        public var unknownPods = 0
        /// Bindings that were refused or failed.
        public var refusedBindings = 0

        public init() {}
    }

    private let importer: ClusterImporter
    private let reader: ObservedPodReader
    private let view = Mutex<ExtenderView?>(nil)
    private let poolOffers: DeviceOffers
    /// The devices that each node can offer, from the configured pools and from the nodes of the published plan.
    private let offers: Mutex<DeviceOffers>
    /// The UIDs of pods that the published plan does not contain.
    private let unknownPods = Mutex<Set<String>>([])
    private let counted = Mutex(Counts())
    /// The plan during which a call has waited in vain. Further calls do not wait for its successor.
    private let slowCycle = Mutex<UInt64?>(nil)
    /// Nil if no control loop takes the bookings.
    private let bookingSignal = Mutex<AsyncStream<Void>.Continuation?>(nil)

    public init(configuration: BerthConfiguration = BerthConfiguration()) {
        self.importer = ClusterImporter(configuration: configuration)
        self.reader = ObservedPodReader(configuration: configuration)
        let offers = DeviceOffers(configuration)
        self.poolOffers = offers
        self.offers = Mutex(offers)
    }

    public var counts: Counts { self.counted.withLock { $0 } }

    /// Whether a plan has been published.
    public var isReady: Bool { self.view.withLock { $0 != nil } }

    /// Makes this plan the basis of all further answers. A plan that the verifier refused is ignored, and the previous
    /// one stays.
    ///
    /// - Returns: Pods that the extender refused earlier and that now have a node. kube-scheduler should retry them.
    @discardableResult
    public func publish(_ plan: PublishedPlan, uids: [PodKey: String]) -> [PodRecall] {
        guard plan.isAccepted else { return [] }
        let keepsBookings = self.keepsBookings
        let before = (keepsBookings ? self.view.withLock { $0?.unconfirmed } : nil) ?? UnconfirmedBookings()
        var view = ExtenderView(plan, uids: uids, keeping: before)
        let offers = self.poolOffers.adding(plan.snapshot.nodes)
        self.offers.withLock { $0 = offers }
        self.unknownPods.withLock { $0 = [] }
        return self.view.withLock { published in
            // Calls wait for this second build, but only if one has just booked a place that the plan does not have.
            if keepsBookings, let latest = published?.unconfirmed, !view.adopt(latest) {
                view = ExtenderView(plan, uids: uids, keeping: latest)
            }
            let refused = published?.refusals ?? [:]
            published = view
            return published?.recalls(refused: refused) ?? []
        }
    }

    /// Books what passes from now on. At each signal, pass `unconfirmedBookings` to the control loop.
    package func keepBookings() -> AsyncStream<Void> {
        let (stream, signal) = AsyncStream.makeStream(of: Void.self, bufferingPolicy: .bufferingNewest(1))
        self.bookingSignal.withLock { $0 = signal }
        return stream
    }

    private var keepsBookings: Bool { self.bookingSignal.withLock { $0 != nil } }

    package var unconfirmedBookings: [ExtenderBooking] { self.view.withLock { $0?.unconfirmed.all ?? [] } }

    // MARK: Calls

    /// Like `filter(_:)`, but waits up to 200 ms for a plan with a pod that has just been created. Only a plan knows the
    /// pod's owner and its turn in the queue.
    ///
    /// - Parameter now: Seconds since 1970.
    package func filter(_ body: [UInt8], atSeconds now: Int64) async throws(Refusal) -> [UInt8] {
        let request = try ExtenderRequest(body)
        var isUnknown: Bool { self.withView { $0.pod(ofUID: request.uid) == nil } ?? false }
        let cycle = self.withView { $0.cycle }
        if isUnknown, self.slowCycle.withLock({ $0 != cycle }), let pod = self.importedPod(request.object),
            pod.usesDevices || pod.group != nil, pod.creationSeconds >= now - 10
        {
            let end = ContinuousClock.now + .milliseconds(200)
            while isUnknown, .now < end, !Task.isCancelled { try? await Task.sleep(for: .milliseconds(2)) }
            if isUnknown { self.slowCycle.withLock { $0 = cycle } }
        }
        return try self.filter(request)
    }

    /// - Parameter body: `ExtenderArgs`.
    /// - Returns: `ExtenderFilterResult`.
    public func filter(_ body: [UInt8]) throws(Refusal) -> [UInt8] { try self.filter(ExtenderRequest(body)) }

    private func filter(_ request: ExtenderRequest) throws(Refusal) -> [UInt8] {
        let answer = try self.ask(request) { view, subject -> (verdicts: [ExtenderView.Verdict], isSample: Bool)? in
            guard case .pod(let pod) = subject else {
                view.note(request.key, uid: request.uid, isRefused: true)
                return nil
            }
            let nodes = request.positions(in: view)
            let isSample = view.plannedPosition(of: pod).map { nodes.count > 1 && !nodes.contains($0) } ?? false
            let verdicts =
                self.keepsBookings ? view.decide(pod, uid: request.uid, on: nodes) : view.verdicts(of: pod, on: nodes)
            view.note(request.key, uid: request.uid, isRefused: !verdicts.contains(.fits))
            return (verdicts, isSample)
        }
        switch answer {
        case .passes: return request.answer(.fits)
        case .answered(let subject, nil): return request.answer(Self.verdict(on: subject))
        case .answered(_, let answer?):
            if answer.isSample { self.counted.withLock { $0.sampled += 1 } }
            return request.answer(answer.verdicts)
        }
    }

    /// The verdict on every node for a pod that the plan does not contain.
    private static func verdict(on subject: ExtenderView.Subject) -> ExtenderView.Verdict {
        switch subject {
        case .pod, .newGangMember: .busy(.gangWaits)
        case .otherUnderItsName: .busy(.nameTaken)
        case .unservable: .never(.resourceUnknown)
        }
    }

    /// - Parameter body: `ExtenderArgs`.
    /// - Returns: `HostPriorityList`, with one entry for each candidate node.
    public func prioritize(_ body: [UInt8]) throws(Refusal) -> [UInt8] {
        let request = try ExtenderRequest(body)
        let answer = try self.ask(request) { view, subject -> [Int]? in
            guard case .pod(let pod) = subject else { return nil }
            return view.scores(of: pod, on: request.positions(in: view))
        }
        guard case .answered(_, let scores?) = answer else {
            return request.answer(scores: [Int](repeating: 0, count: request.names.count))
        }
        return request.answer(scores: scores)
    }

    /// Chooses among the victims that kube-scheduler proposes. If Berth evicts for the pod, the response is empty, so that
    /// only one of the two does. Otherwise it contains the nodes on which evicting the proposed victims makes the pod fit,
    /// and breaks no gang and no protection.
    ///
    /// - Parameter body: `ExtenderPreemptionArgs`.
    /// - Returns: `ExtenderPreemptionResult`.
    public func preempt(_ body: [UInt8]) throws(Refusal) -> [UInt8] {
        let request = try ExtenderRequest(body, needsNodes: false)
        let isOurs: Bool = self.reader.isPlacedThroughExtender(request.object) && self.withView { $0.preempts } == true
        let answer = try self.ask(request) { view, subject -> [JSONTree.Member] in
            guard !isOurs, case .pod(let pod) = subject else { return [] }
            let kept = request.victims.filter { view.fits(pod, on: $0.node, without: $0.uids) }
            return kept.map { Self.member($0.node, $0.uids, budgetViolations: $0.budgetViolations) }
        }
        let kept =
            switch answer {
            case .answered(_, let kept): kept
            case .passes where isOurs && request.hasResourceClaims: [JSONTree.Member]()
            // For a pod without devices kube-scheduler decides alone.
            case .passes:
                request.victims.map { Self.member($0.node, $0.uids, budgetViolations: $0.budgetViolations) }
            }
        return (["NodeNameToMetaVictims": .object(kept)] as JSONTree).bytes
    }

    private static func member(_ node: NodeName, _ uids: [String], budgetViolations: Int64) -> JSONTree.Member {
        .init(
            node.rawValue,
            ["Pods": .array(uids.map { ["UID": .string($0)] }), "NumPDBViolations": .integer(budgetViolations)])
    }

    // MARK: Asking the view

    private enum Asked<Answer: Sendable>: Sendable {
        /// The pod requests no accelerator, and is in no known gang.
        case passes
        case answered(ExtenderView.Subject, Answer)
    }

    /// Calls `question` while holding the lock on the view. A pod that the plan does not contain is imported from the
    /// request.
    private func ask<Answer: Sendable>(
        _ request: ExtenderRequest, _ question: (inout ExtenderView, ExtenderView.Subject) -> Answer
    ) throws(Refusal) -> Asked<Answer> {
        let uid = request.uid
        let known = self.withView { view -> Asked<Answer>? in
            guard let pod = view.pod(ofUID: uid) else { return nil }
            let isOurs = view.isGangMember(pod) || view.asksForDevices(pod) && request.mayAskForDevices
            return isOurs && !view.isLeftToScheduler(pod) ? .answered(.pod(pod), question(&view, .pod(pod))) : .passes
        }
        if let answer = known ?? nil { return answer }
        guard request.mayAskForDevices, let state = self.importedPod(request) else { return .passes }
        let answered = self.withView { view in
            let subject = view.subject(uid: uid, state)
            return Asked.answered(subject, question(&view, subject))
        }
        guard let answered else { throw .notReady }
        self.note(unknownPod: uid)
        return answered
    }

    /// Imports the pod as a pending one. Nil if it requests no accelerator.
    private func importedPod(_ request: ExtenderRequest) -> PodState? {
        guard var state = self.importedPod(request.object), !state.deviceRequests.isEmpty else { return nil }
        state.schedulingPhase = .pending
        return state
    }

    /// Imports the pod. A pod that declares a gang counts as a member, even before a plan contains that gang.
    func importedPod(_ object: ManifestObject) -> PodState? {
        let offers = self.offers.withLock { $0 }
        guard var state = self.importer.importCluster([object], besides: offers).snapshot.pods.first else { return nil }
        if state.group == nil { state.group = self.importer.gang(claimedBy: object) }
        return state
    }

    /// Calls `body` with the lock held on the extender's view of the plan. Nil before the first plan.
    private func withView<Answer: Sendable>(_ body: (inout ExtenderView) -> Answer) -> Answer? {
        self.view.withLock { published in
            // The view is taken out and put back, so that it is never copied.
            guard var view = published.take() else { return nil }
            let booked = view.unconfirmed.lastNumber
            defer {
                if view.unconfirmed.lastNumber != booked { _ = self.bookingSignal.withLock { $0?.yield() } }
                published = view
            }
            return body(&view)
        }
    }

    /// The maximum number of unknown pods that are counted per plan. It limits the size of `unknownPods`.
    private static let unknownPodLimit = 100_000

    private func note(unknownPod uid: String) {
        let isNews = self.unknownPods.withLock { $0.count < Self.unknownPodLimit && $0.insert(uid).inserted }
        if isNews { self.counted.withLock { $0.unknownPods += 1 } }
    }

    // MARK: Bindings

    enum BindingSubject {
        case known(ExtenderView.BindingVerdict)
        case stranger
    }

    /// The verdict on the binding, or `stranger` if the plan does not contain the pod. Nil before the first plan.
    func known(_ binding: ExtenderBinding) -> BindingSubject? {
        self.withView { view in
            guard let pod = view.pod(ofUID: binding.uid) else { return .stranger }
            return .known(view.bind(pod, to: binding.node))
        }
    }

    /// The verdict on binding a pod that the plan does not contain. Nil before the first plan.
    func seated(_ state: PodState, _ binding: ExtenderBinding) -> ExtenderView.BindingVerdict? {
        var demand = state
        demand.schedulingPhase = .pending
        self.note(unknownPod: binding.uid)
        return self.withView { view in
            view.bindUnknownPod(view.subject(uid: binding.uid, demand), to: binding.node)
        }
    }

    func refusal(_ why: String) -> [UInt8] {
        self.counted.withLock { $0.refusedBindings += 1 }
        return ExtenderBinding.result(why)
    }
}
