import KubernetesAPI
import SchedulingModel
import Testing

@testable import ClusterImport

@Suite("What the stop of a pod costs")
struct StopCostTests {
    struct Case: CustomTestStringConvertible {
        /// `apiVersion Kind`, or empty.
        var owner: String
        /// Nil if the owner is not in the input.
        var spec: String?
        var labels = ""
        var kind: StopCost.Kind
        /// With an annotation that says that the pod resumes.
        var annotated: StopCost.Kind

        var testDescription: String { "\(self.owner) \(self.labels) \(self.spec ?? "")" }

        func cluster(
            annotations: String = "", podSpec: String = "", jobsResume: Bool = false
        ) -> ImportedCluster {
            let type = "apiVersion: " + self.owner.replacing(" ", with: ", kind: ")
            let pod = ManifestImport.pod(
                annotations: annotations, labels: self.labels, spec: "nodeName: n1" + podSpec,
                metadata: self.owner.isEmpty ? "" : "ownerReferences: [{\(type), name: o, controller: true}]")
            let owner = self.spec.map { "{\(type), metadata: {name: o, uid: o}, spec: {\($0)}}" }
            var configuration = BerthConfiguration()
            configuration.capacity.jobsResume = jobsResume
            return ManifestImport.cluster(ManifestImport.node(), pod, owner ?? "", configuration: configuration)
        }
    }

    private static let template = "template: {spec: {containers: [{name: c}]}}"
    private static let worker = "training.kubeflow.org/replica-type: worker"
    private static let safe = #"cluster-autoscaler.kubernetes.io/safe-to-evict: "True""#
    private static let job = Case(owner: "batch/v1 Job", spec: template, kind: .repeats, annotated: .resumes)

    private static func pyTorch(_ policy: String) -> String {
        "pytorchReplicaSpecs: {Worker: {replicas: 1, restartPolicy: \(policy), \(self.template)}}"
    }

    private static func volcano(_ action: String) -> String {
        "policies: [{event: PodEvicted, action: \(action)}], tasks: [{name: t, replicas: 1, \(self.template)}]"
    }

    static let cases: [Case] = [
        Case(owner: "", kind: .ends, annotated: .ends),
        Case(owner: "apps/v1 ReplicaSet", kind: .serves, annotated: .serves),
        Case(owner: "apps/v1 StatefulSet", labels: "notebook-name: lab", kind: .ends, annotated: .resumes),
        job,
        Case(owner: "batch/v1 Job", spec: "backoffLimit: 0, \(template)", kind: .ends, annotated: .ends),
        Case(owner: "argoproj.io/v1alpha1 Workflow", kind: .ends, annotated: .resumes),
        Case(owner: "example.com/v1 ReplicaSet", kind: .ends, annotated: .resumes),
        Case(owner: "kubeflow.org/v1 TFJob", labels: worker, kind: .ends, annotated: .ends),
        Case(
            owner: "kubeflow.org/v1 PyTorchJob", spec: pyTorch("Never"), labels: worker, kind: .ends, annotated: .ends),
        Case(
            owner: "kubeflow.org/v1 PyTorchJob", spec: pyTorch("OnFailure"), labels: worker, kind: .repeats,
            annotated: .resumes),
        Case(owner: "ray.io/v1 RayCluster", labels: "ray.io/node-type: head", kind: .ends, annotated: .resumes),
        Case(owner: "ray.io/v1 RayCluster", labels: "ray.io/node-type: worker", kind: .repeats, annotated: .resumes),
        Case(owner: "batch.volcano.sh/v1alpha1 Job", spec: volcano("AbortJob"), kind: .ends, annotated: .ends),
        Case(owner: "batch.volcano.sh/v1alpha1 Job", spec: volcano("RestartJob"), kind: .repeats, annotated: .resumes),
    ]

    @Test("the owner decides, and no statement overrides one that is known to fail", arguments: cases)
    func owners(input: Case) {
        #expect(input.cluster().pod("p")?.stopCost.kind == input.kind)
        for statement in ["berth.dev/checkpoint-every: 30m", Self.safe] {
            #expect(input.cluster(annotations: statement).pod("p")?.stopCost.kind == input.annotated)
        }
    }

    @Test(
        "lostWorkHours alone is refused with both choices",
        arguments: ["", ", jobsResume: true", ", jobsResume: false"])
    func ambiguousSetting(choice: String) {
        let read = BerthConfiguration.read("capacity: {lostWorkHours: 0.25\(choice)}", file: "f")
        #expect(read.findings.map { $0.expected.contains("`jobsResume: false`") } == (choice.isEmpty ? [true] : []))
        #expect(read.configuration.capacity.jobsResume == choice.hasSuffix("true"))
    }

