import ClusterImport
import SchedulingModel
import Testing

@Suite("Changed workloads and their running pods")
struct RollingUpdateTests {
    private static func template(gpus: Int, image: String = "a") -> String {
        "template: {metadata: {labels: {app: w}}, spec: {containers: [{name: c, image: \(image), resources: {limits: {nvidia.com/gpu: \(gpus)}}}]}}"
    }

    private static func pod(_ name: String, _ kind: String, owner: String) -> String {
        """
        {apiVersion: v1, kind: Pod, metadata: {name: \(name), uid: \(name), labels: {app: w, pod-template-hash: h1},
          ownerReferences: [{apiVersion: apps/v1, kind: \(kind), name: \(owner), controller: true}]},
          spec: {nodeName: n1, containers: [{name: c, image: a, resources: {limits: {nvidia.com/gpu: "2"}, requests: {nvidia.com/gpu: "2"}}}]},
          status: {phase: Running}}
        """
    }

    /// The number of running and of pending pods after the manifest is rolled out. There are two running pods with 2 GPUs
    /// each.
    private func counts(_ kind: String, _ spec: String) -> [Int] {
        let names = kind == "Deployment" ? ["w-h1-a", "w-h1-b"] : ["w-0", "w-1"]
        let pods = names.map {
            Self.pod($0, kind == "Deployment" ? "ReplicaSet" : kind, owner: kind == "Deployment" ? "w-h1" : "w")
        }
        let live = """
            {apiVersion: apps/v1, kind: \(kind), metadata: {name: w, uid: w}, spec: {replicas: 2, \(Self.template(gpus: 2))}}
            """
        let manifest = "{apiVersion: apps/v1, kind: \(kind), metadata: {name: w}, spec: {\(spec)}}"
        let cluster = ManifestImport.cluster(
            ManifestImport.node(), live, pods.joined(separator: "\n---\n"), manifest)
        let waiting = cluster.snapshot.pods.filter { $0.node == nil }
        return [cluster.snapshot.pods.count - waiting.count, waiting.count]
    }

    @Test("a negative number of replicas leaves the pods as they are", arguments: [-1, Int64.min])
    func negativeReplicas(replicas: Int64) {
        #expect(self.counts("Deployment", "replicas: \(replicas), \(Self.template(gpus: 4))")[0] == 2)
    }

    @Test("a change to an immutable field leaves the pods as they are")
    func refusedChange() {
        let changed = Self.template(gpus: 4)
        #expect(self.counts("StatefulSet", "replicas: 2, \(changed)") == [0, 2])
        #expect(
            self.counts(
                "StatefulSet", "replicas: 2, \(changed), volumeClaimTemplates: [{metadata: {name: v}, spec: {}}]")
                == [2, 0])
    }

    @Test(
        "pods of an old template are replaced, and each replica counts once",
        arguments: [
            ("as it was", "replicas: 2, \(template(gpus: 2))", [2, 0]),
            ("more replicas", "replicas: 3, \(template(gpus: 2))", [2, 1]),
            ("fewer replicas", "replicas: 1, \(template(gpus: 2))", [1, 0]),
            ("another image, and none may be missing", "replicas: 2, \(template(gpus: 2, image: "b"))", [0, 2]),
            (
                "more GPUs, and one may be missing",
                "replicas: 2, strategy: {rollingUpdate: {maxUnavailable: 1}}, \(template(gpus: 4))", [0, 2]
            ),
            (
                "no more pods than replicas",
                "replicas: 2, strategy: {rollingUpdate: {maxSurge: 0, maxUnavailable: 1}}, \(template(gpus: 4))",
                [0, 2]
            ),
            ("all at once", "replicas: 2, strategy: {type: Recreate}, \(template(gpus: 4))", [0, 2]),
        ])
    func deployment(_ name: String, spec: String, expected: [Int]) {
        #expect(self.counts("Deployment", spec) == expected)
    }

    @Test(
        "a StatefulSet replaces its pods one by one, starting at its partition",
        arguments: [
            ("replicas: 2, \(template(gpus: 4))", [0, 2]),
            ("replicas: 2, updateStrategy: {rollingUpdate: {partition: 1}}, \(template(gpus: 4))", [1, 1]),
            ("replicas: 2, updateStrategy: {type: OnDelete}, \(template(gpus: 4))", [2, 0]),
            ("replicas: 1, \(template(gpus: 2))", [1, 0]),
        ])
    func statefulSet(spec: String, expected: [Int]) {
        #expect(self.counts("StatefulSet", spec) == expected)
    }

    @Test("a pod that is being deleted is replaced")
    func terminating() {
        let leaving = Self.pod("w-h1-a", "ReplicaSet", owner: "w-h1")
            .replacing("uid: w-h1-a", with: "uid: a, deletionTimestamp: '2026-12-01T00:00:00Z'")
        let cluster = ManifestImport.cluster(
            ManifestImport.node(), leaving,
            "{apiVersion: apps/v1, kind: Deployment, metadata: {name: w, uid: w}, spec: {replicas: 1, \(Self.template(gpus: 2))}}"
        )
        #expect(cluster.snapshot.pods.count == 2)
    }
}
