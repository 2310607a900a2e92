import Primitives
import SchedulingCycle
import SchedulingModel

/// Keeps the explanation of a large backlog out of the analyses, so that no purchase waits for it.
///
/// An analysis then explains only the pods that are new to it, and repeats the known reasons of the others. A separate pass
/// renews those. It decides nothing, so it may run beside anything.
struct Explanations: Sendable {
    /// What an analysis leaves to this type.
    struct Carryover: Sendable {
        /// Those of its plan.
        let reasons: KnownReasons
        /// Nil if the repeated reasons are as good as they were.
        let renewal: ExplanationRequest?
    }

    private var known: KnownReasons = KnownReasons()
    private var request: ExplanationRequest?
    private var pauseEnd: Instant = .min

    /// The passes take about a thirtieth of the time.
    private static let pauseFactor: Int = 30

    var nextStart: Instant? { self.request == nil ? nil : self.pauseEnd }

    /// Lets a plan repeat the known reasons, if its backlog is large.
    ///
    /// - Parameters:
    ///   - limit: See `ControlLoopConfiguration.explainedPairLimit`.
    ///   - actsOnFixes: Whether the loop treats a pod differently if it only waits for terminating pods. Its fix says that.
    func shorten(
        _ configuration: inout PlannerConfiguration, for snapshot: ClusterSnapshot, limit: Int, actsOnFixes: Bool
    ) {
        let waiting: [PodState] = snapshot.pods.filter { $0.schedulingPhase == .pending }
        guard waiting.count * snapshot.nodes.count > limit,
            !actsOnFixes || !snapshot.pods.contains(where: \.isLeaving)
        else { return }
        for pod in waiting {
            guard let known = self.known.byPod[pod.key], known.demand.isDemand(of: pod) else { continue }
            configuration.knownReasons[pod.key] = known.pending
        }
        configuration.diagnosedPods = Set(waiting.map(\.key)).subtracting(configuration.knownReasons.keys)
        // Enough for a few new workloads. The fixes of many follow with the next pass.
        configuration.fixStepLimit /= 20
    }

    /// - Parameter carryover: Nil if the analysis has explained all pods itself.
    mutating func note(_ carryover: Carryover?) {
        guard let carryover else { return (self.known, self.request) = (KnownReasons(), nil) }
        var reasons: KnownReasons = carryover.reasons
        // A pass may have ended while the analysis ran.
        for (pod, found) in carryover.reasons.byPod {
            if let known = self.known.byPod[pod], known.demand == found.demand { reasons.byPod[pod] = known }
        }
        (self.known, self.request) = (reasons, carryover.renewal ?? self.request)
    }

    mutating func takeRequest() -> ExplanationRequest? { self.request.take() }

    /// - Returns: Whether a reason has changed.
    mutating func receive(_ reasons: KnownReasons, took time: Duration, until end: Instant) -> Bool {
        self.pauseEnd = end + Int64(time * Self.pauseFactor / .milliseconds(1))
        return exchange(&self.known, with: reasons).byPod != reasons.byPod
    }
}

/// The reasons of a plan that a later plan may repeat. All say that nodes are lacking, so a purchase does not depend on which.
package struct KnownReasons: Sendable {
    struct Entry: Equatable, Sendable {
        let pending: PendingPod
        /// A pod that is created again under the same name may ask for something else.
        let demand: PodDemand
    }

    var byPod: [PodKey: Entry] = [:]

    init() {}

    init(in plan: Plan, of snapshot: ClusterSnapshot) {
        for pending in plan.pending where pending.reason.isForLackOfNodes {
            guard let pod = snapshot.podIndex(of: pending.pod).map({ snapshot.pods[$0] }), pod.wait == nil,
                pod.rollout == nil
            else { continue }
            self.byPod[pending.pod] = Entry(pending: pending, demand: PodDemand(pod))
        }
    }
}
