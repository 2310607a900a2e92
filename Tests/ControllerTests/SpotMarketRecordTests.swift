import CloudProviders
import ClusterImport
import ControlLoop
import KubernetesAPI
import KubernetesClient
import LoopImport
import SchedulingModel
import SimulatedProvider
import Testing

@testable import Controller

@Suite("The record of spot markets")
struct SpotMarketRecordTests {
    @Test("it is read as it was last written, except for lines that make no sense")
    func roundTrip() async throws {
        let client = Cluster().client
        let stored = RecordObject(namespace: "default", name: MarketMemoryObject.name, label: MarketMemoryObject.label)
        let spot = NodeOffering.ID(pool: "gpus", key: OfferingKey(instanceType: "box", zone: "a", capacityType: .spot))
        for shortages in [1.0, 2.5] {
            let evidence = MarketEvidence(hours: 3, machineHours: 12, shortages: shortages, soldOutAnswers: 0.25)
            let memory = MarketMemory([spot: evidence], atSeconds: 1_800_000_000)
            var data = MarketMemoryObject.data(of: memory)
            data["offerings"] = .string((data["offerings"]?.string ?? "") + "gpus\tbox\tb\t1\tnan\t-1\t0\nhalf a line")
            try await stored.write(data, replacing: nil, with: client)
            let object = try #require(try await stored.read(with: client))
            #expect(MarketMemoryObject.memory(object.value) == memory)
        }
    }

    @Test("a new controller avoids the zone in which the last one lost a machine, and adds its own loss to the record")
    func restart() async throws {
        let world = try SpotWorld(capacity: ["zone-a": 4, "zone-b": 4])
        let stored = RecordObject(
            namespace: "berth-system", name: MarketMemoryObject.name, label: MarketMemoryObject.label)
        // Without evidence, zone-a is the cheaper one.
        for (number, zone) in SpotWorld.zones.enumerated() {
            try await world.run(as: "process-\(number)") {
                world.addOwnedPod(zone)
                try await eventually("the pod runs") { try await world.runs(zone) != nil }
                let machine = try #require(try await world.cloud.machines(of: "gpus").first)
                try #require(machine.offering.zone == zone)
                try await world.endPod(zone)
                try await eventually("the pod is gone") { try await world.pod(zone) == nil }
                try await world.interrupt(machine.id.rawValue)
                try await eventually("each shortage so far is stored") {
                    let memory = try await stored.read(with: world.client).map { MarketMemoryObject.memory($0.value) }
                    return memory?.evidence.values.count { $0.shortages.rounded() == 1 } == number + 1
                }
                try await eventually("the machine is gone") { try await world.claims().isEmpty }
            }
        }
        #expect(world.bearer.forbidden.isEmpty)
    }
}
