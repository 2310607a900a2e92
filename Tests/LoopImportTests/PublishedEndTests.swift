import KubernetesAPI
import SchedulingModel
import Testing

@testable import ClusterImport
@testable import ControlLoop

@Suite("The end that GKE publishes on a node")
struct PublishedEndTests {
    @Test("becomes an interruption when it is near, also if Berth did not buy the node")
    func notice() {
        let node = """
            {apiVersion: v1, kind: Node, status: {allocatable: {pods: 10, nvidia.com/gpu: 8}}, metadata: {name: a,
             annotations: {node.gke.io/machine-termination-datetime: '1970-01-02T00:00:00Z'}}}
            """
        let importer = IncrementalImporter()
        _ = importer.take(ManifestReader.read(node, file: "f").objects)
        let nodes = importer.cluster.snapshot.nodes
        #expect(nodes.first?.endSeconds == 86_400)

        var configuration = ControlLoopConfiguration()
        configuration.epochMillis = 0
        var loop = ControlLoop(configuration: configuration)
        _ = loop.step([.leadershipGained, .observed(ObservedCluster(nodes: nodes))], atMillis: 0)
        _ = loop.step([.tick], atMillis: 85_499_000)
        #expect(loop.interruptions.nodes.notices.isEmpty)
        #expect(loop.interruptions.nodes.announced.isEmpty)
        #expect(loop.interruptions.nextStep(loop.view)?.millis == 85_500_000)
        _ = loop.step([.tick], atMillis: 85_500_000)
        #expect(loop.interruptions.nodes.notices[NodeName("a")]?.takenMillis.millis == 86_400_000)
    }
}
