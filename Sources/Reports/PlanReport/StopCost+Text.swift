package import SchedulingModel

extension StopCost.Kind {
    /// The name in JSON plans.
    var name: String {
        switch self {
        case .serves: "serves"
        case .resumes: "resumes"
        case .repeats: "repeats"
        case .ends: "ends"
        }
    }

    var text: String {
        switch self {
        case .serves: "serves: the service lacks it until its successor is ready"
        case .resumes: "resumes from its last checkpoint"
        case .repeats: "repeats its work from the beginning"
        case .ends: "ends its work"
        }
    }
}

extension StopCost {
    private static let retryLines: String = "backoffLimitPerIndex: 10 and maxFailedIndexes: 0"
    static let checkpointLine: String = "berth.dev/checkpoint-every: 30m"
    static let safeToEvictLine: String = "cluster-autoscaler.kubernetes.io/safe-to-evict: \"true\""

    package var causeText: String {
        let pod = self.cause == self.ownCause ? "the pod" : "a member of its gang"
        return switch self.cause {
        case .unstated: "nothing is known about the owner of \(pod)"
        case .replica: "its controller keeps its replicas running"
        case .checkpoints(let seconds): "berth.dev/checkpoint-every is \(WaitText.duration(Int64(seconds)))"
        case .safeToEvict: "\(pod) has \(Self.safeToEvictLine)"
        case .jobsResume: "capacity.jobsResume is set in berth.yaml"
        case .noCheckpoints: "\(pod) gets a successor, but has no valid berth.dev/checkpoint-every"
        case .mayTrain: "its StatefulSet has no readiness or startup probe, so it may be a training job"
        case .session: "\(pod) is a notebook or the head of a Ray cluster, and what runs in it is lost"
        case .ungatedLauncher: "its launcher has no gate, and uses up its retries while the workers wait"
        case .unknownOwner(let kind): "Berth does not know whether its \(kind.prefix(80)) replaces \(pod)"
        case .noController: "\(pod) has no controller"
        case .noRetries where self.cause == self.ownCause: "its Job has no retry left, and would fail"
        case .noRetries: "its Job has fewer retries left than pods, and would fail"
        case .endingWorkQueue: "its Job has no completions, and so creates no pod after its first success"
        case .ownerFails(let kind, _): "its \(kind) fails if it loses \(pod)"
        }
    }

    /// The line that would make the stop cheaper; nil if it is cheap.
    var advice: String? {
        let annotate = "annotate \(self.cause == self.ownCause ? "the pod" : "all members") with"
        return switch self.cause {
        case .unstated, .replica, .checkpoints, .safeToEvict, .jobsResume: nil
        case .noCheckpoints:
            "if the program resumes from checkpoints, \(annotate) \(Self.checkpointLine), and add the retries and the gate of docs/guides/train-on-spot.md"
        case .mayTrain: "give a service a readinessProbe; if a job resumes, \(annotate) \(Self.checkpointLine)"
        case .session: "if that does no harm, \(annotate) \(Self.safeToEvictLine)"
        case .ungatedLauncher: "give the launcher's template the same scheduling gate as the workers"
        case .unknownOwner: "if it does and the program resumes, \(annotate) \(Self.checkpointLine)"
        case .noController: "run it as a Job with retries"
        case .noRetries:
            "remove backoffLimit and use \(Self.retryLines) in an Indexed Job, or raise it in another Job, or raise a JobSet's failurePolicy.maxRestarts"
        case .endingWorkQueue: "set completions in the Job"
        case .ownerFails(_, let remedy): "set \(remedy)"
        }
    }
}

extension AlignedColumns {
    mutating func add(_ cost: StopCost, price: String?) {
        guard cost.cause != .unstated else { return }
        if cost.isRelaunched {
            self.add("stop", "is left to its launcher, so it may run on spot, and is never moved")
            return self.add(
                "because", "it has berth.dev/checkpoint-every and \(StopCost.consentKey), and gets no successor")
        }
        self.add("stop", cost.kind.text)
        self.add("because", cost.causeText)
        if cost.cause == .noRetries, cost.suspension == .ofGang {
            self.add("but", "a preemption or a take-back suspends its Job, which uses no retry")
        }
        if let price { self.add("price", price) }
        if let advice = cost.advice { self.add("change", advice) }
        if cost.cause == cost.ownCause, [.noController, .noRetries].contains(cost.cause) {
            self.add(
                "or",
                "if a launcher such as Airflow retries it, annotate it with \(StopCost.checkpointLine) and \(StopCost.consentKey): \"true\""
            )
        }
        if cost.peerLoss == .failsOwner {
            self.add("peers", "fail the job if a node is lost without a notice, so it avoids spot")
            self.add("change", "use restartPolicy: OnFailure with a higher backoffLimit")
        }
        if cost.hasLocalData {
            self.add("emptyDir", "keeps Berth from moving it, unless it has \(StopCost.safeToEvictLine)")
        }
    }
}
