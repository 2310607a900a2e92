public import KubernetesAPI
package import KueueAdmission
public import SchedulingModel

/// The result of an import: the snapshot to plan from, and findings about unusable input.
public struct ImportedCluster: Sendable {
    public var snapshot: ClusterSnapshot
    /// Sorted by file, then by position in the file.
    public var findings: [Finding]
    /// The number of objects of each kind that plans do not need, by `Kind` or `Kind.group`.
    public var ignoredKinds: [String: Int] = [:]
    /// What the cluster adds to every new node: DaemonSet pods, and labels that agents set.
    public var surroundings = NodeSurroundings()
    /// Facts about the input that can make the plan wrong.
    public var doubts: [InputDoubt] = []
    /// The rollouts that changed manifests would start. `snapshot` shows the state after them.
    package var rollouts: [DeclaredRollout] = []
    /// The StatefulSets that have yet to create pods, and create them one after the other.
    package var orderedSets: [OrderedStatefulSet] = []
    /// What Kueue does with the workloads that have not started. The snapshot already shows the result.
    package var queued: [AdmissionAnswer] = []

    init(snapshot: ClusterSnapshot, findings: [Finding]) {
        self.snapshot = snapshot
        self.findings = findings
    }
}
