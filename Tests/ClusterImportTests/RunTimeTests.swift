import ClusterImport
import KubernetesAPI
import SchedulingModel
import Testing

@Suite("run times and the queue's settings")
struct RunTimeTests {
    private static let start = "2026-01-02T03:04:05Z"
    private static let startSeconds: Int64 = 1_767_323_045

    private static func owner(_ apiVersion: String, _ kind: String) -> String {
        "ownerReferences: [{apiVersion: \(apiVersion), kind: \(kind), name: w, uid: u, controller: true}]"
    }

    private static func object(_ apiVersion: String, _ kind: String, metadata: String = "", _ rest: String) -> String {
        "apiVersion: \(apiVersion)\nkind: \(kind)\nmetadata: {name: w, \(metadata)}\n\(rest)"
    }

    private static func runTime(ownedBy apiVersion: String, _ kind: String, _ objects: String...) -> RunTime? {
        let pod = ManifestImport.pod(spec: "nodeName: n1", metadata: Self.owner(apiVersion, kind))
        return ManifestImport.cluster(([ManifestImport.node(), pod] + objects).joined(separator: "\n---\n"))
            .pod("p")?.runTime
    }

    @Test("a pod states its start, its limits and an estimate; an estimate needs no deadline")
    func ownStatements() {
        let pod = ManifestImport.pod(
            annotations: "berth.dev/run-time: 1h", labels: "kueue.x-k8s.io/max-exec-time-seconds: '7000'",
            spec: "nodeName: n1, activeDeadlineSeconds: 7200", status: "startTime: '\(Self.start)'")
        let cluster = ManifestImport.cluster(ManifestImport.node(), pod)
        #expect(
            cluster.pod("p")?.runTime
                == RunTime(startSeconds: Self.startSeconds, limitSeconds: 7000, estimateSeconds: 3600))
        #expect(cluster.findings.isEmpty)
    }

    @Test(
        "a job's limit counts from the job's start",
        arguments: [
            ("batch/v1", "Job", "{activeDeadlineSeconds: 60}"),
            ("kubeflow.org/v1", "PyTorchJob", "{runPolicy: {activeDeadlineSeconds: 60}}"),
            ("kubeflow.org/v2beta1", "MPIJob", "{runPolicy: {activeDeadlineSeconds: 60}}"),
        ])
    func jobLimit(apiVersion: String, kind: String, spec: String) {
        let job = Self.object(apiVersion, kind, "spec: \(spec)\nstatus: {startTime: '\(Self.start)'}")
        #expect(
            Self.runTime(ownedBy: apiVersion, kind, job)
                == RunTime(limitSeconds: 60, stopSeconds: Self.startSeconds + 60))
    }

    @Test("a pod has the limit of the controller above its own")
    func chain() {
        let cluster = Self.object("ray.io/v1", "RayCluster", metadata: Self.owner("ray.io/v1", "RayJob"), "spec: {}")
        let job = Self.object("ray.io/v1", "RayJob", "spec: {activeDeadlineSeconds: 90}")
        #expect(Self.runTime(ownedBy: "ray.io/v1", "RayCluster", cluster, job) == RunTime(limitSeconds: 90))
    }

    @Test("Volcano's running estimate is no limit")
    func volcano() {
        let version = "batch.volcano.sh/v1alpha1"
        let job = Self.object(version, "Job", "spec: {runningEstimate: 2h0m0s}")
        #expect(Self.runTime(ownedBy: version, "Job", job) == RunTime(estimateSeconds: 7200))
    }

    @Test("the pods of services run for good, even if their controller is not in the input")
    func services() {
        #expect(Self.runTime(ownedBy: "apps/v1", "ReplicaSet")?.isService == true)
        #expect(Self.runTime(ownedBy: "apps/v1", "StatefulSet")?.isService == true)
        #expect(Self.runTime(ownedBy: "batch/v1", "Job")?.isService == false)
        let cluster = Self.object(
            "ray.io/v1", "RayCluster", metadata: "annotations: {berth.dev/run-time: 1h}", "spec: {}")
        #expect(Self.runTime(ownedBy: "ray.io/v1", "RayCluster", cluster) == RunTime(isService: true))
    }

    @Test("the queue's settings are read, and unusable ones keep their defaults")
    func settings() {
        let head = "apiVersion: berth.dev/v1alpha1\nkind: BerthConfiguration\nqueue: "
        let good = BerthConfiguration.read(
            head + "{order: age, ownerLabel: team, weights: {a: 2}, reserveAfterSeconds: 0, minRunSeconds: 9}",
            file: "f")
        let queue = good.configuration.queue
        #expect(good.findings.isEmpty)
        #expect(queue.order == .age && queue.ownerLabel == "team" && queue.weights == ["a": 2])
        #expect(queue.reserveAfterSeconds == 0 && queue.minRunSeconds == 9)
        let bad = BerthConfiguration.read(head + "{order: x, weights: {a: 0}, reserveAfterSeconds: -1}", file: "f")
        #expect(bad.findings.count == 3)
        #expect(bad.configuration.queue == .standard)
    }

    @Test("a guarantee without a number is an error", arguments: ["{vision:16}", "{vision: , speech: 16}"])
    func emptyGuarantee(guarantees: String) {
        let findings = BerthConfiguration.read("queue: {guarantees: \(guarantees)}", file: "f").findings
        #expect(findings.count { $0.severity == .error && $0.description.contains("guarantees.vision") } == 1)
    }
}
