import Testing

@testable import ClusterImport

@Suite("TPU slices")
struct TPUSliceTests {
    private func pods(_ count: Int, topology: String, chips: Int = 4) -> String {
        (0..<count).map { index in
            """
            ---
            apiVersion: v1
            kind: Pod
            metadata:
              name: p-\(index)
              namespace: ml
              annotations: {berth.dev/pod-group: job, berth.dev/group-size: "\(count)"}
            spec:
              nodeSelector: {cloud.google.com/gke-tpu-topology: \(topology)}
              containers: [{name: c, resources: {limits: {google.com/tpu: "\(chips)"}}}]

            """
        }.joined()
    }

    @Test("as many pods as the slice has hosts share one node pool")
    func whole() {
        #expect(
            GangWorld(self.pods(4, topology: "4x4")).lines == [
                "ml/job: berth min 4 of 4, TPU slice required; pods p-0=0 p-1=1 p-2=2 p-3=3"
            ])
    }

    @Test("a required node affinity selects a slice, too")
    func affinity() {
        let affinity =
            "affinity: {nodeAffinity: {requiredDuringSchedulingIgnoredDuringExecution: {nodeSelectorTerms: [{matchExpressions: ["
            + "{key: cloud.google.com/gke-tpu-topology, operator: In, values: [4x4]}]}]}}}"
        let pods = self.pods(4, topology: "4x4")
        let changed = pods.replacing("nodeSelector: {cloud.google.com/gke-tpu-topology: 4x4}", with: affinity)
        #expect(GangWorld(changed).lines == GangWorld(pods).lines)
    }

    @Test("twice as many pods get two whole slices")
    func two() {
        #expect(
            GangWorld(self.pods(4, topology: "2x4")).lines == [
                "ml/job: berth min 2 of 2",
                "ml/job/slice-0: berth min 2 of 2, TPU slice required; pods p-0=0 p-1=1",
                "ml/job/slice-1: berth min 2 of 2, TPU slice required; pods p-2=2 p-3=3",
            ])
    }

    @Test("another number of pods cannot start, with a message about the number of hosts")
    func mismatch() {
        let lines = GangWorld(self.pods(3, topology: "4x4")).lines
        #expect(lines.count == 1)
        #expect(
            lines[0].contains(
                "problem: found 3 pods for TPU slices of 4x4, expected a multiple of 4, the number of hosts in a slice")
        )
    }

    @Test("pods that would share a host cannot start")
    func partOfHost() {
        let lines = GangWorld(self.pods(8, topology: "4x4", chips: 2)).lines
        #expect(lines.count == 1)
        #expect(lines[0].contains("found 2 google.com/tpu for each pod of TPU slice 4x4, expected all chips of a host"))
    }

    @Test("requests whose sum overflows select no slice")
    func overflow() {
        let container = "{name: c, resources: {limits: {google.com/tpu: \"\(Int.max)\"}}}"
        let pods = self.pods(2, topology: "4x4", chips: .max)
            .replacing(container, with: "\(container), \(container.replacing("name: c", with: "name: d"))")
        #expect(!GangWorld(pods).lines.joined().contains("TPU slice"))
    }

    @Test("a slice with one host adds no constraint")
    func oneHost() {
        #expect(TPUSlice(topology: "2x2", chipsPerHost: 4) == nil)
        #expect(TPUSlice(topology: "2x2x2", chipsPerHost: 4)?.hostCount == 2)
        #expect(TPUSlice(topology: "4x4x", chipsPerHost: 4) == nil)
    }
}
