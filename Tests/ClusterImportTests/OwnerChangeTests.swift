import ClusterImport
import KubernetesAPI
import SchedulingModel
import Testing

@Suite("pods that their owners will create again")
struct OwnerChangeTests {
    private static func changes(phase: String, spec: String = "", status: String = "") -> OwnerChanges {
        let owner = "ownerReferences: [{apiVersion: batch/v1, kind: Job, name: w, uid: u, controller: true}]"
        let objects = ManifestReader.read(
            """
            {apiVersion: batch/v1, kind: Job, metadata: {namespace: ml, name: w, uid: u}, spec: {\(spec)}, status: {\(status)}}
            ---
            {apiVersion: v1, kind: Pod, metadata: {namespace: ml, name: p, \(owner)}, spec: {}, status: {phase: \(phase)}}
            """, file: "test.yaml"
        ).objects
        let importer = IncrementalImporter(configuration: BerthConfiguration())
        _ = importer.take(objects, removed: [])
        return importer.ownerChanges(objects, removed: [])
    }

    @Test("only a failed pod of a running Job is lost", arguments: ["Failed", "Succeeded", "Running"])
    func phases(phase: String) {
        let changes = Self.changes(phase: phase)
        #expect(Array(changes.lostPods.values) == (phase == "Failed" ? ["u"] : []))
        #expect(changes.endedOwners.isEmpty)
    }

    @Test(
        "a suspended or failed Job has ended",
        arguments: [("suspend: true", ""), ("", "conditions: [{type: Failed, status: 'True'}]")])
    func ends(spec: String, status: String) {
        let changes = Self.changes(phase: "Failed", spec: spec, status: status)
        #expect(changes.lostPods.isEmpty && changes.endedOwners == ["u"])
    }
}
