/// What is lost when a pod stops. Moves, victims, loans, fixes and purchases all read this value.
package struct StopCost: Hashable, Sendable {
    /// Cheapest first.
    package enum Kind: Comparable, Sendable {
        /// A service lacks one replica until the successor is ready.
        case serves
        /// The successor goes on from a checkpoint.
        case resumes
        /// The successor starts from the beginning.
        case repeats
        /// The work is lost, and a person must start it again.
        case ends
    }

    package enum Cause: Hashable, Sendable {
        /// The pod was not imported: it comes from a simulation or a history.
        case unstated
        case replica
        /// `berth.dev/checkpoint-every`.
        case checkpoints(seconds: Int32)
        /// `safe-to-evict: "true"`.
        case safeToEvict
        /// The operator has set `capacity.jobsResume`.
        case jobsResume
        /// The owner replaces the pod, and nothing says that the program resumes.
        case noCheckpoints
        /// A StatefulSet with GPUs, no probe and no known owner. It may be a training job.
        case mayTrain
        /// A notebook or the head of a Ray cluster: the pod is replaced, but not what ran in it.
        case session
        /// The job's launcher has no gate, so it uses up its retries while the workers wait.
        case ungatedLauncher
        indirect case unknownOwner(kind: String)
        case noController
        /// The pod's Job has too few retries left.
        case noRetries
        /// A Job without `completions` creates no pod after its first success.
        case endingWorkQueue
        /// - Parameter remedy: The setting with which the owner would replace the pod.
        indirect case ownerFails(kind: String, remedy: String)

        package var kind: Kind {
            switch self {
            case .replica: .serves
            case .unstated, .checkpoints, .safeToEvict, .jobsResume: .resumes
            case .noCheckpoints, .mayTrain: .repeats
            case .session, .ungatedLauncher, .unknownOwner, .noController, .noRetries, .endingWorkQueue, .ownerFails:
                .ends
            }
        }

        /// Whether the work is known to get no new pod. No annotation changes that.
        package var hasNoSuccessor: Bool {
            switch self {
            case .noController, .noRetries, .endingWorkQueue, .ownerFails: true
            case .unstated, .replica, .checkpoints, .safeToEvict, .jobsResume, .noCheckpoints, .mayTrain, .session,
                .ungatedLauncher, .unknownOwner:
                false
            }
        }
    }

    /// What happens to a member when another member of its gang is lost.
    package enum PeerLoss: Hashable, Sendable {
        /// It exits, and its owner starts it again.
        case restarts
        /// It goes on, and so do the others if it is lost. A worker of a Ray cluster does that.
        case goesOn
        /// Its restart would leave the owner too few for one crash. An eviction costs less, so Berth evicts it too.
        case spendsLastRestarts
        /// Its exit fails the owner, unless Berth has had the time to evict it.
        case failsOwner
    }

    /// Whether a stop suspends the pod's Job, because evictions would use up its retries.
    package enum Suspension: Hashable, Sendable {
        case never
        /// The Job runs only this pod.
        case ofOnePod
        /// The Job's pods are a gang that stops as a whole in any case.
        case ofGang
        /// The same, but its pods may be independent. A preemption evicts single ones.
        case ofShards
        /// The Job is not suspended, because that would also stop pods that need not stop.
        case ofLoosePods
    }

    /// The annotation that sets `hasConsent`.
    package static let consentKey: String = "berth.dev/may-be-stopped"

    /// The cause for this pod alone.
    package var ownCause: Cause
    /// Set if the stop of the pod's gang, or of its Job's pods on one node, costs more than that of the pod.
    package var sharedCause: Cause?
    package var peerLoss: PeerLoss = .restarts
    /// Whether a predecessor that repeats has lost its node. Only the control loop sets this.
    package var hasLostRun: Bool = false
    /// Whether work that repeats may be bought spot, because nothing else is for sale. Only the control loop sets this.
    package var acceptsSpot: Bool = false
    /// The most time that the pod takes to leave. Only the control loop sets this.
    package var graceSeconds: UInt16 = 30
    /// When a terminating pod's grace period ends, in seconds since 1970; 0 if unknown. Only the control loop sets this.
    package var goneBySeconds: Int64 = 0
    /// Whether the pod of a job has an `emptyDir` on disk, and does not say that it is safe to evict.
    package var hasLocalData: Bool = false

    /// Whether the pod's job has `activeDeadlineSeconds`, which go on counting while a successor waits.
    package var hasJobDeadline: Bool = false

    /// Whether the pod may be stopped for another owner's guarantee, whatever that costs.
    package var hasConsent: Bool = false

    package var suspension: Suspension = .never

    package var startTerms: StartTerms = .unrecorded

    /// Whether Berth has the right to delete the pod, which no disruption budget prevents.
    package var mayBeDeleted: Bool = false

    /// Set if the pod gets no successor, but says that a launcher outside the cluster starts it again: the time between its
    /// checkpoints. Berth believes that for spot, and for nothing else.
    package var relaunchCheckpointSeconds: Int32?

    package init(_ cause: Cause) { self.ownCause = cause }

    package var cause: Cause { self.peerLoss == .goesOn ? self.ownCause : self.sharedCause ?? self.ownCause }
    package var kind: Kind { self.cause.kind }

    /// Whether the work ends if a node disappears without a notice, as a spot machine may.
    package var endsWithNode: Bool { self.kind == .ends && !self.isRelaunched || self.peerLoss == .failsOwner }

    package var isRelaunched: Bool { self.relaunchCheckpointSeconds != nil }

    package var checkpointSeconds: Int64? {
        if case .checkpoints(let seconds) = self.ownCause { Int64(seconds) } else { nil }
    }

    /// The cause for pods that stop together: the worst of theirs. Each pod also uses one of its Job's retries.
    package static func cause(ofGang members: [PodState]) -> Cause {
        guard JobLosses(leaving: []).endedJobs(byEvicting: members).isEmpty else { return .noRetries }
        return members.lazy.map(\.stopCost.ownCause).max { $0.kind < $1.kind } ?? .unstated
    }
}

extension PodState {
    package var stopCost: StopCost {
        get { self.storage.fields.stopCost }
        set { self.ownStorage().fields.stopCost = newValue }
    }

    /// How long the pod has run. Nil if it has no node, or if either time is unknown.
    package func secondsRun(atSeconds now: Int64) -> Int64? {
        self.node != nil && self.runningSinceSeconds > 0 && now > 0 ? max(0, now - self.runningSinceSeconds) : nil
    }
}
