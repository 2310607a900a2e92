import ClusterImport
import SchedulingModel
import Testing

@Suite("Workloads that get no more pods")
struct WorkloadPhaseTests {
    private static let template = "{metadata: {labels: {a: b}}, spec: {containers: [{name: c}]}}"

    /// One workload of each kind, with the given additional fields.
    private static func workload(_ kind: String, metadata: String = "", spec: String = "") -> String {
        let (version, fields): (String, String) =
            switch kind {
            case "Deployment", "ReplicaSet", "StatefulSet": ("apps/v1", "replicas: 2, template: \(self.template)")
            case "Job": ("batch/v1", "template: \(self.template)")
            case "JobSet":
                (
                    "jobset.x-k8s.io/v1alpha2",
                    "replicatedJobs: [{name: w, template: {spec: {template: \(self.template)}}}]"
                )
            case "LeaderWorkerSet":
                (
                    "leaderworkerset.x-k8s.io/v1",
                    "replicas: 1, leaderWorkerTemplate: {size: 2, workerTemplate: \(self.template)}"
                )
            case "PyTorchJob":
                ("kubeflow.org/v1", "pytorchReplicaSpecs: {Worker: {replicas: 2, template: \(self.template)}}")
            case "RayCluster": ("ray.io/v1", "headGroupSpec: {template: \(self.template)}")
            case "RayJob", "RayService":
                (
                    "ray.io/v1",
                    "\(kind == "RayJob" ? "rayClusterSpec" : "rayClusterConfig"): {headGroupSpec: {template: \(self.template)}}"
                )
            default:
                (
                    "batch.volcano.sh/v1alpha1",
                    "minAvailable: 1, tasks: [{name: t, replicas: 1, template: \(self.template)}]"
                )
            }
        return "{apiVersion: \(version), kind: \(kind == "Volcano" ? "Job" : kind), "
            + "metadata: {name: w, namespace: ml\(metadata)}, spec: {\(fields)\(spec)}}"
    }

    private static let kinds = [
        "Deployment", "ReplicaSet", "StatefulSet", "Job", "JobSet", "LeaderWorkerSet", "PyTorchJob", "RayCluster",
        "RayJob",
        "RayService", "Volcano",
    ]

    @Test("a workload that is being deleted gets no pods, and is named", arguments: kinds)
    func deleted(kind: String) {
        #expect(!ManifestImport.cluster(Self.workload(kind)).snapshot.pods.isEmpty)
        let deleted = Self.workload(kind, metadata: ", uid: u, deletionTimestamp: '2026-12-01T00:00:00Z'")
        let cluster = ManifestImport.cluster(deleted)
        #expect(cluster.snapshot.pods.isEmpty)
        #expect(cluster.doubts.contains { $0.code == .unplannedWorkloads && $0.message.contains("being deleted") })
    }

    @Test(
        "a workload with another managedBy gets no pods here; with its usual controller it does",
        arguments: [
            ("Job", "managedBy: %", "kubernetes.io/job-controller"),
            ("JobSet", "managedBy: %", "jobset.sigs.k8s.io/jobset-controller"),
            ("PyTorchJob", "runPolicy: {managedBy: %}", "kubeflow.org/training-operator"),
            ("RayCluster", "managedBy: %", "ray.io/kuberay-operator"),
            ("RayJob", "managedBy: %", "ray.io/kuberay-operator"),
        ])
    func managed(kind: String, field: String, own: String) {
        func cluster(_ manager: String) -> ImportedCluster {
            ManifestImport.cluster(Self.workload(kind, spec: ", " + field.replacing("%", with: manager)))
        }
        #expect(!cluster(own).snapshot.pods.isEmpty)
        let elsewhere = cluster("kueue.x-k8s.io/multikueue")
        #expect(elsewhere.snapshot.pods.isEmpty)
        #expect(elsewhere.doubts.contains { $0.message.contains("managedBy: kueue.x-k8s.io/multikueue") })
    }

    @Test("a work queue gets no more pods after one has succeeded", arguments: [(0, 3), (1, 0)])
    func workQueue(succeeded: Int, podCount: Int) {
        let job = """
            {apiVersion: batch/v1, kind: Job, metadata: {name: q, uid: u}, spec: {parallelism: 3, template: \(Self.template)},
             status: {succeeded: \(succeeded)}}
            """
        #expect(ManifestImport.cluster(job).snapshot.pods.count == podCount)
    }

    @Test("a RayJob that selects a cluster creates none, even if it defines one")
    func clusterSelector() {
        let job = Self.workload("RayJob", spec: ", clusterSelector: {ray.io/cluster: shared}")
        #expect(ManifestImport.cluster(job).snapshot.pods.isEmpty)
    }

    @Test("pods of a JobSet select the nodes that were labelled for their Job")
    func nodeSelectorStrategy() throws {
        let annotations = """
            , annotations: {alpha.jobset.sigs.k8s.io/exclusive-topology: rack, alpha.jobset.sigs.k8s.io/node-selector: "true"}
            """
        let cluster = ManifestImport.cluster(Self.workload("JobSet", metadata: annotations))
        let pod = try #require(cluster.snapshot.pods.first)
        #expect(pod.constraints.nodeSelector == ["alpha.jobset.sigs.k8s.io/namespaced-job": "ml_w-w-0"])
        #expect(pod.constraints.tolerations.contains { $0.key == "alpha.jobset.sigs.k8s.io/no-schedule" })
    }

    @Test("a chart's hooks for tests and for the end are left out, and named")
    func hooks() {
        func cluster(_ hook: String) -> ImportedCluster {
            ManifestImport.cluster(ManifestImport.pod(annotations: "helm.sh/hook: '\(hook)'"))
        }
        #expect(cluster("pre-install,test").snapshot.pods.count == 1)
        for hook in ["test", "post-delete", "pre-rollback, post-rollback"] {
            #expect(cluster(hook).snapshot.pods.isEmpty)
            #expect(cluster(hook).doubts.map(\.isLoss) == [false])
        }
    }
}
