import ClusterImport
import KubernetesAPI
import SchedulingModel
import Testing

@Suite("Gangs in the snapshot")
struct GangImportTests {
    private func groups(_ manifests: String) -> [PodGroup] {
        ClusterImporter().importCluster(ManifestReader.read(manifests, file: "world.yaml").objects).snapshot.groups
    }

    @Test("members held by another scheduling gate count towards the size of a gang without a declared one")
    func gatedMembersCount() {
        let label = "{kueue.x-k8s.io/pod-group-name: g}"
        let gate = "schedulingGates: [{name: kueue.x-k8s.io/admission}]"
        let groups = self.groups(.pod("a", labels: label) + .pod("b", labels: label, spec: gate))
        #expect(groups.map(\.minMember) == [2])
    }

    /// Otherwise the replacement of a failed member would wait for ever, and the running members would count as an
    /// incomplete gang.
    @Test(
        "members that have succeeded are not awaited, and the others remain a gang",
        arguments: [
            ("{kueue.x-k8s.io/pod-group-name: g}", "{kueue.x-k8s.io/pod-group-total-count: \"4\"}", 2),
            ("{training.kubeflow.org/job-name: g}", "{}", 2),
            ("{scheduling.x-k8s.io/pod-group: g}", "{}", 2),
            ("{}", "{berth.dev/pod-group: g, berth.dev/min-member: \"3\"}", 1),
        ])
    func succeeded(labels: String, annotations: String, minimum: Int) {
        let done = ["a", "b"].map { name in
            String.pod(name, labels: labels, annotations: annotations, status: "phase: Succeeded")
        }
        let left = ["c", "d"].map { String.pod($0, labels: labels, annotations: annotations) }
        let groups = self.groups((done + left).joined())
        #expect(groups.map(\.minMember) == [minimum])
    }

    @Test("members that succeeded in an earlier run with the same name do not count")
    func earlierRun() {
        let gang = "{berth.dev/pod-group: g, berth.dev/min-member: \"3\"}"
        func pod(_ name: String, of job: String, _ status: String = "") -> String {
            .pod(name, annotations: gang, owner: (kind: "Job", name: job), status: status)
        }
        let groups = self.groups(pod("a", of: "old", "phase: Succeeded") + pod("b", of: "new") + pod("c", of: "new"))
        #expect(groups.map(\.minMember) == [3])
    }

    @Test("a topology that a Job requires keeps its pods together, even if they are not indexed")
    func jobAnnotation() {
        for key in ["berth.dev/topology-required", "kai.scheduler/topology-required-placement"] {
            let groups = self.groups(
                """
                {apiVersion: batch/v1, kind: Job, metadata: {name: j, annotations: {\(key): kubernetes.io/hostname}},
                  spec: {parallelism: 3, completions: 3, template: {spec: {containers: [{name: c}]}}}}
                """)
            #expect(groups.map(\.minMember) == [3])
            #expect(groups.first?.topology == [TopologyConstraint(axis: .host, isRequired: true)])
        }
    }

    @Test("a gang whose minimum is unreadable does not start")
    func unreadableMinimum() {
        let groups = self.groups(.pod("a", annotations: "{berth.dev/pod-group: g, berth.dev/min-member: two}"))
        #expect(groups.first?.problem == #"berth.dev/min-member: found "two", expected a whole number"#)
    }

    @Test("a gang without any pod for Berth is not in the snapshot, and its problems are not reported")
    func foreignGangs() {
        let manifests = String.pod(
            "a", annotations: "{scheduling.k8s.io/group-name: g}", spec: "schedulerName: volcano")
        let cluster = ClusterImporter().importCluster(ManifestReader.read(manifests, file: "world.yaml").objects)
        #expect(cluster.snapshot.groups.isEmpty)
        #expect(cluster.findings.isEmpty)
    }

    @Test("a member's subgroup and all groups above it are in the snapshot")
    func ancestors() {
        let groups = self.groups(
            .pod("a", annotations: "{berth.dev/pod-group: g/x}") + .pod("b", annotations: "{berth.dev/pod-group: g/w}"))
        #expect(groups.map(\.key.name) == ["g", "g/w", "g/x"])
    }

    @Test("a gang with more than eight levels of subgroups is refused", arguments: [8, 9, 30])
    func depth(levels: Int) {
        let path = (["g"] + (0..<levels).map { "s\($0)" }).joined(separator: "/")
        let groups = self.groups(
            .pod("a", annotations: "{berth.dev/pod-group: \(path)}")
                + .pod("b", annotations: "{berth.dev/pod-group: g/w}"))
        #expect(Set(groups.compactMap(\.problem)) == (levels > 8 ? ["its subgroups have more than 8 levels"] : []))
    }
}
