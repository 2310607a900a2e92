/// Why a pod does no work. It holds its devices all the same or, if it is an MPI launcher, its workers do.
package struct Stall: Hashable, Sendable {
    /// From the vaguest to the most specific.
    package enum Cause: Hashable, Comparable, Sendable {
        /// The kubelet has not reported on the pod yet.
        case notAdmitted
        /// The containers are being created.
        case starting
        /// This init container is still running.
        case initializing(container: String)
        /// The pod has created other pods, such as Spark's executors, and none of them has a node.
        case awaitsOwnPods
        /// The pod's gang is below its minimum, and Berth does not restart it.
        case lacksMembers
        /// The pod is an MPI launcher without a node. Its workers hold the devices.
        case launcherPending
        /// The container with the devices has ended, and another container keeps the pod running.
        case finished(container: String)
        case initCrashLoop(container: String)
        case crashLoop(container: String)
        /// `reason` is that of the waiting container, such as `ImagePullBackOff`.
        case cannotStart(reason: String)
        /// `job` is the kind and name of the object that controls the pod.
        case jobEnded(job: String)
        case jobFailed(job: String)
    }

    package var cause: Cause
    /// Seconds since 1970.
    package var sinceSeconds: Int64
    /// When the stall no longer counts, in seconds since 1970. A crashing container runs for a moment between crashes.
    package var untilSeconds = Int64.max
    /// Whether one of the pod's containers has run before.
    package var hasRun = false
    /// Whether Kueue has admitted the pod's workload.
    package var isManagedByKueue = false
    /// The gang that can do nothing until this pod runs, although the pod is not a member: that of an MPI launcher.
    package var launchedGang: PodGroupKey?

    package init(_ cause: Cause, sinceSeconds: Int64) {
        self.cause = cause
        self.sinceSeconds = sinceSeconds
    }

    /// From when the pod's devices count as idle, in seconds since 1970. Large images and models take long to load.
    package var idleFromSeconds: Int64 {
        switch self.cause {
        case .notAdmitted: .max
        case .starting, .initializing: self.sinceSeconds.addingSaturated(1800)
        case .awaitsOwnPods, .lacksMembers, .launcherPending, .finished, .initCrashLoop, .crashLoop, .cannotStart,
            .jobEnded,
            .jobFailed:
            self.sinceSeconds.addingSaturated(120)
        }
    }

    /// Whether the kubelet has tried to get the pod's image, and failed.
    package var isFailedPull: Bool {
        guard case .cannotStart(let reason) = self.cause, !self.hasRun else { return false }
        return Self.pullFailures.contains(reason)
    }

    private static let pullFailures: Set<String> = [
        "ImagePullBackOff", "InvalidImageName", "ErrImageNeverPull", "RegistryUnavailable", "SignatureValidationFailed",
    ]

    /// Whether the kubelet has admitted the pod, but its work has yet to begin.
    package var isBeforeStart: Bool {
        switch self.cause {
        case .starting, .initializing, .initCrashLoop, .cannotStart: !self.hasRun
        case .notAdmitted, .awaitsOwnPods, .lacksMembers, .launcherPending, .finished, .crashLoop, .jobEnded,
            .jobFailed:
            false
        }
    }
}

/// A pod or gang that holds devices and does no work with them.
package struct IdleHolder: Hashable, Sendable {
    /// The top-level group; nil for a single pod.
    package var gang: PodGroupKey?
    /// The pod with the most specific stall, then the lowest key. Messages are about this pod.
    package var pod: PodKey
    /// The node of that pod or, if it has none, of the first idle pod.
    package var node: NodeName
    package var stall: Stall
    /// The pods that do no work, sorted: the stalled ones, or all members if the others are too few to run.
    package var pods: [PodKey]
    /// The nodes on which these pods hold devices, sorted.
    package var nodes: [NodeName]
    package var deviceCount: Int

    package init(gang: PodGroupKey?, pod: PodKey, node: NodeName, stall: Stall, idle pods: [PodState]) {
        self.gang = gang
        self.pod = pod
        self.node = node
        self.stall = stall
        self.pods = pods.map(\.key).sorted()
        self.nodes = Set(pods.filter(\.usesDevices).compactMap(\.node)).sorted()
        self.deviceCount = pods.reduce(0) { $0 + $1.deviceCount }
    }
}

extension PodState {
    /// What the pod's status says. Recorded only for MPI launchers, and for bound pods that have devices or may be in a
    /// gang.
    package var stall: Stall? {
        get { self.storage.fields.boxedStall?.fields }
        set { self.ownStorage().fields.boxedStall = newValue.map(SharedStorage.init) }
    }

    /// Whether the object that controls this pod is another pod, such as a Spark driver.
    package var isControlledByPod: Bool {
        get { self.storage.fields.isControlledByPod }
        set { self.ownStorage().fields.isControlledByPod = newValue }
    }
}
