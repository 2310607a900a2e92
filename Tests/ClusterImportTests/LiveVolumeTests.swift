import ClusterImport
import KubernetesAPI
import SchedulingModel
import Testing

/// In a running cluster, a missing object does not exist. In files, it may just have been left out.
@Suite("Volumes of a running cluster")
struct LiveVolumeTests {
    private static let pod = ManifestImport.pod(spec: "volumes: [{name: d, persistentVolumeClaim: {claimName: data}}]")
    private static let all: Set = [
        "persistentvolumes", "persistentvolumeclaims", "storageclasses", "csinodes", "csidrivers",
        "csistoragecapacities",
    ]

    private static func objects(_ texts: String...) -> [ManifestObject] {
        ManifestReader.read(texts.joined(separator: "\n---\n"), file: "world.yaml").objects
    }

    private static func constraint(listed: Set<String>?) -> VolumeConstraint? {
        let objects = Self.objects(ManifestImport.node(), Self.pod)
        return ClusterImporter().importCluster(objects, listed: listed).pod("p")?.constraints.volumes
    }

    @Test("a claim that does not exist in the cluster keeps its pod pending")
    func missingClaim() {
        #expect(Self.constraint(listed: nil) == VolumeConstraint.none)
        #expect(Self.constraint(listed: Self.all) == .unavailable(claim: "data", why: "the claim does not exist"))
    }

    @Test("without permission to list claims, none counts as missing")
    func forbidden() {
        #expect(Self.constraint(listed: Self.all.subtracting(["persistentvolumeclaims"])) == VolumeConstraint.none)
        #expect(Self.constraint(listed: []) == VolumeConstraint.none)
    }

    @Test("the pod is imported again when the permission to list claims changes")
    func changedRight() {
        let importer = IncrementalImporter()
        importer.setListed([])
        _ = importer.take(Self.objects(ManifestImport.node(), Self.pod))
        importer.setListed(Self.all)
        #expect(
            importer.take([]).pods.map(\.state.constraints.volumes) == [
                .unavailable(claim: "data", why: "the claim does not exist")
            ])
        importer.setListed([])
        #expect(importer.take([]).pods.map(\.state.constraints.volumes) == [VolumeConstraint.none])
    }

    @Test("a claim for one pod only matters while several pods use it")
    func severalUsers() {
        let claim = """
            {apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: data}, spec: {accessModes: [ReadWriteOncePod], volumeName: v}}
            """
        let second = Self.objects(Self.pod.replacing("name: p,", with: "name: q,"))
        let importer = IncrementalImporter()
        let first = importer.take(Self.objects(ManifestImport.node(), Self.pod, claim))
        #expect(first.pods.map(\.state.constraints.volumeUses) == [[]])
        let both = importer.take(second)
        #expect(
            both.pods.map(\.state.constraints.volumeUses)
                == Array(repeating: [.onePod(claim: "default/data")], count: 2))
        #expect(importer.take([], removed: second).pods.map(\.state.constraints.volumeUses) == [[]])
    }
}
