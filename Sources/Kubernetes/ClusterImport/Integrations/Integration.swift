import KubernetesAPI
import SchedulingModel

/// Everything that Berth knows about the workloads and gangs of one project.
///
/// Each project has one folder beside this file, and one entry in `all`. The watched collections follow from that list,
/// and tests compare the RBAC rules and the admission policy with it.
struct Integration: Sendable {
    /// In order of precedence: the first gang rule that a pod matches decides its gang. Declared gangs come before
    /// inferred ones, and a workload comes before the workloads that it creates.
    static let all: [Integration] = [
        .berth,
        .kubernetesGangs,
        .coscheduling,
        .volcano,
        .kueue,
        .koordinator,
        .kai,
        .yuniKorn,
        .skyPilot,
        .grove,
        .disaggregatedSet,
        .kServe,
        .leaderWorkerSet,
        .kubeflowTrainer,
        .jobSet,
        .kubeflow,
        .ray,
        .apps,
        .job,
        .computeDomain,
    ]

    var kinds: [ObjectKind] = []
    /// Whether the job has a stop left, and what that costs, by the pod's owner as `Kind.group`. The work of any other
    /// owner ends.
    var stops: [String: StopRule] = [:]
    /// Which pods stop when one is lost.
    var peers: PeerRule?
    /// How many pods the objects of each kind want while they run. Any other owner is taken to want all that it had.
    var wantedPods: [ObjectKind: PodCountRule] = [:]
    /// Which pods must start together.
    var gangs: [GangRule] = []
    var members: MemberRule?
    var topology: TopologyRule?
    /// Where the objects of each kind state limits or estimates of their pods' run time.
    var runTimes: [ObjectKind: RunTimeRule] = [:]
    /// The kinds whose pods run until somebody stops them.
    var serviceKinds: [ObjectKind] = []
    /// The values of `managedBy` that name the project's own controllers.
    var controllerNames: [String] = []
    /// The node label keys of each topology that the project's objects declare, widest level first.
    var topologyLabels: @Sendable (ObjectDirectory) -> [[String]] = { _ in [] }
    /// The rollout in progress that has created a pending pod; nil if there is none.
    var rollout: (@Sendable (Pod, ObjectDirectory) -> Rollout?)?
    /// Sets on the pods of a workload what the project's controllers derive from the workload object.
    var amendPods: (@Sendable (inout ArraySlice<Pod>, WorkloadObject, ExistingPods) -> Void)?
    /// Removes pods from a one-time import that only hold capacity for other pods of the input, and reports them.
    var removeStandIns: @Sendable (inout [ManifestObject]) -> [InputDoubt] = { _ in [] }
}

extension Integration {
    private static let rollouts = Integration.all.compactMap(\.rollout)
    static let podAmendments = Integration.all.compactMap(\.amendPods)

    static func rollout(of pod: Pod, _ objects: ObjectDirectory) -> Rollout? {
        for rollout in self.rollouts {
            if let found = rollout(pod, objects) { return found }
        }
        return nil
    }
}
