import ClusterImport
import KubernetesAPI
import SchedulingModel
import Testing

@Suite("What owners want, and how their pods end")
struct OwnerChangeTests {
    private static func update(_ text: String) -> OwnerUpdate {
        let objects = ManifestReader.read(text, file: "test.yaml").objects.map { $0.trimmed() }
        let importer = IncrementalImporter(configuration: BerthConfiguration())
        _ = importer.take(objects, removed: [])
        return importer.ownerChanges(objects, removed: []).update
    }

    @Test(
        "a pod has succeeded only if it was not told to stop",
        arguments: [
            ("Failed", "", .lost), ("Succeeded", "", .succeeded), ("Running", "", nil),
            ("Succeeded", "deletionTimestamp: '2027-01-01T00:00:00Z'", .lost),
        ] as [(String, String, OwnerUpdate.PodEnd?)])
    func ends(phase: String, metadata: String, end: OwnerUpdate.PodEnd?) {
        let pod = "{apiVersion: v1, kind: Pod, metadata: {name: p, \(metadata)}, spec: {}, status: {phase: \(phase)}}"
        #expect(Self.update(pod).podEnds.values.first == end)
    }

    @Test("a pod that Kueue has stopped has not crashed")
    func kueue() {
        let status = "{phase: Failed, conditions: [{type: TerminationTarget, status: 'True'}]}"
        #expect(
            Self.update("{apiVersion: v1, kind: Pod, metadata: {name: p}, spec: {}, status: \(status)}").podEnds.isEmpty
        )
    }

    @Test(
        "an owner states its number of pods",
        arguments: [
            ("batch/v1", "Job", "spec: {parallelism: 4, completions: 9}, status: {succeeded: 6}", 3),
            ("batch/v1", "Job", "spec: {parallelism: 4}", 4),
            ("batch/v1", "Job", "spec: {parallelism: 4}, status: {succeeded: 1}", 0),
            ("batch/v1", "Job", "spec: {parallelism: 4, completions: 4}, status: {failedIndexes: '0-1'}", 2),
            ("batch/v1", "Job", "spec: {suspend: true}", 0),
            ("batch/v1", "Job", "spec: {}, status: {conditions: [{type: Failed, status: 'True'}]}", 0),
            ("apps/v1", "Deployment", "spec: {replicas: 3}, status: {replicas: 3, updatedReplicas: 3}", 3),
            ("apps/v1", "Deployment", "spec: {replicas: 3}, status: {replicas: 4, updatedReplicas: 1}", nil),
            (
                "leaderworkerset.x-k8s.io/v1", "LeaderWorkerSet",
                "spec: {replicas: 2, leaderWorkerTemplate: {size: 4}}", 8
            ),
            ("ray.io/v1", "RayCluster", "spec: {workerGroupSpecs: [{replicas: 2, numOfHosts: 2}, {replicas: 0}]}", 5),
            ("jobset.x-k8s.io/v1alpha2", "JobSet", "spec: {}", nil),
        ] as [(String, String, String, Int?)])
    func counts(version: String, kind: String, body: String, count: Int?) {
        let owner = "{apiVersion: \(version), kind: \(kind), metadata: {namespace: ml, name: w, uid: u}, \(body)}"
        let key = OwnerKey(namespace: "ml", name: "\(kind)/w")
        #expect(Self.update(owner).states == [key: OwnerState(uid: "u", wantedPods: count)])
    }
}
