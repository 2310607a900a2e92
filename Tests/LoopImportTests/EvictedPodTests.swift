import ClusterImport
import ControlLoop
import KubernetesAPI
import LoopImport
import SchedulingModel
import Testing

@Suite("Evicted pods")
struct EvictedPodTests {
    @Test("a watched pod still shows that it was evicted", arguments: ["EvictionByEvictionAPI", "DeletionByPodGC"])
    func trimmed(reason: String) throws {
        let text = """
            {apiVersion: v1, kind: Pod, metadata: {name: p},
             status: {conditions: [{type: DisruptionTarget, status: "True", reason: \(reason)}]}}
            """
        let object = try #require(ManifestReader.read(text, file: "test").objects.first)
        let state = PodState(key: PodKey(namespace: "default", name: "p"), isTerminating: true)
        let pod = ObservedPodReader(configuration: BerthConfiguration()).observed(object.trimmed(), state)
        #expect(pod.wasEvicted == (reason == "EvictionByEvictionAPI"))
    }
}
