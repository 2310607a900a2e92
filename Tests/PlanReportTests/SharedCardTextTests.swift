import PlanReport
import SchedulingModel
import Testing

@Suite("Pods that wait for memory on shared cards")
struct SharedCardTextTests {
    private static let shortage =
        "insufficient GPU memory: requested 9000 MiB on one nvidia.com/gpu, free 6360, each has 15360 (best node t4-1)"

    @Test(
        "are told if the device plugin's choice is the cause",
        arguments: [
            (
                DevicePool.Chooser.pluginDistributed, 2, 1000,
                "; the device plugin may put the node's largest pods on one card; use one pod size per node"
            ),
            (.pluginPacked, 2, 9000, "; the device plugin fills all slots of one card first (policy packed)"),
            (.pluginDistributed, 2, 9000, ""), (.pluginDistributed, 1, 1000, ""), (.planner, 2, 1000, ""),
        ])
    func note(chooser: DevicePool.Chooser, cards: Int, otherMiB: Int64, note: String) {
        #expect(Self.sentence(chooser, cards: cards, otherMiB: otherMiB, freeMiB: 6360).hasSuffix(Self.shortage + note))
    }

    @Test("are told if they only wait for other pods to start")
    func starts() {
        let sentence = Self.sentence(.pluginDistributed, cards: 2, otherMiB: 10_000, freeMiB: 9000)
        #expect(sentence.hasSuffix("but only after the node's larger pods have started (best node t4-1)"))
    }

    private static func sentence(_ chooser: DevicePool.Chooser, cards: Int, otherMiB: Int64, freeMiB: Int64) -> String {
        let pool = DevicePool(
            resource: .nvidiaGPU, kind: .shared(slotsPerDevice: 4, isolation: .timeSlicing), deviceCount: cards,
            memoryMiBPerDevice: 15_360, chooser: chooser)
        let node = NodeState(name: NodeName("t4-1"), allocatable: ResourceAmounts([.nvidiaGPU: 8]), devicePools: [pool])
        let pods = [("new", 9000), ("other", otherMiB)].map { name, size in
            PodState(
                key: PodKey(namespace: "ml", name: name),
                deviceRequests: [DeviceRequest(resource: .nvidiaGPU, kind: .slot, count: 1, memoryMiBPerDevice: size)])
        }
        var waiting = PendingPod(pod: pods[0].key, reason: .insufficientGPUMemory)
        waiting.evidence.bestNode = node.name
        waiting.evidence.bestNodeReasons = [
            .insufficientDeviceMemory(resource: .nvidiaGPU, requestedMiB: 9000, bestFreeMiB: freeMiB, deviceMiB: 15_360)
        ]
        let report = PlanReport(plan: Plan(pending: [waiting]), snapshot: ClusterSnapshot(nodes: [node], pods: pods))
        return report.sentence(for: waiting)
    }
}