    @Test("jobsResume says that all work resumes which is known to be recreated", arguments: cases)
    func setting(input: Case) {
        let expected = input.kind == .repeats ? .resumes : input.kind
        #expect(input.cluster(jobsResume: true).pod("p")?.stopCost.kind == expected)
    }

    @Test(
        "a malformed time gets a warning and counts as absent",
        arguments: ["often", "", "-5m", "0s", "99999999999999999999h"])
    func malformed(text: String) {
        let cluster = Self.job.cluster(annotations: "berth.dev/checkpoint-every: \"\(text)\"")
        #expect(cluster.pod("p")?.stopCost.cause == .noCheckpoints)
        #expect(cluster.findings.filter { $0.description.contains("checkpoint-every") }.map(\.severity) == [.warning])
    }

    @Test(
        "an emptyDir on disk is local data, unless the pod is safe to evict",
        arguments: [("", "", true), ("medium: Memory", "", false), ("", safe, false)])
    func localData(medium: String, annotation: String, isLocal: Bool) {
        let cluster = Self.job.cluster(
            annotations: annotation, podSpec: ", volumes: [{name: v, emptyDir: {\(medium)}}]")
        #expect(cluster.pod("p")?.stopCost.hasLocalData == isLocal)
    }

    @Test(
        "a misspelled key gets a warning, on a pod and on its job",
        arguments: [
            ("berth.dev/checkpoint-evry", 1), ("berth.dev/checkpointEvery", 1), ("berth.io/checkpoint-every", 1),
            ("berth.dev/checkpoint-interval", 1), ("checkpoint-every", 1), ("berth.dev/checkpoint-by", 0),
            ("example.com/checkpoint-every", 0), ("berth.dev/checkpoint-every", 0),
        ])
    func misspelled(key: String, warningCount: Int) {
        let job = "{apiVersion: batch/v1, kind: Job, metadata: {name: j, annotations: {\(key): 30m}}, "
        for cluster in [
            Self.job.cluster(annotations: "\(key): 30m"), ManifestImport.cluster(job + "spec: {\(Self.template)}}"),
        ] {
            #expect(cluster.findings.count { $0.severity == .warning && $0.description.contains(key) } == warningCount)
        }
    }

    private static let every: String = "annotations: {berth.dev/checkpoint-every: 30m}"

    @Test("a CronJob gets a warning unless its Jobs get the annotation too", arguments: [true, false])
    func cronJob(isOnTemplate: Bool) {
        let cluster = ManifestImport.cluster(
            """
            {apiVersion: batch/v1, kind: CronJob, metadata: {name: c, \(Self.every)}, spec: {schedule: '@daily',
              jobTemplate: {metadata: {\(isOnTemplate ? Self.every : "")}, spec: {\(Self.template)}}}}
            """)
        #expect(cluster.findings.contains { $0.expected.contains("spec.jobTemplate.metadata") } == !isOnTemplate)
    }

    @Test(
        "a mistake on the Job template of a CronJob or a JobSet is named with its path",
        arguments: [
            "annotations: {berth.dev/checkpoint-evry: 30m}", "annotations: {berth.dev/checkpoint-every: soon}",
            "labels: {berth.dev/checkpoint-every: 30m}",
        ])
    func jobTemplates(metadata: String) {
        let job = "{metadata: {\(metadata)}, spec: {\(Self.template)}}"
        let cluster = ManifestImport.cluster(
            "{apiVersion: batch/v1, kind: CronJob, metadata: {name: c}, spec: {schedule: '@daily', jobTemplate: \(job)}}",
            "{apiVersion: jobset.x-k8s.io/v1alpha2, kind: JobSet, metadata: {name: s}, "
                + "spec: {replicatedJobs: [{name: w, template: \(job)}]}}")
        for path in ["spec.jobTemplate.metadata.", "spec.replicatedJobs[0].template.metadata."] {
            #expect(cluster.findings.count { $0.severity == .warning && $0.description.contains(path) } == 1)
        }
    }

    @Test("the running pods of a RayJob resume if it says so")
    func runningRayJob() {
        func owner(_ kind: String) -> String {
            "ownerReferences: [{apiVersion: ray.io/v1, kind: \(kind), name: o, controller: true}]"
        }
        let cluster = ManifestImport.cluster(
            ManifestImport.node(),
            ManifestImport.pod(labels: "ray.io/node-type: worker", spec: "nodeName: n1", metadata: owner("RayCluster")),
            "{apiVersion: ray.io/v1, kind: RayCluster, metadata: {name: o, uid: c, \(owner("RayJob"))}, spec: {}}",
            "{apiVersion: ray.io/v1, kind: RayJob, metadata: {name: o, uid: j, \(Self.every)}, spec: {}}")
        #expect(cluster.pod("p")?.stopCost.checkpointSeconds == 1800)
    }
}
