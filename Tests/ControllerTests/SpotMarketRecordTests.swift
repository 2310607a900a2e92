import ClusterImport
import ControlLoop
import KubernetesAPI
import KubernetesClient
import SchedulingModel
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
            try await stored.write(data, replacing: stored.read(with: client), with: client)
            let object = try #require(try await stored.read(with: client))
            #expect(MarketMemoryObject.memory(among: [object], atSeconds: 1_800_000_000) == memory)
        }
    }
}
