import KubernetesAPI
import SchedulingModel
import Testing

@testable import ClusterImport

/// What the eviction of a pod means for its Job.
@Suite("Jobs whose pods are evicted")
struct JobEvictionTests {
    struct Case: CustomTestStringConvertible {
        var testDescription: String
        /// Further lines of the Job's `spec`.
        var spec = ""
        var status = ""
        var metadata = ""
        var others: [String] = []
        var podAnnotations = ""
        /// Nil means any number.
        var evictionsLeft: Int?
    }

    private static let ignore = "{action: Ignore, onPodConditions: [{type: DisruptionTarget}]}"
    private static let ofJobSet =
        "ownerReferences: [{apiVersion: jobset.x-k8s.io/v1alpha2, kind: JobSet, name: set, controller: true}]"

    private static func jobSet(_ spec: String, restarts: Int = 0) -> [String] {
        [
            """
            {apiVersion: jobset.x-k8s.io/v1alpha2, kind: JobSet, metadata: {name: set}, spec: {replicatedJobs: []\(spec)}, \
            status: {restarts: \(restarts)}}
            """
        ]
    }

    private static func retries(_ input: Case) -> JobRetries? {
        let metadata = input.metadata.isEmpty ? "" : ", \(input.metadata)"
        let spec = input.spec.isEmpty ? "" : ", \(input.spec)"
        let job = """
            {apiVersion: batch/v1, kind: Job, metadata: {name: train\(metadata)}, status: {\(input.status)}, \
            spec: {parallelism: 1\(spec), template: {spec: {containers: [{name: c}]}}}}
            """
        let pod = ManifestImport.pod(
            annotations: input.podAnnotations, spec: "nodeName: n1",
            metadata: "ownerReferences: [{apiVersion: batch/v1, kind: Job, name: train, controller: true}]")
        let texts = ([ManifestImport.node(), job, pod] + input.others).joined(separator: "\n---\n")
        return ManifestImport.cluster(texts).pod("p")?.jobRetries
    }

    @Test(
        "the number of evictions before the Job fails",
        arguments: [
            Case(testDescription: "by default", evictionsLeft: 6),
            Case(testDescription: "after two failures", status: "failed: 2", evictionsLeft: 4),
            Case(testDescription: "backoffLimit 0", spec: "backoffLimit: 0", evictionsLeft: 0),
            Case(testDescription: "disruptions ignored", spec: "podFailurePolicy: {rules: [\(Self.ignore)]}"),
            Case(
                testDescription: "a rule on the exit code of SIGTERM comes first",
                spec: """
                    podFailurePolicy: {rules: [{action: FailJob, onExitCodes: {operator: NotIn, values: [42]}}, \(Self.ignore)]}
                    """, evictionsLeft: 0),
            Case(
                testDescription: "a rule on another exit code comes first",
                spec: """
                    podFailurePolicy: {rules: [{action: FailJob, onExitCodes: {operator: In, values: [42]}}, \(Self.ignore)]}
                    """),
            Case(
                testDescription: "counted by index", spec: "backoffLimitPerIndex: 3",
                podAnnotations: """
                    batch.kubernetes.io/job-completion-index: "0", batch.kubernetes.io/job-index-failure-count: "1"
                    """, evictionsLeft: 2),
            Case(
                testDescription: "of a JobSet that fails with its first Job", metadata: Self.ofJobSet,
                others: Self.jobSet(""),
                evictionsLeft: 6),
            Case(
                testDescription: "of a JobSet that restarts", spec: "backoffLimit: 0", metadata: Self.ofJobSet,
                others: Self.jobSet(", failurePolicy: {maxRestarts: 3}", restarts: 2), evictionsLeft: 1),
            Case(
                testDescription: "of a JobSet that has restarted often enough", spec: "backoffLimit: 0",
                metadata: Self.ofJobSet, others: Self.jobSet(", failurePolicy: {maxRestarts: 3}", restarts: 3),
                evictionsLeft: 0),
        ])
    func evictionsLeft(_ input: Case) throws {
        #expect(try #require(Self.retries(input)).evictionsLeft == input.evictionsLeft)
    }

    @Test("pods of Jobs with another controller, and of other workloads, have no such limit")
    func others() {
        #expect(Self.retries(Case(testDescription: "", spec: "managedBy: kueue.x-k8s.io/multikueue")) == nil)
        let owner = "ownerReferences: [{apiVersion: kubeflow.org/v1, kind: PyTorchJob, name: t, controller: true}]"
        #expect(ManifestImport.state(ManifestImport.pod(metadata: owner))?.jobRetries == nil)
    }

    @Test(
        "a Job waits 10 s before it replaces the first pod, then twice as long each time, at most 10 minutes")
    func wait() {
        let retries = JobRetries(job: "train", evictionsLeft: nil, lossCount: 1)
        #expect([0, 1, 2, 8, 900].map(retries.waitSeconds) == [0, 20, 40, 600, 600])
    }

    @Test(
        "a gang that ignores evictions is evicted whole if its peers' exits would use up its retries",
        arguments: [
            (0, "min-member: '4'", StopCost.PeerLoss.spendsLastRestarts), (20, "min-member: '4'", .restarts),
            (0, "checkpoint-every: 10m", .spendsLastRestarts),
        ])
    func peersThatExit(limit: Int, annotation: String, expected: StopCost.PeerLoss) {
        let job = """
            {apiVersion: batch/v1, kind: Job, metadata: {name: train}, spec: {parallelism: 4, completions: 4, \
            completionMode: Indexed, backoffLimit: \(limit), podFailurePolicy: {rules: [\(Self.ignore)]}, template: {\
            metadata: {annotations: {berth.dev/\(annotation)}}, \
            spec: {restartPolicy: Never, containers: [{name: c, resources: {limits: {nvidia.com/gpu: 1}}}]}}}}
            """
        #expect(ManifestImport.cluster(job).pod("train-0")?.stopCost.peerLoss == expected)
    }
}
