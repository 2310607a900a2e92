import ClusterImport
import ControlLoop
import KubernetesAPI
import LoopImport
import SchedulingModel
import Testing

@Suite("The stored holds")
struct HoldMemoryObjectTests {
    private static func read(_ object: JSONTree) throws -> HoldMemory {
        HoldMemoryObject.memory(try JSONDocument.parse(object.text).root)
    }

    @Test(
        "what is written is read again",
        arguments: [DeviceRequest.Kind.whole, .slot, .fraction, .mig(profile: "1g.5gb")])
    func roundTrip(kind: DeviceRequest.Kind) throws {
        let gang = PodGroupKey(namespace: "ml", name: "g")
        var memory = HoldMemory()
        memory.restarts[gang] = .init(waitingSinceSeconds: 5, endSeconds: 9)
        for workload in [StandIn.Workload.gang(gang), .controller(ControllerKey(namespace: "ml", name: "g"))] {
            var successor = HoldMemory.Successor(
                StandIn(for: workload, because: .moved), on: NodeName("n"), endSeconds: 7)
            (successor.priority, successor.mayPreempt, successor.owner) = (-3, kind == .whole, "team")
            (successor.ownerUID, successor.movedPod, successor.oldNode) = ("u", "p", NodeName("old"))
            successor.awaitedCount = 4
            successor.requests = ResourceAmounts([.cpu: 500, .nvidiaGPU: 2])
            successor.deviceRequests = [
                DeviceRequest(
                    resource: .nvidiaGPU, kind: kind, count: 2, memoryMiBPerDevice: 10, thousandthsPerDevice: 250)
            ]
            memory.successors.append(successor)
            memory.history.lastMoves[workload] = 3
            memory.history.pauses[.init(of: workload, from: .offSpot)] = 4
        }
        var losses = WorkHistory.Losses(atSeconds: 2)
        (losses.evictionCount, losses.hasLostRun, losses.waitingSinceSeconds) = (3, true, 1)
        memory.history.inherited[PodKey(namespace: "ml", name: "p")] = losses
        memory.history.expected[ControllerKey(namespace: "ml", name: "p")] = [losses, .init(atSeconds: 5)]
        #expect(try Self.read(["data": HoldMemoryObject.data(of: memory)]) == memory)
    }

    @Test("a damaged entry does not lose the others")
    func damaged() throws {
        let restarts = #"[1, {"gang": "a"}, {"namespace": "ml", "gang": "b", "since": 5, "until": 9}]"#
        let memory = try Self.read(["data": ["successors": "[{", "restarts": .string(restarts)]])
        #expect(memory.successors.isEmpty && memory.restarts.keys.map(\.name) == ["b"])
    }
}
