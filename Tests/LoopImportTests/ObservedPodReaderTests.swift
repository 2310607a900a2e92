import ClusterImport
import ControlLoop
import KubernetesAPI
import LoopImport
import SchedulingModel
import TestSupport
import Testing

@Suite("How a pod can be acted on")
struct ObservedPodReaderTests {
    @Test(
        "a gang asks to move as a whole under the annotation's name or its former one",
        arguments: [("on-interruption", true), ("interruption", true), ("other", false)])
    func move(name: String, moves: Bool) throws {
        let text = "{apiVersion: v1, kind: Pod, metadata: {name: a, annotations: {berth.dev/\(name): move}}}"
        let object = try #require(ManifestReader.read(text, file: "pod.yaml").objects.first)
        #expect(
            ObservedPodReader(configuration: BerthConfiguration()).observed(object, .gpu("a", count: 1))
                .restartsWithGang
                == moves)
    }

    @Test("a pod that is read again says whether its replica is still ready", arguments: ["True", "False"])
    func readiness(status: String) throws {
        let text =
            "{apiVersion: v1, kind: Pod, metadata: {name: a}, status: {conditions: [{type: Ready, status: '\(status)'}]}}"
        let object = try #require(ManifestReader.read(text, file: "pod.yaml").objects.first)
        var known = PodState.gpu("a", count: 1)
        known.replica = Replica(service: ServiceKey(namespace: "ml", name: "web"), isReady: true)
        let pod = ObservedPodReader(configuration: BerthConfiguration()).refreshed(known, by: object)
        #expect(pod.state.replica?.isReady == (status == "True"))
    }
}
